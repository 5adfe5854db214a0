/* SPDX-License-Identifier: Apache-2.0 */
/* Decides when a leader gives way although it hears a quorum. Heartbeats are
 * small and need no disk, so they pass where entries and snapshots are
 * stuck or slow. */
#ifndef SEEDBED_RAFT_HEADWAY_H
#define SEEDBED_RAFT_HEADWAY_H

#include "nodes/raft/raft.h"

/* In longest election timeouts: how long a leader waits for headway at first,
 * and how much later than the others it stands after it has given way. */
#define RAFT_HEADWAY_PATIENCE 10u
#define RAFT_HEADWAY_DELAY    5u
/* In the same unit: how long the successor of a slow leader is on trial. */
#define RAFT_HEADWAY_TRIAL 60u

/* The leader calls this once in each election timeout. If it returns true, the
 * leader must step down. */
bool raft_headway_gives_way(Raft *raft, Effects *fx);
/* The leader has said that it gives way to let another node try. It says so
 * with a pre-vote that nobody asked for, which earlier releases ignore. */
void raft_headway_begin_trial(Raft *raft);
/* Returns the most bytes that a batch should have. A leader on trial may have
 * slow links, and gets all waiting requests at once. A large message would
 * leave its followers without news for too long. */
size_t raft_headway_batch_max(const Raft *raft);
/* Returns how much longer than usual this node waits before it stands. */
SimTime raft_headway_delay(const Raft *raft);
/* If this node gave way, its delay begins again. Call it when the others show
 * that they do not need it yet: they still get its messages, or one of them has
 * won a pre-vote. */
void raft_headway_wait(Raft *raft);
/* Returns true if this node gave way for its slow disk, and knows of no later
 * leader. Its vote would come too late for any candidate. So it grants no
 * pre-vote, and if the others elect nobody without it, it stands itself. */
bool raft_headway_abstains(const Raft *raft);

#endif
