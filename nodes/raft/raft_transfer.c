/* SPDX-License-Identifier: Apache-2.0 */
#include "nodes/raft/raft_transfer.h"

#include "nodes/bugs.h"
#include "nodes/raft/raft_election.h"
#include "nodes/raft/raft_idle.h"
#include "nodes/raft/raft_read.h"

static NodeId best(const Raft *raft);

const char *
raft_transfer_begin(Raft *raft, NodeId to)
{
    if (raft->phase != RAFT_ACTIVE || raft->role != RAFT_LEADER) {
        return "this node is not the leader";
    }
    to = to == 0 ? best(raft) : to;
    if (to == 0) {
        return "no other voter answers";
    }
    g_assert(to != raft->self);
    if ((MAX(raft_members_part(raft, to), 0) & RAFT_VOTES) == 0) {
        return "no voter has this number";
    }
    if (raft_is_witness(raft, to)) {
        return "a witness cannot lead";
    }
    raft->transfer_to = to;
    raft->transfer_by = raft->now + raft->settings.election_timeout.high;
    raft->transfer_sent = 0;
    return NULL;
}

void
raft_transfer_flush(Raft *raft, Effects *fx)
{
    NodeId to = raft->transfer_to;
    RaftMessage m = {.kind = RAFT_TIMEOUT_NOW, .term = raft->term};

    if (to == 0) {
        return;
    }
    g_assert(raft->role == RAFT_LEADER && to != raft->self);
    if (raft->now >= raft->transfer_by) {
        raft->transfer_to = 0;
        if (!raft->votes || raft->yields) { /* it has left, or gives way */
            raft_election_follow(raft, raft->term, 0, fx);
        }
    } else if (raft->now >= raft->transfer_sent &&
               ((raft->peers[to].match_index == raft->log.last_index &&
                 raft->commit_index == raft->log.last_index) ||
                BUG(RAFT_TRANSFER_EARLY))) {
        /* The message may be lost: repeat it with the heartbeats. */
        raft->transfer_sent = raft->now + raft->settings.heartbeat;
        raft_read_drop_lease(raft, fx);
        raft_send(raft, to, &m, 0, fx);
    }
}

void
raft_transfer_request(Raft *raft, NodeId from, const RaftMessage *m,
                      Effects *fx)
{
    if (m->term == raft->term && raft->leader == from && raft->votes &&
        !raft->witness && raft->role == RAFT_FOLLOWER) {
        raft_election_now(raft, fx);
    }
}

/* Returns the voter with most of the log, of those that were heard lately. */
static NodeId
best(const Raft *raft)
{
    const RaftConfiguration *members = raft->configuration;
    NodeId found = 0;

    for (unsigned i = 0; i < members->count; i++) {
        NodeId id = members->members[i].id;

        if (id != raft->self && !raft_is_witness(raft, id) &&
            (members->members[i].part & RAFT_VOTES) != 0 &&
            raft->now <= raft_idle_heard_at(raft, id) +
                             raft->settings.election_timeout.low &&
            (found == 0 ||
             raft->peers[id].match_index > raft->peers[found].match_index)) {
            found = id;
        }
    }
    return found;
}
