/* SPDX-License-Identifier: Apache-2.0 */
/* The metrics of a broker. One that nothing measured is left out. Each short
 * name has a hyphen or a dot, so the metrics of users cannot have it. */
#include "sim/protocols/broker/message_metrics.h"

const MetricRow meter_metrics[] = {
#define METRIC_ROW METRIC_ROW_INIT
#include "sim/protocols/broker/message_metrics.def"
#undef METRIC_ROW
    {0}};

const CompanionUnfinished meter_metrics_unfinished[] = {
    {"broker_confirm_", METRIC(broker_unconfirmed),
     "a message is unconfirmed at the end (set clients[].stop)"},
    {"broker_end_to_end_", METRIC(broker_unconfirmed),
     "a message is unconfirmed at the end (set clients[].stop)"},
    {"broker_end_to_end_", METRIC(broker_backlog_end),
     "a group has a backlog at the end"},
    {"broker_end_to_end_", METRIC(broker_skipped),
     "a blocked producer skipped messages"},
    {"broker_confirm_", METRIC(broker_skipped),
     "a blocked producer skipped messages"},
    {"broker_end_to_end_", METRIC(broker_abandoned),
     "a producer abandoned messages"},
    {"broker_confirm_", METRIC(broker_abandoned),
     "a producer abandoned messages"},
    {"broker_end_to_end_", METRIC(broker_lost), "a topic lost its backlog"},
    {"broker_end_to_end_", METRIC(broker_missed), "a consumer missed messages"},
    {"broker_end_to_end_", METRIC(broker_untaken),
     "a confirmed message was never taken"},
    {"broker_end_to_end_", METRIC(broker_left_behind),
     "a consumer ended with a backlog"},
    {"steady_confirm_", METRIC(broker_confirms_open),
     "a message was skipped, abandoned or unconfirmed at the end"},
    {"steady_end_to_end_", METRIC(broker_deliveries_open),
     "a group did not get a message"},
    {"steady_end_to_end_", METRIC(broker_confirms_open),
     "a message was skipped, abandoned or unconfirmed at the end"},
    {"steady_end_to_end_", METRIC(broker_backlog_end),
     "a group has a backlog at the end"},
    {"steady_end_to_end_", METRIC(broker_left_behind),
     "a consumer ended with a backlog"},
    {"steady_end_to_end_", METRIC(broker_missed), "a consumer missed messages"},
    {"broker_gap_max_", METRIC(broker_gap_open_ns),
     "producers still wait at the end of the run"},
    {"steady_gap_max_", METRIC(broker_gap_open_ns),
     "producers still wait at the end of the run"},
    {0}};

const char *const meter_metrics_main[] = {METRIC(steady_confirms_milli_per_s),
                                          METRIC(steady_deliveries_milli_per_s),
                                          METRIC(steady_end_to_end_p99_ns),
                                          METRIC(steady_confirm_p50_ns),
                                          METRIC(steady_end_to_end_p50_ns),
                                          METRIC(broker_backlog_max),
                                          METRIC(steady_gap_max_ns),
                                          METRIC(broker_end_to_end_p99_ns),
                                          METRIC(broker_confirms_milli_per_s),
                                          METRIC(broker_gap_max_ns),
                                          METRIC(broker_refused),
                                          METRIC(broker_untaken),
                                          NULL};

uint64_t
meter_metrics_rate(const Meter *meter, MeterWay way, bool steady)
{
    const uint64_t *counts = meter->counts;
    bool confirm = way == METER_CONFIRM;
    unsigned __int128 count =
        steady    ? meter->steady[way]
        : confirm ? counts[METER_CONFIRMED]
                  : counts[METER_DELIVERED] - counts[METER_REDELIVERED];
    SimTime start = MAX(meter->first, steady ? meter->startup->end : 0);
    SimTime end = confirm ? meter->last_outcome : meter->last;

    if (meter->gap.open > 0 || (!confirm && meter_groups_backlog(meter) > 0)) {
        end = meter->end;
    }
    return end > start ? (uint64_t)(count * 1000 * SIM_S / (end - start)) : 0;
}

/* The value of the row of meter_metrics with the same place. */
typedef struct Row {
    uint64_t value;
    bool measured;
} Row;

#define STEADY_ROWS 14u /* at the end of meter_metrics */

static void
report_rows(const Row *rows, unsigned count, const MetricRow *metrics,
            MetricsEach function, void *data)
{
    for (unsigned i = 0; i < count; i++) {
        if (rows[i].measured) {
            function(data, metrics[i].name, rows[i].value);
        }
    }
}

static void
report(const Meter *meter, MetricsEach function, void *data)
{
    g_autoptr(GPtrArray) groups = meter_groups_ranked(meter, true);
    const Histogram *confirm = &meter->latencies[METER_CONFIRM];
    const Histogram *delivery = &meter->latencies[METER_DELIVERY];
    const uint64_t *counts = meter->counts;
    bool sent = counts[METER_PUBLISHED] > 0, grouped = sent && groups->len > 0;
    bool taken = counts[METER_DELIVERED] > 0;
    const Row rows[] = {
        {counts[METER_PUBLISHED], true},
        {counts[METER_CONFIRMED], sent},
        {counts[METER_DUPLICATES], sent},
        {counts[METER_REFUSED], sent},
        {counts[METER_ABANDONED], sent},
        {meter_unconfirmed(meter), sent},
        {counts[METER_DELIVERED], sent},
        {counts[METER_REDELIVERED], taken},
        {counts[METER_DEAD], grouped},
        {counts[METER_MISSED], taken},
        {counts[METER_SKIPPED], sent || counts[METER_SKIPPED] > 0},
        {meter->untaken, counts[METER_CONFIRMED] > 0},
        {meter->lost, grouped || meter->lost > 0},
        {meter->left_behind, grouped},
        {grouped ? ((MeterGroup *)groups->pdata[0])->peak : 0, grouped},
        {meter_groups_backlog(meter), grouped},
        {meter->whole_gap.longest, sent},
        {meter_metrics_rate(meter, METER_CONFIRM, false), sent},
        {meter_metrics_rate(meter, METER_DELIVERY, false), sent},
        {histogram_quantile(confirm, 500000), confirm->count > 0},
        {histogram_quantile(confirm, 990000), confirm->count > 0},
        {histogram_quantile(confirm, 999000), confirm->count > 0},
        {histogram_quantile(confirm, 1000000), confirm->count > 0},
        {histogram_quantile(delivery, 500000), delivery->count > 0},
        {histogram_quantile(delivery, 990000), delivery->count > 0},
        {histogram_quantile(delivery, 999000), delivery->count > 0},
        {histogram_quantile(delivery, 1000000), delivery->count > 0},
        {histogram_mean(confirm), confirm->count > 0},
        {histogram_mean(delivery), delivery->count > 0},
    };

    G_STATIC_ASSERT(G_N_ELEMENTS(rows) + STEADY_ROWS + 1 ==
                    G_N_ELEMENTS(meter_metrics));
    report_rows(rows, G_N_ELEMENTS(rows), meter_metrics, function, data);
}

static void
report_steady(const Meter *meter, MetricsEach function, void *data)
{
    const Histogram *waits = meter->waits;
    bool sent = meter->counts[METER_PUBLISHED] > 0;
    bool later = sent && meter->last_published >= meter->startup->end;
    const Row rows[] = {
        {histogram_mean(&waits[METER_CONFIRM]), waits[METER_CONFIRM].count > 0},
        {histogram_quantile(&waits[METER_CONFIRM], 500000),
         waits[METER_CONFIRM].count > 0},
        {histogram_quantile(&waits[METER_CONFIRM], 990000),
         waits[METER_CONFIRM].count > 0},
        {waits[METER_CONFIRM].max, waits[METER_CONFIRM].count > 0},
        {histogram_mean(&waits[METER_DELIVERY]),
         waits[METER_DELIVERY].count > 0},
        {histogram_quantile(&waits[METER_DELIVERY], 500000),
         waits[METER_DELIVERY].count > 0},
        {histogram_quantile(&waits[METER_DELIVERY], 990000),
         waits[METER_DELIVERY].count > 0},
        {waits[METER_DELIVERY].max, waits[METER_DELIVERY].count > 0},
        {meter_metrics_rate(meter, METER_CONFIRM, true), later},
        {meter_metrics_rate(meter, METER_DELIVERY, true), later},
        {meter->gap.longest, sent},
        {meter->whole_gap.unfinished, sent},
        {meter->open[METER_CONFIRM], sent},
        {meter->open[METER_DELIVERY], sent},
    };

    G_STATIC_ASSERT(G_N_ELEMENTS(rows) == STEADY_ROWS);
    report_rows(rows, STEADY_ROWS,
                &meter_metrics[G_N_ELEMENTS(meter_metrics) - 1 - STEADY_ROWS],
                function, data);
}

void
meter_metrics_totals(const void *family, MetricsEach function, void *data)
{
    const Meter *meter = family;

    if (meter->latencies != NULL) {
        report(meter, function, data);
        report_steady(meter, function, data);
        meter_waits_totals(meter, function, data);
    }
}

/* A refused message counts as endless. */
void
meter_metrics_limits(const void *family, MetricsLimit function, void *data)
{
    static const char *const words[] = {"mean", "p50", "p99", "p999", "max"};
    static const unsigned ppms[] = {CRITERION_MEAN, 500000, 990000, 999000,
                                    CRITERION_MAX};
    const Meter *meter = family;

    for (unsigned i = 0; meter->latencies != NULL && i < 2 * METER_WAYS; i++) {
        bool steady = i >= METER_WAYS;
        unsigned way = i % METER_WAYS;
        const Histogram *times =
            &(steady ? meter->waits : meter->latencies)[way];
        uint64_t refused = meter->counts[METER_REFUSED];
        /* A message that was not confirmed may lack its deliveries, too. */
        uint64_t open = meter->open[METER_CONFIRM] +
                        (way == METER_DELIVERY ? meter->open[way] : 0);

        for (unsigned k = 0; k < G_N_ELEMENTS(ppms); k++) {
            g_autofree char *name = g_strdup_printf(
                "%s_%s_%s_ns", steady ? "steady" : "broker",
                way == METER_CONFIRM ? "confirm" : "end_to_end", words[k]);
            WaitLimit limit =
                steady_limit(times, &meter->waits[way], ppms[k], refused);

            if (meter->latencies[way].count > 0) {
                limit.most = histogram_with_endless(&meter->latencies[way],
                                                    ppms[k], refused + open);
            }
            limit.served =
                steady ? STEADY_NONE : limit.served; /* `waits` has open ones */
            function(data, name, limit);
        }
    }
}
