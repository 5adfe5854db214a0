/* SPDX-License-Identifier: Apache-2.0 */
/* What a platform of containers does: it tells each host which others run and
 * where, and it replaces images one by one. As with orders, the cause is a
 * record and the effect comes one window later. No packet is faster. */
#include "sim/linux/containers/containers.h"

#include "sim/linux/kernel/mailbox.h"
#include "sim/scenario/scenario_command.h"
#include "sim/scenario/scenario_networks.h"

/* The time for the start of a node that gives no sign of being back. */
#define START_TIME (5 * SIM_S)

static void observe(World *world, const Record *record);

static const WorldPart part = {.rank = 70, .observe = observe};

void
world_hosts_begin(World *world)
{
    const CellWorld *shared = world->shared;

    world_set_part(world, &part, shared->scenario->containers);
    for (NodeId id = 1;
         shared->scenario->containers && id <= shared->host_count; id++) {
        Cell *cell = shared->cells[id];

        cell->carrier->hosts = cell->hosts =
            g_strnfill(shared->host_count, MAILBOX_HOST_LISTED);
        /* Tests wait longer than with Compose, so their names exist early. */
        for (NodeId other = 1; other <= shared->host_count; other++) {
            if (shared->cells[other]->waits &&
                (!shared->cells[other]->is_client ||
                 scenario_networks_owner(shared->scenario, other) != other)) {
                cell->hosts[other - 1] |= MAILBOX_HOST_DOWN;
            }
        }
    }
}

void
world_hosts_move(const World *world, Cell *cell)
{
    const Scenario *scenario = world->shared->scenario;

    if (!cell->is_client && scenario_command_of(scenario, cell->id) != NULL &&
        !scenario_addresses_at(scenario, cell->id, 0, &(ScenarioAddress){0}) &&
        !scenario_networks_lists(scenario, cell->id, SCENARIO_NETWORKS_HOST)) {
        cell->plugin_state->moves =
            cell->plugin_state->moves % MAILBOX_HOST_MOVES + 1;
    }
}

/* A host that is down has the address of its next start. */
static void
announce(World *world, const Record *record, NodeId id, bool runs)
{
    const CellWorld *shared = world->shared;

    world->plugin_state->hosts_at =
        MAX(world->plugin_state->hosts_at,
            event_at(record->event) + world_lookahead(world));
    for (NodeId to = 1; to <= shared->host_count; to++) {
        /* After the run, a visit may have taken one cell ahead. */
        Event event = event_key(
            MAX(world->plugin_state->hosts_at, shared->cells[to]->now + 1), to,
            EVENT_CLASS_WORLD, 0, world->plugin_state->hosts_count++, 2);

        event.kind = EVENT_HOST;
        event.host.id = id;
        event.host.state = MAILBOX_HOST_LISTED |
                           shared->cells[id]->plugin_state->moves |
                           (runs ? 0u : MAILBOX_HOST_DOWN);
        if (to != id && shared->scenario->containers) {
            queue_push(world->queue, &event);
        }
    }
}

bool
world_hosts_replace_next(World *world, Active *active)
{
    g_assert(active->fault->kind == FAULT_UPGRADE && active->queued != NULL);
    world_set_part(world, &part, true);
    for (NodeId id = 1; active->replaces == 0 && world->now < world->calm_at &&
                        id <= world->shared->host_count;
         id++) {
        bool queued = active->queued[id];

        active->queued[id] = false;
        if (queued &&
            world_apply_program(world, active, world->shared->cells[id])) {
            active->replaces = id;
            active->started = false;
            return true;
        }
    }
    return false;
}

/* The host of @record has started, or with @works, it is healthy or listens. */
static void
advance_upgrades(World *world, const Record *record, bool works)
{
    NodeId id = event_cell(record->event);
    bool tells = world->plugin_state->services != NULL &&
                 world->plugin_state->services[id].owed;

    for (unsigned i = 0; i < world->plan->count; i++) {
        Active *active = &world->actives[i];

        active->started |= active->replaces == id && !works;
        if (active->replaces == id && active->started && works == tells) {
            active->replaces = 0;
            world_continue_line(world, i,
                                event_at(record->event) +
                                    world_lookahead(world) +
                                    (works ? 0 : START_TIME));
        }
    }
}

/* Notes the faults that have kept @id from finding @sought. */
static void
blame_lookup(World *world, NodeId id, NodeId sought)
{
    for (unsigned i = 0; i < world->plan->count; i++) {
        Active *active = &world->actives[i];
        FaultKind kind = active->fault->kind;
        bool ends = fault_kind_is(kind, FAULT_DOWN);

        active->mattered |= active->in_force &&
                            (kind == FAULT_DNS ? active->nodes[id] != 0
                                               : ends && active->nodes[sought]);
    }
}

static void
on_probe(World *world, const Record *record, const Effect *probe)
{
    const MailboxFields *fields = mailbox_fields(probe);
    NodeId id = event_cell(record->event);

    if (probe->probe.id == MAILBOX_PROBE_EXIT && fields->exit.is_command) {
        announce(world, record, id, false);
    } else if (mailbox_is_service(probe, MAILBOX_SERVICE_BEGINS)) {
        announce(world, record, id, true);
    } else if (probe->probe.id == MAILBOX_PROBE_LOOKUP &&
               fields->lookup.result == MAILBOX_LOOKUP_FAILED &&
               fields->lookup.host <= world->shared->host_count) {
        blame_lookup(world, id, (NodeId)fields->lookup.host);
    } else if ((probe->probe.id == MAILBOX_PROBE_HEALTH &&
                fields->health.status == 0) ||
               (mailbox_is_service(probe, MAILBOX_SERVICE_PORTS) &&
                fields->service.value > 0)) {
        advance_upgrades(world, record, true);
    }
}

static void
observe(World *world, const Record *record)
{
    if (record->input != NULL && record->input->kind == INPUT_START) {
        advance_upgrades(world, record, false);
        if (scenario_command_of(world->shared->scenario,
                                event_cell(record->event)) == NULL) {
            announce(world, record, event_cell(record->event), true);
        }
    }
    for (unsigned i = 0; record->input != NULL && i < record->fx->count; i++) {
        if (record->fx->items[i].kind == EFFECT_PROBE) {
            on_probe(world, record, &record->fx->items[i]);
        }
    }
    for (unsigned i = 0; !record->plain_facts && i < record->fact_count; i++) {
        const Fact *fact = &record->facts[i];

        if (fact->kind == FACT_CRASH || fact->kind == FACT_HALT) {
            announce(world, record, fact->node, false);
        }
    }
}
