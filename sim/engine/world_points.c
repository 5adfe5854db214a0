/* SPDX-License-Identifier: Apache-2.0 */
/* Lines of the plan that wait for a point. At its time, such a line only gives
 * a pattern to kernels. A kernel that reaches the point stops its threads. As
 * with orders, the fault begins one window after the record, and then the kernel
 * gets an answer. So the fault is exact, whatever the workers. */
#include <string.h>

#include "sim/engine/resolve.h"
#include "sim/engine/world_private.h"
#include "sim/linux/mailbox.h"
#include "sim/scenario/plans/plan_point.h"
#include "sim/scenario/scenario_command.h"
#include "sim/util/streams.h"

/* Answers come after the signal of a kill or a pause, which takes 1 ns. */
#define TOLD_AFTER     2u
#define RELEASED_AFTER 3u

/* Gives each host the patterns of the lines that watch it. */
static void
tell_kernels(World *world)
{
    for (NodeId id = 1; id <= world->shared->host_count; id++) {
        Carrier *carrier = world->shared->cells[id]->carrier;
        g_autoptr(GString) text = g_string_new(NULL);

        for (unsigned i = 0; i < world->plan->count; i++) {
            const Active *active = &world->actives[i];

            if (active->watched != NULL && active->watched[id]) {
                g_autofree char *pattern = plan_point_pattern(active->fault);

                g_string_append_printf(text, "%u %s\n", active->fault->number,
                                       pattern);
            }
        }
        if (text->len >= MAILBOX_POINTS_SIZE && world->error == NULL) {
            world->error = g_strdup(
                "too many faults wait for a point at once, expected at most "
                "32 KiB of points for each host");
        }
        carrier->points = text->len > 0 && text->len < MAILBOX_POINTS_SIZE
                              ? g_intern_string(text->str)
                              : NULL;
    }
}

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
    world->has_points = true;
    tell_kernels(world);
    return true;
}

/* The line that has the probe's number begins, unless another host was first. */
static void
on_point(World *world, const Record *record, uint64_t number)
{
    SimTime now = event_at(record->event);
    NodeId id = event_cell(record->event);
    SimTime at = MAX(world->point_at, now + world_lookahead(world));

    world->point_at = at;
    for (unsigned i = 0; i < world->plan->count; i++) {
        Active *active = &world->actives[i];

        if (active->watched != NULL && active->fault->number == number &&
            active->reached_by == 0) {
            active->reached_by = id;
            active->reached_at = now;
            world_strike_line(world, i, at);
        }
    }
    world_orders_answer(world, id, at + RELEASED_AFTER, MAILBOX_TIMER_POINT,
                        now);
}

void
world_points_observe(World *world, const Record *record)
{
    for (unsigned i = 0; record->fx != NULL && i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];

        if (effect->kind == EFFECT_PROBE &&
            effect->probe.id == MAILBOX_PROBE_POINT &&
            effect->probe.values[0] != 0 &&
            scenario_command_of(world->shared->scenario,
                                event_cell(record->event)) != NULL) {
            on_point(world, record, effect->probe.values[0]);
        }
    }
}

bool
world_points_unwatch(World *world, Active *active)
{
    SimTime stop = world->shared->scenario->fault_stop;

    if (active->watched == NULL) {
        return false;
    }
    g_clear_pointer(&active->watched, g_free);
    tell_kernels(world);
    return world_plan_time(world, world_line_at(world, active->fault)) >=
               stop ||
           world_plan_time(world, active->reached_at) < stop;
}

void
world_points_tell_call(World *world, Active *active, bool begins)
{
    const Fault *fault = active->fault;
    uint64_t timer =
        (uint64_t)fault->number << 8 |
        (begins ? MAILBOX_TIMER_CALL_WAITS : MAILBOX_TIMER_CALL_GOES);

    g_assert(active->reached_by != 0);
    if (fault->kind == FAULT_CALL_ERROR) {
        timer =
            (uint64_t)plan_point_error(fault) << 8 | MAILBOX_TIMER_CALL_FAILS;
    }
    active->mattered = true;
    world_orders_answer(world, active->reached_by,
                        world->now + (begins ? TOLD_AFTER : RELEASED_AFTER),
                        timer, active->reached_at);
}
