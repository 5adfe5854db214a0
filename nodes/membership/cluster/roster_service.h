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

/* The steady times at which this node, as leader, has first and last found a
 * member suspected; 0: never. */
typedef struct RosterSuspicion {
    SimTime since, last;
} RosterSuspicion;

typedef struct RosterState {
    Roster *roster;
    /* Members whose heartbeats this node has applied. The program clears the
     * set. It is not replicated. */
    NodeSet heard;
    RosterSuspicion *suspicions; /* by node; not replicated */
    ServiceMessageCache packed;  /* the members, for the digest */
} RosterState;

/* Its state is a RosterState. */
extern const Service roster_service;

/* Returns the roster, for the step of any service on the same log. */
const Roster *roster_service_state(const ServiceLead *lead);
/* For SchedulerContext.member. */
bool roster_service_member(ServiceLead *lead, size_t place,
                           SchedulerMember *out);

#endif
