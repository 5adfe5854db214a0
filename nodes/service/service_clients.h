/* SPDX-License-Identifier: Apache-2.0 */
/* The streams of clients: cuts their bytes into requests, and sends answers.
 * Answers to one client within one step are sent together. */
#ifndef SEEDBED_SERVICE_CLIENTS_H
#define SEEDBED_SERVICE_CLIENTS_H

#include "nodes/effects.h"
#include "nodes/service/service_wire.h"

typedef struct ServiceClients ServiceClients;

/* @request_max is the size of the longest request. The caller frees the
 * result. */
ServiceClients *service_clients_new(size_t request_max);
void service_clients_free(ServiceClients *clients);
/* From now on, answers say that they come from node @self. */
void service_clients_sign(ServiceClients *clients, NodeId self);

/* Gets the answers to requests from within the node. */
typedef void (*ServiceAnswered)(void *context, const ServiceReply *reply);
/* From now on, they go to @answered, and not into LOCAL effects. */
void service_clients_adopt(ServiceClients *clients, ServiceAnswered answered,
                           void *context);
/* Returns a number that no other stream gets, or 0 if @link is no open stream.
 * A peer that restarts may use the id of a link again. */
uint64_t service_clients_serial(ServiceClients *clients, LinkId link);

/* Call it first in each step. */
void service_clients_begin(ServiceClients *clients);
/* Handles a stream that a client has opened, or that has ended. */
void service_clients_link(ServiceClients *clients, LinkId link, LinkState state,
                          Effects *fx);
/* Adds bytes that came over @link. Then take the requests with
 * service_clients_next(), which returns false after the last complete one. They
 * are valid until the next bytes. A client that sends something else is
 * disconnected. */
void service_clients_feed(ServiceClients *clients, LinkId link, Slice bytes);
bool service_clients_next(ServiceClients *clients, LinkId link, Slice *request,
                          Effects *fx);

/* Returns the link that stands for another protocol of this node. */
static inline LinkId
service_clients_local(Channel channel)
{
    return link_stream(0, channel, 0) & ~LINK_STREAM;
}

/* Sends an answer, unless the client is gone. Its value must be valid until the
 * next step. */
void service_clients_answer(ServiceClients *clients, LinkId link,
                            ServiceReply *reply, Effects *fx);

#endif
