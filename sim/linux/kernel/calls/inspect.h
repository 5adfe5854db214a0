/* SPDX-License-Identifier: Apache-2.0 */
/* Shows a process to the carrier, which names the place of a thread, or writes
 * a core file. Neither changes the run. */
#ifndef SEEDBED_INSPECT_H
#define SEEDBED_INSPECT_H

#include "sim/linux/kernel/base/thread.h"

void inspect_start(void);
/* States MAILBOX_PROBE_PLACE for the current thread, which has failed with
 * @signal, or 0. */
void inspect_place(int signal);
/* Returns the innermost function of the user in the current thread, or "". It
 * takes tens of real milliseconds. */
const char *inspect_caller(void);
/* The current process is about to end with @status, as of wait4(). */
void inspect_end(int status);

#endif
