/* SPDX-License-Identifier: Apache-2.0 */
/* How the tests and services of a run have ended, apart from violations. A
 * RunResult leaves the process, so its parts point only to static texts. */
#ifndef SEEDBED_COMMAND_OUTCOME_H
#define SEEDBED_COMMAND_OUTCOME_H

#include "sim/checks/checks.h"
#include "sim/scenario/scenario.h"

/* A service that has failed to start, or that ends unhealthy. */
typedef struct CommandTrouble {
    NodeId node;
    bool started;
    char text[400]; /* "NAME (why)", in one line */
} CommandTrouble;

typedef struct CommandOutcome {
    uint64_t tests_passed, tests_skipped;
    bool
        ended; /* the last command that has ended had `status`, as of wait4() */
    int status;
    char outside[160]; /* what its host last sought outside of the run, or "" */
    bool is_late;      /* the run has lasted for its whole duration */
    CommandTrouble troubles[SCENARIO_GROUPS_MAX]; /* the first ones */
    unsigned trouble_count;
    struct {
        SimTime began, ended;
    } red[256]; /* the first periods in which only failed tests ran */
    unsigned red_count;
} CommandOutcome;

#define COMMAND_REFUSALS_SHOWN 19u

/* A row for the summary. */
typedef struct CommandRefusal {
    NodeId host; /* 0: the end of the rows */
    unsigned kind;
    SimTime at;       /* when it last happened */
    char program[32]; /* "" if the kernel has refused another host */
    char what[160];
    const char *label, *hint; /* static: "not shared", and what to do */
    bool is_connection;
} CommandRefusal;

/* An entry for known failures that fits these texts also accepts the violation
 * `of`. They are those of an older build, or of a try of `seedbed test`. */
typedef struct CommandAlias {
    const Violation *of;
    const char *kind, *message;
} CommandAlias;

#define LAST_WORDS_SIZE 1536u

#endif
