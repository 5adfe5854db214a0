/* SPDX-License-Identifier: Apache-2.0 */
/* The promise of EASY backfilling: if all tasks end as expected, a backfilled
 * one does not delay the head of the queue. */
#ifndef SEEDBED_TASK_CHECKS_SHADOW_H
#define SEEDBED_TASK_CHECKS_SHADOW_H

#include "sim/protocols/scheduler/task_checks_model.h"

/* The cluster at the earliest time at which the head is expected to fit. */
typedef struct LedgerShadow {
    const LedgerModel *model;
    const TaskSpec *head;
    uint64_t drift_margin;
    NodeSet nodes; /* the suitable ones for the head */
    SimTime left;  /* until that time; 0 if it has passed */
    LedgerAmount used[NODE_SET_MAX + 1];
} LedgerShadow;

/* Returns how long a task with @spec is expected to run. */
SimTime ledger_shadow_estimate(const TaskSpec *spec);
/* Fills @shadow, which borrows @model and @head. */
void ledger_shadow_find(LedgerShadow *shadow, const LedgerModel *model,
                        const TaskSpec *head, NodeSet nodes,
                        uint64_t drift_margin, SimTime now);
/* Returns true if the head starts later when @spec starts on @nodes now. */
bool ledger_shadow_delays(const LedgerShadow *shadow, const TaskSpec *spec,
                          const NodeSet *nodes);

#endif
