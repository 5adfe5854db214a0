/* SPDX-License-Identifier: Apache-2.0 */
/* Finds out which mutations (sim/carriers/mutant.h) a scenario notices. */
#ifndef SEEDBED_MUTATE_H
#define SEEDBED_MUTATE_H

#include "sim/carriers/mutant.h"
#include "sim/run/run.h"

typedef struct MutateOptions {
    RunOptions run;           /* with the first seed */
    const Scenario *scenario; /* of that seed */
    uint64_t seed_count;      /* at most */
    uint64_t limit_ns;        /* real time */
    unsigned jobs;            /* 0: one for each core */
    char **only, **skip;      /* patterns of names, ended by NULL; or NULL */
    volatile int *stop;       /* the search ends when *stop is not 0 */
} MutateOptions;

/* If the runs of a mutation differ, the first of these outcomes counts. */
typedef enum MutateOutcome {
    MUTATE_NOTICED,
    MUTATE_GOT_AWAY,
    MUTATE_UNKNOWN,
    MUTATE_NOT_TRIED,
    MUTATE_NO_EFFECT,
    MUTATE_OUTCOMES
} MutateOutcome;

typedef struct MutateRun {
    int status; /* of run_scenario() */
    uint64_t seed;
    char check[48];    /* that was violated, or "" */
    char message[512]; /* why the run did not pass, or "" */
} MutateRun;

typedef struct MutateRow {
    char name[MUTATION_NAME_SIZE];
    MutateOutcome outcome;
    MutateRun run;            /* the lowest seed with that outcome */
    uint64_t passed, unknown; /* numbers of runs */
    uint64_t times;           /* that it took effect in the runs that passed */
} MutateRow;

typedef struct MutateResult {
    GPtrArray *rows; /* MutateRow by outcome and name; the caller owns it */
    uint64_t seeds;  /* that passed without a mutation */
    bool power_loss; /* one of these seeds had the fault `crash` */
    bool incomplete; /* a seed had more than MUTANT_COUNTS_MAX mutations */
    /* Unless its status is RUN_PASS, this run without a mutation has made the
     * search useless, and there are no rows. */
    MutateRun obstacle;
} MutateResult;

void mutate_search(const MutateOptions *options, MutateResult *result);

#endif
