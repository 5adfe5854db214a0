/* SPDX-License-Identifier: Apache-2.0 */
/* The metrics of a broker. One that nothing measured is left out. Each short
 * name has a hyphen or a dot, so the metrics of users cannot have it. */
#include "sim/protocols/broker/message_metrics.h"

#define STEADY                                                                 \
    " without the start of the cluster, and with unfinished waits as lower "   \
    "bounds"
#define STEADY_CONFIRM                                                         \
    " time from publishing a message to its confirmation," STEADY
#define STEADY_DELIVERY                                                        \
    " time from publishing a message to its first delivery to a group," STEADY

const CompanionMetric meter_metrics[] = {
    {"broker_published", "broker-published", false, "messages",
     "messages that producers gave to their library"},
    {"broker_confirmed", "broker-confirmed", false, "messages",
     "messages whose confirmation reached the producer, also as a duplicate"},
    {"broker_duplicates", "broker-duplicates", false, "messages",
     "confirmed messages that the broker had already"},
    {"broker_refused", "broker-refused", false, "messages",
     "messages whose refusal reached the producer"},
    {"broker_abandoned", "broker-abandoned", false, "messages",
     "messages whose producer ended before their outcome"},
    {"broker_unconfirmed", "broker-unconfirmed", false, "messages",
     "messages that still wait for their outcome at the end"},
    {"broker_delivered", "broker-delivered", false, "messages",
     "messages that consumers took, with redeliveries and dead letters"},
    {"broker_redelivered", "broker-redelivered", false, "messages",
     "delivered messages that the same group had taken before"},
    {"broker_dead_letters", "dead-letters", false, "messages",
     "messages that the broker copied to a topic of dead letters"},
    {"broker_missed", "broker-missed", false, "messages",
     "messages that consumers were told they had missed, or had in their "
     "buffer when they ended with `acks: none`"},
    {"broker_skipped", "broker-skipped", false, "messages",
     "messages that were due, but that a blocked producer did not publish"},
    {"broker_untaken", "broker-untaken", false, "messages",
     "confirmed messages that no consumer took"},
    {"broker_lost", "broker-lost", false, "messages",
     "confirmed messages that topics lost, because they are not durable or had "
     "not synced them"},
    {"broker_left_behind", "broker-left-behind", false, "messages",
     "the backlog of private groups when their consumers ended"},
    {"broker_backlog_max", "backlog.max", false, "messages",
     "the most messages that one group had not acknowledged in one topic"},
    {"broker_backlog_end", "backlog.end", false, "messages",
     "the sum of the backlogs of all groups at the end"},
    {"broker_gap_max_ns", "service-gap", false, "ns",
     "the longest time in which producers waited and no message was confirmed"},
    {"broker_confirms_milli_per_s", "confirm-rate", false, "milli_per_s",
     "the rate of confirmed messages"},
    {"broker_deliveries_milli_per_s", "delivery-rate", false, "milli_per_s",
     "the rate of delivered messages, without redeliveries"},
    {"broker_confirm_p50_ns", "confirm.p50", false, "ns",
     "the median time from publishing a message to its confirmation"},
    {"broker_confirm_p99_ns", "confirm.p99", false, "ns",
     "the 99th percentile of the time from publishing a message to its "
     "confirmation"},
    {"broker_confirm_p999_ns", "confirm.p99.9", false, "ns",
     "the 99.9th percentile of the time from publishing a message to its "
     "confirmation"},
    {"broker_confirm_max_ns", "confirm.max", false, "ns",
     "the longest time from publishing a message to its confirmation"},
    {"broker_end_to_end_p50_ns", "end-to-end.p50", false, "ns",
     "the median time from publishing a message to its first delivery to a "
     "group"},
    {"broker_end_to_end_p99_ns", "end-to-end.p99", false, "ns",
     "the 99th percentile of the time from publishing a message to its first "
     "delivery to a group"},
    {"broker_end_to_end_p999_ns", "end-to-end.p99.9", false, "ns",
     "the 99.9th percentile of the time from publishing a message to its first "
     "delivery to a group"},
    {"broker_end_to_end_max_ns", "end-to-end.max", false, "ns",
     "the longest time from publishing a message to its first delivery to a "
     "group"},
    {"broker_confirm_mean_ns", "confirm.mean", false, "ns",
     "the mean time from publishing a message to its confirmation"},
    {"broker_end_to_end_mean_ns", "end-to-end.mean", false, "ns",
     "the mean time from publishing a message to its first delivery to a "
     "group"},
    {"steady_confirm_mean_ns", "steady-confirm.mean", false, "ns",
     "the mean" STEADY_CONFIRM},
    {"steady_confirm_p50_ns", "steady-confirm.p50", false, "ns",
     "the median" STEADY_CONFIRM},
    {"steady_confirm_p99_ns", "steady-confirm.p99", false, "ns",
     "the 99th percentile of the" STEADY_CONFIRM},
    {"steady_confirm_max_ns", "steady-confirm.max", false, "ns",
     "the longest" STEADY_CONFIRM},
    {"steady_end_to_end_mean_ns", "steady-end-to-end.mean", false, "ns",
     "the mean" STEADY_DELIVERY},
    {"steady_end_to_end_p50_ns", "steady-end-to-end.p50", false, "ns",
     "the median" STEADY_DELIVERY},
    {"steady_end_to_end_p99_ns", "steady-end-to-end.p99", false, "ns",
     "the 99th percentile of the" STEADY_DELIVERY},
    {"steady_end_to_end_max_ns", "steady-end-to-end.max", false, "ns",
     "the longest" STEADY_DELIVERY},
    {"steady_confirms_milli_per_s", "steady-confirm-rate", false, "milli_per_s",
     "the rate of confirmed messages after the start of the cluster"},
    {"steady_deliveries_milli_per_s", "steady-delivery-rate", false,
     "milli_per_s",
     "the rate of first deliveries after the start of the cluster"},
    {"steady_gap_max_ns", "steady-service-gap", false, "ns",
     "the longest time in which producers waited and no message was confirmed, "
     "without the start of the cluster"},
    {"broker_gap_open_ns", "service-gap.open", false, "ns",
     "the gap in service in which the run ends, if it is at least 1 s long"},
    {"broker_confirms_open", "confirms-open", false, "messages",
     "messages that count in `steady-confirm` although they were not "
     "confirmed"},
    {"broker_deliveries_open", "deliveries-open", false, "messages",
     "messages that make `steady-end-to-end` a lower bound, because a group "
     "did "
     "not take them or no group was there; each group counts"},
    {0}};

const CompanionUnfinished meter_metrics_unfinished[] = {
    {"broker_confirm_", "broker_unconfirmed",
     "a message is unconfirmed at the end (set clients[].stop)"},
    {"broker_end_to_end_", "broker_unconfirmed",
     "a message is unconfirmed at the end (set clients[].stop)"},
    {"broker_end_to_end_", "broker_backlog_end",
     "a group has a backlog at the end"},
    {"broker_end_to_end_", "broker_skipped",
     "a blocked producer skipped messages"},
    {"broker_confirm_", "broker_skipped",
     "a blocked producer skipped messages"},
    {"broker_end_to_end_", "broker_abandoned", "a producer abandoned messages"},
    {"broker_confirm_", "broker_abandoned", "a producer abandoned messages"},
    {"broker_end_to_end_", "broker_lost", "a topic lost its backlog"},
    {"broker_end_to_end_", "broker_missed", "a consumer missed messages"},
    {"broker_end_to_end_", "broker_untaken",
     "a confirmed message was never taken"},
    {"broker_end_to_end_", "broker_left_behind",
     "a consumer ended with a backlog"},
    {"steady_confirm_", "broker_confirms_open",
     "a message was skipped, abandoned or unconfirmed at the end"},
    {"steady_end_to_end_", "broker_deliveries_open",
     "a group did not get a message"},
    {"steady_end_to_end_", "broker_confirms_open",
     "a message was skipped, abandoned or unconfirmed at the end"},
    {"steady_end_to_end_", "broker_backlog_end",
     "a group has a backlog at the end"},
    {"steady_end_to_end_", "broker_left_behind",
     "a consumer ended with a backlog"},
    {"steady_end_to_end_", "broker_missed", "a consumer missed messages"},
    {"broker_gap_max_", "broker_gap_open_ns",
     "producers still wait at the end of the run"},
    {"steady_gap_max_", "broker_gap_open_ns",
     "producers still wait at the end of the run"},
    {0}};

const CompanionTitle meter_metrics_titles[] = {
    {"steady_confirms_milli_per_s", "Confirmed messages", true},
    {"steady_deliveries_milli_per_s", "Delivered messages", true},
    {"steady_end_to_end_p99_ns", "99th percentile of the end-to-end latency",
     true},
    {"steady_confirm_p50_ns", "Median time to confirm", true},
    {"steady_end_to_end_p50_ns", "Median end-to-end latency", true},
    {"broker_backlog_max", "Largest backlog", true},
    {"steady_gap_max_ns", "Longest gap in service", true},
    {"steady_confirm_mean_ns", "Mean time to confirm", false},
    {"steady_confirm_p99_ns", "99th percentile of the time to confirm", false},
    {"steady_confirm_max_ns", "Longest time to confirm", false},
    {"broker_confirm_mean_ns", "Mean time to confirm, of confirmed messages",
     false},
    {"broker_confirm_p50_ns", "Median time to confirm, of confirmed messages",
     false},
    {"broker_confirm_p99_ns",
     "99th percentile of the time to confirm, of confirmed messages", false},
    {"broker_confirm_p999_ns",
     "99.9th percentile of the time to confirm, of confirmed messages", false},
    {"broker_confirm_max_ns", "Longest time to confirm, of confirmed messages",
     false},
    {"steady_end_to_end_mean_ns", "Mean end-to-end latency", false},
    {"steady_end_to_end_max_ns", "Longest end-to-end latency", false},
    {"broker_end_to_end_mean_ns",
     "Mean end-to-end latency, of delivered messages", false},
    {"broker_end_to_end_p50_ns",
     "Median end-to-end latency, of delivered messages", false},
    {"broker_end_to_end_p99_ns",
     "99th percentile of the end-to-end latency, of delivered messages", false},
    {"broker_end_to_end_p999_ns",
     "99.9th percentile of the end-to-end latency, of delivered messages",
     false},
    {"broker_end_to_end_max_ns",
     "Longest end-to-end latency, of delivered messages", false},
    {"broker_confirms_milli_per_s", "Confirmed messages, with the start",
     false},
    {"broker_deliveries_milli_per_s", "Delivered messages, with the start",
     false},
    {"broker_gap_max_ns", "Longest gap in service, with the start", false},
    {"broker_gap_open_ns", "Gap in service at the end", false},
    {"broker_confirms_open", "Messages that got no confirmation", false},
    {"broker_deliveries_open", "Messages that a group did not get", false},
    {"broker_published", "Published messages", false},
    {"broker_confirmed", "Confirmed messages in a run", false},
    {"broker_duplicates", "Duplicates that the broker recognised", false},
    {"broker_refused", "Refused messages", true},
    {"broker_abandoned", "Abandoned messages", false},
    {"broker_unconfirmed", "Unconfirmed messages at the end", false},
    {"broker_delivered", "Deliveries in a run", false},
    {"broker_redelivered", "Redeliveries", false},
    {"broker_dead_letters", "Dead letters", false},
    {"broker_missed", "Messages that consumers missed", false},
    {"broker_skipped", "Messages that blocked producers skipped", false},
    {"broker_untaken", "Confirmed messages that nobody took", true},
    {"broker_lost", "Confirmed messages that the broker lost", false},
    {"broker_left_behind", "Messages that private consumers left behind",
     false},
    {"broker_backlog_end", "Backlog at the end", false},
    {0}};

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
report_rows(const Row *rows, unsigned count, const CompanionMetric *metrics,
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
