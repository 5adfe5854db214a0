/* SPDX-License-Identifier: Apache-2.0 */
/* One small row for each night and scenario, which outlives the night's sweeps.
 * It shows how times change over many nights, and finds their drift. */
#ifndef SEEDBED_TREND_HISTORY_H
#define SEEDBED_TREND_HISTORY_H

#include "sim/sweep/database/results.h"

#define TREND_HISTORY_FILE  "history.tsv"
#define TREND_HISTORY_TIMES 5u

/* A time that each run may measure. */
typedef struct TrendTime {
    const char *metric, *title;
} TrendTime;

extern const TrendTime trend_history_times[TREND_HISTORY_TIMES];

/* Sums over the logarithms of a time in ns. Under faults, a few runs take a
 * thousand times as long as the others, and would decide a plain mean. */
typedef struct TrendSums {
    double runs, sum, squares;
} TrendSums;

typedef struct TrendRecord {
    const char *night, *scenario, *scenario_hash, *commit; /* interned */
    uint64_t runs, violated;
    TrendSums times[TREND_HISTORY_TIMES];
    bool drifts[TREND_HISTORY_TIMES]; /* from this night on */
} TrendRecord;

struct Trend;

/* Adds the times of the runs in @results that passed to @times. On an error,
 * returns false and sets @error. */
bool trend_history_measure(Results *results,
                           TrendSums times[TREND_HISTORY_TIMES],
                           GError **error);
/* Fills Trend.history from the nights and from TREND_HISTORY_FILE, and adds the
 * alerts about drift. Updates that file if it exists. */
void trend_history_update(struct Trend *trend);
/* Returns the geometric mean of @sums in ms, or NAN. */
double trend_history_typical(TrendSums sums);
/* Appends a section with a chart of each time of each scenario to @out. */
void trend_history_page(GString *out, const struct Trend *trend);

#endif
