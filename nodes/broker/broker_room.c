/* SPDX-License-Identifier: Apache-2.0 */
/* The limits of topics and of the memory, and slow consumers. */
#include "nodes/broker/broker_room.h"

#include "nodes/broker/broker_cluster.h"
#include "nodes/broker/broker_group.h"
#include "nodes/broker/broker_topic.h"

/* Producers wait while so many bytes of a topic are on their way to a disk. */
#define PENDING_MAX (UINT64_C(16) << 20)

static uint64_t
memory_limit(const Broker *broker)
{
    return MIN(broker->settings.memory_limit, broker->memory_budget / 2);
}

static uint64_t
fair_share(const Broker *broker)
{
    return memory_limit(broker) / (uint64_t)g_tree_nnodes(broker->topics);
}

uint64_t
broker_room_shortage(const BrokerTopic *topic)
{
    const Broker *broker = topic->broker;
    uint64_t most = topic->settings.buffer_bytes / 4 * 3;

    if (broker->memory.held + broker->runs_size >
        memory_limit(broker) / 4 * 3) {
        most = MIN(most, fair_share(broker) / 2);
    }
    return broker_excess(topic->stored->held + topic->runs_size, most);
}

/* A topic that needs little goes on when others have used up the memory. */
static bool
lacks_memory(const BrokerTopic *topic)
{
    const Broker *broker = topic->broker;

    return broker_memory(broker) >= memory_limit(broker) &&
           broker_memory_of(topic) > fair_share(broker) / 2;
}

/* Returns the group with the largest backlog; a watcher loses a tie. Returns
 * NULL if there is none, or if a queue has only watchers. */
static BrokerGroup *
slowest(const BrokerTopic *topic)
{
    BrokerGroup *worst = NULL;

    for (unsigned i = 0; i < topic->groups->len; i++) {
        BrokerGroup *group = topic->groups->pdata[i];

        if (worst == NULL || broker_group_backlog(group) + worst->watching >
                                 broker_group_backlog(worst)) {
            worst = group;
        }
    }
    return broker_group_is_awaited(topic) ? NULL : worst;
}

uint64_t
broker_room_backlog(const BrokerTopic *topic)
{
    const BrokerGroup *group = slowest(topic);

    return group != NULL ? broker_group_backlog(group)
           : topic->settings.routing.chosen == BROKER_QUEUE
               ? topic->end - topic->first
               : 0;
}

/* Only memory_limit bounds the index of a log, and remembered producers. */
static bool
lacks_bytes(const BrokerTopic *topic)
{
    uint64_t producers =
        TOPIC_OVERHEAD * (uint64_t)g_tree_nnodes(topic->stored->producers);

    return !(topic->durable && topic->broker->cluster == NULL) &&
           broker_memory_of(topic) - producers >= topic->settings.buffer_bytes;
}

bool
broker_room_spills(const BrokerTopic *topic)
{
    return !topic->durable &&
           topic->settings.when_full.chosen == BROKER_SPILL &&
           (broker_room_backlog(topic) >= topic->settings.buffer_size ||
            broker_room_shortage(topic) > 0);
}

/* Drops old messages to make room for @count new ones. This need not wait for
 * pending records, unless it would drop them, or would have to guess their
 * effect. */
static void
drop_messages(BrokerTopic *topic, uint64_t count)
{
    const BrokerGroup *group = slowest(topic);
    uint64_t most = topic->settings.buffer_size;
    uint64_t from =
        MAX(group != NULL ? broker_group_floor(group) : 0, topic->first);
    uint64_t floor =
        MIN(from + (broker_room_backlog(topic) - most) + MIN(count, most),
            topic->stored->end);
    bool gaps =
        group != NULL && group->cursor != NULL && group->cursor->done > 0;

    if (floor > from && !(gaps && topic->applied < topic->trim_ticket)) {
        SOMETIMES(topic->broker->turn.fx, BROKER_DROPPED);
        broker_topic_propose(
            topic, &(TopicRecord){.kind = TOPIC_TRIM, .floor = floor});
    }
}

/* Drops a sixteenth of the bytes, because producers wait until that is applied.
 */
static void
drop_bytes(BrokerTopic *topic)
{
    TopicRecord record = {.kind = TOPIC_TRIM, .floor = topic->first};
    const TopicBatch *batch;
    uint64_t freed = 0;

    while (freed <= topic->stored->held / 16 &&
           (batch = topic_batch(topic->stored, record.floor)) != NULL) {
        freed += topic_held(batch);
        record.floor = batch->end;
    }
    if (freed > 0) {
        broker_topic_propose(topic, &record);
    }
}

static bool
one_is_far_ahead(const BrokerTopic *topic, uint64_t worst)
{
    for (unsigned i = 0; i < topic->groups->len; i++) {
        const BrokerGroup *group = topic->groups->pdata[i];

        if (group->members->len > 0 && !group->watching &&
            broker_group_backlog(group) <= worst / 8) {
            return true;
        }
    }
    return false;
}

/* Returns false if most of the backlog of a private group is not due yet. */
static bool
is_to_blame(const BrokerGroup *group)
{
    const BrokerClient *client = broker_owner(group);

    return g_tree_nnodes(group->ready) > 0 ||
           2 * client->subscription->unacked >= broker_group_backlog(group);
}

static void
shed(BrokerGroup *group, uint64_t behind)
{
    const BrokerClient *client = broker_owner(group);
    BrokerTopic *topic = group->topic;

    if (!group->lagging) {
        TURN_LOG(&topic->broker->turn, WARNING,
                 "topic %s: connection %" PRIu64 " (%s) is %" PRIu64
                 " messages behind and holds up others; it loses the oldest",
                 topic->stored->name, client->number, client->name, behind);
    }
    group->lagging = true;
    SOMETIMES(topic->broker->turn.fx, BROKER_SLOW_CONSUMER);
    broker_group_skip(group, group->cursor->floor + behind / 8 + 1);
    broker_wake_group(group);
}

/* Takes messages from private groups that have held up others for too long.
 * That is useless while a named group is as far behind. */
static void
shed_slow(BrokerTopic *topic)
{
    uint64_t worst = broker_room_backlog(topic),
             timeout = topic->settings.slow_consumer_timeout;
    SimTime now = topic->broker->turn.now;
    bool useful = timeout > 0 && worst > 0 && one_is_far_ahead(topic, worst);

    for (unsigned i = 0; i < topic->groups->len; i++) {
        const BrokerGroup *group = topic->groups->pdata[i];

        useful &= broker_group_is_private(group) ||
                  broker_group_backlog(group) < worst;
    }
    for (unsigned i = 0; useful && i < topic->groups->len; i++) {
        BrokerGroup *group = topic->groups->pdata[i];

        if (broker_group_backlog(group) < worst || !is_to_blame(group)) {
            continue;
        }
        if (group->slow_backlog == 0) {
            group->slow_backlog = worst;
            group->slow_since = now;
        } else if (now - group->slow_since >= timeout) {
            shed(group, worst);
        }
    }
}

static const char *
why_full(const BrokerTopic *topic, bool memory)
{
    const BrokerGroup *group = slowest(topic);
    Turn *turn = &topic->broker->turn;
    const char *who = group == NULL ? "its first group"
                      : broker_group_is_private(group)
                          ? "a consumer without a group"
                          : turn_text(turn, "the group %s", group->name);

    return turn_text(
        turn, "the topic %s is full (%s): %" PRIu64 " messages wait for %s",
        topic->stored->name,
        memory               ? "memory_limit"
        : lacks_bytes(topic) ? "buffer_bytes"
                             : "buffer_size",
        broker_room_backlog(topic), who);
}

static bool
may_spill(const BrokerTopic *topic)
{
    return topic->settings.when_full.chosen == BROKER_SPILL &&
           !(topic->durable && topic->broker->cluster != NULL);
}

const char *
broker_room_why_full(const BrokerTopic *topic)
{
    bool memory = lacks_memory(topic);
    bool full = lacks_bytes(topic) ||
                broker_room_backlog(topic) >= topic->settings.buffer_size;

    return topic->open && (memory || (full && !may_spill(topic)))
               ? why_full(topic, memory)
               : NULL;
}

static BrokerRoom
when_full(BrokerTopic *topic, uint64_t count, bool memory)
{
    uint64_t policy = topic->settings.when_full.chosen;
    Turn *turn = &topic->broker->turn;
    BrokerGroup *last = slowest(topic);

    /* Consumers and retention get their chance first. */
    if (topic->awake.queue == NULL && policy == BROKER_DROP_OLDEST &&
        broker_room_backlog(topic) >= topic->settings.buffer_size) {
        drop_messages(topic, count);
        return (BrokerRoom){0};
    }
    if (topic->awake.queue != NULL || topic->pending_size > 0 ||
        topic->applied < topic->trim_ticket) {
        return (BrokerRoom){0};
    }
    if (last != NULL && last->watching && broker_group_backlog(last) > 0) {
        shed(last, broker_group_backlog(last));
    } else if (policy == BROKER_DROP_OLDEST) {
        drop_bytes(topic);
    } else {
        shed_slow(topic);
    }
    if (topic->awake.queue != NULL) {
        return (BrokerRoom){0};
    }
    if (turn->now >= topic->warn_at) {
        topic->warn_at = turn->now + 60 * SIM_S;
        turn_log(turn, PROBE_LOG_WARNING, why_full(topic, memory));
    }
    return (BrokerRoom){.status = BROKER_FULL,
                        .refusal = policy == BROKER_REJECT_NEW
                                       ? why_full(topic, memory)
                                       : NULL};
}

BrokerRoom
broker_room(BrokerTopic *topic, uint64_t count)
{
    const char *trouble = topic->durable || broker_room_spills(topic)
                              ? broker_topic_trouble(topic)
                              : NULL;
    uint64_t pending = topic->journal != NULL ? topic->journal->pending_size
                                              : topic->pending_size;
    uint64_t fit = lacks_bytes(topic)
                       ? 0
                       : broker_excess(topic->settings.buffer_size,
                                       broker_room_backlog(topic));

    if (trouble != NULL || !topic->open || pending >= PENDING_MAX) {
        return (BrokerRoom){.status = BROKER_DISK, .refusal = trouble};
    }
    if (lacks_memory(topic)) {
        if (memory_limit(topic->broker) <
            topic->broker->settings.memory_limit) {
            SOMETIMES(topic->broker->turn.fx, MEMORY_SHORT);
            /* Without a backlog, no consumer can make room. */
            if (topic->broker->cluster != NULL &&
                broker_room_backlog(topic) == 0) {
                broker_cluster_lacks_memory(topic->broker->cluster);
            }
        }
        return when_full(topic, count, true);
    }
    if (fit == 0 && may_spill(topic)) {
        fit = count;
    }
    return fit > 0 ? (BrokerRoom){.count = MIN(fit, count)}
                   : when_full(topic, count, false);
}
