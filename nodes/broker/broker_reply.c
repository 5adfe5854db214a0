/* SPDX-License-Identifier: Apache-2.0 */
/* The queue of a client's answers. */
#include "nodes/broker/broker_reply.h"

#include "nodes/broker/broker_client.h"
#include "nodes/broker/broker_metrics.h"
#include "nodes/broker/broker_subscribe.h"
#include "nodes/broker/broker_topic.h"

typedef struct Reply {
    BrokerPacket packet; /* of the kind 0 if it only makes others wait */
    BrokerTopic *topic;  /* NULL if it waits for no record */
    uint64_t ticket;
    SimTime received;
} Reply;

static void
push(BrokerClient *client, Reply reply)
{
    if (reply.packet.body.size > 0) {
        reply.packet.body = slice_keep(reply.packet.body);
    }
    if (reply.topic != NULL) {
        reply.ticket = BUG(BROKER_DUPLICATE_UNSTORED) &&
                               reply.packet.status == BROKER_DUPLICATE
                           ? 0
                           : reply.topic->proposed;
        reply.topic->replies++;
    }
    g_queue_push_tail(&client->replies, g_memdup2(&reply, sizeof reply));
}

static void
pop(BrokerClient *client)
{
    g_autofree Reply *reply = g_queue_pop_head(&client->replies);

    if (reply->topic != NULL) {
        g_assert(reply->topic->replies > 0);
        reply->topic->replies--;
    }
    slice_drop(&reply->packet.body);
}

void
broker_reply(BrokerClient *client, const BrokerPacket *packet)
{
    push(client, (Reply){.packet = *packet});
}

void
broker_reply_await(BrokerClient *client, BrokerTopic *topic)
{
    if (topic->applied < topic->proposed) {
        push(client, (Reply){.topic = topic});
    }
}

void
broker_reply_confirm(BrokerClient *client, BrokerTopic *topic,
                     const BrokerPacket *packet, SimTime received)
{
    Reply reply = {.packet = *packet, .topic = topic, .received = received};

    reply.packet.topic = slice_text(topic->stored->name);
    if (packet->level == BROKER_WRITTEN) {
        topic->journal->urgent = topic->journal->appended;
    }
    push(client, reply);
}

void
broker_reply_flush(BrokerClient *client)
{
    const Reply *reply;

    for (; (reply = g_queue_peek_head(&client->replies)) != NULL; pop(client)) {
        const BrokerPacket *packet = &reply->packet;
        BrokerTopic *topic = reply->topic;

        if (topic != NULL &&
            !broker_topic_reached(topic, reply->ticket, packet->level)) {
            broker_seat(&client->confirming, &topic->confirming);
            return;
        }
        if (topic != NULL && packet->kind == BROKER_CONFIRM) {
            broker_metrics_observe(
                &topic->counts.confirm, &client->counts.confirm,
                client->broker->turn.now - reply->received, packet->count);
        } else if (packet->kind == BROKER_SUBSCRIBED) {
            broker_subscribe_confirm(client);
        }
        if (packet->kind != 0) {
            broker_client_send(client, packet);
        }
    }
    broker_seat(&client->confirming, NULL);
}

const BrokerTopic *
broker_reply_awaited(BrokerClient *client)
{
    const Reply *reply = g_queue_peek_head(&client->replies);

    return reply != NULL ? reply->topic : NULL;
}

void
broker_reply_discard(BrokerClient *client)
{
    while (client->replies.length > 0) {
        pop(client);
    }
    broker_seat(&client->confirming, NULL);
}
