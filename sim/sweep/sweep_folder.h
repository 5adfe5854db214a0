/* SPDX-License-Identifier: Apache-2.0 */
/* Prepares the folder of a sweep: makes, replaces, joins or continues it. Also
 * writes the settings of the sweep into its database. */
#ifndef SEEDBED_SWEEP_FOLDER_H
#define SEEDBED_SWEEP_FOLDER_H

#include "sim/sweep/database/results_owner.h"
#include "sim/sweep/sweep_job.h"

typedef struct SweepFolder {
    ResultsOwner *owner;
    Results *results;
    uint64_t number;  /* see results_owner_enter() */
    const char *path; /* borrowed */
    char *earlier;    /* the new path of the sweep that it replaces, or NULL */
} SweepFolder;

/* Enters SweepOptions.out. A finished sweep is replaced, an unfinished one only
 * if the options say so. A running sweep is joined if it has the same settings.
 * Returns 0, or RUN_BAD_ARGUMENTS or RUN_INTERNAL with one line in @error. */
int sweep_folder_enter(SweepFolder *folder, const SweepWork *work,
                       GError **error);
/* Returns true if SweepOptions.out has no sweep, or one with the same settings.
 * Otherwise returns false and sets @error. */
bool sweep_folder_fits(const SweepWork *work, GError **error);
/* Notes whether this shard is done and whether all shards are, and leaves the
 * folder. Removes the earlier sweep if this one has repeated its failures. On
 * an error, returns false and sets @error. */
bool sweep_folder_leave(SweepFolder *folder, bool shard_finished, bool finished,
                        GError **error);
/* Closes @results, the database of @folder. Adds it and its failures to the
 * record (own_files.h). @results may be NULL. */
void sweep_folder_close(const char *folder, Results *results);
/* Returns true if @folder holds files but no sweep. Nothing may be written
 * there, because the user has probably named the wrong folder. */
bool sweep_folder_is_strange(const char *folder);

#endif
