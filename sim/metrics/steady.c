/* SPDX-License-Identifier: Apache-2.0 */
/* Only the end of the run shows whether its start is left out. So operations
 * are counted twice, with the start and without it, and the times of those
 * that began in it are set aside. */
#include "sim/metrics/steady.h"

#include "nodes/quantity.h"
#include "sim/util/histogram.h"

/* A quantile is a lower bound if unanswered operations could raise it by more
 * than this part of it. */
#define TOLERANCE 20u
#define ENDLESS   ((SimTime)1 << 62)

typedef struct Tally {
    uint64_t ok, other;
    Outage outage;
} Tally;

/* An operation whose time is not in a histogram yet. */
typedef struct Aside {
    SimTime time;
    unsigned group;
    SteadyEnd end;
    bool early; /* it belongs to the start */
} Aside;

typedef struct Series {
    Histogram *answered; /* NULL until it is needed */
    SteadyTimes times;
    bool measured;
} Series;

/* The index of the series of all clients. */
#define ALL STEADY_GROUPS_MAX

struct Steady {
    const Scenario *scenario;
    SimTime started_at; /* SIM_NEVER: the start is not over */
    bool disturbed;     /* a fault has begun */
    bool only_early;    /* all response times belong to the start */
    SimTime from, to;   /* clients are active in this time */
    Tally whole, after;
    GArray *aside; /* Aside */
    Series series[ALL + 1];
};

static void end_start(Steady *steady, SimTime at);
static void count(Tally *tally, SimTime at, bool ok);
static unsigned group_of(const Steady *steady, NodeId client);
static void add_answered(Steady *steady, unsigned group, SimTime time);
static Histogram *histogram_of(Steady *steady, unsigned index);
static SimTime startup(const Steady *steady, SimTime now);
static bool is_lower_bound(const Aside *one, SimTime slowest);
static void close_series(Steady *steady, unsigned index, bool with_start);
static uint64_t ratio(uint64_t part, uint64_t whole, uint64_t scale);

void
steady_elected(Steady *steady, SimTime at)
{
    end_start(steady, at);
}

void
steady_fault(Steady *steady, SimTime at)
{
    end_start(steady, at);
    steady->disturbed = true;
}

static void
end_start(Steady *steady, SimTime at)
{
    if (steady->started_at == SIM_NEVER) {
        steady->started_at = at;
        steady->after = (Tally){0};
        for (unsigned i = 0; i < steady->whole.outage.open; i++) {
            outage_invoke(&steady->after.outage, at);
        }
    }
}

void
steady_invoke(Steady *steady, SimTime at)
{
    steady->from = MIN(steady->from, at);
    outage_invoke(&steady->whole.outage, at);
    outage_invoke(&steady->after.outage, at);
}

void
steady_end(Steady *steady, NodeId client, SimTime began, SimTime at,
           SteadyEnd end)
{
    Aside one = {at - began, group_of(steady, client), end, false};

    g_assert(began <= at && steady->whole.outage.open > 0);
    if (end == STEADY_ANSWERED) {
        end_start(steady, at);
    }
    steady->to = MAX(steady->to, at);
    if (end != STEADY_OPEN) {
        count(&steady->whole, at, end == STEADY_ANSWERED);
        count(&steady->after, at, end == STEADY_ANSWERED);
        one.early = began < steady->started_at && !steady->disturbed;
    }
    if (end == STEADY_ANSWERED && !one.early) {
        add_answered(steady, one.group, one.time);
    } else if (end != STEADY_REFUSED) {
        g_array_append_val(steady->aside, one);
    }
}

static void
count(Tally *tally, SimTime at, bool ok)
{
    outage_end(&tally->outage, at, ok);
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

/* Returns the length of the start, or 0 if it is not left out. */
static SimTime
startup(const Steady *steady, SimTime now)
{
    return steady->started_at <= now / 2 && !steady->only_early
               ? steady->started_at
               : 0;
}

void
steady_close(Steady *steady, SimTime at)
{
    bool later = steady->series[ALL].answered != NULL, early = false;
    SimTime slowest = 0;
    bool with_start;

    outage_close(&steady->whole.outage, at);
    outage_close(&steady->after.outage, at);
    if (steady->aside->len == 0 && !later) {
        return;
    }
    for (guint i = 0; i < steady->aside->len; i++) {
        const Aside *one = &g_array_index(steady->aside, Aside, i);

        slowest =
            one->end == STEADY_ANSWERED ? MAX(slowest, one->time) : slowest;
        early = early || one->early;
        later = later || (!one->early && is_lower_bound(one, slowest));
    }
    steady->only_early = early && !later;
    with_start = startup(steady, at) == 0;
    for (guint i = 0; with_start && i < steady->aside->len; i++) {
        const Aside *one = &g_array_index(steady->aside, Aside, i);

        if (one->end == STEADY_ANSWERED) {
            add_answered(steady, one->group, one->time);
        }
    }
    close_series(steady, ALL, with_start);
    for (unsigned i = 0;
         steady->scenario != NULL && steady->scenario->client_group_count > 1 &&
         i < MIN(steady->scenario->client_group_count, ALL);
         i++) {
        close_series(steady, i, with_start);
    }
}

/* Most runs end during an ordinary operation, which says nothing. @slowest is
 * the longest time of an answered operation. */
static bool
is_lower_bound(const Aside *one, SimTime slowest)
{
    return one->end == STEADY_UNANSWERED ||
           (one->end == STEADY_OPEN && one->time > MIN(slowest, OUTAGE_MIN));
}

/* Computes each quantile twice: as if unanswered operations had been answered
 * at their end, and as if they never were. */
static void
close_series(Steady *steady, unsigned index, bool with_start)
{
    static const unsigned ppms[STEADY_QUANTILES] = {500000, 990000, 1000000};
    Series *series = &steady->series[index];
    Histogram *low = histogram_of(steady, index);
    g_autofree Histogram *high = NULL;
    SimTime slowest = low->max;

    for (guint i = 0; i < steady->aside->len; i++) {
        const Aside *one = &g_array_index(steady->aside, Aside, i);

        if ((index == ALL || one->group == index) &&
            (with_start || !one->early) && is_lower_bound(one, slowest)) {
            high = high != NULL ? high : g_memdup2(low, sizeof(*low));
            histogram_add(low, one->time);
            histogram_add(high, ENDLESS);
        }
    }
    series->measured = low->count > 0;
    for (unsigned i = 0; i < STEADY_QUANTILES; i++) {
        SimTime value = histogram_quantile(low, ppms[i]);
        bool open = high != NULL && histogram_quantile(high, ppms[i]) >
                                        value + value / TOLERANCE;

        series->times.value[i] = value;
        series->times.open[i] = open ? MAX(value, 1) : 0;
    }
}

SteadyFigures
steady_figures(const Steady *steady, SimTime now)
{
    SimTime start = startup(steady, now);
    const Tally *tally = start > 0 ? &steady->after : &steady->whole;
    SimTime from = MAX(start, steady->from), to = MIN(now, steady->to);
    SimTime active = to > from ? to - from : 0;
    uint64_t ended = tally->ok + tally->other;
    SteadyFigures figures = {STEADY_NONE, STEADY_NONE, STEADY_NONE,
                             ratio(tally->other, ended, QUANTITY_ONE),
                             steady->series[ALL].times};

    for (unsigned i = 0; !steady->series[ALL].measured && i < STEADY_QUANTILES;
         i++) {
        figures.times.value[i] = figures.times.open[i] = STEADY_NONE;
    }
    if (steady->whole.ok + steady->whole.other + steady->whole.outage.open ==
        0) {
        return figures;
    }
    figures.startup = start;
    figures.throughput_milli = ratio(tally->ok, active, 1000 * SIM_S);
    if (ended > 0 || tally->outage.total > 0) {
        figures.availability_ppb =
            MIN(ratio(tally->ok, ended, QUANTITY_ONE),
                QUANTITY_ONE - ratio(MIN(tally->outage.total, active), active,
                                     QUANTITY_ONE));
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

Steady *
steady_new(const Scenario *scenario)
{
    Steady *steady = g_new0(Steady, 1);
    unsigned groups = scenario != NULL ? scenario->client_group_count : 0;

    steady->scenario = scenario;
    steady->started_at = SIM_NEVER;
    steady->from = groups > 0 ? SIM_NEVER : 0;
    steady->to = groups > 0 ? 0 : SIM_NEVER;
    for (unsigned i = 0; i < groups; i++) {
        steady->from = MIN(steady->from, scenario->clients[i].start);
        steady->to = MAX(steady->to, scenario->clients[i].stop);
    }
    steady->aside = g_array_new(FALSE, FALSE, sizeof(Aside));
    return steady;
}

void
steady_free(Steady *steady)
{
    for (unsigned i = 0; i <= ALL; i++) {
        g_free(steady->series[i].answered);
    }
    g_array_unref(steady->aside);
    g_free(steady);
}
