/* SPDX-License-Identifier: Apache-2.0 */
/* Calls Slurm's commands sbatch, squeue and scancel. */
#ifndef SEEDBED_SLURM_H
#define SEEDBED_SLURM_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

/* The tasks of a job array. */
typedef struct SlurmArray {
    unsigned first, count;
} SlurmArray;

/* Parses FIRST-LAST, which %LIMIT may follow. Returns false for other text. */
bool slurm_parse_array(const char *text, SlurmArray *array);
/* Parses a time limit: M, M:S, H:M:S, D-H, D-H:M or D-H:M:S. Rounds it up to
 * minutes, as Slurm does. 0 and UNLIMITED give 0. Returns false for other
 * text. */
bool slurm_parse_time(const char *text, uint64_t *minutes);
/* Returns the option that writes a job's output to a file in @folder. Only
 * @pattern may have Slurm's placeholders. The caller owns the text. */
char *slurm_output_option(const char *folder, const char *pattern);

/* Submits @script with @options. Returns what sbatch --parsable prints: the
 * number of the job, and perhaps ";CLUSTER". The caller owns the text. *@status
 * is the exit code of sbatch, which with --wait is that of the job. If sbatch
 * names no job, returns "" if it has succeeded, as with --test-only; otherwise
 * returns NULL and sets @error. Messages of sbatch go to standard error. */
char *slurm_submit(const GPtrArray *options, const char *script, int *status,
                   GError **error);
/* Returns the clusters among which sbatch chooses with @options, separated by
 * commas, or "" for the local one. The caller owns the text. */
char *slurm_clusters(const GPtrArray *options);
/* Returns the waiting and running jobs whose script is in @folder, an absolute
 * path: their numbers with spaces between them, and perhaps ";CLUSTER". Asks
 * the local cluster and then @clusters, until one has such jobs. Returns "" if
 * none has. The caller owns the text. On an error, returns NULL and sets
 * @error. */
char *slurm_jobs_in(const char *folder, const char *clusters, GError **error);
/* Returns the command that cancels @jobs, a result of slurm_submit() or
 * slurm_jobs_in() that is not empty. The caller owns it. */
char *slurm_cancel_command(const char *jobs);
/* Runs slurm_cancel_command(). Returns false if that fails. */
bool slurm_cancel(const char *jobs);

#endif
