/* SPDX-License-Identifier: Apache-2.0 */
/* Measures the time from the loss of a leader to the first successful operation
 * under the next one. Leaders that serve nobody don't end that time.
 *
 * A leader that goes down or is paused is lost at that moment. A leader that is
 * cut off keeps running, and gives up or is replaced only later. It counts as
 * lost at the first fault after its last successful operation began or, without
 * such a fault, when clients began to wait in vain. A lease lets it answer
 * reads while it is cut off, so operations count only while its messages reach
 * a majority.
 *
 * The takeover is the part of that time until the next leader was elected. It
 * does not depend on when clients ask. So a leader that no fault has hit counts
 * as lost when it gives up or is replaced. A leader that no client asked ends a
 * takeover, too.
 *
 * Clients are idle while no operation is open, except in a pause of up to
 * OUTAGE_PAUSE after a failure. The time in which a successor leads and clients
 * are idle is left out. */
#ifndef SEEDBED_FAILOVER_TIME_H
#define SEEDBED_FAILOVER_TIME_H

#include <stdbool.h>

#include "nodes/node.h"
#include "nodes/node_set.h"

/* The most recent faults that are remembered. */
#define FAILOVER_TIME_FAULTS 16u

/* Initialise it with {0}. */
typedef struct FailoverTime {
    uint64_t count;
    SimTime longest, total;
    SimTime open;     /* the last one, if it had not ended when the run did */
    SimTime takeover; /* the longest one */
    SimTime takeover_open; /* the last one, if no node leads at the end */
    /* private */
    unsigned operations;   /* the open ones */
    SimTime quiet_since;   /* when the last one ended */
    bool failed;           /* the last one that ended was not served */
    SimTime waiting_since; /* when the wait for a success began */
    SimTime idle;          /* in the failover that is being measured */
    SimTime idle_to;       /* `idle` covers the time up to this one */
    SimTime unasked; /* its longest takeover by a leader that nobody asked */
    NodeId leader;   /* the node that was elected last */
    SimTime elected_at;
    bool served;          /* an operation has succeeded since the last loss */
    SimTime served_began; /* when the last served operation began */
    NodeId lost;          /* the leader whose loss is being measured, or 0 */
    SimTime lost_at;
    SimTime takeover_from;
    bool vacant;                          /* `leader` no longer leads */
    bool replaced;                        /* there was an election since then */
    SimTime faults[FAILOVER_TIME_FAULTS]; /* a ring of their beginnings */
    uint64_t fault_count;
    SimTime idle_fault; /* the last fault that began while clients were idle */
    /* The nodes to which `leader` has sent, those of them whose last message
     * a partition has lost, and when it last sent one that was not cut. */
    NodeSet peers, cut;
    SimTime passed_at[NODE_SET_MAX + 1];
} FailoverTime;

/* Node @from sends to node @to. With @cut, a partition loses the message. */
static inline void
failover_time_send(FailoverTime *time, SimTime at, NodeId from, NodeId to,
                   bool cut)
{
    if (from != time->leader || to == from || to == 0 || to > NODE_SET_MAX) {
        return;
    }
    node_set_add(&time->peers, to);
    if (cut) {
        node_set_add(&time->cut, to);
    } else {
        node_set_remove(&time->cut, to);
        time->passed_at[to] = at;
    }
}

void failover_time_fault(FailoverTime *time, SimTime at);
void failover_time_elected(FailoverTime *time, SimTime at, NodeId node);
/* @node no longer leads, but keeps running. */
void failover_time_gives_up(FailoverTime *time, SimTime at, NodeId node);
/* The leader @node goes down or is paused. */
void failover_time_stops(FailoverTime *time, SimTime at, NodeId node);
/* The leader @node continues after a pause. Unless it has been replaced, it was
 * not lost. */
void failover_time_resumes(FailoverTime *time, NodeId node);
/* An operation begins or ends, with any outcome. */
void failover_time_invoke(FailoverTime *time, SimTime at);
void failover_time_end(FailoverTime *time, SimTime at, bool served);
/* An operation succeeds at @at, with an answer from the node @from (0: not
 * known). */
void failover_time_success(FailoverTime *time, SimTime began, SimTime at,
                           NodeId from);
/* Clients waited in vain until @at, and the run is over at @end. A failover or
 * a takeover that has not ended counts with its time so far. */
void failover_time_close(FailoverTime *time, SimTime at, SimTime end);

#endif
