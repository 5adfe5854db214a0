/* SPDX-License-Identifier: Apache-2.0 */
/* The additional observers of a replay: they compare its checkpoints with those
 * of the original run, print the text trace, and describe the situation at the
 * end. */
#ifndef SEEDBED_RUN_WATCH_H
#define SEEDBED_RUN_WATCH_H

#include "sim/checks/checks.h"
#include "sim/run/run.h"

typedef struct RunWatch RunWatch;

/* Returns NULL if @options need none of this. *@printed is the number of the
 * last record that was printed, also by an earlier attempt at the same run. It
 * is updated, and must be in memory shared with the parent. Everything is
 * borrowed. */
RunWatch *run_watch_new(const RunOptions *options, const TraceAbout *about,
                        uint64_t *printed);
/* Adds the description of @checks to the situation when its moment has come.
 * Call it before @checks get the record @next, and with NULL after the last
 * one. */
void run_watch_describe(RunWatch *watch, const Checks *checks,
                        const Record *next);
/* Call it after run_observer_see() for the same @record. @digest includes it.
 * Returns false if the run differs from the original and must stop. */
bool run_watch_see(RunWatch *watch, const Record *record, const Digest *digest);
/* Returns true if a checkpoint has differed from that of the original run. */
bool run_watch_diverged(const RunWatch *watch);
/* Adds its results to @result and frees @watch, which may be NULL. */
void run_watch_finish(RunWatch *watch, RunResult *result);

#endif
