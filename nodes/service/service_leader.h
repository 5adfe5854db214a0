/* SPDX-License-Identifier: Apache-2.0 */
/* Runs Service.lead() of each service when it is due (service_lead.h). */
#ifndef SEEDBED_SERVICE_LEADER_H
#define SEEDBED_SERVICE_LEADER_H

#include "nodes/raft/raft.h"
#include "nodes/service/service_group.h"

typedef struct ServiceLeader ServiceLeader;

/* @group and @raft must outlive the result, which the caller frees with
 * g_free(). */
ServiceLeader *service_leader_new(ServiceGroup *group, Raft *raft,
                                  const void *const *contexts);
/* Returns true if @input is the timer of @leader. Raft must not get it. */
bool service_leader_handle(ServiceLeader *leader, const Input *input);
/* Call it in each step, just before raft_end(). */
void service_leader_flush(ServiceLeader *leader, Effects *fx);
/* Returns true if Raft takes proposals, all entries of earlier terms are
 * applied, and the time is not about to be set back. */
bool service_leader_may_propose(const ServiceGroup *group, const Raft *raft);
/* Lets all steps run again, although no command was applied. */
void service_leader_wake(ServiceLeader *leader);

#endif
