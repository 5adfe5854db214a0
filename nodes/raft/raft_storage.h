/* SPDX-License-Identifier: Apache-2.0 */
/* Persists before it answers: writes term and vote, issues SYNCs that many
 * share, and holds back answers until the SYNC they need is done (Raft Fig. 2,
 * "updated on stable storage before responding to RPCs").
 *
 * Term and vote are one record in the file "raft-vote". There are two places
 * for it, which are written in turn. The next write has to wait until the last
 * one is durable. So a power loss during a write always leaves the older record
 * intact. */
#ifndef SEEDBED_RAFT_STORAGE_H
#define SEEDBED_RAFT_STORAGE_H

#include "nodes/cold.h"
#include "nodes/raft/raft.h"

#define RAFT_VOTE_FILE  "raft-vote"
#define RAFT_VOTE_SLOT  4096u /* from one place to the other, in bytes */
#define RAFT_VOTE_BYTES 40u
#define RAFT_VOTE_MAGIC UINT64_C(0x313045544f564152) /* "RAVOTE01" */

/* Prepares an answer of @kind to @to. It is sent when the current term, the
 * vote and the log up to @index are durable. Returns the message, whose kind
 * and term are set; the caller fills in the rest there. If an earlier answer of
 * the same kind still has no SYNC to wait for, this one replaces it. */
RaftMessage *raft_storage_answer(Raft *raft, NodeId to, RaftMessageKind kind,
                                 uint64_t index);
/* Drops the answers of a term that ends. */
void raft_storage_drop_answers(Raft *raft);
/* Finds out what an effect has to wait for that needs term, vote and log up to
 * @index to be durable. Returns true and stores the token of a SYNC in @after
 * (0: nothing to wait for). Returns false if no SYNC covers it yet. */
bool raft_storage_wait(const Raft *raft, uint64_t index, Token *after);
/* Writes, syncs and answers. Call it at the end of each step. */
void raft_storage_flush(Raft *raft, Effects *fx);
/* Handles the answer to a SYNC. Returns false if it was for somebody else. */
bool raft_storage_synced(Raft *raft, Token token, int error, Effects *fx);
/* Call this when entries were removed from the end of the log: the SYNCs under
 * way then cover less. */
COLD void raft_storage_truncated(Raft *raft);

/* Writes the current term and vote. Only for raft_storage_flush(), and for a
 * recovery that found a newer term. */
COLD void raft_storage_write_vote(Raft *raft, Effects *fx);
/* Reads term and vote from the bytes of the file. Returns false if they are
 * damaged. */
bool raft_storage_read_vote(Raft *raft, Slice bytes);
/* These two need term and vote to be durable. The first returns true if the
 * file's @bytes are as they were written. The second writes them all again. */
bool raft_storage_has_vote(const Raft *raft, Slice bytes);
COLD void raft_storage_rewrite_vote(Raft *raft, Effects *fx);
/* Checks and replaces files at the end of a step, from RaftScrub.due_at on. */
COLD void raft_scrub_flush(Raft *raft, Effects *fx);
COLD void raft_scrub_repaired(Raft *raft, Effects *fx);
COLD void raft_scrub_read(Raft *raft, const Input *input, Effects *fx);
/* Checks the snapshot now and without pauses, because a follower waits. */
COLD void raft_scrub_suspect(Raft *raft);

#endif
