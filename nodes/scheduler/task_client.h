/* SPDX-License-Identifier: Apache-2.0 */
/* What the client programs of the scheduler share. The client opens a session
 * before it submits a task, so a repeated submission counts once. */
#ifndef SEEDBED_TASK_CLIENT_H
#define SEEDBED_TASK_CLIENT_H

#include "nodes/scheduler/task_wire.h"
#include "nodes/service/service_client.h"

/* The first member of a program's state. It is zero at first. */
typedef struct TaskClient {
    ServiceClient service;
    /* Chooses the next request, and passes it to task_client_ask(). */
    void (*next)(void *self, ClientCall *call, Stream *dice);
    /* Sees each answer before the loop does. It may come more than once. */
    void (*answer)(void *self, const ServiceReply *reply, Effects *fx);
    /* Private. */
    uint64_t opener; /* the call that asks for a session, or 0 */
    GQueue held;     /* TaskRequest: the submissions that wait for it */
    Bytes *request;
} TaskClient;

/* Returns false on an error, as client_loop_new() does. */
bool task_client_init(TaskClient *client, const NodeSetup *setup,
                      const ConfigKey *keys, unsigned key_count, char *error,
                      size_t error_size);
void task_client_clear(TaskClient *client);
/* Makes @request that of @call. A submission without a session gets that of
 * the client, and a new serial number if it has none. */
void task_client_ask(TaskClient *client, ClientCall *call, TaskRequest request);

#endif
