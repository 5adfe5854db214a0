/* SPDX-License-Identifier: Apache-2.0 */
/* The backlogs of groups, as the last node that began to serve states them. */
#include "sim/protocols/broker/message_metrics.h"

typedef struct Share {
    uint64_t connection, backlog;
} Share;

static int
compare_names(const void *left, const void *right, G_GNUC_UNUSED void *unused)
{
    const MeterGroup *a = left, *b = right;

    return strcmp(a->topic, b->topic) ?: strcmp(a->name, b->name);
}

static void
free_group(void *item)
{
    MeterGroup *group = item;

    g_tree_unref(group->shares);
    g_array_unref(group->taken);
    g_ptr_array_unref(group->clients);
    g_array_unref(group->losses);
    g_free(group->topic);
    g_free(group->name);
    g_free(group->curve);
    g_free(group);
}

GTree *
meter_groups_new(void)
{
    return g_tree_new_full(compare_names, NULL, NULL, free_group);
}

static MeterGroup *
use_group(Meter *meter, const MeterGroup *key)
{
    MeterGroup *group = g_tree_lookup(meter->groups, key);

    if (group == NULL) {
        group = g_new0(MeterGroup, 1);
        group->topic = g_strdup(key->topic);
        group->name = g_strdup(key->name);
        group->source = key->source;
        group->private = key->private;
        group->shares = ladder_new();
        group->taken = g_array_new(false, true, 1);
        group->losses = g_array_new(false, false, sizeof(SimTime));
        group->clients = g_ptr_array_new();
        group->curve = meter->chart != NULL ? g_new0(Curve, 1) : NULL;
        g_tree_insert(meter->groups, group, group);
    }
    return group;
}

/* Call it when the shares of @group have changed. */
static void
update(const Meter *meter, MeterGroup *group)
{
    SimTime now = checks_now(meter->checks);

    if (group->curve != NULL) {
        curve_add(group->curve, group->since, now + 1, group->backlog, 1);
    }
    group->since = now;
    group->backlog = 0;
    LADDER_EACH (node, group->shares) {
        const Share *share = ladder_item(node);

        group->backlog = MAX(group->backlog, share->backlog);
    }
    group->peak = MAX(group->peak, group->backlog);
}

/* A @backlog of 0 ends @group. */
static void
set_backlog(const Meter *meter, MeterGroup *group, uint64_t backlog)
{
    g_tree_unref(group->shares);
    group->shares = ladder_new();
    if (backlog > 0) {
        ladder_add(group->shares, &(Share){0, backlog}, sizeof(Share));
    }
    update(meter, group);
}

bool
meter_groups_keep(const MeterTopic *topic)
{
    const MeterGroup *group = topic->joined;

    while (group != NULL && g_tree_nnodes(group->shares) == 0) {
        group = group->next;
    }
    /* A pattern gives a new topic its named groups without any member. */
    return topic->capacity > 0 || group != NULL ||
           (topic->grouped && topic->joined == NULL);
}

void
meter_groups_queue(Meter *meter, MeterTopic *topic)
{
    if (topic->grouped || topic->capacity == 0) {
        return;
    }
    if (topic->queue == NULL) {
        char name[] = "no group";

        topic->queue = use_group(
            meter,
            &(MeterGroup){.topic = topic->name, .name = name, .source = topic});
    }
    set_backlog(meter, topic->queue,
                MIN(topic->queue->backlog + 1, topic->capacity));
}

void
meter_groups_buffer(Meter *meter, MeterClient *client, Slice patterns,
                    uint64_t count)
{
    if (client->buffer == NULL) {
        char topic[TOPIC_NAME_SIZE], name[48];

        g_snprintf(name, sizeof name, "buffer of client %" PRIu64, client->id);
        client->buffer = use_group(
            meter, &(MeterGroup){.topic = topic_name_copy(patterns, topic),
                                 .name = name,
                                 .private = true});
        client->buffer->members = 1;
    }
    set_backlog(meter, client->buffer, count);
}

void
meter_groups_note_loss(const Meter *meter, MeterGroup *group)
{
    SimTime now = checks_now(meter->checks);

    if (group != NULL) {
        g_array_append_val(group->losses, now);
    }
}

void
meter_groups_lose(Meter *meter)
{
    LADDER_EACH (at, meter->groups) {
        MeterGroup *group = ladder_item(at);

        if (group->source != NULL && !group->source->durable) {
            group->source->losing = MAX(group->source->losing, group->backlog);
            meter_groups_note_loss(meter, group);
        }
    }
    LADDER_EACH (at, meter->topics) {
        MeterTopic *topic = ladder_item(at);

        if (!topic->durable) {
            topic->losing = MAX(topic->losing, topic->at_risk);
        }
        topic->lost += topic->losing;
        meter->lost += topic->losing;
        topic->losing = topic->at_risk = 0;
    }
    meter->tenure++;
}

/* A message is lost if an earlier tenure confirmed it, nobody took it, and it
 * is in no backlog. Backlogs are only numbers, so this may count too few. */
void
meter_groups_lose_durable(Meter *meter)
{
    uint64_t lost = 0,
             gone = meter->counts[METER_MISSED] + meter->counts[METER_DEAD];

    LADDER_EACH (at, meter->producers) {
        DeltaArray *all = ((MeterProducer *)ladder_item(at))->messages;

        for (unsigned i = 0; i < all->len; i++) {
            const MeterMessage *one = delta_array_at(all, i);

            if (one->kept && !one->taken && one->tenure < meter->tenure) {
                one->topic->losing++;
            }
            delta_array_rest(&meter->messages);
        }
    }
    LADDER_EACH (at, meter->topics) {
        const MeterTopic *topic = ladder_item(at);
        uint64_t backlog = 0;
        bool stated = false;

        for (const MeterGroup *group = topic->joined; group != NULL;
             group = group->next) {
            stated |= !group->private && g_tree_nnodes(group->shares) > 0;
            backlog = MAX(backlog, group->backlog);
        }
        if (topic->durable && stated) {
            lost += broker_excess(topic->losing,
                                  broker_excess(backlog, topic->at_risk));
        }
    }
    LADDER_EACH (at, meter->clients) {
        const MeterClient *client = ladder_item(at);

        gone += client->buffer != NULL ? client->buffer->backlog : 0;
    }
    meter->lost += broker_excess(lost, gone);
}

/* A backlog also has taken messages whose acknowledgement is on its way. */
void
meter_groups_leave(Meter *meter, const MeterClient *client)
{
    LADDER_EACH (at, meter->topics) {
        const MeterTopic *topic = ladder_item(at);
        MeterGroup *group = g_hash_table_lookup(client->groups, topic->name);

        if (client->running && group != NULL && group->private) {
            meter->left_behind +=
                MIN(group->stated,
                    broker_excess(topic->confirmed, group->taken_count));
            group->stated = 0;
        }
    }
}

void
meter_groups_serving(Meter *meter, NodeId node, bool serving)
{
    const ClusterView *view = checks_cluster(meter->checks);

    if (!serving || node > view->node_count ||
        view->nodes[node].term < meter->term) {
        meter->serving = meter->serving && node != meter->server;
        return;
    }
    meter->serving = true;
    meter->server = node;
    meter->term = view->nodes[node].term;
    meter_groups_lose(meter);
    LADDER_EACH (at, meter->groups) {
        MeterGroup *group = ladder_item(at);
        const MeterTopic *topic = group->source;

        if (topic != NULL && !(topic->durable && group == topic->queue)) {
            set_backlog(meter, group, 0);
        }
    }
    LADDER_EACH (at, meter->topics) {
        meter_topics_begin(meter, ladder_item(at));
    }
}

static void
join(const Meter *meter, MeterGroup *group, MeterClient *client)
{
    /* A new process does not go on where its private group was. */
    if (group->clients->len == 0 ||
        (group->private && client->began > group->joined)) {
        group->joined = checks_now(meter->checks);
    }
    if (group->private) {
        meter_groups_note_loss(meter, group);
    }
    if (group->clients->len == 0) {
        group->next = group->source->joined;
        group->source->joined = group;
    }
    if (g_hash_table_lookup(client->groups, group->topic) != group) {
        g_hash_table_insert(client->groups, group->topic, group);
        g_ptr_array_add(group->clients, client);
    }
}

void
meter_groups_fact(Meter *meter, NodeId node, const Effect *probe)
{
    const uint64_t *values = probe->probe.values, event = values[4];
    Slice names = record_payload(probe);
    g_autofree char *topic = g_strndup((const char *)names.data, names.size);
    char *name = strchr(topic, ' '), owner[32];
    bool private = name == NULL || name[1] == '\0';
    Share share = {private ? values[1] : 0, values[3]};
    MeterGroup *group;

    g_strdelimit(topic, " ", '\0');
    if (private) {
        g_snprintf(owner, sizeof owner, "client %" PRIu64, values[0]);
    }
    group = use_group(meter, &(MeterGroup){.topic = topic,
                                           .source = meter_topics_use(
                                               meter, slice_text(topic)),
                                           .private = private,
                                           .name = private ? owner : name + 1});
    if (event == BROKER_GROUP_JOINED) {
        join(meter, group, meter_client(meter, values[0]));
    }
    if (node != meter->server) {
        return;
    }
    if (!group->source->grouped && group->source->queue != NULL) {
        set_backlog(meter, group->source->queue, 0);
    }
    group->source->grouped = true;
    g_tree_remove(group->shares, &share);
    if (event != (private ? BROKER_GROUP_LEFT : BROKER_GROUP_DELETED)) {
        ladder_add(group->shares, &share, sizeof share);
        group->stated = share.backlog;
    }
    group->members = values[2];
    update(meter, group);
}

bool
meter_groups_take(MeterClient *client, const char *topic, uint64_t number)
{
    MeterGroup *group = g_hash_table_lookup(client->groups, topic);
    uint8_t *byte, before;

    if (group == NULL) {
        return true;
    }
    if (number / 8 >= group->taken->len) {
        g_array_set_size(group->taken, (guint)(number / 8 + 1));
    }
    byte = &g_array_index(group->taken, uint8_t, number / 8);
    before = *byte;
    *byte |= (uint8_t)(1u << number % 8);
    group->taken_count += *byte != before;
    return *byte != before;
}

bool
meter_groups_has_taken(const MeterGroup *group, uint64_t number)
{
    return number / 8 < group->taken->len &&
           (g_array_index(group->taken, uint8_t, number / 8) >> number % 8 &
            1) != 0;
}

static int
compare_backlogs(const void *left, const void *right, void *by_peak)
{
    const MeterGroup *a = *(MeterGroup *const *)left;
    const MeterGroup *b = *(MeterGroup *const *)right;
    int order = *(bool *)by_peak
                    ? ladder_compare(&b->peak, &a->peak, NULL)
                    : ladder_compare(&b->backlog, &a->backlog, NULL);

    return order ?: compare_names(a, b, NULL);
}

GPtrArray *
meter_groups_ranked(const Meter *meter, bool by_peak)
{
    GPtrArray *groups = g_ptr_array_new();

    LADDER_EACH (node, meter->groups) {
        MeterGroup *group = ladder_item(node);

        if (by_peak || g_tree_nnodes(group->shares) > 0) {
            g_ptr_array_add(groups, group);
        }
    }
    g_ptr_array_sort_with_data(groups, compare_backlogs, &by_peak);
    return groups;
}

uint64_t
meter_groups_backlog(const Meter *meter)
{
    uint64_t sum = 0;

    LADDER_EACH (node, meter->groups) {
        sum += ((const MeterGroup *)ladder_item(node))->backlog;
    }
    return sum;
}
