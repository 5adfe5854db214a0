/* SPDX-License-Identifier: Apache-2.0 */
/* What `seedbed sweep` and `seedbed merge` write at their end, and the options
 * for it. */
#ifndef SEEDBED_SWEEP_OUTPUT_H
#define SEEDBED_SWEEP_OUTPUT_H

#include "sim/sweep/sweep_summary.h"

typedef struct SweepOutput {
    const char *verb;
    char *junit, *csv, *since; /* as the user gave them */
    gboolean json, quiet;
    SweepSince *older; /* the content of @since, once it is read */
} SweepOutput;

/* Returns the table of options @own with the options of @output added. The
 * caller owns it. */
GOptionEntry *sweep_output_entries(SweepOutput *output,
                                   const GOptionEntry *own);
/* Checks that the files can be written and do not collide with the sweep in the
 * folder @out. Reads the older sweep, which must be of @scenario (NULL: any).
 * On an error, prints one line and returns false. */
bool sweep_output_prepare(SweepOutput *output, const char *out,
                          const char *scenario);
/* Writes summary.json and the other files, and prints the summary. Returns the
 * exit code. On an error, prints one line. */
int sweep_output_write(const SweepOutput *output, const SweepOptions *options,
                       const SweepOutcome *outcome);
void sweep_output_clear(SweepOutput *output);

#endif
