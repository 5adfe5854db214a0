/* SPDX-License-Identifier: Apache-2.0 */
/* Deletes groups that have no members, and logs what they had not consumed. */
#include "nodes/broker/broker_delete.h"

#include "nodes/broker/broker_group.h"
#include "nodes/broker/broker_pattern.h"
#include "nodes/broker/broker_reply.h"

/* Deleting a group counts as so much for BROKER_WORK_MAX. */
#define DELETE_WORK 4u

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
    group->deleting = true;
    broker_group_propose(group, TOPIC_DELETE, (BrokerRun){0});
    broker_reply_await(client, topic);
}

static BrokerTopic *
answer(BrokerClient *client, BrokerStatus status, const char *line)
{
    broker_reply(client, &(BrokerPacket){.kind = BROKER_DELETED,
                                         .status = status,
                                         .body = slice_text(line)});
    return NULL;
}

/* A postponed request begins again, and finds the groups that are left. */
BrokerTopic *
broker_delete(BrokerClient *client, const BrokerPacket *packet)
{
    Broker *broker = client->broker;
    char text[TOPIC_NAME_SIZE], name[TOPIC_NAME_SIZE];
    g_autoptr(GTree) topics = NULL;
    BrokerPattern *pattern =
        g_tree_lookup(broker->patterns, topic_name_copy(packet->topic, text));
    bool used, found;
    uint64_t work = 0;

    if (broker_postpones(client)) {
        return NULL;
    }
    if (topic_name_check(packet->topic, TOPIC_NAME_PATTERN) != NULL ||
        packet->name.size == 0) {
        return answer(client, BROKER_NOT_FOUND, "there is no such group");
    }
    used = has_members(pattern, topic_name_copy(packet->name, name));
    topics = broker_pattern_topics(broker, (char *[]){text, NULL});
    for (GTreeNode *node = g_tree_node_last(topics); node != NULL;
         node = g_tree_node_previous(node)) {
        BrokerTopic *topic = ladder_item(node);
        const BrokerGroup *group = broker_group_find(topic, name);

        if (!topic->open || (group != NULL && group->deleting)) {
            return topic;
        }
        used |= group != NULL && group->members->len > 0;
    }
    if (used) {
        return answer(client, BROKER_IN_USE,
                      "the group has members; stop them first");
    }
    found = pattern != NULL && broker_pattern_forget(client, pattern, name);
    LADDER_EACH (node, topics) {
        BrokerGroup *group = broker_group_find(ladder_item(node), name);

        if (group != NULL && work >= BROKER_WORK_MAX &&
            broker_postpones(client)) {
            return NULL;
        }
        if (group != NULL) {
            delete_group(client, group);
            work += DELETE_WORK;
            broker->request_work += DELETE_WORK;
            found = true;
        }
    }
    return found ? answer(client, BROKER_OK, "")
                 : answer(client, BROKER_NOT_FOUND,
                          g_tree_nnodes(topics) == 0
                              ? "there is no such topic"
                              : "the topic has no such group");
}
