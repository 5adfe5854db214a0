/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the node's command, as the first process of a container does. */
#ifndef SEEDBED_INIT_H
#define SEEDBED_INIT_H

#include "sim/linux/base/thread.h"

/* Starts the command in the real process that has booted. Returns its space. */
Space *init_start(void);
/* Handles INPUT_STOP, INPUT_CONFIG and INPUT_TIMER, which stop, restart, kill
 * and pause the command (mailbox.h). */
void init_input(const Input *input);
/* Lets the current thread, the first of a new process, run @command with the
 * node's variables. It may be a list of words (sim/util/command_words.h). */
_Noreturn void init_run_shell(const char *command);
/* Returns the words of such a list and a NULL, as one block that the caller
 * frees. Returns NULL if @command is text for a shell. */
char **init_words(const char *command);

#endif
