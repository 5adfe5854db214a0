/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the variants of a sweep, and two builds seed by seed. */
#ifndef SEEDBED_SWEEP_COMPARE_H
#define SEEDBED_SWEEP_COMPARE_H

#include "sim/sweep/summary/sweep_choice.h"

/* The results of one variant. */
typedef struct SweepCompareVariant {
    unsigned variant;
    uint64_t counts[RESULTS_VERDICT_COUNT];
    double elections, ok_share, p99_ns; /* means for each run; NAN: no data */
    /* The same for the metrics of sweep_choice_main(). */
    unsigned main_count;
    const char *main_names[SWEEP_CHOICE_MAIN_MAX];
    double main_means[SWEEP_CHOICE_MAIN_MAX];
    double throughput; /* the mean, per second; NAN: no data */
    uint64_t runs, with_outage, overloaded;
    unsigned same_as; /* sweep_table_same_as() */
    /* The resource that was the busiest most often, in how many runs, and its
     * mean share in those. */
    uint64_t busiest_code, busiest_runs, busiest_ppb;
} SweepCompareVariant;

/* Returns an array of them, by variant. The caller owns it. On an error,
 * returns NULL and sets @error. */
GArray *sweep_compare_variants(Results *results, GError **error);

/* Returns "uplink of n1, 98 % (in 3 of 6 runs)". The caller owns it. */
char *sweep_compare_busiest(const SweepCompareVariant *item);

/* A metric of build B compared with build A, over the seeds that both have
 * run. */
typedef struct SweepCompareMetric {
    char name[METRICS_NAME_SIZE];
    /* The means leave out pairs with a wait that has not ended
     * (sweep_lower_bounds.h). They are NAN if no value remains. */
    double mean_a, mean_b;
    bool at_least_a, at_least_b; /* the mean includes a lower bound */
    uint64_t never_a, never_b;   /* runs that count as "never" */
    uint64_t differing;          /* pairs with different values */
} SweepCompareMetric;

/* A pair is one seed and one choice of --vary, run with A and with B. */
typedef struct SweepCompareBuilds {
    uint64_t pairs, same_digest;
    uint64_t fixed;          /* failed with A, passed with B */
    uint64_t broken;         /* passed with A, failed with B */
    uint64_t broken_seed;    /* the first seed of `broken` */
    unsigned broken_variant; /* of B */
    GArray *metrics;         /* of SweepCompareMetric: those that differ, the */
                             /* largest difference first */
} SweepCompareBuilds;

/* Compares builds A and B, whose variants have numbers @half apart. The caller
 * clears @compare. */
bool sweep_compare_builds(Results *results, unsigned half,
                          SweepCompareBuilds *compare, GError **error);
void sweep_compare_builds_clear(SweepCompareBuilds *compare);

#endif
