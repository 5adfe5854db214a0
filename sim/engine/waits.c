/* SPDX-License-Identifier: Apache-2.0 */
/* The world and the checks each have their own copy. */
#include "sim/engine/waits.h"

#include "sim/carriers/mailbox_words.h"
#include "sim/engine/tcp.h"
#include "sim/scenario/scenario_command.h"
#include "sim/scenario/shared_start.h"

/* Nobody waits longer for an optional node that restarts again and again. */
#define LOOP_TIME (45 * SIM_S)

/* The starts of an optional node. */
typedef struct Starts {
    SimTime first, began; /* began is SIM_NEVER while the command is down */
    SimTime enough;       /* a longer life is a success; 0: not failing */
    bool listens, unhealthy, given_up;
    NodeId partner; /* leads to party_of() */
} Starts;

struct Waits {
    const Scenario *scenario;
    bool setup_complete; /* so all nodes count as ready for the plan */
    uint8_t stages[NODE_ID_SIMULATED_MAX +
                   1]; /* by host: a bit for each ScenarioStage */
    bool disturbed;    /* a fault has begun */
    SimTime now;
    Starts starts[]; /* by node */
};

bool
waits_is_failing_at(const Waits *waits, NodeId id, SimTime now)
{
    return waits != NULL && id <= waits->scenario->node_count &&
           now - MIN(waits->starts[id].began, now) < waits->starts[id].enough;
}

bool
waits_is_failing(const Waits *waits, NodeId id)
{
    return waits != NULL && waits_is_failing_at(waits, id, waits->now);
}

bool
waits_goes_without(const Waits *waits, NodeId id)
{
    return waits_is_failing(waits, id) ||
           (waits != NULL && id <= waits->scenario->node_count &&
            waits->starts[id].unhealthy);
}

/* Hosts that have exchanged data, also through others, have one party. That of
 * needed hosts is 0. */
static NodeId
party_of(const Waits *waits, NodeId id)
{
    NodeId next =
        id <= waits->scenario->node_count ? waits->starts[id].partner : 0;

    g_assert(next <= id);
    return next == id ? id : party_of(waits, next);
}

bool
waits_is_needed(const Waits *waits, NodeId id)
{
    return party_of(waits, id) == 0;
}

const NodeGroup *
waits_held_by(const Waits *waits, NodeId id)
{
    const Scenario *scenario = waits->scenario;
    ScenarioWait wait;
    NodeId other =
        waits->stages[id] == 0 && scenario_waits_is_optional(scenario, id)
            ? waits_blocker(
                  waits,
                  node_group_of(scenario->hosts, scenario->group_count, id),
                  &wait)
            : 0;

    return other != 0 && !wait.group->clients &&
                   (waits->starts[other].given_up ||
                    waits_held_by(waits, other))
               ? wait.group
               : NULL;
}

/* If nothing tells when the start of a node is over, it lasts a second. */
static bool
is_starting(const Waits *waits, NodeId id)
{
    const ScenarioCommand *command = scenario_command_of(waits->scenario, id);

    return !waits->disturbed && !waits->starts[id].given_up &&
           (waits->stages[id] &
            (1u << SCENARIO_STAGE_READY | 1u << SCENARIO_STAGE_SETTLED)) == 0 &&
           (command->job || scenario_command_gets_ready(command) ||
            scenario_waits_settles(waits->scenario, command) ||
            waits->now < waits->starts[id].first + SIM_S);
}

/* Takes a probe of the optional node @id. Returns true if the waits for the
 * node end with it. */
static bool
follow_starts(Waits *waits, NodeId id, const Effect *probe)
{
    const MailboxFields *fields = mailbox_fields(probe);
    Starts *starts = &waits->starts[id];
    bool gives_up = false;

    starts->enough = waits_is_failing(waits, id) ? starts->enough : 0;
    if (mailbox_is_service(probe, MAILBOX_SERVICE_BEGINS)) {
        starts->began = waits->now;
        starts->first = starts->first ?: waits->now + 1;
    } else if (mailbox_is_service(probe, MAILBOX_SERVICE_PORTS)) {
        starts->listens = fields->service.value > 0;
    } else if (probe->probe.id == PROBE_READY ||
               (starts->listens &&
                mailbox_is_service(probe, MAILBOX_SERVICE_SETTLED))) {
        starts->enough = 0;
        starts->unhealthy = false;
    } else if (probe->probe.id == MAILBOX_PROBE_HEALTH) {
        gives_up = fields->health.status != 0 && fields->health.is_last &&
                   is_starting(waits, id);
    } else if (probe->probe.id == MAILBOX_PROBE_EXIT &&
               fields->exit.is_command) {
        bool stays = fields->exit.end == MAILBOX_END_STAYS;
        SimTime life = waits->now - MIN(starts->began, waits->now);

        if (fields->exit.status == 0) {
            starts->enough = 0;
        } else if (is_starting(waits, id)) {
            starts->enough = stays ? SIM_NEVER : 2 * life + SIM_S;
        }
        gives_up = is_starting(waits, id) &&
                   (stays || waits->now > starts->first + LOOP_TIME);
        starts->began = SIM_NEVER;
    }
    starts->unhealthy |=
        gives_up &&
        scenario_command_gets_ready(scenario_command_of(waits->scenario, id));
    starts->given_up |= gives_up;
    return gives_up;
}

bool
waits_observe(Waits *waits, const Record *record)
{
    uint8_t *stages = &waits->stages[event_cell(record->event)];
    uint8_t before = *stages;
    const ScenarioGroup *group =
        scenario_node_group(waits->scenario, event_cell(record->event));
    bool gives_up = false;

    waits->now = event_at(record->event);
    for (unsigned i = 0; i < record->fact_count; i++) {
        const Fact *fact = &record->facts[i];

        waits->disturbed |=
            fact->kind == FACT_FAULT && fact->fault_kind != FAULT_REDRAW;
        if (fact->kind == FACT_SEND && fact->value == CHUNK_DATA) {
            NodeId one = party_of(waits, fact->node);
            NodeId other = party_of(waits, link_peer(fact->link));

            waits->starts[MAX(one, other)].partner = MIN(one, other);
        }
    }
    if (record->input == NULL) {
        return false;
    }
    if (group == NULL || group->command.post_start.command == NULL) {
        *stages |= 1u << SCENARIO_STAGE_STARTED;
    }
    for (unsigned i = 0; i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];

        if (effect->kind != EFFECT_PROBE) {
            continue;
        }
        if (group != NULL && group->optional && group->command.text != NULL) {
            gives_up |= follow_starts(waits, event_cell(record->event), effect);
        }
        if (effect->probe.id == PROBE_READY) {
            *stages |= 1u << SCENARIO_STAGE_READY;
        } else if (mailbox_is_service(effect, MAILBOX_SERVICE_POST_START)) {
            *stages |= 1u << SCENARIO_STAGE_STARTED;
        } else if (mailbox_is_service(effect, MAILBOX_SERVICE_SETTLED)) {
            *stages |= 1u << SCENARIO_STAGE_SETTLED;
        } else if (effect->probe.id == MAILBOX_PROBE_TEMPLATE) {
            waits->setup_complete |=
                mailbox_fields(effect)->template.news == MAILBOX_TEMPLATE_SETUP;
        } else if (effect->probe.id == MAILBOX_PROBE_EXIT &&
                   mailbox_fields(effect)->exit.is_command != 0 &&
                   mailbox_fields(effect)->exit.end != MAILBOX_END_STOPPED) {
            /* The first process has ended by itself. */
            *stages |=
                1u << SCENARIO_STAGE_STARTED | 1u << SCENARIO_STAGE_EXITED;
            if (mailbox_is_success(effect)) {
                *stages |= 1u << SCENARIO_STAGE_ENDED;
            }
            if (mailbox_fields(effect)->exit.end == MAILBOX_END_STAYS) {
                *stages |= 1u << SCENARIO_STAGE_SETTLED;
            }
        }
    }
    return *stages != before || gives_up;
}

NodeId
waits_blocker(const Waits *waits, const NodeGroup *waiter, ScenarioWait *wait)
{
    if (waiter == NULL && waits->setup_complete) {
        return 0;
    }
    for (unsigned i = 0; scenario_waits_at(waits->scenario, waiter, i, wait);
         i++) {
        const NodeGroup *group = wait->group;

        for (NodeId id = group->first; id < group->first + group->count; id++) {
            if ((waits->stages[id] >> wait->stage & 1) == 0 &&
                (group->clients || !wait->or_failed ||
                 !(waits->starts[id].given_up || waits_held_by(waits, id)))) {
                return id;
            }
        }
    }
    return 0;
}

Waits *
waits_new(const Scenario *scenario)
{
    bool any = scenario->faults_wait || scenario_waits_for_all(scenario) ||
               scenario->shared_until == SHARED_START_READY ||
               scenario_waits_calm(scenario, NULL) > 0;
    ScenarioWait wait;
    Waits *waits;

    for (unsigned i = 0; i < scenario->host_group_count; i++) {
        any |= scenario_waits_at(scenario, &scenario->hosts[i], 0, &wait) ||
               scenario_waits_is_optional(scenario, scenario->hosts[i].first);
    }
    if (!any) {
        return NULL;
    }
    waits =
        g_malloc0(sizeof *waits + (scenario->node_count + 1) * sizeof(Starts));
    waits->scenario = scenario;
    for (NodeId id = 1; id <= scenario->node_count; id++) {
        waits->starts[id].partner =
            scenario_waits_is_optional(scenario, id) ? id : 0;
    }
    return waits;
}
