/* SPDX-License-Identifier: Apache-2.0 */
/* Decides what a topic no longer needs, and proposes TOPIC_TRIM. */
#include "nodes/broker/broker_retention.h"

#include "nodes/broker/broker_group.h"
#include "nodes/broker/broker_room.h"
#include "nodes/broker/broker_topic.h"

/* One step skips at most so many places with messages that are needed. */
#define SKIPS_MAX 2000u

static bool
is_ahead(const BrokerTopic *topic, SimTime time)
{
    return broker_excess(time, topic->broker->turn.wall) > BROKER_CLOCKS_APART;
}

SimTime
broker_retention_now(BrokerTopic *topic)
{
    const Turn *turn = &topic->broker->turn;

    if (is_ahead(topic, topic->time)) {
        /* Otherwise forget_producers() would take new ones for silent. */
        topic->looked = turn->now;
        topic->looked_time = topic->time = turn->wall;
    }
    return MAX(topic->time, turn->wall);
}

SimTime
broker_retention_time(BrokerTopic *topic, const TopicBatch *batch)
{
    if (!is_ahead(topic, batch->time)) {
        return batch->time;
    }
    if (batch->offset < topic->misdated.offset ||
        batch->offset >= topic->misdated.end ||
        is_ahead(topic, topic->misdated.time)) {
        topic->misdated.offset = batch->offset;
        while (batch != NULL && is_ahead(topic, batch->time)) {
            topic->misdated.end = batch->end;
            batch = topic_batch(topic->stored, batch->end);
        }
        topic->misdated.time =
            batch != NULL ? batch->time : topic->broker->turn.wall;
    }
    return topic->misdated.time;
}

/* Returns 0 if all groups are done with @batch. Otherwise returns an offset
 * behind it, before which no batch can be removed. */
static uint64_t
needed_until(BrokerTopic *topic, const TopicBatch *batch)
{
    if (broker_group_is_awaited(topic)) {
        return UINT64_MAX;
    }
    /* The group that needed the last batch probably needs this one, too. */
    for (unsigned i = 0; i < topic->groups->len; i++, topic->needing++) {
        const BrokerGroup *group;
        CursorRange range;

        topic->needing %= topic->groups->len;
        group = topic->groups->pdata[topic->needing];
        if (batch->end <= broker_group_floor(group) ||
            (BUG(BROKER_RETENTION_UNACKED) && topic->needing > 0)) {
            continue;
        }
        if (group->cursor == NULL) {
            return UINT64_MAX;
        }
        range = cursor_at(group->cursor, batch->offset);
        if (!range.done || range.end < batch->end) {
            return MAX(range.end, batch->end);
        }
    }
    return 0;
}

static void
trim(BrokerTopic *topic, uint64_t offset, uint64_t end)
{
    TopicRecord start = {.kind = TOPIC_TRIM, .floor = end};
    TopicRecord middle = {
        .kind = TOPIC_TRIM, .offset = offset, .count = end - offset};

    if (offset < end) {
        broker_topic_propose(topic, offset == topic->first ? &start : &middle);
    }
}

/* Spilled messages must not keep a disk full once they are acknowledged. */
static uint64_t
retained_size(const BrokerTopic *topic)
{
    const Journal *journal = topic->journal;

    return journal != NULL && journal->scratch && journal->error != 0
               ? 0
               : topic->settings.retention_size;
}

/* One delayed message must not keep all later ones, so a thorough
 * step looks behind those that are needed. */
static void
remove_messages(BrokerTopic *topic, uint64_t shortage)
{
    const Turn *turn = &topic->broker->turn;
    uint64_t excess = broker_excess(topic->stored->size, retained_size(topic));
    SimTime oldest = broker_excess(turn->wall, topic->settings.retention_age);
    uint64_t offset = topic->first, end = offset;
    uint64_t resume = topic->searched;
    unsigned skips = 0;
    const TopicBatch *batch;

    topic->searched = turn->thorough ? 0 : resume;
    while ((batch = topic_batch(topic->stored, end)) != NULL &&
           (excess > 0 || shortage > 0 ||
            broker_retention_time(topic, batch) < oldest)) {
        uint64_t needed = needed_until(topic, batch);

        if (needed == 0) {
            excess = broker_excess(excess, TOPIC_OVERHEAD + batch->size);
            shortage = broker_excess(shortage, topic_held(batch));
            end = batch->end;
        } else if (!turn->thorough) {
            break;
        } else if (++skips == SKIPS_MAX) {
            topic->searched = end;
            break;
        } else {
            trim(topic, offset, end);
            offset = end = MAX(needed, resume);
        }
    }
    trim(topic, offset, end);
}

/* A producer is forgotten if it was silent since the last look, a whole window
 * ago on the monotonic clock. So neither an outage nor a jump of the wall clock
 * shortens the window. A producer with a time in the future counts as heard
 * now. */
static void
forget_producers(BrokerTopic *topic)
{
    const Turn *turn = &topic->broker->turn;
    SimTime now = broker_retention_now(topic);
    TopicRecord record = {.kind = TOPIC_TRIM, .time = topic->looked_time};
    bool silent = false;

    if (turn->now - topic->looked < topic->settings.dedup_window) {
        return;
    }
    topic->looked = turn->now;
    LADDER_EACH (node, topic->stored->producers) {
        const TopicProducer *producer = ladder_item(node);

        silent |= producer->time < record.time;
        if (is_ahead(topic, producer->time)) {
            topic->time = now;
            broker_topic_propose(
                topic, &(TopicRecord){.kind = TOPIC_PRODUCER,
                                      .producer = producer->id,
                                      .sequence = broker_topic_sequence(
                                          topic, producer->id),
                                      .time = now});
        }
    }
    topic->looked_time = ++topic->time;
    if (silent) {
        SOMETIMES(turn->fx, BROKER_PRODUCER_FORGOTTEN);
        broker_topic_propose(topic, &record);
    }
}

/* A record of a durable topic costs a SYNC, so that waits if it can. */
void
broker_retention(BrokerTopic *topic)
{
    bool thorough = topic->broker->turn.thorough;
    uint64_t shortage = broker_room_shortage(topic);

    if (topic->applied < topic->trim_ticket || topic->broker->stopping) {
        return;
    }
    if (thorough || shortage > 0 || !topic->durable) {
        remove_messages(topic, shortage);
    }
    if (thorough) {
        forget_producers(topic);
    }
}
