/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the last lines of each host, so that a failure can show them. */
#ifndef SEEDBED_COMMAND_LAST_WORDS_H
#define SEEDBED_COMMAND_LAST_WORDS_H

#include "sim/linux/verdicts/command_state.h"

void command_last_words_keep(CommandHost *host, Slice line);
/* Returns the latest line of @host, which must have one. It is borrowed. */
const char *command_last_words_latest(const CommandHost *host);
/* Returns lines for the summary, with hints. The caller owns them. */
char *command_last_words_of(const CommandChecks *self, NodeId id);
/* Makes the summary show the lines of host @id, unless it shows others. */
void command_last_words_note(CommandChecks *self, NodeId id);
/* Returns the result of command_refusals_cause() for the last lines and
 * @message. */
char *command_last_words_cause(const CommandChecks *self, NodeId id,
                               uint64_t process, const char *message);

#endif
