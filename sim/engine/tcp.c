/* SPDX-License-Identifier: Apache-2.0 */
/* Opens, closes and resets streams. tcp_send.c sends data, tcp_read.c gives it
 * to the program. */
#include "sim/engine/tcp.h"

#include "sim/engine/cell_private.h"
#include "sim/engine/flow.h"
#include "sim/util/streams.h"

static bool find(const Cell *cell, LinkId link, unsigned *position);
static void end_free(StreamEnd *end);
static void accept(Cell *cell, Chunk *chunk);
static bool send_reset(Cell *cell, NodeId peer, LinkId far_link,
                       uint64_t instance);
static void reset_in_order(Cell *cell, const StreamEnd *end);
static void lost_peer(Cell *cell, const Event *event);
static void answer_sender(Cell *cell, LinkId link, uint64_t instance);

void
tcp_open(Cell *cell, LinkId link, uint64_t seq)
{
    tcp_open_between(cell, link, seq, NULL);
}

void
tcp_open_between(Cell *cell, LinkId link, uint64_t seq,
                 const PortsOpening *opening)
{
    StreamEnd *end = tcp_find(cell, link);

    if (end != NULL) {
        if (ports_is_tcp(link) && !end->closing) {
            tcp_ports_open_again(cell, end, seq);
            return;
        }
        if (!ports_is_tcp(link) &&
            !(end->flow != NULL ? end->closing
                                : end->finished || end->orphaned)) {
            return; /* already open: the program gets one LINK_UP only */
        }
        tcp_drop(cell, end);
    }
    if ((link & LINK_ACCEPTED) != 0) {
        return; /* it was reset meanwhile */
    }
    end = tcp_add(cell, link, seq);
    if (opening != NULL && end->flow != NULL) {
        end->flow->opening = *opening;
    }
    tcp_queue_chunk(cell, end, CHUNK_SYN, link_channel(link), seq, NULL);
}

void
tcp_send(Cell *cell, LinkId link, Channel channel, uint64_t seq, Bytes *bytes)
{
    unsigned position;
    StreamEnd *end;

    if (!find(cell, link, &position)) {
        bytes_unref(bytes); /* reset meanwhile; a socket drops them, too */
        return;
    }
    end = cell->streams->pdata[position];
    if (end->closing ||
        (end->flow != NULL && bytes->size == 0 && !ports_is_tcp(link))) {
        bytes_unref(bytes);
    } else if (ports_is_tcp(link)) {
        tcp_ports_send(cell, end, channel, seq, bytes);
    } else {
        tcp_queue_chunk(cell, end, CHUNK_DATA, channel, seq, bytes);
    }
}

void
tcp_close(Cell *cell, LinkId link, uint64_t seq)
{
    unsigned position;
    StreamEnd *end;

    if (!find(cell, link, &position)) {
        return;
    }
    end = cell->streams->pdata[position];
    if (!end->closing && ports_is_tcp(link)) {
        tcp_ports_close(cell, end, seq);
    } else if (!end->closing) {
        end->closing = true;
        tcp_queue_chunk(cell, end, CHUNK_FIN, link_channel(link), seq, NULL);
    }
}

void
tcp_pause(Cell *cell, LinkId link, bool paused)
{
    unsigned position;
    StreamEnd *end;

    if (!find(cell, link, &position)) {
        return;
    }
    end = cell->streams->pdata[position];
    if (end->paused != paused && end->flow == NULL) {
        Event window = {.kind = EVENT_STREAM_WINDOW,
                        .stream.link = link_far_end(link, cell->id),
                        .stream.instance = end->instance,
                        .stream.window = ++end->window_told << 1 | paused};
        NodeId peer = link_peer(link);

        /* Chunks in flight still arrive and are kept here. */
        cell_emit(cell, peer, EVENT_CLASS_LINK,
                  cell->now + tcp_delay(cell, peer), cell_seq(cell), 0,
                  &window);
    }
    end->paused = paused;
    if (!paused) {
        tcp_read_on(cell, end);
    }
}

bool
tcp_chunk(Cell *cell, const Event *event)
{
    Chunk *chunk = event->data;
    NodeId peer = link_peer(chunk->link);
    StreamEnd *end;

    if (!cell->up) {
        lost_peer(cell, event);
        tcp_chunk_free(chunk);
        return true;
    }
    end = tcp_lookup(cell, chunk->link, chunk->instance);
    if (end == NULL && chunk->kind == CHUNK_SYN) {
        accept(cell, chunk);
        return true;
    }
    if (end == NULL) {
        if (chunk->kind != CHUNK_FIN && chunk->stamp == 0) {
            tcp_answer_reset(cell, peer, link_far_end(chunk->link, cell->id),
                             chunk->instance);
        }
        tcp_chunk_free(chunk);
        return true;
    }
    /* A chunk from the peer also acknowledges the bytes that it has got. */
    if (RARE(end->board.unheard > 0) && cell->now > end->last_arrival &&
        !scoreboard_has_holes(&end->board) && !end->finished) {
        tcp_burst_hear(cell, end, cell->now);
    }
    return tcp_arrive(cell, end, chunk);
}

bool
tcp_foresee(const Cell *cell, const Event *event, Input *input)
{
    const Chunk *chunk = event->data;
    const StreamEnd *end = tcp_lookup(cell, chunk->link, chunk->instance);

    if (chunk->kind != CHUNK_DATA || end == NULL || end->closing ||
        end->paused || end->delayed_by != 0 || end->unread->length > 0 ||
        cell->world->scenario->stream_read > 0) {
        return false;
    }
    input->message.link = end->link;
    input->message.channel = chunk->channel;
    input->message.bytes = slice_bytes(chunk->bytes);
    return true;
}

/* A peer opens a stream. @chunk is taken. */
static void
accept(Cell *cell, Chunk *chunk)
{
    unsigned position;
    StreamEnd *end;

    if (find(cell, chunk->link, &position)) {
        bool told;

        end = cell->streams->pdata[position];
        if (chunk->instance < end->instance) {
            tcp_chunk_free(chunk); /* a later chunk has overtaken it */
            return;
        }
        /* The peer has forgotten the old connection and opens a new one. The
         * program first learns that the old one has ended. */
        told = !end->closing;
        tcp_drop(cell, end);
        if (told) {
            Event again = {.kind = EVENT_CHUNK, .data = chunk};
            LinkId link = chunk->link;

            cell_emit(cell, cell->id, EVENT_CLASS_LINK, cell->now + 1,
                      cell_seq(cell), 0, &again);
            cell_input_link(cell, link, LINK_RESET);
            return;
        }
    }
    end = tcp_add(cell, chunk->link, chunk->instance);
    if (ports_is_tcp(end->link)) {
        if (end->flow != NULL && end->flow->is_linux) {
            end->flow->opening = ((FlowSyn *)chunk)->opening;
        }
        tcp_chunk_free(chunk);
        tcp_ports_offer(cell, end);
        return;
    }
    end->up = true;
    tcp_queue_chunk(cell, end, CHUNK_SYN_ACK, chunk->channel, cell_seq(cell),
                    NULL);
    tcp_chunk_free(chunk);
    cell_input_link(cell, end->link, LINK_UP);
}

void
tcp_abandon(Cell *cell, StreamEnd *end)
{
    if (end->paused && end->flow == NULL) {
        answer_sender(cell, end->link, end->instance);
    }
    tcp_drop(cell, end);
}

void
tcp_abort(Cell *cell, StreamEnd *end)
{
    if (end->flow == NULL) {
        reset_in_order(cell, end);
    } else if (end->flow->received > 0 && !end->flow->broken) {
        cell->world->flows->reset(cell, end->link, end->instance,
                                  end->last_arrival);
    }
    tcp_drop(cell, end);
}

void
tcp_break(Cell *cell, StreamEnd *end, bool timed_out)
{
    if (end->flow != NULL) {
        end->flow->broken = true;
    }
    tcp_emit_reset(cell, cell->id, cell->now + 1, end->link, end->instance,
                   timed_out);
}

bool
tcp_reset_all(Cell *cell, NodeId peer)
{
    bool any = false;

    for (unsigned i = 0; i < cell->streams->len; i++) {
        StreamEnd *end = cell->streams->pdata[i];

        if (link_peer(end->link) == peer && link_is_stream(end->link)) {
            any |= !end->closing;
            tcp_break(cell, end, false);
        }
    }
    return any;
}

/* Resets the peer, but not before the chunks on their way have arrived. */
static void
reset_in_order(Cell *cell, const StreamEnd *end)
{
    NodeId peer = link_peer(end->link);
    LinkId far_link = link_far_end(end->link, cell->id);
    SimTime soonest = cell->now + tcp_delay(cell, peer);

    if (end->last_arrival > cell->now) {
        tcp_emit_reset(cell, peer, MAX(end->last_arrival, soonest) + 1,
                       far_link, end->instance, false);
    } else {
        tcp_answer_reset(cell, peer, far_link, end->instance);
    }
}

bool
tcp_reset(Cell *cell, const Event *event)
{
    StreamEnd *end =
        tcp_lookup(cell, event->stream.link, event->stream.instance);
    bool told;

    if (end == NULL) {
        return false;
    }
    if (end->flow != NULL && end->unread->length > 0 && !end->paused &&
        !end->closing) {
        /* The reset follows the bytes that came first. */
        end->reset_waits = end->delayed_by != 0;
        if (!end->reset_waits) {
            tcp_break(cell, end, event->stream.timed_out);
        }
        return false;
    }
    told = !end->closing;
    if (told && end->flow != NULL && end->flow->dropped_by != 0) {
        cell->world->flows->idle_note(cell, end);
    }
    tcp_abandon(cell, end);
    if (told) {
        cell_input_link(cell, event->stream.link,
                        event->stream.timed_out ? PORTS_TIMED_OUT : LINK_RESET);
    }
    return told;
}

/* A chunk reached a machine whose process is down. If the machine has power,
 * its kernel answers with a reset. Otherwise the sender finds out when the
 * machine is back, or after its time limit. */
static void
lost_peer(Cell *cell, const Event *event)
{
    const Chunk *chunk = event->data;

    tcp_note_drop(cell, chunk);
    /* A machine that has closed a stream acknowledges the peer's FIN. */
    if (chunk->kind != CHUNK_FIN || !ports_is_tcp(chunk->link) ||
        !cell->powered) {
        answer_sender(cell, chunk->link, chunk->instance);
    }
}

void
tcp_note_drop(Cell *cell, const Chunk *chunk)
{
    Fact *fact = cell_fact(cell, FACT_DROP);

    fact->message = chunk->message;
    fact->link = chunk->link;
    fact->channel = chunk->channel;
    fact->chunk_kind = chunk->kind;
    fact->text = "node down";
    if (chunk->bytes != NULL) {
        fact->bytes = slice_bytes(chunk->bytes);
        cell_scrap(cell, bytes_ref(chunk->bytes));
    }
}

void
tcp_unread(Cell *cell, const Event *event)
{
    const Chunk *chunk = event->data;

    if (chunk->stamp != 0) {
        return; /* the sender of a flow has its own timer */
    }
    if (chunk->kind == CHUNK_SYN ||
        (chunk->kind == CHUNK_DATA && ports_is_tcp(chunk->link))) {
        answer_sender(cell, chunk->link, chunk->instance);
    }
}

/* The sender on @link tries again until it learns that the process is gone. */
static void
answer_sender(Cell *cell, LinkId link, uint64_t instance)
{
    LinkId far_link = link_far_end(link, cell->id);
    Event dead = {.kind = EVENT_STREAM_DEAD,
                  .data = GUINT_TO_POINTER(link_peer(link)),
                  .stream.link = far_link,
                  .stream.instance = instance,
                  .stream.tries = 1};

    if (cell->powered) {
        tcp_answer_reset(cell, link_peer(link), far_link, instance);
        return;
    }
    cell_emit(cell, cell->id, EVENT_CLASS_LINK,
              cell->now + cell->world->scenario->stream_retry, cell_seq(cell),
              0, &dead);
}

void
tcp_dead(Cell *cell, const Event *event)
{
    const Scenario *scenario = cell->world->scenario;
    Event again = *event;
    /* After n attempts, retry * (2^n - 1) have passed. */
    SimTime wait = scenario->stream_retry << MIN(event->stream.tries, 30);
    NodeId peer = GPOINTER_TO_UINT(event->data);

    if (cell->powered &&
        send_reset(cell, peer, event->stream.link, event->stream.instance)) {
        return;
    }
    if (wait >= tcp_reset_time(cell)) {
        /* The sender gives up by itself, so there is no packet that could be
         * lost. */
        tcp_emit_reset(cell, peer, cell->now + tcp_delay(cell, peer),
                       event->stream.link, event->stream.instance, true);
        return;
    }
    again.stream.tries++;
    cell_emit(cell, cell->id, EVENT_CLASS_LINK, cell->now + wait,
              cell_seq(cell), 0, &again);
}

/* If this reset is lost, another one follows when the sender tries again. */
void
tcp_answer_reset(Cell *cell, NodeId peer, LinkId far_link, uint64_t instance)
{
    Event again = {.kind = EVENT_STREAM_DEAD,
                   .data = GUINT_TO_POINTER(peer),
                   .stream.link = far_link,
                   .stream.instance = instance,
                   .stream.tries = 1};

    if (!send_reset(cell, peer, far_link, instance)) {
        cell_emit(cell, cell->id, EVENT_CLASS_LINK,
                  cell->now + cell->world->scenario->stream_retry,
                  cell_seq(cell), 0, &again);
    }
}

SimTime
tcp_delay(const Cell *cell, NodeId peer)
{
    return cell_link_delay(cell, cell->id, peer);
}

/* Sends a reset once, as one packet. Returns false if it was lost. */
static bool
send_reset(Cell *cell, NodeId peer, LinkId far_link, uint64_t instance)
{
    SimTime at = tcp_send_packet(cell, peer);

    if (at != 0) {
        tcp_emit_reset(cell, peer, at, far_link, instance, false);
    }
    /* Without a link, no host there waits for it. */
    return at != 0 || cell_link(cell, peer) == NULL;
}

void
tcp_emit_reset(Cell *cell, NodeId peer, SimTime at, LinkId far_link,
               uint64_t instance, bool timed_out)
{
    Event event = {.kind = EVENT_STREAM_RESET,
                   .stream.link = far_link,
                   .stream.instance = instance,
                   .stream.timed_out = timed_out && ports_is_tcp(far_link)};

    cell_emit(cell, peer, EVENT_CLASS_LINK, at, cell_seq(cell), 0, &event);
}

void
tcp_kill(Cell *cell)
{
    tcp_dial_forget(cell);
    for (unsigned i = 0; i < cell->streams->len; i++) {
        StreamEnd *end = cell->streams->pdata[i];

        if (end->flow != NULL || end->orphaned) {
            continue;
        }
        if (ports_is_tcp(end->link)) {
            tcp_ports_kill(cell, end);
        }
        end->orphaned = link_is_stream(end->link) && end->unsent_bytes > 0 &&
                        !end->held && !end->paused &&
                        (cell->block & FACT_BLOCK_SEND) == 0;
        if (end->finished || !link_is_stream(end->link)) {
            continue;
        }
        if (end->orphaned) {
            end->closing = true;
            continue;
        }
        if (cell->stopping || ports_is_tcp(end->link)) {
            /* A node that stops in good order has sent its last answers, so
             * they must arrive before the reset. */
            reset_in_order(cell, end);
        } else {
            tcp_answer_reset(cell, link_peer(end->link),
                             link_far_end(end->link, cell->id), end->instance);
        }
    }
    /* The machine goes on sending the bytes that it has taken. */
    for (unsigned i = cell->streams->len; i-- > 0;) {
        StreamEnd *end = cell->streams->pdata[i];

        if (end->orphaned ||
            (!link_is_stream(end->link) && end->unsent_bytes > 0)) {
            continue;
        }
        if (end->flow == NULL || end->flow->broken) {
            tcp_drop(cell, end);
        } else if (end->flow->undelivered > 0) {
            tcp_abort(cell, end);
        } else {
            tcp_close(cell, end->link, cell_seq(cell));
        }
    }
}

void
tcp_crash(Cell *cell)
{
    tcp_dial_forget(cell);
    while (cell->streams->len > 0) {
        StreamEnd *end = cell->streams->pdata[cell->streams->len - 1];
        const Chunk *first = g_queue_peek_head(end->unsent);

        /* The peer still waits for the answer to its SYN, or it probes the
         * closed window. */
        if (!cell->powered && end->flow == NULL &&
            (end->paused || (first != NULL && first->kind == CHUNK_SYN_ACK))) {
            answer_sender(cell, end->link, end->instance);
        }
        tcp_drop(cell, end);
    }
}

/* Binary search in cell->streams, which is sorted by link. */
static bool
find(const Cell *cell, LinkId link, unsigned *position)
{
    unsigned low = 0;
    unsigned high = cell->streams->len;

    while (low < high) {
        unsigned middle = low + (high - low) / 2;
        const StreamEnd *end = cell->streams->pdata[middle];

        if (end->link < link) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    *position = low;
    return low < cell->streams->len &&
           ((StreamEnd *)cell->streams->pdata[low])->link == link;
}

StreamEnd *
tcp_find(const Cell *cell, LinkId link)
{
    unsigned position;

    return find(cell, link, &position) ? cell->streams->pdata[position] : NULL;
}

StreamEnd *
tcp_lookup(const Cell *cell, LinkId link, uint64_t instance)
{
    StreamEnd *end = tcp_find(cell, link);

    return end != NULL && end->instance == instance ? end : NULL;
}

StreamEnd *
tcp_add(Cell *cell, LinkId link, uint64_t instance)
{
    StreamEnd *end = g_new0(StreamEnd, 1);
    const CellLink *way = cell_link(cell, link_peer(link));
    unsigned position;
    bool found = find(cell, link, &position);

    g_assert(!found);
    end->link = link;
    end->instance = instance;
    end->wake_at = SIM_NEVER;
    scoreboard_init(
        &end->board,
        way != NULL ? tcp_delay(cell, link_peer(link)) + way->delay_back : 0,
        cell->world->scenario->stream_retry);
    end->unsent = g_queue_new();
    end->unread = g_queue_new();
    end->pieces =
        streams_make(cell->world->seed, "stream.read", cell->id, instance);
    end->unacked = g_array_new(FALSE, FALSE, sizeof(Unacked));
    if (cell->world->scenario->expect.commands) {
        end->flow = cell->world->flows->make(cell, link);
    }
    g_ptr_array_insert(cell->streams, (int)position, end);
    return end;
}

void
tcp_drop(Cell *cell, StreamEnd *end)
{
    unsigned position;
    bool found = find(cell, end->link, &position);

    g_assert(found);
    g_ptr_array_remove_index(cell->streams, position);
    end_free(end);
}

static void
end_free(StreamEnd *end)
{
    while (end->unsent->length > 0) {
        tcp_chunk_free(g_queue_pop_head_link(end->unsent)->data);
    }
    g_queue_free(end->unsent);
    g_queue_free_full(end->unread, (GDestroyNotify)tcp_chunk_free);
    g_array_free(end->unacked, TRUE);
    scoreboard_clear(&end->board);
    g_free(end->flow);
    g_free(end);
}

void
tcp_chunk_free(Chunk *chunk)
{
    bytes_unref(chunk->bytes);
    g_free(chunk);
}

void
tcp_free(Cell *cell)
{
    tcp_crash(cell);
    g_ptr_array_free(cell->streams, TRUE);
}
