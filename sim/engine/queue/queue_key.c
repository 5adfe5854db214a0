/* SPDX-License-Identifier: Apache-2.0 */
/* Compares keys that tie, and allocates their memory. */
#include "sim/engine/queue/queue_key.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

bool
queue_key_before_tied(const Event *events, Key left, Key right)
{
    const Event *one = &events[queue_key_slot(left)];
    const Event *other = &events[queue_key_slot(right)];

    return one->order1 != other->order1 ? one->order1 < other->order1
                                        : one->order2 < other->order2;
}

void *
queue_keys_grow(void *old, size_t old_size, size_t new_size)
{
    const size_t huge = (size_t)2 << 20;
    size_t alignment = new_size >= 2 * huge ? huge : 64;
    size_t size = (new_size + alignment - 1) / alignment * alignment;
    void *memory = aligned_alloc(alignment, size);

    g_assert(memory != NULL);
    if (alignment == huge) {
        /* This may fail. Then everything is only slower. */
        (void)madvise(memory, size, MADV_HUGEPAGE);
    }
    if (old_size > 0) {
        memcpy(memory, old, old_size);
    }
    free(old);
    return memory;
}
