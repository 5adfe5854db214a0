/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses requests to the counter and reads the answers. The client loop does
 * the rest. */
#include "nodes/services/counter/counter_client.h"

#include <glib.h>

#include "nodes/services/counter/counter_wire.h"
#include "nodes/service/service_client.h"

#define REPLY_MAX 1024u

typedef struct Client {
    ServiceClient service;
    NodeId self;
    uint64_t lease; /* a setting, in ns */
    bool holds;     /* it was given the lease and not refused since */
    char name[16];
    bool subscribes;      /* a setting */
    uint64_t last, count; /* the last event that it has processed */
    uint8_t request[2 * COUNTER_WIRE_MAX];
} Client;

static void
next(void *node, ClientCall *call, Stream *dice)
{
    Client *client = node;
    CounterRequest request = {.id = call->id, .session = client->self};
    const CounterRequest open = {.verb = COUNTER_OPEN};
    size_t size = 0;

    if (client->subscribes) {
        request.verb = COUNTER_NEXT;
        request.after = client->last;
        call->operation = CLIENT_NEXT;
        call->repeat = true;
    } else if (stream_below(dice, 4) == 0) {
        request.verb = COUNTER_READ;
        call->operation = CLIENT_READ;
        call->repeat = true;
    } else if (client->holds) {
        request.verb = COUNTER_ADD;
        call->operation = CLIENT_ADD;
        call->value = slice_text(client->name);
    } else {
        request.verb = COUNTER_ACQUIRE;
        request.lease = client->lease;
        call->operation = CLIENT_ACQUIRE;
        call->value = slice_text(client->name);
        client->holds = true; /* until a refusal says otherwise */
    }
    if (!client->subscribes) {
        service_client_number(&client->service.session, client->service.loop,
                              call);
        request.once = client->service.session.id;
        request.acknowledged = client->service.session.acknowledged;
    }
    if (client->service.session.opens) {
        size = counter_wire_encode(&open, client->request);
    }
    size += counter_wire_encode(&request, client->request + size);
    call->request = slice_of(client->request, size);
}

/* Each add is an event, so each event has the next count. The id is stored with
 * the count: so an event that comes twice is processed once. */
static void
process(Client *client, const ServiceReply *event)
{
    uint64_t count = 0;

    if (event->index <= client->last) {
        return;
    }
    for (size_t i = 0; i < event->value.size; i++) {
        count = count * 10 + (event->value.data[i] - '0');
    }
    g_assert(client->last == 0 || count == client->count + 1);
    client->last = event->index;
    client->count = count;
}

static void
answer(void *node, ServiceReply *reply, G_GNUC_UNUSED Effects *fx)
{
    Client *client = node;

    if (reply->status == SERVICE_MISMATCH) {
        client->holds = false;
    }
    if (client->subscribes && reply->status == SERVICE_OK && !reply->absent) {
        process(client, reply);
    }
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    Client *client = g_new0(Client, 1);
    const ConfigKey keys[] = {{"lease", CONFIG_DURATION, &client->lease, SIM_MS,
                               3600 * SIM_S, "length of a lease"},
                              {"subscribe", CONFIG_SWITCH, &client->subscribes,
                               0, 0, "only process events"},
                              {"sessions", CONFIG_SWITCH,
                               &client->service.session.used, 0, 0,
                               "repeat requests in a session"}};

    client->self = setup->self;
    client->lease = 200 * SIM_MS;
    g_snprintf(client->name, sizeof(client->name), "c%u", setup->self);
    client->service =
        (ServiceClient){.protocol = {.channel = CHANNEL_COUNTER, .next = next},
                        .reply_max = REPLY_MAX,
                        .answer = answer};
    if (!service_client_init(&client->service, setup, keys, G_N_ELEMENTS(keys),
                             error, error_size)) {
        g_free(client);
        return NULL;
    }
    return client;
}

static void
destroy(void *node)
{
    Client *client = node;

    service_client_clear(&client->service);
    g_free(client);
}

const NodeProgram counter_client_program = {
    .abi = NODE_ABI,
    .name = "counter-client",
    .summary = "clients of raft-counter",
    .make = make,
    .step = service_client_step,
    .free = destroy,
};
