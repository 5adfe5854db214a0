/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the resident memory with the memory that malloc() has given out. */
#include "nodes/live/network/live_receive_buffers.h"

#include <glib.h>
#include <malloc.h>
#include <time.h>

#define LOOK_MS    200u
#define UNUSED_MAX (16 << 20)
/* Larger blocks get a mapping of their own. */
#define HEAP_BLOCK_MAX (16 << 20)
#define COPY_MAX       (16u * 1024u)

Bytes *
live_memory_cut(Bytes **block, size_t size)
{
    size_t capacity = (*block)->size;
    Bytes *bytes;

    if (size <= COPY_MAX) {
        return bytes_copy((*block)->data, size);
    }
    /* A buffer is one block of malloc(), which shrinks in place. */
    bytes = g_realloc(*block, sizeof(Bytes) + size);
    bytes->size = size;
    *block = bytes_new(capacity);
    return bytes;
}

/* Only changes of the result have a meaning, because it includes the code. */
static int64_t
unused_bytes(void)
{
    struct mallinfo2 heap = mallinfo2();
    size_t resident = 0;

    uv_resident_set_memory(&resident);
    return (int64_t)resident - (int64_t)(heap.uordblks + heap.hblkhd);
}

static uint64_t
cpu_us(void)
{
    struct timespec time;

    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    return (uint64_t)time.tv_sec * 1000000 + (uint64_t)time.tv_nsec / 1000;
}

static void
look(uv_timer_t *timer)
{
    LiveMemory *memory = timer->data;
    uint64_t begin_us = cpu_us();
    int64_t unused = unused_bytes();
    /* mallinfo2() visits every free block. It may take 1 % of the time. */
    uint64_t wait_ms = (cpu_us() - begin_us) / 10;
    bool plenty = unused - memory->least > UNUSED_MAX;

    if (plenty && memory->plenty) {
        malloc_trim(0);
        memory->least = unused_bytes();
        memory->plenty = false;
    } else {
        memory->least = MIN(memory->least, unused);
        memory->plenty = plenty;
    }
    uv_timer_start(timer, look, MAX(LOOK_MS, wait_ms), 0);
}

void
live_memory_init(LiveMemory *memory, uv_loop_t *loop)
{
    mallopt(M_MMAP_THRESHOLD, HEAP_BLOCK_MAX);
    mallopt(M_TRIM_THRESHOLD, 1 << 30);
    /* malloc_trim() cannot shorten the heaps of other threads. */
    mallopt(M_ARENA_MAX, 1);
    *memory = (LiveMemory){.least = unused_bytes()};
    uv_timer_init(loop, &memory->timer);
    memory->timer.data = memory;
    uv_timer_start(&memory->timer, look, LOOK_MS, 0);
}
