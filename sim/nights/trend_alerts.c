/* SPDX-License-Identifier: Apache-2.0 */
/* Limits for the failure rate, the time and the resources of each scenario. An
 * alert is shown as long as it holds, but is news only in its first night. */
#include <inttypes.h>
#include <math.h>

#include "sim/nights/trend_private.h"

#define FAILURES_PERCENT 5u
/* A night must lose this much CPU time, because short sweeps vary widely. */
#define TIME_LOST_NS 5e9
/* The mean must grow by this many standard errors, because the runs of a short
 * baseline may all have been cheap ones. */
#define TIME_ERRORS 3

static char *
failure_rate(const TrendWork *work, unsigned night)
{
    uint64_t runs = work[night].runs, failed = runs - work[night].passed;

    return failed * 100 <= runs * FAILURES_PERCENT
               ? NULL
               : g_strdup_printf("%" PRIu64 " of %" PRIu64
                                 " runs did not pass, more than %u %%",
                                 failed, runs, FAILURES_PERCENT);
}

/* Returns the first night with the scenario file of @night, which may be that
 * night itself. A scenario that was edited may need other resources. */
static const TrendWork *
baseline(const TrendWork *work, unsigned night)
{
    const char *hash = work[night].scenario_hash;

    while (work->runs == 0 || g_strcmp0(work->scenario_hash, hash) != 0) {
        work++;
    }
    return work;
}

static char *
run_time(const TrendWork *work, unsigned night)
{
    const TrendWork *first = baseline(work, night);
    double runs = (double)work[night].runs;
    double now = (double)work[night].cpu_ns / runs;
    double then = (double)first->cpu_ns / (double)first->runs;
    double variance =
        (double)work[night].cpu_ms_squares * 1e12 / runs - now * now;
    double noise =
        sqrt(fmax(variance, 0) * (1 / runs + 1 / (double)first->runs));

    return now <= 2 * then || (now - then) * runs < TIME_LOST_NS ||
                   now - then < TIME_ERRORS * noise
               ? NULL
               : g_strdup_printf("a run takes %.1f ms, more than twice the "
                                 "baseline of %.1f ms",
                                 now / 1e6, then / 1e6);
}

static TrendRate
short_of_memory(const TrendWork *work)
{
    const TrendRate *rate =
        work->signs != NULL ? g_tree_lookup(work->signs, "memory-short") : NULL;

    return (TrendRate){rate != NULL ? rate->count : 0, work->runs};
}

/* Some scenarios use up the memory of nodes on purpose. So this is compared
 * with the baseline. */
static char *
resources(const TrendWork *work, unsigned night)
{
    const TrendWork *last = &work[night];
    TrendRate then = short_of_memory(baseline(work, night));
    TrendRate now = short_of_memory(last);

    if (last->exhausted > 0) {
        return g_strdup_printf("%" PRIu64 " of %" PRIu64
                               " runs ran out of memory or disk space",
                               last->exhausted, last->runs);
    }
    if (!trend_has_jumped(then, now) &&
        (then.count > 0 || now.count == 0 || last->drawn[FAULT_MEMORY] > 0)) {
        return NULL;
    }
    return g_strdup_printf("nodes used up their memory in %" PRIu64
                           " of %" PRIu64 " runs, earlier in %" PRIu64
                           " of %" PRIu64,
                           now.count, now.runs, then.count, then.runs);
}

/* Each function returns the text of its alert, or NULL. */
static const struct {
    const char *kind;
    char *(*judge)(const TrendWork *work, unsigned night);
} rules[] = {{"failure_rate", failure_rate},
             {"time", run_time},
             {"resources", resources}};

void
trend_judge_alerts(Trend *trend, const TrendScenario *scenario)
{
    bool held[G_N_ELEMENTS(rules)] = {false};

    for (unsigned at = 0; at < trend->nights->len; at++) {
        TrendNight *night = trend->nights->pdata[at];

        for (unsigned i = 0;
             scenario->work[at].runs > 0 && i < G_N_ELEMENTS(rules); i++) {
            TrendAlert alert = {rules[i].kind, scenario->name,
                                rules[i].judge(scenario->work, at), !held[i]};

            held[i] = alert.text != NULL;
            if (held[i]) {
                g_array_append_val(night->alerts, alert);
            }
        }
    }
}
