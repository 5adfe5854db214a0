/* SPDX-License-Identifier: Apache-2.0 */
/* The kernel's heap. Blocks have sizes that are powers of two, and each size
 * has a list of free ones. Pages that nobody touches cost nothing. */
#include "sim/linux/kernel/base/base.h"

#include <sys/mman.h>

#include "sim/linux/kernel/base/border.h"
#include "sim/linux/kernel/base/real.h"
#include "sim/linux/kernel/base/real_file.h"

/* A free block of this order or more gives its pages back. */
#define ORDER_RETURNED 20
#define GROWTH         ((uintptr_t)1 << 20)
#define IN_USE         0x5eedbed0u

typedef struct Block {
    uint32_t order; /* it has 1 << order bytes, with this header */
    uint32_t state;
    struct Block *next_free;
} Block;

static Block *free_blocks[64];
static uintptr_t untouched;
/* The file grows with the heap, because `ulimit -f` limits its size. */
static long heap_file;
static uintptr_t heap_file_size;

void
base_heap_start(void)
{
    long heap;

    heap_file = real_need(real_file_new_own(REAL_FILE_HEAP, 0));
    heap = REAL(mmap, BASE_HEAP, BASE_END - BASE_HEAP, PROT_READ | PROT_WRITE,
                MAP_SHARED | MAP_FIXED | MAP_NORESERVE, heap_file, 0);
    if (heap < 0) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "the machine refuses to reserve addresses (errno %ld); "
                      "raise `ulimit -v`",
                      -heap);
    }
    untouched = BASE_HEAP;
}

static void *
take(size_t size)
{
    unsigned order = 64u - (unsigned)__builtin_clzl(size + sizeof(Block));
    Block *block;

    assert(size < (size_t)1 << 62);
    block = free_blocks[order];
    if (block != NULL) {
        free_blocks[order] = block->next_free;
    } else if ((size_t)1 << order <= BASE_END - untouched) {
        block = (Block *)untouched;
        untouched += (size_t)1 << order;
        if (untouched - BASE_HEAP > heap_file_size) {
            heap_file_size = roundup(untouched - BASE_HEAP, GROWTH);
            real_need(REAL(ftruncate, heap_file, heap_file_size));
        }
    } else {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "its buffers need more than %lu GiB",
                      (BASE_END - BASE_HEAP) >> 30);
    }
    *block = (Block){order, IN_USE, NULL};
    return block + 1;
}

void *
base_alloc(size_t size)
{
    return memset(take(size), 0, size);
}

void *
base_resize(void *memory, size_t size)
{
    size_t room;
    void *larger;

    if (memory == NULL) {
        return take(size);
    }
    assert(((Block *)memory)[-1].state == IN_USE);
    room = ((size_t)1 << ((Block *)memory)[-1].order) - sizeof(Block);
    if (size <= room) {
        return memory;
    }
    larger = memcpy(take(size), memory, room);
    base_free(memory);
    return larger;
}

void
base_free(void *memory)
{
    Block *block;

    if (memory == NULL) {
        return;
    }
    block = (Block *)memory - 1;
    assert(block->state == IN_USE);
    block->state = 0;
    block->next_free = free_blocks[block->order];
    free_blocks[block->order] = block;
    if (block->order >= ORDER_RETURNED) {
        REAL(madvise, base_page_up((uintptr_t)memory),
             ((size_t)1 << block->order) - 2 * BASE_PAGE, MADV_REMOVE);
    }
}

char *
base_strdup(const char *text)
{
    size_t size = strlen(text) + 1;

    return memcpy(take(size), text, size);
}
