/* SPDX-License-Identifier: Apache-2.0 */
/* Takes the samples for controller.h from the leader's state, and carries out
 * its decision to give way. */
#ifndef SEEDBED_RAFT_SAMPLES_H
#define SEEDBED_RAFT_SAMPLES_H

#include "nodes/raft/raft.h"

static inline ControllerTime
raft_samples_time(const Raft *raft)
{
    return (ControllerTime){raft->now, raft->settings.election_timeout.high};
}

/* Returns the last entry that has reached a quorum, durable or not. */
uint64_t raft_samples_arrived(const Raft *raft);
/* The leader calls this with each heartbeat. It returns true if commits are
 * late. Then a follower needs heartbeats beside its entries, because a slow
 * disk holds back its other answers. */
bool raft_samples_are_late(Raft *raft);
/* For a leader: returns true if a quorum may lack more entries of earlier terms
 * than inflight_max batches hold. A leader may not last long enough to measure
 * that backlog. */
bool raft_samples_inherit_backlog(const Raft *raft);

/* The leader calls this once in each election timeout, unless Raft.yields is
 * set. Returns true if the leader must step down. For a trial, it sends
 * pre-votes that nobody asked for, and first tries to hand over. */
bool raft_samples_give_way(Raft *raft, Effects *fx);

#endif
