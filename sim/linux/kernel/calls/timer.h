/* SPDX-License-Identifier: Apache-2.0 */
/* The clocks of programs, and timers on any of them. */
#ifndef SEEDBED_TIMER_H
#define SEEDBED_TIMER_H

#include "sim/linux/kernel/base/thread.h"

/* Its owner sets `clock` and `expire`, and leaves the rest zero. */
typedef struct Timer {
    int clock; /* from timer_clock() */
    /* Gets how many periods have passed, or 0 if the timer waits for a time of
     * the wall clock and that clock has jumped. It must not wait. */
    void (*expire)(struct Timer *timer, uint64_t periods);
    int due_clock; /* durations do not count on the wall clock */
    SimTime due;   /* 0: the timer is stopped */
    SimTime interval;
    ThreadAlarm alarm;
    LIST_ENTRY(Timer) link;
} Timer;

/* Returns CLOCK_REALTIME, CLOCK_TAI or CLOCK_MONOTONIC for a program's @clock,
 * or the negative id of a CPU clock. Fails with EINVAL. */
int timer_clock(int clock);
/* Reads a result of timer_clock(). Returns SIM_NEVER for the CPU clock of a
 * thread or process that is gone. */
SimTime timer_now(int clock);
/* Returns the deadline for a wait of the current call until @clock shows @time.
 * A change of the wall clock moves the deadline. */
SimTime timer_deadline(int clock, SimTime time);

/* Starts @timer, or stops it if @first is 0. Stop it before you free it. */
void timer_set(Timer *timer, bool absolute, SimTime first, SimTime interval);
/* Returns how long @timer has to go, or 0 if it is stopped. */
SimTime timer_left(const Timer *timer);

/* Call it when a thread leaves the kernel. Timers of CPU time expire here. */
void timer_on_leave(void);
/* Call it when the wall clock has @jumped, or has changed its rate. */
void timer_on_wall_change(bool jumped);

#endif
