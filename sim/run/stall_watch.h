/* SPDX-License-Identifier: Apache-2.0 */
/* Explains a lack of progress: who waits for what, and which fault is behind
 * it. It watches a repetition of the failed run, so passing runs pay nothing.
 * The repetition pauses at regular times of the period that failed, and each
 * pause is a look at the hosts, the links and the protocols. */
#ifndef SEEDBED_STALL_WATCH_H
#define SEEDBED_STALL_WATCH_H

#include "sim/checks/checks.h"
#include "sim/run/run.h"

typedef struct Stall Stall;

/* Returns true if all violations of @check are a lack of progress. */
bool stall_watch_is_check(const char *check);
/* Returns true if the first violation of @result is a lack of progress. */
bool stall_watch_is_shown(const RunResult *result, const Scenario *scenario);
/* stall_watch_is_shown() must be true for @failed. If its stall has a period,
 * that one is watched. Everything is borrowed. */
Stall *stall_watch_new(const RunResult *failed, Engine *engine,
                       const Checks *checks);
/* Call it for each record, after the checks. */
void stall_watch_observe(Stall *stall, const Record *record);
/* Returns when the next look is due, or SIM_NEVER after the last one. */
SimTime stall_watch_next_look(const Stall *stall);
/* Call it when all events before that time are handled. */
void stall_watch_look(Stall *stall);
/* Writes the explanation to @result, and frees @stall. If the stall fills only
 * a part of the period, @result gets that part instead of an explanation. It
 * gets none either if it is STALL_TRYING; only then can the run go on. */
void stall_watch_finish(Stall *stall, RunStall *result);

#endif
