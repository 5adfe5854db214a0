/* SPDX-License-Identifier: Apache-2.0 */
/* The messages of each topic, and what its settings allow. */
#include "nodes/hash.h"
#include "nodes/broker/topics/range_tree.h"
#include "sim/protocols/broker/message_checks_private.h"

static void
lower(uint64_t *least, uint64_t value)
{
    *least = MIN(*least, value);
}

static void
widen(const Tracker *tracker, TrackedTopic *topic, const BrokerSettings *all)
{
    BrokerTopicSettings own = broker_settings_topic(
        all, topic->name, broker_settings_durable(all, topic->name),
        checks_node_count(tracker->checks) > 1);
    uint64_t deliveries = own.max_deliveries ?: UINT64_MAX;

    lower(&topic->ack_timeout, own.ack_timeout);
    lower(&topic->dedup_window, own.dedup_window);
    lower(&topic->deliveries_min, deliveries);
    lower(&topic->buffer_size, own.buffer_size);
    lower(&topic->buffer_bytes, own.buffer_bytes);
    lower(&topic->retention_size, own.retention_size);
    lower(&topic->retention_age, own.retention_age);
    lower(&topic->slow_timeout, own.slow_consumer_timeout ?: UINT64_MAX);
    topic->deliveries_max = MAX(topic->deliveries_max, deliveries);
    topic->ack_timeout_max = MAX(topic->ack_timeout_max, own.ack_timeout);
    topic->rejects |= own.when_full.chosen == BROKER_REJECT_NEW;
    topic->drops |= own.when_full.chosen == BROKER_DROP_OLDEST;
    topic->fans_out |= own.routing.chosen == BROKER_FANOUT;
    topic->queues |= own.routing.chosen == BROKER_QUEUE;
}

void
tracker_topic_configure(Tracker *tracker, Slice text)
{
    g_autofree char *lines =
        g_strndup(text.size > 0 ? (const char *)text.data : "", text.size);
    TrackedNode *node = &tracker->nodes[tracker->node];
    BrokerSettings fresh;
    char error[1];

    for (unsigned i = 0; i < tracker->settings->len; i++) {
        const BrokerSettings *known = tracker->settings->pdata[i];

        if (strcmp(known->text, lines) == 0) {
            node->settings = known;
            return;
        }
    }
    if (!broker_settings_read(&fresh, lines, error, sizeof error)) {
        broker_settings_clear(&fresh);
        return;
    }
    g_ptr_array_add(tracker->settings, g_memdup2(&fresh, sizeof fresh));
    node->settings = tracker->settings->pdata[tracker->settings->len - 1];
    lower(&tracker->memory_limit, fresh.memory_limit);
    LADDER_EACH (at, tracker->topics) {
        widen(tracker, ladder_item(at), &fresh);
    }
}

/* A key of TrackedTopic.letters. */
typedef struct Number {
    uint64_t producer, sequence;
} Number;

static guint
hash_number(const void *item)
{
    const Number *number = item;

    return (guint)hash_pair(number->producer, number->sequence);
}

static gboolean
same_number(const void *left, const void *right)
{
    const Number *a = left, *b = right;

    return a->producer == b->producer && a->sequence == b->sequence;
}

TrackedTopic *
tracker_topic(Tracker *tracker, Slice name)
{
    char copy[TOPIC_NAME_SIZE];
    TrackedTopic *topic = tracker->last_topic;

    if (topic != NULL && name.size == topic->name_size &&
        memcmp(name.data, topic->name, name.size) == 0) {
        return topic;
    }
    topic = g_tree_lookup(tracker->topics, topic_name_copy(name, copy));
    if (topic != NULL) {
        tracker->last_topic = topic->name_size > 0 ? topic : NULL;
        return topic;
    }
    topic = g_new0(TrackedTopic, 1);
    g_tree_insert(tracker->topics, topic_name_copy(name, topic->name), topic);
    topic->name_size = strlen(topic->name);
    topic->dead = topic_name_is_dead(copy);
    topic->messages = delta_array_new(tracker->arrays, sizeof(TrackedMessage));
    topic->letters =
        g_hash_table_new_full(hash_number, same_number, g_free, NULL);
    topic->latest = g_hash_table_new(NULL, NULL);
    topic->ack_timeout = topic->dedup_window = topic->slow_timeout = UINT64_MAX;
    topic->buffer_size = topic->buffer_bytes = UINT64_MAX;
    topic->retention_size = topic->retention_age = UINT64_MAX;
    topic->deliveries_min = UINT64_MAX;
    tracker_delete_mark(tracker, topic);
    for (unsigned i = 0; i < tracker->settings->len; i++) {
        widen(tracker, topic, tracker->settings->pdata[i]);
    }
    return topic;
}

void
tracker_topic_free(void *item)
{
    TrackedTopic *topic = item;

    g_hash_table_unref(topic->letters);
    g_hash_table_unref(topic->latest);
    g_free(topic);
}

TrackedMessage *
tracker_topic_add(Tracker *tracker, TrackedMessage message)
{
    TrackedTopic *topic = message.topic;
    TrackedMessage *copy = delta_array_add(topic->messages);
    void *producer = GSIZE_TO_POINTER(message.producer);

    *copy = message;
    copy->place = (unsigned)topic->messages->len;
    copy->number = tracker->message_count++;
    copy->published = tracker->now;
    copy->previous =
        GPOINTER_TO_UINT(g_hash_table_lookup(topic->latest, producer));
    if (copy->previous != 0) {
        tracker_message(topic, copy->previous)->next = copy->place;
    }
    g_hash_table_insert(topic->latest, producer, GUINT_TO_POINTER(copy->place));
    topic->top_priority = MAX(topic->top_priority, copy->priority);
    return copy;
}

TrackedMessage *
tracker_topic_find(const Tracker *tracker, const TrackedTopic *topic,
                   uint64_t producer, uint64_t sequence)
{
    TrackedMessage *message =
        tracker_client_message(tracker, producer, sequence);

    if (message != NULL && message->topic == topic &&
        message->sequence == sequence) {
        return message;
    }
    return tracker_message(topic,
                           GPOINTER_TO_UINT(g_hash_table_lookup(
                               topic->letters, &(Number){producer, sequence})));
}

TrackedMessage *
tracker_topic_doom(Tracker *tracker, TrackedMessage *message, const char *group)
{
    g_autofree char *name =
        g_strdup_printf(TOPIC_DEAD "%s.%s", message->topic->name,
                        group[0] != '\0' ? group : "private");
    TrackedTopic *topic = tracker_topic(tracker, slice_text(name));
    Number number = {message->producer, message->sequence};
    TrackedMessage *letter =
        tracker_topic_find(tracker, topic, number.producer, number.sequence);

    message->doomed = true;
    topic->size = message->topic->size;
    topic->unanswered++;
    if (letter == NULL) {
        letter = tracker_topic_add(
            tracker, (TrackedMessage){.producer = message->producer,
                                      .sequence = message->sequence,
                                      .hash = message->hash,
                                      .topic = topic,
                                      .client = message->client});
        g_hash_table_insert(topic->letters, g_memdup2(&number, sizeof number),
                            GUINT_TO_POINTER(letter->place));
    }
    return letter;
}

bool
tracker_topic_may_lack_memory(const Tracker *tracker, const TrackedTopic *topic)
{
    return topic->size > topic->buffer_bytes / 2 ||
           tracker->size > tracker->memory_limit / 4;
}

bool
tracker_topic_may_trim(const Tracker *tracker, const TrackedTopic *topic)
{
    return topic->size > topic->retention_size || topic->drops ||
           (topic->spilled && tracker->sync_failed != 0) ||
           tracker->wall_max - tracker->wall_min > topic->retention_age ||
           tracker_topic_may_lack_memory(tracker, topic);
}
