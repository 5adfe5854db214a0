/* SPDX-License-Identifier: Apache-2.0 */
/* The roster is the replicated list of a cluster's members. This file has the
 * effect of each command on it; README.md shows the states. The step of another
 * service gets the roster with roster_service_state(). */
#ifndef SEEDBED_ROSTER_H
#define SEEDBED_ROSTER_H

#include "nodes/membership/cluster/roster_wire.h"
#include "nodes/service/service_lead.h"

/* Returns an empty roster. Free it with service_message_free(). */
Roster *roster_new(void);
/* Carries out @request, which is the unpacked request of @command. */
void roster_apply(Roster *roster, const RosterRequest *request,
                  const ServiceCommand *command, ServiceReply *reply);

/* Returns the entry of @node, or NULL. */
RosterMember *roster_find(const Roster *roster, NodeId node);
/* Returns the steady time at which @member goes offline or its request expires,
 * or SIM_NEVER. */
SimTime roster_deadline(const Roster *roster, const RosterMember *member);
/* Returns true if new work may be placed on @member. */
bool roster_takes_work(const RosterMember *member);

#endif
