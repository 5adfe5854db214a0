/* SPDX-License-Identifier: Apache-2.0 */
/* Appends what the cluster knows about a task to a text. */
#ifndef SEEDBED_TASK_TEXT_H
#define SEEDBED_TASK_TEXT_H

#include "nodes/scheduler/task_wire.h"

#define DOSSIER_HEADING                                                        \
    "     ID  STATE        NODE  ATTEMPTS   AGE  NAME                      "   \
    "DETAIL\n"

/* Appends a line of the table. @now is the wall time. */
void dossier_row(GString *out, const Task *task, SimTime now);
/* Appends all details as lines, or as the members of an object of JSON. */
void dossier_details(GString *out, const Task *task, bool json);
/* Appends why @task waits or has not completed, if there is a reason. */
void dossier_reason(GString *out, const Task *task);
/* Appends how an attempt has ended, such as "timeout, exit code 143". */
void dossier_cause(GString *out, TaskCause cause, int exit);

#endif
