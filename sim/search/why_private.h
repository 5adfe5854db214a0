/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the files of failure_odds: why.c computes the curve,
 * why_faults.c judges the faults, why_futures.c runs futures for both, and
 * why_folder.c writes the results into a folder. */
#ifndef SEEDBED_WHY_PRIVATE_H
#define SEEDBED_WHY_PRIVATE_H

#include "sim/search/forked_runs.h"
#include "sim/search/why.h"

#define ODDS_ERROR (g_quark_from_static_string("seedbed-failure-odds"))

typedef struct Odds {
    const OddsOptions *options;
    OddsResult *result;
    RunFolder *folder;
    TrialsConfig config;
    GPtrArray *bases; /* of Trial: the run, then those without a fault */
    ForkedRuns forks;
    unsigned future_count; /* wanted from each point */
    uint64_t runs_max;     /* the budget without a time limit; 0: none */
    uint64_t cpu_max_ns;   /* lowers `runs_max` if runs cost more */
    OddsProgress progress;
} Odds;

/* Asks for futures of the past @base, until @point has tried @futures. */
typedef struct OddsWish {
    unsigned base;
    OddsPoint *point;
    unsigned futures;
} OddsWish;

/* Runs the futures that @wishes lack, and counts how they end. If the budget
 * does not suffice, the last ones are left out. Returns false and sets @error
 * if it was stopped. */
bool failure_odds_measure(Odds *odds, const OddsWish *wishes, unsigned count,
                          GError **error);
/* Does the same for the points of the curve at the times @at, which it adds if
 * they are missing. */
bool failure_odds_fill(Odds *odds, const SimTime *at, unsigned count,
                       unsigned futures, GError **error);
/* Returns the point of the curve at @at, or NULL. */
OddsPoint *failure_odds_point(const Odds *odds, SimTime at);
/* Returns true if time or runs are limited. */
bool failure_odds_limited(const Odds *odds);
/* Returns the part of the budget that is used; 0 if there is no limit. */
double failure_odds_spent(const Odds *odds);
/* Returns about how many futures the rest of the budget allows. */
unsigned failure_odds_left(const Odds *odds);
/* Finds out which faults are needed. */
bool failure_odds_faults(Odds *odds, GError **error);

/* Writes the folder @path, completely or not at all. @forks gives the plans. */
bool failure_odds_write(const OddsOptions *options, const char *path,
                        const ForkedRuns *forks, const RunFolder *folder,
                        OddsResult *result, GError **error);

#endif
