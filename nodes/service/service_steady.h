/* SPDX-License-Identifier: Apache-2.0 */
/* One node's reading of the steady time (STEADY TIME in service.h).
 *
 * A follower sets it to the time of each command that it applies, and counts on
 * while it hears the leader. A new leader first applies all commands of earlier
 * terms, and then goes on from its reading. A command is applied after it got
 * its time, so a change of the leader can lose time, but never gain any. */
#ifndef SEEDBED_SERVICE_STEADY_H
#define SEEDBED_SERVICE_STEADY_H

#include "nodes/raft/raft.h"

typedef struct ServiceSteady {
    SimTime time;
    SimTime counted; /* up to here, on the monotonic clock */
    uint64_t term;   /* in which this node gives commands their time, or 0 */
} ServiceSteady;

/* Call it in each step, after raft_begin(). The clock may be fast by @margin,
 * in parts per billion. */
void service_steady_count(ServiceSteady *steady, const Raft *raft,
                          uint64_t margin);
/* A command or a snapshot with @time was applied. */
void service_steady_follow(ServiceSteady *steady, const Raft *raft,
                           SimTime time);

/* Returns true if this node may give commands their time. */
static inline bool
service_steady_leads(const ServiceSteady *steady, const Raft *raft)
{
    return raft->role == RAFT_LEADER && steady->term == raft->term;
}

#endif
