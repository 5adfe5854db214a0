/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/protocols/raft/duties/duty_flow.h"

#include "sim/protocols/raft/duties/duty_links.h"

/* The leader has to find out again how far the logs agree. */
static void
go_back(DutyFlow *flow, uint64_t sequence, bool at_once)
{
    flow->mode = RAFT_PROBE;
    flow->next = flow->match + 1;
    flow->may_probe = at_once;
    flow->stale = sequence;
    flow->streamed = flow->quiet = 0;
    flow->install = (DutyInstall){0};
    g_array_set_size(flow->window, 0);
}

static void
on_success(DutyFlow *flow, const DutyStep *step, const RaftMessage *m)
{
    uint64_t match = m->append_reply.match_index;

    if (match > flow->match) {
        flow->match = match;
        flow->quiet = 0;
        flow->next = MAX(flow->next, match + 1);
        flow->streamed = flow->streamed > match ? flow->streamed : 0;
        while (flow->window->len > 0 &&
               g_array_index(flow->window, uint64_t, 0) <= match) {
            g_array_remove_index(flow->window, 0);
        }
    }
    if (flow->mode == RAFT_PROBE && m->append_reply.sequence > flow->stale &&
        match + 1 >= flow->next) {
        flow->may_probe = DUTY_TURN(step, PIPELINE_LATE);
        flow->mode = flow->may_probe ? RAFT_PROBE : RAFT_REPLICATE;
    }
}

/* Returns the entry at which the logs may differ first: the one behind the
 * leader's entries of the term in conflict, or else where the follower says. */
static uint64_t
first_difference(const DutyStep *step, const RaftMessage *m)
{
    uint64_t term = m->append_reply.conflict_term;
    uint64_t index = step->after.last;

    while (term != 0 && index >= step->after.first &&
           duty_step_term(step, index) > term) {
        index--;
    }
    return term != 0 && index >= step->after.first &&
                   duty_step_term(step, index) == term
               ? MIN(index, m->append_reply.last_index) + 1
               : m->append_reply.conflict_index;
}

static void
on_refusal(DutyFlow *flow, const DutyStep *step, const RaftMessage *m,
           uint64_t sequence)
{
    uint64_t lacks = m->append_reply.conflict_index, next;
    bool ahead = flow->mode == RAFT_REPLICATE, believed = lacks > flow->match;

    if (flow->mode == RAFT_SNAPSHOT || (ahead && flow->streamed > 0) ||
        (flow->stale > 0 && m->append_reply.sequence <= flow->stale)) {
        return;
    }
    /* A message that is missing may only be late. */
    if (ahead && believed && m->append_reply.conflict_term == 0 &&
        m->append_reply.sequence != flow->heartbeat) {
        flow->gap_count = lacks == flow->gap ? flow->gap_count + 1 : 1;
        flow->gap = lacks;
        if (flow->gap_count < RAFT_GAP_REFUSALS) {
            return;
        }
    }
    next = believed ? first_difference(step, m) : 0;
    next = CLAMP(next, flow->match + 1, flow->next);
    go_back(flow, sequence, believed);
    flow->next = next;
    flow->gap = 0;
}

void
duty_flow_hears(DutyFlow *flow, const DutyStep *step, const RaftMessage *m,
                uint64_t sequence)
{
    if (m->kind == RAFT_SNAPSHOT_REPLY) {
        if (duty_is_witness(step, flow->peer)
                ? m->snapshot_reply.last_index > flow->match
                : duty_install_hears(&flow->install, step, m)) {
            flow->match = MAX(flow->match, m->snapshot_reply.last_index);
            go_back(flow, sequence, true);
        }
    } else if (m->append_reply.success) {
        on_success(flow, step, m);
    } else {
        on_refusal(flow, step, m, sequence);
    }
}

/* A follower that has just been sent entries needs no heartbeat. */
static void
on_heartbeat(DutyFlow *flow, const DutyStep *step, uint64_t sequence)
{
    const RaftMessage *m =
        duty_step_sent(step, flow->peer, RAFT_APPEND_REQUEST);
    bool empty = m != NULL && m->append_request.entry_count == 0;

    if (flow->mode == RAFT_REPLICATE &&
        flow->sent_at + step->settings.raft.heartbeat / 2 > step->now &&
        !(empty && DUTY_TURN(step, HEARTBEAT_EXTRA))) {
        DEMAND(step, !empty, "duty-heartbeat",
               "sent node %u a heartbeat right after entries", flow->peer);
        return;
    }
    if (flow->streamed > 0 && ++flow->quiet == RAFT_QUIET_HEARTBEATS) {
        go_back(flow, sequence, true);
    }
    if (flow->mode == RAFT_PROBE && flow->streamed == 0 &&
        step->now >= step->reopen_at[flow->peer]) {
        flow->may_probe = true;
        return;
    }
    DEMAND(step,
           empty &&
               (flow->mode == RAFT_SNAPSHOT || flow->next < step->after.first ||
                m->append_request.previous_index + 1 == flow->next),
           "duty-heartbeat", "sent node %u no heartbeat behind entry %" PRIu64,
           flow->peer, flow->next - 1);
    flow->heartbeat = empty ? m->append_request.sequence : 0;
    flow->sent_at = step->now;
}

/* Returns true if entry @index fits into no datagram. */
static bool
is_large(const DutyFlow *flow, const DutyStep *step, uint64_t index)
{
    return duty_step_size(step, flow->peer, index) >
           DATAGRAM_MAX - RAFT_WIRE_SMALL;
}

/* Returns true if the leader can send the entry flow->next now. */
static bool
is_due(const DutyFlow *flow, const DutyStep *step)
{
    bool ahead = flow->mode == RAFT_REPLICATE;
    const DutyLink *link;

    if (flow->next > flow->last || flow->mode == RAFT_SNAPSHOT ||
        (ahead ? flow->window->len >= step->settings.raft.inflight_max
               : !flow->may_probe)) {
        return false;
    }
    if (flow->streamed == 0 && !is_large(flow, step, flow->next)) {
        return true;
    }
    /* Without a stream, the leader has to open one. A stream must not overtake
     * datagrams. */
    link = duty_links_to(step, flow->peer);
    return link == NULL ||
           (link->up && flow->window->len < RAFT_STREAM_INFLIGHT_MAX &&
            (flow->streamed > 0 || !ahead || flow->next == flow->match + 1));
}

/* A message has as many entries as the settings allow. */
static void
judge_batch(const DutyFlow *flow, const DutyStep *step, const DutyMessage *sent)
{
    const RaftSettings *settings = &step->settings.raft;
    uint64_t room = sent->stream ? settings->batch_max_bytes
                                 : DATAGRAM_MAX - RAFT_WIRE_SMALL;
    uint64_t size = duty_step_size(step, flow->peer, flow->next);
    unsigned count = sent->raft.append_request.entry_count, fit = 1;

    for (; flow->next + fit <= flow->last && fit < settings->batch_max_entries;
         fit++) {
        size += duty_step_size(step, flow->peer, flow->next + fit);
        if (size > room) {
            break;
        }
    }
    DEMAND(step, count == fit || (count == 1 && DUTY_TURN(step, SMALL_BATCH)),
           "duty-replicate", "sent node %u a message of %u entries, not %u",
           flow->peer, count, fit);
}

static void
on_entries(DutyFlow *flow, const DutyStep *step, const DutyMessage *sent)
{
    uint64_t first = sent->raft.append_request.previous_index + 1;
    uint64_t last = first + sent->raft.append_request.entry_count - 1;

    if (first != flow->next || !is_due(flow, step) ||
        sent->stream != (flow->streamed > 0 || is_large(flow, step, first))) {
        DEMAND(step, false, "duty-replicate",
               "sent node %u entry %" PRIu64
               " out of turn; the next is %" PRIu64,
               flow->peer, first, flow->next);
        return;
    }
    judge_batch(flow, step, sent);
    flow->streamed = sent->stream ? last : 0;
    flow->may_probe = false;
    flow->sent_at = step->now;
    if (flow->mode == RAFT_REPLICATE) {
        flow->next = last + 1;
        g_array_append_val(flow->window, last);
    }
}

static void
on_sent(DutyFlow *flow, const DutyStep *step, const DutyMessage *sent)
{
    const RaftMessage *m = &sent->raft;

    if (m->kind == RAFT_SNAPSHOT_REQUEST) {
        DEMAND(step, flow->mode == RAFT_SNAPSHOT || step->heard->len > 1,
               "duty-install", "sent node %u a snapshot that it does not need",
               flow->peer);
        flow->sent_at = step->now;
    }
    if (m->kind != RAFT_APPEND_REQUEST) {
        return;
    }
    DEMAND(step, m->append_request.commit_index == step->after.commit,
           "duty-commit", "did not tell node %u what is committed", flow->peer);
    if (m->append_request.entry_count > 0) {
        on_entries(flow, step, sent);
    } else if (flow->may_probe && flow->next > flow->last) {
        flow->may_probe = false;
        flow->heartbeat = m->append_request.sequence;
        flow->sent_at = step->now;
    }
}

void
duty_flow_judge(DutyFlow *flow, const DutyStep *step, uint64_t sequence)
{
    const Input *input = step->input;

    if (input->kind == INPUT_LINK && input->link.state != LINK_UP &&
        (input->link.link & LINK_ACCEPTED) == 0 &&
        link_peer(input->link.link) == flow->peer) {
        go_back(flow, sequence, false);
    } else if (step->timer == RAFT_TIMER_HEARTBEAT) {
        on_heartbeat(flow, step, sequence);
    }
    if (flow->next < step->after.first &&
        (flow->mode == RAFT_REPLICATE || flow->may_probe)) {
        flow->mode = RAFT_SNAPSHOT;
        flow->may_probe = false;
        flow->streamed = 0;
    }
    DUTY_EACH (const DutyMessage, sent, step->sent) {
        if (sent->peer == flow->peer) {
            on_sent(flow, step, sent);
        }
    }
    if (flow->mode == RAFT_SNAPSHOT && duty_is_witness(step, flow->peer)) {
        const RaftMessage *m =
            duty_step_sent(step, flow->peer, RAFT_SNAPSHOT_REQUEST);

        DEMAND(step, m != NULL && m->snapshot_request.done, "duty-install",
               "did not send witness %u the snapshot that it needs",
               flow->peer);
        go_back(flow, sequence, false);
    } else if (flow->mode == RAFT_SNAPSHOT) {
        duty_install_judge(&flow->install, step, flow->peer);
    }
    DEMAND(step, DUTY_TURN(step, SEND_LESS) || !is_due(flow, step),
           "duty-replicate", "did not send node %u entry %" PRIu64, flow->peer,
           flow->next);
    DEMAND(step, !flow->may_probe || flow->next <= flow->last, "duty-replicate",
           "did not ask node %u how far its log agrees", flow->peer);
}

void
duty_flow_begin(DutyFlow *flow, const DutyStep *step, NodeId peer,
                uint64_t next)
{
    duty_flow_clear(flow);
    *flow = (DutyFlow){.peer = peer,
                       .mode = RAFT_PROBE,
                       .next = next,
                       .may_probe = true,
                       .sent_at = step->now,
                       .window = DUTY_ARRAY(uint64_t)};
}

void
duty_flow_clear(DutyFlow *flow)
{
    g_clear_pointer(&flow->window, g_array_unref);
}
