/* SPDX-License-Identifier: Apache-2.0 */
/* Turns the history that a client prints (sim/history/history.h) into the
 * probes of nodes/client.h. Times in its lines are ignored: an operation begins
 * and ends when its lines are printed. */
#ifndef SEEDBED_COMMAND_HISTORY_H
#define SEEDBED_COMMAND_HISTORY_H

#include "nodes/effects.h"
#include "sim/scenario/scenario.h"

typedef struct CommandHistory CommandHistory;

/* @scenario is borrowed as long as the result exists. */
CommandHistory *command_history_new(const Scenario *scenario, NodeId client);
void command_history_free(CommandHistory *history);
/* States COMMANDS_PROBE_BAD_HISTORY if @line is wrong. */
void command_history_line(CommandHistory *history, Slice line, Effects *fx);
/* Forgets the open operations. If @fx is not NULL, they end as CLIENT_INFO. */
void command_history_end(CommandHistory *history, Effects *fx);

#endif
