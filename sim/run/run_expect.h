/* SPDX-License-Identifier: Apache-2.0 */
/* Judges at the end of a run whether it met its scenario's expectations. Each
 * key of `expect` in the scenario gets a line in RunResult.criteria, even if it
 * could not be judged. */
#ifndef SEEDBED_RUN_EXPECT_H
#define SEEDBED_RUN_EXPECT_H

#include "sim/checks/catch_up.h"
#include "sim/checks/checks.h"
#include "sim/engine/world.h"
#include "sim/run/onset.h"
#include "sim/run/run_known.h"

/* The data to judge. Everything is borrowed. */
typedef struct RunExpect {
    const Scenario *scenario;
    const World *world;
    const Checks *checks;
    const Metrics *metrics;
    const CatchUp *catch_up; /* or NULL, if not needed */
    const Onset *onset;
    RunKnown *known; /* or NULL */
    SimTime now, last_fault_at;
    bool whole;          /* the run ended by itself */
    bool passed;         /* it repeats a run that passed */
    bool history_asked;  /* by the key expect.linearizable, not by default */
    bool history_broken; /* its model found a failure, known or not */
    bool history_judged; /* completely or in part */
    uint64_t
        history_ok;     /* operations that succeeded and that the model knows */
    uint64_t witnessed; /* the share of checks_witnessed() in history_ok */
    /* The reason why the history was not judged completely, or NULL. */
    const char *history_lacks;
    const char *anomaly_model; /* its name, if such a model judges; or NULL */
} RunExpect;

/* With the name of that model, this replaces the criterion "linearizable". */
#define RUN_EXPECT_VALID "valid as "

/* The check of a criterion that says whether a point or function of the plan
 * was reached. */
#define RUN_EXPECT_PLACE "place"
/* Begins the text of a criterion about one point or function. */
#define RUN_EXPECT_FAULT_AT "a fault at "

/* Adds violations to @result, and notes what was not judged. @result must
 * already have the violations found during the run, the metrics and the
 * criteria. */
void run_expect_judge(const RunExpect *run, RunResult *result);

/* Returns the violation that it added to @result, or NULL if there is no room
 * for more. */
RunViolation *run_expect_violate(RunResult *result, const char *check,
                                 SimTime at, const char *format, ...)
    G_GNUC_PRINTF(4, 5);

/* Returns true if the model of the history has found @violation. */
bool run_expect_is_of_history(const RunViolation *violation);

#endif
