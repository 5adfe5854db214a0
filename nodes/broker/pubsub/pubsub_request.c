/* SPDX-License-Identifier: Apache-2.0 */
/* Sends the request on each connection until it has an answer. PURGE and DROP
 * are sent only once, because a repetition would remove newer messages. */
#include "nodes/broker/pubsub/pubsub_request.h"

#include "nodes/broker/pubsub/pubsub_role.h"

typedef struct Asker {
    Pubsub client;
    PubsubRequest request;
    char after[TOPIC_NAME_SIZE], group[TOPIC_NAME_SIZE]; /* LIST goes on here */
} Asker;

static void
ask(Asker *asker)
{
    pubsub_put(&asker->client,
               &(BrokerPacket){.kind = asker->request.kind,
                               .topic = slice_text(asker->request.topic),
                               .name = slice_text(asker->group),
                               .body = slice_text(asker->after)});
}

static void
on_welcome(Pubsub *client, uint64_t now,
           const BrokerPacket *packet G_GNUC_UNUSED)
{
    Asker *asker = (Asker *)client;
    BrokerKind kind = asker->request.kind;

    if (client->metrics.connections > 0 &&
        (kind == BROKER_PURGE || kind == BROKER_DROP)) {
        pubsub_end(client, &(BrokerPacket){
                               .status = BROKER_UNAVAILABLE,
                               .body = slice_text(
                                   "the connection ended before the answer")});
        return;
    }
    ask(asker);
    pubsub_ready(client, now);
}

static bool
on_listed(Asker *asker, const BrokerPacket *packet)
{
    if (packet->last && packet->topic.size == 0) {
        pubsub_end(&asker->client, &(BrokerPacket){.status = BROKER_OK});
    } else if (packet->last) {
        topic_name_copy(packet->topic, asker->after);
        topic_name_copy(packet->name, asker->group);
        ask(asker);
    } else if (topic_name_check(packet->topic, TOPIC_NAME_TOPIC) == NULL &&
               (packet->name.size == 0 ||
                topic_name_check(packet->name, TOPIC_NAME_GROUP) == NULL)) {
        topic_name_copy(packet->topic, asker->after);
        topic_name_copy(packet->name, asker->group);
        asker->request.visit(asker->request.user, packet);
    } else {
        return false;
    }
    return true;
}

static bool
on_packet(Pubsub *client, uint64_t now G_GNUC_UNUSED,
          const BrokerPacket *packet)
{
    Asker *asker = (Asker *)client;
    /* An earlier deletion may have worked, though its answer was lost. */
    bool gone =
        packet->status == BROKER_NOT_FOUND && client->metrics.connections > 1;

    if (asker->request.kind == BROKER_LIST) {
        return packet->kind == BROKER_LISTED && on_listed(asker, packet);
    }
    if (packet->kind != BROKER_DELETED || packet->status > BROKER_LIMIT) {
        return false;
    }
    pubsub_end(client, gone ? &(BrokerPacket){.status = BROKER_OK} : packet);
    return true;
}

Pubsub *
pubsub_request_new(const PubsubSettings *settings, PubsubRequest request)
{
    static const PubsubRole role = {.welcome = on_welcome, .packet = on_packet};
    Asker *asker = g_new0(Asker, 1);

    pubsub_init(&asker->client, &role, settings);
    asker->request = request;
    g_strlcpy(asker->group, request.group ?: "", sizeof asker->group);
    return &asker->client;
}
