/* SPDX-License-Identifier: Apache-2.0 */
/* The lines of a broker in the summary of a run and in `seedbed replay`. */
#include "sim/protocols/broker/message_metrics.h"

#include "sim/protocols/broker/broker_words.h"

#define SUMMARY_GAP "\n              "
#define REPLAY_GAP  "\n            "
#define LISTED      8u /* groups, clients, and notes */

const char *const meter_text_names[METER_COUNTS] = {
    "published", "confirmed",   "delivered",    "duplicates", "refused",
    "abandoned", "redelivered", "dead letters", "missed",     "skipped"};

/* Appends nothing if @count is 0. */
static void
put(GString *out, const char *before, uint64_t count, const char *after)
{
    if (count > 0) {
        g_string_append_printf(out, "%s%" PRIu64 " %s", before, count, after);
    }
}

static void
put_time(GString *out, const char *before, SimTime time)
{
    g_string_append_printf(out, time < SIM_S ? "%s%.3f ms" : "%s%.3f s", before,
                           (double)time / (time < SIM_S ? 1e6 : 1e9));
}

static void
put_refused(const Meter *meter, GString *out)
{
    uint64_t all = meter->counts[METER_REFUSED];
    unsigned most = 0;

    if (all == 0) {
        return;
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(meter->refusals); i++) {
        most = meter->refusals[i] > meter->refusals[most] ? i : most;
    }
    put(out, ", ", all, "refused (");
    if (meter->refusals[most] < all) {
        put(out, "", meter->refusals[most], "of them: ");
    }
    g_string_append_printf(out, "%s)", broker_words_status(most));
}

static void
put_counts(const Meter *meter, GString *out, MeterWay way)
{
    const uint64_t *counts = meter->counts;

    if (way == METER_CONFIRM) {
        g_string_append_printf(
            out, "%" PRIu64 " published, %" PRIu64 " confirmed",
            counts[METER_PUBLISHED], counts[METER_CONFIRMED]);
        put(out, " (", counts[METER_DUPLICATES],
            counts[METER_DUPLICATES] == 1 ? "duplicate)" : "duplicates)");
        put_refused(meter, out);
        put(out, ", ", counts[METER_ABANDONED], "abandoned");
        put(out, ", ", meter_unconfirmed(meter), "unconfirmed");
        put(out, ", ", counts[METER_SKIPPED], "skipped while blocked");
    } else {
        g_string_append_printf(out, "%" PRIu64 " delivered",
                               counts[METER_DELIVERED]);
        put(out, " (", counts[METER_REDELIVERED], "redelivered)");
        put(out, ", ", counts[METER_DEAD],
            counts[METER_DEAD] == 1 ? "dead letter" : "dead letters");
        put(out, ", ", counts[METER_MISSED], "missed");
    }
}

void
meter_text_counts(const Meter *meter, GString *out, const char *gap)
{
    put_counts(meter, out, METER_CONFIRM);
    put_counts(meter, g_string_append(out, gap), METER_DELIVERY);
}

void
meter_text_latency(const Meter *meter, GString *out, MeterWay way)
{
    const Histogram *times = &meter->waits[way];

    put_time(out, "mean ", histogram_mean(times));
    put_time(out, ", p50 ", histogram_quantile(times, 500000));
    put_time(out, ", p99 ", histogram_quantile(times, 990000));
    put_time(out, ", max ", times->max);
    put(out, "; lower bounds, ", meter->open[way], "unfinished");
    /* meter_metrics_unfinished has the same cases. */
    if (way == METER_DELIVERY && meter->open[way] == 0 &&
        (meter->open[METER_CONFIRM] > 0 || meter_groups_backlog(meter) > 0 ||
         meter->left_behind > 0 || meter->counts[METER_MISSED] > 0)) {
        g_string_append(out, "; lower bounds");
    }
}

static void
put_way(const Meter *meter, GString *out, MeterWay way)
{
    put_counts(meter, out, way);
    if (meter->steady[way] > 0) {
        g_string_append_printf(out, "; steady-%s-rate %.1f/s",
                               way == METER_CONFIRM ? "confirm" : "delivery",
                               (double)meter_metrics_rate(meter, way, true) /
                                   1e3);
    }
    if (meter->waits[way].count > 0) {
        g_string_append(out, way == METER_CONFIRM
                                 ? SUMMARY_GAP "steady-confirm "
                                 : SUMMARY_GAP "steady-end-to-end ");
        meter_text_latency(meter, out, way);
    }
}

static void
put_untaken(const Meter *meter, GString *out)
{
    const MeterTopic *worst = NULL;

    LADDER_EACH (node, meter->topics) {
        const MeterTopic *topic = ladder_item(node);

        if (topic->untaken > (worst != NULL ? worst->untaken : 0)) {
            worst = topic;
        }
    }
    if (worst != NULL) {
        put(out, SUMMARY_GAP, meter->untaken, "confirmed but never taken");
        g_string_append_printf(out, " (%" PRIu64 " in %s)", worst->untaken,
                               worst->name);
    }
}

static void
put_topics(const Meter *meter, GString *out)
{
    const char *label = "\n  topics      ";
    unsigned notes = 0;

    LADDER_EACH (node, meter->patterns) {
        const char *pattern = ladder_item(node);

        /* A run without dead letters is no sign of a misspelling. */
        if (!topic_name_is_dead(pattern) &&
            !meter_topics_match(meter, pattern) && notes++ < LISTED) {
            g_string_append_printf(
                out, "%sthe settings of topic.%s match no topic of this run",
                notes == 1 ? label : SUMMARY_GAP, pattern);
        }
    }
    LADDER_EACH (node, meter->topics) {
        const MeterTopic *topic = ladder_item(node);

        if (topic->lost > 0 && notes++ < LISTED) {
            g_string_append_printf(
                out,
                "%s%s is not durable, and lost a backlog of %" PRIu64
                " when its node %s",
                notes == 1 ? label : SUMMARY_GAP, topic->name, topic->lost,
                checks_node_count(meter->checks) > 1 ? "stopped leading"
                                                     : "went down");
        }
    }
    put(out, SUMMARY_GAP "... and ", broker_excess(notes, LISTED), "more");
}

void
meter_text_summarise(const void *family, GString *out)
{
    const Meter *meter = family;
    g_autoptr(GPtrArray) groups = meter_groups_ranked(meter, true);
    const MeterGroup *worst = groups->len > 0 ? groups->pdata[0] : NULL;

    if (meter->latencies == NULL) {
        return;
    }
    put_way(meter, g_string_append(out, "  producers   "), METER_CONFIRM);
    if (meter->gap.longest > 0) {
        put_time(out, SUMMARY_GAP "steady-service-gap ", meter->gap.longest);
        g_string_append_printf(out, ", from %.3f s",
                               (double)meter->gap.longest_at / 1e9);
        if (meter->gap.unfinished == meter->gap.longest) {
            g_string_append(out, " to the end of the run");
        }
        if (meter->whole_gap.longest > meter->gap.longest) {
            put_time(out, "; with the start, service-gap ",
                     meter->whole_gap.longest);
        }
    }
    if (worst != NULL || meter->untaken > 0) {
        put_way(meter, g_string_append(out, "\n  consumers   "),
                METER_DELIVERY);
    }
    if (worst != NULL && worst->peak > 0) {
        g_string_append_printf(
            out, SUMMARY_GAP "largest backlog %" PRIu64 " (%s, %s)",
            worst->peak, worst->topic, worst->name);
        put(out, "; ", meter_groups_backlog(meter),
            "left in all groups at the end");
    }
    put(out, SUMMARY_GAP, meter->left_behind,
        "left behind by private consumers that ended");
    put_untaken(meter, out);
    put_topics(meter, out);
    g_string_append_c(out, '\n');
}

static void
put_clients(const Meter *meter, GString *out)
{
    unsigned connected = 0, waiting = 0;

    LADDER_EACH (node, meter->clients) {
        connected += ((const MeterClient *)ladder_item(node))->connected;
    }
    g_string_append_printf(
        out, REPLAY_GAP "clients: %u with an open connection", connected);
    LADDER_EACH (node, meter->clients) {
        const MeterClient *client = ladder_item(node);

        if (client->running && !client->connected && waiting++ < LISTED) {
            g_string_append_printf(out, "%s %" PRIu64,
                                   waiting == 1 ? "; trying to connect: client"
                                                : ",",
                                   client->id % METER_PRODUCER);
        }
    }
    put(out, " and ", broker_excess(waiting, LISTED), "more");
}

void
meter_text_describe(const void *family, GString *out)
{
    const Meter *meter = family;
    g_autoptr(GPtrArray) groups = meter_groups_ranked(meter, false);
    bool serves = meter->serving &&
                  checks_cluster(meter->checks)->nodes[meter->server].up;

    if (meter->latencies == NULL) {
        return;
    }
    if (serves) {
        g_string_append_printf(out, "  broker    node %u serves",
                               meter->server);
    } else {
        g_string_append(out, "  broker    no node serves");
    }
    meter_text_counts(meter, g_string_append(out, REPLAY_GAP), REPLAY_GAP);
    put_clients(meter, out);
    for (unsigned i = 0; i < MIN(groups->len, LISTED); i++) {
        const MeterGroup *group = groups->pdata[i];

        g_string_append_printf(out, "%s%s, %s: %sbacklog %" PRIu64,
                               i == 0 ? "\n  groups    " : REPLAY_GAP,
                               group->topic, group->name, serves ? "" : "last ",
                               group->backlog);
        if (serves) {
            g_string_append_printf(out, ", members %" PRIu64, group->members);
        }
    }
    put(out, REPLAY_GAP "... and ", broker_excess(groups->len, LISTED), "more");
    g_string_append_c(out, '\n');
}
