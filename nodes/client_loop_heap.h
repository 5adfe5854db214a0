/* SPDX-License-Identifier: Apache-2.0 */
/* The processes of a ClientLoop as a heap, with the one that is due first at
 * the top. The functions are inline, because each operation calls them. */
#ifndef SEEDBED_CLIENT_LOOP_HEAP_H
#define SEEDBED_CLIENT_LOOP_HEAP_H

#include "nodes/client_loop_private.h"

static inline Process *
process_in(const ClientLoop *loop, unsigned place)
{
    return process_at(loop, g_array_index(loop->order, unsigned, place));
}

static inline void
put(ClientLoop *loop, unsigned place, unsigned number)
{
    g_array_index(loop->order, unsigned, place) = number;
    process_at(loop, number)->place = place;
}

/* Moves the process to its place in the heap: no child is due earlier than its
 * parent. */
static inline void
set_wake(ClientLoop *loop, unsigned number, SimTime at)
{
    unsigned count = loop->processes->len;
    unsigned place = process_at(loop, number)->place;

    process_at(loop, number)->wake = at;
    while (place > 0 && at < process_in(loop, (place - 1) / 2)->wake) {
        put(loop, place, g_array_index(loop->order, unsigned, (place - 1) / 2));
        place = (place - 1) / 2;
    }
    for (;;) {
        unsigned child = 2 * place + 1;

        if (child + 1 < count &&
            process_in(loop, child + 1)->wake < process_in(loop, child)->wake) {
            child++;
        }
        if (child >= count || process_in(loop, child)->wake >= at) {
            break;
        }
        put(loop, place, g_array_index(loop->order, unsigned, child));
        place = child;
    }
    put(loop, place, number);
}

static inline unsigned
add_process(ClientLoop *loop)
{
    unsigned number = loop->processes->len;
    Process process = {.place = number, .wake = SIM_NEVER};

    g_array_append_val(loop->processes, process);
    g_array_append_val(loop->order, number);
    return number;
}

#endif
