/* SPDX-License-Identifier: Apache-2.0 */
/* The end of a run. Long outages postpone it, and so may a WorldPart. */
#include "sim/engine/world_private.h"
#include "sim/scenario/plan_draw.h"
#include "sim/scenario/plan_point.h"

void
world_recovery_on_fault(World *world, const Fault *fault)
{
    const Scenario *scenario = world->shared->scenario;
    SimTime end = world->now + fault->duration;

    if (fault_kind_is(fault->kind, FAULT_STEERS)) {
        return;
    }
    if (scenario->faults_extend && fault->duration >= PLAN_DRAW_OUTAGE &&
        end > world->outage_end && world->recovers_from == 0) {
        SimTime more = end - MAX(world->now, world->outage_end);

        world->outage_time += more;
        world->outage_end = end;
        world_end_at(world, world->end + 2 * more);
    }
    for (const WorldPart **at = world->parts; *at != NULL; at++) {
        if ((*at)->disturbed != NULL) {
            (*at)->disturbed(world);
        }
    }
}

SimTime
world_recovery_calm(World *world, SimTime at)
{
    for (unsigned i = 0; world->calm_at == SIM_NEVER && i < world->plan->count;
         i++) {
        const Active *active = &world->actives[i];
        const Fault *fault = active->fault;
        SimTime begin = world_line_at(world, fault);

        if (begin < at && active->ended_at != at &&
            (active->watched != NULL ||
             (fault_kind_is(fault->kind, FAULT_FOR) && fault->duration > 0 &&
              (plan_point(fault) != NULL || at < begin + fault->duration)))) {
            world_end_line(world, i, at);
        }
    }
    world->calm_at = MIN(world->calm_at, at);
    return world_orders_grace(world, at) + world->outage_time -
           (MAX(world->outage_end, world->calm_at) - world->calm_at);
}

bool
world_recovery_awaits(World *world, SimTime now)
{
    for (const WorldPart **at = world->parts; *at != NULL; at++) {
        if ((*at)->lingers != NULL && (*at)->lingers(world, now)) {
            return true;
        }
    }
    return false;
}

bool
world_recovery_skips(World *world, const Event *event)
{
    SimTime now = event_at(event);
    const Fault *fault;

    if (event->kind == EVENT_END) {
        /* If the clients should have ended the run, they are the finding. */
        if (now == world->end && !world->shared->scenario->ends_with_clients) {
            (void)world_recovery_awaits(world, now);
        }
        world->over = now == world->end;
        return !world->over;
    }
    if (event->kind != EVENT_FAULT || event->line.reached_by != 0 ||
        now < world->calm_at) {
        return false;
    }
    fault = &world->plan->faults[world_line_of(world, event)];
    return fault->ordered == NULL && !fault_kind_is(fault->kind, FAULT_STEERS);
}
