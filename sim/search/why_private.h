/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the files of failure_odds: why.c computes the curve,
 * why_faults.c judges the faults, and why_folder.c writes the
 * results into a folder. */
#ifndef SEEDBED_WHY_PRIVATE_H
#define SEEDBED_WHY_PRIVATE_H

#include "sim/search/forked_runs.h"
#include "sim/search/why.h"

typedef struct Odds {
    const OddsOptions *options;
    OddsResult *result;
    RunFolder *folder;
    TrialsConfig config;
    GPtrArray *bases; /* of Trial: the run, then those without a fault */
    ForkedRuns forks;
    unsigned future_count;
    OddsProgress progress;
} Odds;

/* Runs futures of past @base from each of the points @at, and counts how they
 * end. Returns false and sets @error if it was stopped. */
bool failure_odds_measure(Odds *odds, unsigned base, const SimTime *at,
                          unsigned count, OddsPoint *points, GError **error);
/* Returns the point of the curve at @at, or NULL. */
const OddsPoint *failure_odds_point(const Odds *odds, SimTime at);
/* Finds out which faults are needed. */
bool failure_odds_faults(Odds *odds, GError **error);

/* Writes the folder @path, completely or not at all. @forks gives the plans. */
bool failure_odds_write(const OddsOptions *options, const char *path,
                        const ForkedRuns *forks, const RunFolder *folder,
                        OddsResult *result, GError **error);

#endif
