/* SPDX-License-Identifier: Apache-2.0 */
/* Roles and votes: Raft sections 5.2 and 5.4.1. Pre-vote: thesis 9.6. Leaders
 * that hear no majority step down: thesis 6.2. Followers that hear a leader
 * ignore candidates: thesis 4.2.3. */
#ifndef SEEDBED_RAFT_ELECTION_H
#define SEEDBED_RAFT_ELECTION_H

#include "nodes/cold.h"
#include "nodes/raft/raft.h"

/* The election timer is due. */
void raft_election_timer(Raft *raft, Effects *fx);
COLD void raft_election_request(Raft *raft, NodeId from, const RaftMessage *m,
                                Effects *fx);
COLD void raft_election_reply(Raft *raft, NodeId from, const RaftMessage *m,
                              Effects *fx);
/* Call this when a SYNC is done: this node's own vote may count now. */
void raft_election_durable(Raft *raft, Effects *fx);
/* Becomes a follower of @leader (0: unknown) in @term, which is not below the
 * current one. */
void raft_election_follow(Raft *raft, uint64_t term, NodeId leader,
                          Effects *fx);
/* The node heard a leader or granted a vote: a new election timeout begins. */
void raft_election_wait(Raft *raft);
/* A leader has handed over to this node: begins an election at once. */
void raft_election_now(Raft *raft, Effects *fx);
/* Begins as a follower, after recovery. */
void raft_election_start(Raft *raft, Effects *fx);
/* Sends VoteRequests as soon as a SYNC covers this node's own vote. */
void raft_election_flush(Raft *raft, Effects *fx);
/* If this node gave way, its delay begins again. Call it when the others show
 * that they do not need it yet: they still get its messages, or one of them has
 * won a pre-vote. */
void raft_election_yield(Raft *raft);

#endif
