/* SPDX-License-Identifier: Apache-2.0 */
/* Lines of the plan that wait for a point. At its time, such a line only gives
 * a pattern to kernels. A kernel that reaches the point stops its threads. As
 * with orders, the fault begins one window after the record, and then the
 * kernel gets an answer. So the fault is exact, whatever the workers. */
#include <string.h>

#include "sim/engine/resolve.h"
#include "sim/engine/world_private.h"
#include "sim/scenario/plan_point.h"
#include "sim/util/streams.h"

bool
world_points_watch(World *world, Active *active)
{
    const Fault *fault = active->fault;
    unsigned hosts = world->shared->host_count;
    ResolveView view = {.scenario = world->shared->scenario,
                        .host_count = hosts,
                        .leader = world_leader(world)};
    Stream stream = streams_make(world->shared->seed ^ fault->salt,
                                 "fault.point", fault->number, 0);
    g_autofree uint8_t *watched = g_new0(uint8_t, hosts + 1);

    g_assert(plan_point(fault) != NULL && active->watched == NULL);
    resolve_selector(fault->by ?: fault->nodes ?: "all", &view, &stream,
                     watched);
    if (memchr(watched, 1, hosts + 1) == NULL) {
        return false;
    }
    active->watched = g_steal_pointer(&watched);
    if (world->shared->scenario->expect.commands) {
        world_plugin.tell_points(world, active);
    }
    return true;
}

bool
world_points_unwatch(World *world, Active *active)
{
    SimTime stop = world->shared->scenario->fault_stop;

    if (active->watched == NULL) {
        return false;
    }
    g_clear_pointer(&active->watched, g_free);
    if (world->shared->scenario->expect.commands) {
        world_plugin.tell_points(world, active);
    }
    return world_plan_time(world, world_line_at(world, active->fault)) >=
               stop ||
           world_plan_time(world, active->reached_at) < stop;
}

bool
world_line(const World *world, unsigned index, WorldLine *line)
{
    const Active *active;

    if (index >= world->plan->count) {
        return false;
    }
    active = &world->actives[index];
    *line = (WorldLine){.fault = active->fault,
                        .at = world_line_at(world, active->fault),
                        .leader = active->leader,
                        .begun = active->begun,
                        .reached = active->fault->function != NULL
                                       ? active->hit != NULL
                                       : active->reached_by != 0,
                        .applied = active->applied,
                        .tested = active->mattered || active->met};
    return true;
}
