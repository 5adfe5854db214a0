/* SPDX-License-Identifier: Apache-2.0 */
/* With expect.back_within, the faults end first, and the run goes on until its
 * services are back. */
#include "sim/linux/containers/containers.h"
#include "sim/linux/containers/world_services.h"
#include "sim/linux/kernel/mailbox.h"
#include "sim/scenario/plan_point.h"

/* The pauses between two looks at a service grow from the first to the second
 * time. A long wait has longer ones. */
#define LOOK_SOON   (100 * SIM_MS)
#define LOOK_SELDOM (15 * SIM_S)

static void
disturbed(World *world)
{
    for (NodeId id = 1;
         world->recovers_from == 0 && id <= world->shared->scenario->node_count;
         id++) {
        WorldService *service = &world->plugin_state->services[id];

        service->owed |= service->healthy ||
                         (service->listens &&
                          !waits_is_failing_at(world->waits, id, world->now));
    }
}

/* Returns true after a fault from which a correct service need not recover.
 * Other services may depend on that one, so none is judged. */
static bool
is_excused(const World *world)
{
    for (unsigned i = 0; i < world->plan->count; i++) {
        const Active *active = &world->actives[i];
        FaultKind kind = active->fault->kind;

        if (active->applied &&
            (fault_kind_is(kind,
                           FAULT_DESTROYS | FAULT_SYNC_FAILS | FAULT_ERRNO) ||
             (active->in_force && fault_kind_is(kind, FAULT_FOR) &&
              (active->fault->duration == 0 || active->for_good)))) {
            return true;
        }
    }
    return false;
}

bool
world_recovery_is_owed(const World *world)
{
    return world->plugin_state->services != NULL && !is_excused(world) &&
           !plan_point_has_requests(world->plan);
}

static bool
is_away(const WorldService *service)
{
    return service->owed && !service->finished && !service->back;
}

static bool
any_away(const World *world)
{
    for (NodeId id = 1; id <= world->shared->scenario->node_count; id++) {
        if (is_away(&world->plugin_state->services[id])) {
            return !is_excused(world);
        }
    }
    return false;
}

static void
begin(World *world, SimTime at)
{
    const Scenario *scenario = world->shared->scenario;
    SimTime time = scenario->expect.back_within +
                   world_recovery_calm(world, at) +
                   (world->origin != SIM_NEVER ? world->origin : 0);

    g_assert(world->recovers_from == 0 && at > 0);
    world->recovers_from = at;
    world_end_at(world, at + time);
    for (SimTime gone = SIM_US; gone < time;
         gone += CLAMP(gone / 2, LOOK_SOON, MAX(LOOK_SELDOM, time / 100))) {
        for (NodeId id = 1; id <= scenario->node_count; id++) {
            if (is_away(&world->plugin_state->services[id])) {
                world_orders_answer(world, id, at + gone, MAILBOX_ORDER_LOOK,
                                    at + gone);
            }
        }
    }
}

static bool
lingers(World *world, SimTime now)
{
    if (!any_away(world)) {
        return false;
    }
    if (world->recovers_from == 0 && !world->over) {
        begin(world, now + world_lookahead(world));
    }
    return true;
}

/* Returns true if node @id starts after a node that is away. */
static bool
lacks_dependency(const World *world, NodeId id)
{
    const Scenario *scenario = world->shared->scenario;
    const NodeGroup *own =
        node_group_of(scenario->hosts, scenario->host_group_count, id);
    ScenarioWait wait;
    bool lacks = false;

    for (unsigned i = 0; scenario_waits_at(scenario, own, i, &wait); i++) {
        for (unsigned k = 0; k < wait.group->count; k++) {
            lacks |=
                is_away(&world->plugin_state->services[wait.group->first + k]);
        }
    }
    return lacks;
}

bool
world_recovery_missed(const World *world, NodeId id)
{
    g_assert(id >= 1 && id <= world->shared->scenario->node_count);
    return world->over && world->recovers_from != 0 &&
           is_away(&world->plugin_state->services[id]) && !is_excused(world) &&
           !lacks_dependency(world, id);
}

static void
observe(World *world, const Record *record)
{
    WorldService *service =
        &world->plugin_state->services[event_cell(record->event)];
    SimTime now = event_at(record->event);
    bool counts =
        world->recovers_from != 0 && now > world->recovers_from && !world->over;
    bool was_away = is_away(service);

    for (unsigned i = 0; record->input != NULL && i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];
        const MailboxFields *fields = mailbox_fields(effect);

        if (effect->kind != EFFECT_PROBE) {
            continue;
        }
        if (effect->probe.id == MAILBOX_PROBE_HEALTH &&
            fields->health.status == 0) {
            service->healthy = true;
            service->back |= counts;
        } else if (mailbox_is_service(effect, MAILBOX_SERVICE_PORTS)) {
            service->listens = fields->service.value > 0;
        } else if (mailbox_is_service(effect, MAILBOX_SERVICE_LISTENS)) {
            service->back |= counts;
        } else if (mailbox_is_success(effect)) {
            service->finished = fields->exit.end == MAILBOX_END_STAYS;
        }
    }
    if (world->recovers_from != 0 && was_away && !is_away(service) &&
        !any_away(world) && now + world_lookahead(world) < world->end) {
        world_end_at(world, now + world_lookahead(world));
    }
}

void
world_services_begin(World *world)
{
    static const WorldPart part = {.rank = 60,
                                   .observe = observe,
                                   .lingers = lingers,
                                   .disturbed = disturbed};

    if (world->shared->scenario->expect.back_within > 0) {
        world->plugin_state->services =
            g_new0(WorldService, world->shared->host_count + 1);
        world_set_part(world, &part, true);
    }
}
