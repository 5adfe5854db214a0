/* SPDX-License-Identifier: Apache-2.0 */
/* Limits the bytes that a leader sends ahead of one follower's answers. A host
 * drops datagrams while 1 MiB waits for a peer, and the follower then refuses
 * all later ones. So the window is what the link holds without a queue, plus a
 * queue that fits.
 *
 * As in BBR, the first part is the rate of acknowledgements times the shortest
 * round trip. One message at a time is timed. */
#ifndef SEEDBED_RAFT_FLOW_H
#define SEEDBED_RAFT_FLOW_H

#include "nodes/node.h"

#define RAFT_FLOW_QUEUE (768u * 1024)

/* All zero is a link about which nothing is known. */
typedef struct RaftFlow {
    uint64_t sent, answered; /* bytes, since the beginning */
    uint64_t held;           /* bytes on the link that wait in no queue */
    SimTime round_trip;      /* without a queue; 0: unknown */
    /* The timed message ends at this value of `sent`; 0: there is none. */
    uint64_t timed;
    uint64_t timed_answered; /* `answered` when it left */
    SimTime timed_at;
} RaftFlow;

static inline bool
raft_flow_has_room(const RaftFlow *flow)
{
    return flow->sent - flow->answered < flow->held + RAFT_FLOW_QUEUE;
}

void raft_flow_send(RaftFlow *flow, uint64_t bytes, SimTime now);
/* All messages up to this value of RaftFlow.sent are acknowledged. */
void raft_flow_answer(RaftFlow *flow, uint64_t sent, SimTime now);
/* The messages under way will get no answer. */
void raft_flow_lose(RaftFlow *flow);

#endif
