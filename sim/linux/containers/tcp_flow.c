/* SPDX-License-Identifier: Apache-2.0 */
/* Sends chunks within the windows, and acknowledges those that arrive. */
#include "sim/linux/containers/tcp_flow.h"

#include "sim/engine/cell_private.h"
#include "sim/scenario/scenario_command.h"
#include "sim/util/streams.h"

#define RECEIVE_BUFFER_MAX (6u << 20) /* tcp_rmem */
/* For the fault segment. */
#define CUT_PAUSE        SIM_MS
#define CUT_RESET_ONE_IN 4u

static Chunk *next_segment(Cell *cell, StreamEnd *end, bool *cut);
static void note_loss(Cell *cell, StreamEnd *end);
static void after_cut(Cell *cell, StreamEnd *end);
static bool transmit(Cell *cell, StreamEnd *end, Chunk *chunk);
static void send_control(Cell *cell, StreamEnd *end, ChunkKind kind);
static void on_ack(Cell *cell, StreamEnd *end, const Chunk *chunk);
static void on_progress(Cell *cell, StreamEnd *end, uint64_t acked);

Flow *
tcp_flow_new(const Cell *cell, LinkId link)
{
    const Scenario *scenario = cell->world->scenario;
    Flow flow = {.is_linux = scenario_command_of(scenario, cell->id) != NULL,
                 .status = ports_first_status(link),
                 .reported = ports_first_status(link),
                 .received = (link & LINK_ACCEPTED) != 0,
                 .handshake = (link & LINK_ACCEPTED) != 0 ? cell->now + 1 : 0,
                 .tuned_at = cell->now,
                 .queued_at = SIM_NEVER};

    return flow.is_linux || scenario_command_of(scenario, link_peer(link))
               ? g_memdup2(&flow, sizeof flow)
               : NULL;
}

void
tcp_flow_push(Cell *cell, StreamEnd *end)
{
    Flow *flow = end->flow;
    Chunk *chunk;
    bool cut = false;

    if (flow->broken) {
        return;
    }
    tcp_nagle_admit(end);
    while (flow->lost_at == 0 && !flow->broken &&
           (chunk = next_segment(cell, end, &cut)) != NULL) {
        size_t size = tcp_chunk_size(chunk);

        g_queue_pop_head_link(end->unsent);
        if (chunk->kind == CHUNK_SYN) {
            /* A SYN may be ignored, so tcp_flow_resend() makes new ones. */
            tcp_chunk_free(chunk);
            send_control(cell, end, CHUNK_SYN);
        } else if (!transmit(cell, end, chunk)) {
            g_queue_push_head_link(end->unsent, &chunk->unsent);
            flow->lost_at = cell->now;
            break;
        }
        flow->sent += MAX(size, 1);
        end->unacked_bytes += size;
        flow->spoke_last |= size > 0;
        if (cut) {
            after_cut(cell, end);
        }
    }
    if (scoreboard_has_holes(&end->board)) {
        note_loss(cell, end);
    }
    flow->status.congestion_window =
        MIN(flow->status.congestion_window,
            end->board.cubic.window * MAX(end->segment_size, PORTS_MSS));
    if (flow->socket.unsent_low != 0) {
        tcp_socket_report(cell, end);
    }
    tcp_timer_set(cell, end);
}

/* Draws a number below @count for the next byte that @end sends. */
static uint64_t
draw(const Cell *cell, const StreamEnd *end, const char *purpose,
     uint64_t count)
{
    const CellWorld *world = cell->world;

    return dice_below(streams_key(world->seed ^ world->salt, purpose,
                                  end->link ^ end->instance, end->flow->sent),
                      count);
}

/* Returns a random multiple of @segment that is less than @size. */
static size_t
some_segments(const Cell *cell, const StreamEnd *end, size_t size,
              size_t segment)
{
    g_assert(segment > 0 && size > segment);
    return segment *
           (1 + draw(cell, end, "segment.count", (size - 1) / segment));
}

/* Chunks are large, because each costs a step. */
static size_t
chunk_max(const StreamEnd *end)
{
    return end->flow->is_linux &&
                   end->flow->status.congestion_window >= PORTS_BULK_WINDOW
               ? PORTS_BULK_BURST
               : PORTS_BURST;
}

/* Returns how many of the unsent bytes the peer's acknowledgements allow. The
 * scoreboard does not know if those are lost, or if the peer is gone. */
static uint64_t
allowed(const StreamEnd *end, const Chunk *first)
{
    const Flow *flow = end->flow;
    uint64_t in_flight = flow->sent - flow->acked;
    uint64_t room = flow->peer_window_end - flow->sent;
    uint64_t admitted = flow->admitted - end->released;
    uint64_t size = MIN(tcp_chunk_size(first), chunk_max(end));

    g_assert(flow->sent <= flow->peer_window_end && size > 0);
    if (scoreboard_has_holes(&end->board)) {
        return MIN(room, admitted);
    }
    size = MIN(size, admitted);
    /* The acknowledgement of less than a segment may be a delayed one. */
    if (in_flight > 0 &&
        ((room < size && in_flight >= tcp_flow_segment_size(end)) ||
         (flow->wait == FLOW_ACK && flow->tries > 1) ||
         (end->board.state == SCOREBOARD_OPEN &&
          in_flight > flow->status.congestion_window))) {
        return 0;
    }
    return MIN(room, size);
}

/* The first part of a write that the fault segment has cut is on its way. */
static void
after_cut(Cell *cell, StreamEnd *end)
{
    cell->cut_count++;
    end->last_arrival += CUT_PAUSE;
    if (draw(cell, end, "segment.reset", CUT_RESET_ONE_IN) == 0) {
        tcp_emit_reset(cell, link_peer(end->link), end->last_arrival,
                       link_far_end(end->link, cell->id), end->instance, false);
        tcp_break(cell, end, false);
    }
}

/* Returns the first unsent chunk, cut to the size that may leave now. Returns
 * NULL if nothing may leave. Sets *@cut if the fault segment has cut it. */
static Chunk *
next_segment(Cell *cell, StreamEnd *end, bool *cut)
{
    const Flow *flow = end->flow;
    Chunk *chunk = g_queue_peek_head(end->unsent), *part;
    size_t size;

    *cut = false;
    if (chunk != NULL && (cell->block & FACT_BLOCK_SEND) != 0) {
        cell->unsent_count++;
        return NULL;
    }
    if (chunk == NULL || (flow->acked == 0 && flow->sent > 0)) {
        return NULL;
    }
    if (chunk->kind != CHUNK_DATA) {
        return chunk;
    }
    while (tcp_burst_ready(end) == 0) {
        if (!tcp_burst_send(cell, end, allowed(end, chunk))) {
            return NULL;
        }
    }
    size =
        MIN(MIN(tcp_chunk_size(chunk), chunk_max(end)), tcp_burst_ready(end));
    if (cell->segment_size != 0 && size > cell->segment_size &&
        chunk->read == 0 && flow->is_linux && ports_is_tcp(end->link)) {
        size = some_segments(cell, end, size, cell->segment_size);
        *cut = true;
    }
    if (size == chunk->bytes->size) {
        return chunk;
    }
    part = tcp_chunk_new(cell, end, CHUNK_DATA, chunk->channel, cell_seq(cell));
    part->bytes = bytes_copy(chunk->bytes->data + chunk->read, size);
    chunk->read += size;
    part->continues = tcp_chunk_size(chunk) > 0;
    if (!part->continues) {
        tcp_chunk_free(g_queue_pop_head_link(end->unsent)->data);
    }
    g_queue_push_head_link(end->unsent, &part->unsent);
    return part;
}

static PartitionVerdict
way_to(Cell *cell, NodeId peer)
{
    return cell_link_check(cell, peer, cell_link(cell, peer));
}

static void
note_loss(Cell *cell, StreamEnd *end)
{
    PartitionVerdict verdict = way_to(cell, link_peer(end->link));

    end->flow->resends_at_heal |=
        verdict == PARTITION_HELD ||
        (verdict == PARTITION_CUT && !end->flow->is_linux);
}

/* Takes @chunk, unless it is lost. Then it returns false. */
static bool
transmit(Cell *cell, StreamEnd *end, Chunk *chunk)
{
    Flow *flow = end->flow;
    NodeId peer = link_peer(end->link);
    uint64_t read = end->closing ? flow->received : 1 + flow->socket.read;
    SimTime arrival = chunk->kind != CHUNK_ACK ? end->last_arrival : 0;

    if (chunk->kind != CHUNK_SYN) {
        uint64_t clamp = flow->socket.window_clamp ?: UINT32_MAX;

        flow->window_end =
            MAX(flow->window_end, MIN(read + flow->status.receive_buffer,
                                      flow->received + clamp));
    }
    chunk->segment_max = flow->socket.segment_max;
    chunk->handshake = flow->handshake;
    chunk->acked = flow->received;
    chunk->window_end = flow->window_end;
    chunk->stamp = cell->now;
    chunk->echo = flow->echo;
    flow->echo = 0;
    flow->ack.owed = false;
    if (chunk->kind == CHUNK_DATA) {
        delayed_ack_answer(&flow->ack, cell->now);
        arrival = tcp_burst_release(cell, end, chunk);
    } else if (!tcp_transmit(cell, end->link, chunk, &arrival)) {
        note_loss(cell, end);
        return false;
    }
    if (chunk->kind != CHUNK_ACK) {
        end->last_arrival = arrival;
    }
    cell_emit(cell, peer, EVENT_CLASS_MESSAGE, arrival, chunk->seq, 0,
              &(Event){.kind = EVENT_SEGMENT, .data = chunk});
    return true;
}

static void
send_control(Cell *cell, StreamEnd *end, ChunkKind kind)
{
    Chunk *chunk =
        tcp_chunk_new(cell, end, kind, link_channel(end->link), cell_seq(cell));

    if (kind == CHUNK_SYN) {
        chunk = g_realloc(chunk, sizeof(FlowSyn));
        ((FlowSyn *)chunk)->opening = end->flow->opening;
    }
    if (!transmit(cell, end, chunk)) {
        tcp_chunk_free(chunk);
    }
}

void
tcp_flow_acknowledge(Cell *cell, StreamEnd *end)
{
    send_control(cell, end, CHUNK_ACK);
}

void
tcp_flow_resend(Cell *cell, StreamEnd *end)
{
    Flow *flow = end->flow;

    if (scoreboard_has_holes(&end->board) && flow->sent == flow->acked) {
        if (end->stalled && !scoreboard_probe(&end->board)) {
            scoreboard_time_out(&end->board);
        }
    } else if (flow->lost_at != 0 && flow->sent == flow->acked) {
        flow->lost_at = 0;
    } else {
        send_control(cell, end, flow->received > 0 ? CHUNK_PROBE : CHUNK_SYN);
    }
    tcp_flow_push(cell, end);
}

void
tcp_flow_network_changed(Cell *cell, StreamEnd *end)
{
    Flow *flow = end->flow;

    if (flow->resends_at_heal && !flow->broken &&
        way_to(cell, link_peer(end->link)) == PARTITION_OPEN) {
        flow->resends_at_heal = false;
        tcp_flow_resend(cell, end);
    }
}

void
tcp_flow_reset(Cell *cell, LinkId link, uint64_t instance, SimTime after)
{
    NodeId peer = link_peer(link);
    LinkId far_link = link_far_end(link, cell->id);
    Chunk chunk = {.kind = CHUNK_RESET,
                   .channel = link_channel(link),
                   .message = (uint64_t)cell->id << 40 | cell_seq(cell)};
    const StreamEnd *end = tcp_lookup(cell, link, instance);

    if (end != NULL && end->flow->dropped_by != 0 &&
        (end->flow->silenced || (link & LINK_ACCEPTED) != 0)) {
        return;
    }
    if (tcp_transmit(cell, link, &chunk, &after)) {
        tcp_emit_reset(cell, peer, after, far_link, instance, false);
    } else if (way_to(cell, peer) == PARTITION_HELD) {
        tcp_answer_reset(cell, peer, far_link, instance);
    }
}

/* Chunks that have left together count as one large segment. */
static void
acknowledge_in_time(Cell *cell, StreamEnd *end, const Chunk *chunk)
{
    Flow *flow = end->flow;

    flow->echo = chunk->stamp;
    if (chunk->kind == CHUNK_DATA) {
        delayed_ack_receive(&flow->ack, cell->now,
                            tcp_chunk_size(chunk) <
                                    tcp_flow_segment_size(end) &&
                                chunk->stamp != flow->data_stamp);
        flow->data_stamp = chunk->stamp;
    }
    if (chunk->kind != CHUNK_DATA || !flow->ack.owed) {
        tcp_flow_acknowledge(cell, end);
    }
}

/* Returns true if @chunk is for the program. */
static bool
receive(Cell *cell, const Chunk *chunk)
{
    StreamEnd *end = tcp_lookup(cell, chunk->link, chunk->instance);
    bool has_number = chunk->kind <= CHUNK_FIN;
    bool ends_handshake = (chunk->link & LINK_ACCEPTED) && chunk->acked == 1;

    if (end == NULL && chunk->kind == CHUNK_SYN && cell->up) {
        return true;
    }
    if (end == NULL || end->flow->broken) {
        if (!cell_runs(cell) && has_number) {
            tcp_note_drop(cell, chunk);
        }
        if (cell->powered && (chunk->kind != CHUNK_ACK || ends_handshake)) {
            tcp_flow_reset(cell, chunk->link, chunk->instance, 0);
        }
        return false;
    }
    if (end->flow->cut_by != 0) {
        return false;
    }
    if (end->flow->dropped_by != 0) {
        if (chunk->kind != CHUNK_ACK) {
            tcp_idle_refuse(cell, end, chunk);
        }
        return false;
    }
    if (chunk->kind == CHUNK_SYN) {
        if (end->flow->wait == FLOW_HANDSHAKE) {
            tcp_flow_resend(cell, end);
        }
        return false;
    }
    if (chunk->kind == CHUNK_SYN_ACK && end->flow->handshake == 0) {
        end->flow->handshake = chunk->handshake;
    }
    if (end->flow->handshake != 0 && chunk->handshake != end->flow->handshake) {
        /* Linux resets an ACK of another handshake, and answers its SYN-ACK. */
        if ((end->link & LINK_ACCEPTED) != 0) {
            tcp_flow_reset(cell, chunk->link, chunk->instance, 0);
        } else if (chunk->kind != CHUNK_ACK) {
            tcp_flow_acknowledge(cell, end);
        }
        return false;
    }
    if (chunk->kind == CHUNK_DATA && end->closing && ports_is_tcp(end->link)) {
        if (!cell_runs(cell)) {
            tcp_note_drop(cell, chunk);
        }
        tcp_abort(cell, end);
        return false;
    }
    end->flow->received += MAX(tcp_chunk_size(chunk), has_number);
    end->flow->undelivered += tcp_chunk_size(chunk);
    end->flow->spoke_last &= tcp_chunk_size(chunk) == 0;
    if (chunk->kind != CHUNK_ACK) {
        acknowledge_in_time(cell, end, chunk);
    }
    end->flow->peer_ended |= chunk->kind == CHUNK_FIN;
    on_ack(cell, end, chunk);
    return has_number && !end->closing;
}

bool
tcp_flow_segment(Cell *cell, Chunk *chunk)
{
    if (receive(cell, chunk)) {
        return true;
    }
    tcp_chunk_free(chunk);
    return false;
}

static void
on_ack(Cell *cell, StreamEnd *end, const Chunk *chunk)
{
    Flow *flow = end->flow;
    SimTime echo = chunk->kind == CHUNK_SYN_ACK ? flow->tried_at : chunk->echo;

    g_assert(chunk->acked <= flow->sent);
    flow->heard_at = cell->now;
    flow->unanswered = 0;
    flow->status.segment_max =
        ports_lower(flow->socket.segment_max, chunk->segment_max);
    flow->peer_window_end = MAX(flow->peer_window_end, chunk->window_end);
    if (echo != 0) {
        tcp_timer_measure(flow, cell->now - echo);
    }
    if (chunk->acked > flow->acked) {
        on_progress(cell, end, chunk->acked);
    }
    if (flow->lost_at != 0 && echo >= flow->lost_at) {
        flow->lost_at = 0;
        flow->status.total_retransmits++;
    }
    tcp_flow_push(cell, end);
}

static void
on_progress(Cell *cell, StreamEnd *end, uint64_t acked)
{
    Flow *flow = end->flow;
    PortsStatus *status = &flow->status;
    uint32_t size = (uint32_t)MIN(acked - flow->acked, end->unacked_bytes);
    uint32_t window;

    scoreboard_take_acks(&end->board, cell->now);
    window = status->congestion_window =
        end->board.cubic.window * MAX(end->segment_size, PORTS_MSS);
    status->send_buffer = CLAMP(window * PORTS_WINDOWS_BUFFERED,
                                status->send_buffer, TCP_SEND_BUFFER_MAX);
    status->acked += size;
    end->unacked_bytes -= size;
    flow->socket.asks |= flow->acked == 0 && (end->link & LINK_ACCEPTED) != 0;
    flow->acked = acked;
    tcp_timer_restart(cell, flow);
    if (flow->is_linux && cell->only_link == 0) {
        tcp_socket_report(cell, end);
    } else if (ports_is_tcp(end->link)) {
        tcp_ports_account(cell, end, size, cell->now + 1);
    } else if (end->room_queued) {
        Event room = {.kind = EVENT_STREAM_ROOM,
                      .stream.link = end->link,
                      .stream.instance = end->instance};

        cell_emit(cell, cell->id, EVENT_CLASS_LINK, cell->now + 1,
                  cell_seq(cell), 0, &room);
    }
}

void
tcp_flow_delivered(Cell *cell, StreamEnd *end, size_t size)
{
    g_assert(size <= end->flow->undelivered);
    end->flow->undelivered -= size;
    if (!end->flow->is_linux || cell->only_link != 0) {
        end->flow->socket.read += size;
        tcp_flow_open_window(cell, end);
    }
}

void
tcp_flow_open_window(Cell *cell, StreamEnd *end)
{
    Flow *flow = end->flow;
    uint32_t *buffer = &flow->status.receive_buffer;
    SimTime passed = cell->now - flow->tuned_at;
    uint64_t read = flow->socket.read;

    if (flow->socket.receive_buffer != 0) {
        *buffer = flow->socket.receive_buffer;
    } else if (passed > flow->status.round_trip) {
        /* The buffer grows to what the program reads in four round trips. */
        uint64_t wanted =
            4 * (read - flow->tuned_read) * flow->status.round_trip / passed;

        *buffer = (uint32_t)CLAMP(wanted, *buffer, RECEIVE_BUFFER_MAX);
        flow->tuned_read = read;
        flow->tuned_at = cell->now;
    }
    if (flow->acked > 0 && !flow->broken &&
        flow->window_end < flow->received + *buffer / 2 &&
        read + *buffer >= flow->window_end + MIN(*buffer / 4, PORTS_BURST)) {
        tcp_flow_acknowledge(cell, end);
    }
}
