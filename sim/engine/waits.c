/* SPDX-License-Identifier: Apache-2.0 */
/* The world and the checks each have their own copy. */
#include "sim/engine/waits.h"

#include "sim/linux/mailbox.h"
#include "sim/scenario/shared_start.h"

struct Waits {
    const Scenario *scenario;
    bool setup_complete; /* so all nodes count as ready for the plan */
    uint8_t stages[NODE_ID_MAX + 1]; /* by host: a bit for each ScenarioStage */
};

bool
waits_observe(Waits *waits, const Record *record)
{
    uint8_t *stages = &waits->stages[event_cell(record->event)];
    uint8_t before = *stages;
    const ScenarioGroup *group =
        scenario_node_group(waits->scenario, event_cell(record->event));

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
            *stages |= mailbox_is_success(effect) << SCENARIO_STAGE_ENDED;
            *stages |= (mailbox_fields(effect)->exit.end == MAILBOX_END_STAYS)
                       << SCENARIO_STAGE_SETTLED;
        }
    }
    return *stages != before;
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
            if ((waits->stages[id] >> wait->stage & 1) == 0) {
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
        any |= scenario_waits_at(scenario, &scenario->hosts[i], 0, &wait);
    }
    if (!any) {
        return NULL;
    }
    waits = g_new0(Waits, 1);
    waits->scenario = scenario;
    return waits;
}
