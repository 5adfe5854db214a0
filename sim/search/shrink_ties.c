/* SPDX-License-Identifier: Apache-2.0 */
/* Ties the faults of the result, in a process that can be stopped. If that is
 * left out, a retest does it. The ties also say how to cause the failure. */
#include "sim/nights/ties.h"
#include "sim/scenario/plans/plan_words.h"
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

        shrink->ties = *ties;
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

/* Appends the nodes that a drawn selector of @fault hit in @story, so that the
 * reader sees whether several faults met at one node. */
static void
put_targets(GString *out, const char *story, const Fault *fault)
{
    g_autofree char *pattern =
        g_strdup_printf(" s  fault %u: \\S+ (n\\d+(?: n\\d+)*)", fault->number);
    g_auto(GStrv) parts = g_regex_split_simple(pattern, story, G_REGEX_RAW, 0);

    if (shrink_is_drawn(fault->nodes) && g_strv_length(parts) > 1) {
        g_string_append_printf(out, " (%s)", parts[1]);
    }
}

char *
shrink_recipe(const Shrink *shrink)
{
    const Plan *plan = shrink->best->scenario->timed;
    const char *cause = shrink->answer.cause, *joint = "";
    SimTime origin = shrink->answer.plan_origin;
    GString *out = g_string_new("To make it fail: ");

    for (unsigned i = 0; i < plan->count; i++) {
        const Fault *fault = &plan->faults[i];
        const Tie *tie = shrink->ties.items, *end = tie + shrink->ties.count;
        g_autofree char *words =
            plan_words(fault, origin != SIM_NEVER ? origin : 0);

        while (tie < end &&
               (tie->number != fault->number || !tie->place.host)) {
            tie++;
        }
        if (fault->kind == FAULT_HEAL_CORE) {
            continue;
        }
        g_string_append_printf(out, "%s%s", joint, words);
        put_targets(out, shrink->result->run.story, fault);
        joint = "; then ";
        if (tie == end || fault->ordered != NULL || words[0] != 'a') {
            continue;
        }
        if (tie->neighbour[0] == '\0') {
            g_string_append_printf(out, ", just %s \"%s\"",
                                   tie->place.before ? "before" : "after",
                                   tie->place.point);
        } else {
            g_string_append_printf(
                out, ", between \"%s\" and \"%s\"",
                tie->place.before ? tie->neighbour : tie->place.point,
                tie->place.before ? tie->place.point : tie->neighbour);
        }
    }
    g_string_append_printf(out, "%s%s%s.",
                           *joint ? "" : "run it without faults",
                           *cause ? "; cause of the stall: " : "", cause);
    return g_string_free(out, FALSE);
}
