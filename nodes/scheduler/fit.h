/* SPDX-License-Identifier: Apache-2.0 */
/* Whether a task fits a node, and how well. */
#ifndef SEEDBED_FIT_H
#define SEEDBED_FIT_H

#include "nodes/scheduler/task_wire.h"

/* Adds the needs of @spec to @used, or takes them away. */
void fit_take(TaskResources *used, const TaskSpec *spec);
void fit_release(TaskResources *used, const TaskSpec *spec);
/* Returns what is left of @worker's capacity. */
TaskResources fit_free(const TaskWorker *worker, const TaskResources *used);
/* Returns true if @room is enough for @spec. */
bool fit_into(const TaskSpec *spec, const TaskResources *room);
/* Returns true if the tags of @worker meet the constraints of @spec. */
bool fit_allows(const TaskSpec *spec, const TaskWorker *worker);
/* Returns the score of seedbed-cluster(1), in thousandths of a point. */
int64_t fit_score(const Task *task, const TaskWorker *worker,
                  const TaskResources *used, TaskPolicy policy);
/* Returns the sum of the shares of each need that @room lacks, in millionths.
 */
int64_t fit_lack(const TaskSpec *spec, const TaskResources *room);

#endif
