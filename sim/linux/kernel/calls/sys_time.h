/* SPDX-License-Identifier: Apache-2.0 */
/* The timers that send signals to a process. */
#ifndef SEEDBED_SYS_TIME_H
#define SEEDBED_SYS_TIME_H

#include "sim/linux/kernel/base/thread.h"

/* Deletes the timers of timer_create(), and with @all those of setitimer(). */
void sys_time_end_timers(Process *process, bool all);

#endif
