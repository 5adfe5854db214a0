/* SPDX-License-Identifier: Apache-2.0 */
/* Makes and removes topics, and takes their records to the memory, a journal or
 * Raft. */
#include "nodes/broker/broker_topic.h"

#include "nodes/broker/broker_facts.h"
#include "nodes/broker/broker_cluster.h"
#include "nodes/broker/broker_dispatch.h"
#include "nodes/broker/broker_group.h"
#include "nodes/broker/broker_retention.h"
#include "nodes/broker/broker_room.h"
#include "nodes/broker/broker_subscribe.h"

/* An empty topic stays for so long, with its offsets and its metrics. */
#define UNUSED_AFTER (60 * SIM_S)
/* At max_topics, an idle one makes room after this time. */
#define SPARE_AFTER (10 * SIM_S)
/* The memory that is charged for a BrokerRun in a tree. */
#define RUN_SIZE 96u

void
broker_topic_configure(BrokerTopic *topic)
{
    const Broker *broker = topic->broker;

    topic->settings =
        broker_settings_topic(&broker->settings, topic->stored->name,
                              topic->durable, broker->cluster != NULL);
}

static void
open_topic(BrokerTopic *topic)
{
    topic->open = true;
    topic->looked = topic->used = topic->broker->turn.now;
    topic->looked_time = ++topic->time;
    LADDER_EACH (node, topic->stored->cursors) {
        broker_group_new(topic, g_tree_node_key(node), 0);
    }
}

BrokerTopic *
broker_topic_new(Broker *broker, const char *name, bool durable)
{
    BrokerTopic *topic = g_new0(BrokerTopic, 1);

    topic->broker = broker;
    topic->stored = topic_new(name, ++broker->epochs, &broker->memory);
    topic->stored->hashes = durable && broker->cluster != NULL;
    topic->durable = durable;
    topic->promised = ladder_new();
    topic->groups = g_ptr_array_new_with_free_func(broker_group_free);
    topic->awake.link.data = topic->ticking.link.data = topic;
    topic->changed.link.data = topic;
    broker_seat(&topic->ticking, &broker->quiet);
    broker_topic_configure(topic);
    g_tree_insert(broker->topics, topic->stored->name, topic);
    broker_facts_topic(topic);
    if (broker->serving) {
        open_topic(topic);
        broker_subscribe_offer(topic);
    }
    return topic;
}

/* Topics with dead letters are counted apart. */
static uint64_t
count_topics(const Broker *broker, bool dead)
{
    uint64_t count = 0;

    LADDER_EACH (node, broker->topics) {
        count += topic_name_is_dead(g_tree_node_key(node)) == dead;
    }
    return count;
}

/* Returns true if nothing is durable in @topic or refers to it, and no client
 * has used it for this @time. */
static bool
is_idle(const BrokerTopic *topic, SimTime time)
{
    return topic->journal == NULL && topic->applied == topic->proposed &&
           !(topic->durable && topic->stored->recorded) &&
           topic->blocked.length == 0 && topic->replies == 0 &&
           topic->broker->turn.now - topic->used > time &&
           !broker_subscribe_needs(topic);
}

/* Removes the idle fanout topic that was used least recently, if there is one.
 */
static bool
remove_spare(Broker *broker)
{
    BrokerTopic *spare = NULL;

    LADDER_EACH (node, broker->topics) {
        BrokerTopic *topic = ladder_item(node);

        if (topic->settings.routing.chosen == BROKER_FANOUT &&
            (spare == NULL || topic->used < spare->used) &&
            is_idle(topic, SPARE_AFTER)) {
            spare = topic;
        }
    }
    if (spare != NULL) {
        TURN_LOG(&broker->turn, INFO,
                 "removed the idle topic %s, because max_topics is reached",
                 spare->stored->name);
        broker_topic_remove(spare);
    }
    return spare != NULL;
}

BrokerTopic *
broker_topic_use(Broker *broker, const char *name, const char **refusal)
{
    const BrokerSettings *settings = &broker->settings;
    BrokerTopic *topic = g_tree_lookup(broker->topics, name);
    BrokerTopicSettings own;

    if (topic != NULL) {
        topic->used = broker->turn.now;
        broker_seat(&topic->ticking, &broker->restless);
        return topic;
    }
    own = broker_settings_topic(settings, name, false, false);
    if (!settings->auto_create_topics && !own.named) {
        *refusal = turn_text(
            &broker->turn,
            "there is no topic %s, and auto_create_topics is off", name);
        return NULL;
    }
    if ((uint64_t)g_tree_nnodes(broker->topics) >= settings->max_topics &&
        g_tree_lookup(settings->rules, name) == NULL &&
        count_topics(broker, topic_name_is_dead(name)) >=
            settings->max_topics &&
        !remove_spare(broker)) {
        *refusal = turn_text(
            &broker->turn, "cannot create the topic %s: max_topics is %" PRIu64,
            name, settings->max_topics);
        return NULL;
    }
    return broker_topic_new(broker, name, own.durable);
}

GPtrArray *
broker_topic_list(const Broker *broker)
{
    GPtrArray *topics = g_ptr_array_new();

    LADDER_EACH (node, broker->topics) {
        g_ptr_array_add(topics, ladder_item(node));
    }
    return topics;
}

static void
attach(BrokerTopic *topic, Journal *journal)
{
    topic->journal = journal;
    journal->topic = topic->stored;
    journal->owner = topic;
}

bool
broker_topic_adopt(void *user, Journal *journal, const TopicRecord *record)
{
    Broker *broker = user;
    char name[TOPIC_NAME_SIZE];

    if (g_tree_lookup(broker->topics, topic_name_copy(record->topic, name)) !=
        NULL) {
        return false;
    }
    attach(broker_topic_new(broker, name, true), journal);
    journal->topic->epoch = record->epoch;
    return true;
}

void
broker_topic_close(BrokerTopic *topic)
{
    if (topic->applied < topic->proposed) {
        SOMETIMES(topic->broker->turn.fx, BROKER_RESIGNED_PENDING);
    }
    topic->open = false;
    topic->proposed = topic->applied = topic->trim_ticket = 0;
    topic->broker->pending_size -= topic->pending_size;
    topic->broker->runs_size -= topic->runs_size;
    topic->pending_size = topic->runs_size = 0;
    g_ptr_array_set_size(topic->groups, 0);
    g_tree_unref(topic->promised);
    topic->promised = ladder_new();
}

bool
broker_topic_is_unused(const BrokerTopic *topic)
{
    return topic->stored->held == 0 && is_idle(topic, UNUSED_AFTER);
}

void
broker_topic_remove(BrokerTopic *topic)
{
    if (topic->broker->serving) {
        broker_subscribe_withdraw(topic);
    }
    g_clear_pointer(&topic->journal, journal_remove);
    broker_topic_free(topic);
}

void
broker_topic_free(BrokerTopic *topic)
{
    topic->broker->pending_size -= topic->pending_size;
    topic->broker->runs_size -= topic->runs_size;
    broker_seat(&topic->awake, NULL);
    broker_seat(&topic->ticking, NULL);
    broker_seat(&topic->changed, NULL);
    g_tree_remove(topic->broker->topics, topic->stored->name);
    g_ptr_array_unref(topic->groups);
    g_tree_unref(topic->promised);
    g_clear_pointer(&topic->journal, journal_free);
    topic_free(topic->stored);
    g_free(topic);
}

/* ---- records ---- */

/* Notes what a pending record is going to change. */
static void
promise(BrokerTopic *topic, const TopicRecord *record)
{
    TopicProducer last = {record->producer,
                          record->sequence + record->count - 1, 0};

    topic->proposed++;
    if (record->kind == TOPIC_TRIM) {
        topic->first = MAX(topic->first, record->floor);
        topic->trim_ticket = topic->proposed;
    } else if (record->kind == TOPIC_BATCH) {
        topic->end = record->offset + record->count;
        topic->time = record->time;
        if (topic->durable) {
            topic->pending_size += TOPIC_OVERHEAD + record->frames.size;
            topic->broker->pending_size += TOPIC_OVERHEAD + record->frames.size;
            g_tree_remove(topic->promised, &last);
            ladder_add(topic->promised, &last, sizeof last);
        }
    }
}

static void
fulfil(BrokerTopic *topic, const TopicRecord *record)
{
    topic->applied++;
    if (record->kind == TOPIC_BATCH && topic->durable) {
        TopicProducer *last = ladder_find(topic->promised, record->producer);

        topic->pending_size -= TOPIC_OVERHEAD + record->frames.size;
        topic->broker->pending_size -= TOPIC_OVERHEAD + record->frames.size;
        if (last != NULL && last->sequence < record->sequence + record->count) {
            g_tree_remove(topic->promised, last);
        }
    }
}

void
broker_topic_resume(BrokerTopic *topic)
{
    GList *at = topic->journal != NULL ? topic->journal->pending.head : NULL;

    if (BUG(BROKER_DEDUP_LOST)) {
        g_tree_unref(topic->stored->producers);
        topic->stored->producers = ladder_new();
    }
    topic->first = topic->stored->first;
    topic->end = topic->stored->end;
    if (BUG(BROKER_OFFSET_REUSED) && topic->end > 0 &&
        topic->end == topic->first) {
        topic->end--;
    }
    topic->time = topic->stored->time;
    if (at != NULL) {
        SOMETIMES(topic->broker->turn.fx, BROKER_RECOVER_PENDING);
    }
    for (; at != NULL; at = at->next) {
        promise(topic, &((const JournalEntry *)at->data)->record);
    }
    broker_wake_topic(topic);
}

void
broker_topic_propose(BrokerTopic *topic, TopicRecord *record)
{
    Broker *broker = topic->broker;
    bool spills = record->kind == TOPIC_BATCH && broker_room_spills(topic);

    g_assert(broker->serving && topic->open);
    record->topic = slice_text(topic->stored->name);
    record->epoch = topic->stored->epoch;
    if (record->kind == TOPIC_BATCH) {
        record->offset = topic->end;
        record->time = broker_retention_now(topic);
    }
    promise(topic, record);
    if (topic->durable && broker->cluster != NULL) {
        broker_cluster_propose(broker->cluster, record);
    } else if (topic->durable || spills) {
        if (topic->journal == NULL) {
            attach(topic, journal_new(&broker->shelf, 0, !topic->durable));
        }
        journal_append(topic->journal, record);
    }
    if (!topic->durable) {
        broker_topic_apply(topic, record);
    }
    broker_wake_topic(topic);
}

void
broker_topic_apply(void *owner, const TopicRecord *record)
{
    BrokerTopic *topic = owner;

    if (!topic->broker->serving &&
        ((BUG(BROKER_COUNT_LOST) && record->kind == TOPIC_RETURN &&
          record->failures != CURSOR_DEAD) ||
         (BUG(BROKER_ACK_HOLES_LOST) && record->kind == TOPIC_DONE &&
          record->offset > record->floor + 8))) {
        return;
    }
    topic_apply(topic->stored, record);
    if (topic->broker->serving) {
        fulfil(topic, record);
        broker_group_follow(topic, record);
        broker_wake_topic(topic);
    }
}

bool
broker_topic_reached(const BrokerTopic *topic, uint64_t ticket, uint64_t level)
{
    const Journal *journal = topic->journal;

    if ((BUG(BROKER_CONFIRM_UNSYNCED) && level == BROKER_SYNCED) ||
        (BUG(BROKER_CONFIRM_UNREPLICATED) && level == BROKER_MAJORITY)) {
        return true;
    }
    return level == BROKER_RECEIVED || ticket <= topic->applied ||
           (level == BROKER_WRITTEN &&
            ticket <= topic->applied + (journal->written - journal->committed));
}

uint64_t
broker_topic_sequence(const BrokerTopic *topic, uint64_t producer)
{
    const TopicProducer *last = ladder_find(topic->promised, producer);

    if (last == NULL) {
        last = ladder_find(topic->stored->producers, producer);
    }
    return last != NULL ? last->sequence : 0;
}

const char *
broker_topic_trouble(const BrokerTopic *topic)
{
    if (topic->journal == NULL || topic->journal->error == 0) {
        return NULL;
    }
    return turn_text(&topic->broker->turn, "cannot write the topic %s: %s",
                     topic->stored->name,
                     journal_error_text(topic->journal->error));
}

static void
wake_clients(const GQueue *clients)
{
    for (GList *at = clients->head; at != NULL; at = at->next) {
        broker_wake_client(at->data);
    }
}

static void
count_runs(BrokerTopic *topic)
{
    uint64_t count = 0;

    for (unsigned i = 0; i < topic->groups->len; i++) {
        const BrokerGroup *group = topic->groups->pdata[i];

        count += (uint64_t)g_tree_nnodes(group->ready) +
                 (uint64_t)g_tree_nnodes(group->waiting);
    }
    topic->broker->runs_size += count * RUN_SIZE - topic->runs_size;
    topic->runs_size = count * RUN_SIZE;
}

/* Returns true if @topic has work that no input is going to start. */
static bool
is_restless(const BrokerTopic *topic)
{
    const Turn *turn = &topic->broker->turn;
    const Journal *journal = topic->journal;

    if (!turn->thorough || topic->blocked.length > 0 || topic->searched > 0 ||
        (journal != NULL &&
         (journal->error != 0 || turn->now < journal->load_at))) {
        return true;
    }
    for (unsigned i = 0; i < topic->groups->len; i++) {
        const BrokerGroup *group = topic->groups->pdata[i];

        if (g_tree_nnodes(group->waiting) > 0 ||
            group->dead.length + group->buried.length > 0) {
            return true;
        }
    }
    return false;
}

void
broker_topic_work(BrokerTopic *topic)
{
    if (!topic->open && topic->broker->serving &&
        topic->applied == topic->proposed) {
        open_topic(topic);
    }
    if (topic->open) {
        for (unsigned i = 0; i < topic->groups->len; i++) {
            broker_dispatch(topic->groups->pdata[i]);
        }
        count_runs(topic);
        broker_retention(topic);
        for (unsigned i = 0; i < topic->groups->len; i++) {
            broker_facts_backlog(topic->groups->pdata[i]);
        }
    }
    if (topic->journal != NULL && topic->journal->scratch &&
        topic->broker->turn.thorough && !journal_is_used(topic->journal)) {
        g_clear_pointer(&topic->journal, journal_remove);
    }
    if (topic->journal != NULL) {
        journal_flush(topic->journal, topic->settings.log_segment_size);
    }
    wake_clients(&topic->confirming);
    wake_clients(&topic->blocked);
    broker_seat(&topic->ticking, is_restless(topic) ? &topic->broker->restless
                                                    : &topic->broker->quiet);
}
