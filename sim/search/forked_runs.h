/* SPDX-License-Identifier: Apache-2.0 */
/* Runs that are equal to the original up to some moment. From then on, network,
 * disks, nodes and clients draw other random numbers. The manual calls these
 * runs futures. The plan of a forked run is the original's with one more line,
 * a `redraw`.
 *
 * If the nodes run inline, the common part runs once, and its process forks for
 * each future. If nodes are processes, each run begins at the start. Both ways
 * give the same digest; why.c compares them. */
#ifndef SEEDBED_FORKED_RUNS_H
#define SEEDBED_FORKED_RUNS_H

#include "sim/search/trials.h"
#include "sim/util/pool.h"

typedef struct ForkedRun {
    unsigned base; /* index of its past in ForkedRuns.bases */
    SimTime at;    /* of the redraw, from 1; SIM_NEVER: no redraw */
    uint64_t salt; /* from 1 */
    TrialAnswer answer;
} ForkedRun;

typedef struct ForkedRuns {
    const TrialsConfig *config;
    Trial *const *bases; /* the pasts; borrowed */
    unsigned number;     /* of the `redraw`; larger than all others */
    bool from_zero;      /* never fork, because nodes are processes */
    Pool *pool;
    uint64_t runs, cpu_ns;
} ForkedRuns;

/* Runs all @count of @list, in any order, and fills in their answers, which do
 * not depend on the number of jobs. Returns false if it was stopped: then some
 * answers are missing. */
bool forked_runs_run(ForkedRuns *forks, ForkedRun *list, unsigned count);
/* Returns a trial that does the same from the start. The caller owns it. */
Trial *forked_runs_trial(const ForkedRuns *forks, const ForkedRun *run);

#endif
