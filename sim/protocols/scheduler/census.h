/* SPDX-License-Identifier: Apache-2.0 */
/* Counts tasks, and judges nothing. A command happens at the true time at which
 * the first node applies it. seedbed-cluster(1) defines the metrics. */
#ifndef SEEDBED_CENSUS_H
#define SEEDBED_CENSUS_H

#include "nodes/scheduler/task_wire.h"
#include "sim/checks/checks.h"
#include "sim/util/histogram.h"

/* A task that has not ended. */
typedef struct CensusTask {
    uint64_t id;
    TaskSpec *spec;
    TaskState state;
    SimTime queued; /* for the first time; SIM_NEVER: not yet */
    bool started;   /* ever */
    /* The attempt that runs, unless `node` is 0. */
    NodeId node;
    unsigned attempt;
    SimTime since;
} CensusTask;

typedef struct CensusNode {
    TaskWorker *worker;     /* or NULL */
    uint64_t busy, offered; /* CPUs */
    uint64_t completed, delivered;
} CensusNode;

/* Sums of CPUs times nanoseconds. */
typedef struct CensusUse {
    unsigned __int128 busy, offered;
} CensusUse;

typedef struct Census {
    Checks *checks;
    CensusNode *nodes; /* by id; NULL: the nodes run another program */
    GTree *tasks;      /* CensusTask, by id */
    uint64_t index;    /* of the last command */
    uint64_t events[TASK_KINDS], states[TASK_STATES];
    uint64_t submitted, refused, results, delivered, useful_nodes;
    uint64_t unstarted; /* without tasks that ended before they were queued */
    bool addressed;     /* a task has a submitter */
    Histogram *waits;
    uint64_t busy, offered; /* CPUs of all nodes */
    SimTime now, last_end;
    CensusUse use, use_at_last_end; /* since the first task */
} Census;

extern const Companion census_companion;

static inline uint64_t
census_unfinished(const Census *census)
{
    return census->states[TASK_WAITING] + census->states[TASK_QUEUED] +
           census->states[TASK_ASSIGNED] + census->states[TASK_RUNNING];
}

#define CENSUS_EACH(at, census)                                                \
    for (GTreeNode *at = g_tree_node_first((census)->tasks); (at) != NULL;     \
         (at) = g_tree_node_next(at))

/* census_metrics.c */
extern const CompanionMetric census_metrics[];
extern const CompanionUnfinished census_metrics_unfinished[];
extern const CompanionTitle census_metrics_titles[];
void census_metrics_totals(const void *family, MetricsEach function,
                           void *data);
/* Returns false if no CPU was offered while there were tasks. */
bool census_metrics_utilisation(const Census *census, uint64_t *ppb);

#endif
