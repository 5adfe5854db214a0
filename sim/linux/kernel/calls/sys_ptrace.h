/* SPDX-License-Identifier: Apache-2.0 */
/* The part of ptrace() with which LeakSanitizer stops a program's threads. */
#ifndef SEEDBED_SYS_PTRACE_H
#define SEEDBED_SYS_PTRACE_H

#include "sim/linux/kernel/base/thread.h"

/* Returns true once after the current process has stopped the thread @id. */
bool sys_ptrace_take_stop(int id);
/* Lets all threads go on that @tracer has stopped. */
void sys_ptrace_release(const Process *tracer);

#endif
