/* SPDX-License-Identifier: Apache-2.0 */
/* A client has as many processes as operations under way. Each process knows
 * when something is due, and a heap has the earliest one first. */
#include "nodes/client_loop.h"

#include <glib.h>
#include <string.h>

#include "nodes/client_loop_private.h"
#include "nodes/probes.h"

/* An id is the number of the call and, in its lowest bits, that of the process.
 * Each incarnation has numbers of its own. */
#define PROCESS_BITS     20
#define PROCESSES_MAX    (1u << PROCESS_BITS)
#define INCARNATION_BITS 28
/* In a lane, numbers stay below RUNTIME_STREAMS. */
#define LANE_STREAMS 0x800000u
/* Requests share a SEND until it fills a packet. A simulated SEND arrives in
 * one piece, so the first would otherwise wait for the last. */
#define SEND_BYTES 1400u

static void send_parts(ClientLoop *loop, Effects *fx);
static void on_link(ClientLoop *loop, const Input *input, Effects *fx);
static bool do_what_is_due(ClientLoop *loop, Effects *fx);
static void begin_arrivals(ClientLoop *loop, Effects *fx);
static unsigned take_idle(ClientLoop *loop);
static void begin(ClientLoop *loop, unsigned number, Effects *fx);
static void state_call(uint64_t name, const ClientCall *call, Effects *fx);
static void state_outcome(const Process *process, ClientOutcome outcome,
                          const Slice *value, Effects *fx);
static void wait_to_send(ClientLoop *loop, unsigned number);
static void send_requests(ClientLoop *loop, Effects *fx);
static int take_answer(ClientLoop *loop, uint64_t id);
static void finish(ClientLoop *loop, unsigned number, ClientOutcome outcome,
                   const Slice *value, Effects *fx);
static bool needs_node(const ClientLoop *loop);
static void go_to(ClientLoop *loop, NodeId node, Effects *fx);
static void leave(ClientLoop *loop, NodeId next, Effects *fx);
static void set_timer(ClientLoop *loop, Effects *fx);
static void rest(ClientLoop *loop, unsigned number, SimTime until);
static uint64_t process_name(const ClientLoop *loop, unsigned number);
static SimTime opens_by(const ClientLoop *loop);
static LinkId link_of(const ClientLoop *loop);

void
client_loop_step(ClientLoop *loop, const Input *input, Effects *fx)
{
    loop->now = input->now;
    loop->dice = (Stream){dice_u64(&input->dice, 0), 0};
    if (input->kind == INPUT_START) {
        loop->calls += (input->start.incarnation - 1) << INCARNATION_BITS;
        /* The clock of a client goes on while a fault holds it down. */
        loop->next_arrival = input->start.incarnation > 1
                                 ? MAX(input->now, loop->start)
                                 : input->now + loop->start;
        for (unsigned i = 0; loop->interval == 0 && i < loop->processes->len;
             i++) {
            rest(loop, i, loop->next_arrival);
        }
        loop->search.server =
            1 + (NodeId)stream_below(&loop->dice, loop->search.count);
    } else if (input->kind == INPUT_LINK) {
        on_link(loop, input, fx);
    } else if (input->kind == INPUT_MESSAGE && loop->connected &&
               input->message.link == link_of(loop)) {
        loop->asked_at = SIM_NEVER;
        loop->protocol->answer(loop->client, input->message.bytes, fx);
    } else if (input->kind == INPUT_TIMER &&
               input->timer.id == loop->lane.timer) {
        loop->wake_at = SIM_NEVER;
    }
    if (do_what_is_due(loop, fx)) {
        /* A stream loses nothing, so a node that serves other calls is slow.
         * Lanes have calls that take long. */
        bool serves = !loop->protocol->datagrams &&
                      loop->now < loop->served_at + loop->pace.patience / 2;

        client_pace_silent(&loop->pace, loop->now,
                           serves || loop->lane.number > 0);
        loop->broken = true;
    }
    if (loop->broken) {
        leave(loop, 0, fx);
        (void)do_what_is_due(loop, fx);
    } else if (loop->leaving && loop->sent == 0) {
        leave(loop, loop->leave_for, fx);
    }
    if (!loop->opening && !loop->connected && loop->now >= loop->connect_at &&
        needs_node(loop)) {
        go_to(loop, loop->lane.node ?: loop->search.server, fx);
    }
    begin_arrivals(loop, fx);
    send_requests(loop, fx);
    set_timer(loop, fx);
}

static void
on_link(ClientLoop *loop, const Input *input, Effects *fx)
{
    if (input->link.link != link_of(loop)) {
        return;
    }
    if (input->link.state == LINK_UP) {
        loop->opening = false;
        loop->connected = true;
        client_pace_connected(&loop->pace, loop->now,
                              loop->now - loop->opened_at);
        if (loop->protocol->opened != NULL) {
            loop->protocol->opened(loop->client);
        }
    } else {
        leave(loop, 0, fx);
    }
}

/* Ends operations that took too long, and begins those of a closed loop.
 * Returns true if the node is silent.
 *
 * An operation may have waited for a connection, and end before the node had
 * time to answer. Then the node is not to blame. If it were left, the answers
 * to all other requests would be lost, and the next node would be left for the
 * same reason. But several such operations in a row add up. */
static bool
do_what_is_due(ClientLoop *loop, Effects *fx)
{
    bool silent = loop->opening && loop->now >= opens_by(loop);

    while (loop->processes->len > 0 && process_in(loop, 0)->wake <= loop->now) {
        unsigned number = g_array_index(loop->order, unsigned, 0);
        const Process *process = process_at(loop, number);
        /* A call is not late while the node serves earlier ones. */
        SimTime patient_until =
            MAX(process->sent_at, process->sent_at >= loop->served_sent_at
                                      ? loop->served_at
                                      : 0) +
            loop->pace.patience;
        bool sent = process->state == PROCESS_SENT;
        bool late = sent && loop->now >= patient_until;

        silent |= late;
        if (process->state == PROCESS_IDLE) {
            begin(loop, number, fx);
        } else if (loop->now < process->deadline) {
            set_wake(loop, number,
                     late ? process->deadline
                          : MIN(process->deadline, patient_until));
        } else {
            silent |= loop->insists ||
                      (sent && loop->now - MIN(loop->asked_at, loop->now) >=
                                   loop->pace.patience);
            /* If no node has got the request, it has certainly had no
             * effect. */
            finish(loop, number,
                   sent || process->doubtful ? CLIENT_INFO : CLIENT_FAIL, NULL,
                   fx);
        }
    }
    return silent;
}

/* An open loop begins operations when they are due, whether the earlier ones
 * have ended or not. So a stall is visible in the latencies. */
static void
begin_arrivals(ClientLoop *loop, Effects *fx)
{
    while (loop->interval > 0 &&
           loop->now >= MAX(loop->next_arrival, loop->due)) {
        if (loop->idle->len == 0 && loop->processes->len == PROCESSES_MAX) {
            return; /* late: when a process is idle */
        }
        if (loop->next_arrival < loop->due) {
            loop->next_arrival = loop->now; /* don't catch up */
        }
        loop->next_arrival += stream_exponential(&loop->dice, loop->interval);
        begin(loop, take_idle(loop), fx);
    }
}

/* Returns an idle process of an open loop, which may be a new one. */
static unsigned
take_idle(ClientLoop *loop)
{
    unsigned idle = loop->idle->len, number;

    if (idle == 0) {
        g_assert(loop->processes->len < PROCESSES_MAX);
        return add_process(loop);
    }
    number = g_array_index(loop->idle, unsigned, idle - 1);
    g_array_set_size(loop->idle, idle - 1);
    return number;
}

static void
begin(ClientLoop *loop, unsigned number, Effects *fx)
{
    Process *process = process_at(loop, number);
    ClientCall call = {.id = ++loop->calls << PROCESS_BITS | number};

    if (loop->now >= loop->stop) {
        loop->next_arrival = SIM_NEVER;
        set_wake(loop, number, SIM_NEVER);
        return;
    }
    loop->protocol->next(loop->client, &call, &loop->dice);
    process->state = PROCESS_HELD;
    process->doubtful = false;
    process->operation = call.operation & CLIENT_OPERATION_MAX;
    process->deadline = loop->now + loop->timeout;
    process->stale_at = loop->now + loop->timeout / 4;
    process->id = call.id;
    process->name = process_name(loop, number);
    if (call.request.size > 0 || loop->protocol->datagrams) {
        client_loop_send(loop, &call);
    } else {
        set_wake(loop, number, process->deadline);
    }
    state_call(process->name, &call, fx);
}

void
client_loop_begin(ClientLoop *loop, ClientCall *call, uint64_t name,
                  SimTime deadline, void *owner, Effects *fx)
{
    unsigned number = take_idle(loop);
    Process *process = process_at(loop, number);

    g_assert(loop->ended != NULL && process->state == PROCESS_IDLE);
    process->state = PROCESS_HELD;
    process->doubtful = false;
    process->operation = call->operation & CLIENT_OPERATION_MAX;
    process->deadline = deadline;
    process->stale_at = loop->now + (deadline - MIN(loop->now, deadline)) / 4;
    process->id = call->id = ++loop->calls << PROCESS_BITS | number;
    process->name = name;
    process->owner = owner;
    process->waits_until = 0;
    set_wake(loop, number, deadline);
    if (name != CLIENT_LOOP_UNSTATED) {
        state_call(name, call, fx);
    }
}

/* A call that waits at a node has to follow the leader with any policy. */
static bool
repeats(const ClientLoop *loop)
{
    return loop->pace.policy != RETRY_NONE || loop->lane.waits;
}

void
client_loop_send(ClientLoop *loop, const ClientCall *call)
{
    unsigned number = (unsigned)(call->id % PROCESSES_MAX);
    Process *process = process_at(loop, number);

    g_assert(process->state == PROCESS_HELD && process->id == call->id);
    process->repeat = call->repeat && repeats(loop);
    process->exact = call->exact;
    process->request = slice_keep(call->request);
    wait_to_send(loop, number);
}

void
client_loop_send_waiting(ClientLoop *loop, const ClientCall *call,
                         SimTime until)
{
    Process *process = process_at(loop, (unsigned)(call->id % PROCESSES_MAX));

    if (process->state != PROCESS_SENT) {
        slice_drop(&process->request);
        process->state = PROCESS_HELD;
        process->waits_until = until;
        client_loop_send(loop, call);
    }
}

bool
client_loop_is_under_way(const ClientLoop *loop, uint64_t id)
{
    unsigned number = (unsigned)(id % PROCESSES_MAX);

    return number < loop->processes->len &&
           process_at(loop, number)->id == id &&
           process_at(loop, number)->state != PROCESS_IDLE;
}

void
client_loop_continue(ClientLoop *loop, const ClientCall *call)
{
    Process *process = process_at(loop, (unsigned)(call->id % PROCESSES_MAX));

    g_assert(client_loop_is_under_way(loop, call->id));
    loop->sent -= process->state == PROCESS_SENT;
    slice_drop(&process->request);
    process->state = PROCESS_HELD;
    process->doubtful = false;
    client_loop_send(loop, call);
}

void
client_loop_prefer(ClientLoop *loop, NodeId node)
{
    loop->leaving = true;
    loop->leave_for = node <= loop->search.count ? node : 0;
}

void *
client_loop_answered(ClientLoop *loop, uint64_t id)
{
    int number = take_answer(loop, id);

    return number >= 0 ? process_at(loop, (unsigned)number)->owner : NULL;
}

bool
client_loop_hold(ClientLoop *loop, uint64_t id)
{
    unsigned number = (unsigned)(id % PROCESSES_MAX);
    Process *process = process_at(loop, number);

    g_assert(process->state == PROCESS_SENT && process->id == id);
    if (!process->doubtful) {
        loop->sent--;
        process->state = PROCESS_HELD;
        slice_drop(&process->request);
        set_wake(loop, number, process->deadline);
    }
    return !process->doubtful;
}

static void
state_call(uint64_t name, const ClientCall *call, Effects *fx)
{
    const Slice parts[] = {call->key, call->value, call->expected};
    uint64_t values[] = {
        name,
        call->operation | (call->expects_absent ? CLIENT_EXPECTS_ABSENT : 0) |
            (call->json ? CLIENT_JSON : 0),
        call->key.size, call->value.size};
    size_t size = call->key.size + call->value.size + call->expected.size;
    uint8_t *payload = effects_alloc(fx, size);
    size_t at = 0;

    for (unsigned i = 0; i < G_N_ELEMENTS(parts); i++) {
        if (parts[i].size > 0) {
            memcpy(payload + at, parts[i].data, parts[i].size);
        }
        at += parts[i].size;
    }
    effects_probe(fx, PROBE_CLIENT_INVOKE, values, 4, slice_of(payload, size));
}

static void
wait_to_send(ClientLoop *loop, unsigned number)
{
    Process *process = process_at(loop, number);

    process->state = PROCESS_WAITING;
    set_wake(loop, number, process->deadline);
    if (!process->queued) {
        process->queued = true;
        g_array_append_val(loop->waiting, number);
    }
}

static bool
is_stale(const ClientLoop *loop, const Process *process)
{
    SimTime took = loop->served_at - MIN(loop->served_sent_at, loop->served_at);

    return process->stale_at <= loop->now ||
           process->deadline <= loop->now + 2 * took;
}

/* Orders the waiting calls: the oldest goes first, unless a quarter of its time
 * is over, or too little is left. Such calls are often answered too late, so
 * they go last, and the newest of them first. */
static int
compare_waiting(gconstpointer one, gconstpointer other, gpointer data)
{
    const ClientLoop *loop = data;
    const Process *left = process_at(loop, *(const unsigned *)one);
    const Process *right = process_at(loop, *(const unsigned *)other);
    bool stale = is_stale(loop, left);
    int order = (left->id > right->id) - (left->id < right->id);

    if (stale != is_stale(loop, right)) {
        return stale ? 1 : -1;
    }
    return stale ? -order : order;
}

/* Requests of one step leave together if they go into a stream: each delivery
 * costs the simulator time. */
static void
send_requests(ClientLoop *loop, Effects *fx)
{
    unsigned most, done = 0;
    size_t first = 0, size = 0;

    if (!loop->connected || loop->leaving || loop->now < loop->pace.send_at) {
        return;
    }
    if (loop->waiting->len > 0) {
        first = process_at(loop, g_array_index(loop->waiting, unsigned, 0))
                    ->request.size;
    }
    most =
        client_pace_admit(&loop->pace, loop->sent, loop->waiting->len, first);
    if (most > 0 && most < loop->waiting->len &&
        loop->now >= loop->sorted_at + CLIENT_PACE_PAUSE) {
        g_array_sort_with_data(loop->waiting, compare_waiting, loop);
        loop->sorted_at = loop->now;
    }
    while (done < loop->waiting->len && most > 0) {
        unsigned number = g_array_index(loop->waiting, unsigned, done++);
        Process *process = process_at(loop, number);

        process->queued = false;
        if (process->state != PROCESS_WAITING) {
            continue; /* it ended meanwhile */
        }
        process->state = PROCESS_SENT;
        process->sent_at = MAX(loop->now, process->waits_until);
        loop->asked_at = MIN(loop->asked_at, process->sent_at);
        if (process->repeat) {
            set_wake(
                loop, number,
                MIN(process->deadline, process->sent_at + loop->pace.patience));
        }
        loop->sent++;
        most--;
        g_array_append_val(loop->parts, process->request);
        size += process->request.size;
        if (loop->protocol->datagrams || size >= SEND_BYTES) {
            send_parts(loop, fx);
            size = 0;
        }
    }
    if (done > 0) {
        g_array_remove_range(loop->waiting, 0, done);
    }
    send_parts(loop, fx);
}

static void
send_parts(ClientLoop *loop, Effects *fx)
{
    if (loop->parts->len > 0) {
        effects_send(fx, link_of(loop), loop->protocol->channel,
                     (const Slice *)(const void *)loop->parts->data,
                     loop->parts->len);
        g_array_set_size(loop->parts, 0);
    }
}

void
client_loop_end(ClientLoop *loop, uint64_t id, ClientOutcome outcome,
                const Slice *value, Effects *fx)
{
    client_loop_end_at(loop, id, outcome, value, 0, fx);
}

void
client_loop_end_at(ClientLoop *loop, uint64_t id, ClientOutcome outcome,
                   const Slice *value, uint64_t index, Effects *fx)
{
    int number = take_answer(loop, id);
    Process *process;

    if (number < 0) {
        return;
    }
    process = process_at(loop, (unsigned)number);
    process->index = index;
    if ((outcome == CLIENT_FAIL || outcome == CLIENT_MISMATCH) &&
        process->doubtful && !process->exact) {
        outcome = CLIENT_INFO;
    }
    loop->served_sent_at = process->sent_at;
    loop->served_at = loop->now;
    client_pace_served(&loop->pace, loop->now, loop->sent, process->doubtful);
    finish(loop, (unsigned)number, outcome, value, fx);
}

void
client_loop_retry(ClientLoop *loop, uint64_t id, NodeId node)
{
    int number = take_answer(loop, id);

    if (number < 0) {
        return;
    }
    loop->sent--;
    wait_to_send(loop, (unsigned)number);
    if (node == loop->search.server || loop->lane.node != 0) {
        client_pace_busy(&loop->pace, loop->now, loop->sent, loop->waiting->len,
                         &loop->dice);
    } else {
        client_pace_redirected(&loop->pace, loop->now, node);
        client_loop_prefer(loop, node);
    }
}

void
client_loop_doubt(ClientLoop *loop, uint64_t id, Effects *fx)
{
    int number = take_answer(loop, id);

    if (number < 0) {
        return;
    }
    if (!process_at(loop, (unsigned)number)->exact || !repeats(loop)) {
        finish(loop, (unsigned)number, CLIENT_INFO, NULL, fx);
        return;
    }
    process_at(loop, (unsigned)number)->doubtful = true;
    client_loop_retry(loop, id, 0);
}

void
client_loop_refuse(ClientLoop *loop, uint64_t id, Effects *fx)
{
    int number = take_answer(loop, id);

    if (number >= 0) {
        finish(loop, (unsigned)number,
               process_at(loop, (unsigned)number)->doubtful ? CLIENT_INFO
                                                            : CLIENT_FAIL,
               NULL, fx);
    }
}

uint64_t
client_loop_oldest(const ClientLoop *loop)
{
    uint64_t oldest = UINT64_MAX;

    for (unsigned i = 0; i < loop->processes->len; i++) {
        if (process_at(loop, i)->state != PROCESS_IDLE) {
            oldest = MIN(oldest, process_at(loop, i)->id);
        }
    }
    return oldest;
}

void
client_loop_leave(ClientLoop *loop)
{
    loop->broken = true;
}

NodeId
client_loop_node(const ClientLoop *loop)
{
    return loop->search.server;
}

/* Returns the process of call @id if its request is at the node, or -1. */
static int
take_answer(ClientLoop *loop, uint64_t id)
{
    unsigned number = (unsigned)(id % PROCESSES_MAX);
    const Process *process;

    if (number >= loop->processes->len) {
        return -1;
    }
    process = process_at(loop, number);
    if (process->state != PROCESS_SENT || process->id != id) {
        return -1;
    }
    client_pace_answered(&loop->pace, loop->now,
                         loop->now - MIN(process->sent_at, loop->now));
    return (int)number;
}

static void
state_outcome(const Process *process, ClientOutcome outcome, const Slice *value,
              Effects *fx)
{
    uint64_t values[] = {process->name, outcome, process->operation,
                         value == NULL,
                         client_answered(outcome) ? process->index : 0};
    size_t size = value != NULL ? value->size : 0;
    uint8_t *payload = effects_alloc(fx, size);

    if (size > 0) {
        memcpy(payload, value->data, size);
    }
    effects_probe(fx, PROBE_CLIENT_OUTCOME, values, 5, slice_of(payload, size));
}

static void
finish(ClientLoop *loop, unsigned number, ClientOutcome outcome,
       const Slice *value, Effects *fx)
{
    Process *process = process_at(loop, number);

    if (process->name != CLIENT_LOOP_UNSTATED) {
        state_outcome(process, outcome, value, fx);
    }
    slice_drop(&process->request);
    loop->sent -= process->state == PROCESS_SENT;
    process->state = PROCESS_IDLE;
    if (loop->interval > 0) {
        g_array_append_val(loop->idle, number);
        set_wake(loop, number, SIM_NEVER);
    } else {
        bool hurries = loop->insists && !client_answered(outcome);

        rest(loop, number,
             loop->now + (hurries ? CLIENT_PACE_PAUSE : loop->think));
    }
    if (loop->ended != NULL) {
        loop->ended(loop->client, process->owner, outcome);
    }
}

static bool
needs_node(const ClientLoop *loop)
{
    return loop->lane.number == 0 || loop->idle->len < loop->processes->len;
}

static void
go_to(ClientLoop *loop, NodeId node, Effects *fx)
{
    loop->search.server = node;
    loop->connected = loop->protocol->datagrams;
    loop->opening = !loop->connected;
    if (loop->opening) {
        loop->opened_at = loop->now;
        loop->number++;
        effects_open(fx, link_of(loop));
    }
}

/* Leaves the node for @next, or for any other one if that is 0. What it has not
 * answered may or may not have happened. */
static void
leave(ClientLoop *loop, NodeId next, Effects *fx)
{
    if (!loop->protocol->datagrams && (loop->opening || loop->connected)) {
        effects_close(fx, link_of(loop));
    }
    loop->opening = loop->connected = loop->leaving = loop->broken = false;
    loop->asked_at = SIM_NEVER;
    client_pace_left(&loop->pace);
    for (unsigned i = 0; loop->sent > 0 && i < loop->processes->len; i++) {
        Process *process = process_at(loop, i);

        if (process->state == PROCESS_SENT && process->repeat) {
            process->doubtful = true;
            loop->sent--;
            wait_to_send(loop, i);
        } else if (process->state == PROCESS_SENT) {
            finish(loop, i, CLIENT_INFO, NULL, fx);
        }
    }
    loop->connect_at =
        loop->now + leader_search_next(&loop->search, next, &loop->dice);
}

/* One timer for all: the earliest of what is to come. */
static void
set_timer(ClientLoop *loop, Effects *fx)
{
    SimTime wake =
        loop->processes->len > 0 ? process_in(loop, 0)->wake : SIM_NEVER;

    if (loop->interval > 0 &&
        (loop->idle->len > 0 || loop->processes->len < PROCESSES_MAX)) {
        wake = MIN(wake, MAX(loop->next_arrival, loop->due));
    }
    if (loop->opening) {
        wake = MIN(wake, opens_by(loop));
    } else if (!loop->connected) {
        wake = MIN(wake, needs_node(loop) ? loop->connect_at : SIM_NEVER);
    } else if (!loop->leaving && loop->waiting->len > 0 &&
               client_pace_room(&loop->pace, loop->sent) > 0) {
        wake = MIN(wake, loop->pace.send_at);
    }
    if (wake != loop->wake_at) {
        loop->wake_at = wake;
        effects_timer(fx, loop->lane.timer, wake);
    }
}

void
client_loop_due(ClientLoop *loop, SimTime at)
{
    loop->due = MAX(at, loop->now);
    for (unsigned i = 0; loop->interval == 0 && i < loop->processes->len; i++) {
        if (process_at(loop, i)->state == PROCESS_IDLE) {
            rest(loop, i, process_at(loop, i)->rested);
        }
    }
}

static void
rest(ClientLoop *loop, unsigned number, SimTime until)
{
    process_at(loop, number)->rested = until;
    set_wake(loop, number, MAX(until, loop->due));
}

/* The clients take turns in numbering their processes, because nobody knows how
 * many an open loop will need. */
static uint64_t
process_name(const ClientLoop *loop, unsigned number)
{
    return number * loop->clients + (loop->self - loop->search.count - 1);
}

/* The request needs another round trip within the time-out. */
static SimTime
opens_by(const ClientLoop *loop)
{
    return loop->opened_at + MIN(loop->pace.patience, loop->timeout / 2);
}

static LinkId
link_of(const ClientLoop *loop)
{
    uint32_t number = loop->number;

    if (loop->lane.number > 0) {
        number =
            (number * CLIENT_LOOP_LANES + loop->lane.number) % LANE_STREAMS;
    }
    return loop->protocol->datagrams
               ? link_datagram(loop->search.server)
               : link_stream(loop->search.server, loop->protocol->channel,
                             number);
}
