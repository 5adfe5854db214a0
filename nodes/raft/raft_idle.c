/* SPDX-License-Identifier: Apache-2.0 */
/* Each follower rests on its own. The leader's timer rests when all do. */
#include "nodes/raft/raft_idle.h"

#include "nodes/raft/raft_election.h"
#include "nodes/raft/raft_read.h"
#include "nodes/raft/raft_replication.h"

SimTime
raft_idle_heard_at(const Raft *raft, NodeId id)
{
    const RaftPeer *peer = &raft->peers[id];

    return peer->stream_state == RAFT_STREAM_UP
               ? MIN(raft->now, peer->heard_at + raft->settings.idle_heartbeat)
               : peer->heard_at;
}

/* A follower rests when it has answered a heartbeat which said that all entries
 * are committed. Reads and transfers need heartbeats to repeat messages. */
bool
raft_idle_rests(const Raft *raft, NodeId id)
{
    const RaftPeer *peer = &raft->peers[id];

    return raft->now < peer->sent_at + raft->settings.idle_heartbeat &&
           peer->stream_state == RAFT_STREAM_UP &&
           peer->mode == RAFT_REPLICATE &&
           peer->match_index == raft->log.last_index &&
           peer->empty_commit == raft->log.last_index &&
           peer->answered_sequence >= peer->empty_sequence &&
           raft->transfer_to == 0 && !raft->stopping && !raft_read_waits(raft);
}

/* Returns when the first follower's rest ends, or 0 if one does not rest. */
static SimTime
rest_end(const Raft *raft)
{
    SimTime first = raft->now;

    for (unsigned i = 0; i < raft->configuration->count; i++) {
        NodeId id = raft->configuration->members[i].id;

        if (id == raft->self) {
            continue;
        }
        if (!raft_idle_rests(raft, id)) {
            return 0;
        }
        first = MIN(first, raft->peers[id].sent_at);
    }
    return first + raft->settings.idle_heartbeat;
}

SimTime
raft_idle_next_heartbeat(Raft *raft, Effects *fx)
{
    SimTime usual = raft->now + raft->settings.heartbeat, end;

    g_assert(raft->role == RAFT_LEADER);
    if (raft->settings.idle_heartbeat == 0) {
        return usual;
    }
    for (unsigned i = 0; i < raft->configuration->count; i++) {
        NodeId id = raft->configuration->members[i].id;

        if (id != raft->self && raft->peers[id].mode == RAFT_REPLICATE &&
            raft->now >= raft->peers[id].reopen_at) {
            raft_replication_open(raft, id, fx);
        }
    }
    end = rest_end(raft);
    raft->resting = end > usual;
    return MAX(end, usual);
}

void
raft_idle_flush(Raft *raft, Effects *fx)
{
    bool watched = raft->watches_leader;

    raft->watches_leader = raft->role == RAFT_FOLLOWER && raft->leader != 0 &&
                           raft_caller(raft, raft->leader)->accepted != 0;
    if (watched && !raft->watches_leader) {
        raft_election_wait(raft);
        effects_timer(fx, RAFT_TIMER_ELECTION,
                      raft->now + raft->settings.election_timeout.low);
    }
    raft->resting &= raft->role == RAFT_LEADER;
    if (raft->resting && rest_end(raft) == 0) {
        raft->resting = false;
        raft->heartbeat_at = raft->now + raft->settings.heartbeat;
        effects_timer(fx, RAFT_TIMER_HEARTBEAT, raft->heartbeat_at);
    }
}
