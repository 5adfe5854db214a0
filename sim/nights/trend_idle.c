/* SPDX-License-Identifier: Apache-2.0 */
/* Notices a program that has stopped working. It passes every run and every old
 * plan, so that shows only in a comparison with earlier nights. */
#include <inttypes.h>
#include <string.h>

#include "sim/nights/trend_private.h"
#include "sim/nights/work_signs.h"
#include "sim/sweep/database/results_private.h"
#include "sim/sweep/summary/sweep_summary.h"
#include "sim/util/compare.h"

/* Something has stopped if chance explains it this rarely. The limit is strict,
 * because much is judged every night. */
#define IDLE_CHANCE 0.001
#define NAMES_SHOWN 3u

static bool read_metrics(TrendWork *work, Results *results, GError **error);
static TrendRate *sign_of(TrendWork *work, const char *name);
static char *compare(const TrendWork *then, const TrendWork *now);
static char *compare_faults(const TrendScenario *scenario, unsigned night);
static bool has_stopped(const TrendScenario *scenario, unsigned night,
                        unsigned kind);

bool
trend_read_signs(TrendWork *work, Results *results, uint64_t runs,
                 GError **error)
{
    ResultsReached reached;
    const char *name;

    if (!results_halts(results, &reached, error)) {
        return false;
    }
    work->halted += reached.runs;
    for (unsigned i = 0;
         results_reached(results, RESULTS_SOMETIMES, i, &name, &reached, error);
         i++) {
        if (name == NULL) {
            return read_metrics(work, results, error);
        }
        sign_of(work, name)->count += MIN(reached.runs, runs);
        sign_of(work, name)->runs += runs;
    }
    return false;
}

/* Only runs that passed count, because a metric may count failures. */
static bool
read_metrics(TrendWork *work, Results *results, GError **error)
{
    g_autoptr(GString) query = g_string_new("SELECT count(*)");
    sqlite3_stmt *row = results_prepare(
        results,
        "SELECT substr(name, length('metric_') + 1)"
        "  FROM pragma_table_info('runs') WHERE name GLOB 'metric_*'",
        error);

    while (row != NULL && sqlite3_step(row) == SQLITE_ROW) {
        const char *name = results_column(row, 0);

        if (work_signs_include(name) && strchr(name, '"') == NULL) {
            g_string_append_printf(query, ", sum(\"metric_%s\" > 0) AS \"%s\"",
                                   name, name);
        }
    }
    if (!results_end(results, row, error)) {
        return false;
    }
    g_string_append(query, " FROM runs WHERE verdict = 'pass'");
    row = results_prepare(results, query->str, error);
    if (row != NULL && sqlite3_step(row) == SQLITE_ROW) {
        for (int i = 1; i < sqlite3_column_count(row); i++) {
            TrendRate *sign = sign_of(work, sqlite3_column_name(row, i));

            sign->count += (uint64_t)sqlite3_column_int64(row, i);
            sign->runs += (uint64_t)sqlite3_column_int64(row, 0);
        }
    }
    return results_end(results, row, error);
}

/* Returns the sign @name, which is added if it is missing. Borrowed. */
static TrendRate *
sign_of(TrendWork *work, const char *name)
{
    TrendRate *sign;

    if (work->signs == NULL) {
        work->signs = g_tree_new_full(compare_text_keys, NULL, g_free, g_free);
    }
    sign = g_tree_lookup(work->signs, name);
    if (sign == NULL) {
        sign = g_new0(TrendRate, 1);
        g_tree_insert(work->signs, g_strdup(name), sign);
    }
    return sign;
}

/* A scenario that was edited may ask for other work, so its nights are not
 * compared. That is also how a user ends the warning. */
void
trend_judge_idle(Trend *trend, TrendScenario *scenario, unsigned night)
{
    TrendWork *now = &scenario->work[night];
    g_autofree char *reason = NULL;
    const char *way_out =
        ". If all is well, edit the scenario's title to end this warning";

    for (unsigned i = night; reason == NULL && i > 0; i--) {
        const TrendWork *then = &scenario->work[i - 1];

        if (then->signs != NULL && now->signs != NULL && !then->idle &&
            g_strcmp0(then->scenario_hash, now->scenario_hash) == 0) {
            reason = compare(then, now);
        }
    }
    if (reason == NULL) {
        way_out = "";
        reason = compare_faults(scenario, night);
    }
    if (reason == NULL) {
        return;
    }
    now->idle = true;
    now->troubles++;
    trend_trouble(trend->nights->pdata[night], NULL,
                  "%s: %s; check that the nodes still do their work%s",
                  scenario->name, reason, way_out);
    for (unsigned i = 0; i < trend->plans->len; i++) {
        TrendRow *plan = trend->plans->pdata[i];

        if (trend_is_plan_of(plan, scenario->name) &&
            plan->cells[night].count == 0) {
            plan->cells[night].tried = false;
        }
    }
}

/* Returns why the nodes seem idle @now, or NULL. The caller owns the text. */
static char *
compare(const TrendWork *then, const TrendWork *now)
{
    g_autoptr(GString) names = g_string_new(NULL);
    unsigned count = 0;

    /* A short night may be enough for "gone", but not for a jump. */
    if ((then->runs > 0 && then->halted == 0 && now->halted > now->runs / 2) ||
        trend_has_jumped((TrendRate){then->halted, then->runs},
                         (TrendRate){now->halted, now->runs})) {
        return g_strdup_printf(
            "nodes halted by themselves in %" PRIu64 " of %" PRIu64
            " runs, earlier in %" PRIu64 " of %" PRIu64,
            now->halted, now->runs, then->halted, then->runs);
    }
    for (GTreeNode *node = g_tree_node_first(then->signs); node != NULL;
         node = g_tree_node_next(node)) {
        const char *name = g_tree_node_key(node);
        const TrendRate *old = g_tree_node_value(node);
        const TrendRate *sign = g_tree_lookup(now->signs, name);

        if (old->count > old->runs / 2 && sign != NULL && sign->count == 0 &&
            sweep_summary_missed(old->count, old->runs, now->passed) <=
                IDLE_CHANCE &&
            ++count <= NAMES_SHOWN) {
            g_string_append_printf(names, "%s%s", count > 1 ? ", " : "", name);
        }
    }
    return count == 0
               ? NULL
               : g_strdup_printf("%s%s occurred in most runs of an earlier "
                                 "night, but in no run of this one",
                                 names->str,
                                 count > NAMES_SHOWN ? " and more" : "");
}

/* Like compare(), for faults that no longer change anything. */
static char *
compare_faults(const TrendScenario *scenario, unsigned night)
{
    g_autoptr(GString) names = g_string_new(NULL);

    for (unsigned kind = 1; kind < FAULT_KIND_COUNT; kind++) {
        if (has_stopped(scenario, night, kind)) {
            g_string_append_printf(names, "%s%s", names->len > 0 ? ", " : "",
                                   fault_kind_name((FaultKind)kind));
        }
    }
    return names->len == 0
               ? NULL
               : g_strdup_printf("faults no longer matter (%s)", names->str);
}

/* Compares @night with the last one in which faults of @kind mattered. */
static bool
has_stopped(const TrendScenario *scenario, unsigned night, unsigned kind)
{
    const TrendWork *now = &scenario->work[night];

    if (now->drawn[kind] == 0 || now->mattered[kind] > 0) {
        return false;
    }
    for (unsigned i = night; i > 0; i--) {
        const TrendWork *then = &scenario->work[i - 1];

        if (then->mattered[kind] > 0) {
            return sweep_summary_missed(then->mattered[kind], then->runs,
                                        now->runs) <= IDLE_CHANCE;
        }
    }
    return false;
}
