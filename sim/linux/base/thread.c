/* SPDX-License-Identifier: Apache-2.0 */
/* The scheduler. It has a stack of its own in each real process. From there it
 * resumes a thread, wakes the real process that has the thread, or ends the
 * step if no thread can run. The seed decides which thread comes next. */
#include "sim/linux/base/thread.h"

#include <asm/prctl.h>
#include <sched.h>

#include "sim/linux/base/real.h"

/* Deadlines are rounded up to ticks, as old kernels did. Go's monitor, for one,
 * would otherwise wake every 20 microseconds. */
#define TICK      SIM_MS
#define SKIPS_MAX 2u /* in a step */

Threads thread_all = TAILQ_HEAD_INITIALIZER(thread_all);
Processes thread_processes = TAILQ_HEAD_INITIALIZER(thread_processes);
Thread *thread_current;
bool thread_paused;
void (*thread_on_resume)(void);
bool thread_has_wrfsbase;

static TAILQ_HEAD(Alarms, ThreadAlarm) alarms = TAILQ_HEAD_INITIALIZER(alarms);
static bool stack_used[THREADS_MAX];
static void *scheduler; /* its stack pointer, the same in all real processes */
static Space *unborn;
static const Thread *yielder;
static SimTime tick_phase;
static unsigned skips_left;
static uint64_t slice_max, slice_left; /* in calls */

/* Saves the registers that a function must keep, and the stack pointer in
 * *@save. Then goes on where @to was saved. */
__attribute__((naked, noinline)) static void
switch_stack(__attribute__((unused)) void **save,
             __attribute__((unused)) void *to)
{
    __asm__("push %rbp; push %rbx; push %r12; push %r13; push %r14; push %r15;"
            "mov %rsp, (%rdi); mov %rsi, %rsp;"
            "pop %r15; pop %r14; pop %r13; pop %r12; pop %rbx; pop %rbp; ret");
}

Thread *
thread_new(Process *process, int id, void (*run)(void))
{
    const bool *unused = memchr(stack_used, false, THREADS_MAX);
    Thread *thread;
    uintptr_t *frame;

    if (unused == NULL) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0, "it has more than %u threads",
                      THREADS_MAX);
    }
    thread = base_new(Thread);
    thread->id = id;
    thread->process = process;
    thread->credentials = *credentials_current();
    thread->stack = (unsigned)(unused - stack_used);
    thread->registers =
        (Registers *)(BASE_STACKS + (thread->stack + 1) * THREAD_STACK_SIZE) -
        1;
    thread->signal_stack.ss_flags = SS_DISABLE;
    /* For switch_stack(): six registers, where to go on, and alignment. */
    frame = (uintptr_t *)thread->registers - 8;
    frame[6] = (uintptr_t)run;
    thread->stack_pointer = frame;
    stack_used[thread->stack] = true;
    process->thread_count++;
    TAILQ_INSERT_TAIL(&thread_all, thread, link);
    return thread;
}

Process *
thread_find_process(int id)
{
    Process *process;

    TAILQ_FOREACH (process, &thread_processes, link) {
        if (process->id == id) {
            break;
        }
    }
    return process;
}

void
thread_free(Thread *thread)
{
    assert(thread->held_count == 0 && thread->process->thread_count > 0);
    thread_alarm(&thread->deadline, SIM_NEVER);
    TAILQ_REMOVE(&thread_all, thread, link);
    thread->process->thread_count--;
    stack_used[thread->stack] = false;
    if (thread == thread_current) {
        thread_current = NULL;
    }
    base_free(thread);
}

void
thread_leave(void)
{
    void *gone;

    assert(thread_current == NULL);
    switch_stack(&gone, scheduler);
    __builtin_unreachable();
}

static void
suspend(void)
{
    Thread *self = thread_current;

    assert(self != NULL);
    thread_current = NULL;
    switch_stack(&self->stack_pointer, scheduler);
    assert(thread_current == self && self->waits_for == NULL);
}

void
thread_yield(void)
{
    yielder = thread_current;
    suspend();
}

void
thread_spend(SimTime time)
{
    border_now += time;
    thread_current->used += time;
    thread_current->process->used += time;
    if (--slice_left == 0 || !border_may_go_on()) {
        suspend();
    }
}

SimTime
thread_after(SimTime duration)
{
    return duration > INT64_MAX - border_now ? SIM_NEVER
                                             : border_now + duration;
}

void
thread_alarm(ThreadAlarm *alarm, SimTime at)
{
    ThreadAlarm *later;

    if (alarm->set) {
        TAILQ_REMOVE(&alarms, alarm, link);
    }
    alarm->at = at;
    alarm->set = at != SIM_NEVER;
    if (!alarm->set) {
        return;
    }
    TAILQ_FOREACH (later, &alarms, link) {
        if (later->at > at) {
            TAILQ_INSERT_BEFORE(later, alarm, link);
            return;
        }
    }
    TAILQ_INSERT_TAIL(&alarms, alarm, link);
}

static void
ring(ThreadAlarm *alarm)
{
    assert(alarm->set && alarm->at <= border_now);
    TAILQ_REMOVE(&alarms, alarm, link);
    alarm->set = false;
    alarm->ring(alarm);
}

/* Rings the alarms that are due. Returns when the next one is. */
static SimTime
ring_alarms(void)
{
    ThreadAlarm *first;

    while ((first = TAILQ_FIRST(&alarms)) != NULL) {
        SimTime due = roundup(first->at + tick_phase, TICK) - tick_phase;

        if (due > border_now) {
            return due;
        }
        ring(first);
    }
    return SIM_NEVER;
}

/* A short sleep may end within the step. Then it is exact, and saves a step. */
static bool
skip_ahead(void)
{
    ThreadAlarm *first = TAILQ_FIRST(&alarms);

    if (first == NULL || skips_left == 0 || !border_skip_to(first->at)) {
        return false;
    }
    skips_left--;
    ring(first);
    return true;
}

/* Java's compilers run before all other threads. A loop in its interpreter
 * counts for them, so it gets a yield point only when it is compiled. */
static bool
is_urgent(const Thread *thread)
{
    return thread->name[0] == 'C' &&
           strcmp(thread->name + 2, " CompilerThre") == 0;
}

void
thread_wake_one(Thread *thread, ThreadWoken why)
{
    assert(thread->waits_for != NULL);
    thread->waits_for = NULL;
    thread->woken = why;
    slice_left = is_urgent(thread) ? 1 : slice_left;
    thread_alarm(&thread->deadline, SIM_NEVER);
}

void
thread_wake(const void *key)
{
    Thread *thread;

    assert((uintptr_t)key >= BASE_KERNEL);
    TAILQ_FOREACH (thread, &thread_all, link) {
        if (thread->waits_for == key) {
            thread_wake_one(thread, THREAD_WOKEN);
        }
    }
}

static void
time_out(ThreadAlarm *alarm)
{
    thread_wake_one(alarm->owner, THREAD_TIMED_OUT);
}

static bool
is_interrupted(const Thread *thread)
{
    Signals pending = thread->pending.set | thread->process->pending.set;

    for (Signals left = pending & ~thread->blocked; left != 0;
         left &= left - 1) {
        if (!thread_ignores(thread->process, __builtin_ctzl(left) + 1)) {
            return true;
        }
    }
    return (pending & thread->awaited) != 0;
}

ThreadWoken
thread_wait(const void *key, SimTime deadline)
{
    Thread *self = thread_current;

    assert(self != NULL && key != NULL);
    if (self->keeps_deadline) {
        deadline = MIN(deadline, self->last_deadline);
    }
    self->last_deadline = deadline;
    if (is_interrupted(self)) {
        return THREAD_INTERRUPTED;
    }
    if (deadline <= border_now) {
        return THREAD_TIMED_OUT;
    }
    self->waits_for = key;
    self->interruptible = true;
    self->deadline.ring = time_out;
    self->deadline.owner = self;
    thread_alarm(&self->deadline, deadline);
    suspend();
    if (thread_is_killed(self->process)) {
        return THREAD_INTERRUPTED; /* bytes that woke it must stay unread */
    }
    /* Another thread may have taken the signal. */
    return self->woken == THREAD_INTERRUPTED && !is_interrupted(self)
               ? THREAD_WOKEN
               : self->woken;
}

void
thread_wait_firmly(const void *key)
{
    assert(thread_current != NULL && key != NULL);
    thread_current->waits_for = key;
    thread_current->interruptible = false;
    suspend();
}

void
thread_fork_space(Space *space)
{
    assert(unborn == NULL && !space->born);
    unborn = space;
    if (thread_current != NULL) {
        switch_stack(&thread_current->stack_pointer, scheduler);
    }
}

/* Returns the space of the real process that it returns in. */
static Space *
give_birth(Space *here, void (*prepare)(void))
{
    Space *child = unborn;
    long result;

    unborn = NULL;
    child->born = true;
    child->thread_pointer = here->thread_pointer;
    /* The carrier is the parent of all, so that they end with it. */
    result = REAL(clone, CLONE_PARENT | CLONE_FILES | SIGCHLD);
    if (result < 0) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "the machine refuses another process (errno %ld)",
                      -result);
    }
    if (result > 0) {
        child->real_process = (int)result;
        return here;
    }
    prepare();
    real_await(&child->turn, 1);
    return child;
}

static void
hand_over(Space *here, Space *next)
{
    bool ends = here->users == 0;

    assert(next->born && next->users > 0);
    here->turn = 0;
    if (ends) {
        base_free(here);
        BORDER_MAILBOX->ended++;
    }
    real_wake(&next->turn, 1);
    if (ends) {
        REAL(exit_group, 0);
    }
    real_await(&here->turn, 1);
}

/* Returns one of the threads that can run, or NULL. */
static Thread *
choose(void)
{
    Thread *thread, *chosen = NULL;
    uint64_t count = 0;

    TAILQ_FOREACH (thread, &thread_all, link) {
        if (thread->waits_for != NULL || (thread == yielder && count > 0)) {
            continue;
        }
        if (thread != yielder && is_urgent(thread)) {
            return thread;
        }
        count += thread != yielder;
        if (count <= 1 || dice_below(border_random(), count) == 0) {
            chosen = thread;
        }
    }
    return chosen;
}

static void
resume(Space *here, Thread *thread)
{
    if (here->thread_pointer != thread->thread_pointer) {
        here->thread_pointer = thread->thread_pointer;
        if (thread_has_wrfsbase) {
            __asm__ volatile("wrfsbase %0" : : "r"(here->thread_pointer));
        } else {
            REAL(arch_prctl, ARCH_SET_FS, here->thread_pointer);
        }
    }
    if (thread_on_resume != NULL) {
        thread_on_resume();
    }
    yielder = NULL;
    slice_left = 1 + dice_below(border_random(), slice_max);
    switch_stack(&scheduler, thread->stack_pointer);
}

void
thread_schedule(Space *here, void (*prepare)(void),
                void (*handle)(const Input *input))
{
    tick_phase = dice_below(border_random(), TICK);
    slice_max = (uint64_t)8 << dice_below(border_random(), 8);
    for (;;) {
        if (unborn != NULL) {
            here = give_birth(here, prepare);
        } else if (thread_current == NULL) {
            SimTime next_alarm = ring_alarms();
            Thread *next = thread_paused ? NULL : choose();

            if (next != NULL && border_may_go_on()) {
                thread_current = next;
            } else if (unborn == NULL && (next != NULL || !skip_ahead())) {
                skips_left = SKIPS_MAX;
                handle(border_exchange(next != NULL ? border_now : next_alarm));
            }
        } else if (thread_current->process->space != here) {
            hand_over(here, thread_current->process->space);
        } else {
            resume(here, thread_current);
        }
    }
}
