/* SPDX-License-Identifier: Apache-2.0 */
/* Describes topics and their groups, by rising names. */
#include "nodes/broker/broker_list.h"

#include "nodes/broker/broker_client.h"
#include "nodes/broker/broker_group.h"
#include "nodes/broker/broker_room.h"

/* A page ends after so many topics and groups. */
#define PAGE_ROWS 256u

static void
send_topic(BrokerClient *client, const BrokerTopic *topic)
{
    const Topic *stored = topic->stored;
    BrokerPacket row = {
        .kind = BROKER_LISTED,
        .topic = slice_text(stored->name),
        .count = topic_messages(stored),
        .size = stored->size -
                TOPIC_OVERHEAD * (uint64_t)g_tree_nnodes(stored->batches),
        .sequence = broker_room_backlog(topic),
        .floor = stored->first,
        .offset = stored->end,
        .level = topic->durable ? BROKER_SYNCED : BROKER_RECEIVED,
        .start = topic->settings.routing.chosen == BROKER_QUEUE
                     ? BROKER_START_OLDEST
                     : BROKER_START_NEW};

    for (unsigned i = 0; i < topic->groups->len; i++) {
        row.deliveries +=
            ((const BrokerGroup *)topic->groups->pdata[i])->members->len;
    }
    broker_client_send(client, &row);
}

/* Sends the rows of @topic that follow the group @after. Returns false if the
 * page is full before the end; @after is the last group then. */
static bool
send_groups(BrokerClient *client, const BrokerTopic *topic, Slice *after,
            unsigned *rows)
{
    char name[TOPIC_NAME_SIZE];

    for (GTreeNode *at =
             g_tree_upper_bound(topic->named, topic_name_copy(*after, name));
         at != NULL; at = g_tree_node_next(at)) {
        const BrokerGroup *group = ladder_item(at);

        if ((*rows)++ >= PAGE_ROWS) {
            return false;
        }
        *after = slice_text(group->name);
        broker_client_send(
            client, &(BrokerPacket){.kind = BROKER_LISTED,
                                    .topic = slice_text(topic->stored->name),
                                    .name = *after,
                                    .sequence = broker_group_backlog(group),
                                    .floor = broker_group_floor(group),
                                    .offset = topic->stored->end,
                                    .deliveries = group->members->len});
    }
    return true;
}

BrokerTopic *
broker_list(BrokerClient *client, const BrokerPacket *packet)
{
    BrokerPacket end = {.kind = BROKER_LISTED,
                        .last = true,
                        .topic = packet->body,
                        .name = packet->name};
    char pattern[TOPIC_NAME_SIZE], after[TOPIC_NAME_SIZE];
    GTreeNode *at = g_tree_lower_bound(client->broker->topics,
                                       topic_name_copy(packet->body, after));
    bool all = topic_name_copy(packet->topic, pattern)[0] == '\0';
    const char *wrong =
        all ? NULL : topic_name_check(packet->topic, TOPIC_NAME_PATTERN);
    unsigned rows = 0;

    if (broker_postpones(client)) {
        return NULL;
    }
    if (wrong != NULL ||
        !permit_check(client->broker->permits,
                      &(PermitRequest){client->link, PERMIT_READ, "list topics",
                                       all ? PERMIT_WHOLE : PERMIT_TOPIC,
                                       .name = packet->topic})) {
        broker_client_dismiss(
            client, BROKER_INVALID,
            wrong
                ?: turn_text(&client->broker->turn, "%s%s",
                             permit_refusal(client->broker->permits),
                             all ? "; or name a pattern of topics" : ""));
        return NULL;
    }
    for (; at != NULL && rows < PAGE_ROWS; at = g_tree_node_next(at)) {
        BrokerTopic *topic = ladder_item(at);
        bool begun = strcmp(topic->stored->name, after) == 0;

        client->broker->request_work++;
        if (topic == client->broker->internal || topic->deleting ||
            !(all || topic_name_matches(pattern, topic->stored->name))) {
            continue;
        }
        if (!topic->open && rows == 0) {
            return topic;
        }
        if (!topic->open) {
            break;
        }
        if (!begun) {
            end.topic = slice_text(topic->stored->name);
            end.name = slice_text("");
            rows++;
            send_topic(client, topic);
        }
        if (!send_groups(client, topic, &end.name, &rows)) {
            break;
        }
    }
    end.topic.size = at != NULL ? end.topic.size : 0;
    client->broker->request_work += rows;
    broker_client_send(client, &end);
    return NULL;
}
