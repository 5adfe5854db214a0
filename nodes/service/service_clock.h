/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps wrong clocks out of THE TIME OF COMMANDS (service.h), and sets that
 * time back if it got ahead.
 *
 * A follower puts its clock into its answers to the leader: always with
 * ServiceGroup.leads, and else while the clock is far behind the log. A member
 * that answers without a clock keeps the time from being set back. It may have
 * an early release, which halts at an entry of the service SERVICE_CLOCK. */
#ifndef SEEDBED_SERVICE_CLOCK_H
#define SEEDBED_SERVICE_CLOCK_H

#include "nodes/raft/raft.h"
#include "nodes/service/service_group.h"

/* Clocks may differ by this much without being wrong. */
#define SERVICE_CLOCK_TOLERANCE (5 * SIM_S)

/* Returns the wall clock, unless this node leads and the voters outvote it. */
SimTime service_clock_now(const ServiceGroup *group, const Raft *raft);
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

    raft->wall = group->leads ? wall : 0;
    if (G_UNLIKELY(group->time > wall + SERVICE_CLOCK_TOLERANCE) &&
        group->rewinds) {
        raft->wall = wall;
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
