/* SPDX-License-Identifier: Apache-2.0 */
/* Streams of clients, and answers that share a SEND. */
#include "nodes/service/service_clients.h"

#include <glib.h>
#include <string.h>

#include "nodes/cold.h"
#include "nodes/frame.h"
#include "nodes/probes.h"

/* A value of up to this size is copied into the answer, which then has one
 * part. */
#define COPY_MAX 512u
/* Answers to one client within one step are sent together, up to this size. One
 * delivery for each would cost more than the commits themselves. */
#define ANSWERS_MAX 2048u

typedef struct Client {
    LinkId link;
    uint64_t serial;
    Frame frame;
} Client;

struct ServiceClients {
    size_t request_max;
    uint64_t last_serial;
    NodeId self;       /* for ServiceReply.node, or 0 */
    GHashTable *table; /* LinkId -> Client; never walked through */
    Client *last;      /* the result of the last look-up, or NULL */
    /* The last SEND of this step: more answers to the same client are added to
     * it. */
    LinkId open_link; /* 0: none */
    unsigned open_effect;
    size_t open_size;
    ServiceAnswered answered; /* or NULL */
    void *context;
};

static void join(ServiceClients *clients, LinkId link,
                 const ServiceReply *reply, Effects *fx);
COLD static void disconnect(ServiceClients *clients, LinkId link, Effects *fx);
static Client *find(ServiceClients *clients, LinkId link);
static void client_free(gpointer data);

void
service_clients_begin(ServiceClients *clients)
{
    clients->open_link = 0;
}

void
service_clients_link(ServiceClients *clients, LinkId link, LinkState state,
                     Effects *fx)
{
    clients->last = NULL;
    if (state == LINK_UP && (link & LINK_ACCEPTED) != 0) {
        Client *client = g_new0(Client, 1);

        client->link = link;
        client->serial = ++clients->last_serial;
        frame_init(&client->frame, clients->request_max);
        g_hash_table_replace(clients->table, &client->link, client);
        return;
    }
    if (state == LINK_DOWN) {
        effects_close(fx, link);
    }
    g_hash_table_remove(clients->table, &link);
}

void
service_clients_feed(ServiceClients *clients, LinkId link, Slice bytes)
{
    Client *client = find(clients, link);

    if (client != NULL) {
        frame_feed(&client->frame, bytes);
    }
}

bool
service_clients_next(ServiceClients *clients, LinkId link, Slice *request,
                     Effects *fx)
{
    Client *client = find(clients, link);
    FrameStatus status;

    if (client == NULL) {
        return false; /* this node closed it while the bytes were on their
                       * way */
    }
    status = frame_next(&client->frame, request);
    if (status == FRAME_READY) {
        frame_detach(request);
    } else if (status == FRAME_BAD) {
        disconnect(clients, link, fx);
    }
    return status == FRAME_READY;
}

static void
disconnect(ServiceClients *clients, LinkId link, Effects *fx)
{
    uint64_t value = link_peer(link);

    clients->open_link = 0;
    effects_probe(fx, PROBE_RAFT_REFUSE, &value, 1, slice_of(NULL, 0));
    effects_close(fx, link);
    clients->last = NULL;
    g_hash_table_remove(clients->table, &link);
}

COLD static void
answer_local(Channel to, const ServiceReply *reply, Effects *fx)
{
    uint8_t *out =
        effects_alloc(fx, 2 * SERVICE_WIRE_HEAD_MAX + reply->value.size);
    uint8_t tail[SERVICE_WIRE_HEAD_MAX];
    size_t size, tail_size;

    service_wire_encode(reply, out, &size, tail, &tail_size);
    if (reply->value.size > 0) {
        memcpy(out + size, reply->value.data, reply->value.size);
    }
    size += reply->value.size;
    memcpy(out + size, tail, tail_size);
    effects_local(
        fx, to, slice_of(out + FRAME_HEADER, size + tail_size - FRAME_HEADER));
}

void
service_clients_answer(ServiceClients *clients, LinkId link,
                       ServiceReply *reply, Effects *fx)
{
    uint8_t tail[SERVICE_WIRE_HEAD_MAX];
    size_t head_size, tail_size;
    Slice parts[3];
    uint8_t *head;

    if (find(clients, link) == NULL) {
        if (!link_is_stream(link) && clients->answered != NULL) {
            clients->answered(clients->context, reply);
        } else if (!link_is_stream(link)) {
            answer_local(link_channel(link), reply, fx);
        }
        return;
    }
    reply->node = clients->self;
    if (reply->value.size <= COPY_MAX) {
        join(clients, link, reply, fx);
        return;
    }
    clients->open_link = 0;
    head = effects_alloc(fx, 2 * SERVICE_WIRE_HEAD_MAX);
    service_wire_encode(reply, head, &head_size, tail, &tail_size);
    memcpy(head + head_size, tail, tail_size);
    parts[0] = slice_of(head, head_size);
    parts[1] = reply->value;
    parts[2] = slice_of(head + head_size, tail_size);
    effects_send(fx, link, link_channel(link), parts, 3);
}

/* Adds a small answer to the last SEND of this step if that goes to the same
 * client, or begins a new SEND. That keeps the order of the stream: the only
 * other effect on it is CLOSE, and nothing is sent after that. */
static void
join(ServiceClients *clients, LinkId link, const ServiceReply *reply,
     Effects *fx)
{
    uint8_t tail[SERVICE_WIRE_HEAD_MAX];
    size_t head_size, tail_size;
    uint8_t *out;
    Slice *part;

    if (clients->open_link != link ||
        clients->open_size + reply->value.size + 2 * SERVICE_WIRE_HEAD_MAX >
            ANSWERS_MAX) {
        Slice fresh = slice_of(effects_alloc(fx, ANSWERS_MAX), 0);

        clients->open_link = link;
        clients->open_size = 0;
        clients->open_effect = fx->count;
        effects_send(fx, link, link_channel(link), &fresh, 1);
    }
    part = fx->items[clients->open_effect].parts;
    out = (uint8_t *)(uintptr_t)part->data + clients->open_size;
    service_wire_encode(reply, out, &head_size, tail, &tail_size);
    if (reply->value.size > 0) {
        memcpy(out + head_size, reply->value.data, reply->value.size);
    }
    memcpy(out + head_size + reply->value.size, tail, tail_size);
    clients->open_size += head_size + reply->value.size + tail_size;
    part->size = clients->open_size;
}

static Client *
find(ServiceClients *clients, LinkId link)
{
    if (clients->last == NULL || clients->last->link != link) {
        clients->last = g_hash_table_lookup(clients->table, &link);
    }
    return clients->last;
}

ServiceClients *
service_clients_new(size_t request_max)
{
    ServiceClients *clients = g_new0(ServiceClients, 1);

    clients->request_max = request_max;
    clients->table =
        g_hash_table_new_full(g_int64_hash, g_int64_equal, NULL, client_free);
    return clients;
}

void
service_clients_sign(ServiceClients *clients, NodeId self)
{
    clients->self = self;
}

void
service_clients_adopt(ServiceClients *clients, ServiceAnswered answered,
                      void *context)
{
    clients->answered = answered;
    clients->context = context;
}

uint64_t
service_clients_serial(ServiceClients *clients, LinkId link)
{
    const Client *client = find(clients, link);

    return client != NULL ? client->serial : 0;
}

void
service_clients_free(ServiceClients *clients)
{
    g_hash_table_unref(clients->table);
    g_free(clients);
}

static void
client_free(gpointer data)
{
    Client *client = data;

    frame_clear(&client->frame);
    g_free(client);
}
