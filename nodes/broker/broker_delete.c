/* SPDX-License-Identifier: Apache-2.0 */
/* Deletes groups that have no members, and logs what they had not consumed. */
#include "nodes/broker/broker_delete.h"

#include "nodes/broker/broker_group.h"
#include "nodes/broker/broker_pattern.h"
#include "nodes/broker/broker_reply.h"

/* Deleting a group counts as so much for BROKER_WORK_MAX. */
#define DELETE_WORK 16u

/* Returns true if a client in the group @name has subscribed to @pattern. */
static bool
has_members(const BrokerPattern *pattern, const char *name)
{
    for (unsigned i = 0; pattern != NULL && i < pattern->clients->len; i++) {
        const BrokerClient *client = pattern->clients->pdata[i];

        if (strcmp(client->subscription->group, name) == 0) {
            return true;
        }
    }
    return false;
}

static void
delete_group(BrokerClient *client, BrokerGroup *group)
{
    BrokerTopic *topic = group->topic;
    Turn *turn = &client->broker->turn;
    g_autoptr(GPtrArray) patterns = broker_pattern_matches(topic);
    uint64_t backlog = broker_group_backlog(group);

    turn_log(turn, backlog > 0 ? PROBE_LOG_WARNING : PROBE_LOG_INFO,
             turn_text(turn,
                       "topic %s: connection %" PRIu64
                       " (%s) deleted the group %s with a backlog of %" PRIu64,
                       topic->stored->name, client->number, client->name,
                       group->name, backlog));
    topic->discarded += backlog;
    /* Otherwise the group would come back with the next topic. */
    for (unsigned i = 0; i < patterns->len; i++) {
        broker_pattern_forget(client, patterns->pdata[i], group->name);
    }
    client->broker->request_work += DELETE_WORK;
    group->deleting = true;
    broker_group_propose(group, TOPIC_DELETE, (BrokerRun){0});
    broker_reply_await(client, topic);
}

static BrokerTopic *
answer(BrokerClient *client, BrokerStatus status, const char *line)
{
    g_clear_pointer(&client->matches, g_array_unref);
    broker_reply(client, &(BrokerPacket){.kind = BROKER_DELETED,
                                         .status = status,
                                         .body = slice_text(line)});
    return NULL;
}

static BrokerTopic *
refuse_in_use(BrokerClient *client)
{
    return answer(client, BROKER_IN_USE,
                  "the group has members; stop them first");
}

static bool
has_to_wait(const BrokerTopic *topic, const BrokerGroup *group)
{
    return !topic->open || (group != NULL && group->deleting);
}

/* Sets client->matches, or answers, or returns a topic to wait for. */
static BrokerTopic *
begin(BrokerClient *client, Slice topics, const char *name)
{
    Broker *broker = client->broker;
    char text[TOPIC_NAME_SIZE];
    g_autoptr(GArray) matches = NULL;
    BrokerPattern *pattern =
        g_tree_lookup(broker->patterns, topic_name_copy(topics, text));
    bool used = name[0] != '\0' && has_members(pattern, name);

    if (topic_name_check(topics, TOPIC_NAME_PATTERN) != NULL) {
        return answer(client, BROKER_NOT_FOUND, "there is no such topic");
    }
    matches = broker_pattern_topics(broker, (char *[]){text, NULL});
    for (unsigned i = 0; i < matches->len; i++) {
        BrokerTopic *topic = g_array_index(matches, BrokerMatch, i).topic;
        const BrokerGroup *group = broker_group_find(topic, name);

        if (has_to_wait(topic, group)) {
            return topic;
        }
        used |= group != NULL && group->members->len > 0;
    }
    if (used) {
        return refuse_in_use(client);
    }
    client->found =
        pattern != NULL && broker_pattern_forget(client, pattern, name);
    if (matches->len == 0 && client->found == 0) {
        return answer(client, BROKER_NOT_FOUND, "there is no such topic");
    }
    client->matches = g_steal_pointer(&matches);
    return NULL;
}

BrokerTopic *
broker_delete(BrokerClient *client, const BrokerPacket *packet)
{
    char name[TOPIC_NAME_SIZE];
    BrokerTopic *topic = NULL;

    topic_name_copy(packet->name, name);
    if (client->matches == NULL && !broker_postpones(client)) {
        topic = begin(client, packet->topic, name);
    }
    if (client->matches == NULL) {
        return topic;
    }
    while ((topic = broker_pattern_last(client->broker, client->matches))) {
        BrokerGroup *group = broker_group_find(topic, name);

        if (broker_postpones(client)) {
            return NULL;
        }
        if (has_to_wait(topic, group)) {
            return topic;
        }
        if (group != NULL && group->members->len > 0) {
            return refuse_in_use(client); /* one has joined since begin() */
        }
        if (group != NULL) {
            delete_group(client, group);
            client->found++;
        }
        client->broker->request_work++;
        g_array_set_size(client->matches, client->matches->len - 1);
    }
    return client->found > 0 ? answer(client, BROKER_OK, "")
                             : answer(client, BROKER_NOT_FOUND,
                                      "the topic has no such group");
}
