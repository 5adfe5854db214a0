/* SPDX-License-Identifier: Apache-2.0 */
/* Decides how long a client waits for a silent node, how many requests it keeps
 * open, and how long it pauses for a busy node. It does no I/O and reads no
 * clock, so live tools and simulated clients share it. Not installed.
 *
 * As in RFC 6298, a first round trip allows three times as much, and silence
 * doubles the patience. Reads and writes take different times, so the estimate
 * is a recent peak and no mean. A peak needs no rule of Karn: the answer to a
 * repeated datagram can only seem too quick. */
#ifndef SEEDBED_CLIENT_PACE_H
#define SEEDBED_CLIENT_PACE_H

#include "nodes/dice.h"
#include "nodes/node.h"

/* The least pause before a node is asked again, or another one. */
#define CLIENT_PACE_PAUSE (20 * SIM_MS)

/* The values of the setting `retry_policy`; see client_loop.h. */
typedef enum RetryPolicy {
    RETRY_ADAPTIVE,
    RETRY_FIXED,
    RETRY_NONE
} RetryPolicy;
extern const char *const client_pace_policies[];

/* Requests should wait in the client, where the late ones can go last, and not
 * in a connection. So a window limits them until none waits. */
typedef enum PacePhase {
    PACE_FREE,
    PACE_CONNECTED, /* nothing is sent yet */
    PACE_STARTS,    /* the window grows as fast as TCP's */
    PACE_REFUSED,   /* the window is what the node took, and grows slowly */
} PacePhase;

typedef struct ClientPace {
    /* The client reads these two. */
    SimTime patience; /* a node that is silent for so long is left */
    SimTime send_at;  /* the node is busy: nothing is sent before */

    RetryPolicy policy;
    SimTime retry, timeout;
    bool waits;                  /* as in ClientLane; the client may set it */
    SimTime slowest, slowest_at; /* the peak of answers' times; its update */
    SimTime waited, waited_at;   /* the sum of silences; its update */
    NodeId named;                /* the leader of the last refusal, or 0 */
    SimTime busy_until, pause;
    PacePhase phase;
    unsigned window; /* open requests, in eighths */
    unsigned served; /* calls since the last refusal */
} ClientPace;

/* @retry is the first patience, and @timeout the longest. */
void client_pace_init(ClientPace *pace, RetryPolicy policy, SimTime retry,
                      SimTime timeout);

/* A stream has opened, @took after the client asked for it. */
void client_pace_connected(ClientPace *pace, SimTime now, SimTime took);
/* Any answer has come, @took after its request. One of the next three may
 * follow. There, @open counts the requests at the node. */
void client_pace_answered(ClientPace *pace, SimTime now, SimTime took);
/* The answer ends a call, which still counts as open. @repeated: an earlier
 * request of the call had no answer. */
void client_pace_served(ClientPace *pace, SimTime now, unsigned open,
                        bool repeated);
/* The answer names another @leader, or 0 for none. */
void client_pace_redirected(ClientPace *pace, SimTime now, NodeId leader);
/* The node is busy. The refused call counts as @waiting, and not as @open. */
void client_pace_busy(ClientPace *pace, SimTime now, unsigned open,
                      unsigned waiting, Stream *dice);
/* The patience has run out. If the node seems @slow and not dead, the wait
 * counts as the time of an answer. */
void client_pace_silent(ClientPace *pace, SimTime now, bool slow);
/* The client has left its node, for any reason. */
void client_pace_left(ClientPace *pace);

/* Returns how many more requests may be open. */
unsigned client_pace_room(const ClientPace *pace, unsigned open);
/* The same before the client sends. @size is that of the first of @waiting
 * requests. Starts or ends the window. */
unsigned client_pace_admit(ClientPace *pace, unsigned open, unsigned waiting,
                           size_t size);

#endif
