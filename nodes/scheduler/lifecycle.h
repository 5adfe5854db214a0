/* SPDX-License-Identifier: Apache-2.0 */
/* The effect of each command on the board. A command changes the state of at
 * most one task, and has at most one event. README.md shows the states. */
#ifndef SEEDBED_LIFECYCLE_H
#define SEEDBED_LIFECYCLE_H

#include "nodes/scheduler/board.h"
#include "nodes/service/service.h"

/* Carries out @request, which is the unpacked request of @command. Its verb is
 * TASK_SUBMIT or a later one. */
void lifecycle_apply(Board *board, const TaskRequest *request,
                     const ServiceCommand *command, ServiceReply *reply);
/* The wall time is set back to @to. Lets the crons go on from there. */
void lifecycle_submit_rewind(Board *board, SimTime to);

#endif
