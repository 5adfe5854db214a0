/* SPDX-License-Identifier: Apache-2.0 */
/* The topics of a run, and the settings that decide about their backlogs. */
#include "sim/protocols/broker/message_metrics.h"
#include "sim/util/compare.h"

static void
free_settings(BrokerSettings *settings)
{
    broker_settings_clear(settings);
    g_free(settings);
}

void
meter_topics_init(Meter *meter)
{
    meter->topics = g_tree_new_full(compare_text_keys, NULL, NULL, g_free);
    meter->patterns = g_tree_new_full(compare_text_keys, NULL, NULL, g_free);
}

void
meter_topics_clear(Meter *meter)
{
    g_tree_unref(meter->topics);
    g_tree_unref(meter->patterns);
    g_clear_pointer(&meter->settings, free_settings);
}

static void
apply(const Meter *meter, MeterTopic *topic)
{
    BrokerTopicSettings own =
        broker_settings_topic(meter->settings, topic->name, topic->durable,
                              checks_node_count(meter->checks) > 1);

    topic->capacity = own.routing.chosen != BROKER_QUEUE ? 0
                      : own.when_full.chosen == BROKER_DROP_OLDEST
                          ? own.buffer_size
                          : UINT64_MAX;
}

void
meter_topics_configure(Meter *meter, Slice text)
{
    g_autofree char *lines =
        g_strndup(text.size > 0 ? (const char *)text.data : "", text.size);
    BrokerSettings *fresh = g_new(BrokerSettings, 1);
    char error[1];

    if (!broker_settings_read(fresh, lines, error, sizeof error)) {
        free_settings(fresh);
        return;
    }
    g_clear_pointer(&meter->settings, free_settings);
    meter->settings = fresh;
    LADDER_EACH (node, fresh->rules) {
        char *pattern = g_strdup(g_tree_node_key(node));

        g_tree_replace(meter->patterns, pattern, pattern);
    }
    LADDER_EACH (node, meter->topics) {
        apply(meter, ladder_item(node));
    }
}

void
meter_topics_begin(const Meter *meter, MeterTopic *topic)
{
    topic->grouped = false;
    if (meter->settings != NULL) {
        topic->durable |= broker_settings_durable(meter->settings, topic->name);
        apply(meter, topic);
    }
}

MeterTopic *
meter_topics_use(Meter *meter, Slice name)
{
    char copy[TOPIC_NAME_SIZE];
    MeterTopic *topic =
        g_tree_lookup(meter->topics, topic_name_copy(name, copy));

    if (topic == NULL) {
        topic = g_new0(MeterTopic, 1);
        g_tree_insert(meter->topics, topic_name_copy(name, topic->name), topic);
        meter_topics_begin(meter, topic);
    }
    return topic;
}

bool
meter_topics_match(const Meter *meter, const char *pattern)
{
    LADDER_EACH (node, meter->topics) {
        if (topic_name_matches(pattern, g_tree_node_key(node))) {
            return true;
        }
    }
    return false;
}
