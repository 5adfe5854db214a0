/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the lines of each family, because they have to stand together. */
#include "nodes/broker/broker_metrics.h"

#include "nodes/broker/broker_group.h"

static const struct {
    SimTime most;
    const char *text;
} buckets[BROKER_BUCKETS] = {
    {10 * SIM_US, "1e-05"},   {30 * SIM_US, "3e-05"}, {100 * SIM_US, "0.0001"},
    {300 * SIM_US, "0.0003"}, {SIM_MS, "0.001"},      {3 * SIM_MS, "0.003"},
    {10 * SIM_MS, "0.01"},    {30 * SIM_MS, "0.03"},  {100 * SIM_MS, "0.1"},
    {300 * SIM_MS, "0.3"},    {SIM_S, "1"},           {10 * SIM_S, "10"},
    {100 * SIM_S, "100"},     {SIM_NEVER, "+Inf"}};

void
broker_metrics_observe(BrokerHistogram *topic, BrokerHistogram *client,
                       SimTime latency, uint64_t count)
{
    unsigned bucket = 0;

    while (latency > buckets[bucket].most) {
        bucket++;
    }
    topic->counts[bucket] += count;
    topic->sum_us += latency / SIM_US * count;
    client->counts[bucket] += count;
    client->sum_us += latency / SIM_US * count;
}

typedef struct Page {
    GPtrArray *families; /* GString, in the order of their first use */
    GHashTable *by_name;
    const char *scope;                /* "", "topic_" and so on */
    char labels[2 * TOPIC_NAME_SIZE]; /* they need no escapes */
    char name[80];                    /* of the last family() */
} Page;

static GString *
family(Page *page, const char *name, const char *type, const char *help)
{
    GString *lines;

    g_snprintf(page->name, sizeof page->name, "seedbed_broker_%s%s",
               page->scope, name);
    lines = g_hash_table_lookup(page->by_name, page->name);
    if (lines == NULL) {
        lines = g_string_new(NULL);
        g_string_printf(lines, "# HELP %s %s\n# TYPE %s %s\n", page->name, help,
                        page->name, type);
        g_hash_table_insert(page->by_name, g_strdup(page->name), lines);
        g_ptr_array_add(page->families, lines);
    }
    return lines;
}

static void
value(Page *page, const char *name, uint64_t number, const char *help)
{
    GString *lines =
        family(page, name,
               g_str_has_suffix(name, "_total") ? "counter" : "gauge", help);
    bool plain = page->labels[0] == '\0';

    g_string_append_printf(lines, "%s%s%s%s %" PRIu64 "\n", page->name,
                           plain ? "" : "{", page->labels, plain ? "" : "}",
                           number);
}

static void
histogram(Page *page, const char *name, const BrokerHistogram *values,
          const char *help)
{
    GString *lines = family(page, name, "histogram", help);
    uint64_t count = 0;

    for (unsigned i = 0; i < BROKER_BUCKETS; i++) {
        count += values->counts[i];
        g_string_append_printf(lines, "%s_bucket{%s,le=\"%s\"} %" PRIu64 "\n",
                               page->name, page->labels, buckets[i].text,
                               count);
    }
    g_string_append_printf(
        lines,
        "%s_sum{%s} %" PRIu64 ".%06" PRIu64 "\n%s_count{%s} %" PRIu64 "\n",
        page->name, page->labels, values->sum_us / 1000000,
        values->sum_us % 1000000, page->name, page->labels, count);
}

static void
write_incoming(Page *page, const BrokerCounts *counts)
{
    value(page, "published_total", counts->published,
          "Messages that were accepted.");
    value(page, "published_bytes_total", counts->published_bytes,
          "Bytes of accepted messages.");
    value(page, "duplicates_total", counts->duplicates,
          "Messages that came again and were not stored.");
    value(page, "refused_total", counts->refused,
          "Messages that were refused.");
    histogram(page, "confirm_seconds", &counts->confirm,
              "Time from receiving a message to confirming it.");
}

static void
write_outgoing(Page *page, const BrokerCounts *counts)
{
    value(page, "delivered_total", counts->delivered,
          "Messages that were sent to a consumer.");
    value(page, "delivered_bytes_total", counts->delivered_bytes,
          "Bytes of delivered messages.");
    value(page, "redelivered_total", counts->redelivered,
          "Deliveries after a failed one.");
    value(page, "acknowledged_total", counts->acknowledged,
          "Messages that a consumer acknowledged.");
    value(page, "missed_total", counts->missed,
          "Messages that a group did not get, because they were dropped or "
          "damaged.");
    histogram(page, "delivery_seconds", &counts->delivery,
              "Time from accepting a message, or from its scheduled time, to "
              "sending it.");
    histogram(page, "ack_seconds", &counts->ack,
              "Time from sending a message to its acknowledgement.");
}

static void
write_topic(Page *page, const BrokerTopic *topic)
{
    const Topic *stored = topic->stored;

    page->scope = "topic_";
    g_snprintf(page->labels, sizeof page->labels, "topic=\"%s\"", stored->name);
    value(page, "durable", topic->durable, "1 if the topic is durable.");
    value(page, "first_offset", stored->first, "Offset of the oldest message.");
    value(page, "next_offset", stored->end, "Offset of the next message.");
    value(page, "size_bytes", stored->size,
          "Size as retention_size counts it.");
    value(page, "memory_bytes", broker_memory_of(topic),
          "Its share of the memory that memory_limit counts.");
    value(page, "blocked_clients", topic->blocked.length,
          "Clients that wait for the topic.");
    value(page, "dead_letters_total", topic->counts.dead,
          "Messages that became dead letters.");
    value(page, "damaged_total",
          topic->journal != NULL ? topic->journal->damaged : 0,
          "Damaged places in its files.");
    write_incoming(page, &topic->counts);
    write_outgoing(page, &topic->counts);
    page->scope = "group_";
    for (unsigned i = 0; i < topic->groups->len; i++) {
        const BrokerGroup *group = topic->groups->pdata[i];

        if (broker_group_is_private(group)) {
            continue;
        }
        g_snprintf(page->labels, sizeof page->labels,
                   "topic=\"%s\",group=\"%s\"", stored->name, group->name);
        value(page, "members", group->members->len, "Connected consumers.");
        value(page, "offset", broker_group_floor(group),
              "Lowest offset that is not acknowledged.");
        value(page, "backlog", broker_group_backlog(group),
              "Messages that are not acknowledged.");
    }
}

static void
write_client(Page *page, const BrokerClient *client)
{
    const BrokerSubscription *subscription = client->subscription;
    uint64_t backlog = 0;

    page->scope = "connection_";
    g_snprintf(page->labels, sizeof page->labels,
               "connection=\"%" PRIu64 "\",name=\"%s\"", client->number,
               client->name);
    if (client->producer != 0) {
        write_incoming(page, &client->counts);
    }
    if (subscription == NULL) {
        return;
    }
    for (unsigned i = 0; i < subscription->groups->len; i++) {
        backlog += broker_group_backlog(subscription->groups->pdata[i]);
    }
    write_outgoing(page, &client->counts);
    value(page, "held", subscription->unacked,
          "Messages that it got and has not acknowledged.");
    value(page, "backlog", backlog,
          "Messages that its groups have not acknowledged.");
}

void
broker_metrics_write(Broker *broker, GString *out)
{
    g_autoptr(GPtrArray) families = g_ptr_array_new();
    g_autoptr(GHashTable) by_name =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    Page page = {.families = families, .by_name = by_name, .scope = ""};

    value(&page, "healthy", broker_trouble(broker) == NULL,
          "1 if /health gives 200.");
    value(&page, "serving", broker->serving, "1 if this node takes clients.");
    value(&page, "topics", (uint64_t)g_tree_nnodes(broker->topics),
          "Topics that exist.");
    value(&page, "clients", broker->welcomed,
          "Connected producers and consumers.");
    value(&page, "connections_total", broker->connections,
          "Connections of all kinds.");
    value(&page, "refused_clients_total", broker->turned_away,
          "Clients beyond max_connections.");
    value(&page, "memory_bytes", broker_memory(broker),
          "Memory as memory_limit counts it.");
    value(&page, "cache_bytes", broker->memory.cached,
          "Memory as cache_size counts it.");
    LADDER_EACH (node, broker->topics) {
        write_topic(&page, ladder_item(node));
    }
    LADDER_EACH (node, broker->clients) {
        write_client(&page, ladder_item(node));
    }
    for (unsigned i = 0; i < families->len; i++) {
        g_autoptr(GString) lines = families->pdata[i];

        g_string_append(out, lines->str);
    }
}
