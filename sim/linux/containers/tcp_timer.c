/* SPDX-License-Identifier: Apache-2.0 */
/* When an end of a flow acknowledges late, tries again, or gives up. The rules
 * are those of RFC 6298 and tcp(7), with the defaults of Linux. */
#include "sim/linux/containers/tcp_flow.h"

#define ACK_WAIT        (925 * SIM_S) /* tcp_retries2 */
#define ORPHAN_WAIT     (102 * SIM_S) /* tcp_orphan_retries */
#define WINDOW_PROBES   15u           /* tcp_retries2 */
#define SYN_ACK_RETRIES 5u            /* tcp_synack_retries */
/* TCP_THIN_LINEAR_TIMEOUTS holds for so many tries, with so many bytes. */
#define THIN_TRIES 6u
#define THIN_BYTES (3 * PORTS_MSS)

typedef struct Deadlines {
    SimTime next_try, give_up;
} Deadlines;

void
tcp_timer_measure(Flow *flow, SimTime round_trip)
{
    PortsStatus *status = &flow->status;
    SimTime mean = status->round_trip;
    SimTime error = MAX(mean, round_trip) - MIN(mean, round_trip);

    status->variation =
        mean != 0 ? (3 * status->variation + error) / 4 : round_trip / 2;
    status->round_trip = mean != 0 ? (7 * mean + round_trip) / 8 : round_trip;
}

static SimTime
first_interval(const Cell *cell, const Flow *flow)
{
    return flow->status.round_trip +
           MAX(cell->world->scenario->stream_retry, 4 * flow->status.variation);
}

SimTime
tcp_timer_interval(const Cell *cell, const StreamEnd *end)
{
    const Flow *flow = end->flow;
    bool is_thin = flow->socket.thin_linear &&
                   end->unacked_bytes + end->unsent_bytes <= THIN_BYTES;

    if (flow->wait == FLOW_HANDSHAKE && flow->is_linux) {
        return ports_back_off(SIM_S, flow->tries,
                              flow->received == 0 ? PORTS_LINEAR_SYNS : 0);
    }
    /* The first try is a tail loss probe, which does not back off. */
    return ports_back_off(
        first_interval(cell, flow), flow->wait != FLOW_IDLE ? flow->tries : 0,
        flow->wait == FLOW_ACK ? 1 + is_thin * THIN_TRIES : 0);
}

static Deadlines
keep_alive(const Flow *flow)
{
    const PortsSocket *socket = &flow->socket;
    SimTime next = flow->tried_at + socket->keep_interval;
    bool is_last = socket->user_timeout != 0
                       ? next >= flow->heard_at + socket->user_timeout
                       : flow->unanswered >= socket->keep_count;

    if (socket->keep_idle == 0 || flow->acked == 0) {
        return (Deadlines){SIM_NEVER, SIM_NEVER};
    }
    if (flow->unanswered == 0) {
        return (Deadlines){flow->heard_at + socket->keep_idle, SIM_NEVER};
    }
    return (Deadlines){next, is_last ? next : SIM_NEVER};
}

/* With @has_limit, the scenario's limit replaces tcp_retries2. */
static Deadlines
deadlines_of_socket(const Cell *cell, const StreamEnd *end, bool has_limit)
{
    const Flow *flow = end->flow;
    SimTime since = flow->waits_since, user = flow->socket.user_timeout;
    Deadlines at = {flow->tried_at + tcp_timer_interval(cell, end), SIM_NEVER};

    if (flow->wait == FLOW_IDLE) {
        at = keep_alive(flow);
    } else if (flow->wait == FLOW_CLOSED) {
        int wait_s = flow->peer_ended ? 0 : flow->socket.fin_wait_s;

        at = (Deadlines){SIM_NEVER,
                         since + (wait_s != 0 ? (SimTime)MAX(wait_s, 0) * SIM_S
                                              : PORTS_TIME_WAIT)};
    } else if (flow->wait == FLOW_HANDSHAKE) {
        unsigned most =
            flow->received == 0 ? flow->socket.syn_retries : SYN_ACK_RETRIES;

        at.give_up = user != 0 ? since + user : SIM_NEVER;
        if (flow->is_linux &&
            at.next_try >= since + ports_handshake_time(most)) {
            at.give_up = MIN(at.give_up, at.next_try);
        }
    } else if (user != 0) {
        at.give_up = since + first_interval(cell, flow) + user;
    } else if (!has_limit && flow->wait == FLOW_ACK) {
        at.give_up = since + (end->closing ? ORPHAN_WAIT : ACK_WAIT);
    } else if (!has_limit && flow->unanswered >= WINDOW_PROBES) {
        at.give_up = at.next_try;
    }
    return at;
}

/* Adds network.stream.reset. There is a last try at this limit, so that a
 * stream survives each shorter partition. */
static Deadlines
deadlines(const Cell *cell, const StreamEnd *end)
{
    const Flow *flow = end->flow;
    SimTime limit = flow->is_linux ? cell->world->scenario->stream_reset
                                   : tcp_reset_time(cell);
    Deadlines at = deadlines_of_socket(cell, end, limit != 0);
    bool has_sent = flow->wait == FLOW_ACK || flow->wait == FLOW_HANDSHAKE;

    if (limit != 0 && (has_sent || flow->unanswered > 0)) {
        SimTime last = (has_sent ? flow->waits_since : flow->asked_at) + limit;

        if (flow->tried_at < last) {
            at.next_try = MIN(at.next_try, last);
        }
        at.give_up = MIN(at.give_up, last + first_interval(cell, flow));
    }
    return at;
}

static FlowWait
wait_of(const StreamEnd *end)
{
    const Flow *flow = end->flow;

    if (flow->sent > flow->acked || flow->lost_at != 0 ||
        scoreboard_has_holes(&end->board)) {
        return flow->acked > 0 ? FLOW_ACK : FLOW_HANDSHAKE;
    }
    if (end->unsent_bytes > 0 && flow->acked > 0 &&
        flow->sent == flow->peer_window_end) {
        return FLOW_WINDOW;
    }
    return end->closing && end->unsent->length == 0 ? FLOW_CLOSED : FLOW_IDLE;
}

void
tcp_timer_restart(const Cell *cell, Flow *flow)
{
    flow->waits_since = flow->tried_at = cell->now;
    flow->tries = 0;
}

/* An event stays queued if its deadline moves to a later time. */
void
tcp_timer_set(Cell *cell, StreamEnd *end)
{
    Flow *flow = end->flow;
    Event event = {.kind = EVENT_STREAM_RETRY,
                   .stream.link = end->link,
                   .stream.instance = end->instance};
    Deadlines at;
    SimTime due;

    if (flow->wait != wait_of(end)) {
        flow->wait = wait_of(end);
        tcp_timer_restart(cell, flow);
    }
    at = deadlines(cell, end);
    due = MIN(at.next_try, at.give_up);
    due = MAX(flow->ack.owed ? MIN(due, flow->ack.until) : due, cell->now + 1);
    if (due < flow->queued_at) {
        flow->queued_at = due;
        cell_emit(cell, cell->id, EVENT_CLASS_TIMER, due, cell_seq(cell), 0,
                  &event);
    }
}

void
tcp_timer_ring(Cell *cell, StreamEnd *end)
{
    Flow *flow = end->flow;
    Deadlines at = deadlines(cell, end);

    if (flow->broken || flow->queued_at != cell->now) {
        return;
    }
    flow->queued_at = SIM_NEVER;
    if (flow->ack.owed && !delayed_ack_waits(&flow->ack, cell->now)) {
        tcp_flow_acknowledge(cell, end);
    }
    if (at.give_up <= cell->now) {
        if (flow->wait == FLOW_IDLE ||
            (flow->wait == FLOW_CLOSED && flow->socket.fin_wait_s < 0 &&
             !flow->peer_ended)) {
            tcp_flow_reset(cell, end->link, end->instance, end->last_arrival);
        }
        tcp_break(cell, end, true);
    } else if (at.next_try <= cell->now) {
        if (flow->wait == FLOW_ACK && !scoreboard_has_holes(&end->board)) {
            flow->status.total_retransmits++;
            if (flow->tries > 0) {
                scoreboard_time_out(&end->board);
            }
        }
        flow->asked_at = flow->unanswered++ == 0 ? cell->now : flow->asked_at;
        flow->tried_at = cell->now;
        flow->tries++;
        tcp_flow_resend(cell, end);
    } else {
        tcp_timer_set(cell, end);
    }
}
