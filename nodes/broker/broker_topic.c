/* SPDX-License-Identifier: Apache-2.0 */
/* Makes and removes topics, and takes their records to the memory, a journal or
 * Raft. */
#include "nodes/broker/broker_topic.h"

#include "nodes/broker/broker_facts.h"
#include "nodes/broker/broker_client.h"
#include "nodes/broker/broker_cluster.h"
#include "nodes/broker/broker_dispatch.h"
#include "nodes/broker/broker_group.h"
#include "nodes/broker/broker_pattern.h"
#include "nodes/broker/broker_retention.h"
#include "nodes/broker/broker_room.h"
#include "nodes/broker/broker_subscribe.h"
#include "nodes/broker/topics/topic_starts.h"

/* An empty topic stays for so long, with its offsets and its metrics. */
#define UNUSED_AFTER (60 * SIM_S)
/* At max_topics, an idle one makes room after this time. */
#define SPARE_AFTER (10 * SIM_S)
/* Making a topic or a group, or the work of a topic, counts as so much for
 * BROKER_WORK_MAX. */
#define TOPIC_WORK 4u

void
broker_topic_configure(BrokerTopic *topic)
{
    Broker *broker = topic->broker;

    broker->request_work += broker->settings.pattern_count / 8;
    topic->settings =
        broker_settings_topic(&broker->settings, topic->stored->name,
                              topic->durable, broker->cluster != NULL);
}

static void
open_topic(BrokerTopic *topic)
{
    g_assert(topic->groups->len == 0 && topic != topic->broker->internal);
    topic->open = true;
    topic->looked = topic->used = topic->broker->turn.now;
    topic->looked_time = ++topic->time;
    LADDER_EACH (node, topic->stored->cursors) {
        broker_group_new(topic, g_tree_node_key(node), 0);
        topic->broker->topic_work += TOPIC_WORK;
    }
}

BrokerTopic *
broker_topic_new(Broker *broker, const char *name, bool durable)
{
    BrokerTopic *topic = g_new0(BrokerTopic, 1);

    topic->broker = broker;
    topic->number = ++broker->made_topic_count;
    topic->stored = topic_new(name, ++broker->epochs, &broker->memory);
    topic->stored->hashes = durable && broker->cluster != NULL;
    topic->durable = durable;
    topic->proposed = topic->applied = broker->first_ticket;
    topic->promised = ladder_new();
    topic->groups = g_ptr_array_new_with_free_func(broker_group_free);
    topic->awake.link.data = topic->ticking.link.data = topic;
    topic->changed.link.data = topic->spare.link.data = topic;
    topic->named = g_tree_new((GCompareFunc)strcmp);
    broker->dead_topic_count += topic_name_is_dead(name);
    broker_seat(&topic->ticking, &broker->quiet);
    broker_topic_configure(topic);
    g_tree_insert(broker->topics, topic->stored->name, topic);
    if (strcmp(name, TOPIC_INTERNAL) == 0) {
        broker->internal = topic;
        topic->open = broker->serving;
        return topic;
    }
    broker_facts_topic(topic);
    if (broker->serving) {
        broker->request_work += TOPIC_WORK;
        open_topic(topic);
        broker_subscribe_offer(topic);
    }
    return topic;
}

/* Topics with dead letters are counted apart. */
static uint64_t
count_topics(const Broker *broker, bool dead)
{
    return dead ? broker->dead_topic_count
                : (uint64_t)g_tree_nnodes(broker->topics) -
                      broker->dead_topic_count - (broker->internal != NULL);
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

static bool
is_spare(const BrokerTopic *topic)
{
    return topic->settings.routing.chosen == BROKER_FANOUT &&
           is_idle(topic, SPARE_AFTER);
}

static int
compare_use(const void *left, const void *right, void *unused)
{
    return ladder_compare(&((const BrokerTopic *)left)->used,
                          &((const BrokerTopic *)right)->used, unused);
}

/* Removes the idle fanout topic that was used least recently, if there is one.
 * One search serves many calls. */
static bool
remove_spare(Broker *broker)
{
    GQueue *spares = &broker->spare_topics;
    BrokerTopic *spare;

    while ((spare = g_queue_peek_head(spares)) != NULL && !is_spare(spare)) {
        broker_seat(&spare->spare, NULL);
    }
    if (spare == NULL) {
        broker->request_work += (uint64_t)g_tree_nnodes(broker->topics) / 16;
        LADDER_EACH (node, broker->topics) {
            BrokerTopic *topic = ladder_item(node);

            broker_seat(&topic->spare, is_spare(topic) ? spares : NULL);
        }
        g_queue_sort(spares, compare_use, NULL);
        spare = g_queue_peek_head(spares);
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
broker_topic_use(Broker *broker, const char *name, bool makes,
                 const char **refusal)
{
    const BrokerSettings *settings = &broker->settings;
    BrokerTopic *topic = g_tree_lookup(broker->topics, name);
    BrokerTopicSettings own;

    if (topic != NULL && makes) {
        topic->used = broker->turn.now;
        broker_seat(&topic->ticking, &broker->restless);
    }
    if (topic != NULL) {
        return topic;
    }
    own = broker_settings_topic(settings, name, false, false);
    if (!settings->auto_create_topics && !own.named) {
        *refusal = turn_text(
            &broker->turn,
            "there is no topic %s, and auto_create_topics is off", name);
        return NULL;
    }
    if (!makes) {
        return NULL;
    }
    if (g_tree_lookup(settings->rules, name) == NULL &&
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
    g_assert(topic->replies == 0 && topic->confirming.length == 0);
    if (topic->applied < topic->proposed) {
        SOMETIMES(topic->broker->turn.fx, BROKER_RESIGNED_PENDING);
    }
    topic->open = topic->deleting = false;
    topic->proposed = topic->applied = topic->trim_ticket = 0;
    topic->progress = 0;
    topic->broker->pending_size -= topic->pending_size;
    topic->pending_size = 0;
    broker_group_drop_all(topic);
    g_tree_unref(topic->promised);
    topic->promised = ladder_new();
}

bool
broker_topic_is_unused(const BrokerTopic *topic)
{
    return topic->stored->held == 0 && is_idle(topic, UNUSED_AFTER);
}

void
broker_topic_delete(BrokerTopic *topic)
{
    g_assert(!topic->deleting);
    broker_subscribe_withdraw(topic);
    while (topic->groups->len > 0) {
        BrokerGroup *group = topic->groups->pdata[0];

        if (!broker_group_is_private(group)) {
            broker_facts_group(group, NULL, BROKER_GROUP_DELETED);
        }
        broker_group_remove(group);
    }
    if (topic->durable && topic->broker->cluster != NULL) {
        broker_topic_propose(topic, &(TopicRecord){.kind = TOPIC_DROP});
    }
    topic->open = false;
    topic->deleting = true;
    broker_wake_topic(topic);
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
    topic->broker->dead_topic_count -= topic_name_is_dead(topic->stored->name);
    if (topic == topic->broker->internal) {
        topic->broker->internal = NULL;
    }
    broker_seat(&topic->spare, NULL);
    broker_seat(&topic->awake, NULL);
    broker_seat(&topic->ticking, NULL);
    broker_seat(&topic->changed, NULL);
    g_tree_remove(topic->broker->topics, topic->stored->name);
    g_ptr_array_unref(topic->groups);
    g_tree_unref(topic->named);
    g_tree_unref(topic->promised);
    g_clear_pointer(&topic->journal, journal_free);
    topic_discard(topic->stored);
    g_free(topic);
}

/* ---- records ---- */

/* A record of one group does not concern the others. */
static void
wake(BrokerTopic *topic, const TopicRecord *record)
{
    topic->all_awake |=
        record->kind == TOPIC_BATCH || record->kind == TOPIC_TRIM;
    broker_wake_topic(topic);
}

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
    topic->time = topic->stored->time;
    if (at != NULL) {
        SOMETIMES(topic->broker->turn.fx, BROKER_RECOVER_PENDING);
    }
    for (; at != NULL; at = at->next) {
        promise(topic, &((const JournalEntry *)at->data)->record);
    }
    if (topic == topic->broker->internal) {
        topic->open = true;
        broker_pattern_restore(topic->broker);
    } else if (topic->journal != NULL) {
        topic_starts_add(topic->stored, (uint32_t)topic->broker->epochs,
                         topic->end);
    }
    if (BUG(BROKER_OFFSET_REUSED) && topic->end > 0 &&
        topic->end == topic->first) {
        topic->end--;
    }
    broker_wake_topic(topic);
}

void
broker_topic_propose(BrokerTopic *topic, TopicRecord *record)
{
    Broker *broker = topic->broker;
    JournalShelf *shelf = &broker->shelf;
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
        if (topic->journal == NULL && topic == broker->internal) {
            attach(topic, journal_new(shelf, JOURNAL_INTERNAL, false));
            topic->journal->last_segment = shelf->internal_segment;
        } else if (topic->journal == NULL) {
            attach(topic,
                   journal_new(shelf, shelf->last_number + 1, !topic->durable));
        }
        journal_append(topic->journal, record);
    }
    if (!topic->durable) {
        broker_topic_apply(topic, record);
    }
    wake(topic, record);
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
        wake(topic, record);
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
wake_clients(const GQueue *clients, bool blocked)
{
    for (GList *at = clients->head; at != NULL; at = at->next) {
        BrokerClient *client = at->data;

        client->retries |= blocked;
        broker_wake_client(client);
    }
}

static void
work_groups(BrokerTopic *topic)
{
    BrokerGroup *group;

    for (unsigned i = 0; topic->all_awake && i < topic->groups->len; i++) {
        group = topic->groups->pdata[i];
        broker_seat(&group->awake, &topic->awake_groups);
    }
    topic->all_awake = false;
    /* A group that wakes again waits until the clients have had their turn. */
    for (unsigned left = topic->awake_groups.length;
         left > 0 && !broker_is_busy(topic->broker); left--) {
        group = g_queue_peek_head(&topic->awake_groups);
        broker_seat(&group->awake, NULL);
        broker_dispatch(group);
        broker_group_count_runs(group);
        broker_facts_backlog(group);
        topic->broker->topic_work++;
    }
    if (topic->awake_groups.length > 0) {
        broker_wake_topic(topic);
    }
}

/* Returns true if @topic has work that no input is going to start. */
static bool
is_restless(const BrokerTopic *topic)
{
    const Turn *turn = &topic->broker->turn;
    const Journal *journal = topic->journal;

    if (!turn->thorough || topic->deleting || topic->blocked.length > 0 ||
        topic->searched > 0 ||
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

/* Returns true if it has freed @topic. Deleting must be able to free a full
 * disk, so clients whose records cannot be written have to send them again. */
static bool
finish_deleting(BrokerTopic *topic)
{
    const char *trouble = broker_topic_trouble(topic);
    BrokerClient *client;

    while (trouble != NULL &&
           (client = g_queue_peek_head(&topic->confirming)) != NULL) {
        broker_client_dismiss(client, BROKER_UNAVAILABLE, trouble);
    }
    if (topic->replies > 0 ||
        (topic->applied < topic->proposed && trouble == NULL)) {
        return false;
    }
    wake_clients(&topic->blocked, true);
    while ((client = g_queue_peek_head(&topic->blocked)) != NULL) {
        broker_seat(&client->blocked, NULL);
    }
    topic->broker->first_ticket =
        MAX(topic->broker->first_ticket, topic->proposed);
    broker_topic_remove(topic);
    return true;
}

void
broker_topic_work(BrokerTopic *topic)
{
    Turn *turn = &topic->broker->turn;
    bool thorough = turn->thorough;
    uint64_t progress;

    if (topic->deleting && finish_deleting(topic)) {
        return;
    }
    g_assert(topic->pending_size <= topic->broker->pending_size);
    g_assert(topic->runs_size <= topic->broker->runs_size);
    turn->thorough |= topic->overdue;
    if (!topic->open && !topic->deleting && topic->broker->serving &&
        topic->applied == topic->proposed) {
        open_topic(topic);
    }
    if (topic->open && topic->lacks_groups) {
        broker_subscribe_offer(topic);
        topic->lacks_groups = false;
    }
    if (topic->open) {
        work_groups(topic);
        broker_retention(topic);
    }
    if (topic->journal != NULL && topic->journal->scratch && turn->thorough &&
        !journal_is_used(topic->journal)) {
        g_clear_pointer(&topic->journal, journal_remove);
    }
    if (topic->journal != NULL) {
        journal_flush(topic->journal, topic->settings.log_segment_size);
    }
    progress =
        topic->applied + (topic->journal != NULL ? topic->journal->written : 0);
    if (progress != topic->progress) {
        topic->progress = progress;
        wake_clients(&topic->confirming, false);
    }
    wake_clients(&topic->blocked, true);
    broker_seat(&topic->ticking, is_restless(topic) ? &topic->broker->restless
                                                    : &topic->broker->quiet);
    topic->overdue &= topic->awake_groups.length > 0;
    topic->broker->topic_work += TOPIC_WORK;
    turn->thorough = thorough;
}
