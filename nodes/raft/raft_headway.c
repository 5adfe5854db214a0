/* SPDX-License-Identifier: Apache-2.0 */
/* A leader cannot tell its own bad links from a network that is slow for all.
 * So its patience doubles each time that it gives way, until it is enough. */
#include "nodes/raft/raft_headway.h"

#include "nodes/bugs.h"

#define DOUBLINGS_MAX 8u
/* A node forgets that it gave way after so many times its patience without a
 * stall. By then the other nodes have had their turns. */
#define MEMORY 16u

static SimTime
patience(const Raft *raft)
{
    return RAFT_HEADWAY_PATIENCE * raft->settings.election_timeout.high
           << raft->gave_way_count;
}

static bool
remembers(const Raft *raft)
{
    return raft->gave_way_count > 0 &&
           (raft->now - raft->stalled_at) / MEMORY < patience(raft);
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

/* Returns how long commits have waited for the leader's own disk, since that
 * was last prompt. Call it before look(). */
static SimTime
held_up(Raft *raft)
{
    RaftPeer *own = &raft->peers[raft->self];
    RaftHeadway *seen = &own->headway;
    bool late = raft->votes && own->match_index < seen->wanted;

    if (!late && !seen->late && own->match_index != seen->position) {
        seen->late_count = 0;
    }
    /* The first look at a wait could not yet call it late. */
    if (late && raft->commit_index < seen->wanted) {
        seen->late_count += seen->late ? 1 : 2;
    }
    seen->late = late;
    return late ? seen->late_count * raft->settings.election_timeout.high : 0;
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
    return slow_at == 0 || raft->now >= slow_at + patience(raft);
}

bool
raft_headway_gives_way(Raft *raft)
{
    SimTime held = held_up(raft), since = raft->now - MIN(held, raft->now);

    g_assert(raft->role == RAFT_LEADER);
    if (!remembers(raft)) {
        raft->gave_way_count = 0;
    }
    for (unsigned i = 0; i < raft->configuration->count; i++) {
        NodeId id = raft->configuration->members[i].id;

        look(raft, id);
        since = MIN(since, raft->peers[id].headway.read_at);
    }
    since = MIN(since, raft_quorum_value(raft, moved_at));
    /* Followers can commit without the leader's disk, but it can then neither
     * compact its log nor send a snapshot. */
    if (raft->votes) {
        since = MIN(since, moved_at(raft, raft->self));
    }
    if (raft->now - since >= patience(raft) >> raft->gave_way_count) {
        raft->stalled_at = raft->now;
    }
    if (raft->now - since < patience(raft) || BUG(RAFT_STUCK_LEADER_STAYS) ||
        !raft_quorum_votes(raft, may_elect_another)) {
        return false;
    }
    raft->gave_way_count = MIN(raft->gave_way_count + 1, DOUBLINGS_MAX);
    raft->slow_term = raft->peers[raft->self].headway.late ? raft->term : 0;
    return true;
}

bool
raft_headway_abstains(const Raft *raft)
{
    return remembers(raft) && raft_members_may_stand(raft) &&
           raft_log_term(&raft->log, raft->log.last_index) == raft->slow_term;
}

SimTime
raft_headway_delay(const Raft *raft)
{
    return remembers(raft)
               ? RAFT_HEADWAY_DELAY * raft->settings.election_timeout.high
               : 0;
}
