/* SPDX-License-Identifier: Apache-2.0 */
/* Reads without an entry in the log: thesis section 6.4.
 *
 * The leader notes its commit index. Then it asks all voters whether it still
 * leads, with AppendRequests that have no entries. When a quorum has answered
 * one of them, no later leader can have committed anything before the read
 * began. So the read may be carried out as soon as the node has applied the
 * entries up to the index that it noted.
 *
 * A follower can carry out reads, too: it asks the leader, which does the same
 * and then answers with the index that it has noted.
 *
 * All reads of a step share a number and one round of messages.
 *
 * Leases (thesis section 6.4.1) save that round. A voter that has heard the
 * leader elects no other one until the least election timeout is over. So the
 * leader still leads if a quorum has answered a message that it sent less than
 * that ago. RaftSettings.lease_margin makes up for clocks that drift. What
 * counts is when the leader sent the message, not when the answer arrived. So a
 * leader that was paused knows that its lease has ended. */
#ifndef SEEDBED_RAFT_READ_H
#define SEEDBED_RAFT_READ_H

#include "nodes/node_inspect.h"
#include "nodes/raft/raft.h"

/* Begins a read. Returns its number: RaftMachine.read() is called when it may
 * be carried out, or has failed, and not before raft_end(). Returns 0 if the
 * read has to become an entry of the log, or if this node cannot carry it
 * out. */
uint64_t raft_read(Raft *raft);
/* Like raft_read(), whatever the settings "reads" and "follower_reads" say. */
uint64_t raft_read_anyway(Raft *raft);
/* Ends the lease until this node leads in another term. Call it before a voter
 * is asked to elect another leader although it hears this one: such a message
 * may arrive at any time. */
void raft_read_drop_lease(Raft *raft, Effects *fx);
/* Returns true if a read waits. */
bool raft_read_waits(const Raft *raft);

/* The functions below are for the parts of Raft only. */
RaftReads *raft_read_new(void);
void raft_read_free(RaftReads *reads);
/* Lets all reads that wait fail. */
void raft_read_fail(Raft *raft, Effects *fx);
/* Call it whenever role, term or leader have changed. All reads that wait
 * fail. */
void raft_read_role(Raft *raft, Effects *fx);
/* Returns true if this node has promised a leader to elect no other one yet.
 * After a restart it does not know, and keeps the promise that it may have
 * given. */
bool raft_read_promised(const Raft *raft);
/* Call it when an AppendRequest gets its sequence. */
void raft_read_sends(Raft *raft);
/* A follower asks the leader, and the leader answers. */
void raft_read_request(Raft *raft, NodeId from, const RaftMessage *m,
                       Effects *fx);
void raft_read_reply(Raft *raft, const RaftMessage *m);
/* Asks the leader again, because a message may be lost. */
void raft_read_timer(Raft *raft, Effects *fx);
/* Asks the voters because of new reads, and carries out those that are ready.
 * Call it at the end of each step. */
void raft_read_flush(Raft *raft, Effects *fx);
/* Shows the lease and the reads that wait. */
void raft_read_inspect(const Raft *raft, NodeInspector *out);

#endif
