/* SPDX-License-Identifier: Apache-2.0 */
/* Finds out which metrics apply to the program of a sweep, and which vary. */
#include "sim/sweep/summary/sweep_choice.h"

#include <math.h>
#include <string.h>

#include "sim/checks/criterion.h"
#include "sim/companion/companion.h"
#include "sim/sweep/database/results_private.h"
#include "sim/sweep/summary/sweep_lower_bounds.h"

/* Leaves room for the main metrics of companions. */
#define OWN_MAX (SWEEP_CHOICE_MAIN_MAX - 16)

/* The metrics that belong to no protocol. A run without clients or without the
 * loss of a leader has no value of them, except for elections. */
static const struct {
    const char *name, *heading;
    bool of_leaders;
} common[] = {
    {"elections", "elections", true},
    {"availability", "availability", false},
    {"steady_latency_p99_ns", "steady-latency.p99", false},
    {"latency_p99_ns", "latency.p99", false},
    {"takeover_max_ns", "takeover-time", true},
    {"failover_max_ns", "no-leader.max", true},
    {"failover_time_max_ns", "failover-time", false},
    {"unrecovered", "unrecovered", false},
};

/* Metrics that are shown only if a sweep has no value of the better ones, as
 * those of older versions do. The better one must be considered first. */
static const struct {
    const char *older, *better;
} replaced[] = {
    {"latency_p99_ns", "steady_latency_p99_ns"},
    {"failover_max_ns", "takeover_max_ns"},
    {"detection_mean_ns", "undetected_mean_ns"},
    {"messages_per_minute", "steady_messages_per_minute"},
    {"broker_confirms_milli_per_s", "steady_confirms_milli_per_s"},
    {"broker_end_to_end_p99_ns", "steady_end_to_end_p99_ns"},
    {"broker_gap_max_ns", "steady_gap_max_ns"},
    {"makespan_open_ns", "makespan_ns"},
};

/* What the variants that were read so far have of a metric. */
typedef struct Spread {
    bool valued; /* some run has a value */
    double first;
    bool differs;
    bool lacking; /* a variant has complete runs, but no value */
    bool median_above_zero;
} Spread;

static unsigned add_main(Results *results, bool views, const char **names,
                         unsigned count);
static int views_last(const void *left, const void *right);
static bool is_built_in(const char *name);
static const char *better_than(const char *name);
static bool has_leaders(const SweepTable *table, bool everywhere,
                        uint64_t *found, GError **error);
static bool consider(GArray *choices, const SweepTable *table,
                     const SweepTable *other, SweepChoice choice,
                     GError **error);
static bool add_variants(Spread *spread, const SweepTable *table,
                         const SweepTableMetric *metric, GError **error);
static void clear_choice(void *choice);

GArray *
sweep_choice_new(const SweepTable *table, const SweepTable *other,
                 GError **error)
{
    g_autoptr(GArray) choices = sweep_choice_array();
    const char *names[SWEEP_CHOICE_MAIN_MAX];
    unsigned count = sweep_choice_main(table->results, names);
    uint64_t leaders = 0, idle = 0;
    /* Pauses of the clients decide the median of some variant. */
    g_autofree char *any_idle = sweep_wait_sql(
        table->results, "runs",
        "SELECT max(share) >= 0.5 FROM (SELECT avg(" SWEEP_WAIT_IDLE
        ") AS share FROM runs WHERE {failover_time_max_ns} > 0 GROUP BY "
        "variant)");
    bool good = true;

    for (unsigned i = 0; good && i < count; i++) {
        /* A short name is freed with the user's companion. */
        const char *heading = g_intern_string(criterion_short_name(names[i]));

        good = consider(
            choices, table, other,
            (SweepChoice){.metric.name = names[i], .heading = heading}, error);
    }
    /* A variant without a leader counts as never led. If the program has other
     * metrics, it may instead need none, as a single broker does. */
    good = good && has_leaders(table, count > 0, &leaders, error) &&
           results_numbers(table->results, any_idle, &idle, 1, error);
    for (unsigned i = 0; good && i < G_N_ELEMENTS(common); i++) {
        SweepChoice choice = {.metric.name = common[i].name,
                              .heading = common[i].heading,
                              .table_only =
                                  strcmp(common[i].name, "elections") == 0};

        good =
            (common[i].of_leaders && leaders == 0) ||
            (idle > 0 && g_str_has_prefix(common[i].name, "failover_time")) ||
            consider(choices, table, other, choice, error);
    }
    /* The sort is stable. */
    g_array_sort(choices, views_last);
    return good ? g_steal_pointer(&choices) : NULL;
}

static bool
is_of_views(const SweepChoice *choice)
{
    const Companion *companion;

    for (unsigned i = 0; (companion = companion_at(i)) != NULL; i++) {
        for (const CompanionTitle *row = companion->titles;
             row != NULL && row->name != NULL; row++) {
            if (strcmp(row->name, choice->metric.name) == 0) {
                return strcmp(companion->name, "views") == 0;
            }
        }
    }
    return false;
}

/* If a program has tasks, clients or leaders, these matter more than its
 * membership. */
static int
views_last(const void *left, const void *right)
{
    return is_of_views(left) - is_of_views(right);
}

unsigned
sweep_choice_main(Results *results, const char *names[SWEEP_CHOICE_MAIN_MAX])
{
    sqlite3_stmt *list =
        results_prepare(results,
                        "SELECT substr(name, 8) FROM pragma_table_info('runs')"
                        "  WHERE name GLOB 'metric_*' ORDER BY cid",
                        NULL);
    unsigned count = 0;

    while (count < OWN_MAX && sqlite3_step(list) == SQLITE_ROW) {
        if (!is_built_in(results_column(list, 0))) {
            names[count++] = g_intern_string(results_column(list, 0));
        }
    }
    sqlite3_finalize(list);
    /* If a program runs tasks, these matter more than its membership. */
    count = add_main(results, false, names, count);
    return add_main(results, true, names, count);
}

/* Adds to the @count @names the main metrics of the companion of views, or with
 * @views false those of all others. Returns the new count. */
static unsigned
add_main(Results *results, bool views, const char **names, unsigned count)
{
    const Companion *companion;

    for (unsigned i = 0; (companion = companion_at(i)) != NULL; i++) {
        const CompanionTitle *row = companion->titles;

        if (row == NULL || (strcmp(companion->name, "views") == 0) != views) {
            continue;
        }
        for (; row->name != NULL && count < SWEEP_CHOICE_MAIN_MAX; row++) {
            if ((row->main || better_than(row->name) != NULL) &&
                sweep_wait_has(results, row->name)) {
                names[count++] = row->name;
            }
        }
    }
    return count;
}

/* Built-in metrics have a manual, or belong to a family whose names are made
 * during the run. */
static bool
is_built_in(const char *name)
{
    return sweep_table_manual(name) != NULL || metrics_is_built_in(name) ||
           g_regex_match_simple("^(faults_|steady_.*_(clients|topic)_)", name,
                                0, 0);
}

/* Returns the metric that replaces @name, or NULL. */
static const char *
better_than(const char *name)
{
    for (unsigned i = 0; i < G_N_ELEMENTS(replaced); i++) {
        if (strcmp(name, replaced[i].older) == 0) {
            return replaced[i].better;
        }
    }
    return NULL;
}

/* Sets *@found to 1 if some variant had a leader or a candidate, or with
 * @everywhere if each one had. Otherwise sets it to 0. */
static bool
has_leaders(const SweepTable *table, bool everywhere, uint64_t *found,
            GError **error)
{
    g_autofree char *text =
        sweep_wait_sql(table->results, "runs",
                       "SELECT %s(led) FROM (SELECT max({elections} + "
                       "{candidacies}) > 0 AS led"
                       "  FROM runs GROUP BY variant)",
                       everywhere ? "min" : "max");

    return results_numbers(table->results, text, found, 1, error);
}

/* Completes @choice and adds it to @choices, if both sweeps have its metric,
 * @choices has no better one, and some run has a value. */
static bool
consider(GArray *choices, const SweepTable *table, const SweepTable *other,
         SweepChoice choice, GError **error)
{
    const char *name = choice.metric.name;
    const char *better = better_than(name);
    Spread spread = {0};
    bool good = true;

    for (unsigned i = 0; i < choices->len; i++) {
        if (g_strcmp0(g_array_index(choices, SweepChoice, i).metric.name,
                      better) == 0) {
            return true;
        }
    }
    if (sweep_table_common_metric(table, other, name, &choice.metric, NULL)) {
        good = add_variants(&spread, table, &choice.metric, error) &&
               (other == NULL ||
                add_variants(&spread, other, &choice.metric, error));
    }
    if (!good || !spread.valued) {
        clear_choice(&choice);
        return good;
    }
    choice.varies = spread.differs || (spread.lacking && spread.first > 0);
    choice.statistic = choice.metric.yes_or_no ? SWEEP_STATISTIC_SHARE
                       : spread.median_above_zero || !choice.varies
                           ? SWEEP_STATISTIC_MEDIAN
                           : SWEEP_STATISTIC_MEAN;
    g_array_append_val(choices, choice);
    return true;
}

static bool
add_variants(Spread *spread, const SweepTable *table,
             const SweepTableMetric *metric, GError **error)
{
    for (unsigned i = 0; i < table->variants->len; i++) {
        unsigned number =
            g_array_index(table->variants, SweepTableVariant, i).number;
        g_autoptr(GArray) values =
            sweep_table_values(table, metric, number, error);
        uint64_t runs = 0, whole = 0, above_zero = 0;

        if (values == NULL ||
            (values->len == 0 &&
             !sweep_table_runs(table, number, &runs, &whole, error))) {
            return false;
        }
        spread->lacking |= whole > 0;
        for (unsigned j = 0; j < values->len; j++) {
            SweepTableValue run = g_array_index(values, SweepTableValue, j);
            bool unended = run.at_least || isinf(run.value) ||
                           (metric->yes_or_no && run.value > 0);

            spread->first = spread->valued ? spread->first : run.value;
            spread->valued = true;
            spread->differs |=
                run.value != spread->first || (unended && run.value > 0);
            above_zero += run.value > 0;
        }
        spread->median_above_zero |=
            above_zero > 0 && 2 * above_zero >= values->len;
    }
    return true;
}

static void
clear_choice(void *choice)
{
    sweep_table_metric_clear(&((SweepChoice *)choice)->metric);
}

GArray *
sweep_choice_array(void)
{
    GArray *choices = g_array_new(FALSE, TRUE, sizeof(SweepChoice));

    g_array_set_clear_func(choices, clear_choice);
    return choices;
}

bool
sweep_choice_constant(const SweepTable *table, const SweepChoice *choice,
                      SweepEstimate *estimate, GError **error)
{
    g_assert(!choice->varies);
    *estimate = (SweepEstimate){0};
    for (unsigned i = 0; estimate->runs == 0 && i < table->variants->len; i++) {
        if (!sweep_estimate(
                table, &choice->metric,
                g_array_index(table->variants, SweepTableVariant, i).number,
                choice->statistic, 0, estimate, error)) {
            return false;
        }
    }
    return true;
}
