/* SPDX-License-Identifier: Apache-2.0 */
/* The state of a ClientLoop and of its processes. This header is not
 * installed. */
#ifndef SEEDBED_CLIENT_LOOP_PRIVATE_H
#define SEEDBED_CLIENT_LOOP_PRIVATE_H

#include <glib.h>

#include "nodes/client_loop_demand.h"

typedef enum ProcessState {
    PROCESS_IDLE,
    PROCESS_HELD,    /* its call has no request yet */
    PROCESS_WAITING, /* its request is to be sent */
    PROCESS_SENT,    /* and not answered yet */
} ProcessState;

typedef struct Process {
    ProcessState state;
    bool repeat, exact; /* as in ClientCall */
    bool doubtful;      /* an earlier node may have carried it out */
    bool queued;        /* its number is in ClientLoop.waiting */
    unsigned operation;
    unsigned place;      /* in ClientLoop.order */
    SimTime wake;        /* when something is due: idle: the next operation */
    SimTime rested;      /* idle in a closed loop: the end of its pause */
    SimTime deadline;    /* of the operation */
    SimTime sent_at;     /* or the later time before which no answer is due */
    SimTime waits_until; /* see client_loop_send_waiting() */
    uint64_t id;
    Slice request; /* kept */
    uint64_t name; /* in the history, or CLIENT_LOOP_UNSTATED */
    void *owner;   /* of a call on demand */
} Process;

struct ClientLoop {
    const ClientProtocol *protocol;
    void *client;
    ClientEnded *ended; /* NULL: the loop begins calls by itself */
    NodeId self;
    unsigned node_count;
    /* Settings. */
    uint64_t clients; /* in the run */
    uint64_t timeout, start, stop, retry;
    uint64_t interval; /* open loop: mean time between two operations; 0: closed
                        * loop */
    uint64_t think, outstanding; /* closed loop */

    GArray *processes; /* Process */
    GArray *order;     /* their numbers, as a heap by Process.wake */
    GArray *idle;      /* open loop: the numbers of idle ones */
    GArray *waiting;   /* the numbers of those that wait, and of some others */
    GArray *parts;     /* Slice: the requests that are sent together */
    unsigned sent;     /* requests that are not answered yet */
    uint64_t calls;
    SimTime now, next_arrival;
    SimTime due; /* no call begins before */
    Stream dice; /* of this input */
    SimTime wake_at;
    ClientLane lane;
    SimTime slowest;    /* about the longest time that recent answers took */
    SimTime slowest_at; /* when that was last updated */
    /* The connection. */
    NodeId node;
    uint32_t number; /* of the stream */
    bool opening, connected;
    bool leaving; /* send nothing more, and go to leave_for when all is
                   * answered; 0: to any other node */
    bool broken;  /* leave at once */
    NodeId leave_for;
    SimTime connect_at;
    SimTime opened_at; /* when the loop asked for the stream */
    SimTime send_at;   /* the node is busy: nothing is sent before */
    SimTime patience;  /* a node that is silent for so long is left */
};

static inline Process *
process_at(const ClientLoop *loop, unsigned number)
{
    return &g_array_index(loop->processes, Process, number);
}

#endif
