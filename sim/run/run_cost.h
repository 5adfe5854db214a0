/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the steps of each host. The counts show the progress of a run, name
 * the hosts that keep it busy, and end a storm. Real time decides only when the
 * progress is drawn, so a verdict is the same on every machine. */
#ifndef SEEDBED_RUN_COST_H
#define SEEDBED_RUN_COST_H

#include "sim/run/run.h"

/* RunResult.unknown begins with this text if a storm has ended the run. */
#define RUN_COST_EXCEEDED "far above the usual cost"
/* A run shows its progress after this real time. */
#define RUN_COST_PROGRESS_AFTER (2 * SIM_S)

#define RUN_COST_COMPILES                                                      \
    "compiling took most of the run; build the tests before you start "        \
    "Seedbed, with the same options, as in `go test -run NONE ./...`; a "      \
    "program from `go test -c` also saves linking"

typedef struct RunCost RunCost;

/* The arguments are borrowed. Free the result with g_free(). */
RunCost *run_cost_new(const RunOptions *options, const Scenario *scenario,
                      unsigned host_count);
/* Counts @record as a sample for @weight events. @successes is the number of
 * operations that have succeeded so far. Returns false if the host has used up
 * Scenario.extra_steps. */
bool run_cost_add(RunCost *cost, const Record *record, unsigned weight,
                  uint64_t successes);
/* Returns the number of system calls of all Linux programs so far. */
uint64_t run_cost_calls(const RunCost *cost);
/* Returns true if the compilers of this machine have taken most steps. */
bool run_cost_mostly_compiles(const RunCost *cost);
/* Returns "at 1.500 s of 10.000 s virtual; steps: node 1 60 %, ...". The caller
 * owns the text. */
char *run_cost_text(const RunCost *cost, SimTime now);

#endif
