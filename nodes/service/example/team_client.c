/* SPDX-License-Identifier: Apache-2.0 */
/* A simulated client, and the companion that names it. It asks for the captain,
 * and sends heartbeats for random nodes. */
#include "nodes/frame.h"
#include "nodes/node_companion.h"
#include "nodes/service/service_client.h"
#include "team.h"

#define REPLY_MAX 256u

typedef struct Client {
    ClientLoop *loop;
    unsigned node_count;
    GByteArray *request;
    Frame frame;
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

static void
answer(void *node, Slice bytes, Effects *fx)
{
    Client *client = node;
    FrameStatus status;
    ServiceReply reply;
    Slice message;

    frame_feed(&client->frame, bytes);
    while ((status = frame_next(&client->frame, &message)) == FRAME_READY &&
           service_wire_decode(message, &reply)) {
        service_client_end(client->loop, NULL, &reply, fx);
    }
    if (status != FRAME_MORE) {
        client_loop_leave(client->loop);
    }
}

static void
opened(void *node)
{
    Client *client = node;

    frame_clear(&client->frame);
    frame_init(&client->frame, REPLY_MAX);
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    static const ClientProtocol protocol = {.channel = TEAM_CAPTAIN,
                                            .next = next,
                                            .answer = answer,
                                            .opened = opened};
    Client *client = g_new0(Client, 1);

    client->loop =
        client_loop_new(setup, &protocol, client, NULL, 0, error, error_size);
    if (client->loop == NULL) {
        g_free(client);
        return NULL;
    }
    client->node_count = setup->node_count;
    client->request = g_byte_array_new();
    frame_init(&client->frame, REPLY_MAX);
    return client;
}

static void
step(void *node, const Input *input, Effects *fx)
{
    Client *client = node;

    client_loop_step(client->loop, input, fx);
}

static void
destroy(void *node)
{
    Client *client = node;

    client_loop_free(client->loop);
    g_byte_array_unref(client->request);
    frame_clear(&client->frame);
    g_free(client);
}

NODE_EXPORT const NodeCompanion *
seedbed_companion(void)
{
    static const NodeProgram program = {.abi = NODE_ABI,
                                        .name = "team-client",
                                        .make = make,
                                        .step = step,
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
