/* SPDX-License-Identifier: Apache-2.0 */
/* Carries datagrams in a connection to each peer, as live nodes do. Such a
 * connection has only its sending end, and no program sees it. */
#include "sim/engine/cell_private.h"
#include "sim/engine/tcp_private.h"
#include "sim/scenario/scenario_command.h"

#define BUFFER_MAX        (1u << 20)     /* datagram_buffer of a live node */
#define LIVE_TIME_OUT_MIN (200 * SIM_MS) /* Linux's */
#define PROBE_AFTER       (10 * SIM_S)   /* of a live node */

/* Returns true if @datagram depends on a connection. */
static bool
has_connection(const Cell *cell, const CellHeld *datagram)
{
    const Scenario *scenario = cell->world->scenario;
    Channel channel = datagram->channel;

    return (cell_is_built_in(channel) || scenario->stream_datagrams) &&
           channel != CHANNEL_UDP && datagram->peer != cell->id && cell->up &&
           scenario_command_of(scenario, cell->id) == NULL &&
           scenario_command_of(scenario, datagram->peer) == NULL;
}

/* TCP decides the speed of all but single packets. Unless these travel as live,
 * they stay free to be lost, doubled and reordered. */
static bool
needs_tcp(const Cell *cell, const StreamEnd *end, size_t size, bool as_live)
{
    return as_live || size > LINK_SEGMENT_SIZE ||
           cell->uplink.busy_until > cell->now ||
           (end != NULL &&
            (end->unsent_bytes > 0 || end->ordered_until > cell->now));
}

static void
state_drop(Cell *cell, LinkId link, const Chunk *chunk, FateDrop drop,
           uint32_t mattered)
{
    Fact *fact = tcp_burst_fact(cell, FACT_SEND, link, chunk);

    fact->fate.drop = drop;
    fact->fate.mattered = mattered;
    fact->fate.unheard = drop == FATE_NO_CONNECTION;
    cell_fate_known(cell, fact);
}

/* Judges the keep-alive probes since the last acknowledgement. Each end sends
 * one, and gives up if it has no answer when the next one is due. */
static void
probe_idle(Cell *cell, CellLink *way, StreamEnd *end)
{
    SimTime *heard_at = &end->board.acked_at;

    while (*heard_at + PROBE_AFTER + SIM_S <= cell->now && way->dial == NULL &&
           end->unsent_bytes == 0 && end->board.unheard == 0) {
        *heard_at += PROBE_AFTER;
        for (unsigned packet = 0; packet < 4; packet++) {
            if (cell_link_loses(way,
                                packet % 2 ? way->back : way->link.config)) {
                tcp_dial_begin(cell, link_peer(end->link), *heard_at + SIM_S);
            }
        }
    }
}

bool
tcp_datagram_send(Cell *cell, CellLink *way, CellHeld datagram)
{
    NodeId peer = datagram.peer;
    LinkId link = link_datagram(peer);
    StreamEnd *end = tcp_find(cell, link);
    size_t size = datagram.bytes->size;
    bool as_live = cell_sends_as_live(cell, datagram.channel), waits;
    Chunk *chunk;

    /* The connection has so far only kept the order of single packets. */
    if (end == NULL && as_live && way->ordered_at != 0 && !way->uses_tcp &&
        has_connection(cell, &datagram) &&
        cell_link_check(cell, peer, way) != PARTITION_CUT) {
        end = tcp_add(cell, link, datagram.seq);
        end->board.acked_at = MIN(way->ordered_at, cell->now);
        end->last_arrival = way->ordered_at;
    }
    if (end != NULL && as_live) {
        probe_idle(cell, way, end);
    }
    waits = way->dial != NULL && tcp_dial_waits(cell, way);
    if (cell_link_check(cell, peer, way) == PARTITION_CUT) {
        if (way->dial == NULL && has_connection(cell, &datagram)) {
            SimTime time_out =
                tcp_delay(cell, peer) + way->delay_back + LIVE_TIME_OUT_MIN;

            tcp_dial_begin(cell, peer,
                           cell->now + tcp_datagram_patience(time_out));
        }
        return false;
    }
    if (waits && has_connection(cell, &datagram)) {
        state_drop(cell, link,
                   &(Chunk){.channel = datagram.channel,
                            .message = (uint64_t)cell->id << 40 | datagram.seq,
                            .bytes = datagram.bytes},
                   FATE_NO_CONNECTION, way->link.config->words & NETEM_LOSS);
        bytes_unref(datagram.bytes);
        return true;
    }
    if (size == 0 || !needs_tcp(cell, end, size, as_live) ||
        !has_connection(cell, &datagram)) {
        if (end != NULL && end->unsent_bytes == 0) {
            scoreboard_keep_warm(&end->board, cell->now);
        }
        return false;
    }
    way->uses_tcp = true;
    end = end ?: tcp_add(cell, link, datagram.seq);
    if (way->handshake != 0) {
        end->board.round_trip = way->handshake;
        end->board.variation = way->handshake / 2;
        way->handshake = 0;
    }
    chunk =
        tcp_chunk_new(cell, end, CHUNK_DATA, datagram.channel, datagram.seq);
    chunk->bytes = datagram.bytes;
    if (end->unsent_bytes + size > BUFFER_MAX) {
        state_drop(cell, link, chunk, FATE_QUEUE_FULL, end->mattered);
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

bool
tcp_datagram_is_idle(const Cell *cell, const StreamEnd *end)
{
    return !link_is_stream(end->link) && end->unsent_bytes == 0 &&
           end->to_downlink == 0 && end->ordered_until <= cell->now;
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
                       .datagram.message = chunk->message,
                       .datagram.channel = chunk->channel,
                       .datagram.in_tcp = 1,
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
        state_drop(cell, end->link, at->data, cut ? FATE_PARTITION : FATE_LOSS,
                   end->mattered);
    }
    if (cell->up) {
        tcp_dial_begin(cell, peer, cell->now);
    }
    tcp_drop(cell, end);
}
