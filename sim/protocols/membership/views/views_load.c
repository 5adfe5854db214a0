/* SPDX-License-Identifier: Apache-2.0 */
/* Measures what a member sends in one period, on the channel that it has
 * stated. */
#include "sim/protocols/membership/views/views.h"

#define PARTS 1000000u /* of a period */

typedef struct Sender {
    Channel channel;
    SimTime period; /* 0: it is not measured now */
    SimTime since;
} Sender;

typedef struct ViewsLoad {
    const Views *views;
    uint64_t messages, bytes, pings;
    uint64_t parts;    /* the periods of all members that have ended */
    uint64_t lived_us; /* their time */
    Sender senders[];  /* by node */
} ViewsLoad;

static uint64_t
scaled(uint64_t count, uint64_t factor, uint64_t divisor)
{
    return divisor == 0
               ? 0
               : (uint64_t)(((unsigned __int128)count * factor + divisor / 2) /
                            divisor);
}

static uint64_t
parts_of(const ViewsLoad *load, NodeId id)
{
    return scaled(checks_now(load->views->checks) - load->senders[id].since,
                  PARTS, load->senders[id].period);
}

static uint64_t
lived_us(const ViewsLoad *load, NodeId id)
{
    const Sender *sender = &load->senders[id];

    return sender->period != 0
               ? (checks_now(load->views->checks) - sender->since) / SIM_US
               : 0;
}

static void
observe(void *family, const Record *record)
{
    ViewsLoad *load = family;
    NodeId id = event_cell(record->event);

    if (!load->views->stated || record->input == NULL ||
        id > load->views->node_count || load->senders[id].period == 0) {
        return;
    }
    for (unsigned i = 0; i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];

        if (effect->kind == EFFECT_SEND &&
            effect->send.channel == load->senders[id].channel) {
            load->messages++;
            load->bytes += effects_parts_size(effect);
        }
    }
}

static void
end(ViewsLoad *load, NodeId id)
{
    load->parts += parts_of(load, id);
    load->lived_us += lived_us(load, id);
    load->senders[id].period = 0;
}

static void
on_down(void *family, const Fact *fact)
{
    end(family, fact->node);
}

static void
on_probe(void *family, NodeId id, const uint64_t *values, uint32_t probe)
{
    ViewsLoad *load = family;

    load->pings += probe == PROBE_VIEW_PING;
    if (probe == PROBE_VIEW_START || load->views->nodes[id].view == NULL) {
        end(load, id);
    }
    if (probe == PROBE_VIEW_START && values[3] != 0) {
        load->senders[id] = (Sender){(Channel)values[3], values[2],
                                     checks_now(load->views->checks)};
    }
}

static void
totals(const void *family, MetricsEach function, void *data)
{
    const ViewsLoad *load = family;
    uint64_t parts = load->parts, lived = load->lived_us;

    for (NodeId id = 1; id <= load->views->node_count; id++) {
        parts += parts_of(load, id);
        lived += lived_us(load, id);
    }
    if (load->pings > 0) {
        function(data, "pings", load->pings);
    }
    /* Without any message, the channel is probably the wrong one. */
    if (parts > 0 && load->messages > 0) {
        function(data, "messages_per_minute",
                 scaled(load->messages, 60 * SIM_S / SIM_US, lived));
        function(data, "messages_per_1000_periods",
                 scaled(load->messages, UINT64_C(1000) * PARTS, parts));
        function(data, "period_bytes", scaled(load->bytes, PARTS, parts));
    }
}

static void *
make(Checks *checks, void *shared)
{
    ViewsLoad *load = g_malloc0(
        sizeof(ViewsLoad) + (checks_node_count(checks) + 1) * sizeof(Sender));

    load->views = shared;
    return load;
}

const CheckFamily views_load_family = {
    .name = "load",
    .asked = views_always,
    .make = make,
    .observe = observe,
    .facts = CHECK_BIT(FACT_CRASH) | CHECK_BIT(FACT_HALT),
    .fact = on_down,
    .probes = CHECK_PROBES(PROBE_VIEW_START, PROBE_VIEW, PROBE_VIEW_PING),
    .probe = on_probe,
    .totals = totals,
    .free = g_free,
};
