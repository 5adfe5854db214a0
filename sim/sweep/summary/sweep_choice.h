/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the metrics that tables and pictures of a sweep show by default. The
 * choice depends only on the database, so it needs no program or companion. */
#ifndef SEEDBED_SWEEP_CHOICE_H
#define SEEDBED_SWEEP_CHOICE_H

#include "sim/sweep/summary/sweep_estimate.h"

#define SWEEP_CHOICE_MAIN_MAX 40u

/* A metric that belongs to the program, and that some run has a value of. */
typedef struct SweepChoice {
    SweepTableMetric metric; /* its name is static */
    const char *heading;     /* of its column on the screen; static */
    /* A share for yes or no, else the median. It is the mean if the median is 0
     * in all variants, because that would hide the runs above 0. */
    SweepStatistic statistic;
    /* Runs differ in it, or a wait did not end. Otherwise it gets no column and
     * no picture. */
    bool varies;
    bool table_only; /* it gets no picture, even if it varies */
} SweepChoice;

/* Returns the SweepChoice for @table, the most important one first: the metrics
 * that are not built in, the main ones of companions, and those of clients and
 * leaders. If @other is not NULL, its runs count too, and it must have the
 * metric. The caller owns the array. On an error, returns NULL and sets
 * @error. */
GArray *sweep_choice_new(const SweepTable *table, const SweepTable *other,
                         GError **error);

/* Returns an empty array of SweepChoice that clears their metrics. The caller
 * owns it. */
GArray *sweep_choice_array(void);
/* Sets @estimate to the one value of @choice, which must not vary. On an error,
 * returns false and sets @error. */
bool sweep_choice_constant(const SweepTable *table, const SweepChoice *choice,
                           SweepEstimate *estimate, GError **error);

/* Writes the names of the main metrics that @results have to @names, and
 * returns their number. Those that are not built in come first, and then those
 * that companions call main, or did in older versions. The names are static. */
unsigned sweep_choice_main(Results *results,
                           const char *names[SWEEP_CHOICE_MAIN_MAX]);

#endif
