/* SPDX-License-Identifier: Apache-2.0 */
/* For the client programs of replicated services. */
#ifndef SEEDBED_SERVICE_CLIENT_H
#define SEEDBED_SERVICE_CLIENT_H

#include "nodes/client_loop.h"
#include "nodes/frame.h"
#include "nodes/service/service_wire.h"

/* The session of a client (SESSIONS in service.h). It is zero at first. */
typedef struct ServiceSession {
    bool used;   /* a setting; false: the client never has a session */
    uint64_t id; /* 0: none yet */
    /* What service_client_number() says about the next request. */
    uint64_t serial, acknowledged; /* 0 without a session */
    bool opens;   /* send a request before it that opens a session, with the
                   * id 0 */
    bool opening; /* that is not answered yet */
} ServiceSession;

/* Gives the request of @call its numbers. With a session, the call can be
 * repeated. Requests that are made before there is one have none. */
void service_client_number(ServiceSession *session, const ClientLoop *loop,
                           ClientCall *call);
/* Call it when a new stream is open. */
void service_client_opened(ServiceSession *session);

/* Ends the call that @reply answers, or asks another node if this one does not
 * lead, or the same one later if it is busy. @session is NULL if the client
 * never has one. */
void service_client_end(ClientLoop *loop, ServiceSession *session,
                        const ServiceReply *reply, Effects *fx);

/* The first member of a client program's state. It reads the answers, and
 * passes them to service_client_end(). */
typedef struct ServiceClient {
    /* Set these before service_client_init(); of `protocol`, only `channel` and
     * `next`. */
    ClientProtocol protocol;
    size_t reply_max;
    /* Sees each answer first, and may change it for the history; or NULL. */
    void (*answer)(void *self, ServiceReply *reply, Effects *fx);
    ClientLoop *loop;
    ServiceSession session;
    Frame frame;
} ServiceClient;

/* Returns false on an error, as client_loop_new() does. */
bool service_client_init(ServiceClient *client, const NodeSetup *setup,
                         const ConfigKey *keys, unsigned key_count, char *error,
                         size_t error_size);
void service_client_clear(ServiceClient *client);
/* For NodeProgram.step. */
void service_client_step(void *self, const Input *input, Effects *fx);

#endif
