/* SPDX-License-Identifier: Apache-2.0 */
/* Sorts the tasks of a model, and says which one the leader handles next. */
#ifndef SEEDBED_TASK_CHECKS_QUEUE_H
#define SEEDBED_TASK_CHECKS_QUEUE_H

#include "sim/protocols/scheduler/task_checks_model.h"

typedef struct LedgerQueue LedgerQueue;

typedef struct LedgerChoice {
    uint64_t task; /* 0: none can be placed */
    NodeSet nodes;
    NodeSet reserved; /* for earlier tasks */
    uint64_t head;    /* has no room, and may hold back later tasks; or 0 */
} LedgerChoice;

/* Borrows @model. */
LedgerQueue *ledger_queue_new(const LedgerModel *model, unsigned node_count);
void ledger_queue_free(LedgerQueue *queue);
/* Call it after the model has applied a request with @verb. */
void ledger_queue_update(LedgerQueue *queue, TaskVerb verb);

/* Returns a task whose deadline has come, or NULL. */
const LedgerTask *ledger_queue_due(const LedgerQueue *queue, SimTime steady,
                                   SimTime wall);
/* Returns the next placement. Takes O(nodes + log tasks) steps for each
 * combination of CPUs, GPUs and constraints in the queue. */
LedgerChoice ledger_queue_choose(LedgerQueue *queue, TaskPolicy policy,
                                 uint64_t drift_margin, SimTime steady);
/* Returns the choice of an earlier release, which may place a task again on a
 * node that has never started it. */
LedgerChoice ledger_queue_choose_as_before(LedgerQueue *queue,
                                           TaskPolicy policy,
                                           uint64_t drift_margin,
                                           SimTime steady);
/* Treats @choice as carried out, until ledger_queue_undo(). */
void ledger_queue_take(LedgerQueue *queue, LedgerChoice choice);
void ledger_queue_undo(LedgerQueue *queue);

#endif
