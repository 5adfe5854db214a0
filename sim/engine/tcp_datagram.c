/* SPDX-License-Identifier: Apache-2.0 */
/* Carries datagrams in a connection to each peer, as live nodes do. Such a
 * connection has only its sending end, and no program sees it. */
#include "sim/engine/cell_private.h"
#include "sim/engine/tcp_private.h"
#include "sim/scenario/scenario_command.h"

#define BUFFER_MAX (1u << 20) /* datagram_buffer of a live node */

/* Single packets stay free to be lost, doubled and reordered, because that
 * tests a protocol. TCP decides the speed of all others. */
static bool
needs_tcp(const Cell *cell, const StreamEnd *end, Channel channel, size_t size)
{
    bool built_in = channel <= CHANNEL_FORWARD && channel != CHANNEL_SCRIPT &&
                    channel != CHANNEL_ECHO;

    return built_in &&
           (size > LINK_SEGMENT_SIZE || cell->uplink.busy_until > cell->now ||
            (end != NULL &&
             (end->unsent_bytes > 0 || end->ordered_until > cell->now)));
}

static void
state_drop(Cell *cell, const StreamEnd *end, const Chunk *chunk, FateDrop drop)
{
    Fact *fact = tcp_burst_fact(cell, FACT_SEND, end->link, chunk);

    fact->fate.drop = drop;
    fact->fate.mattered = end->mattered;
    cell_fate_known(cell, fact);
}

bool
tcp_datagram_send(Cell *cell, CellLink *way, CellHeld datagram)
{
    const Scenario *scenario = cell->world->scenario;
    LinkId link = link_datagram(datagram.peer);
    StreamEnd *end = tcp_find(cell, link);
    size_t size = datagram.bytes->size;
    Chunk *chunk;

    if (datagram.peer == cell->id || datagram.channel == CHANNEL_UDP ||
        size == 0 || !cell->up ||
        !(scenario->stream_datagrams ||
          needs_tcp(cell, end, datagram.channel, size)) ||
        scenario_command_of(scenario, cell->id) != NULL ||
        scenario_command_of(scenario, datagram.peer) != NULL) {
        if (end != NULL && end->unsent_bytes == 0) {
            scoreboard_keep_warm(&end->board, cell->now);
        }
        return false;
    }
    way->uses_tcp = true;
    end = end ?: tcp_add(cell, link, datagram.seq);
    chunk =
        tcp_chunk_new(cell, end, CHUNK_DATA, datagram.channel, datagram.seq);
    chunk->bytes = datagram.bytes;
    if (end->unsent_bytes + size > BUFFER_MAX) {
        state_drop(cell, end, chunk, FATE_QUEUE_FULL);
        tcp_chunk_free(chunk);
        return true;
    }
    end->unsent_bytes += size;
    g_queue_push_tail_link(end->unsent, &chunk->unsent);
    if (end->unsent->length == 1) {
        tcp_send_queued(cell, end);
    } else {
        /* Checks would take older datagrams for effects of this step. */
        tcp_burst_wake(cell, end, cell->now + 1);
    }
    if (end->unsent->length > 0) {
        tcp_burst_fact(cell, FACT_HELD, link, chunk)->value = FACT_HELD_TCP;
    }
    return true;
}

void
tcp_datagram_emit(Cell *cell, StreamEnd *end, Chunk *chunk, SimTime at)
{
    if (chunk->bytes->size > LINK_SEGMENT_SIZE) {
        end->ordered_until = at;
    }
    cell_emit(cell, link_peer(end->link), EVENT_CLASS_MESSAGE, at, chunk->seq,
              0,
              &(Event){.kind = EVENT_DATAGRAM,
                       .a = chunk->message,
                       .b = chunk->channel,
                       .c = 1,
                       .data = g_steal_pointer(&chunk->bytes)});
    tcp_chunk_free(chunk);
}

void
tcp_datagram_give_up(Cell *cell, StreamEnd *end)
{
    NodeId peer = link_peer(end->link);
    bool cut =
        cell_link_check(cell, peer, cell_link(cell, peer)) != PARTITION_OPEN;

    for (const GList *at = end->unsent->head; at != NULL; at = at->next) {
        state_drop(cell, end, at->data, cut ? FATE_PARTITION : FATE_LOSS);
    }
    tcp_drop(cell, end);
}
