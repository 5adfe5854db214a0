/* SPDX-License-Identifier: Apache-2.0 */
/* Calls Slurm's commands sbatch and squeue. */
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
 * is the exit code of sbatch, which with --wait is that of the job. If no job
 * was submitted, returns "" after --test-only; otherwise returns NULL and sets
 * @error. Messages of sbatch go to standard error. */
char *slurm_submit(const GPtrArray *options, const char *script, int *status,
                   GError **error);
/* Cancels @job, a result of slurm_submit(). */
void slurm_cancel(const char *job);
/* Returns the numbers of the waiting and running jobs whose script is in
 * @folder, an absolute path. Each follows a space. The caller owns the text. On
 * an error, returns NULL and sets @error. */
char *slurm_jobs_in(const char *folder, GError **error);

#endif
