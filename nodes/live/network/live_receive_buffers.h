/* SPDX-License-Identifier: Apache-2.0 */
/* The heap of a live node. Freed blocks stay in the process, so that steady
 * traffic causes no page faults. If much memory stays unused, it goes back to
 * the system. */
#ifndef SEEDBED_LIVE_RECEIVE_BUFFERS_H
#define SEEDBED_LIVE_RECEIVE_BUFFERS_H

#include <stdbool.h>
#include <uv.h>

#include "nodes/bytes.h"

typedef struct LiveMemory {
    uv_timer_t timer;
    int64_t least; /* the fewest unused bytes since the last release */
    bool plenty;   /* the last look found enough to release */
} LiveMemory;

/* Sets up malloc() and starts the timer. Call it before any thread starts. */
void live_memory_init(LiveMemory *memory, uv_loop_t *loop);
/* Returns a buffer of exactly the first @size bytes of *@block, which must have
 * no other reference. Many bytes are not copied: then *@block is replaced by a
 * new one. The caller owns the result. */
Bytes *live_memory_cut(Bytes **block, size_t size);

#endif
