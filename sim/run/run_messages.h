/* SPDX-License-Identifier: Apache-2.0 */
/* Writes messages.txt: the first words of what hosts sent over TCP. Of a long
 * run it keeps the start, the end, and the messages around faults. */
#ifndef SEEDBED_RUN_MESSAGES_H
#define SEEDBED_RUN_MESSAGES_H

#include "sim/engine/record.h"
#include "sim/trace/trace.h"

typedef struct RunMessages RunMessages;

/* The caller owns the result. */
RunMessages *run_messages_new(const TraceAbout *about);
void run_messages_observe(RunMessages *messages, const Record *record);
/* Writes the file into @folder, and releases @messages, which may be NULL. */
bool run_messages_close(RunMessages *messages, const char *folder,
                        GError **error);

#endif
