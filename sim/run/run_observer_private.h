/* SPDX-License-Identifier: Apache-2.0 */
/* The state of the observers of a run. Only run_observer.c, run_verdict.c,
 * run_final_files.c and the RunPlugin include this file. */
#ifndef SEEDBED_RUN_OBSERVER_PRIVATE_H
#define SEEDBED_RUN_OBSERVER_PRIVATE_H

#include "sim/carriers/crash_box.h"
#include "sim/checks/catch_up.h"
#include "sim/metrics/metrics.h"
#include "sim/run/onset.h"
#include "sim/run/run_clients.h"
#include "sim/run/run_clocks.h"
#include "sim/run/run_cost.h"
#include "sim/run/run_files.h"
#include "sim/run/run_history.h"
#include "sim/run/run_known.h"
#include "sim/run/run_messages.h"
#include "sim/run/run_nodes.h"
#include "sim/run/run_observer.h"
#include "sim/run/run_output.h"

struct RunObserver {
    const RunOptions *options;
    const Scenario *scenario;
    Engine *engine;
    const char *folder;
    Digest digest;
    Checks *checks;
    Linear *linear;     /* NULL: not needed */
    bool external;      /* the model belongs to the loaded companion */
    Criteria *criteria; /* or NULL */
    Criteria *end_when; /* or NULL */
    Criteria *limits;   /* or NULL */
    RunHistory *history;
    RunClients *clients;
    uint8_t *node_parts; /* see run_nodes.h */
    RunFiles *files;
    RunClocks *clocks;     /* or NULL */
    GPtrArray *host_files; /* paths that commands opened; or NULL */
    RunOutput *output;     /* or NULL */
    RunMessages *messages; /* or NULL */
    Story *story;
    Metrics *metrics;
    Coverage *coverage; /* or NULL */
    CatchUp *catch_up;  /* or NULL */
    Onset *onset;
    RunCost *cost;
    RunKnown *known;         /* or NULL */
    unsigned known_count;    /* the first violations, which may all be known */
    bool history_broken;     /* its model found a failure, known or not */
    const RunPlugin *plugin; /* NULL without commands */
    struct RunPluginState *plugin_state;
    uint64_t events;
    uint64_t last_event; /* later records are not part of the run */
    uint64_t sample_at;  /* the next event for take_sample() */
    uint64_t successes;  /* of operations */
    SimTime last_fault_at;
    Reached reached;
    SimTime now;
    bool cut;            /* stopped before its end */
    bool never_differed; /* see run_observer_never_differed() */
    bool interrupted, too_costly, defeated; /* reasons for `cut` */
    bool went_on;                           /* see run_recovery.c */
    char *refusal;    /* why the history is incomplete, or NULL */
    uint64_t ignored; /* operations of client programs without a model */
    char crash[sizeof(((RunResult *)NULL)->crash)];
    GPtrArray *roles; /* by violation: a static word from metrics_role() */
    unsigned roles_settled; /* the roles that come from earlier records */
};

/* Updates and returns RunObserver.known_count. */
unsigned run_verdict_count_known(void *observer);
/* Completes every file that was begun. Returns the first error. The engine may
 * go on for last_words.h, so read its counts before. */
bool run_final_files_write(RunObserver *observer, RunResult *result,
                           GError **error);
/* Puts the summary of the story into @result. The folder gets the complete
 * story. Returns false and sets @error if that file cannot be written. */
bool run_final_files_story(const RunObserver *observer, RunResult *result,
                           GError **error);

/* The repetition of a failed run may be interrupted, so it must not overwrite
 * the first history before its own is complete. */
static inline const char *
history_name(const RunObserver *observer)
{
    return observer->options->tail.until != 0 ? "history.jsonl.partial"
                                              : "history.jsonl";
}

/* Call it before functions of the model are called. */
static inline void
begin_model(const RunObserver *observer)
{
    if (observer->external) {
        crash_slot->at = observer->now;
        crash_box_call(CRASH_COMPANION, 1);
    }
}

static inline void
end_model(const RunObserver *observer)
{
    if (observer->external) {
        crash_box_called();
    }
}

static inline char *
path_of(const RunObserver *observer, const char *name)
{
    return g_build_filename(observer->folder, name, NULL);
}

#endif
