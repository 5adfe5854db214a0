/* SPDX-License-Identifier: Apache-2.0 */
/* The metrics that measure a wait: their SQL, and their words for captions. */
#include "sim/sweep/summary/sweep_lower_bounds.h"

#include <string.h>

#include "sim/metrics/lower_bounds.h"
#include "sim/metrics/outage.h"
#include "sim/protocols/protocol_metrics.h"
#include "sim/sweep/database/results_private.h"

#define FAILOVER_TIME                                                          \
    "Failover time: from the loss of a leader to the first successful "        \
    "operation under the next one. It includes the time that clients need to " \
    "notice the loss."
#define FAILOVER_NEEDS "clients, and the loss of a leader that served them"
#define RECOVERY_NEEDS "a fault that hits a node, and clients that ask after it"

/* Conditions for sweep_wait_sql(). */
#define UNSERVED "{operations_ok} = 0 AND {outage_max_ns} >= LONG"
/* The program must have leaders: it had a candidate, or a leader elsewhere. */
#define UNLED                                                                  \
    "{operations_ok} + {elections} = 0 AND {leaderless_ns} >= LONG AND"        \
    " ({candidacies} > 0 OR"                                                   \
    "  EXISTS (SELECT 1 FROM runs AS TABLE WHERE {elections} > 0))"
/* It stalled by itself, so that a fault found no leader to hit. */
#define STALLED "{recovery_ns} = 0 AND {outage_open_ns} >= LONG"
/* In a sweep of an older build, the time without a leader stands in. */
#define CLIENTS_DECIDE                                                         \
    "NOT (" SWEEP_WAIT_IDLE ") AND {failover_time_max_ns} >"                   \
    " 2 * ifnull(nullif({takeover_max_ns}, 0), nullif({failover_max_ns}, 0))"

/* sim/metrics/lower_bounds.c names the metric of the open wait. */
typedef struct Wait {
    const char *name;
    const char *dead; /* the service did not work, even without a fault */
    const char *meaning, *needs;
} Wait;

static const Wait waits[] = {
    {METRIC(failover_max_ns), UNLED,
     "Time without a leader: from the loss of a leader to the election of the "
     "next one. A leader that is cut off leads until it gives up.",
     "the loss of a leader"},
    {METRIC(takeover_max_ns), UNSERVED,
     "Takeover: from the loss of a leader to the election of the next one that "
     "served. Clients may need longer to find it.",
     FAILOVER_NEEDS},
    {METRIC(failover_time_max_ns), UNSERVED, FAILOVER_TIME, FAILOVER_NEEDS},
    {METRIC(failover_time_mean_ns), UNSERVED, FAILOVER_TIME, FAILOVER_NEEDS},
    {METRIC(outage_max_ns), UNSERVED,
     "Outage: clients waited and no operation succeeded. The start of the run "
     "is included.",
     "clients"},
    {METRIC(steady_outage_max_ns), UNSERVED,
     "Steady outage: clients waited and no operation succeeded. The start of "
     "the cluster is left out.",
     "clients"},
    {METRIC(recovery_ns), UNSERVED " OR " STALLED,
     "Recovery: from the last fault or heal until a new operation succeeded. "
     "It has not ended if the service stalled again for the last second.",
     RECOVERY_NEEDS},
    {METRIC(unrecovered), UNSERVED " OR " STALLED,
     "Not recovered: no new operation succeeded after the last fault or heal, "
     "or the service came back but stalled again for the last second of the "
     "run.",
     RECOVERY_NEEDS}};

static void fill(Results *results, SweepTableMetric *metric, const Wait *wait);
static void fill_share(Results *results, SweepTableMetric *metric,
                       const Wait *wait, const char *open);
static LowerBound bound_of(const char *name);
static void add_remark(SweepTableMetric *metric, char *condition, bool left_out,
                       const char *words);
static void add_reason(SweepTableMetric *metric, const char *applies,
                       const char *reason, bool omits_open);

bool
sweep_wait_metric(Results *results, SweepTableMetric *metric)
{
    for (unsigned i = 0; i < G_N_ELEMENTS(waits); i++) {
        if (strcmp(metric->name, waits[i].name) == 0 &&
            sweep_wait_has(results, metric->name)) {
            fill(results, metric, &waits[i]);
            return true;
        }
    }
    return false;
}

void
sweep_wait_latency(Results *results, SweepTableMetric *metric)
{
    metric->unfinished = sweep_wait_sql(results, "runs", UNSERVED);
    add_remark(metric, g_strdup(metric->unfinished), false,
               "never worked and count as never: no operation succeeded");
    if (metrics_is_response_time(metric->name)) {
        metric->at_least =
            sweep_wait_sql(results, "runs", "{%s} > 0 AND NOT (" UNSERVED ")",
                           bound_of(metric->name).count);
        add_remark(
            metric, g_strdup(metric->at_least), false,
            "have only a lower bound: too many operations got no answer");
    }
}

/* @name must be a wait or a steady latency. */
static LowerBound
bound_of(const char *name)
{
    LowerBound bound;
    bool found = lower_bounds_get(name, 0, &bound);

    g_assert(found);
    return bound;
}

/* Lets captions say how many runs have failures that @metric leaves out. */
static void
add_missed(SweepTableMetric *metric)
{
    static const char *const means[][3] = {
        {METRIC(suspicion_mean_ns), METRIC(failures_unsuspected),
         "unsuspected-mean"},
        {METRIC(detection_mean_ns), METRIC(failures_undetected),
         "undetected-mean"},
        {METRIC(all_know_mean_ns), METRIC(failures_unknown),
         "not-all-know-mean"}};

    for (unsigned i = 0; i < G_N_ELEMENTS(means); i++) {
        if (strcmp(metric->name, means[i][0]) == 0) {
            g_autofree char *words = g_strdup_printf(
                "have missed failures, which this mean leaves out; %s counts "
                "them",
                means[i][2]);

            add_remark(metric, g_strdup_printf("{%s} > 0", means[i][1]), false,
                       words);
        }
    }
}

void
sweep_wait_companions(Results *results, SweepTableMetric *metric,
                      bool omits_open)
{
    g_autoptr(GString) any = g_string_new("0");
    LowerBound bound;

    add_missed(metric);
    if (sweep_wait_has(results, METRIC(jobs_after_end))) {
        add_remark(
            metric, g_strdup("{jobs_after_end} > 0"), false,
            "cover only a part of their job trace; set a longer duration");
    }
    for (unsigned i = 0; lower_bounds_get(metric->name, i, &bound); i++) {
        g_autofree char *applies =
            g_strdup_printf("{%s} * %u.0 > {%s} * %u.0", bound.count,
                            100 - bound.percent, bound.rest, bound.percent);

        if (sweep_wait_has(results, bound.count)) {
            g_string_append_printf(any, " OR %s", applies);
            add_reason(metric, applies, bound.reason, omits_open);
        }
    }
    metric->unfinished =
        g_strdup_printf("%s IS NULL AND (%s)", metric->expression, any->str);
    metric->at_least = g_strdup(omits_open ? "0" : any->str);
    metric->incomplete = g_strdup(omits_open ? any->str : "0");
}

/* Lets captions count the runs for which the SQL @applies is true. */
static void
add_reason(SweepTableMetric *metric, const char *applies, const char *reason,
           bool omits_open)
{
    const char *const cases[][2] = {
        {"NOT NULL",
         omits_open
             ? "have an incomplete value, which may be too low or too high"
             : "have only a lower bound"},
        {"NULL", "count as never"}};

    for (unsigned i = 0; i < G_N_ELEMENTS(cases); i++) {
        g_autofree char *words = g_strdup_printf("%s: %s", cases[i][1], reason);

        add_remark(metric,
                   g_strdup_printf("%s AND %s IS %s", applies,
                                   metric->expression, cases[i][0]),
                   false, words);
    }
}

char *
sweep_wait_open(Results *results, const char *table, const char *name)
{
    for (unsigned i = 0; i < G_N_ELEMENTS(waits); i++) {
        if (strcmp(name, waits[i].name) == 0 && g_str_has_suffix(name, "_ns") &&
            sweep_wait_has(results, bound_of(name).count)) {
            return sweep_wait_sql(results, table, "max({%s}, (%s) * LONG)",
                                  bound_of(name).count, waits[i].dead);
        }
    }
    return g_strdup("0");
}

static void
fill(Results *results, SweepTableMetric *metric, const Wait *wait)
{
    const LowerBound bound = bound_of(wait->name);
    const char *open = bound.count;
    bool recovery = strcmp(wait->name, METRIC(recovery_ns)) == 0;

    metric->needs = wait->needs;
    if (strcmp(wait->name, METRIC(unrecovered)) == 0) {
        fill_share(results, metric, wait, open);
        return;
    }
    metric->meaning = g_strconcat(
        wait->meaning,
        sweep_wait_has(results, open)
            ? " Never: the run ended in this wait, which had taken more than "
              "half of it."
            : " A wait that has not ended counts until the end of the run.",
        NULL);
    metric->expression =
        sweep_wait_sql(results, "runs", "nullif({%s}, 0)", wait->name);
    metric->unfinished = sweep_wait_sql(
        results, "runs", "{%s} >= max(LONG, virtual_ns / 2 + 1) OR %s", open,
        wait->dead);
    metric->at_least = sweep_wait_sql(results, "runs", "{%s} > 0 AND NOT (%s)",
                                      open, metric->unfinished);
    add_remark(
        metric, sweep_wait_sql(results, "runs", "%s", wait->dead), false,
        recovery
            ? "never worked, or stalled without a fault. They count as never"
            : "never worked: they had no leader or no successful operation. "
              "They count as never");
    add_remark(metric, g_strdup(metric->at_least), false,
               "ended during such a wait. Their values are lower bounds");
    if (recovery) {
        add_remark(metric, g_strdup("{recovery_idle_ns} >= LONG"), false,
                   "had idle clients for a part of this time, so their values "
                   "are too high");
    }
    if (g_str_has_prefix(wait->name, "failover_time_")) {
        add_remark(metric, sweep_wait_sql(results, "runs", CLIENTS_DECIDE),
                   false,
                   "had a new leader for most of this time. The clients' "
                   "time-out or their search for it decides their value; draw "
                   "takeover-time for the cluster's part");
        add_remark(metric, sweep_wait_sql(results, "runs", SWEEP_WAIT_IDLE),
                   false,
                   "had idle clients for a part of this time, so their values "
                   "are too high; draw takeover-time");
    }
}

/* A run that ends early in its recovery has neither recovered nor failed to. */
static void
fill_share(Results *results, SweepTableMetric *metric, const Wait *wait,
           const char *open)
{
    metric->yes_or_no = true;
    metric->meaning = g_strdup(wait->meaning);
    add_remark(metric, sweep_wait_sql(results, "runs", "%s", wait->dead), false,
               "never worked, or stalled without a fault. They count as not "
               "recovered");
    add_remark(metric,
               sweep_wait_sql(results, "runs",
                              "{%s} BETWEEN 1 AND LONG - 1 AND NOT (%s)", open,
                              wait->dead),
               true, "that ended less than 1 s into their only wait");
    /* A check of recovery may have stopped such a run early. */
    metric->expression = sweep_wait_sql(
        results, "runs",
        "CASE WHEN {unrecovered} = 1 OR %s THEN 1 WHEN {recovery_ns} >"
        "  {%s} AND verdict " SWEEP_TABLE_WHOLE " THEN 0 END",
        wait->dead, open);
}

/* @condition is taken. */
static void
add_remark(SweepTableMetric *metric, char *condition, bool left_out,
           const char *words)
{
    metric->remarks =
        g_renew(SweepTableRemark, metric->remarks, metric->remark_count + 1);
    metric->remarks[metric->remark_count++] =
        (SweepTableRemark){condition, g_strdup(words), left_out};
}

char *
sweep_wait_sql(Results *results, const char *table, const char *format, ...)
{
    g_autofree char *least =
        g_strdup_printf("%" G_GUINT64_FORMAT, (uint64_t)OUTAGE_MIN);
    g_autofree char *text = NULL;
    g_auto(GStrv) parts = NULL;
    GString *out = g_string_new(NULL);
    va_list arguments;

    va_start(arguments, format);
    text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    parts = g_strsplit_set(text, "{}", -1);
    for (unsigned i = 0; parts[i] != NULL; i++) {
        if (i % 2 == 0) {
            g_string_append(out, parts[i]);
        } else if (sweep_wait_has(results, parts[i])) {
            g_string_append_printf(out, "ifnull(TABLE.metric_%s, 0)", parts[i]);
        } else {
            g_string_append_c(out, '0');
        }
    }
    g_string_replace(out, "LONG", least, 0);
    g_string_replace(out, "TABLE", table, 0);
    return g_string_free(out, FALSE);
}

bool
sweep_wait_has(Results *results, const char *name)
{
    g_autofree char *column = g_strconcat("metric_", name, NULL);

    return results_has_column(results, column);
}
