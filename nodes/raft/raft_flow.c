/* SPDX-License-Identifier: Apache-2.0 */
#include "nodes/raft/raft_flow.h"

#include <glib.h>

void
raft_flow_send(RaftFlow *flow, uint64_t bytes, SimTime now)
{
    flow->sent += bytes;
    if (flow->timed == 0) {
        flow->timed = flow->sent;
        flow->timed_answered = flow->answered;
        flow->timed_at = now;
    }
}

void
raft_flow_answer(RaftFlow *flow, uint64_t sent, SimTime now)
{
    SimTime took = MAX(now - flow->timed_at, 1);

    g_assert(sent >= flow->answered && sent <= flow->sent);
    flow->answered = sent;
    if (flow->timed == 0 || sent < flow->timed) {
        return;
    }
    /* With so little ahead of it, a message shows that the link got longer. */
    if (flow->round_trip == 0 || took < flow->round_trip ||
        flow->timed - flow->timed_answered <= DATAGRAM_MAX) {
        flow->round_trip = took;
    }
    flow->held = (uint64_t)((unsigned __int128)(sent - flow->timed_answered) *
                            flow->round_trip / took);
    flow->timed = 0;
}

void
raft_flow_lose(RaftFlow *flow)
{
    *flow = (RaftFlow){.round_trip = flow->round_trip};
}
