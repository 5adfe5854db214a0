/* SPDX-License-Identifier: Apache-2.0 */
/* The roster as a replicated service. */
#ifndef SEEDBED_ROSTER_SERVICE_H
#define SEEDBED_ROSTER_SERVICE_H

#include "nodes/membership/cluster/roster.h"
#include "nodes/membership/cluster/roster_settings.h"
#include "nodes/membership/swim/swim.h"
#include "nodes/node_set.h"

/* The service needs this as ServiceLead.context. */
typedef struct RosterContext {
    RosterSettings settings;
    Swim *swim;
} RosterContext;

typedef struct RosterState {
    Roster *roster;
    /* Members whose heartbeats this node has applied. The program clears the
     * set. It is not replicated. */
    NodeSet heard;
    /* By node: the steady time since which this node, as leader, has found it
     * suspected; 0: it is not. It is not replicated. */
    SimTime *suspected_since;
} RosterState;

/* Its state is a RosterState. */
extern const Service roster_service;

/* Returns the roster, for the step of any service on the same log. */
const Roster *roster_service_state(const ServiceLead *lead);
/* For SchedulerContext.member. */
bool roster_service_member(ServiceLead *lead, size_t place,
                           SchedulerMember *out);

#endif
