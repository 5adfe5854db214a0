/* SPDX-License-Identifier: Apache-2.0 */
/* Says who waits in vain for whom, and what the health check has printed. */
#ifndef SEEDBED_COMMAND_WAITS_H
#define SEEDBED_COMMAND_WAITS_H

#include "sim/linux/verdicts/command_state.h"

/* Takes a MAILBOX_PROBE_HEALTH of node @id. May end the run as unknown. */
void command_waits_on_health(CommandChecks *self, NodeId id,
                             const Effect *probe);
/* Makes the verdict unknown if a group or the plan still waits. */
void command_waits_judge(CommandChecks *self);
/* Names the optional nodes that have failed to start. If no other node works,
 * the verdict is unknown. */
void command_waits_name_failed(CommandChecks *self);
/* Returns true if an exit of host @id now is no sign that it cannot start: it
 * has worked before, and may give up until a fault is over. */
bool command_waits_excuses(const CommandChecks *self, NodeId id);
/* Reports that node @id has broken expect.back_within. */
void command_waits_not_back(Checks *checks, NodeId id);
/* Appends to @why that host @id has not reached @stage, and the reason. Makes
 * that the reason for an unknown verdict. */
void command_waits_doubt(CommandChecks *self, GString *why, NodeId id,
                         ScenarioStage stage);
/* Reports a hook that has failed, and a sysctl that was not set. */
void command_waits_on_service(CommandChecks *self, NodeId id,
                              const Effect *probe);

#endif
