/* SPDX-License-Identifier: Apache-2.0 */
/* As in Maelstrom, a message counts when it is sent, and an operation when it
 * is invoked. */
#include "sim/linux/verdicts/maelstrom_metrics.h"

#include <inttypes.h>

#include "nodes/scripts/maelstrom_wire.h"

typedef struct Counts {
    uint64_t all, servers, operations;
} Counts;

enum { SERVERS, SERVERS_PER_OPERATION, ALL_PER_OPERATION };

const MetricRow maelstrom_metrics_names[] = {
    [SERVERS] =
        {.name = "maelstrom_server_messages",
         .short_name = "server-msgs",
         .unit = "messages",
         .sense = METRIC_LESS,
         .title = "messages between servers",
         .manual =
             "messages that Maelstrom's nodes and services sent each other"},
    [SERVERS_PER_OPERATION] =
        {.name = "maelstrom_server_messages_per_1000_operations",
         .short_name = "server-msgs-per-1000-ops",
         .unit = "messages",
         .sense = METRIC_LESS,
         .title = "messages between servers per 1,000 operations",
         .manual = "maelstrom_server_messages for 1,000 invoked operations"},
    [ALL_PER_OPERATION] = {.name = "maelstrom_messages_per_1000_operations",
                           .short_name = "msgs-per-1000-ops",
                           .unit = "messages",
                           .sense = METRIC_LESS,
                           .title = "messages per 1,000 operations",
                           .manual = "Maelstrom's messages, also those of "
                                     "clients, for 1,000 invoked operations"},
    {0}};

static void
observe(void *family, const Record *record)
{
    Counts *counts = family;

    for (unsigned i = 0; record->input != NULL && i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];

        if (effect->kind == EFFECT_SEND) {
            counts->all += maelstrom_wire_is(effect->send.channel);
            counts->servers +=
                effect->send.channel == CHANNEL_MAELSTROM_SERVERS;
        } else if (effect->kind == EFFECT_PROBE) {
            counts->operations += effect->probe.id == PROBE_CLIENT_INVOKE;
            /* The message init is no datagram. */
            counts->all += effect->probe.id == PROBE_READY;
        }
    }
}

static void
totals(const void *family, MetricsEach function, void *data)
{
    const Counts *counts = family;
    const MetricRow *names = maelstrom_metrics_names;

    function(data, names[SERVERS].name, counts->servers);
    if (counts->operations > 0) {
        function(data, names[SERVERS_PER_OPERATION].name,
                 counts->servers * 1000 / counts->operations);
        function(data, names[ALL_PER_OPERATION].name,
                 counts->all * 1000 / counts->operations);
    }
}

static void
summarise(const void *family, GString *out)
{
    const Counts *counts = family;

    if (counts->operations > 0) {
        g_string_append_printf(
            out,
            "  msgs-per-op %.2f between servers, %.2f in all; %" PRIu64
            " operations\n",
            (double)counts->servers / (double)counts->operations,
            (double)counts->all / (double)counts->operations,
            counts->operations);
    }
}

static bool
asked(const Expect *expect)
{
    return expect->maelstrom;
}

static void *
make(G_GNUC_UNUSED Checks *checks, G_GNUC_UNUSED void *shared)
{
    return g_new0(Counts, 1);
}

const CheckFamily maelstrom_metrics_family = {
    .name = "maelstrom",
    .asked = asked,
    .make = make,
    .free = g_free,
    .observe = observe,
    .totals = totals,
    .summarise = summarise,
};
