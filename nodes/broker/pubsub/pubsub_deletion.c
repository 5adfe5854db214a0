/* SPDX-License-Identifier: Apache-2.0 */
/* Sends DELETE on each connection until it has an answer. */
#include "nodes/broker/pubsub/pubsub_deletion.h"

#include "nodes/broker/pubsub/pubsub_role.h"

typedef struct Deletion {
    Pubsub client;
    char topic[TOPIC_NAME_SIZE], group[TOPIC_NAME_SIZE];
} Deletion;

static void
on_welcome(Pubsub *client, uint64_t now,
           const BrokerPacket *packet G_GNUC_UNUSED)
{
    const Deletion *deletion = (const Deletion *)client;

    pubsub_put(client, &(BrokerPacket){.kind = BROKER_DELETE,
                                       .topic = slice_text(deletion->topic),
                                       .name = slice_text(deletion->group)});
    pubsub_ready(client, now);
}

static bool
on_packet(Pubsub *client, uint64_t now G_GNUC_UNUSED,
          const BrokerPacket *packet)
{
    /* An earlier request may have worked, though its answer was lost. */
    bool gone =
        packet->status == BROKER_NOT_FOUND && client->metrics.connections > 1;

    if (packet->kind != BROKER_DELETED || packet->status > BROKER_LIMIT) {
        return false;
    }
    pubsub_end(client, gone ? &(BrokerPacket){.status = BROKER_OK} : packet);
    return true;
}

Pubsub *
pubsub_deletion_new(const PubsubSettings *settings, const char *topic,
                    const char *group)
{
    static const PubsubRole role = {.welcome = on_welcome, .packet = on_packet};
    Deletion *deletion = g_new0(Deletion, 1);

    pubsub_init(&deletion->client, &role, settings);
    topic_name_copy(slice_text(topic), deletion->topic);
    topic_name_copy(slice_text(group), deletion->group);
    return &deletion->client;
}
