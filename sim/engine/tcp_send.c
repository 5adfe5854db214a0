/* SPDX-License-Identifier: Apache-2.0 */
/* The sending half of a stream: a queue of chunks, and the time-outs between
 * step programs. The program gets an input when its buffer has room again. */
#include "sim/engine/cell_private.h"
#include "sim/engine/flow.h"

static void account(Cell *cell, StreamEnd *end, uint64_t size, SimTime at);
static void settle(Cell *cell, StreamEnd *end);

Chunk *
tcp_chunk_new(const Cell *cell, const StreamEnd *end, ChunkKind kind,
              Channel channel, uint64_t seq)
{
    Chunk *chunk = g_new(Chunk, 1); /* calloc() has no cache of blocks */

    *chunk = (Chunk){.kind = kind, .unsent.data = chunk};
    chunk->channel = channel;
    chunk->link = link_far_end(end->link, cell->id);
    chunk->instance = end->instance;
    chunk->message = (uint64_t)cell->id << 40 | seq;
    chunk->seq = seq;
    return chunk;
}

void
tcp_queue_chunk(Cell *cell, StreamEnd *end, ChunkKind kind, Channel channel,
                uint64_t seq, Bytes *bytes)
{
    Chunk *chunk = tcp_chunk_new(cell, end, kind, channel, seq);

    settle(cell, end);
    chunk->bytes = bytes;
    end->unsent_bytes += bytes != NULL ? bytes->size : 0;
    g_queue_push_tail_link(end->unsent, &chunk->unsent);
    if (end->unsent_bytes + end->unacked_bytes >
            cell->world->scenario->stream_buffer / 2 &&
        !ports_is_tcp(end->link)) {
        end->room_queued = true;
    }
    tcp_send_queued(cell, end);
}

/* Returns when @end is given up if it carries datagrams and keeps failing. */
static SimTime
give_up_time(const StreamEnd *end)
{
    return link_is_stream(end->link) || end->retry_ns == 0 || end->clogged
               ? SIM_NEVER
               : end->failing_since +
                     tcp_datagram_patience(scoreboard_interval(&end->board));
}

/* The first chunk is lost, a part of it, or an acknowledgement. */
static void
await_time_out(Cell *cell, StreamEnd *end, bool stalled)
{
    if (end->retry_ns == 0) {
        end->failing_since = cell->now;
        end->retry_ns = scoreboard_interval(&end->board);
    }
    if (stalled && !end->retrying) {
        end->retrying = true;
        end->retry_at = cell->now + end->retry_ns;
    }
    if (end->retrying) {
        SimTime at = MIN(end->retry_at, give_up_time(end));

        tcp_burst_wake(cell, end, MAX(at, cell->now + 1));
    }
}

/* Returns true if all of @chunk, the first one, is on its way. It arrives at
 * StreamEnd.last_arrival. */
static bool
send_first(Cell *cell, StreamEnd *end, const Chunk *chunk)
{
    Scoreboard *board = &end->board;
    size_t size = tcp_chunk_size(chunk);

    if (size == 0) {
        if ((end->retrying && board->unheard == 0) ||
            !tcp_transmit(cell, end->link, chunk, &end->last_arrival)) {
            await_time_out(cell, end, true);
            return false;
        }
        end->retrying = false;
        end->retry_ns = 0;
        return true;
    }
    while (tcp_burst_ready(end) < size) {
        uint64_t heard = board->heard;
        bool holes = scoreboard_has_holes(board);

        if (!tcp_burst_send(
                cell, end,
                holes ? MIN(end->unsent_bytes,
                            tcp_burst_ready(end) + TCP_SEND_BUFFER_MAX)
                      : size)) {
            if (end->stalled ||
                (holes && board->retransmits != end->repaired)) {
                await_time_out(cell, end, end->stalled);
            }
            return false;
        }
        if (board->heard > heard) {
            end->retry_ns = 0;
            end->repaired = board->retransmits;
        }
    }
    (void)tcp_burst_release(cell, end, chunk);
    return true;
}

void
tcp_send_queued(Cell *cell, StreamEnd *end)
{
    if (end->flow != NULL) {
        cell->world->flows->push(cell, end);
        return;
    }
    if (RARE((cell->block & FACT_BLOCK_SEND) != 0)) {
        cell->unsent_count += end->unsent->length > 0;
        end->retry_ns = 0;
        return;
    }
    while (!end->held && end->unsent->length > 0 &&
           send_first(cell, end, end->unsent->head->data)) {
        Chunk *chunk = g_queue_pop_head_link(end->unsent)->data;
        SimTime arrival = end->last_arrival;
        uint64_t size = tcp_chunk_size(chunk), seq = chunk->seq;
        bool last = chunk->kind == CHUNK_FIN && end->closing;

        if (!link_is_stream(end->link)) {
            tcp_datagram_emit(cell, end, chunk, arrival);
            continue;
        }
        if (size > 0) {
            account(cell, end, size, MAX(end->board.acked_at, arrival));
        }
        cell_emit(cell, link_peer(end->link), EVENT_CLASS_MESSAGE, arrival, seq,
                  0, &(Event){.kind = EVENT_CHUNK, .data = chunk});
        if (last || (end->orphaned && end->unsent->length == 0)) {
            if (!last) {
                tcp_emit_reset(cell, link_peer(end->link), arrival + 1,
                               link_far_end(end->link, cell->id), end->instance,
                               false);
            }
            tcp_finish(cell, end, arrival);
        }
    }
    if (RARE(end->board.unheard > 0) && !end->finished &&
        (end->held || end->unsent->length == 0)) {
        await_time_out(cell, end, true);
    }
}

/* The stream is closed in both directions. But it must exist until the other
 * end knows this. Otherwise data from there would be answered by a reset, which
 * could overtake the bytes in flight. */
void
tcp_finish(Cell *cell, StreamEnd *end, SimTime arrival)
{
    end->finished = true;
    end->wake_at = SIM_NEVER;
    tcp_burst_wake(cell, end, arrival + (arrival - cell->now));
}

/* Notes that @size bytes are in flight until @at. Only a buffer that is more
 * than half full needs an event, because the program must learn when there is
 * room again. */
static void
account(Cell *cell, StreamEnd *end, uint64_t size, SimTime at)
{
    Unacked unacked = {at, size};

    if (ports_is_tcp(end->link)) {
        tcp_ports_account(cell, end, size, at);
        return;
    }
    g_array_append_val(end->unacked, unacked);
    end->unacked_bytes += size;
    if (end->room_queued) {
        Event event = {.kind = EVENT_STREAM_ROOM,
                       .stream.link = end->link,
                       .stream.instance = end->instance};

        cell_emit(cell, cell->id, EVENT_CLASS_LINK, at, cell_seq(cell), 0,
                  &event);
    }
}

static void
settle(Cell *cell, StreamEnd *end)
{
    const Unacked *unacked = (const void *)end->unacked->data;
    unsigned first = end->unacked_first;

    while (first < end->unacked->len && unacked[first].at <= cell->now) {
        end->unacked_bytes -= unacked[first++].size;
    }
    if (first > 0 && first >= end->unacked->len / 2) {
        g_array_remove_range(end->unacked, 0, first);
        first = 0;
    }
    end->unacked_first = first;
}

/* The send buffer has room, or the program may read data that waited for the
 * end of a PAUSE. On CHANNEL_TCP, event->stream.has_room is true for room. */
bool
tcp_room(Cell *cell, const Event *event)
{
    StreamEnd *end =
        cell->up ? tcp_lookup(cell, event->stream.link, event->stream.instance)
                 : NULL;

    if (end == NULL) {
        return false;
    }
    if (end->unread->length > 0 && !end->paused && end->delayed_by == 0 &&
        !event->stream.has_room) {
        tcp_read_next(cell, end);
        return true;
    }
    settle(cell, end);
    if (!end->closing &&
        (event->stream.has_room ||
         (end->room_queued && end->unsent_bytes + end->unacked_bytes <=
                                  cell->world->scenario->stream_buffer / 2))) {
        end->room_queued = false;
        cell->out->input.kind = INPUT_ROOM;
        cell->out->input.room.link = end->link;
        cell_step(cell);
        return true;
    }
    return false;
}

static void
time_out(Cell *cell, StreamEnd *end)
{
    Scoreboard *board = &end->board;

    end->retrying = false;
    scoreboard_take_acks(board, cell->now);
    if (!scoreboard_probe(board)) {
        end->retry_ns = MIN(end->retry_ns * 2, tcp_reset_time(cell));
        if (scoreboard_has_losses(board)) {
            scoreboard_time_out(board);
        }
    }
    if (board->unheard > 0 && !scoreboard_has_holes(board)) {
        tcp_burst_repeat(cell, end);
    }
}

static void
wake(Cell *cell, StreamEnd *end)
{
    SimTime failing = end->retry_ns != 0 ? cell->now - end->failing_since : 0;

    if (end->finished) {
        tcp_abandon(cell, end);
    } else if (give_up_time(end) <= cell->now) {
        tcp_datagram_give_up(cell, end);
    } else if (link_is_stream(end->link) && failing >= tcp_reset_time(cell)) {
        if (end->orphaned) {
            tcp_abort(cell, end);
        } else {
            tcp_break(cell, end, true);
        }
    } else {
        if (end->retrying && end->retry_at <= cell->now) {
            time_out(cell, end);
        }
        tcp_send_queued(cell, end);
    }
}

void
tcp_retry(Cell *cell, LinkId link, uint64_t instance)
{
    StreamEnd *end = tcp_lookup(cell, link, instance);

    if (end != NULL && end->wake_at == cell->now) {
        end->wake_at = SIM_NEVER;
        if (end->flow == NULL) {
            wake(cell, end);
            return;
        }
        cell->world->flows->push(cell, end);
    }
    if (end != NULL && end->flow != NULL) {
        cell->world->flows->timer_ring(cell, end);
    }
}

/* The program at the other end has stopped reading (PAUSE), or reads again. In
 * TCP, the window closes when the receive buffer is full. This message is no
 * packet of its own and is never lost. */
void
tcp_window(Cell *cell, const Event *event)
{
    StreamEnd *end =
        tcp_lookup(cell, event->stream.link, event->stream.instance);

    if (end == NULL || end->finished ||
        event->stream.window >> 1 <= end->window_seen) {
        return;
    }
    end->window_seen = event->stream.window >> 1;
    end->held = (event->stream.window & 1) != 0;
    if (!end->held) {
        end->retry_ns = 0;
        tcp_send_queued(cell, end);
    }
}

void
tcp_unblock(Cell *cell)
{
    for (unsigned i = 0; i < cell->streams->len; i++) {
        tcp_send_queued(cell, cell->streams->pdata[i]);
    }
}

void
tcp_forget_blocked(Cell *cell)
{
    for (unsigned i = cell->streams->len; i-- > 0;) {
        StreamEnd *end = cell->streams->pdata[i];

        if ((cell->block & FACT_BLOCK_SEND) != 0 && end->closing &&
            end->unsent->length > 0) {
            tcp_abort(cell, end);
        }
    }
}

/* If the network is open again, streams try again at once. Real TCP would wait
 * for its next time-out. But held chunks leave at once when a clog heals, so
 * streams must not be slower. */
void
tcp_network_changed(Cell *cell, SimTime at)
{
    tcp_dial_update(cell);
    for (unsigned i = 0; i < cell->streams->len; i++) {
        StreamEnd *end = cell->streams->pdata[i];
        NodeId peer = link_peer(end->link);

        if (end->flow != NULL) {
            cell->world->flows->network_changed(cell, end);
        } else if (end->retrying &&
                   cell_link_check(cell, peer, cell_link(cell, peer)) ==
                       PARTITION_OPEN &&
                   (end->board.unheard == 0 ||
                    !cell_link_cut_back(cell, peer, cell_link(cell, peer)))) {
            SimTime soon = at + cell->world->scenario->stream_retry;

            end->retry_ns = cell->world->scenario->stream_retry;
            if (soon < end->retry_at) {
                end->retry_at = soon;
                tcp_burst_wake(cell, end, soon);
            }
        }
    }
}
