/* SPDX-License-Identifier: Apache-2.0 */
/* The way into the kernel and out of it. The real Linux turns a program's
 * system calls, faults and rdtsc into signals, and the kernel is their
 * handler. */
#ifndef SEEDBED_TRAP_H
#define SEEDBED_TRAP_H

#include "sim/linux/kernel/base/thread.h"

/* The stacks of the threads are followed by those of the scheduler and of the
 * handler. */
#define TRAP_SCHEDULER_STACK_END                                               \
    (BASE_STACKS + (THREADS_MAX + 1) * THREAD_STACK_SIZE)
#define TRAP_STACKS_SIZE ((THREADS_MAX + 2) * THREAD_STACK_SIZE)

/* Installs the handler. */
void trap_start(void);
/* Starts the watchdog of this real process. */
void trap_watch(void);
/* Goes on with the program, at the registers of the current thread. */
_Noreturn void trap_leave(void);

#endif
