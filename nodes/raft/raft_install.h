/* SPDX-License-Identifier: Apache-2.0 */
/* Sends a snapshot to a follower that is far behind, in chunks: Raft section 7.
 * The leader offers its snapshot file over a stream. The follower answers how
 * much of it it has. Then the chunks follow, a few ahead of the answers. When
 * the file is complete, checked and durable, it replaces the follower's state
 * and log. */
#ifndef SEEDBED_RAFT_INSTALL_H
#define SEEDBED_RAFT_INSTALL_H

#include "nodes/cold.h"
#include "nodes/raft/raft.h"

#define RAFT_SNAPSHOT_RECEIVING "raft-snapshot-in"

/* Leader: begins to send a snapshot to follower @id, which needs entries that
 * the log no longer has. */
void raft_install_begin(Raft *raft, NodeId id, Effects *fx);
/* Offers the newest snapshot over the stream, which is open. */
COLD void raft_install_offer(Raft *raft, NodeId id, Effects *fx);
COLD void raft_install_heartbeat(Raft *raft, NodeId id, Effects *fx);
COLD void raft_install_reply(Raft *raft, NodeId from, const RaftMessage *m,
                             Effects *fx);
/* Handles the answer to a READ. Returns false if it was for somebody else. */
COLD bool raft_install_read(Raft *raft, const Input *input, Effects *fx);
/* Returns true if a peer is being sent a snapshot and has not fallen silent. */
bool raft_install_active(const Raft *raft);

/* Follower: handles a chunk, and the answer to the SYNC of the whole file. */
COLD void raft_install_request(Raft *raft, NodeId from, const RaftMessage *m,
                               Effects *fx);
bool raft_install_synced(Raft *raft, Token token, int error, Effects *fx);
/* Answers over the leader's stream if there is one, because nothing is lost
 * there. */
void raft_install_send_reply(Raft *raft, NodeId to, const RaftMessage *m,
                             Token after, Effects *fx);
/* Returns how many bytes of an unfinished snapshot have arrived, or 0. */
uint64_t raft_install_received(const Raft *raft);
void raft_install_free(Raft *raft);

#endif
