/* SPDX-License-Identifier: Apache-2.0 */
/* Opening the session is an operation of its own. */
#include "nodes/scheduler/task_client.h"

void
task_client_ask(TaskClient *client, ClientCall *call, TaskRequest request)
{
    ServiceSession *session = &client->service.session;
    size_t size;

    if (request.verb == TASK_SUBMIT && request.session == 0) {
        service_client_number(session, client->service.loop, call);
        request.session = session->id;
        request.serial = session->serial;
        request.acknowledged = session->acknowledged;
    }
    request.id = call->id;
    size = protobuf_c_message_get_packed_size(&request.base);
    bytes_unref(client->request);
    client->request = bytes_new(FRAME_HEADER + size);
    frame_header(client->request->data, size);
    protobuf_c_message_pack(&request.base,
                            client->request->data + FRAME_HEADER);
    call->operation = CLIENT_TASK;
    call->key = slice_text(task_wire_verbs[request.verb]);
    call->request = slice_bytes(client->request);
    call->repeat = true;
}

static void
next(void *self, ClientCall *call, Stream *dice)
{
    TaskClient *client = self;

    if (client->service.session.id == 0) {
        client->opener = call->id;
        task_client_ask(client, call, task_wire_ask(TASK_OPEN, 0));
    } else {
        client->next(self, call, dice);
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
    }
    reply->absent = true; /* the history shows no value */
}

bool
task_client_init(TaskClient *client, const NodeSetup *setup,
                 const ConfigKey *keys, unsigned key_count, char *error,
                 size_t error_size)
{
    client->service = (ServiceClient){
        .protocol = {.channel = CHANNEL_SCHEDULER, .next = next},
        .reply_max = TASK_REPLY_MAX,
        .answer = answer};
    return service_client_init(&client->service, setup, keys, key_count, error,
                               error_size);
}

void
task_client_clear(TaskClient *client)
{
    service_client_clear(&client->service);
    bytes_unref(client->request);
}
