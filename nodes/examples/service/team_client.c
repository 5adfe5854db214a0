/* SPDX-License-Identifier: Apache-2.0 */
/* A simulated client, and the companion that names it. It asks for the captain,
 * and sends heartbeats for random nodes. */
#include "nodes/node_companion.h"
#include "nodes/service/service_client.h"
#include "team.h"

#define REPLY_MAX 256u

typedef struct Client {
    ServiceClient service;
    unsigned node_count;
    GByteArray *request;
} Client;

static void
next(void *node, ClientCall *call, Stream *dice)
{
    static const uint8_t address[] = {SERVICE_ADDRESS, TEAM_ROSTER};
    Client *client = node;
    GByteArray *out = g_byte_array_set_size(client->request, FRAME_HEADER);
    TeamRequest request = {.verb = TEAM_READ, .id = call->id};

    call->operation = CLIENT_READ;
    if (stream_below(dice, 2) == 0) {
        /* The stream has the captain's channel, so this needs an address. */
        g_byte_array_append(out, address, sizeof(address));
        request.verb = TEAM_BEAT;
        request.who = 1 + stream_below(dice, client->node_count);
        request.value = 200 * SIM_MS;
        call->operation = CLIENT_WRITE;
    }
    team_pack(out, request);
    frame_header(out->data, out->len - FRAME_HEADER);
    call->request = slice_of(out->data, out->len);
    call->repeat = true;
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    Client *client = g_new0(Client, 1);

    client->service =
        (ServiceClient){.protocol = {.channel = TEAM_CAPTAIN, .next = next},
                        .reply_max = REPLY_MAX};
    if (!service_client_init(&client->service, setup, NULL, 0, error,
                             error_size)) {
        g_free(client);
        return NULL;
    }
    client->node_count = setup->node_count;
    client->request = g_byte_array_new();
    return client;
}

static void
destroy(void *node)
{
    Client *client = node;

    service_client_clear(&client->service);
    g_byte_array_unref(client->request);
    g_free(client);
}

NODE_EXPORT const NodeCompanion *
seedbed_companion(void)
{
    static const NodeProgram program = {.abi = NODE_ABI,
                                        .name = "team-client",
                                        .make = make,
                                        .step = service_client_step,
                                        .free = destroy};
    static const NodeClient clients[] = {{.name = "team", .program = &program},
                                         {0}};
    static const NodeChannel channels[] = {
        {"captain", TEAM_CAPTAIN, NODE_FRAMING_LENGTH}, {0}};
    static const NodeCompanion companion = {.abi = COMPANION_ABI,
                                            .size = sizeof(companion),
                                            .name = "team",
                                            .channels = channels,
                                            .clients = clients};

    return &companion;
}
