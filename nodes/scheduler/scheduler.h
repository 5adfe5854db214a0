/* SPDX-License-Identifier: Apache-2.0 */
/* The scheduler as a replicated service. Its state is a Board. */
#ifndef SEEDBED_SCHEDULER_H
#define SEEDBED_SCHEDULER_H

#include "nodes/config.h"
#include "nodes/scheduler/task_wire.h"
#include "nodes/service/service_lead.h"

#define SCHEDULER_KEYS 9u

/* A node that is a member, or was one. */
typedef struct SchedulerMember {
    NodeId node;
    TaskMode mode;
    const char *tags; /* valid during the leader's step */
    uint64_t cpus, memory, gpus, slots;
    bool cordoned; /* Worker.cordoned */
} SchedulerMember;

/* The service needs this as ServiceLead.context. */
typedef struct SchedulerContext {
    const TaskRules *rules;
    /* Stores the member at @place, from 0. Returns false if there are fewer. */
    bool (*member)(ServiceLead *lead, size_t place, SchedulerMember *member);
} SchedulerContext;

extern const Service scheduler_service;

/* Sets @rules to the defaults. Fills @keys, which has SCHEDULER_KEYS elements,
 * with the table for config_parse(). */
void scheduler_keys(TaskRules *rules, ConfigKey *keys);
/* Service.lead() of the service. */
SimTime scheduler_lead(const void *state, ServiceLead *lead);
/* For the steps of other services. Returns true if @node has an attempt that
 * has not ended. */
bool scheduler_lead_uses(const ServiceLead *lead, NodeId node);

#endif
