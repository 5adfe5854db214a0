/* SPDX-License-Identifier: Apache-2.0 */
/* Messages and facts of the scheduler and the executor, in words. */
#ifndef SEEDBED_TASK_WORDS_H
#define SEEDBED_TASK_WORDS_H

#include "nodes/scheduler/task_wire.h"
#include "sim/companion/companion.h"

extern const CompanionChannel task_words_channels[];
extern const CompanionProbe task_words_probes[];

/* Appends why an attempt ended: "exit 1", "offline", "timeout, exit 143". */
void task_words_cause(GString *out, TaskCause cause, int exit_code);
/* Appends "1 task" or "2 tasks". */
void task_words_count(GString *out, uint64_t count, const char *noun);

#endif
