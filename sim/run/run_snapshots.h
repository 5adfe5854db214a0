/* SPDX-License-Identifier: Apache-2.0 */
/* Snapshots of runs with Linux programs, for verbs that make many similar runs.
 *
 * If RunOptions.snapshots is set, a run without a trace or capture continues
 * from the latest snapshot that has its past. Its result and its folder are
 * those of a run from the beginning. If anything goes wrong with a snapshot, it
 * is such a run.
 *
 * Two runs have the same past up to a moment if they differ only in faults that
 * begin later, in a mutation that takes effect later, or in seeds that share
 * their start until then. */
#ifndef SEEDBED_RUN_SNAPSHOTS_H
#define SEEDBED_RUN_SNAPSHOTS_H

#include "sim/run/run_engine.h"

/* The environment variable for the memory of all snapshots of a verb. */
#define RUN_SNAPSHOTS_MEMORY "SEEDBED_SNAPSHOT_MEMORY"

/* Starts processes that keep the snapshots for this one and its children, of
 * which @jobs (0: one for each core) may run at once. @variants is the number
 * of scenarios between which runs alternate. Call it after files are pinned.
 * Returns NULL if runs of @scenario cannot use snapshots. */
RunSnapshots *run_snapshots_new(const Scenario *scenario,
                                const RunOptions *options, unsigned jobs,
                                unsigned variants);
/* Warns on standard error if memory was lacking. @snapshots may be NULL. */
void run_snapshots_free(RunSnapshots *snapshots);

typedef struct RunSnapshotOps {
    /* Returns false and sets @error if RUN_SNAPSHOTS_MEMORY is no size. */
    bool (*check)(GError **error);
    /* Carries out @work, and sets *@status to its verdict. Returns false if the
     * caller must run it from the beginning instead. */
    bool (*resume)(const RunBody *work, int *status);
    RunSnapshots *(*make)(const Scenario *scenario, const RunOptions *options,
                          unsigned jobs, unsigned variants);
    void (*free)(RunSnapshots *snapshots);
} RunSnapshotOps;

/* A plugin sets it before main(). May be NULL. */
extern const RunSnapshotOps *run_snapshots_ops;

#endif
