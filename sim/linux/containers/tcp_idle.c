/* SPDX-License-Identifier: Apache-2.0 */
/* The fault drop-idle: a firewall has forgotten a connection.
 *
 * A server may hold locks for a connection, and rarely probes it. So after the
 * fault, the accepting end learns of the loss when the opening end does. */
#include "sim/linux/containers/tcp_flow.h"

static StreamEnd *
far_end(const Cell *cell, const StreamEnd *end)
{
    return tcp_lookup(cell->world->cells[link_peer(end->link)],
                      link_far_end(end->link, cell->id), end->instance);
}

static bool
is_idle(const Cell *cell, const StreamEnd *end, SimTime time)
{
    const Flow *flow = end != NULL ? end->flow : NULL;

    return flow != NULL && flow->is_linux && flow->wait == FLOW_IDLE &&
           flow->dropped_by == 0 && !flow->broken && !flow->peer_ended &&
           flow->heard_at + time <= cell->now &&
           cell->processes == CELL_PROCESSES_RUNNING &&
           (!flow->spoke_last || (end->link & LINK_ACCEPTED) != 0);
}

bool
tcp_idle_drop(Cell *cell, unsigned line, SimTime time)
{
    bool any = false;

    g_assert(line != 0);
    for (unsigned i = 0; i < cell->streams->len; i++) {
        StreamEnd *end = cell->streams->pdata[i];
        StreamEnd *other = is_idle(cell, end, time) ? far_end(cell, end) : NULL;

        if (other != NULL &&
            is_idle(cell->world->cells[link_peer(end->link)], other, time)) {
            end->flow->dropped_by = other->flow->dropped_by = line;
            end->flow->silenced = other->flow->silenced = any = true;
        }
    }
    return any;
}

/* Tests need no time-outs, so they are told now. */
void
tcp_idle_end_silence(Cell *cell, unsigned line)
{
    for (unsigned i = 0; i < cell->streams->len; i++) {
        StreamEnd *end = cell->streams->pdata[i];

        if (end->flow == NULL || end->flow->dropped_by != line ||
            !end->flow->silenced) {
            continue;
        }
        end->flow->silenced = false;
        if (cell->is_client ||
            cell->world->cells[link_peer(end->link)]->is_client ||
            ((end->link & LINK_ACCEPTED) != 0 && far_end(cell, end) == NULL)) {
            tcp_break(cell, end, false);
        }
    }
}

static Fact *
add_fact(Cell *cell, const StreamEnd *end, ChunkKind kind)
{
    Fact *fact = cell_fact(cell, FACT_DROP);

    fact->link = end->link;
    fact->channel = link_channel(end->link);
    fact->chunk_kind = kind;
    fact->text = "idle connection dropped";
    return fact;
}

void
tcp_idle_refuse(Cell *cell, StreamEnd *end, const Chunk *chunk)
{
    NodeId peer = link_peer(end->link);
    Fact *fact = add_fact(cell, end, chunk->kind);

    g_assert(end->flow->dropped_by != 0);
    fact->message = chunk->message;
    if (chunk->bytes != NULL) {
        fact->bytes = slice_bytes(chunk->bytes);
        cell_scrap(cell, bytes_ref(chunk->bytes));
    }
    if (!end->flow->silenced) {
        tcp_emit_reset(cell, peer, cell->now + tcp_delay(cell, peer),
                       link_far_end(end->link, cell->id), end->instance, false);
        if ((end->link & LINK_ACCEPTED) != 0) {
            tcp_break(cell, end, false);
        }
    }
}

void
tcp_idle_note(Cell *cell, const StreamEnd *end)
{
    g_assert(end->flow->dropped_by != 0);
    add_fact(cell, end, CHUNK_RESET)->value = end->flow->dropped_by;
}
