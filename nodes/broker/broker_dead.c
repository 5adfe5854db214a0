/* SPDX-License-Identifier: Apache-2.0 */
/* Copies messages that have failed too often to another topic. */
#include "nodes/broker/broker_dead.h"

#include "nodes/broker/broker_facts.h"
#include "nodes/broker/broker_group.h"
#include "nodes/broker/broker_room.h"
#include "nodes/broker/broker_topic.h"

/* An item of BrokerGroup.buried. */
typedef struct Burial {
    BrokerRun run;
    uint64_t ticket; /* of its copy */
} Burial;

static BrokerTopic *
dead_topic(const BrokerGroup *group)
{
    const BrokerTopic *source = group->topic;
    Broker *broker = source->broker;
    const char *name =
        turn_text(&broker->turn, TOPIC_DEAD "%s.%s", source->stored->name,
                  broker_group_is_private(group) ? "private" : group->name);
    BrokerTopic *topic = g_tree_lookup(broker->topics, name);

    return topic != NULL ? topic
                         : broker_topic_new(broker, name,
                                            source->durable ||
                                                broker_settings_durable(
                                                    &broker->settings, name));
}

/* Copies the first messages of @run. Returns false if that has to wait. */
static bool
copy(BrokerGroup *group, BrokerTopic *to, BrokerRun *run)
{
    const TopicBatch *batch;
    Burial burial;
    uint64_t count;

    /* Reading first would go on for ever if the cache is small. */
    if (broker_room(to, 1).count == 0) {
        return false;
    }
    batch = broker_group_batch(group, run);
    if (batch == NULL) {
        return false;
    }
    burial.run = *run;
    count = MIN(run->end, batch->end) - run->offset;
    broker_topic_propose(
        to, &(TopicRecord){.kind = TOPIC_BATCH,
                           .count = count,
                           .producer = batch->producer,
                           .sequence =
                               batch->sequence + (run->offset - batch->offset),
                           .frames = topic_slice(batch, run->offset, count)});
    broker_facts_dead(group, run->offset, count);
    TURN_LOG(&to->broker->turn, WARNING,
             "topic %s: %" PRIu64 " dead letter%s from offset %" PRIu64
             ", now in %s from offset %" PRIu64,
             group->topic->stored->name, count, count == 1 ? "" : "s",
             run->offset, to->stored->name, to->end - count);
    burial.run.end = run->offset += count;
    burial.ticket = to->proposed;
    SOMETIMES(to->broker->turn.fx, BROKER_DEAD_LETTER);
    g_queue_push_tail(&group->buried, g_memdup2(&burial, sizeof burial));
    group->topic->counts.dead += count;
    to->counts.published += count;
    return true;
}

/* If something has to wait, the next thorough step goes on with it. */
void
broker_dead_bury(BrokerGroup *group)
{
    BrokerTopic *to;
    BrokerRun *run;
    Burial *burial;

    while (BUG(BROKER_DEAD_LETTER_LOST) &&
           (run = g_queue_pop_head(&group->dead)) != NULL) {
        broker_group_propose(group, TOPIC_DONE, *run);
        g_free(run);
    }
    if (group->dead.length + group->buried.length == 0) {
        return;
    }
    to = dead_topic(group);
    while ((run = g_queue_peek_head(&group->dead)) != NULL) {
        bool copied = copy(group, to, run);

        if (run->offset == run->end) {
            g_free(g_queue_pop_head(&group->dead));
        } else if (!copied) {
            break;
        }
    }
    while (
        (burial = g_queue_peek_head(&group->buried)) != NULL &&
        (burial->ticket <= to->applied || BUG(BROKER_DEAD_LETTER_UNSYNCED))) {
        broker_group_propose(group, TOPIC_DONE, burial->run);
        g_free(g_queue_pop_head(&group->buried));
    }
}
