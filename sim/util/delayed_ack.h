/* SPDX-License-Identifier: Apache-2.0 */
/* When an end of a TCP connection acknowledges, within a host and between
 * hosts. If an end has answered quickly, Linux expects more answers (ping-pong
 * mode). It then lets the acknowledgement of one small segment wait for the
 * next answer. The mode ends when such a wait runs out. */
#ifndef SEEDBED_DELAYED_ACK_H
#define SEEDBED_DELAYED_ACK_H

#include "nodes/node.h"

#define DELAYED_ACK_TIME (40 * SIM_MS)

/* All zero is the state of a new connection. */
typedef struct DelayedAck {
    SimTime until; /* DELAYED_ACK_TIME after the latest data has arrived */
    bool ping_pong;
    bool owed; /* that data has no acknowledgement; any packet clears this */
} DelayedAck;

/* Returns true if the acknowledgement still waits at @now. */
static inline bool
delayed_ack_waits(DelayedAck *ack, SimTime now)
{
    if (ack->owed && now >= ack->until) {
        ack->owed = ack->ping_pong = false;
    }
    return ack->owed;
}

/* Data has arrived. Sets `owed` unless the end acknowledges at once. */
static inline void
delayed_ack_receive(DelayedAck *ack, SimTime now, bool is_small)
{
    ack->owed = !delayed_ack_waits(ack, now) && ack->ping_pong && is_small;
    ack->until = now + DELAYED_ACK_TIME;
}

/* The end sends data, which carries the acknowledgement. */
static inline void
delayed_ack_answer(DelayedAck *ack, SimTime now)
{
    (void)delayed_ack_waits(ack, now);
    ack->ping_pong |= now < ack->until;
    ack->owed = false;
}

#endif
