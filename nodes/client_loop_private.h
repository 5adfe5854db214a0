/* SPDX-License-Identifier: Apache-2.0 */
/* The state of a ClientLoop and of its processes. This header is not
 * installed. */
#ifndef SEEDBED_CLIENT_LOOP_PRIVATE_H
#define SEEDBED_CLIENT_LOOP_PRIVATE_H

#include <glib.h>

#include "nodes/client_loop_demand.h"
#include "nodes/client_pace.h"
#include "nodes/leader_search.h"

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
    SimTime stale_at;    /* a quarter of its time is over */
    SimTime sent_at;     /* or the later time before which no answer is due */
    SimTime waits_until; /* see client_loop_send_waiting() */
    uint64_t id;
    uint64_t index; /* of the last answer, for client_loop_end_at() */
    Slice request;  /* kept */
    uint64_t name;  /* in the history, or CLIENT_LOOP_UNSTATED */
    void *owner;    /* of a call on demand */
} Process;

struct ClientLoop {
    const ClientProtocol *protocol;
    void *client;
    ClientEnded *ended; /* NULL: the loop begins calls by itself */
    NodeId self;
    /* Settings. */
    uint64_t clients; /* in the run */
    uint64_t timeout, start, stop;
    uint64_t interval; /* open loop: mean time between two operations; 0: closed
                        * loop */
    uint64_t think, outstanding; /* closed loop */
    bool insists;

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
    ClientPace pace;
    /* The connection. */
    LeaderSearch search;
    uint32_t number; /* of the stream */
    bool opening, connected;
    bool leaving; /* send nothing more, and go to leave_for when all is
                   * answered; 0: to any other node */
    bool broken;  /* leave at once */
    NodeId leave_for;
    SimTime connect_at;
    SimTime opened_at; /* when the loop asked for the stream */
    SimTime asked_at;  /* the first request since the node's last message, or
                        * SIM_NEVER */
    SimTime served_at, served_sent_at; /* of the last served call */
    SimTime sorted_at;                 /* of `waiting` */
};

static inline Process *
process_at(const ClientLoop *loop, unsigned number)
{
    return &g_array_index(loop->processes, Process, number);
}

/* ClientLoop.order is a heap, with the process that is due first at the top. */
static inline Process *
process_in(const ClientLoop *loop, unsigned place)
{
    return process_at(loop, g_array_index(loop->order, unsigned, place));
}

static inline void
put(ClientLoop *loop, unsigned place, unsigned number)
{
    g_array_index(loop->order, unsigned, place) = number;
    process_at(loop, number)->place = place;
}

/* Moves the process to its place in the heap: no child is due earlier than its
 * parent. */
static inline void
set_wake(ClientLoop *loop, unsigned number, SimTime at)
{
    unsigned count = loop->processes->len;
    unsigned place = process_at(loop, number)->place;

    process_at(loop, number)->wake = at;
    while (place > 0 && at < process_in(loop, (place - 1) / 2)->wake) {
        put(loop, place, g_array_index(loop->order, unsigned, (place - 1) / 2));
        place = (place - 1) / 2;
    }
    for (;;) {
        unsigned child = 2 * place + 1;

        if (child + 1 < count &&
            process_in(loop, child + 1)->wake < process_in(loop, child)->wake) {
            child++;
        }
        if (child >= count || process_in(loop, child)->wake >= at) {
            break;
        }
        put(loop, place, g_array_index(loop->order, unsigned, child));
        place = child;
    }
    put(loop, place, number);
}

static inline unsigned
add_process(ClientLoop *loop)
{
    unsigned number = loop->processes->len;
    Process process = {.place = number, .wake = SIM_NEVER};

    g_array_append_val(loop->processes, process);
    g_array_append_val(loop->order, number);
    return number;
}

#endif
