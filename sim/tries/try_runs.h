/* SPDX-License-Identifier: Apache-2.0 */
/* Carries out the runs of tries. They share their past with the run without
 * faults, the baseline. On an error, these functions set @error to one line. */
#ifndef SEEDBED_TRY_RUNS_H
#define SEEDBED_TRY_RUNS_H

#include "sim/run/run.h"
#include "sim/tries/try_look.h"

typedef struct TryRuns {
    RunOptions options;
    Scenario *scenario;
    int cache; /* a file in memory with the looks of all processes */
    RunResult baseline;
    JsonNode *seen;            /* the look at the baseline */
    char **restless, *routine; /* as in TryStates */
    GArray *requests;          /* of TryRequest */
    GArray *tries;             /* of Try */
    SimTime base;              /* the earliest TryMoment.before */
    RunResult result;          /* of the latest run */
} TryRuns;

/* Runs the baseline of @run->scenario_given, for @jobs processes. Returns NULL
 * on an error, and then sets *@status to an exit code. */
TryRuns *try_runs_new(const RunOptions *run, unsigned jobs, int *status,
                      GError **error);
void try_runs_free(TryRuns *runs);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(TryRuns, try_runs_free)

/* These return a look that the caller owns, or NULL. The first is at the run
 * with the fault, which lasts for @duration. The second is at the run without
 * it, with the tests held from @at on. */
JsonNode *try_runs_with(TryRuns *runs, const Try *try, TryDepth depth,
                        SimTime duration, GError **error);
JsonNode *try_runs_without(TryRuns *runs, const Try *try, TryDepth depth,
                           SimTime at, GError **error);
/* Returns the plan of @try as text, which the caller owns. */
char *try_runs_plan(const TryRuns *runs, const Try *try, SimTime duration);
/* Makes the run folder @out. @root is a finding, or NULL for the failure of the
 * baseline that has the signature @kind. Unless it @hurries, a run from the
 * beginning shows whether the finding repeats. If not, @root gets the member
 * TRIES_UNREPEATED. */
bool try_runs_keep(TryRuns *runs, const char *kind, JsonNode *root,
                   const char *out, bool hurries, GError **error);

#endif
