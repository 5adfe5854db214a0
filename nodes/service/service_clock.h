/* SPDX-License-Identifier: Apache-2.0 */
/* Sets THE TIME OF COMMANDS (service.h) back after a wall clock was ahead.
 *
 * A follower whose clock is far behind that time says so in its answers to the
 * leader. The leader waits for all members, for two reasons. Its own clock may
 * be the wrong one. And earlier releases, which never say so, cannot apply the
 * entry: they halt at it, because they lack the service SERVICE_CLOCK. */
#ifndef SEEDBED_SERVICE_CLOCK_H
#define SEEDBED_SERVICE_CLOCK_H

#include "nodes/raft/raft.h"
#include "nodes/service/service_group.h"

/* Clocks may differ by this much without being wrong. */
#define SERVICE_CLOCK_TOLERANCE (5 * SIM_S)

/* Proposes to set the time back, if this node leads and the members agree. */
void service_clock_propose(ServiceGroup *group, Raft *raft, Effects *fx);
/* Carries out the SERVICE_CLOCK entry at @index, which has the time @to. */
void service_clock_apply(ServiceGroup *group, uint64_t index, SimTime to,
                         Effects *fx);

/* Call it in each step, just before raft_end(). */
static inline void
service_clock_step(ServiceGroup *group, Raft *raft, Effects *fx)
{
    SimTime wall = raft->input->wall;

    raft->wall_behind = 0;
    if (G_UNLIKELY(group->time > wall + SERVICE_CLOCK_TOLERANCE) &&
        group->rewinds) {
        raft->wall_behind = wall;
        service_clock_propose(group, raft, fx);
    }
}

/* Returns true if the entry that this leader has proposed is not applied yet.
 * A command with the old time would undo it. */
static inline bool
service_clock_is_pending(const ServiceGroup *group, const Raft *raft)
{
    return group->rewind_term == raft->term &&
           group->rewind_index > raft->applied_index;
}

#endif
