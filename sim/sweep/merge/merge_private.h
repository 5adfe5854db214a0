/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the files of a merge. All of them write to @all, a temporary
 * database. On an error, they return false and set @error. */
#ifndef SEEDBED_MERGE_PRIVATE_H
#define SEEDBED_MERGE_PRIVATE_H

#include "sim/sweep/merge/merge.h"
#include "sim/sweep/database/results_private.h"

/* Finds the overlaps, and copies the tables of all parts. */
bool merge_tables(Merge *merge, Results *all, GError **error);
/* Sets MergePart.adds_sums and Merge.unsummed. merge_tables() calls it when the
 * table `seen` lists the runs of all parts. */
bool merge_sums(Merge *merge, Results *all, GError **error);
/* Copies the best intact run folder of each kind of failure to @into. Call it
 * after merge_tables(). */
bool merge_failures(Merge *merge, Results *all, const char *into,
                    GError **error);
/* Finds the seeds and shards that have no runs. Then writes the seeds of the
 * whole sweep, and a command that continues it in @into. */
bool merge_seeds(Merge *merge, Results *all, const char *into, GError **error);

#endif
