/* SPDX-License-Identifier: Apache-2.0 */
/* Log replication: Raft sections 5.3 and 5.4.2. Leaders send ahead of the
 * answers, and write their own log at the same time: thesis 10.2.1 and 10.2.2.
 *
 * Messages are sent as datagrams. One that does not fit goes over a stream to
 * that peer. So do all that follow it, until it is acknowledged: if one of them
 * arrived earlier, the follower could only refuse it. */
#ifndef SEEDBED_RAFT_REPLICATION_H
#define SEEDBED_RAFT_REPLICATION_H

#include "nodes/raft/raft.h"

/* Call these when this node becomes leader, and when it no longer is. */
void raft_replication_start(Raft *raft, Effects *fx);
void raft_replication_stop(Raft *raft, Effects *fx);
/* Call these on the leader when @peer has become a member, and when it no
 * longer is. */
void raft_replication_meet(Raft *raft, NodeId peer);
void raft_replication_part(Raft *raft, NodeId peer, Effects *fx);
void raft_replication_heartbeat(Raft *raft, Effects *fx);
/* Sends peers the entries that they lack and have room for. Call it at the end
 * of each step. It serves either the @idle learners, or all other peers. */
void raft_replication_flush(Raft *raft, bool idle, Effects *fx);
/* Asks @peer whether this node still leads: sends an AppendRequest that it can
 * only accept. It does not count as a heartbeat, because it does not show
 * whether entries were lost. */
void raft_replication_ask(Raft *raft, NodeId peer, Effects *fx);
void raft_replication_request(Raft *raft, NodeId from, const RaftMessage *m,
                              Effects *fx);
void raft_replication_reply(Raft *raft, NodeId from, const RaftMessage *m,
                            Effects *fx);
/* Drops AppendRequests that arrived too early: their term is over. */
void raft_replication_drop_early(Raft *raft);
/* Call this on the leader when more of its own log is durable. */
void raft_replication_durable(Raft *raft, Effects *fx);
/* This node's stream to @peer was opened, or it broke. */
void raft_replication_link(Raft *raft, NodeId peer, LinkState state,
                           Effects *fx);
/* The follower's log certainly agrees up to @match: continue after that. */
void raft_replication_probe(Raft *raft, NodeId peer, uint64_t match);
/* States in a probe up to which index @peer, which may be this node itself, has
 * the log. Needed whenever that may change the commit index. */
void raft_replication_tell(const Raft *raft, NodeId peer, Effects *fx);
/* Sends @message with its length over this node's stream to @to, which is
 * open. */
void raft_replication_stream(Raft *raft, NodeId to, Bytes *message,
                             Effects *fx);
/* Opens this node's stream to @to, unless it is open or being opened. */
void raft_replication_open(Raft *raft, NodeId to, Effects *fx);
/* Accepts @from as the leader of the term in @m. Returns false if @m must not
 * be handled further, for instance because its term is over, which @from is
 * then told. */
bool raft_replication_accept_leader(Raft *raft, NodeId from,
                                    const RaftMessage *m, Effects *fx);

#endif
