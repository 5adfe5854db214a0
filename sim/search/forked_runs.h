/* SPDX-License-Identifier: Apache-2.0 */
/* Runs that are equal to the original up to some moment. From then on, network,
 * disks, nodes and clients draw other random numbers. The manual calls these
 * runs futures. The plan of a forked run is the original's with one more line,
 * a `redraw`.
 *
 * If the nodes run inline, the common part runs once, and its process forks for
 * each future. If nodes are processes, each run is a trial of its own, which
 * may continue from a snapshot. All ways give the same digest; why_futures.c
 * compares them. */
#ifndef SEEDBED_FORKED_RUNS_H
#define SEEDBED_FORKED_RUNS_H

#include "sim/search/trials.h"
#include "sim/util/pool.h"

typedef struct ForkedRun {
    unsigned base; /* index of its past in ForkedRuns.bases */
    SimTime at;    /* of the redraw, from 1; SIM_NEVER: no redraw */
    uint64_t salt; /* from 1 */
    bool begun;    /* false: the time was over before its turn */
    TrialAnswer answer;
} ForkedRun;

typedef struct ForkedRuns {
    const TrialsConfig *config;
    Trial *const *bases; /* the pasts; borrowed */
    unsigned number;     /* of the `redraw`; larger than all others */
    bool from_zero;      /* never fork, because nodes are processes */
    SimTime origin;      /* of the plans; each redraw is later */
    uint64_t limit_ns;   /* no run begins after this real time; 0: no limit */
    uint64_t runs, cpu_ns;
    Pool *pool;
    Trials *trials; /* for runs that are not forked */
    TrialsConfig trials_config;
} ForkedRuns;

/* Call it when `config` is set. The real time counts from here. */
void forked_runs_init(ForkedRuns *forks);
void forked_runs_clear(ForkedRuns *forks);
/* Runs all @count of @list, in any order, and fills in their answers, which do
 * not depend on the number of jobs. Returns false if it was stopped: then some
 * answers are missing. */
bool forked_runs_run(ForkedRuns *forks, ForkedRun *list, unsigned count);
/* Returns a trial that does the same from the start. The caller owns it. */
Trial *forked_runs_trial(const ForkedRuns *forks, const ForkedRun *run);

#endif
