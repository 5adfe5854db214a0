/* SPDX-License-Identifier: Apache-2.0 */
/* Tells a backlog from a cluster that is slow, but keeps up. Entries queue up
 * only on their way to a quorum: in a window, a link or a CPU. Those that have
 * arrived share the next sync, however slow it is.
 *
 * As in CoDel (RFC 8289), there is a backlog if even the shortest wait is too
 * long. That is an election timeout more than an entry takes without a
 * queue. */
#ifndef SEEDBED_RAFT_BACKLOG_H
#define SEEDBED_RAFT_BACKLOG_H

#include "nodes/raft/raft.h"

/* The leader calls this with each heartbeat. It updates Raft.backlog. */
void raft_backlog_sample(Raft *raft);
/* Returns true if this node leads, and a quorum may lack more entries of
 * earlier terms than the window holds. A leader may not last long enough to
 * measure that backlog. */
bool raft_backlog_is_inherited(const Raft *raft);
/* Returns true if entries seem to be late. Then a follower needs heartbeats
 * beside them, because a slow disk holds back its other answers. */
bool raft_backlog_is_unsure(const Raft *raft);

#endif
