/* SPDX-License-Identifier: Apache-2.0 */
/* Starts the groups that wait for others, and the plan that waits for all
 * nodes. As with orders, the cause is a record and the effect comes one window
 * later. So the times do not depend on the workers. */
#include "sim/engine/world_private.h"

#include "sim/carriers/mailbox_words.h"
#include "sim/scenario/scenario_command.h"

static void
release(World *world, const NodeGroup *group, SimTime at)
{
    for (NodeId id = group->first; id < group->first + group->count; id++) {
        Event event =
            event_key(at + scenario_command_start(world->shared->scenario, id),
                      id, EVENT_CLASS_START, 0, 0, 0);

        event.kind = EVENT_START;
        event.ends_wait = true;
        queue_push(world->queue, &event);
    }
}

static void
release_execs(World *world, SimTime at)
{
    const Scenario *scenario = world->shared->scenario;
    const ClientGroup *group;

    for (NodeId id = scenario->node_count + 1;
         (group = scenario_client_group(scenario, id)) != NULL; id++) {
        if (group->command.exec != NULL) {
            world_orders_answer(world, id, at, MAILBOX_ORDER_EXEC, at);
        }
    }
}

/* Returns when @group starts, if its waits are over at @at. */
static SimTime
start_time(World *world, const NodeGroup *group, SimTime at)
{
    const Scenario *scenario = world->shared->scenario;
    SimTime calm = scenario_waits_calm(scenario, group);

    if (calm == SIM_NEVER) {
        return at + world_recovery_calm(world, at) +
               scenario_client_group(scenario, group->first)->after_faults;
    }
    /* The first packet of a client can meet a burst. */
    return calm > 0 || (scenario->fault_bursts && world->origin != SIM_NEVER)
               ? MAX(at, world->origin + calm)
               : at;
}

static void
observe(World *world, const Record *record)
{
    if (world->waits != NULL && waits_observe(world->waits, record)) {
        world_waits_update(world, record);
    }
}

void
world_waits_update(World *world, const Record *record)
{
    const Scenario *scenario = world->shared->scenario;
    SimTime at = event_at(record->event) + world_lookahead(world);
    bool some_wait = false;
    ScenarioWait wait;

    if (!world->all_ready && waits_blocker(world->waits, NULL, &wait) == 0 &&
        !world_is_held(world)) {
        world->all_ready = true;
        if (scenario->faults_wait) {
            world->origin = at - at % SIM_MS + SIM_MS;
            world_queue_plan(world);
        }
        release_execs(world, MAX(at, world->origin));
    }
    for (unsigned i = 0; i < scenario->host_group_count; i++) {
        const NodeGroup *group = &scenario->hosts[i];
        SimTime calm = scenario_waits_calm(scenario, group);

        if (world->waiting[i] && (calm == 0 || world->origin != SIM_NEVER) &&
            waits_blocker(world->waits, group, &wait) == 0) {
            world->waiting[i] = false;
            release(world, group, start_time(world, group, at));
        }
        some_wait |= world->waiting[i];
    }
    for (NodeId id = 1; id <= scenario->node_count; id++) {
        some_wait |= waits_is_failing(world->waits, id);
    }
    if (world->all_ready && !some_wait) {
        g_clear_pointer(&world->waits, g_free);
    }
}

void
world_waits_begin(World *world)
{
    const Scenario *scenario = world->shared->scenario;
    ScenarioWait wait;

    world->waits = waits_new(scenario);
    if (world->waits != NULL) {
        world_set_part(world, &world_waits_part, true);
    }
    world->waiting = g_new0(bool, scenario->host_group_count);
    world->origin = scenario->faults_wait ? SIM_NEVER : 0;
    for (unsigned i = 0; i < scenario->host_group_count; i++) {
        const NodeGroup *group = &scenario->hosts[i];

        world->waiting[i] = scenario_waits_at(scenario, group, 0, &wait) ||
                            scenario_waits_calm(scenario, group) > 0;
        for (NodeId id = group->first; id < group->first + group->count; id++) {
            world->shared->cells[id]->waits = world->waiting[i];
        }
    }
}

SimTime
world_line_at(const World *world, const Fault *fault)
{
    return fault->ordered != NULL       ? fault->at
           : world->origin == SIM_NEVER ? SIM_NEVER
                                        : world->origin + fault->at;
}

SimTime
world_plan_time(const World *world, SimTime at)
{
    return at - MIN(at, world->origin);
}

SimTime
world_origin(const World *world)
{
    return world->origin;
}

bool
world_all_ready(const World *world)
{
    return world->all_ready;
}

const WorldPart world_waits_part = {.rank = 40, .observe = observe};
