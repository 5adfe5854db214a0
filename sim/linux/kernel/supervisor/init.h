/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the node's command, as the first process of a container does. */
#ifndef SEEDBED_INIT_H
#define SEEDBED_INIT_H

#include "sim/linux/kernel/base/thread.h"

/* Starts the command in the real process that has booted. Returns its space. */
Space *init_start(void);
/* Sends the stop signal. The node halts when all processes have ended. */
void init_stop(void);
/* Runs the command of a node that has halted, with new @settings. */
void init_restart(Slice settings);
/* Kills, pauses or resumes the command, or runs its health check. */
void init_obey(MailboxOrder order);
/* Lets the current thread, the first of a new process, run @command with the
 * node's variables. It may be a list of words (sim/util/command_words.h). */
_Noreturn void init_run_shell(const char *command);
/* Returns the words of such a list and a NULL, as one block that the caller
 * frees. Returns NULL if @command is text for a shell. */
char **init_words(const char *command);

#endif
