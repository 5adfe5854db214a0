/* SPDX-License-Identifier: Apache-2.0 */
/* The client program cluster-jobs. It submits the jobs of its input in order,
 * each at its time.
 *
 * It states PROBE_JOB_TRACE at its start. For each job it states
 * PROBE_JOB with JOB_DUE, and later with one of the other fates. */
#ifndef SEEDBED_JOB_CLIENT_H
#define SEEDBED_JOB_CLIENT_H

#include "nodes/node.h"
#include "nodes/scheduler/task_wire.h"

typedef enum JobFate {
    JOB_DUE,
    JOB_SUBMITTED,
    JOB_TOO_LARGE, /* for each node that runs tasks */
    JOB_UNSURE,    /* its session ended before an answer came */
    JOB_FATES
} JobFate;

extern const NodeProgram job_client_program;

/* Returns false unless this program has made @spec. Stores the id of the
 * @client, and the @index of the job in JobTrace.jobs. */
bool job_client_identify(const TaskSpec *spec, uint64_t *client,
                         uint64_t *index);
/* Divides the needs of @spec evenly among the fewest workers of @head that can
 * hold them when they are idle, and rounds up. Returns false if there are none.
 */
bool job_client_spread(TaskSpec *spec, const TaskHead *head);

#endif
