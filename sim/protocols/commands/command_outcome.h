/* SPDX-License-Identifier: Apache-2.0 */
/* How the tests and services of a run have ended, apart from violations. It has
 * no pointers, because it leaves the process. */
#ifndef SEEDBED_COMMAND_OUTCOME_H
#define SEEDBED_COMMAND_OUTCOME_H

#include "sim/scenario/scenario.h"

/* A service that has failed to start, or that ends unhealthy. */
typedef struct CommandTrouble {
    NodeId node;
    bool started;
    char text[400]; /* "NAME (why)", in one line */
} CommandTrouble;

typedef struct CommandOutcome {
    uint64_t tests_passed, tests_skipped;
    CommandTrouble troubles[SCENARIO_GROUPS_MAX]; /* the first ones */
    unsigned trouble_count;
    struct {
        SimTime began, ended;
    } red[256]; /* the first periods in which only failed tests ran */
    unsigned red_count;
} CommandOutcome;

#endif
