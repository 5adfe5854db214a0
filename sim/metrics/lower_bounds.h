/* SPDX-License-Identifier: Apache-2.0 */
/* Says when a metric may be too low, because something that it measures had not
 * ended. Covers the metrics of every run, those of companions
 * (CompanionUnfinished), and those of load{} in scripts. */
#ifndef SEEDBED_LOWER_BOUNDS_H
#define SEEDBED_LOWER_BOUNDS_H

#include "sim/metrics/metrics.h"

/* If a load{} is cut off while all its users are busy, the operations that
 * waited for a user are missing. Two metrics with its prefix then have how long
 * they may have waited, and whether that would be a time-out. */
#define LOWER_BOUNDS_CUT      "cut_ns"
#define LOWER_BOUNDS_CUT_LATE "cut_late"

/* A case applies if the metric `count` is more than `percent` % of the sum of
 * itself and the metric `rest`. Most cases have 0 %. A missing metric is 0. */
typedef struct LowerBound {
    char count[METRICS_NAME_SIZE], rest[METRICS_NAME_SIZE];
    unsigned percent;
    const char *reason; /* static */
} LowerBound;

/* Returns the metric @name of @run, or 0 if it is missing. */
typedef uint64_t (*LowerBoundsTotal)(const void *run, const char *name);

/* Returns why the metric @name of @run may be above @value, which is its own
 * value or a higher bound. Returns NULL if no case applies. Static. */
const char *lower_bounds_reason(const char *name, uint64_t value,
                                LowerBoundsTotal total, const void *run);

/* Fills @bound with case @number, counted from 0, in which the metric @name may
 * be too low. Returns false after the last case. */
bool lower_bounds_get(const char *name, unsigned number, LowerBound *bound);

#endif
