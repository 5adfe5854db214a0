/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the traces and captures that the options ask for. Each file is
 * complete or missing. */
#ifndef SEEDBED_RUN_FILES_H
#define SEEDBED_RUN_FILES_H

#include "sim/metrics/charts/charts.h"
#include "sim/run/run.h"
#include "sim/trace/trace_text.h"

#define RUN_FILES_REPLAYED "replayed"

typedef struct RunFiles RunFiles;

/* How the files of a replay relate to the stored run. */
typedef enum RunFilesStanding {
    RUN_FILES_SAME,  /* same run and build: they replace the folder's files */
    RUN_FILES_ALIKE, /* same digest, other build: they fill gaps only */
    RUN_FILES_OTHER, /* perhaps another run: they stay apart */
} RunFilesStanding;

/* Returns true if a run with @options writes any of them. */
bool run_files_asked(const RunOptions *options);
/* Moves the files of a replay from @options->files into the run folder @folder.
 * Those that @standing does not allow there go into its subfolder
 * RUN_FILES_REPLAYED. Appends a line with each new path to @paths. On an error,
 * returns false and sets @error. */
bool run_files_move(const RunOptions *options, const char *folder,
                    RunFilesStanding standing, GString *paths, GError **error);
/* Gives the new run folder @folder the traces and captures that only @earlier
 * has, if both folders are of the same run and build. */
void run_files_keep(const char *earlier, const char *folder);
/* Chooses the events for last_events.txt of a violated run. */
RunTail run_files_tail(const RunResult *result);
/* Returns RunOptions.steps_from for the steps before @until, in a run that has
 * so many @events and this @length. */
SimTime run_files_steps_from(uint64_t events, SimTime length, SimTime until);
/* Returns true if @folder has last_events.txt. A run with Linux programs writes
 * it from recent_records.h. Other runs have to be repeated for it. */
bool run_files_have_tail(const char *folder);
/* Writes files into @folder, or none if it is NULL. All arguments but @about
 * must stay valid. On an error, returns NULL and sets @error. */
RunFiles *run_files_new(const RunOptions *options, const Scenario *scenario,
                        const TraceAbout *about, const char *folder,
                        GError **error);
void run_files_see(RunFiles *files, const Record *record);
/* Completes the files, to which it adds @charts and the violations of @result,
 * and frees @files. If one could not be written, returns false and sets @error
 * for the first of them. */
bool run_files_finish(RunFiles *files, const RunResult *result,
                      const Charts *charts, GError **error);

#endif
