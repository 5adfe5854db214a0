/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the smallest run that fails in the same way. It removes lines of the
 * plan by delta debugging, then makes nodes, clients, operations, duration and
 * the strength of faults smaller. Two failures are the same if they have the
 * same signature (signature.h): the check, the role of the node, and the
 * message without its numbers. A stall must also keep its cause. */
#ifndef SEEDBED_SHRINK_H
#define SEEDBED_SHRINK_H

#include "sim/run/run.h"
#include "sim/run/signature.h"

/* A result with more faults than this is still hard to understand. */
#define SHRINK_GOAL_FAULTS 3u

/* The size of a failing run, up to its failure. Clocks that are wrong from the
 * start are not counted as faults. */
typedef struct ShrinkSize {
    unsigned faults, nodes, clients;
    unsigned clocks; /* offsets and drifts of clocks, one for each node */
    uint64_t operations, events;
    SimTime duration;
} ShrinkSize;

/* The state of the search, about ten times a second. */
typedef struct ShrinkProgress {
    uint64_t runs, wall_ns;
    const char *step; /* "faults", "nodes", ... */
    ShrinkSize before, now;
} ShrinkProgress;

typedef struct ShrinkOptions {
    const char *folder;  /* the run folder of a failing run */
    const char *program; /* a file for the nodes; NULL: that of the run */
    const char *out;     /* NULL: FOLDER/shrunk */
    bool no_folder;      /* write no folder: measurements */
    unsigned jobs;       /* 0: one for each core */
    bool loosely;        /* the same check counts as the same failure */
    /* The real time for the search. 0: no limit, but Linux programs get only
     * the attempts that are worth their cost. */
    uint64_t limit_ns;
    uint64_t cpu_limit_ns;    /* the CPU time of all runs; 0: no limit */
    const volatile int *stop; /* not 0: stop; or NULL */
    void (*progress)(void *user, const ShrinkProgress *progress); /* or NULL */
    void *user;
} ShrinkOptions;

/* The size of a group that has a name. */
typedef struct ShrinkGroup {
    const char *name; /* static */
    bool clients;
    unsigned before, after;
} ShrinkGroup;

typedef struct ShrinkResult {
    char signature[SIGNATURE_SIZE];
    ShrinkSize before, after;
    GArray *groups; /* of ShrinkGroup; freed like `plan` */
    uint64_t seed_before, seed;
    uint64_t runs, wall_ns, cpu_ns;
    bool complete;    /* false: stopped before all was tried */
    bool too_costly;  /* attempts were left out because of their cost */
    bool continued;   /* from the earlier result in the same folder */
    RunResult run;    /* the smallest run, with the original's isolation */
    char *plan;       /* its plan; free it with shrink_result_clear() */
    GHashTable *ties; /* ties_words() by the number of a line; or NULL */
    char *recipe;     /* one sentence that says how to cause the failure */
    bool lacked_file; /* see trials_lacked_file() */
} ShrinkResult;

/* SHRINK_DIFFERENT: the run of the folder does not fail as before. */
typedef enum ShrinkStatus {
    SHRINK_DONE = 0,
    SHRINK_DIFFERENT = 1,
    SHRINK_BAD_ARGUMENTS = RUN_BAD_ARGUMENTS,
    SHRINK_INTERNAL = RUN_INTERNAL,
} ShrinkStatus;

/* If the folder for the result holds an earlier one that still fails in the
 * same way, the search continues from there, so no result is replaced by a
 * larger one.
 *
 * If the status is not SHRINK_DONE, @error is one line, no folder is written,
 * and an earlier one stays. The smallest run is repeated with the isolation and
 * the workers of the original; @result->run is the result of this
 * repetition. */
ShrinkStatus shrink_run(const ShrinkOptions *options, ShrinkResult *result,
                        GError **error);
void shrink_result_clear(ShrinkResult *result);

#endif
