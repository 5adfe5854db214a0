/* SPDX-License-Identifier: Apache-2.0 */
/* A line at time 0 takes effect before the nodes start, so it changes nothing
 * else. */
#include "sim/search/clock_lines.h"

static unsigned wrong_clocks(const Scenario *scenario);

bool
clock_lines_needed(const Scenario *scenario)
{
    return wrong_clocks(scenario) > 0;
}

/* Counts offset and drift of each node. */
static unsigned
wrong_clocks(const Scenario *scenario)
{
    unsigned count = 0;

    for (unsigned i = 0; i < scenario->group_count; i++) {
        const ScenarioGroup *group = &scenario->groups[i];

        count +=
            group->clock_offset_max > SCENARIO_CLOCK_SKEW ? group->count : 0;
        count += group->clock_drift_ppb_max > 0 ? group->count : 0;
    }
    return count;
}

void
clock_lines_make_exact(Scenario *scenario)
{
    for (unsigned i = 0; i < scenario->group_count; i++) {
        scenario->groups[i].clock_offset_max = 0;
        scenario->groups[i].clock_drift_ppb_max = 0;
    }
}

void
clock_lines_add(Scenario *scenario, uint64_t seed, NodeId without,
                unsigned number)
{
    for (NodeId node = 1; node <= scenario->node_count; node++) {
        ScenarioClock clock = scenario_clock(scenario, seed, node);
        g_autofree char *name = g_strdup_printf("n%u", node);
        Fault step = {.number = number++,
                      .kind = FAULT_CLOCK_STEP,
                      .nodes = name,
                      .amount = (int64_t)clock.offset};
        Fault drift = {.number = number++,
                       .kind = FAULT_CLOCK_DRIFT,
                       .nodes = name,
                       .amount = clock.drift_ppb};

        if (node != without && step.amount != 0) {
            plan_add(scenario->timed, &step);
        }
        if (node != without && drift.amount != 0) {
            plan_add(scenario->timed, &drift);
        }
    }
    plan_sort(scenario->timed);
    clock_lines_make_exact(scenario);
}

unsigned
clock_lines_count(const Scenario *scenario)
{
    unsigned count = wrong_clocks(scenario);

    for (unsigned i = 0; i < scenario->timed->count; i++) {
        count += clock_lines_has(&scenario->timed->faults[i]);
    }
    return count;
}

bool
clock_lines_has(const Fault *fault)
{
    return fault->at == 0 && fault->duration == 0 &&
           (fault->kind == FAULT_CLOCK_STEP ||
            fault->kind == FAULT_CLOCK_DRIFT);
}
