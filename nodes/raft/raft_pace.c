/* SPDX-License-Identifier: Apache-2.0 */
/* All idle learners share the periods, and so the packed messages. */
#include "nodes/raft/raft_pace.h"

#include "nodes/raft/raft_replication.h"

/* Services may suspect a member that lags, so long timeouts do not count. */
#define PERIOD_MAX (300 * SIM_MS)

void
raft_pace_wake_all(Raft *raft)
{
    for (NodeId id = 1; id <= raft->node_count; id++) {
        raft_pace_wake(raft, id);
    }
}

void
raft_pace_release(Raft *raft, Effects *fx)
{
    g_assert(raft->role == RAFT_LEADER && raft->paces_learners);
    raft->released_offset = raft->log.end_offset;
    raft_replication_flush(raft, true, fx);
    for (unsigned i = 0; i < raft->configuration->count; i++) {
        RaftMember member = raft->configuration->members[i];
        const RaftPeer *peer = &raft->peers[member.id];

        g_assert(!peer->idle || member.part == 0);
        if (peer->idle && peer->next_index <= raft->log.last_index) {
            raft_pace_wake(raft, member.id); /* its window is full */
        }
    }
}

bool
raft_pace_heartbeat(Raft *raft, Effects *fx)
{
    /* A node reports trouble if it hears no leader for two timeouts. */
    SimTime period = MIN(raft->settings.election_timeout.high, PERIOD_MAX);
    SimTime heartbeat = raft->settings.heartbeat;

    if (raft->now + heartbeat <= raft->period_began + period) {
        return false;
    }
    raft->period_began = raft->now;
    raft_pace_release(raft, fx);
    for (unsigned i = 0; i < raft->configuration->count; i++) {
        RaftMember member = raft->configuration->members[i];
        RaftPeer *peer = &raft->peers[member.id];

        peer->idle = member.part == 0 && !peer->woken && heartbeat < period &&
                     peer->mode == RAFT_REPLICATE &&
                     peer->next_index > raft->log.last_index;
        peer->woken = false;
    }
    return true;
}
