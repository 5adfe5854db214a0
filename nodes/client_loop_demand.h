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

#define CLIENT_LOOP_LANES 8u

/* Lets several loops share a channel. Such a loop opens a stream only if it
 * has calls, and waits longer for a node if answers are slow. */
typedef struct ClientLane {
    /* 0: the loop is alone. Loops that may ask the same node need different
     * numbers, below CLIENT_LOOP_LANES. */
    unsigned number;
    NodeId node;   /* the only one to ask; 0: any */
    TimerId timer; /* in place of CLIENT_LOOP_TIMER */
    bool waits;    /* a node keeps calls for long, so no window limits them */
} ClientLane;

/* @loop must be a new open loop. It never calls ClientProtocol.next() then. */
void client_loop_on_demand(ClientLoop *loop, ClientEnded *ended,
                           ClientLane lane);
/* Begins @call, sets its id, and states it as an operation of the process
 * @name, which must be idle. The call ends at @deadline at the latest. */
void client_loop_begin(ClientLoop *loop, ClientCall *call, uint64_t name,
                       SimTime deadline, void *owner, Effects *fx);
/* Sends the held call @call->id, with `request`, `repeat` and `exact`. */
void client_loop_send(ClientLoop *loop, const ClientCall *call);
/* The same for a call that a node may keep until @until. If the call is to be
 * repeated, this replaces its request. If it is at a node, nothing happens. */
void client_loop_send_waiting(ClientLoop *loop, const ClientCall *call,
                              SimTime until);
/* The next two also work in a loop that begins calls by itself. On a stream,
 * such a loop holds a call if next() leaves its request empty. */
/* Returns true if call @id has begun and not ended. */
bool client_loop_is_under_way(const ClientLoop *loop, uint64_t id);
/* As client_loop_send(), for any call that is under way. An earlier request of
 * the call must only have prepared this one, such as by opening a session. */
void client_loop_continue(ClientLoop *loop, const ClientCall *call);
/* For answer(): goes to @node as soon as all requests are answered. */
void client_loop_prefer(ClientLoop *loop, NodeId node);
/* For answer(): returns the owner of call @id, or NULL if its request is not at
 * this node. */
void *client_loop_answered(ClientLoop *loop, uint64_t id);
/* The node has refused call @id, which has such an owner. If no earlier node
 * may have carried it out, holds it again and returns true. */
bool client_loop_hold(ClientLoop *loop, uint64_t id);

#endif
