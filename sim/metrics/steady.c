/* SPDX-License-Identifier: Apache-2.0 */
/* Only the end of the run shows whether an operation follows the start. So
 * operations are counted twice, with the start and without it. */
#include "sim/metrics/steady.h"

#include "nodes/quantity.h"
#include "sim/metrics/metrics_private.h"

/* A quantile is a lower bound if unanswered operations could raise it by more
 * than this part of it. */
#define TOLERANCE 20u

typedef struct Tally {
    uint64_t ok, other;
    Outage outage;
    uint64_t later_ok; /* successes after a long outage or a failure */
    SimTime failed_at; /* when the first operation without success ended */
} Tally;

/* An operation that was not served. */
typedef struct Aside {
    SimTime time, at;
    unsigned group;
    SteadyEnd end;
    bool early; /* it ended before the cluster was up */
} Aside;

typedef struct Series {
    Histogram *answered; /* NULL until it is needed */
    SteadyTimes times;
    WaitLimit limits[STEADY_QUANTILES];
    bool measured, limited;
} Series;

/* The index of the series of all clients. */
#define ALL STEADY_GROUPS_MAX

struct Steady {
    const Scenario *scenario;
    Startup *startup;
    Profile *profile;
    SimTime started_at; /* `after` counts from this time on */
    SimTime from, to;   /* clients are active in this time */
    bool scripted;      /* some clients are active until their last input */
    Tally whole, after;
    bool followed;   /* `after` has an operation that is no step of the start */
    GArray *aside;   /* Aside */
    GArray *started; /* bool, by client: an operation has succeeded */
    unsigned starting; /* open operations that began before that */
    Series series[ALL + 1];
};

static void count(Tally *tally, SimTime at, bool ok);
static unsigned group_of(const Steady *steady, NodeId client);
static void add_answered(Steady *steady, unsigned group, SimTime time);
static Histogram *histogram_of(Steady *steady, unsigned index);
static bool counts(const Aside *one, SimTime slowest);
static void close_series(Steady *steady, unsigned index);
static uint64_t ratio(uint64_t part, uint64_t whole, uint64_t scale);

/* Begins `after` again if the start has had another step. */
static void
follow_start(Steady *steady)
{
    if (steady->started_at != steady->startup->end) {
        steady->started_at = steady->startup->end;
        steady->followed = false;
        steady->after = (Tally){
            .outage = outage_since(&steady->whole.outage, steady->started_at)};
    }
}

/* The operations so far have turned out to be a part of the start. */
static void
forget_times(Steady *steady)
{
    g_array_set_size(steady->aside, 0);
    for (unsigned i = 0; i <= ALL; i++) {
        g_clear_pointer(&steady->series[i].answered, g_free);
    }
}

/* Forgets the wait until @at, if only the starts of clients have caused it. */
static void
skip_own_starts(Steady *steady, SimTime at)
{
    Outage *outage = &steady->after.outage;

    if (outage->open == steady->starting && outage->ended <= outage->since &&
        at <= steady->startup->limit) {
        outage->since = at;
    }
}

bool
steady_invoke(Steady *steady, NodeId client, SimTime at)
{
    bool starts;

    g_array_set_size(steady->started, MAX(steady->started->len, client + 1));
    starts = !g_array_index(steady->started, bool, client);
    follow_start(steady);
    if (!starts) {
        skip_own_starts(steady, at);
    }
    steady->starting += starts;
    steady->from = MIN(steady->from, at);
    outage_invoke(&steady->whole.outage, at);
    outage_invoke(&steady->after.outage, at);
    return starts;
}

void
steady_end(Steady *steady, NodeId client, bool starts, SimTime began,
           SimTime at, SteadyEnd end)
{
    Startup *startup = steady->startup;
    Aside one = {.at = at, .group = group_of(steady, client), .end = end};

    g_assert(began <= at && steady->whole.outage.open > 0 &&
             steady->starting >= starts);
    if (end == STEADY_ANSWERED) {
        startup_up(startup, at);
        skip_own_starts(steady, at);
        g_array_index(steady->started, bool, client) = true;
    }
    steady->starting -= starts;
    one.early = startup->up == SIM_NEVER;
    steady->to = MAX(steady->to, at);
    if (end != STEADY_OPEN && !one.early && startup_step(startup, began, at)) {
        count(&steady->whole, at, end == STEADY_ANSWERED);
        steady->started_at = at;
        steady->followed = false;
        steady->after =
            (Tally){.ok = end == STEADY_ANSWERED,
                    .outage = outage_since(&steady->whole.outage, at)};
        return;
    }
    follow_start(steady);
    if (end != STEADY_OPEN) {
        if (!steady->followed) {
            forget_times(steady);
        }
        count(&steady->whole, at, end == STEADY_ANSWERED);
        count(&steady->after, at, end == STEADY_ANSWERED);
        steady->followed = true;
    }
    one.time = startup_after(startup, began, at);
    if (end != STEADY_ANSWERED) {
        g_array_append_val(steady->aside, one);
    } else if (!starts || at > startup->limit) {
        add_answered(steady, one.group, one.time);
        profile_add(steady->profile, PROFILE_OPERATIONS, at, one.time, true);
    }
}

static void
count(Tally *tally, SimTime at, bool ok)
{
    outage_end(&tally->outage, at, ok);
    if (!ok && tally->other == 0) {
        tally->failed_at = at;
    }
    tally->later_ok += ok && tally->other + tally->outage.total > 0;
    tally->ok += ok;
    tally->other += !ok;
}

/* Returns ALL if the group of @client has no series of its own. */
static unsigned
group_of(const Steady *steady, NodeId client)
{
    const Scenario *scenario = steady->scenario;
    const ClientGroup *group =
        scenario != NULL && scenario->client_group_count > 1
            ? scenario_client_group(scenario, client)
            : NULL;

    return group != NULL ? MIN((unsigned)(group - scenario->clients), ALL)
                         : ALL;
}

static void
add_answered(Steady *steady, unsigned group, SimTime time)
{
    histogram_add(histogram_of(steady, ALL), time);
    if (group != ALL) {
        histogram_add(histogram_of(steady, group), time);
    }
}

static Histogram *
histogram_of(Steady *steady, unsigned index)
{
    Series *series = &steady->series[index];

    if (series->answered == NULL) {
        series->answered = g_new0(Histogram, 1);
    }
    return series->answered;
}

void
steady_close(Steady *steady, SimTime at)
{
    follow_start(steady);
    outage_close(&steady->whole.outage, at);
    outage_close(&steady->after.outage, at);
    if (steady->aside->len == 0 && steady->series[ALL].answered == NULL) {
        return;
    }
    close_series(steady, ALL);
    for (unsigned i = 0;
         steady->scenario != NULL && steady->scenario->client_group_count > 1 &&
         i < MIN(steady->scenario->client_group_count, ALL);
         i++) {
        close_series(steady, i);
    }
}

/* Most runs end during an ordinary operation, which says nothing. @slowest is
 * the longest time of an answered operation. */
static bool
counts(const Aside *one, SimTime slowest)
{
    return one->end != STEADY_OPEN || one->time > MIN(slowest, OUTAGE_MIN);
}

/* Computes each quantile twice: as if unanswered operations had been answered
 * at their end, and as if they never were. */
static void
close_series(Steady *steady, unsigned index)
{
    static const unsigned ppms[STEADY_QUANTILES] = {500000, 990000, 1000000};
    Series *series = &steady->series[index];
    Histogram *low = histogram_of(steady, index);
    /* Keeps `low` as it was before it gets other times. */
    g_autofree Histogram *copy = NULL;
    uint64_t ended = 0, unserved = 0;
    SimTime slowest = low->max;
    bool with_start = steady->startup->up > steady->startup->end;

    for (guint i = 0; i < steady->aside->len; i++) {
        const Aside *one = &g_array_index(steady->aside, Aside, i);

        if ((index != ALL && one->group != index) ||
            (!with_start && one->early) || !counts(one, slowest)) {
            continue;
        }
        unserved++;
        ended += one->end != STEADY_OPEN;
        if (one->end != STEADY_REFUSED) {
            copy = copy ?: g_memdup2(low, sizeof(*low));
            histogram_add(low, one->time);
            profile_add(index == ALL ? steady->profile : NULL,
                        PROFILE_OPERATIONS, one->at, one->time, false);
        }
    }
    series->measured = low->count > 0;
    series->limited = low->count + unserved > 0;
    for (unsigned i = 0; i < STEADY_QUANTILES; i++) {
        const Histogram *served = copy ?: low;
        SimTime value = histogram_quantile(low, ppms[i]);
        SimTime most = histogram_with_endless(served, ppms[i], unserved);

        series->times.value[i] = value;
        series->times.open[i] =
            most > value + value / TOLERANCE ? MAX(value, 1) : 0;
        series->limits[i] = steady_limit(served, low, ppms[i], ended);
        series->limits[i].most = most;
    }
}

WaitLimit
steady_limit(const Histogram *served, const Histogram *waits, unsigned ppm,
             uint64_t unserved)
{
    return (WaitLimit){MAX(histogram_with_endless(waits, ppm, 0),
                           histogram_with_endless(served, ppm, unserved)),
                       HISTOGRAM_ENDLESS,
                       served->count > 0
                           ? histogram_with_endless(served, ppm, 0)
                           : STEADY_NONE};
}

SteadyFigures
steady_figures(const Steady *steady, SimTime now, SimTime step)
{
    const Tally *after = &steady->after;
    bool later = steady->started_at == steady->startup->end &&
                 after->ok + after->other + after->outage.total > 0;
    const Tally *tally = later ? after : &steady->whole;
    SimTime from = MAX(later ? steady->started_at : 0, steady->from);
    SimTime to = MIN(now, MAX(steady->to, steady->scripted ? step : 0));
    SimTime active = to > from ? to - from : 0;
    uint64_t ended = tally->ok + tally->other;
    SteadyFigures figures = {STEADY_NONE,
                             STEADY_NONE,
                             STEADY_NONE,
                             STEADY_NONE,
                             STEADY_NONE,
                             STEADY_NONE,
                             STEADY_NONE,
                             STEADY_NONE,
                             STEADY_NONE,
                             steady->series[ALL].times,
                             later && steady->followed,
                             tally->outage.longest_at,
                             tally->outage.longest_until};

    for (unsigned i = 0; !steady->series[ALL].measured && i < STEADY_QUANTILES;
         i++) {
        figures.times.value[i] = figures.times.open[i] = STEADY_NONE;
    }
    if (steady->whole.ok + steady->whole.other + steady->whole.outage.open ==
        0) {
        return figures;
    }
    figures.outage = tally->outage.longest;
    figures.outages = MIN(tally->outage.total, active);
    figures.from = from;
    figures.to = from + active;
    figures.healthy_to =
        MIN(tally->other > 0 ? tally->failed_at : figures.to,
            figures.outages > 0 ? tally->outage.first_at : figures.to);
    figures.healthy_ppb =
        ratio(tally->ok - tally->later_ok, tally->ok, QUANTITY_ONE);
    figures.error_ppb = ratio(tally->other, ended, QUANTITY_ONE);
    figures.throughput_milli = ratio(tally->ok, active, 1000 * SIM_S);
    if (ended > 0 || tally->outage.total > 0) {
        figures.availability_ppb =
            MIN(ratio(tally->ok, ended, QUANTITY_ONE),
                QUANTITY_ONE - ratio(figures.outages, active, QUANTITY_ONE));
    }
    return figures;
}

static uint64_t
ratio(uint64_t part, uint64_t whole, uint64_t scale)
{
    return whole == 0 ? 0 : (uint64_t)((unsigned __int128)part * scale / whole);
}

const SteadyTimes *
steady_group(const Steady *steady, unsigned index)
{
    return index < ALL && steady->series[index].measured
               ? &steady->series[index].times
               : NULL;
}

const WaitLimit *
steady_limits(const Steady *steady, unsigned index)
{
    g_assert(index <= ALL);
    return steady->series[index].limited ? steady->series[index].limits : NULL;
}

uint64_t
steady_group_count(const Steady *steady, unsigned index)
{
    g_assert(steady_group(steady, index) != NULL);
    return steady->series[index].answered->count;
}

Steady *
steady_new(const Scenario *scenario, Startup *startup, Profile *profile)
{
    Steady *steady = g_new0(Steady, 1);
    unsigned groups = scenario != NULL ? scenario->client_group_count : 0;

    steady->scenario = scenario;
    steady->startup = startup;
    steady->profile = profile;
    steady->from = groups > 0 ? SIM_NEVER : 0;
    steady->to = groups > 0 ? 0 : SIM_NEVER;
    for (unsigned i = 0; i < groups; i++) {
        const ClientGroup *group = &scenario->clients[i];
        bool ends = group->script.text != NULL && !group->background &&
                    group->stop == SIM_NEVER;

        steady->scripted |= ends;
        steady->from = MIN(steady->from, group->start);
        steady->to = MAX(steady->to, ends ? 0 : group->stop);
    }
    steady->aside = g_array_new(FALSE, FALSE, sizeof(Aside));
    steady->started = g_array_new(FALSE, TRUE, sizeof(bool));
    return steady;
}

void
steady_free(Steady *steady)
{
    for (unsigned i = 0; i <= ALL; i++) {
        g_free(steady->series[i].answered);
    }
    g_array_unref(steady->aside);
    g_array_unref(steady->started);
    g_free(steady);
}
