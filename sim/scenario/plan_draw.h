/* SPDX-License-Identifier: Apache-2.0 */
/* Draws single faults during a run with faults.guided or faults.bursts.
 * scenario_plan() draws the plan with which such a run begins. */
#ifndef SEEDBED_PLAN_DRAW_H
#define SEEDBED_PLAN_DRAW_H

#include "sim/scenario/scenario.h"

/* The --set that `sweep --guided` stands for. Half of the seeds stay blind,
 * because many faults hide the bugs that need a working cluster. */
#define PLAN_DRAW_GUIDED_SET "faults.guided={choose: [true, false]}"

/* A fault that lasts at least this long is an outage. */
#define PLAN_DRAW_OUTAGE (30 * SIM_S)

static inline bool
plan_draw_is_outage(const FaultRate *rate)
{
    return rate->duration_min >= PLAN_DRAW_OUTAGE;
}

/* Returns true if the run draws its random faults in bursts. */
static inline bool
plan_draw_in_bursts(const Scenario *scenario)
{
    return scenario->fault_bursts && scenario->client_group_count > 0 &&
           scenario->rate_count > 0;
}

/* Returns how many faults of @rate a guided run may add. */
unsigned plan_draw_aimed_max(const Scenario *scenario, const FaultRate *rate);
/* Draws a fault of @rate that begins at @fault->at, from the random number
 * @key. Returns false if budget or overlap forbid it beside the lines of @plan.
 * In both cases the caller frees @fault->nodes. The other texts are borrowed
 * from @rate. */
bool plan_draw_one(const Scenario *scenario, const Plan *plan,
                   const FaultRate *rate, uint64_t key, Fault *fault);
/* Returns true if the selector @nodes may choose @id: alone, or with others if
 * @many. */
bool plan_draw_may_choose(const Scenario *scenario, const char *nodes,
                          NodeId id, bool many);

#endif
