/* SPDX-License-Identifier: Apache-2.0 */
/* Puts the segments of all kinds of stream on their links. */
#include "sim/engine/cell_private.h"
#include "sim/engine/flow.h"

/* Linux keeps only a few packets of each socket in the queue of a device (TCP
 * small queues), so others pass between them. A stream's turn is three packets
 * of two segments, or of a millisecond. */
#define TURN_SEGMENTS 6u
#define TURN_MS       3u

static void
send_burst(Cell *cell, NodeId peer, CellLink *way, LinkBurst *burst, Fate *fate)
{
    burst->lost = UINT64_MAX;
    if (way == NULL) {
        *fate = (Fate){.drop = FATE_NO_LINK, .fragments = 1};
    } else if (cell_link_check(cell, peer, way) != PARTITION_OPEN) {
        link_refuse(&way->link, FATE_PARTITION, fate);
    } else {
        link_send_burst(&way->link, cell->now, burst, &way->streams, fate);
    }
    if (fate->copy_count > 0) {
        fate->copies[0].at =
            MAX(fate->copies[0].at, cell->now + cell->world->scenario->floor);
    }
}

Fact *
tcp_burst_fact(Cell *cell, FactKind kind, LinkId link, const Chunk *chunk)
{
    Fact *fact = cell_fact(cell, kind);

    fact->link = link;
    fact->channel = chunk->channel;
    fact->message = chunk->message;
    fact->value = link_is_stream(link) ? chunk->kind : 0;
    fact->fate.fragments = kind == FACT_SEND;
    if (chunk->bytes != NULL) {
        fact->bytes = slice_bytes(chunk->bytes);
        cell_scrap(cell, bytes_ref(chunk->bytes));
    }
    return fact;
}

SimTime
tcp_send_packet(Cell *cell, NodeId peer)
{
    Fate fate;

    send_burst(cell, peer, cell_link(cell, peer), &(LinkBurst){.count = 1},
               &fate);
    return fate.copies[0].at;
}

bool
tcp_transmit(Cell *cell, LinkId link, const Chunk *chunk, SimTime *arrival)
{
    NodeId peer = link_peer(link);
    Fate fate;

    g_assert(tcp_chunk_size(chunk) == 0);
    send_burst(cell, peer, cell_link(cell, peer), &(LinkBurst){.count = 1},
               &fate);
    if (fate.copy_count > 0) {
        *arrival = fate.copies[0].at = MAX(*arrival + 1, fate.copies[0].at);
    }
    if (fate.copy_count == 0 || chunk->kind != CHUNK_ACK) {
        Fact *fact = tcp_burst_fact(cell, FACT_SEND, link, chunk);

        fact->fate = fate;
        cell_fate_known(cell, fact);
    }
    return fate.copy_count > 0;
}

/* Adds a fact for each run of lost segments, with the bytes that it has of its
 * first chunk. */
COLD static void
state_losses(Cell *cell, const StreamEnd *end, const LinkBurst *burst,
             const Fate *fate)
{
    for (unsigned i = 0; i < burst->count; i++) {
        uint32_t from = link_burst_offset(burst, i);
        uint64_t ahead = burst->start + from - end->released, skip = ahead;
        const GList *at = end->unsent->head;
        Fact *fact;

        if ((burst->lost >> i & 1) == 0) {
            continue;
        }
        while (i < burst->count && (burst->lost >> i & 1) != 0) {
            i++;
        }
        for (; skip >= tcp_chunk_size(at->data); at = at->next) {
            skip -= tcp_chunk_size(at->data);
        }
        fact = tcp_burst_fact(cell, FACT_SEND, end->link, at->data);
        fact->bytes = slice_sub(fact->bytes, ((Chunk *)at->data)->read + skip,
                                link_burst_offset(burst, i) - from);
        fact->offset = ahead;
        fact->fate.drop = fate->drop;
        fact->fate.mattered = fate->mattered;
        cell_fate_known(cell, fact);
    }
}

/* Returns the most bytes of the next burst at @rate, or 0 if the bytes of the
 * stream's last turn are still in the queue. */
static uint64_t
take_turn(const Cell *cell, StreamEnd *end, uint64_t rate, uint64_t segment)
{
    uint64_t per_s = rate / 8 / segment;

    if (cell->now >= end->drained_at) {
        end->turn_at = cell->now;
        end->turn_left = (int64_t)MAX(per_s * TURN_MS / 1000, TURN_SEGMENTS);
    }
    return cell->now - end->turn_at < SCOREBOARD_JOIN_TIME && end->turn_left > 0
               ? MAX(per_s / TCP_BURSTS_PER_S, 1) * segment
               : 0;
}

/* Returns how many of the last of @arriving segments get no acknowledgement.
 * Flows send theirs as events. */
static unsigned
count_unheard(Cell *cell, StreamEnd *end, CellLink *way, unsigned arriving)
{
    unsigned unheard = 0;

    if (end->flow != NULL) {
        return 0;
    }
    if (cell_link_cut_back(cell, link_peer(end->link), way)) {
        return arriving;
    }
    while (unheard < arriving && cell_link_loses(way, way->back)) {
        end->mattered |= NETEM_LOSS;
        unheard++;
    }
    return unheard;
}

void
tcp_burst_hear(Cell *cell, StreamEnd *end, SimTime at)
{
    scoreboard_hear(&end->board, at);
    end->retrying = false;
    end->retry_ns = 0;
    if (end->unsent->length > 0) {
        tcp_burst_wake(cell, end, cell->now + 1);
    }
}

void
tcp_burst_repeat(Cell *cell, StreamEnd *end)
{
    CellLink *way = cell_link(cell, link_peer(end->link));
    SimTime at = tcp_send_packet(cell, link_peer(end->link));

    end->clogged = way->verdict == PARTITION_HELD;
    if (at != 0 && count_unheard(cell, end, way, 1) == 0) {
        tcp_burst_hear(cell, end, at + way->delay_back);
    }
}

bool
tcp_burst_send(Cell *cell, StreamEnd *end, uint64_t most)
{
    NodeId peer = link_peer(end->link);
    CellLink *way = cell_link(cell, peer);
    Scoreboard *board = &end->board;
    uint64_t rate = way != NULL ? link_rate(&way->link) : 0;
    LinkBurst burst = {.segment_size = LINK_SEGMENT_SIZE};
    unsigned unheard = 0;
    Fate fate;

    if (way != NULL && way->link.config->mtu && !way->link.config->mtu_drop) {
        burst.segment_size =
            MIN(way->link.config->mtu, UINT16_MAX) - LINK_IP_AND_TCP;
    }
    if (end->flow != NULL) {
        burst.segment_size =
            ports_segment(end->flow->status.segment_max, burst.segment_size);
    }
    end->segment_size = burst.segment_size;
    most -= MIN(most, board->next - end->released);
    if (way != NULL && RARE(way->downlink != 0)) {
        uint64_t room =
            cell_downlink_room(end, way->downlink, burst.segment_size);

        if (room == 0) {
            end->stalled = false;
            return false;
        }
        most = MIN(most, room);
    }
    if (rate != 0) {
        uint64_t turn = take_turn(cell, end, rate, burst.segment_size);

        if (turn == 0) {
            tcp_burst_wake(cell, end, end->drained_at);
            end->stalled = false;
            return false;
        }
        most = MIN(most, turn);
    }
    if (board->sent_at + SCOREBOARD_JOIN_TIME > cell->now &&
        (way == NULL || cell_link_check(cell, peer, way) != PARTITION_OPEN)) {
        board->spare = 0; /* no byte may join a segment that is through */
    }
    if (!scoreboard_choose(board, cell->now, most, &burst)) {
        SimTime due = scoreboard_due(board);

        end->stalled = due == SIM_NEVER && scoreboard_has_losses(board);
        if (most > 0 || scoreboard_has_holes(board)) {
            tcp_burst_wake(cell, end, due);
        }
        return false;
    }
    send_burst(cell, peer, way, &burst, &fate);
    g_assert(fate.copy_count > 0 || burst.joined == 0);
    if (RARE(burst.lost != 0) && link_is_stream(end->link)) {
        state_losses(cell, end, &burst, &fate);
    }
    end->clogged = way != NULL && way->verdict == PARTITION_HELD;
    end->turn_left -= burst.count;
    end->drained_at = burst.left_at;
    end->mattered |= fate.mattered;
    if (way != NULL && fate.copy_count > 0) {
        unsigned arriving =
            burst.count -
            (burst.lost != 0 ? (unsigned)__builtin_popcountll(burst.lost) : 0);

        if (RARE(way->downlink != 0)) {
            cell_downlink_send(cell, end, &burst, fate.copies[0].at);
        }
        unheard = count_unheard(cell, end, way, arriving);
        if (unheard < arriving || unheard + board->unheard == 0) {
            end->retrying = end->stalled = false;
        }
        end->last_arrival = MAX(end->last_arrival, fate.copies[0].at - 1);
        fate.copies[0].at += way->delay_back;
    }
    scoreboard_sent(board, cell->now, &burst, fate.copies[0].at, unheard);
    return true;
}

SimTime
tcp_burst_release(Cell *cell, StreamEnd *end, const Chunk *chunk)
{
    Fact *fact = tcp_burst_fact(cell, FACT_SEND, end->link, chunk);
    size_t size = fact->bytes.size;

    g_assert(size <= tcp_burst_ready(end) && size <= end->unsent_bytes);
    end->released += size;
    end->unsent_bytes -= size;
    fact->fate.copy_count = 1;
    fact->fate.copies[0].at = ++end->last_arrival;
    fact->fate.mattered = end->mattered;
    fact->fate.unheard = end->board.unheard > 0;
    end->mattered = 0;
    cell_fate_known(cell, fact);
    return end->last_arrival;
}

void
tcp_burst_hasten(Cell *cell, NodeId peer, SimTime before)
{
    for (unsigned i = 0; i < cell->streams->len; i++) {
        StreamEnd *end = cell->streams->pdata[i];

        if (link_peer(end->link) == peer) {
            scoreboard_hasten(&end->board, cell->now, before,
                              cell_link(cell, peer)->delay_back);
            end->to_downlink = 0; /* EVENT_BURST_PASSED cannot be hastened */
            if (end->unsent_bytes > 0) {
                tcp_burst_wake(cell, end, cell->now + 1);
            }
        }
    }
}

/* An event stays queued if the time moves to a later one. */
void
tcp_burst_wake(Cell *cell, StreamEnd *end, SimTime at)
{
    if (at < end->wake_at) {
        end->wake_at = at;
        cell_emit(cell, cell->id, EVENT_CLASS_LINK, at, cell_seq(cell), 0,
                  &(Event){.kind = EVENT_STREAM_RETRY,
                           .stream.link = end->link,
                           .stream.instance = end->instance});
    }
}
