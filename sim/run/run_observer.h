/* SPDX-License-Identifier: Apache-2.0 */
/* Passes the records of a run to all its observers: digest, checks, history,
 * trace, capture and metrics. */
#ifndef SEEDBED_RUN_OBSERVER_H
#define SEEDBED_RUN_OBSERVER_H

#include "sim/checks/checks.h"
#include "sim/run/run.h"

typedef struct RunObserver RunObserver;

/* What a run with Linux programs does in addition, in the order of calls. */
typedef struct RunPlugin {
    __typeof__(((EngineConfig *)NULL)->command_carrier) carrier;
    void (*make)(RunObserver *observer);
    /* Follows all other observers. @good is false after a violation. Returns
     * false to end the run without one. */
    bool (*observe)(RunObserver *observer, const Record *record, bool good);
    bool (*has_finished)(const Checks *checks, NodeId client);
    /* Returns the CommandAlias of violations so far, or NULL. Borrowed. */
    const GArray *(*aliases)(const Checks *checks);
    /* Appends lines with @name that say what the processes of @id wait for. */
    void (*write_waits)(World *world, NodeId id, SimTime now, const char *name,
                        GString *out);
    /* Comes before checks_finish(). */
    void (*judge)(RunObserver *observer, RunResult *result);
    /* Tells the checks what the run has left out, besides RunResult.omitted. */
    void (*omit)(Checks *checks, RunResult *result);
    /* Comes after the verdict, and may let the engine go on. */
    void (*explain)(RunObserver *observer, RunResult *result);
    /* Writes files to @folder, unless that is NULL, and frees the state. */
    bool (*close)(RunObserver *observer, RunResult *result, const char *folder,
                  GError **error);
    /* Looks into the nodes, after RunOptions.visit. @folder may be NULL. */
    bool (*visit)(const RunOptions *options, const Scenario *scenario,
                  Engine *engine, RunResult *result, const char *folder,
                  GError **error);
} RunPlugin;

/* A plugin sets it before main(). May be NULL. */
extern const RunPlugin *run_observer_plugin;

/* Files go to @folder; if it is NULL, none are written. Everything is
 * borrowed. */
RunObserver *run_observer_new(const RunOptions *options,
                              const Scenario *scenario, Engine *engine,
                              const char *folder, GError **error);
/* The observer to give to the engine. */
bool run_observer_see(void *observer, const Record *record);
/* Return the digest so far with its checkpoints, and the names that traces
 * need. */
const Digest *run_observer_digest(const RunObserver *observer);
TraceAbout run_observer_about(const RunObserver *observer);
/* Borrowed until run_observer_finish(). */
const Checks *run_observer_checks(const RunObserver *observer);
/* The run stops here before its end. So what is judged at the end is left
 * out. */
void run_observer_cut(RunObserver *observer);
/* The run will get no folder after all. Only for a process that ends with its
 * run, because some memory is not freed. */
void run_observer_drop_folder(RunObserver *observer);
/* Notes that the run has ended within its shared start. */
void run_observer_never_differed(RunObserver *observer);
/* Judges what can only be judged at the end, fills in @result, completes the
 * files and frees @observer. If a file could not be written, returns false and
 * sets @error. */
bool run_observer_finish(RunObserver *observer, RunResult *result,
                         GError **error);
/* For RunOptions.visit: returns each RunViolation of @result, also those that
 * did not fit into it. The caller owns the array. */
GArray *run_observer_violations(const RunResult *result);

#endif
