/* SPDX-License-Identifier: Apache-2.0 */
/* Lets SIGINT and SIGTERM end a run between two events, so that it keeps its
 * results. */
#ifndef SEEDBED_RUN_INTERRUPT_H
#define SEEDBED_RUN_INTERRUPT_H

#include <signal.h>

/* The signal that this process has caught; 0: none. */
extern volatile sig_atomic_t run_interrupt_signal;

/* Catches both signals in this process and its forks, unless they are ignored.
 * Another signal, a second or more after the first, ends the process. */
void run_interrupt_catch(void);
/* Ends this process with the signal that it has caught. */
void run_interrupt_raise(void);

#endif
