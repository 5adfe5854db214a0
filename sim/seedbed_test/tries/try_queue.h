/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the next tries of a shard, from their rounds, the record of earlier
 * tests, and the results so far. */
#ifndef SEEDBED_TRY_QUEUE_H
#define SEEDBED_TRY_QUEUE_H

#include "sim/seedbed_test/tries/run/try_runs.h"
#include "sim/sweep/sweep.h"

#define TRY_QUEUE_BATCH 8u

typedef struct TryQueue TryQueue;

/* Has the tries that @results lacks, and fills its table `request_order`. A
 * @thorough queue has the likely tries that have found nothing. @record is as
 * for try_history_open(). Borrows all arguments for its lifetime. Returns a
 * queue even if it sets @error. */
TryQueue *try_queue_new(const TryRuns *runs, const SweepOptions *options,
                        Results *results, const char *record, bool thorough,
                        GError **error);
void try_queue_free(TryQueue *self);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(TryQueue, try_queue_free)

/* Returns true if it is costly to go back in the suite. */
bool try_queue_is_long(const TryQueue *self);
/* Fills @batch for @job, which is not 0. Returns the number of tries; 0 if all
 * others wait for running jobs, or do not fit into the real time @left. */
unsigned try_queue_next(TryQueue *self, uint64_t job, uint64_t left,
                        const Try *batch[TRY_QUEUE_BATCH]);
/* The first @count tries of @job are in the results. The others stay open. */
void try_queue_end(TryQueue *self, uint64_t job, unsigned count);
/* Returns the number of tries that cannot be postponed beyond @round, as far
 * as is known, and have not ended. */
unsigned try_queue_left(const TryQueue *self, TryRound round);
/* Adds this test to the record. Match the known failures first. */
void try_queue_save(TryQueue *self);

#endif
