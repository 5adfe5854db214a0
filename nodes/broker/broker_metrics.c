/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the lines of each family, because they have to stand together. */
#include "nodes/broker/broker_metrics.h"

#include "nodes/broker/broker_cluster.h"
#include "nodes/broker/broker_group.h"
#include "nodes/broker/broker_pattern.h"
#include "nodes/broker/broker_room.h"

/* One step writes about so many lines. */
#define LINES_PER_STEP 8192u
/* Text leaves its GString at this size, so that no step copies a whole page. */
#define BLOCK_SIZE (64u * 1024u)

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

typedef struct Family {
    char name[80];
    GPtrArray *blocks; /* Bytes */
    GString *lines;    /* the text behind `blocks` */
} Family;

struct BrokerPage {
    Broker *broker;
    GPtrArray *families; /* in the order of their first use */
    GHashTable *by_name;
    const char *scope;                /* "", "topic_" and so on */
    char labels[2 * TOPIC_NAME_SIZE]; /* they need no escapes */
    uint64_t work;                    /* of this step, in lines */

    char topic[TOPIC_NAME_SIZE];   /* the last topic that is written */
    char pattern[TOPIC_NAME_SIZE]; /* the last pattern that is written */
    LinkId client;                 /* the last client that is written, or 0 */
    uint64_t dead_letters, files, disk_bytes; /* sums over these topics */
};

static void
free_family(void *item)
{
    Family *family = item;

    g_ptr_array_unref(family->blocks);
    g_string_free(family->lines, true);
    g_free(family);
}

BrokerPage *
broker_metrics_new(Broker *broker)
{
    BrokerPage *page = g_new0(BrokerPage, 1);

    page->broker = broker;
    page->families = g_ptr_array_new_with_free_func(free_family);
    page->by_name = g_hash_table_new(g_str_hash, g_str_equal);
    return page;
}

void
broker_metrics_free(BrokerPage *page)
{
    g_hash_table_unref(page->by_name);
    g_ptr_array_unref(page->families);
    g_free(page);
}

static void
end_block(Family *family)
{
    g_ptr_array_add(family->blocks,
                    bytes_copy(family->lines->str, family->lines->len));
    g_string_truncate(family->lines, 0);
}

static Family *
find_family(BrokerPage *page, const char *name, const char *type,
            const char *help)
{
    Family fresh, *family;

    g_strlcpy(g_stpcpy(g_stpcpy(fresh.name, "seedbed_broker_"), page->scope),
              name, sizeof fresh.name / 2);
    family = g_hash_table_lookup(page->by_name, fresh.name);
    if (family == NULL) {
        fresh.blocks =
            g_ptr_array_new_with_free_func((GDestroyNotify)bytes_unref);
        fresh.lines = g_string_new(NULL);
        g_string_printf(fresh.lines, "# HELP %s %s\n# TYPE %s %s\n", fresh.name,
                        help, fresh.name, type);
        family = g_memdup2(&fresh, sizeof fresh);
        g_hash_table_insert(page->by_name, family->name, family);
        g_ptr_array_add(page->families, family);
    } else if (family->lines->len >= BLOCK_SIZE) {
        end_block(family);
    }
    return family;
}

/* Adds a line. @bucket is NULL, or the value of the label "le". A format for
 * the whole line would take five times as long. */
static void
add_line(BrokerPage *page, Family *family, const char *suffix,
         const char *bucket, uint64_t number)
{
    char line[sizeof family->name + sizeof page->labels + 64], digits[24];
    char *at = g_stpcpy(g_stpcpy(line, family->name), suffix);
    char *digit = g_stpcpy(digits + sizeof digits - 2, "\n") - 1;

    if (page->labels[0] != '\0') {
        at = g_stpcpy(g_stpcpy(at, "{"), page->labels);
        if (bucket != NULL) {
            at = g_stpcpy(g_stpcpy(g_stpcpy(at, ",le=\""), bucket), "\"");
        }
        *at++ = '}';
    }
    do {
        *--digit = (char)('0' + number % 10);
    } while ((number /= 10) > 0);
    *at++ = ' ';
    g_string_append_len(family->lines, line, g_stpcpy(at, digit) - line);
    page->work++;
}

static void
value(BrokerPage *page, const char *name, uint64_t number, const char *help)
{
    const char *type = g_str_has_suffix(name, "_total") ? "counter" : "gauge";

    add_line(page, find_family(page, name, type, help), "", NULL, number);
}

static void
histogram(BrokerPage *page, const char *name, const BrokerHistogram *values,
          const char *help)
{
    Family *family = find_family(page, name, "histogram", help);
    uint64_t count = 0;

    for (unsigned i = 0; i < BROKER_BUCKETS; i++) {
        count += values->counts[i];
        add_line(page, family, "_bucket", buckets[i].text, count);
    }
    g_string_append_printf(
        family->lines, "%s_sum{%s} %" PRIu64 ".%06" PRIu64 "\n", family->name,
        page->labels, values->sum_us / 1000000, values->sum_us % 1000000);
    add_line(page, family, "_count", NULL, count);
}

static void
write_incoming(BrokerPage *page, const BrokerCounts *counts)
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
write_outgoing(BrokerPage *page, const BrokerCounts *counts)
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

/* Writes the amounts that grow if nobody consumes @topic. */
static void
write_amounts(BrokerPage *page, const BrokerTopic *topic)
{
    const Journal *journal = topic->journal;
    uint64_t files = journal != NULL ? journal->segments.length : 0;
    uint64_t bytes = journal != NULL ? journal_size(journal) : 0;
    uint64_t backlog = topic->open ? broker_room_backlog(topic) : 0;

    if (topic->open) {
        value(page, "backlog", backlog,
              "Messages that wait for the slowest group, or for the first "
              "group of a queue.");
    }
    value(page, "groups", (uint64_t)g_tree_nnodes(topic->stored->cursors),
          "Named groups.");
    value(page, "producers", (uint64_t)g_tree_nnodes(topic->stored->producers),
          "Producers whose sequence numbers are remembered.");
    value(page, "files", files, "Files of its log or its spilled messages.");
    value(page, "disk_bytes", bytes, "Size of its files.");
    page->dead_letters += topic_name_is_dead(topic->stored->name) ? backlog : 0;
    page->work += topic->groups->len / 8;
}

static void
write_topic(BrokerPage *page, const BrokerTopic *topic)
{
    const Topic *stored = topic->stored;

    if (topic->journal != NULL) {
        page->files += topic->journal->segments.length;
        page->disk_bytes += journal_size(topic->journal);
    }
    if (topic == page->broker->internal) {
        return;
    }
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
    value(page, "discarded_total", topic->discarded,
          "Messages that groups had not acknowledged when they were deleted.");
    value(page, "damaged_total",
          topic->journal != NULL ? topic->journal->damaged : 0,
          "Damaged places in its files.");
    write_amounts(page, topic);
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
write_pattern(BrokerPage *page, const BrokerPattern *pattern)
{
    page->scope = "pattern_";
    LADDER_EACH (node, pattern->groups) {
        g_snprintf(page->labels, sizeof page->labels,
                   "pattern=\"%s\",group=\"%s\"", pattern->text,
                   (const char *)g_tree_node_key(node));
        value(page, "group", 1, "1 if new matching topics get this group.");
    }
}

static void
write_client(BrokerPage *page, const BrokerClient *client)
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
    for (unsigned i = 0; i < subscription->members->len; i++) {
        const BrokerMember *member = subscription->members->pdata[i];

        backlog += broker_group_backlog(member->group);
    }
    page->work += subscription->members->len / 4;
    write_outgoing(page, &client->counts);
    value(page, "held", subscription->unacked,
          "Messages that it got and has not acknowledged.");
    value(page, "backlog", backlog,
          "Messages that its groups have not acknowledged.");
}

static void
write_broker(BrokerPage *page)
{
    Broker *broker = page->broker;

    page->scope = "";
    page->labels[0] = '\0';
    if (broker->cluster != NULL) {
        broker_cluster_count_files(broker->cluster, &page->files,
                                   &page->disk_bytes);
        value(page, "nodes_with_other_settings",
              broker_cluster_differences(broker->cluster),
              "Followers, or the leader, whose settings of topics differ.");
    }
    value(page, "healthy", broker_trouble(broker) == NULL,
          "1 if /health gives 200.");
    value(page, "serving", broker->serving, "1 if this node takes clients.");
    value(page, "topics",
          (uint64_t)g_tree_nnodes(broker->topics) - (broker->internal != NULL),
          "Topics that exist.");
    value(page, "clients", broker->welcomed,
          "Connected producers and consumers.");
    value(page, "connections_total", broker->connections,
          "Connections of all kinds.");
    value(page, "refused_clients_total", broker->turned_away,
          "Clients beyond max_connections.");
    value(page, "memory_bytes", broker_memory(broker),
          "Memory as memory_limit counts it.");
    value(page, "cache_bytes", broker->memory.cached,
          "Memory as cache_size counts it.");
    value(page, "dead_letters", page->dead_letters,
          "Backlog of all topics with dead letters.");
    value(page, "files", page->files, "Files of logs, spills and snapshots.");
    value(page, "disk_bytes", page->disk_bytes,
          "Size of logs, spills and snapshots.");
}

bool
broker_metrics_write(BrokerPage *page)
{
    const Broker *broker = page->broker;

    for (page->work = 0; page->work < LINES_PER_STEP; page->work++) {
        const BrokerTopic *topic =
            ladder_item(g_tree_upper_bound(broker->topics, page->topic));
        const BrokerPattern *pattern =
            ladder_item(g_tree_upper_bound(broker->patterns, page->pattern));
        const BrokerClient *client =
            ladder_above(broker->clients, page->client);

        if (topic != NULL) {
            g_strlcpy(page->topic, topic->stored->name, sizeof page->topic);
            write_topic(page, topic);
        } else if (pattern != NULL) {
            g_strlcpy(page->pattern, pattern->text, sizeof page->pattern);
            write_pattern(page, pattern);
        } else if (client != NULL) {
            page->client = client->link;
            write_client(page, client);
        } else {
            write_broker(page);
            return true;
        }
    }
    return false;
}

size_t
broker_metrics_parts(BrokerPage *page, GArray *parts)
{
    size_t size = 0;

    for (unsigned i = 0; i < page->families->len; i++) {
        Family *family = page->families->pdata[i];

        end_block(family);
        for (unsigned k = 0; k < family->blocks->len; k++) {
            Slice part = turn_keep(&page->broker->turn,
                                   slice_bytes(family->blocks->pdata[k]));

            g_array_append_val(parts, part);
            size += part.size;
        }
    }
    return size;
}
