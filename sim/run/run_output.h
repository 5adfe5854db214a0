/* SPDX-License-Identifier: Apache-2.0 */
/* Writes output.txt: what the programs of nodes and clients printed. */
#ifndef SEEDBED_RUN_OUTPUT_H
#define SEEDBED_RUN_OUTPUT_H

#include <glib.h>

#include "sim/engine/record.h"
#include "sim/trace/trace.h"

#define RUN_OUTPUT_FILE "output.txt"

typedef struct RunOutput RunOutput;

/* @folder is borrowed. There is no file before a program prints. With
 * @keeps_tails, a host that prints too much also keeps its last lines. */
RunOutput *run_output_new(const char *folder, const TraceAbout *about,
                          bool keeps_tails);
void run_output_observe(RunOutput *output, const Record *record);
/* Completes the file and releases @output, which may be NULL. */
bool run_output_close(RunOutput *output, GError **error);

#endif
