/* SPDX-License-Identifier: Apache-2.0 */
/* Alarms ring on the monotonic clock. So those for a time of the wall clock are
 * set again whenever that clock changes. */
#include "sim/linux/kernel/calls/timer.h"

#include "sim/linux/kernel/calls/sys_clock.h"

/* The id of a CPU clock, as clock_getcpuclockid() makes it. */
#define CPU_CLOCK(id, flags) (-8 * ((id) + 1) | (flags))
#define CPU_OWNER(clock)     (~(clock) / 8)
#define CPU_OF_THREAD        4
#define OF_DEVICE            3

/* The timers that run, by their Timer.due_clock. */
static LIST_HEAD(Timers, Timer) cpu_timers, other_timers;

int
timer_clock(int clock)
{
    switch (clock) {
    case CLOCK_REALTIME:
    case CLOCK_REALTIME_COARSE:
    case CLOCK_REALTIME_ALARM:
        return CLOCK_REALTIME;
    case CLOCK_TAI:
        return CLOCK_TAI;
    case CLOCK_MONOTONIC:
    case CLOCK_MONOTONIC_COARSE:
    case CLOCK_MONOTONIC_RAW:
    case CLOCK_BOOTTIME:
    case CLOCK_BOOTTIME_ALARM:
        return CLOCK_MONOTONIC;
    case CLOCK_THREAD_CPUTIME_ID:
    case CPU_CLOCK(0, CPU_OF_THREAD)... CPU_CLOCK(0, CPU_OF_THREAD) + 2:
        return CPU_CLOCK(thread_current->id, CPU_OF_THREAD);
    case CLOCK_PROCESS_CPUTIME_ID:
    case CPU_CLOCK(0, 0)... CPU_CLOCK(0, 0) + 2:
        return CPU_CLOCK(thread_current->process->id, 0);
    default:
        if (clock >= 0 || (clock & OF_DEVICE) == OF_DEVICE ||
            timer_now(clock) == SIM_NEVER) {
            user_fail(EINVAL);
        }
        return clock;
    }
}

SimTime
timer_now(int clock)
{
    const Process *process;
    const Thread *thread = thread_current;

    if (clock >= 0) {
        return clock == CLOCK_MONOTONIC ? border_now
               : clock == CLOCK_TAI     ? sys_clock_atomic()
                                        : border_wall();
    }
    if ((clock & CPU_OF_THREAD) == 0) {
        process = thread_find_process(CPU_OWNER(clock));
        return process != NULL ? process->used : SIM_NEVER;
    }
    if (thread->id != CPU_OWNER(clock)) {
        thread = thread_find(CPU_OWNER(clock));
    }
    return thread != NULL ? thread->used : SIM_NEVER;
}

static bool
is_wall(int clock)
{
    return clock == CLOCK_REALTIME || clock == CLOCK_TAI;
}

/* Returns the earliest monotonic time at which @clock may show @time. */
static SimTime
when(int clock, SimTime time)
{
    SimTime now = timer_now(clock), left = time - MIN(time, now);

    return thread_after(is_wall(clock) ? sys_clock_duration(left) : left);
}

SimTime
timer_deadline(int clock, SimTime time)
{
    thread_current->keeps_deadline = false;
    thread_current->wall_deadline =
        is_wall(clock) ? time - MIN(time, timer_now(clock) - border_wall()) : 0;
    return when(clock, time);
}

static void
check(Timer *timer)
{
    SimTime now = timer_now(timer->due_clock);
    uint64_t periods = now >= timer->due;

    assert(timer->due != 0);
    if (periods > 0 && (timer->interval == 0 || timer->interval > INT64_MAX)) {
        timer_set(timer, false, 0, timer->interval);
    } else if (periods > 0) {
        periods += (now - timer->due) / timer->interval;
        timer->due += periods * timer->interval;
    }
    if (timer->due != 0 && timer->due_clock >= 0) {
        thread_alarm(&timer->alarm, when(timer->due_clock, timer->due));
    }
    if (periods > 0) {
        timer->expire(timer, periods);
    }
}

static void
ring(ThreadAlarm *alarm)
{
    check(alarm->owner);
}

void
timer_set(Timer *timer, bool absolute, SimTime first, SimTime interval)
{
    struct Timers *list = timer->clock < 0 ? &cpu_timers : &other_timers;

    if (timer->due != 0) {
        LIST_REMOVE(timer, link);
        thread_alarm(&timer->alarm, SIM_NEVER);
    }
    timer->interval = interval;
    timer->due = MIN(first, INT64_MAX);
    if (first == 0) {
        return;
    }
    timer->due_clock =
        absolute || timer->clock < 0 ? timer->clock : CLOCK_MONOTONIC;
    timer->due += absolute ? 0 : timer_now(timer->due_clock);
    timer->alarm = (ThreadAlarm){.ring = ring, .owner = timer};
    LIST_INSERT_HEAD(list, timer, link);
    check(timer);
}

SimTime
timer_left(const Timer *timer)
{
    SimTime now = timer->due != 0 ? timer_now(timer->due_clock) : SIM_NEVER;

    return now != SIM_NEVER ? MAX(timer->due, now + SIM_US) - now : 0;
}

void
timer_on_leave(void)
{
    Thread *self = thread_current;
    Timer *next;

    self->wall_deadline = 0;
    for (Timer *one = LIST_FIRST(&cpu_timers); one != NULL; one = next) {
        next = LIST_NEXT(one, link);
        if (CPU_OWNER(one->clock) ==
            (one->clock & CPU_OF_THREAD ? self->id : self->process->id)) {
            check(one);
        }
    }
}

void
timer_on_wall_change(bool jumped)
{
    Thread *thread;
    Timer *timer;

    TAILQ_FOREACH (thread, &thread_all, link) {
        if (thread->wall_deadline != 0 && thread->deadline.set) {
            thread_alarm(&thread->deadline,
                         when(CLOCK_REALTIME, thread->wall_deadline));
        }
    }
    LIST_FOREACH (timer, &other_timers, link) {
        if (is_wall(timer->due_clock)) {
            thread_alarm(&timer->alarm, when(timer->due_clock, timer->due));
            if (jumped) {
                timer->expire(timer, 0);
            }
        }
    }
}
