/* SPDX-License-Identifier: Apache-2.0 */
/* What concerns all clients and topics at once. */
#include "nodes/broker/broker.h"

#include "nodes/broker/broker_facts.h"
#include "nodes/broker/broker_client.h"
#include "nodes/broker/broker_cluster.h"
#include "nodes/broker/broker_group.h"
#include "nodes/broker/broker_http.h"
#include "nodes/broker/broker_pattern.h"
#include "nodes/broker/broker_room.h"
#include "nodes/broker/broker_topic.h"

#define TICK           (50 * SIM_MS)
#define QUIET_PER_TICK 100u
/* A line of settings, or new settings for a topic, count as so much for
 * BROKER_WORK_MAX. */
#define RELOAD_WORK 6u

/* Gives the next topics their new settings. Appends the keys that keep their
 * value to @kept, unless that is NULL. Returns how many it has appended. */
static uint64_t
reload_topics(Broker *broker, GString *kept)
{
    GTreeNode *node = g_tree_upper_bound(broker->topics, broker->reload.last);
    uint64_t count = 0;

    g_assert(broker->reload.unfinished);
    for (; node != NULL && broker->request_work < BROKER_WORK_MAX;
         node = g_tree_node_next(node)) {
        BrokerTopic *topic = ladder_item(node);
        bool differs;

        broker_topic_configure(topic);
        broker->request_work += RELOAD_WORK;
        g_strlcpy(broker->reload.last, topic->stored->name, TOPIC_NAME_SIZE);
        differs = topic->settings.durable && !topic->durable;
        broker->reload.kept += differs && kept == NULL;
        if (differs && kept != NULL) {
            g_string_append_printf(kept, "%stopic.%s.durable",
                                   kept->len > 0 ? " " : "",
                                   topic->stored->name);
            count++;
        }
    }
    broker->reload.unfinished = node != NULL;
    if (node == NULL && broker->reload.kept > 0) {
        TURN_LOG(&broker->turn, WARNING,
                 "further topics that become durable only after a restart: "
                 "%" PRIu64,
                 broker->reload.kept);
    }
    return count;
}

/* Reads the next lines. After the last, the new settings take effect. */
static void
reload_lines(Broker *broker)
{
    BrokerSettings *fresh = &broker->reload.fresh;
    g_autoptr(GString) kept = g_string_new(NULL);
    uint64_t values[2] = {0, 0}; /* changed, kept */
    char error[256];
    bool good = true;

    for (; good && fresh->unread != NULL; broker->request_work += RELOAD_WORK) {
        if (broker->request_work >= BROKER_WORK_MAX) {
            return;
        }
        good = broker_settings_continue(fresh, &broker->settings, error,
                                        sizeof error);
    }
    if (!good) {
        g_string_append(kept, error);
        broker_settings_clear(fresh);
    } else {
        broker_settings_clear(&broker->settings);
        broker->settings = *fresh;
        *fresh = (BrokerSettings){0};
        if (broker->cluster != NULL) {
            values[1] = broker_cluster_configure(broker->cluster, kept);
        }
        broker->reload.unfinished = broker->reload.patterns_left = true;
        broker->reload.last[0] = broker->reload.last_pattern[0] = '\0';
        broker->reload.kept = 0;
        broker->request_work = broker->work_base;
        values[1] += reload_topics(broker, kept);
        values[0] = broker->settings.changed;
    }
    effects_probe(broker->turn.fx, PROBE_CONFIG, values, 2,
                  turn_keep(&broker->turn, slice_of(kept->str, kept->len)));
}

void
broker_reload(Broker *broker, const char *text)
{
    broker_settings_clear(&broker->reload.fresh);
    broker_settings_begin(&broker->reload.fresh, &broker->settings, text);
    broker->request_work = broker->work_base;
    reload_lines(broker);
    if (broker->reload.fresh.unread != NULL) {
        effects_probe(broker->turn.fx, PROBE_CONFIG, NULL, 0, slice_of("", 0));
    }
}

/* A reload and closed clients use up request_work until they are done, so later
 * requests find the new settings and the returned messages. Clients come before
 * topics, so that their records share a SYNC. */
void
broker_work(Broker *broker)
{
    BrokerClient *client;
    BrokerTopic *topic;

    if (broker->reload.fresh.unread != NULL) {
        reload_lines(broker);
    }
    if (broker->reload.unfinished) {
        reload_topics(broker, NULL);
    }
    if (broker->reload.patterns_left) {
        broker_pattern_reload(broker, RELOAD_WORK);
    }
    broker_client_leave(broker);
    for (;;) {
        if ((client = g_queue_peek_head(&broker->awake_clients)) != NULL) {
            broker_seat(&client->awake, NULL);
            broker_client_work(client);
        } else if (broker->request_work < BROKER_WORK_MAX &&
                   (client = g_queue_peek_head(&broker->postponed_clients))) {
            broker_seat(&client->blocked, NULL);
            broker_client_work(client);
        } else if (!broker_is_busy(broker) &&
                   (client = g_queue_peek_head(&broker->unfed_clients))) {
            broker_wake_client(client);
        } else if (!broker_is_busy(broker) &&
                   (topic = g_queue_peek_head(&broker->awake_topics))) {
            broker_seat(&topic->awake, NULL);
            broker_topic_work(topic);
        } else {
            break;
        }
    }
    while ((client = g_queue_pop_head(&broker->closed_clients)) != NULL) {
        broker_client_free(client);
    }
    broker->topic_work += topic_sweep(
        &broker->memory, broker_excess(BROKER_WORK_MAX, broker->topic_work));
    topic_evict(&broker->memory,
                MIN(broker->settings.cache_size, broker->memory_budget / 4));
}

bool
broker_is_behind(const Broker *broker)
{
    return broker->awake_topics.length > 0 ||
           broker->unfed_clients.length > 0 || broker->reload.unfinished ||
           broker->reload.patterns_left ||
           broker->reload.fresh.unread != NULL ||
           broker->leaving_clients.length > 0 ||
           broker->dropped_groups.length > 0 ||
           broker->memory.discarded.length > 0 ||
           (broker->cluster != NULL &&
            broker_cluster_is_restoring(broker->cluster)) ||
           broker->postponed_clients.length > 0 || broker->page != NULL ||
           broker->next_page_clients.length > 0;
}

void
broker_continue(Broker *broker)
{
    broker->request_work = broker->topic_work = broker->work_base;
    broker_group_sweep(broker);
    broker_http_work(broker);
    if (broker->cluster != NULL) {
        broker_cluster_continue(broker->cluster);
    }
}

static void
tick_topics(Broker *broker)
{
    for (unsigned i = 0; i < QUIET_PER_TICK && broker->quiet.length > 0 &&
                         !broker_is_busy(broker);
         i++) {
        BrokerTopic *topic = g_queue_peek_head(&broker->quiet);

        if (broker_topic_is_unused(topic)) {
            broker_topic_remove(topic);
        } else {
            broker_seat(&topic->ticking, &broker->restless);
        }
    }
    for (GList *at = broker->restless.head; at != NULL; at = at->next) {
        BrokerTopic *topic = at->data;

        topic->overdue = true;
        broker_wake_groups(topic);
    }
}

void
broker_tick(Broker *broker)
{
    broker->turn.thorough = true;
    broker->request_work = broker->topic_work = broker->work_base;
    broker->tick_at = broker->turn.now + TICK;
    journal_recovery_retry(&broker->recovery);
    if (broker->cluster != NULL) {
        broker_cluster_tick(broker->cluster);
    }
    for (BrokerClient *client = ladder_first(broker->clients); client != NULL;
         client = ladder_above(broker->clients, client->link)) {
        broker_client_tick(client);
    }
    if (broker->serving) {
        tick_topics(broker);
    }
}

static void
warn_of_loss(const BrokerTopic *topic)
{
    uint64_t count = broker_room_backlog(topic);

    if (!topic->durable && count > 0) {
        TURN_LOG(&topic->broker->turn, WARNING,
                 "topic %s is not durable: dropped a backlog of %" PRIu64,
                 topic->stored->name, count);
    }
}

void
broker_resign(Broker *broker)
{
    g_autoptr(GPtrArray) topics = broker_topic_list(broker);

    broker->serving = false;
    broker_facts_serving(broker);
    for (BrokerClient *client = ladder_first(broker->clients); client != NULL;
         client = ladder_above(broker->clients, client->link)) {
        if (client->welcomed) {
            broker_client_send_away(client);
        }
    }
    broker_client_leave(broker);
    g_tree_unref(broker->patterns);
    broker->patterns = topic_name_tree(broker_pattern_free);
    broker->remembered_patterns = 0;
    for (unsigned i = 0; i < topics->len; i++) {
        BrokerTopic *topic = topics->pdata[i];

        if (topic->durable &&
            (topic->stored->recorded || topic->journal != NULL)) {
            broker_topic_close(topic);
        } else {
            warn_of_loss(topic);
            broker_group_drop_all(topic);
            broker_topic_remove(topic);
        }
    }
    g_assert(broker->pending_size == 0 && broker->runs_size == 0);
    g_assert(broker->welcomed == 0 && g_tree_nnodes(broker->producers) == 0 &&
             g_hash_table_size(broker->instances) == 0);
    broker_group_sweep(broker);
    topic_sweep(&broker->memory, BROKER_WORK_MAX);
}

static bool
has_undelivered(const BrokerTopic *topic)
{
    for (unsigned i = 0; i < topic->groups->len; i++) {
        const BrokerGroup *group = topic->groups->pdata[i];

        if (group->members->len > 0 && g_tree_nnodes(group->ready) > 0) {
            return true;
        }
    }
    return false;
}

bool
broker_is_drained(const Broker *broker)
{
    bool patient = broker->turn.now < broker->stop_by;

    if (broker->awake_topics.length + broker->leaving_clients.length > 0) {
        return false;
    }
    LADDER_EACH (node, broker->topics) {
        const BrokerTopic *topic = ladder_item(node);

        if (topic->durable && topic->journal != NULL
                ? !journal_is_quiet(topic->journal)
                : patient && (topic->durable ? topic->applied < topic->proposed
                                             : has_undelivered(topic))) {
            return false;
        }
    }
    LADDER_EACH (node, broker->clients) {
        const BrokerClient *client = ladder_item(node);
        const BrokerSubscription *subscription = client->subscription;

        if (patient && subscription != NULL &&
            subscription->unread + subscription->unacked > 0) {
            return false;
        }
    }
    return true;
}

const char *
broker_trouble(Broker *broker)
{
    if (!broker->ready || broker->stopping) {
        return broker->stopping ? "the broker is stopping"
                                : "the broker is starting";
    }
    if (!broker->serving && broker_cluster_leader(broker->cluster, NULL) == 0) {
        return "the cluster has no leader";
    }
    if (broker->shelf.failing == 0) {
        return NULL;
    }
    LADDER_EACH (node, broker->topics) {
        const char *trouble = broker_topic_trouble(ladder_item(node));

        if (trouble != NULL) {
            return trouble;
        }
    }
    return NULL;
}
