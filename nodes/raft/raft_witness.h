/* SPDX-License-Identifier: Apache-2.0 */
/* A witness votes and counts in quorums, but gets no data and never leads. If
 * the leader fails while only a witness has its last entries, the cluster waits
 * for that leader.
 *
 * In place of a command it gets a stub, an entry with only the command's hash.
 * Its snapshots have members, but no state. It gets an entry only when a voter
 * with data has it on disk. Otherwise a crash could leave the witness with the
 * longest log, and it would vote for nobody. */
#ifndef SEEDBED_RAFT_WITNESS_H
#define SEEDBED_RAFT_WITNESS_H

#include "nodes/raft/raft.h"

/* The state machine of a witness. It does nothing. */
extern const RaftMachine raft_witness_machine;

/* Returns true if each majority of the nodes that will vote among @members has
 * a node with data. */
bool raft_witness_allows(const Raft *raft, const RaftMember *members,
                         unsigned count);
/* Returns NULL if a new node fits its witnesses, or else one line that says
 * what is wrong. */
const char *raft_witness_check(const Raft *raft);

/* On a leader: returns the last entry that a witness may get. */
uint64_t raft_witness_last(const Raft *raft);
/* Returns @entry as a witness gets it. Its data may be @word. */
RaftEntry raft_witness_entry(const RaftEntry *entry, uint64_t *word);
/* Packs the AppendRequest @m for a witness, with the next @count entries. The
 * caller releases it. */
Bytes *raft_witness_pack(const Raft *raft, const RaftMessage *m,
                         unsigned count);
/* Sends witness @id the last snapshot without its state, in one datagram. */
COLD void raft_witness_install(Raft *raft, NodeId id, Effects *fx);
/* Call it for a stub, or a snapshot without a state. Halts and returns true
 * unless this node is a witness. */
bool raft_witness_refuse(Raft *raft, Effects *fx);

#endif
