/* SPDX-License-Identifier: Apache-2.0 */
#include "nodes/raft/raft_samples.h"

#include "nodes/bugs.h"
#include "nodes/raft/raft_transfer.h"

static uint64_t
received(const Raft *raft, NodeId id)
{
    const RaftPeer *peer = &raft->peers[id];

    return id == raft->self ? raft->log.last_index
                            : MAX(peer->match_index, MIN(peer->received_index,
                                                         peer->next_index - 1));
}

uint64_t
raft_samples_arrived(const Raft *raft)
{
    return MAX(raft_quorum_value(raft, received), raft->commit_index);
}

bool
raft_samples_are_late(Raft *raft)
{
    RaftMark *mark = &raft->mark;
    bool waits = raft->commit_index < raft->log.last_index;
    bool late =
        waits && mark->waits &&
        raft->now - mark->at >= raft->settings.election_timeout.high / 3;

    if (mark->index <= raft->commit_index) {
        *mark = (RaftMark){raft->log.last_index, raft->now, late, waits};
    }
    return (late || mark->late) && !BUG(RAFT_SLOW_DISK_UNASKED);
}

bool
raft_samples_inherit_backlog(const Raft *raft)
{
    uint64_t window = (uint64_t)raft->settings.inflight_max *
                      raft->settings.batch_max_entries;
    uint64_t beyond;

    if (raft->commit_index + window >= raft->log.last_index ||
        BUG(KV_BACKLOG_INHERITED)) {
        return false;
    }
    beyond = raft_samples_arrived(raft) + window + 1;
    return beyond <= raft->log.last_index &&
           raft_log_term(&raft->log, beyond) < raft->term;
}

/* Compares member @id with the last look at it. */
static void
look(Raft *raft, NodeId id)
{
    RaftPeer *peer = &raft->peers[id];
    RaftHeadway *seen = &peer->headway;
    uint64_t position = peer->match_index + peer->install_held;

    if (position != seen->position || peer->match_index >= seen->wanted) {
        seen->moved_at = raft->now;
    }
    if (peer->install_read == 0 || peer->install_read != seen->read) {
        seen->read_at = raft->now;
    }
    /* It has had entries since the last look, and they are not durable yet.
     * Before it has one of this term, its last entries may be stale ones. */
    if (peer->match_index < seen->received &&
        peer->heard_at + raft->settings.election_timeout.high >= raft->now &&
        peer->match_index + 1 >= raft->log.first_index &&
        raft_log_term(&raft->log, peer->match_index) == raft->term) {
        seen->slow_at = raft->now;
    }
    seen->position = position;
    seen->wanted = raft->log.last_index;
    seen->received = peer->received_index;
    seen->read = peer->install_read;
}

/* Returns false if node @id has all that it should, but is still syncing. */
static uint64_t
disk_keeps_up(const Raft *raft, NodeId id)
{
    const RaftPeer *peer = &raft->peers[id];
    uint64_t wanted = raft->controller.term.wanted[1];

    if (id == raft->self) {
        return peer->match_index >= wanted;
    }
    wanted = MIN(wanted, peer->next_index - 1);
    return peer->match_index >= wanted || peer->received_index < wanted;
}

static uint64_t
moved_at(const Raft *raft, NodeId id)
{
    return raft->peers[id].headway.moved_at;
}

/* A node whose syncs outlast an election timeout cannot vote in time. */
static uint64_t
may_elect_another(const Raft *raft, NodeId id)
{
    SimTime slow_at = raft->peers[id].headway.slow_at;

    if (id == raft->self) {
        /* The others may still have members who do without this node. */
        return raft->configuration->index > raft->commit_index;
    }
    return slow_at == 0 ||
           raft->now >= slow_at + controller_patience(&raft->controller,
                                                      raft_samples_time(raft));
}

/* Returns since when entries, snapshots or the own disk have not moved. */
static SimTime
stuck_since(Raft *raft)
{
    SimTime since = raft->now;

    for (unsigned i = 0; i < raft->configuration->count; i++) {
        NodeId id = raft->configuration->members[i].id;

        look(raft, id);
        since = MIN(since, raft->peers[id].headway.read_at);
    }
    since = MIN(since, raft_quorum_value(raft, moved_at));
    /* Followers can commit without the leader's disk, but it can then neither
     * compact its log nor send a snapshot. */
    return raft->votes ? MIN(since, moved_at(raft, raft->self)) : since;
}

static void
tell_trial(Raft *raft, Effects *fx)
{
    RaftMessage m = {.kind = RAFT_VOTE_REPLY,
                     .term = raft->term + 1,
                     .vote_reply = {.granted = true, .pre_vote = true}};

    for (unsigned i = 0; i < raft->configuration->count; i++) {
        if (raft->configuration->members[i].id != raft->self) {
            raft_send(raft, raft->configuration->members[i].id, &m, 0, fx);
        }
    }
}

bool
raft_samples_give_way(Raft *raft, Effects *fx)
{
    SimTime since = stuck_since(raft);
    ControllerLook seen = {
        .commit = raft->commit_index,
        .arrived = raft_samples_arrived(raft),
        .last = raft->log.last_index,
        .durable =
            raft->votes ? raft->peers[raft->self].match_index : UINT64_MAX,
        .moved_at = since,
        .rest = raft->settings.idle_heartbeat,
        .disks_keep_up = raft_quorum_votes(raft, disk_keeps_up),
        .others_can_elect = raft_quorum_votes(raft, may_elect_another)};
    ControllerVerdict verdict =
        controller_look(&raft->controller, raft_samples_time(raft), &seen);

    g_assert(raft->role == RAFT_LEADER && !raft->yields);
    if (verdict == CONTROLLER_TRIES) {
        tell_trial(raft, fx);
    }
    if (verdict != CONTROLLER_STAYS) {
        raft->slow_term = verdict == CONTROLLER_SLOW_DISK ? raft->term : 0;
    }
    /* A leader that is only overloaded can still answer all that it took. */
    raft->yields =
        verdict == CONTROLLER_TRIES && raft_transfer_begin(raft, 0) == NULL;
    return verdict != CONTROLLER_STAYS && !raft->yields;
}
