/* SPDX-License-Identifier: Apache-2.0 */
/* Turns the lines that a command prints into probes, with the patterns of its
 * key `log`. */
#ifndef SEEDBED_COMMAND_LOG_H
#define SEEDBED_COMMAND_LOG_H

#include "nodes/effects.h"
#include "sim/scenario/scenario.h"

typedef struct CommandLog CommandLog;

CommandLog *command_log_new(const ScenarioCommand *command, NodeId id);
void command_log_free(CommandLog *log);
/* The machine has started. */
void command_log_start(CommandLog *log, Effects *fx);
/* The command has ended, and may run again on the same machine. */
void command_log_end(CommandLog *log, Effects *fx);
/* Returns true if @line matches log.ignore. */
bool command_log_ignores(const CommandLog *log, Slice line);
/* Returns COMMANDS_PROBE_PANIC or COMMANDS_PROBE_VIOLATION if @line is one, or
 * else 0. */
uint32_t command_log_failure(const CommandLog *log, Slice line);
/* @line must stay valid as long as @fx. A fault may have cut a line that is not
 * whole, so its index and hash do not count. */
void command_log_line(CommandLog *log, Slice line, bool is_whole, Effects *fx);
/* States that the node is ready, unless this start has done so already. */
void command_log_ready(CommandLog *log, Effects *fx);

#endif
