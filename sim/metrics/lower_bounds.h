/* SPDX-License-Identifier: Apache-2.0 */
/* Says when a metric may be too low, because something that it measures had not
 * ended. Covers the metrics of every run, and those of companions
 * (CompanionUnfinished). */
#ifndef SEEDBED_LOWER_BOUNDS_H
#define SEEDBED_LOWER_BOUNDS_H

#include "sim/metrics/metrics.h"

typedef struct LowerBound {
    char count[METRICS_NAME_SIZE]; /* the metric that is above 0 in this case */
    const char *reason;            /* static */
} LowerBound;

/* Fills @bound with case @number, counted from 0, in which the metric @name may
 * be too low. Returns false after the last case. */
bool lower_bounds_get(const char *name, unsigned number, LowerBound *bound);

/* Returns the metric that has the part of the wait @name in which clients were
 * idle, or NULL if @name has no such part. The result is static. */
const char *lower_bounds_idle(const char *name);

#endif
