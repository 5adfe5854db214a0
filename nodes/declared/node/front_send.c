/* SPDX-License-Identifier: Apache-2.0 */
/* Gives held calls to Raft or to the leader, and ends those that take too long.
 */
#include "nodes/declared/node/front_private.h"

static void
on_opened(void *context, const FrontAnswer *opened, Effects *fx)
{
    Front *front = context;

    (void)fx;
    front->opening = false;
    front->session = opened->index;
    if (opened->code != NULL) {
        front->retry_at = front->input->now + front->raft->settings.heartbeat;
    }
}

/* Puts a command of the guest into the node's session. Returns the call to send
 * next, which may be the one that opens the session, or NULL. */
static FrontCall *
join_session(FrontCall *call, Effects *fx)
{
    Front *front = call->front;

    if (call->envelope.session == 0 && front->session == 0) {
        if (front->opening) {
            return NULL;
        }
        front->opening = true;
        call = front_calls_new(front, &(Envelope){.verb = ENVELOPE_OPEN}, 0);
        call->done = on_opened;
        call->context = front;
        return call;
    }
    if (call->envelope.session == 0) {
        call->envelope.session = front->session;
        call->envelope.serial = ++front->serial;
        front_calls_own(call, &front->in_session);
        front_calls_state(call, CALL_FACT_SENT, call->text_hash, fx);
    }
    call->envelope.acknowledged =
        ((FrontCall *)front->in_session.head->data)->envelope.serial - 1;
    return call;
}

/* Returns false if the first of the held calls has to stay. */
static bool
send_held(Front *front, Effects *fx)
{
    const Raft *raft = front->raft;
    FrontCall *call = g_queue_peek_head(&front->held);
    bool query, here;
    Slice bytes;

    if (call == NULL) {
        return false;
    }
    if (raft->stopping || raft->witness) {
        front_calls_give_up(call, SERVICE_NOT_LEADER, fx);
        return true;
    }
    if (raft->leader == 0 || front->input->now < front->retry_at) {
        return false;
    }
    query = call->operation != NULL && call->operation->query;
    here =
        raft->leader == raft->self || (query && raft->settings.follower_reads);
    if (!here && !front_forward_ready(front, fx)) {
        return false;
    }
    if (service_protocol_is_behind(&front->service) &&
        (!query || raft->settings.reads.chosen == RAFT_READS_LOG)) {
        if (call->done != NULL) {
            return false; /* the guest does not repeat calls, so they wait */
        }
        front_calls_give_up(call, SERVICE_BUSY, fx);
        return true;
    }
    if (call->done != NULL && front_is_command(call)) {
        call = join_session(call, fx);
    }
    if (call == NULL) {
        return false;
    }
    arena_reset(&front->arena);
    /* For a query, Raft only has to say which state is new enough. */
    bytes = envelope_pack(
        query ? &(Envelope){call->envelope.id,
                            .operation = slice_text("cluster.position")}
              : &call->envelope,
        &front->arena);
    front_calls_move(call, here ? CALL_ASKED : CALL_FORWARDED);
    if (here) {
        service_protocol_request(&front->service, bytes, fx);
    } else {
        front_forward_send(front, bytes);
    }
    return true;
}

static void
on_deadline(FrontCall *call, Effects *fx)
{
    Front *front = call->front;
    SimTime patience = call->begun + front_timeouts(front, FRONT_PATIENCE);
    CallState state = call->state;

    if (state == CALL_PARKED) {
        front_calls_move(call, CALL_WOKEN);
    } else if (front->input->now < patience &&
               (state != CALL_HELD || call->done != NULL)) {
        front_calls_set_deadline(call, patience);
    } else {
        call->doubtful |= front_is_command(call) && state != CALL_HELD;
        front_calls_give_up(call, SERVICE_NOT_LEADER, fx);
        /* TCP may take long to notice that the network works again. */
        if (front->input->now - front->forward.heard_at >=
                front_timeouts(front, FRONT_HOLD) &&
            (state == CALL_FORWARDED || !front->forward.up)) {
            front_forward_close(front, fx);
        }
    }
}

/* Acts on what Raft has learnt since the last time. */
static void
follow_raft(Front *front, Effects *fx)
{
    const Raft *raft = front->raft;
    SimTime now = front->input->now;

    if (raft->leader != 0) {
        front->led_at = now;
        if (raft->leader != front->leader) {
            front_forward_close(front, fx);
            front->leader = raft->leader;
            front->retry_at = front->forward.renew_at = 0;
        }
    } else if (now - front->led_at > front_timeouts(front, FRONT_HOLD)) {
        front->led_at = now;
        front_calls_release_parked(front);
    }
    if (front->applied != raft->applied_index) {
        front->applied = raft->applied_index;
        for (GList *at = front->behind.head, *next; at != NULL; at = next) {
            next = at->next;
            if (((FrontCall *)at->data)->reply.index <= front->applied) {
                front_calls_move(at->data, CALL_WOKEN);
            }
        }
    }
}

SimTime
front_send_run(Front *front, bool may_ask, Effects *fx)
{
    SimTime now = front->input->now, next;

    follow_raft(front, fx);
    for (;;) {
        bool all_ran = front_calls_run_ready(front, fx);
        GTreeNode *node;
        FrontCall *first;

        if (may_ask && send_held(front, fx)) {
            continue;
        }
        if (!all_ran) {
            return now;
        }
        node = g_tree_node_first(front->by_deadline);
        first = node != NULL ? g_tree_node_value(node) : NULL;
        next = first != NULL ? first->deadline : SIM_NEVER;
        if (first == NULL || next > now) {
            break;
        }
        on_deadline(first, fx);
    }
    return front->held.length > 0 && front->retry_at > now
               ? MIN(next, front->retry_at)
               : next;
}
