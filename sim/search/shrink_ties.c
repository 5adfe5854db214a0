/* SPDX-License-Identifier: Apache-2.0 */
/* Ties the faults of the result, in a process that can be stopped. If that is
 * left out, a retest does it. */
#include "sim/nights/ties.h"
#include "sim/search/shrink_private.h"
#include "sim/util/pool.h"

static void
find(void *data, GByteArray *reply)
{
    const Shrink *shrink = data;
    g_autoptr(RunFolder) folder =
        run_folder_read(shrink->result->run.out, NULL);
    RunOptions run = shrink->config.run;
    Ties ties;

    run.seed = shrink->best->seed;
    run.scenario_given = shrink->best->scenario;
    if (folder != NULL &&
        ties_find(folder, run.visit_user != NULL ? &run : NULL, &ties)) {
        ties_save(folder, &ties);
        g_byte_array_append(reply, (const guint8 *)&ties, sizeof ties);
    }
}

void
shrink_ties(Shrink *shrink)
{
    const ShrinkOptions *options = shrink->options;
    const Scenario *scenario = shrink->best->scenario;
    ShrinkResult *result = shrink->result;
    unsigned faults = plan_fault_count(scenario->timed);
    PoolAnswer answer = {0};
    Pool *pool;

    if (!scenario->expect.commands || result->run.verdict != RUN_VIOLATED ||
        faults == 0 || faults > SHRINK_MANY_FAULTS) {
        return;
    }
    pool = pool_new(1);
    pool_start(pool, 0, find, shrink);
    while ((options->stop == NULL || *options->stop == 0) &&
           trials_wall_ns(shrink->trials) < (options->limit_ns ?: UINT64_MAX) &&
           !pool_wait(pool, 100, &answer)) {
    }
    pool_free(pool);
    if (answer.good && answer.reply->len == sizeof(Ties)) {
        const Ties *ties = (const void *)answer.reply->data;

        result->runs += ties->runs;
        result->ties = g_hash_table_new_full(NULL, NULL, NULL, g_free);
        for (const Tie *tie = ties->items; tie < ties->items + ties->count;
             tie++) {
            if (tie->place.host != 0) {
                g_hash_table_insert(result->ties, GUINT_TO_POINTER(tie->number),
                                    ties_words(tie, scenario));
            }
        }
    }
    g_clear_pointer(&answer.reply, g_byte_array_unref);
}
