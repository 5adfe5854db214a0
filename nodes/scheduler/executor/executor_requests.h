/* SPDX-License-Identifier: Apache-2.0 */
/* Takes the requests of an executor to the leader's scheduler. They may be
 * lost, and get no answer. The executor repeats each of them until its own copy
 * of the board shows the effect. */
#ifndef SEEDBED_EXECUTOR_REQUESTS_H
#define SEEDBED_EXECUTOR_REQUESTS_H

#include "nodes/effects.h"
#include "nodes/scheduler/task_wire.h"

/* A request that is repeated. It is zero before the first time. */
typedef struct CourierErrand {
    SimTime again; /* monotonic clock */
    SimTime pause;
    NodeId leader; /* that got it last */
} CourierErrand;

typedef struct Courier {
    NodeId self;
    /* The executor sets these in each step. */
    Effects *fx;
    SimTime now;
    NodeId leader; /* or 0 */
    const TaskHead
        *everyone; /* if not NULL, all its workers get each request */
    SimTime wake;  /* when the next step is needed */
    /* Private. */
    GQueue own;       /* Bytes: requests for the scheduler of this node */
    unsigned waiting; /* requests that this scheduler has not answered */
} Courier;

void courier_clear(Courier *courier);

/* Returns true if @time has come. Otherwise asks for a step at that time. */
bool courier_reached(Courier *courier, SimTime time);
/* Sends @request, unless the last one of @errand may still be under way. */
void courier_send(Courier *courier, CourierErrand *errand, TaskRequest request);
/* Takes a datagram of another executor, or an answer of the scheduler. */
void courier_receive(Courier *courier, const Input *input);
/* Call it last in each step. */
void courier_flush(Courier *courier, const Input *input);

#endif
