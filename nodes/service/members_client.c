/* SPDX-License-Identifier: Apache-2.0 */
/* It either repeats one change, or draws them. Then at most one node is
 * missing, or as many as were from the beginning, unless `any` is set. */
#include "nodes/service/members_client.h"

#include <glib.h>

#include "nodes/client_loop_demand.h"
#include "nodes/node_set.h"
#include "nodes/service/service_client.h"
#include "nodes/service/service_members.h"

#define REPLY_MAX 4096u

typedef struct Client {
    ServiceClient service;
    uint64_t nodes;           /* how many there are */
    uint64_t add, remove, to; /* settings: one change */
    uint64_t spare;           /* the node that is no member; 0: none */
    bool any;                 /* a setting */
    NodeSet protect;          /* a setting */
    ServiceAdminister ask;    /* the last request */
    uint64_t since;           /* all calls from this id on had that request */
    uint8_t request[SERVICE_MEMBERS_MAX];
} Client;

/* Draws one of the nodes that are @protected, or of the others. Without
 * `protect`, draws any node. */
static NodeId
draw_node(const Client *client, bool protected, Stream *dice)
{
    NodeId node;

    do {
        node = 1 + (NodeId)stream_below(dice, client->nodes);
    } while (!node_set_is_empty(&client->protect) &&
             node_set_has(&client->protect, node) != protected);
    return node;
}

/* Draws a change: a node leaves, comes back, or replaces another one; or
 * somebody else leads. */
static void
draw(Client *client, ServiceAdminister *ask, Stream *dice)
{
    NodeId node = draw_node(client, false, dice);

    switch (stream_below(dice, 3)) {
    case 0:
        ask->verb = SERVICE_TRANSFER;
        ask->to = node_set_is_empty(&client->protect)
                      ? node
                      : draw_node(client, true, dice);
        break;
    case 1:
        ask->add = (NodeId)client->spare;
        ask->remove = client->spare == 0 ? node : 0;
        break;
    default:
        ask->add = (NodeId)client->spare;
        ask->remove = node == client->spare ? 0 : node;
    }
}

/* Draws any request, also one that has to be refused. */
static void
draw_any(const Client *client, ServiceAdminister *ask, Stream *dice)
{
    NodeId one = (NodeId)stream_below(dice, client->nodes + 2);
    NodeId other = (NodeId)stream_below(dice, client->nodes + 2);
    uint64_t kind = stream_below(dice, 8);

    if (kind < 2) {
        ask->verb = kind == 0 ? SERVICE_LIST : SERVICE_TRANSFER;
        ask->to = one;
        return;
    }
    ask->add = kind == 2 ? 0 : one;
    ask->remove = kind < 5 ? other : 0;
    ask->learns = kind == 5;
}

static void
next(void *node, ClientCall *call, Stream *dice)
{
    Client *client = node;
    ServiceAdminister ask = {.id = call->id, .verb = SERVICE_CHANGE};
    bool waits = client_loop_is_under_way(client->service.loop, client->since);

    if (client->to != 0) {
        ask.verb = SERVICE_TRANSFER;
        ask.to = (NodeId)client->to;
    } else if ((client->add | client->remove) != 0) {
        ask.add = (NodeId)client->add;
        ask.remove = (NodeId)client->remove;
    } else if (client->any) {
        draw_any(client, &ask, dice);
    } else if (waits) {
        /* The next change depends on the outcome of this one. */
        ask = client->ask;
        ask.id = call->id;
    } else {
        draw(client, &ask, dice);
        client->since = call->id;
    }
    /* Drawn changes look for faults, so they take every risk. */
    ask.force = ask.remove != 0 && client->remove == 0;
    client->ask = ask;
    call->operation = CLIENT_MEMBERS;
    call->repeat = true; /* a repeated change is refused */
    call->request = slice_of(client->request,
                             service_members_encode(&ask, client->request));
}

static void
answer(void *node, ServiceReply *reply, G_GNUC_UNUSED Effects *fx)
{
    Client *client = node;

    if (reply->status == SERVICE_OK && reply->id >= client->since &&
        client->ask.verb == SERVICE_CHANGE) {
        client->spare = client->ask.remove;
    }
}

static void
destroy(void *node)
{
    Client *client = node;

    service_client_clear(&client->service);
    g_free(client);
}

/* Returns true if `protect` is empty, or leaves draw_node() a choice. */
static bool
can_protect(const Client *client)
{
    unsigned count = 0;

    for (NodeId id = 1; id <= client->nodes; id++) {
        count += node_set_has(&client->protect, id);
    }
    return node_set_is_empty(&client->protect) ||
           (count > 0 && count < client->nodes && !client->any &&
            (client->add | client->remove | client->to) == 0);
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    Client *client = g_new0(Client, 1);
    const ConfigKey keys[] = {
        {"add", CONFIG_COUNT, &client->add, 0, RAFT_MEMBERS_MAX,
         "a node to add, again and again"},
        {"remove", CONFIG_COUNT, &client->remove, 0, RAFT_MEMBERS_MAX,
         "a node to remove; with `add`: to replace"},
        {"transfer", CONFIG_COUNT, &client->to, 0, RAFT_MEMBERS_MAX,
         "a node that shall lead"},
        {"spare", CONFIG_COUNT, &client->spare, 0, RAFT_MEMBERS_MAX,
         "without the other settings, changes are drawn; this node is no "
         "member at first"},
        {"any", CONFIG_SWITCH, &client->any, 0, 0,
         "draw any request: also lists, learners, and changes that leave one "
         "voter or are refused"},
        {"protect", CONFIG_NODES, &client->protect, 0, 0,
         "drawn changes remove none of these nodes, and ask only them to lead"},
    };

    client->nodes = setup->node_count;
    client->service =
        (ServiceClient){.protocol = {.channel = CHANNEL_CLIENT, .next = next},
                        .reply_max = REPLY_MAX,
                        .answer = answer};
    if (!service_client_init(&client->service, setup, keys, G_N_ELEMENTS(keys),
                             error, error_size)) {
        g_free(client);
        return NULL;
    }
    if (!can_protect(client)) {
        g_snprintf(
            error, error_size,
            "protect: expected some but not all of the nodes, and none of "
            "add, remove, transfer and any");
        destroy(client);
        return NULL;
    }
    return client;
}

const NodeProgram members_client_program = {
    .abi = NODE_ABI,
    .name = "members-client",
    .summary = "changes the members of a replicated service",
    .make = make,
    .step = service_client_step,
    .free = destroy,
};
