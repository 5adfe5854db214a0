/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the engine and the observers of a run, and runs them in this
 * process. */
#ifndef SEEDBED_RUN_ENGINE_H
#define SEEDBED_RUN_ENGINE_H

#include "config.h"
#include "sim/carriers/crash_box.h"
#include "sim/run/run.h"

/* An error may list all images of a project. */
#define RUN_ENGINE_ERROR_SIZE 4096u

#if SEEDBED_SANITIZE
#define TIME_SCALE 10u
#else
#define TIME_SCALE 1u
#endif

struct RunHere {
    Engine *engine;
    struct RunObserver *observer;
    struct RunWatch *watch;  /* or NULL */
    SimTime now;             /* all earlier events are handled */
    SimTime shared_until;    /* as in Scenario */
    bool shares;             /* its shared start has not ended yet */
    uint64_t shared_records; /* the number of records when it ended */
    /* If not NULL, the run ends as soon as this is not 0. */
    const volatile uint32_t *cancelled;
    bool awaits_clients; /* see shared_start_awaits_clients() */
    bool masks;          /* its records may have secrets */
    struct Stall *stall; /* or NULL */
};

/* The input and output of the forked child. */
typedef struct RunBody {
    const RunOptions *options;
    const Scenario *scenario;
    const Plan *plan;
    const char *folder; /* NULL: write no files */
    CrashBox *box;      /* NULL: not forked */
    RunResult *result;  /* shared with the parent */
    char *error;        /* likewise, RUN_ENGINE_ERROR_SIZE bytes */
    /* A file for world_plan_text(), shared with the parent; or -1. */
    int plan_after;
    NodeId fatal_node;
    uint64_t fatal_input;
    const CarrierDeath *fatal_death;
    CarrierDeath death;
    bool unsteady;    /* a node crashed, but not in the repeated run */
    bool interrupted; /* a signal has ended the child */
    bool looked;      /* the shared memory was used before */
    /* If not NULL, the run only repeats this one to explain its stall. */
    const RunResult *stalled;
    RunHere *here; /* the paused run, or NULL. Only if set: */
    const RunRedraw *redraw;
    /* NULL, or runs the events with run_engine_advance(). */
    void (*drive)(struct RunBody *work, RunHere *here);
} RunBody;

/* Runs the whole simulation in the child. Returns an exit code. */
int run_engine_body(void *data);
/* Handles the events before @until. With @sooner, it stops where a shared start
 * is about to end. Returns false if the run has ended. */
bool run_engine_advance(RunHere *here, SimTime until, bool sooner);
/* Does the same for a time of the plan (world_plan_time()). If the origin of
 * the plan is not known yet, it stops there. */
bool run_engine_advance_in_plan(RunHere *here, SimTime until, bool sooner);
/* Returns true if the shared start ends before the next event. */
bool run_engine_ends_sharing(const RunHere *here);
/* Runs from a pause to the end. */
int run_engine_rest(RunBody *work);

#endif
