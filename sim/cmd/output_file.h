/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps options for output from replacing inputs and results. */
#ifndef SEEDBED_OUTPUT_FILE_H
#define SEEDBED_OUTPUT_FILE_H

#include "sim/scenario/scenario.h"

/* What a verb reads and writes. All but `verb` may be NULL. */
typedef struct OutputGuard {
    const char *verb;
    const char *inputs[2];
    const Scenario *scenario; /* its files are inputs, too */
    const char *folder;       /* for its results; it need not exist yet */
    bool on_slurm;            /* the folder is one of `seedbed sbatch` */
} OutputGuard;

/* Checks that the file @path of @option can be written without a loss. @path
 * may be NULL. On an error, prints one line and returns false. */
bool output_file_check(const OutputGuard *guard, const char *option,
                       const char *path);
/* Makes the missing folders above @path, which may be NULL. If that fails, the
 * write reports it. output_file_check() calls it unless the verb has its own
 * folder, which must stay empty until the verb has entered it. */
void output_file_make_folder(const char *path);
/* Warns if a build of the Compose project would take in the results in @folder.
 * @chosen: the user has named the folder. */
void output_file_warn_build(const char *verb, const char *folder, bool chosen);
/* Returns true if @path belongs to the verb's sweep, or to another one. */
bool output_file_is_of_sweep(const OutputGuard *guard, const char *path);
/* Returns true if both name one file. Outputs may share a device or a pipe. */
bool output_file_clashes(const char *one, const char *other);
/* Returns true if @path is a pipe or a device, which has no old results. */
bool output_file_is_stream(const char *path);
bool output_file_is_junit(const char *path);

#endif
