/* SPDX-License-Identifier: Apache-2.0 */
/* Says in plain words why a task or an attempt has ended. */
#ifndef SEEDBED_TASK_END_TEXT_H
#define SEEDBED_TASK_END_TEXT_H

#include "nodes/scheduler/task_wire.h"

/* Appends the cause of @event, such as "node 2 restarted". */
void ending_cause(GString *out, const TaskEvent *event);

#endif
