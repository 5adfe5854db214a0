/* SPDX-License-Identifier: Apache-2.0 */
/* An operator carries out its orders, or draws requests if it has none. A
 * subscriber processes events. */
#include "nodes/membership/cluster/roster_client.h"

#include <string.h>

#include "nodes/bugs.h"
#include "nodes/membership/cluster/roster_wire.h"
#include "nodes/node_set.h"
#include "nodes/probes.h"
#include "nodes/service/service.h"
#include "nodes/service/service_client.h"

#define REPLY_MAX (2 * NODE_SET_MAX * ROSTER_REQUEST_MAX)

typedef struct Client {
    ServiceClient service;
    RosterRequest request; /* the last one */
    uint64_t since;        /* all calls from this id on had that order */
    uint8_t bytes[ROSTER_REQUEST_MAX];
    char text[32];
    NodeId self;
    unsigned node_count;
    /* An operator. */
    NodeSet orders[ROSTER_ORDERS]; /* not done; as roster_wire_orders */
    NodeSet refused; /* the orders for these nodes wait for the others */
    bool draws;
    NodeSet protect; /* a setting: drawn orders remove none of these */
    /* A subscriber. */
    bool subscribes;
    uint64_t name, after;
    uint64_t stale; /* calls up to this id used another name or event */
} Client;

static RosterRequest
first_order(const Client *client)
{
    for (unsigned i = 0; i < ROSTER_ORDERS; i++) {
        for (NodeId node = 0;
             (node = node_set_next(&client->orders[i], node)) != 0;) {
            if (!node_set_has(&client->refused, node)) {
                return roster_wire_ask(roster_wire_orders[i], node);
            }
        }
    }
    return roster_wire_ask(ROSTER_LIST, 0);
}

static RosterRequest
next_order(Client *client, Stream *dice)
{
    static const RosterVerb verbs[] = {
        ROSTER_LIST,    ROSTER_APPROVE, ROSTER_APPROVE, ROSTER_APPROVE,
        ROSTER_APPROVE, ROSTER_REJECT,  ROSTER_DRAIN,   ROSTER_RESUME,
        ROSTER_REMOVE,  ROSTER_FORGET,  ROSTER_FORGET,  ROSTER_FORGET};

    if (client->draws) {
        RosterVerb verb = verbs[stream_below(dice, G_N_ELEMENTS(verbs))];
        NodeId node = 1 + (NodeId)stream_below(dice, client->node_count);

        if (verb == ROSTER_REMOVE && node_set_has(&client->protect, node)) {
            verb = ROSTER_LIST;
        }
        return roster_wire_ask(verb, node);
    }
    if (first_order(client).verb == ROSTER_LIST) {
        client->refused = (NodeSet){0};
    }
    return first_order(client);
}

static void
next(void *self, ClientCall *call, Stream *dice)
{
    Client *client = self;
    RosterRequest *request = &client->request;
    size_t size;

    if (client->subscribes) {
        *request = roster_wire_ask(ROSTER_NEXT, 0);
        request->subscriber = client->name;
        request->after = client->after;
        call->operation = CLIENT_NEXT;
    } else {
        RosterRequest order = next_order(client, dice);

        if (order.verb != request->verb || order.node != request->node ||
            client_loop_oldest(client->service.loop) == UINT64_MAX) {
            client->since = call->id;
        }
        *request = order;
        call->operation = CLIENT_MEMBERS;
    }
    request->id = call->id;
    size =
        protobuf_c_message_pack(&request->base, client->bytes + FRAME_HEADER);
    frame_header(client->bytes, size);
    call->request = slice_of(client->bytes, FRAME_HEADER + size);
    call->repeat = true;
}

/* Replaces the value of @reply by words for the history. */
static void
process(Client *client, ServiceReply *reply, Effects *fx)
{
    g_autoptr(RosterEvent) event = roster_wire_event(reply->value);
    uint64_t values[] = {SERVICE_CLUSTER, client->name, reply->index};
    void *copy;

    /* After an expiry, a late first request may have subscribed again. Then
     * the answer is SERVICE_MISMATCH. */
    if (reply->status == SERVICE_EXPIRED || reply->status == SERVICE_MISMATCH) {
        client->name += NODE_ID_MAX + 1;
        client->after = 0;
        client->stale = client->request.id;
    }
    if (reply->status != SERVICE_OK) {
        return;
    }
    client->after = MAX(client->after, SERVICE_RESUME);
    if (event == NULL) {
        return;
    }
    copy = effects_alloc(fx, reply->value.size);
    memcpy(copy, reply->value.data, reply->value.size);
    effects_probe(fx, PROBE_EVENT_PROCESSED, values, 3,
                  slice_of(copy, reply->value.size));
    client->after = reply->index;
    if (!BUG(CLUSTER_EVENT_TWICE)) {
        client->stale = client->request.id;
    }
    g_snprintf(client->text, sizeof(client->text), "n%u %s", event->node,
               roster_wire_kinds[event->kind].name);
    reply->value = slice_text(client->text);
}

static void
answer(void *self, ServiceReply *reply, Effects *fx)
{
    Client *client = self;
    const RosterRequest *request = &client->request;

    if (client->subscribes && reply->id > client->stale) {
        process(client, reply, fx);
    } else {
        reply->absent = true;
    }
    for (unsigned i = 0; reply->id >= client->since && i < ROSTER_ORDERS; i++) {
        if (request->verb != roster_wire_orders[i]) {
            continue;
        }
        if (reply->status == SERVICE_OK) {
            node_set_remove(&client->orders[i], request->node);
        } else if (reply->status == SERVICE_MISMATCH) {
            node_set_add(&client->refused, request->node);
        }
    }
}

static void *
make(bool subscribes, const NodeSetup *setup, char *error, size_t error_size)
{
    Client *client = g_new0(Client, 1);
    ConfigKey keys[ROSTER_ORDERS + 1] = {
        [ROSTER_ORDERS] = {.name = "protect",
                           .kind = CONFIG_NODES,
                           .target = &client->protect}};

    for (unsigned i = 0; i < ROSTER_ORDERS; i++) {
        keys[i] = (ConfigKey){.name = roster_wire_verbs[roster_wire_orders[i]],
                              .kind = CONFIG_NODES,
                              .target = &client->orders[i]};
    }
    client->service =
        (ServiceClient){.protocol = {.channel = CHANNEL_CLUSTER, .next = next},
                        .reply_max = REPLY_MAX,
                        .answer = answer};
    if (!service_client_init(&client->service, setup, keys,
                             subscribes ? 0 : G_N_ELEMENTS(keys), error,
                             error_size)) {
        g_free(client);
        return NULL;
    }
    client->self = setup->self;
    client->node_count = setup->node_count;
    client->subscribes = subscribes;
    client->draws = true;
    for (unsigned i = 0; i < ROSTER_ORDERS; i++) {
        client->draws &= node_set_is_empty(&client->orders[i]);
    }
    return client;
}

static void *
make_operator(const NodeSetup *setup, char *error, size_t error_size)
{
    return make(false, setup, error, error_size);
}

static void *
make_subscriber(const NodeSetup *setup, char *error, size_t error_size)
{
    return make(true, setup, error, error_size);
}

static void
step(void *self, const Input *input, Effects *fx)
{
    Client *client = self;

    if (input->kind == INPUT_START) {
        client->name = (input->start.incarnation - 1) << 32 | client->self;
    }
    client_loop_step(client->service.loop, input, fx);
}

static void
destroy(void *self)
{
    Client *client = self;

    service_client_clear(&client->service);
    g_free(client);
}

const NodeProgram roster_client_operator = {
    .abi = NODE_ABI,
    .name = "cluster-operator",
    .summary = "approves, drains and removes members of cluster",
    .make = make_operator,
    .step = step,
    .free = destroy,
};

const NodeProgram roster_client_subscriber = {
    .abi = NODE_ABI,
    .name = "cluster-events",
    .summary = "processes the events of cluster",
    .make = make_subscriber,
    .step = step,
    .free = destroy,
};
