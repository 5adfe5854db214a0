/* SPDX-License-Identifier: Apache-2.0 */
/* What each status means for a client, and for its session. */
#include "nodes/service/service_client.h"

#include <glib.h>

#include "nodes/bugs.h"
#include "nodes/client_loop_private.h"

void
service_client_number(ServiceSession *session, const ClientLoop *loop,
                      ClientCall *call)
{
    bool open = session->id != 0;

    session->opens = session->used && !open && !session->opening;
    session->opening |= session->opens;
    session->serial = open ? call->id : 0;
    session->acknowledged =
        open ? MIN(call->id, client_loop_oldest(loop)) - 1 : 0;
    call->repeat |= open;
    call->exact |= open;
}

void
service_client_opened(ServiceSession *session)
{
    session->opening = false;
}

void
service_client_end(ClientLoop *loop, ServiceSession *session,
                   const ServiceReply *reply, Effects *fx)
{
    if (reply->id == 0 && session != NULL && session->opening) {
        session->opening = false;
        session->id = reply->status == SERVICE_OK ? reply->index : 0;
        return;
    }
    switch (reply->status) {
    case SERVICE_OK:
        client_loop_end_at(loop, reply->id, CLIENT_OK,
                           reply->absent ? NULL : &reply->value, reply->index,
                           fx);
        break;
    case SERVICE_NOT_LEADER:
        /* A live node names itself. If the client has another number for it,
         * the number of the leader would mislead, too. */
        client_loop_retry(loop, reply->id,
                          reply->node == 0 ||
                                  reply->node == client_loop_node(loop)
                              ? reply->leader
                              : 0);
        break;
    case SERVICE_BUSY:
        client_loop_retry(loop, reply->id, client_loop_node(loop));
        if (BUG(KV_CLIENT_FLOODS)) {
            loop->pace.phase = PACE_FREE;
        }
        break;
    case SERVICE_UNKNOWN:
        client_loop_doubt(loop, reply->id, fx);
        break;
    case SERVICE_MISMATCH:
        client_loop_end_at(loop, reply->id, CLIENT_MISMATCH, NULL, reply->index,
                           fx);
        break;
    case SERVICE_INVALID:
        client_loop_end(loop, reply->id, CLIENT_FAIL, NULL, fx);
        break;
    case SERVICE_EXPIRED:
        if (session != NULL) {
            session->id = 0;
        }
        client_loop_refuse(loop, reply->id, fx);
        break;
    }
}

static void
on_bytes(void *self, Slice bytes, Effects *fx)
{
    ServiceClient *client = self;
    FrameStatus status;
    ServiceReply reply;
    Slice message;

    frame_feed(&client->frame, bytes);
    while ((status = frame_next(&client->frame, &message)) == FRAME_READY &&
           service_wire_decode(message, &reply)) {
        if (client->answer != NULL) {
            client->answer(self, &reply, fx);
        }
        service_client_end(client->loop, &client->session, &reply, fx);
    }
    if (status != FRAME_MORE) {
        client_loop_leave(client->loop);
    }
}

static void
on_opened(void *self)
{
    ServiceClient *client = self;

    service_client_opened(&client->session);
    frame_clear(&client->frame);
    frame_init(&client->frame, client->reply_max);
}

bool
service_client_init(ServiceClient *client, const NodeSetup *setup,
                    const ConfigKey *keys, unsigned key_count, char *error,
                    size_t error_size)
{
    client->protocol.answer = on_bytes;
    client->protocol.opened = on_opened;
    frame_init(&client->frame, client->reply_max);
    client->loop = client_loop_new(setup, &client->protocol, client, keys,
                                   key_count, error, error_size);
    return client->loop != NULL;
}

void
service_client_clear(ServiceClient *client)
{
    client_loop_free(client->loop);
    frame_clear(&client->frame);
}

void
service_client_step(void *self, const Input *input, Effects *fx)
{
    client_loop_step(((ServiceClient *)self)->loop, input, fx);
}
