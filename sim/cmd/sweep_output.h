/* SPDX-License-Identifier: Apache-2.0 */
/* What `seedbed sweep` and `seedbed merge` write at their end, and the options
 * for it. */
#ifndef SEEDBED_SWEEP_OUTPUT_H
#define SEEDBED_SWEEP_OUTPUT_H

#include "sim/cmd/output_file.h"
#include "sim/sweep/summary/sweep_summary.h"

/* What `seedbed sbatch` adds to the folder of a sweep. */
#define SWEEP_OUTPUT_REPORT  "report.txt"
#define SWEEP_OUTPUT_PARTS   "parts"
#define SWEEP_OUTPUT_SCRIPTS "slurm"

typedef struct SweepOutput {
    const char *verb;
    char *junit, *csv, *since; /* as the user gave them */
    const char *inputs[2]; /* scenario and plan, which must not be replaced */
    bool on_slurm;         /* the folder is one of `seedbed sbatch` */
    gboolean json, quiet;
    SweepSince *older;        /* the content of @since, once it is read */
    const Scenario *scenario; /* its files are inputs, too; may be NULL */
} SweepOutput;

/* Returns the table of options @own with the options of @output added. The
 * caller owns it. */
GOptionEntry *sweep_output_entries(SweepOutput *output,
                                   const GOptionEntry *own);
/* Checks that the files can be written, and that they are neither inputs nor
 * files of a sweep, such as that in the folder @out. On an error, prints one
 * line and returns false. */
bool sweep_output_check(const SweepOutput *output, const char *out);
/* Returns true if @path belongs to the sweep in @out, or to another one. */
bool sweep_output_is_taken(const SweepOutput *output, const char *path,
                           const char *out);
/* Reads the older sweep, which must be of @scenario (NULL: any). On an error,
 * prints one line and returns false. */
bool sweep_output_since(SweepOutput *output, const char *scenario);
/* Empties the CSV file, and writes an error with @reason to the JUnit file, so
 * that old results do not pass for new ones. Pipes and devices get it only if
 * it is @final. On an error, returns false and sets @error. */
bool sweep_output_discard(const SweepOutput *output, const char *reason,
                          bool final, GError **error);
/* If the file that --junit names in @argv has JUnit results, replaces them with
 * an error. This harms no other file, so call it before options are checked. */
void sweep_output_discard_junit(char *const *argv);
/* Writes summary.json and the other files, and prints the summary. Returns the
 * exit code. On an error, prints one line. */
int sweep_output_write(const SweepOutput *output, const SweepOptions *options,
                       const SweepOutcome *outcome);
void sweep_output_clear(SweepOutput *output);

/* Writes only the files. If @junit is NULL, it is made of @summary. */
bool sweep_output_files(const SweepOutput *output, const SweepSummary *summary,
                        const char *json, const char *junit, GError **error);

/* The output for a folder of `seedbed test`, in place of that of a sweep. */
typedef struct SweepTestOutput {
    /* Does the work of sweep_output_write(). */
    int (*write)(const SweepOutput *output, const char *folder,
                 const SweepOutcome *outcome, GError **error);
    bool (*has_findings)(const char *folder);
    bool (*write_page)(const char *folder, const char *page, GError **error);
    /* Returns HTML about the finding of a run, which the caller owns, or
     * NULL. */
    char *(*describe_run)(const char *folder);
} SweepTestOutput;

/* A plugin sets it before main(). May be NULL. */
extern const SweepTestOutput *sweep_output_test;

#endif
