/* SPDX-License-Identifier: Apache-2.0 */
/* A sweep as two jobs of Slurm: an array with a task for each shard, and a
 * merge that waits for it. Everything is in the folder of the merged sweep:
 *
 *     parts/K/      the sweep of shard K
 *     slurm/        the scripts and the logs of the jobs, and their cluster
 *     report.txt    the summary of the merge */
#ifndef SEEDBED_BATCH_H
#define SEEDBED_BATCH_H

#include "sim/cmd/slurm.h"
#include "sim/cmd/sweep_output.h"

/* The arrays own their words. */
typedef struct Batch {
    char *out;     /* the folder */
    char *name;    /* of the array job */
    char *command; /* as the user typed it, without --resume and --restart */
    SweepOutput output; /* of the merge; only --junit, --csv and --json */
    bool resume, restart;
    SlurmArray array;
    uint64_t minutes;       /* the time limit of the jobs; 0: Slurm's default */
    bool timed;             /* the sweep has --for */
    GPtrArray *sweep_words; /* the scenario and the options of seedbed sweep */
    GPtrArray *merge_words; /* the options of seedbed merge */
    GPtrArray *array_options, *merge_options; /* of sbatch */
    gboolean wait, parsable, test_only, quiet;
} Batch;

/* Checks the sweep and its folder, and submits the jobs. Returns an exit code.
 * On an error, prints one line after the messages of Slurm. */
int batch_submit(Batch *batch);
void batch_clear(Batch *batch);
G_DEFINE_AUTO_CLEANUP_CLEAR_FUNC(Batch, batch_clear)

/* Returns the script of the array, or of the merge. The caller owns it. */
char *batch_script_array(const Batch *batch);
char *batch_script_merge(const Batch *batch);

#endif
