/* SPDX-License-Identifier: Apache-2.0 */
/* With Raft.paces_learners, a leader sends entries to idle learners in batches.
 * No commit waits for them, so one message and one sync serve many entries.
 *
 * A learner becomes idle if it has been sent all entries, and nothing has woken
 * it for a whole period. An idle learner gets a message in each period, and the
 * usual heartbeats only until it has answered that message. */
#ifndef SEEDBED_RAFT_PACE_H
#define SEEDBED_RAFT_PACE_H

#include "nodes/raft/raft.h"

/* A batch leaves early if its records have so many bytes. So it takes only a
 * few packets, and a learner that is woken has little to catch up on. */
#define RAFT_PACE_BYTES 8192u

/* Makes node @id an ordinary follower for at least one period. */
static inline void
raft_pace_wake(Raft *raft, NodeId id)
{
    raft->peers[id].idle = false;
    raft->peers[id].woken = true;
}

void raft_pace_wake_all(Raft *raft);
/* Sends idle learners the entries that were held back. */
void raft_pace_release(Raft *raft, Effects *fx);
/* Call it before a leader sends heartbeats. Returns true if a period begins. */
bool raft_pace_heartbeat(Raft *raft, Effects *fx);

#endif
