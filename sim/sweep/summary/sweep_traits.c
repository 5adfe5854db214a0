/* SPDX-License-Identifier: Apache-2.0 */
/* Goes by the name, so it also serves the sweeps of older builds, and guesses
 * for the metrics that a user has not declared. */
#include "sim/sweep/summary/sweep_traits.h"

#include <string.h>

#include "sim/checks/properties.h"
#include "sim/sweep/database/results_private.h"

#define WORD(words) "(^|_)(" words ")(_|$)"

#define MISHAPS                                                                \
    "errors?|fail(ed|ures)|timeouts|retries|drop(s|ped)|refus(ed|als)|"        \
    "rejected|misse[sd]|elections|unavailability"
#define LOSSES "lost|stale|corrupt|duplicated?s?"

#define OUTAGE  "outage|fail-?over|take-?over|downtime|pause"
#define LATENCY "latenc|delay"

/* The first row whose pattern matches counts. */
static const struct {
    const char *pattern, *subject; /* NULL: the metric is its own subject */
    int better;
    bool harm;
} rows[] = {
    {"^(with_outage|unrecovered|tasks_(dead|failed|refused)|jobs_too_large|"
     "broker_(refused|missed|dead_letters))$",
     NULL, -1, true},
    {"^false_(positives|suspicions|deaths)", "false", -1, true},
    {"^broker_lost$", SWEEP_TRAITS_LOSS, -1, true},
    {"^broker_untaken$", SWEEP_TRAITS_LOSS, -1, false},
    {"^(failover|takeover|steady_outage|(steady|broker)_gap)_.*_?ns$", OUTAGE,
     -1, false},
    {"(^|_)availability", SWEEP_TRAITS_SERVED, 1, false},
    {"^(elections|failures_undetected)$", NULL, 0, false},
    {"^tasks_completed$|^task_throughput", "throughput|makespan", 1, false},
    {"makespan|^tasks_unfinished$", "throughput|makespan", -1, false},
    {"(^|_)throughput|_ok$|^(?!.*" WORD(MISHAPS "|" LOSSES) ").*_per_s$",
     "throughput|capacity", 1, false},
    {"utilisation_ppb$", SWEEP_TRAITS_USE, 0, false},
    {"task_turnaround", "turnaround", -1, false},
    {"task_wait|job_delay", "wait", -1, false},
    {"_confirm_.*_ns$", "confirm", -1, false},
    {"_end_to_end_.*_ns$", LATENCY "|backlog", -1, false},
    {"^broker_backlog", LATENCY "|backlog", 0, false},
    {"^(undetected|detection|not_all_know)_", "detect", -1, false},
    {"^(steady_)?(latency|load)_.*_ns$", LATENCY, -1, false},
    {"^cross_", "traffic|\\bcross", -1, false},
    {"^(steady_)?messages[-_]", "traffic|packets", -1, false},
    {"^(steady_)?(period|sent)_bytes", "traffic|bandwidth", -1, false},
    {"^all_know_", NULL, -1, false},
    {"^(disk|log)_max_bytes$", "storage|disk space|log size", -1, false},
    {"^disk_syncs$", "iops", 0, false},
    {"^disk_", "wear", -1, false},
    {"^busiest_", "cpu", -1, false},
    {"_(failed|timeout)$|error.rate", SWEEP_TRAITS_SERVED, -1, false},
    {"^(?!.*_ns$).*" WORD(LOSSES), NULL, -1, true},
    {WORD("latency|wait|gap|outage|lag|delay|recovery|failover|downtime|p\\d+|"
          "repeated.attempts|requeues|redelivered|backlog|offline|" MISHAPS),
     NULL, -1, false},
    {"", NULL, 0, false}};

void
sweep_traits_set(Results *results, SweepTableMetric *metric)
{
    sqlite3_stmt *find = results_prepare(
        results,
        "SELECT substr(name, length(?1) + 9) FROM properties WHERE kind = "
        "'" PROPERTIES_SUITE "' AND name GLOB 'metric ' || ?1 || ' *'",
        NULL);
    unsigned row = 0;

    while (!g_regex_match_simple(rows[row].pattern, metric->name, G_REGEX_RAW,
                                 0)) {
        row++;
    }
    metric->better = rows[row].better;
    metric->harm = rows[row].harm;
    metric->subject = rows[row].subject;
    if (find != NULL &&
        sqlite3_bind_text(find, 1, metric->name, -1, NULL) == SQLITE_OK &&
        sqlite3_step(find) == SQLITE_ROW) {
        /* See script_checks_metric(). */
        const char *text = results_column(find, 0), *title = strchr(text, ' ');
        g_autofree char *old = metric->label;

        if (text[0] != '-') {
            metric->better = g_str_has_prefix(text, "safe")   ? metric->better
                             : g_str_has_prefix(text, "more") ? 1
                                                              : -1;
            metric->harm = g_str_has_prefix(text, "harm");
        }
        if (metric->harm) { /* a script may count it only if it happens */
            g_autofree char *own = metric->expression;

            metric->expression = g_strdup_printf("ifnull(%s, 0)", own);
        }
        metric->subject = NULL;
        metric->label = title == NULL || title[1] == '\0'
                            ? g_strdup(old)
                            : g_strconcat(title + 1, strstr(old, " ("), NULL);
    }
    sqlite3_finalize(find);
}
