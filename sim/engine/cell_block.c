/* SPDX-License-Identifier: Apache-2.0 */
/* A node that blocks before it sends or after it receives. Its timers still
 * run. Unlike with a clog, the messages wait in the process: those in flight
 * are held too, streams don't time out, and nothing is left when the process
 * ends. */
#include "sim/engine/cell_private.h"
#include "sim/engine/tcp.h"

static void free_unsent(Cell *cell);
static void free_unread(Cell *cell);

void
cell_block(Cell *cell, FactBlock block)
{
    if (block != cell->block_wanted) {
        Event event = {.kind = EVENT_BLOCK};

        cell->block_wanted = block;
        cell_emit(cell, cell->id, EVENT_CLASS_WORLD, cell->now + 1,
                  cell_seq(cell), 0, &event);
    }
}

void
cell_on_block(Cell *cell)
{
    unsigned freed = cell->block & ~cell->block_wanted;

    if (cell->block == cell->block_wanted) {
        return;
    }
    cell->block = cell->block_wanted;
    cell_fact(cell, FACT_BLOCK)->value = cell->block;
    if ((freed & FACT_BLOCK_SEND) != 0) {
        free_unsent(cell);
    }
    if ((freed & FACT_BLOCK_RECEIVE) != 0) {
        if (cell->unread.length > 0) {
            cell->cpu_free_at = cell->now;
        }
        free_unread(cell);
        cell_wake(cell);
    }
}

bool
cell_block_holds(Cell *cell, const Event *event)
{
    bool message =
        event->kind == EVENT_DATAGRAM || event->kind == EVENT_CHUNK ||
        event->kind == EVENT_STREAM_RESET || event->kind == EVENT_STREAM_ROOM;

    if (!message || !cell_runs(cell) ||
        (cell->block & FACT_BLOCK_RECEIVE) == 0) {
        return false;
    }
    cell->unread_count++;
    g_queue_push_tail(&cell->unread, g_memdup2(event, sizeof(*event)));
    return true;
}

void
cell_block_forget(Cell *cell)
{
    for (unsigned i = 0; i < cell->unsent->len; i++) {
        bytes_unref(g_array_index(cell->unsent, CellHeld, i).bytes);
    }
    g_array_set_size(cell->unsent, 0);
    free_unread(cell);
}

static void
free_unsent(Cell *cell)
{
    g_assert(cell->up || cell->unsent->len == 0);
    for (unsigned i = 0; i < cell->unsent->len; i++) {
        const CellHeld *one = &g_array_index(cell->unsent, CellHeld, i);

        cell_effects_datagram(cell, one->peer, one->channel, one->seq,
                              one->bytes);
    }
    g_array_set_size(cell->unsent, 0);
    tcp_unblock(cell);
}

/* The held messages are older than all events in the inbox. */
static void
free_unread(Cell *cell)
{
    while (cell->unread.length > 0) {
        g_queue_push_head_link(cell->inbox,
                               g_queue_pop_tail_link(&cell->unread));
    }
}
