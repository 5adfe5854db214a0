/* SPDX-License-Identifier: Apache-2.0 */
/* Reports what happens at the key memory_limit. */
#ifndef SEEDBED_COMMAND_MEMORY_H
#define SEEDBED_COMMAND_MEMORY_H

#include "sim/linux/verdicts/command_state.h"

/* Takes a MAILBOX_PROBE_MEMORY of host @id. */
void command_memory_probe(CommandChecks *self, NodeId id, const Effect *probe);
/* If a process of host @id has just been killed, says so in @message and
 * @report. */
void command_memory_explain(const CommandChecks *self, NodeId id,
                            GString *message, CrashCause *report);
/* Makes the verdict unknown if a host has exceeded its limit without a kill. */
void command_memory_finish(CommandChecks *self);

#endif
