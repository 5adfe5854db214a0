/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the shadow time by bisection, and tries whether the head fits then. */
#include "sim/protocols/scheduler/task_checks_shadow.h"

#include "nodes/quantity.h"

SimTime
ledger_shadow_estimate(const TaskSpec *spec)
{
    if (spec->estimate > 0) {
        return MIN(spec->estimate, TASK_DURATION_MAX);
    }
    return spec->run_timeout > 0 ? spec->run_timeout : TASK_DURATION_MAX;
}

/* Returns how long the leaders' clocks have run at the time @steady. */
static SimTime
clock_time(const LedgerShadow *shadow, SimTime steady)
{
    return (SimTime)((unsigned __int128)steady *
                     (QUANTITY_ONE + shadow->drift_margin) / QUANTITY_ONE);
}

static SimTime
expected_end(const LedgerShadow *shadow, const LedgerAttempt *attempt)
{
    const LedgerTask *task = attempt->task;

    return ledger_shadow_estimate(task->spec) +
           clock_time(shadow, task->state == TASK_RUNNING ? task->began
                                                          : attempt->renewed);
}

/* Returns true if the head fits, although @spec also runs on @nodes. */
static bool
head_fits(const LedgerShadow *shadow, const TaskSpec *spec,
          const NodeSet *nodes)
{
    unsigned count = 0;

    for (NodeId id = 0; (id = node_set_next(&shadow->nodes, id)) != 0;) {
        LedgerAmount used = shadow->used[id];

        if (node_set_has(nodes, id)) {
            ledger_model_add(&used, spec, 1);
        }
        count += ledger_model_within(
            ledger_model_needs(shadow->head),
            ledger_model_less(shadow->model->workers[id].capacity, used));
    }
    return count >= task_wire_width(shadow->head);
}

/* Sets `used` to its value at @time. Stores the last expected end up to @time
 * in @before, and the first later one in @after. */
static void
look_at(LedgerShadow *shadow, SimTime time, SimTime *before, SimTime *after)
{
    *before = 0;
    *after = SIM_NEVER;
    for (NodeId id = 0; (id = node_set_next(&shadow->nodes, id)) != 0;) {
        shadow->used[id] = (LedgerAmount){{0}};
        for (const GList *at = shadow->model->workers[id].holders.head;
             at != NULL; at = at->next) {
            const LedgerAttempt *attempt = at->data;
            SimTime end = expected_end(shadow, attempt);

            if (end > time) {
                ledger_model_add(&shadow->used[id], attempt->task->spec, 1);
                *after = MIN(*after, end);
            } else {
                *before = MAX(*before, end);
            }
        }
    }
}

void
ledger_shadow_find(LedgerShadow *shadow, const LedgerModel *model,
                   const TaskSpec *head, NodeSet nodes, uint64_t drift_margin,
                   SimTime now)
{
    SimTime low = 0, high = SIM_NEVER, before, after;

    shadow->model = model;
    shadow->head = head;
    shadow->drift_margin = drift_margin;
    shadow->nodes = nodes;
    while (low < high) {
        look_at(shadow, low + (high - low) / 2, &before, &after);
        if (head_fits(shadow, head, &(NodeSet){0})) {
            high = before;
        } else {
            low = after;
        }
    }
    look_at(shadow, high, &before, &after);
    shadow->left = high - MIN(high, clock_time(shadow, now));
}

bool
ledger_shadow_delays(const LedgerShadow *shadow, const TaskSpec *spec,
                     const NodeSet *nodes)
{
    return ledger_shadow_estimate(spec) > shadow->left &&
           !head_fits(shadow, spec, nodes);
}
