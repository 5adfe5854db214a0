/* SPDX-License-Identifier: Apache-2.0 */
/* Buffers with a reference count. One allocation holds header and content. */
#include "nodes/bytes.h"

#include <config.h>
#include <glib.h>
#include <string.h>
#include <sys/single_threaded.h>

/* Released buffers, kept by size for reuse. Messages come and go by the dozen,
 * but malloc() keeps only 7 blocks of a size at hand. Each buffer here is still
 * a block of malloc(), so it may be freed at any time. That is what happens to
 * all of them in a process with several threads. A sanitizer has to see each
 * release and each exact size. */
#define SPARE_STEP    64u
#define SPARE_SIZES   8u
#define SPARE_BUFFERS 16384u

typedef struct Spare {
    Bytes *first; /* `hash` has the address of the next one */
    unsigned count;
} Spare;

static Spare spares[SPARE_SIZES];

/* Returns SPARE_SIZES or more if buffers of this size are not kept. */
static inline size_t
step_of(size_t size)
{
    return SEEDBED_SANITIZE ? SPARE_SIZES
                            : (sizeof(Bytes) + size - 1) / SPARE_STEP;
}

static Bytes *
take(size_t size)
{
    size_t step = step_of(size);

    if (step < SPARE_SIZES && __libc_single_threaded &&
        spares[step].first != NULL) {
        Bytes *bytes = spares[step].first;

        spares[step].first = (Bytes *)(uintptr_t)bytes->hash;
        spares[step].count--;
        return bytes;
    }
    return g_malloc(step < SPARE_SIZES ? (step + 1) * SPARE_STEP
                                       : sizeof(Bytes) + size);
}

static void
release(Bytes *bytes)
{
    size_t step = step_of(bytes->size);

    if (step < SPARE_SIZES && __libc_single_threaded &&
        spares[step].count < SPARE_BUFFERS) {
        bytes->hash = (uintptr_t)spares[step].first;
        spares[step].first = bytes;
        spares[step].count++;
        return;
    }
    g_free(bytes);
}

Bytes *
bytes_new(size_t size)
{
    Bytes *bytes = take(size);

    bytes->ref_count = 1;
    bytes->hashed = 0;
    bytes->size = size;
    return bytes;
}

Bytes *
bytes_copy(const void *data, size_t size)
{
    Bytes *bytes = bytes_new(size);

    if (size > 0) {
        memcpy(bytes->data, data, size);
    }
    return bytes;
}

/* An atomic instruction costs twenty cycles, and everybody that a message
 * passes takes a reference: 8 % of a simulation with one worker. glibc knows
 * whether there is only one thread, which needs none. */
Bytes *
bytes_ref(Bytes *bytes)
{
    if (__libc_single_threaded) {
        bytes->ref_count++;
    } else {
        __atomic_fetch_add(&bytes->ref_count, 1, __ATOMIC_RELAXED);
    }
    return bytes;
}

void
bytes_unref(Bytes *bytes)
{
    if (bytes == NULL) {
        return;
    }
    if (__libc_single_threaded) {
        if (--bytes->ref_count == 0) {
            release(bytes);
        }
        return;
    }
    /* The only owner needs no atomic instruction: no other thread can see the
     * buffer. */
    if (__atomic_load_n(&bytes->ref_count, __ATOMIC_ACQUIRE) == 1 ||
        __atomic_fetch_sub(&bytes->ref_count, 1, __ATOMIC_ACQ_REL) == 1) {
        g_free(bytes);
    }
}

Slice
slice_keep(Slice slice)
{
    if (slice.owner == NULL) {
        return slice_bytes(bytes_copy(slice.data, slice.size));
    }
    bytes_ref(slice.owner);
    return slice;
}

void
slice_drop(Slice *slice)
{
    bytes_unref(slice->owner);
    *slice = (Slice){NULL, 0, NULL};
}
