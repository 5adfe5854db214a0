/* SPDX-License-Identifier: Apache-2.0 */
/* A fact is about a batch or a group, so its cost does not depend on the number
 * of messages. */
#include "nodes/broker/broker_facts.h"

#include "nodes/broker/broker_group.h"

static void
state(const BrokerGroup *group, uint32_t probe, const uint64_t *values,
      unsigned count)
{
    Effects *fx = group->topic->broker->turn.fx;
    const char *topic = group->topic->stored->name;
    size_t size = strlen(topic) + 1 + strlen(group->name);
    char *text = effects_alloc(fx, size + 1);

    g_stpcpy(g_stpcpy(g_stpcpy(text, topic), " "), group->name);
    effects_probe(fx, probe, values, count, slice_of(text, size));
}

void
broker_facts_serving(Broker *broker)
{
    effects_probe(broker->turn.fx, PROBE_BROKER_SERVING,
                  &(uint64_t){broker->serving}, 1, slice_of(NULL, 0));
}

void
broker_facts_topic(const BrokerTopic *topic)
{
    Turn *turn = &topic->broker->turn;

    effects_probe(turn->fx, PROBE_BROKER_TOPIC, &(uint64_t){topic->durable}, 1,
                  slice_text(turn_text(turn, "%s", topic->stored->name)));
}

void
broker_facts_group(BrokerGroup *group, const BrokerClient *client,
                   BrokerGroupEvent event)
{
    uint64_t values[] = {client != NULL ? link_peer(client->link) : 0,
                         client != NULL ? client->number : 0,
                         group->members->len, broker_group_backlog(group),
                         event};

    group->stated_backlog = values[3];
    state(group, PROBE_BROKER_GROUP, values, G_N_ELEMENTS(values));
}

void
broker_facts_backlog(BrokerGroup *group)
{
    if (group->stated_backlog != broker_group_backlog(group)) {
        broker_facts_group(
            group, broker_group_is_private(group) ? broker_owner(group) : NULL,
            BROKER_GROUP_BACKLOG);
    }
}

void
broker_facts_dead(const BrokerGroup *group, uint64_t offset, uint64_t count)
{
    state(group, PROBE_BROKER_DEAD, (uint64_t[]){offset, count}, 2);
}

void
broker_facts_entry(Broker *broker, uint64_t index, bool applied, Slice record)
{
    effects_probe(broker->turn.fx, PROBE_BROKER_ENTRY,
                  (uint64_t[]){index, applied}, 2,
                  turn_keep(&broker->turn, record));
}
