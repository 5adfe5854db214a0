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
 * node's variables. */
_Noreturn void init_run_shell(const char *command);

#endif
