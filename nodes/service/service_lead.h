/* SPDX-License-Identifier: Apache-2.0 */
/* What a service can do in Service.lead(), the step that only the leader runs.
 * PROVISIONAL, like service.h.
 *
 * The step first runs when a new leader has applied all entries of earlier
 * terms. It runs again at the time that it has returned, and when more entries
 * of any service were applied, so it should be cheap. It does not run while one
 * of its commands waits to be applied, nor while the leader stops or hands
 * over.
 *
 * So the step needs no memory: it compares the state with the time and proposes
 * what is due. If the leader fails first, the next one finds the same. */
#ifndef SEEDBED_SERVICE_LEAD_H
#define SEEDBED_SERVICE_LEAD_H

#include "nodes/service/service.h"

/* Valid until lead() returns. Pass the same pointer to the functions below. */
struct ServiceLead {
    NodeId self;
    uint64_t term;
    /* THE TIME OF COMMANDS (service.h) as of now. It jumps if the clocks do.
     * The commands of this step get this time or a later one. */
    SimTime time;
    /* The time of the first step in this term. Clients may have had no leader
     * before, so count their silence from here at the earliest. */
    SimTime since;
    SimTime steady;      /* with Service.steady: that of this step's commands */
    const void *context; /* from the node program, or NULL */
};

/* Proposes a command for this service; a step may propose many. @request is
 * copied, and has at most Service.request_max bytes. Nobody gets the answer.
 * decode() does not see the request: refuse it there if clients must not send
 * it.
 *
 * Commands of clients may be applied before it, so apply() has to check again
 * that it is due. */
void service_lead_propose(ServiceLead *lead, Slice request);

typedef enum ServiceRole {
    SERVICE_ABSENT,  /* no member of Raft */
    SERVICE_LEARNER, /* gets the log, but counts in no quorum */
    SERVICE_VOTER,   /* is a learner until it has caught up */
} ServiceRole;

/* Returns the committed role of @node. */
ServiceRole service_lead_role(const ServiceLead *lead, NodeId node);

/* Returns true if @node is the leader, or has answered it within the shortest
 * "election_timeout". A new leader at first assumes that all members answer. */
bool service_lead_hears(const ServiceLead *lead, NodeId node);

/* Returns for how long @node has lacked a committed entry, in steady time. It
 * counts from an earlier call in this term, so call it in each step. */
SimTime service_lead_lag(ServiceLead *lead, NodeId node);

/* Moves @node towards @role among Raft's members. Returns
 *
 * - SERVICE_OK if it has this role, and that is committed;
 * - SERVICE_BUSY if not yet: the step runs again soon, and has to repeat the
 *   call. That proposes no change twice;
 * - SERVICE_MISMATCH if there is no such node, if the last voter would leave,
 *   if a voter would become a learner, or if witnesses alone would be a
 *   majority of the voters.
 *
 * All new members that one step asks for become learners with one entry.
 * A voter is removed only when most other voters answer and have all entries
 * that were applied at the first call. The promotion of a learner that stops
 * answering is put off, so that other changes can go on. */
ServiceStatus service_lead_member(ServiceLead *lead, NodeId node,
                                  ServiceRole role);

/* Returns the state of another service of this node, or NULL if it has none
 * with @number. */
const void *service_lead_state(const ServiceLead *lead, ServiceNumber number);

#endif
