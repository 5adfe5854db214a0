/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the messages of each consumer that has stated an expectation. */
#include "sim/protocols/broker/consumer_expect.h"

#include <inttypes.h>

#include "nodes/probes.h"
#include "sim/checks/checks.h"
#include "sim/companion/trace_words.h"

#define CHECK "message-expected"
/* By this time, all clients have stated their expectations. */
#define STARTED ((SimTime)2)

typedef struct Quota {
    NodeId client;
    char *topic;
    uint64_t expected;
    GHashTable *taken; /* "PRODUCER SEQUENCE", so a repetition counts once */
} Quota;

typedef struct Quotas {
    Checks *checks;
    GPtrArray *all; /* Quota */
    bool idle;
} Quotas;

static void
free_quota(void *data)
{
    Quota *quota = data;

    g_hash_table_unref(quota->taken);
    g_free(quota->topic);
    g_free(quota);
}

/* Returns NULL if there is none. A @topic of NULL stands for any. */
static Quota *
find(const Quotas *quotas, NodeId client, const char *topic)
{
    for (unsigned i = 0; i < quotas->all->len; i++) {
        Quota *quota = quotas->all->pdata[i];

        if (quota->client == client &&
            (topic == NULL || strcmp(quota->topic, topic) == 0)) {
            return quota;
        }
    }
    return NULL;
}

/* Adds a quota of 0 if @client has none for the topic of @effect. */
static Quota *
obtain(Quotas *quotas, NodeId client, const Effect *effect)
{
    Slice name = effect->part_count > 0 ? effect->parts[0] : slice_of("", 0);
    g_autofree char *topic =
        g_strndup(name.size > 0 ? (const char *)name.data : "", name.size);
    Quota *quota = find(quotas, client, topic);

    if (quota == NULL) {
        quota = g_new(Quota, 1);
        *quota = (Quota){
            client, g_steal_pointer(&topic), 0,
            g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL)};
        g_ptr_array_add(quotas->all, quota);
    }
    return quota;
}

static void
violate(const Quotas *quotas, const Quota *quota)
{
    unsigned count = g_hash_table_size(quota->taken);

    checks_violate(quotas->checks, CHECK, 0,
                   "c%u took %u message%s of %s, expected %" PRIu64,
                   quota->client - checks_node_count(quotas->checks), count,
                   count == 1 ? "" : "s", quota->topic, quota->expected);
}

static void
on_probe(Quotas *quotas, NodeId client, const Effect *effect)
{
    const uint64_t *values = effect->probe.values;

    if (effect->probe.id == PROBE_MESSAGE_EXPECTED) {
        obtain(quotas, client, effect)->expected = values[0];
    } else if (effect->probe.id == PROBE_MESSAGE_TAKEN &&
               find(quotas, client, NULL) != NULL) {
        Quota *quota = obtain(quotas, client, effect);
        char *key =
            g_strdup_printf("%" PRIu64 " %" PRIu64, values[1], values[2]);

        if (g_hash_table_add(quota->taken, key) &&
            g_hash_table_size(quota->taken) == quota->expected + 1) {
            violate(quotas, quota);
        }
    }
}

static void
observe(void *family, const Record *record)
{
    for (unsigned i = 0; record->input != NULL && i < record->fx->count; i++) {
        if (record->fx->items[i].kind == EFFECT_PROBE) {
            on_probe(family, event_cell(record->event), &record->fx->items[i]);
        }
    }
}

static void
on_alarm(void *family)
{
    Quotas *quotas = family;

    if (quotas->all->len == 0 && !quotas->idle &&
        checks_now(quotas->checks) >= STARTED) {
        quotas->idle = true;
        checks_unobserve(quotas->checks, quotas);
    }
}

static void
finish(void *family, G_GNUC_UNUSED SimTime at)
{
    Quotas *quotas = family;
    g_autofree char *text = NULL;
    uint64_t total = 0;

    if (quotas->all->len == 0 || !checks_whole(quotas->checks)) {
        return;
    }
    for (unsigned i = 0; i < quotas->all->len; i++) {
        const Quota *quota = quotas->all->pdata[i];

        if (g_hash_table_size(quota->taken) != quota->expected) {
            violate(quotas, quota);
            return;
        }
        total += quota->expected;
    }
    text = g_strdup_printf(
        "consumers took the expected messages, %" PRIu64 " in all", total);
    checks_tell(quotas->checks, text);
}

static void *
make(Checks *checks, G_GNUC_UNUSED void *shared)
{
    Quotas *quotas = g_new0(Quotas, 1);

    quotas->checks = checks;
    quotas->all = g_ptr_array_new_with_free_func(free_quota);
    checks_alarm(checks, STARTED);
    return quotas;
}

static void
destroy(void *family)
{
    Quotas *quotas = family;

    g_ptr_array_unref(quotas->all);
    g_free(quotas);
}

static bool
topic_payload(GString *out, G_GNUC_UNUSED const uint64_t *values, Slice bytes)
{
    trace_words_text(out, (const char *)bytes.data, bytes.size);
    return true;
}

static const CheckFamily family = {
    .name = "quota",
    .asked = checks_always,
    .make = make,
    .free = destroy,
    .observe = observe,
    .alarm = on_alarm,
    .finish = finish,
};
static const CheckFamily *const families[] = {&family, NULL};
static const CheckGroup group = {.families = families};

static const CompanionProbe probes[] = {
    {.probe = PROBE_MESSAGE_EXPECTED, .payload = topic_payload}, {0}};

static const CompanionCheck check_names[] = {
    {CHECK, "a consumer takes exactly the messages of its setting expect",
     "seedbed-scenario(5)"},
    {0}};

const Companion quota_companion = {
    .name = "quota",
    .probes = probes,
    .checks = &group,
    .check_names = check_names,
};
