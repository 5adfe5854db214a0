/* SPDX-License-Identifier: Apache-2.0 */
/* Sends one request at a time, and repeats it until a leader answers. Unlike a
 * ClientLoop, it uses several channels, and can aim at a node. */
#ifndef SEEDBED_STEPS_REQUEST_H
#define SEEDBED_STEPS_REQUEST_H

#include "nodes/client_pace.h"
#include "nodes/effects.h"
#include "nodes/frame.h"
#include "nodes/leader_search.h"
#include "nodes/node_set.h"
#include "nodes/service/service_wire.h"

#define CALLER_TIMER ((TimerId)0)

/* It is zero at first, but for the first two members. */
typedef struct Caller {
    LeaderSearch search;
    SimTime timeout; /* the longest wait for one node */
    NodeSet away;    /* these are not asked */
    uint64_t id;     /* of the last request */
    Bytes *request;  /* NULL: it is answered */
    Channel channel;
    bool aimed;
    ClientPace pace;
    SimTime asked_at; /* for a stream or an answer */
    LinkId link;      /* or 0 */
    uint32_t link_count;
    Frame frame;
} Caller;

/* Sends @message, whose id must be `id`. If @aim is not 0, only that node is
 * asked, and SERVICE_NOT_LEADER is an answer. */
void caller_ask(Caller *caller, Channel channel, const void *message,
                NodeId aim, SimTime now, Effects *fx);
/* Handles any input. Returns true if it has stored the answer in @reply. Then
 * drop its value with slice_drop(). */
bool caller_step(Caller *caller, const Input *input, ServiceReply *reply,
                 Effects *fx);
void caller_clear(Caller *caller);

#endif
