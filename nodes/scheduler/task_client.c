/* SPDX-License-Identifier: Apache-2.0 */
/* A submission that needs a session is held until there is one. Its time runs
 * meanwhile. One of the held calls asks for the session, so opening it is no
 * operation in the history. */
#include "nodes/scheduler/task_client.h"

#include "nodes/bugs.h"
#include "nodes/client_loop_demand.h"

static void
pack(TaskClient *client, ClientCall *call, const TaskRequest *request)
{
    size_t size = protobuf_c_message_get_packed_size(&request->base);

    bytes_unref(client->request);
    client->request = bytes_new(FRAME_HEADER + size);
    frame_header(client->request->data, size);
    protobuf_c_message_pack(&request->base,
                            client->request->data + FRAME_HEADER);
    call->request = slice_bytes(client->request);
    call->repeat = true;
}

static void
join_session(TaskClient *client, ClientCall *call, TaskRequest *request)
{
    ServiceSession *session = &client->service.session;

    g_assert(session->id != 0);
    service_client_number(session, client->service.loop, call);
    request->session = session->id;
    if (request->serial == 0) {
        request->serial = session->serial;
        request->acknowledged = session->acknowledged;
    }
}

static void
hold(TaskClient *client, ClientCall *call, const TaskRequest *request)
{
    const ClientLoop *loop = client->service.loop;
    TaskRequest open = task_wire_ask(TASK_OPEN, 0), *first;

    while ((first = g_queue_peek_head(&client->held)) != NULL &&
           !client_loop_is_under_way(loop, first->id)) {
        service_message_free(g_queue_pop_head(&client->held));
    }
    g_queue_push_tail(&client->held, service_message_copy(request));
    if (!client_loop_is_under_way(loop, client->opener) ||
        BUG(TASK_CLIENT_ONLY_OPENS)) {
        client->opener = open.id = call->id;
        pack(client, call, &open);
    }
}

static void
release(TaskClient *client)
{
    while (client->held.length > 0) {
        g_autoptr(TaskRequest) request = g_queue_pop_head(&client->held);
        ClientCall call = {.id = request->id};

        if (client_loop_is_under_way(client->service.loop, call.id)) {
            join_session(client, &call, request);
            pack(client, &call, request);
            client_loop_continue(client->service.loop, &call);
        }
    }
}

void
task_client_ask(TaskClient *client, ClientCall *call, TaskRequest request)
{
    request.id = call->id;
    call->operation |=
        CLIENT_TASK | (request.verb == TASK_SUBMIT ? CLIENT_UNCONDITIONAL : 0);
    call->key = slice_text(task_wire_verbs[request.verb]);
    if (request.verb != TASK_SUBMIT || request.session != 0) {
        pack(client, call, &request);
    } else if (client->service.session.id == 0) {
        hold(client, call, &request);
    } else {
        join_session(client, call, &request);
        pack(client, call, &request);
    }
}

static void
answer(void *self, ServiceReply *reply, Effects *fx)
{
    TaskClient *client = self;

    if (reply->id != client->opener) {
        client->answer(self, reply, fx);
    } else if (reply->status == SERVICE_OK) {
        client->service.session.id = reply->index;
        client->opener = 0;
        /* The opener now waits to be sent, so the loop ignores @reply. */
        release(client);
    }
    reply->absent = true; /* the history shows no other value */
}

bool
task_client_init(TaskClient *client, const NodeSetup *setup,
                 const ConfigKey *keys, unsigned key_count, char *error,
                 size_t error_size)
{
    client->service = (ServiceClient){
        .protocol = {.channel = CHANNEL_SCHEDULER, .next = client->next},
        .reply_max = TASK_REPLY_MAX,
        .answer = answer};
    return service_client_init(&client->service, setup, keys, key_count, error,
                               error_size);
}

void
task_client_clear(TaskClient *client)
{
    service_client_clear(&client->service);
    g_queue_clear_full(&client->held, service_message_free);
    bytes_unref(client->request);
}
