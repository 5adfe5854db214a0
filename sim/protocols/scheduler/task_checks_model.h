/* SPDX-License-Identifier: Apache-2.0 */
/* A model of the scheduler's state. It reads only requests and their times, and
 * works out the event that each must cause. Times are steady, unless a comment
 * says otherwise. */
#ifndef SEEDBED_TASK_CHECKS_MODEL_H
#define SEEDBED_TASK_CHECKS_MODEL_H

#include "nodes/node_set.h"
#include "nodes/scheduler/task_wire.h"

enum { LEDGER_CPUS, LEDGER_MEMORY, LEDGER_GPUS, LEDGER_SLOTS, LEDGER_KINDS };

typedef struct LedgerAmount {
    uint64_t of[LEDGER_KINDS];
} LedgerAmount;

typedef struct LedgerTask LedgerTask;

typedef struct LedgerAttempt {
    LedgerTask *task;
    uint64_t token, life;
    unsigned number, rank;
    NodeId node;
    TaskCause cause;
    int exit;
    bool reported, late;
    bool failed;                          /* it has used up a retry */
    const struct LedgerAttempt *previous; /* of its task, or NULL */
    struct LedgerAttempt *next; /* the part with the next rank, or NULL */
    SimTime started, renewed;
    SimTime ended; /* wall */
    SimTime stamp; /* the executor's clock */
} LedgerAttempt;

struct LedgerTask {
    uint64_t id, recurring, order, result;
    const TaskSpec *spec;
    NodeId submitter;
    TaskState state;
    unsigned failures, parents_left;
    uint64_t backlog; /* of a cron: its tasks that are waiting or queued */
    bool recurs, blocked, forgotten;
    bool shortened; /* it has lost the room of Spec.long_output */
    SimTime lease, backoff, not_before, ready, queued, began;
    SimTime fire;         /* wall */
    LedgerAttempt *parts; /* the rank 0 of its last attempt, or NULL */
    LedgerAttempt *last;  /* the part that has ended that attempt, or `parts` */
    GSList *children;
};

typedef struct LedgerWorker {
    TaskMode mode;
    bool cordoned;
    const char *tags;
    LedgerAmount capacity, used;
    GQueue attempts; /* that have not ended */
    GQueue holders;  /* parts in `used`: their whole attempt has not ended */
    GQueue results;  /* LedgerTask: not delivered */
    GQueue outcomes; /* LedgerTask: completed or failed there, with an exit */
    uint64_t delivered;
} LedgerWorker;

typedef struct LedgerModel {
    const TaskRules *rules;
    GPtrArray *tasks, *attempts; /* by id and by token; [0] is NULL */
    LedgerWorker workers[NODE_SET_MAX + 1];
    GHashTable *keys[2]; /* the unique keys in use; [1] of recurring tasks */
    GTree *ended[2];     /* tasks that may be forgotten; [1] has dead letters */
    uint64_t counts[TASK_STATES], order;
    uint64_t cron_backlog; /* the sum of LedgerTask.backlog */
    /* About the last command. */
    SimTime steady, wall;
    TaskEvent event;    /* without `used` and `counts` */
    bool refused;       /* only for submit and cancel */
    const char *check;  /* the one that another outcome would violate */
    GPtrArray *touched; /* the tasks whose deadline or state may be new */
    GPtrArray *
        changed; /* the parts that it has assigned, started, renewed or ended */
} LedgerModel;

void ledger_model_init(LedgerModel *model);
void ledger_model_clear(LedgerModel *model);
/* The model keeps pointers to the spec, rules and worker of @request. */
void ledger_model_apply(LedgerModel *model, const TaskRequest *request,
                        SimTime steady, SimTime wall);

/* Returns NULL if the task does not exist or is forgotten. */
LedgerTask *ledger_model_task(const LedgerModel *model, uint64_t id);
/* Returns when TASK_DUE changes @task, or SIM_NEVER. */
SimTime ledger_model_deadline(const LedgerModel *model, const LedgerTask *task);
/* Returns true if that is a time of the wall clock. */
bool ledger_model_by_wall(const LedgerTask *task);
/* Returns true if @worker could run @spec when it is idle and open. */
bool ledger_model_qualifies(const LedgerWorker *worker, const TaskSpec *spec);
/* Returns true if @worker could run @spec when it is idle. */
bool ledger_model_suits(const LedgerWorker *worker, const TaskSpec *spec);

/* task_checks_submit.c: these return the new task, or NULL. */
LedgerTask *ledger_submit(LedgerModel *model, const TaskSpec *spec);
LedgerTask *ledger_submit_fire(LedgerModel *model, LedgerTask *source);
/* The wall time is set back to @to. */
void ledger_submit_rewind(LedgerModel *model, SimTime to);
/* Counts the parents of @task that have not ended, and judges the others. */
void ledger_submit_parents(const LedgerModel *model, LedgerTask *task);
bool ledger_submit_is_full(const LedgerModel *model);
/* Adds @task to the backlog of its cron if it belongs there, or takes it away.
 * @sign is 1 or -1. */
void ledger_submit_count(LedgerModel *model, const LedgerTask *task, int sign);
/* Returns true if @task is a cron that has had its share of the queue. */
bool ledger_submit_is_held(const LedgerModel *model, const LedgerTask *task);

static inline LedgerAmount
ledger_model_needs(const TaskSpec *spec)
{
    return (LedgerAmount){{spec->cpus, spec->memory, spec->gpus, 1}};
}

static inline LedgerAmount
ledger_model_amount(const TaskResources *all)
{
    return all != NULL
               ? (LedgerAmount){{all->cpus, all->memory, all->gpus, all->slots}}
               : (LedgerAmount){{0}};
}

/* @sign is 1 or -1. */
static inline void
ledger_model_add(LedgerAmount *sum, const TaskSpec *spec, int sign)
{
    for (unsigned i = 0; i < LEDGER_KINDS; i++) {
        sum->of[i] += (uint64_t)sign * ledger_model_needs(spec).of[i];
    }
}

/* No part of the result is below 0. */
static inline LedgerAmount
ledger_model_less(LedgerAmount all, LedgerAmount used)
{
    for (unsigned i = 0; i < LEDGER_KINDS; i++) {
        all.of[i] -= MIN(all.of[i], used.of[i]);
    }
    return all;
}

static inline bool
ledger_model_within(LedgerAmount needs, LedgerAmount room)
{
    for (unsigned i = 0; i < LEDGER_KINDS; i++) {
        if (needs.of[i] > room.of[i]) {
            return false;
        }
    }
    return true;
}

static inline LedgerAmount
ledger_model_room(const LedgerWorker *worker)
{
    return ledger_model_less(worker->capacity, worker->used);
}

#endif
