/* SPDX-License-Identifier: Apache-2.0 */
/* A ClientLoop whose program begins each call itself, as scripts do. A new call
 * is held until the program gives it a request. Its time runs meanwhile.
 *
 * Call client_loop_step() after these functions, in the same step of the node.
 * This header is not installed. */
#ifndef SEEDBED_CLIENT_LOOP_DEMAND_H
#define SEEDBED_CLIENT_LOOP_DEMAND_H

#include "nodes/client_loop.h"

/* As the name of a process: the call is not in the history. */
#define CLIENT_LOOP_UNSTATED UINT64_MAX

/* Runs once for each call, when that has ended. It must not call the loop. */
typedef void ClientEnded(void *client, void *owner, ClientOutcome outcome);

/* @loop must be a new open loop. It never calls ClientProtocol.next() then. */
void client_loop_on_demand(ClientLoop *loop, ClientEnded *ended);
/* Begins @call, sets its id, and states it as an operation of the process
 * @name, which must be idle. The call ends at @deadline at the latest. */
void client_loop_begin(ClientLoop *loop, ClientCall *call, uint64_t name,
                       SimTime deadline, void *owner, Effects *fx);
/* Sends the held call @call->id, with `request`, `repeat` and `exact`. */
void client_loop_send(ClientLoop *loop, const ClientCall *call);
/* For answer(): returns the owner of call @id, or NULL if its request is not at
 * this node. */
void *client_loop_answered(ClientLoop *loop, uint64_t id);
/* The node has refused call @id, which has such an owner. If no earlier node
 * may have carried it out, holds it again and returns true. */
bool client_loop_hold(ClientLoop *loop, uint64_t id);

#endif
