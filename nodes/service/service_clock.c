/* SPDX-License-Identifier: Apache-2.0 */
/* The leader's decision, and its effect on the services. */
#include "nodes/service/service_clock.h"

#include "nodes/probes.h"
#include "nodes/raft/raft_idle.h"
#include "nodes/raft/raft_pace.h"
#include "nodes/service/service_leader.h"
#include "nodes/service/service_log.h"

/* A member that is silent for this long is not waited for. */
#define SILENCE (10 * SIM_S)

void
service_rewind_nothing(G_GNUC_UNUSED void *state, G_GNUC_UNUSED SimTime from,
                       G_GNUC_UNUSED SimTime to)
{
}

/* Returns the least that the wall clock of @id shows now, or 0 if unknown. */
static SimTime
clock_of(const Raft *raft, NodeId id)
{
    const RaftPeer *peer = &raft->peers[id];

    return id == raft->self  ? raft->input->wall
           : peer->wall != 0 ? peer->wall + (raft->now - peer->wall_at)
                             : 0;
}

static bool
is_behind(SimTime clock, SimTime other)
{
    return other > clock && other - clock > SERVICE_CLOCK_TOLERANCE;
}

/* Returns @time if it is near the median of the voters' clocks, and else the
 * next clock in that direction. The earlier clock wins a tie, because a late
 * cron does less harm than one that fires twice. A clock that is behind the log
 * never wins. */
static SimTime
towards_median(const ServiceGroup *group, const Raft *raft, SimTime time)
{
    const RaftConfiguration *all = raft->configuration;
    unsigned near = 0, below = 0, above = 0, outdated = 0;
    SimTime lower = 0, higher = SIM_NEVER;

    for (unsigned i = 0; i < all->count; i++) {
        SimTime clock = clock_of(raft, all->members[i].id);

        if (clock == 0 || !raft_part_votes((int)all->members[i].part)) {
            continue;
        }
        if (is_behind(clock, group->time)) {
            outdated++;
        } else if (is_behind(clock, time)) {
            below++;
            lower = MAX(lower, clock);
        } else if (is_behind(time, clock)) {
            above++;
            higher = MIN(higher, clock);
        } else {
            near++;
        }
    }
    if (below > 0 && below >= near + above && !BUG(CLOCK_AHEAD_LEADS)) {
        return lower;
    }
    above = BUG(CLOCK_BEHIND_LEADS) ? 0 : above;
    return above >= near + below + MAX(outdated, 1) ? higher : time;
}

SimTime
service_clock_now(const ServiceGroup *group, const Raft *raft)
{
    SimTime time = raft->input->wall, next;

    while (group->leads && raft->role == RAFT_LEADER &&
           !service_clock_is_pending(group, raft) &&
           (next = towards_median(group, raft, time)) != time) {
        time = next;
    }
    return time;
}

/* Returns the highest clock that is behind the log, if most voters and most of
 * the members that answer have such a clock. Returns SIM_NEVER otherwise. A
 * witness applies nothing, so it agrees unless it tells its clock. */
static SimTime
agreed_time(const ServiceGroup *group, const Raft *raft)
{
    const RaftConfiguration *all = raft->configuration;
    bool all_decide = !group->leads || BUG(CLOCK_AHEAD_LEADS);
    SimTime highest = 0;
    int voters = 0, members = 0; /* those that agree, less the others */

    for (unsigned i = 0; i < all->count; i++) {
        NodeId id = all->members[i].id;
        SimTime clock = clock_of(raft, id);
        bool own = id == raft->self;
        bool heard = own || raft->now - raft_idle_heard_at(raft, id) < SILENCE;
        /* In an answer from before the last command, any clock is behind. */
        bool agrees =
            heard && is_behind(clock, group->time) &&
            (own || raft->peers[id].match_index >= raft->applied_index);

        if (heard && ((clock == 0 && !raft_is_witness(raft, id)) ||
                      (all_decide && !is_behind(clock, group->time)))) {
            return SIM_NEVER;
        }
        highest = agrees ? MAX(highest, clock) : highest;
        members += agrees ? 1 : -heard;
        if (raft_part_votes((int)all->members[i].part)) {
            voters += agrees ? 1 : -1;
        }
    }
    return voters > 0 && members > 0 ? highest : SIM_NEVER;
}

void
service_clock_propose(ServiceGroup *group, Raft *raft, Effects *fx)
{
    ServiceCommand command = {0};
    Bytes *data;

    g_assert(group->rewinds && group->time > SERVICE_CLOCK_TOLERANCE);
    if (!service_leader_may_propose(group, raft)) {
        return;
    }
    raft_pace_wake_all(raft); /* only members that keep up can agree */
    command.time = agreed_time(group, raft);
    if (command.time == SIM_NEVER) {
        return;
    }
    data = service_log_pack(SERVICE_CLOCK, &command);
    group->rewind_term = raft->term;
    group->rewind_index =
        raft_propose(raft, RAFT_SERVICE, slice_bytes(data), fx);
    g_assert(group->rewind_index != 0);
    bytes_unref(data);
}

void
service_clock_apply(ServiceGroup *group, uint64_t index, SimTime to,
                    Effects *fx)
{
    uint64_t values[6] = {SERVICE_CLOCK, index, [5] = to};

    g_assert(group->rewinds);
    if (to >= group->time) {
        return;
    }
    for (unsigned i = 0; i < group->count; i++) {
        ServicePart *part = &group->parts[i];

        part->service->rewind(part->state, group->time, to);
        if (!part->service->steady) {
            service_sessions_rewind(part->sessions, group->time - to);
        }
    }
    group->time = to;
    effects_probe(fx, PROBE_SERVICE_COMMAND, values, 6, slice_of(NULL, 0));
}
