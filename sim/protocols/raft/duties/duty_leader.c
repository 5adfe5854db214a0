/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/protocols/raft/duties/duty_leader.h"

/* The leader begins to lead the nodes @fresh. */
static void
meet(DutyLeader *leader, const DutyStep *step, DutySet fresh, uint64_t next)
{
    for (; fresh != 0; fresh &= fresh - 1) {
        NodeId id = 1 + (NodeId)__builtin_ctzll(fresh);

        leader->match[id] = leader->answered[id] = 0;
        leader->heard_at[id] = step->now;
        duty_flow_begin(&leader->flows[id], step, id, next);
    }
    leader->changed_at = step->now;
}

/* Returns true if a node has acknowledged entries that were not committed. */
static bool
take_replies(DutyLeader *leader, const DutyStep *step)
{
    bool news = false;

    DUTY_EACH (const DutyMessage, heard, step->heard) {
        const RaftMessage *m = &heard->raft;
        NodeId id = heard->peer;

        if (m->term != step->before.term ||
            (m->kind != RAFT_APPEND_REPLY && m->kind != RAFT_SNAPSHOT_REPLY)) {
            continue;
        }
        leader->heard_at[id] = step->now;
        if (m->kind == RAFT_APPEND_REPLY) {
            leader->answered[id] =
                MAX(leader->answered[id], m->append_reply.sequence);
            news |= m->append_reply.match_index > step->before.commit;
        }
        if (m->kind == RAFT_APPEND_REPLY && m->append_reply.success) {
            leader->upgraded &= ~DUTY_ONE(id);
            leader->upgraded |= m->append_reply.upgraded ? DUTY_ONE(id) : 0;
        }
        if ((step->before.members.all & DUTY_ONE(id)) != 0) {
            duty_flow_hears(&leader->flows[id], step, m, leader->sequence);
            leader->match[id] = leader->flows[id].match;
        }
    }
    if (step->after.rests && step->before.syncs > 0) {
        leader->match[step->self] = step->after.last;
        news = true;
    }
    return news;
}

static void
judge_commit(const DutyLeader *leader, const DutyStep *step)
{
    uint64_t index = duty_step_quorum(&step->before.members, leader->match);

    DEMAND(step, index < leader->term_index || index <= step->after.commit,
           "duty-commit",
           "did not commit entry %" PRIu64 ", which a quorum has acknowledged",
           index);
}

/* The leader looks once in each election timeout. */
static void
judge_quorum(const DutyLeader *leader, const DutyStep *step)
{
    const RaftSettings *settings = &step->settings.raft;
    const DutyState *is = &step->after;
    SimTime heard = duty_step_quorum(&is->members, leader->heard_at);

    if (is->role == RAFT_LEADER) {
        DEMAND(step,
               !settings->check_quorum ||
                   is->wakes <=
                       MAX(heard, leader->changed_at) + 2 * step->timeout_max,
               "duty-quorum", "still leads although it hears no quorum");
    } else if (duty_is_voter(&is->members, step->self)) {
        DEMAND(step,
               is->term > step->before.term || DUTY_TURN(step, STEP_DOWN) ||
                   (settings->check_quorum &&
                    heard + settings->election_timeout.high <= step->now),
               "duty-quorum", "stepped down without a reason");
    }
}

/* Followers that need the same AppendRequest share it, and its sequence. */
static bool
is_packed_again(const DutyStep *step, const DutyMessage *one,
                const DutyMessage *next)
{
    const RaftMessage *a = &one->raft, *b = &next->raft;

    return a->append_request.sequence != b->append_request.sequence &&
           a->append_request.previous_index ==
               b->append_request.previous_index &&
           a->append_request.entry_count == b->append_request.entry_count &&
           duty_is_witness(step, one->peer) ==
               duty_is_witness(step, next->peer);
}

/* Returns the last entry that a voter with data has on disk. */
static uint64_t
stored(const DutyLeader *leader, const DutyStep *step)
{
    uint64_t last = step->after.commit;

    for (NodeId id = 1; id <= step->node_count; id++) {
        if (duty_is_voter(&step->after.members, id) &&
            !duty_is_witness(step, id)) {
            last = MAX(last, id == step->self ? step->after.durable
                                              : leader->match[id]);
        }
    }
    return last;
}

void
duty_leader_judge(DutyLeader *leader, const DutyStep *step)
{
    const DutyState *was = &step->before, *is = &step->after;
    DutySet others = is->members.all & ~DUTY_ONE(step->self);
    const DutyMessage *last = NULL;

    leader->sequence = leader->newest;
    leader->heard_at[step->self] = step->now;
    if (was->role == RAFT_LEADER) {
        if (take_replies(leader, step)) {
            judge_commit(leader, step);
        }
        if (is->members.index != was->members.index ||
            step->input->kind == INPUT_CONFIG) {
            meet(leader, step, others & ~was->members.all, is->last + 1);
        }
        if (step->timer != 0 || is->role != RAFT_LEADER) {
            judge_quorum(leader, step);
        }
    } else if (is->role == RAFT_LEADER) {
        leader->term_index = was->last + 1;
        leader->sequence = leader->newest = leader->match[step->self] = 0;
        leader->upgraded = DUTY_ONE(step->self);
        leader->answered[step->self] = UINT64_MAX;
        meet(leader, step, others, was->last + 1);
        DEMAND(step, is->last_term == is->term && is->leader == step->self,
               "duty-commit", "did not begin its term with an entry");
    }
    DEMAND(step,
           (step->timers[RAFT_TIMER_HEARTBEAT] != SIM_NEVER) ==
               (is->role == RAFT_LEADER),
           "duty-heartbeat", "%s timer for heartbeats",
           is->role == RAFT_LEADER ? "leads, but has no"
                                   : "does not lead, but has a");
    if (is->role != RAFT_LEADER) {
        return;
    }
    DUTY_EACH (const DutyMessage, sent, step->sent) {
        if (sent->raft.kind == RAFT_APPEND_REQUEST) {
            DEMAND(step, last == NULL || !is_packed_again(step, last, sent),
                   "duty-replicate", "packed the same message twice");
            last = sent;
            leader->newest =
                MAX(leader->newest, sent->raft.append_request.sequence);
        }
    }
    for (; others != 0; others &= others - 1) {
        DutyFlow *flow = &leader->flows[1 + __builtin_ctzll(others)];

        flow->last =
            duty_is_witness(step, flow->peer) ? stored(leader, step) : is->last;
        duty_flow_judge(flow, step, leader->sequence);
    }
}

uint64_t
duty_leader_threshold(const DutyLeader *leader, const DutyStep *step)
{
    const DutyState *is = &step->after;
    uint64_t entries = step->settings.raft.snapshot_threshold;
    bool never = entries == 0 || is->stopping;

    for (NodeId id = 1; is->role == RAFT_LEADER && id <= step->node_count;
         id++) {
        const DutyInstall *install = &leader->flows[id].install;

        never |= (is->members.all & DUTY_ONE(id)) != 0 && install->index != 0 &&
                 install->quiet < RAFT_PATIENT_HEARTBEATS;
    }
    return never ? UINT64_MAX : entries;
}

void
duty_leader_clear(DutyLeader *leader)
{
    for (unsigned i = 0; i < G_N_ELEMENTS(leader->flows); i++) {
        duty_flow_clear(&leader->flows[i]);
    }
}
