/* SPDX-License-Identifier: Apache-2.0 */
/* Judges the assertions and the test templates of programs that were written
 * for Antithesis. */
#ifndef SEEDBED_COMMAND_PROPERTIES_H
#define SEEDBED_COMMAND_PROPERTIES_H

#include "sim/linux/verdicts/command_state.h"

/* Takes COMMANDS_PROBE_PROPERTY. */
void command_properties_assert(CommandChecks *self, NodeId id,
                               const Effect *probe);
/* Takes MAILBOX_PROBE_TEMPLATE. */
void command_properties_template(CommandChecks *self, NodeId id,
                                 const Effect *probe);
/* Only at the end of a run that was neither violated nor cut. */
void command_properties_judge_end(CommandChecks *self);

#endif
