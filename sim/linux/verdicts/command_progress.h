/* SPDX-License-Identifier: Apache-2.0 */
/* Judges at the end of a run whether the nodes have come up and the clients
 * have finished. */
#ifndef SEEDBED_COMMAND_PROGRESS_H
#define SEEDBED_COMMAND_PROGRESS_H

#include "sim/linux/verdicts/command_state.h"

/* Names the first node that cannot start. If the run was violated or cut, only
 * its last lines are shown, because that node is a likely cause. */
void command_progress_judge_starts(CommandChecks *self);
/* Only for a run that was neither violated nor cut. */
void command_progress_judge_end(CommandChecks *self);
/* Returns the host that a run which has not passed is about, or 0. @check and
 * @node are those of its first violation; @check is NULL if it has none. Sets
 * *@hangs if its command has begun, and has neither ended nor failed. */
NodeId command_progress_suspect(const Checks *checks, const char *check,
                                NodeId node, bool *hangs);

#endif
