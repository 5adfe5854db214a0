/* SPDX-License-Identifier: Apache-2.0 */
/* The scheduler. It has a stack of its own in each real process. From there it
 * resumes a thread, wakes the real process that has the thread, or ends the
 * step if no thread can run. The seed decides which thread comes next. */
#include "sim/linux/kernel/base/thread.h"

#include <asm/prctl.h>
#include <linux/futex.h>
#include <sched.h>

#include "sim/linux/kernel/base/real.h"

/* Deadlines are rounded up to ticks, as old kernels did. Go's monitor, for one,
 * would otherwise wake every 20 microseconds. */
#define TICK        SIM_MS
#define SKIPS_MAX   2u /* in a step */
#define BUCKET_BITS 11
/* A real-time thread that never waits lets others run after this time. */
#define REAL_TIME_MAX (950 * SIM_MS)

/* Threads that can run, except for the current one and the yielder. */
typedef struct Ready {
    unsigned count;
    Thread **threads;
} Ready;

Threads thread_all = TAILQ_HEAD_INITIALIZER(thread_all);
Processes thread_processes = TAILQ_HEAD_INITIALIZER(thread_processes);
Thread *thread_current;
bool thread_paused;
unsigned thread_holds;
void (*thread_on_resume)(void), (*thread_on_choice)(void);
void (*thread_on_suspend)(Space *here);
void (*thread_on_snapshot)(Space *here, bool leads);
bool thread_has_wrfsbase;

static Ready real_time, urgent, ordinary, visiting;
static Threads waiters[1u << BUCKET_BITS]; /* by the hash of their key */
static Thread *stack_owners[THREADS_MAX];
static void *scheduler; /* its stack pointer, the same in all real processes */
static Space *unborn;
static Thread *yielder; /* runs next only if no other thread can */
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

/* Compilers run before all other threads. Otherwise a computation that makes no
 * call would stay in its interpreter. Those of Java have names. */
static bool
is_urgent(const Thread *thread)
{
    return thread->helps || (thread->name[0] == 'C' &&
                             strcmp(thread->name + 2, " CompilerThre") == 0);
}

/* In JavaScript engines, the first thread wakes the compilers, and these do no
 * I/O. Threads that do keep their random order. */
static bool
wakes_helper(const Thread *waker, const Thread *thread)
{
    return thread->process->generates_code && !thread->moved_data &&
           waker != NULL && waker->id == thread->process->id;
}

bool
thread_is_real_time(const Thread *thread)
{
    return thread->scheduling.priority > 0 && thread->scheduling.has_one_cpu &&
           thread->used - thread->used_at_wait < REAL_TIME_MAX;
}

static void
add_ready(Thread *thread)
{
    Ready *ready = thread->process->is_visitor   ? &visiting
                   : thread_is_real_time(thread) ? &real_time
                   : is_urgent(thread)           ? &urgent
                                                 : &ordinary;

    assert(thread->ready == NULL && thread->waits_for == NULL);
    thread->ready = ready;
    thread->ready_index = ready->count++;
    ready->threads =
        base_resize(ready->threads, ready->count * sizeof(Thread *));
    ready->threads[thread->ready_index] = thread;
}

static Threads *
bucket(const void *key)
{
    return &waiters[(uintptr_t)key * 0x9e3779b97f4a7c15u >> (64 - BUCKET_BITS)];
}

/* Removes @thread from the ready or the waiting threads. */
static void
dequeue(Thread *thread)
{
    Ready *ready = thread->ready;

    if (ready != NULL) {
        Thread *last = ready->threads[--ready->count];

        last->ready_index = thread->ready_index;
        ready->threads[last->ready_index] = last;
    } else if (thread->waits_for != NULL) {
        TAILQ_REMOVE(bucket(thread->waits_for), thread, wait_link);
    }
    thread->ready = NULL;
    thread->waits_for = NULL;
}

void
thread_requeue(Thread *thread, const void *key)
{
    dequeue(thread);
    if (TAILQ_EMPTY(bucket(key))) {
        TAILQ_INIT(bucket(key));
    }
    thread->waits_for = key;
    TAILQ_INSERT_TAIL(bucket(key), thread, wait_link);
}

Thread *
thread_next_waiter(const void *key, const Thread *previous)
{
    Thread *thread = previous != NULL ? TAILQ_NEXT(previous, wait_link)
                                      : TAILQ_FIRST(bucket(key));

    while (thread != NULL && thread->waits_for != key) {
        thread = TAILQ_NEXT(thread, wait_link);
    }
    return thread;
}

Thread *
thread_new(Process *process, int id, void (*run)(void))
{
    unsigned stack = 0;
    Thread *thread;
    uintptr_t *frame;

    while (stack < THREADS_MAX && stack_owners[stack] != NULL) {
        stack++;
    }
    if (stack == THREADS_MAX) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0, "it has more than %u threads",
                      THREADS_MAX);
    }
    thread = base_new(Thread);
    thread->id = id;
    thread->process = process;
    thread->credentials = *credentials_current();
    thread->started_at = border_now;
    thread->barred_cpus = thread_current ? thread_current->barred_cpus : 0;
    thread->stack = stack;
    thread->registers =
        (Registers *)(BASE_STACKS + (thread->stack + 1) * THREAD_STACK_SIZE) -
        1;
    thread->signal_stack.ss_flags = SS_DISABLE;
    /* For switch_stack(): six registers, where to go on, and alignment. */
    frame = (uintptr_t *)thread->registers - 8;
    frame[6] = (uintptr_t)run;
    thread->stack_pointer = frame;
    stack_owners[stack] = thread;
    TAILQ_INIT(&thread->pending.queue);
    process->thread_count++;
    TAILQ_INSERT_TAIL(&thread_all, thread, link);
    TAILQ_INSERT_TAIL(&process->threads, thread, sibling);
    add_ready(thread);
    return thread;
}

Thread *
thread_find(int id)
{
    static uint16_t stacks[THREADS_MAX]; /* a cache, by the id's low bits */
    uint16_t *cached = &stacks[(unsigned)id % THREADS_MAX];
    Thread *thread = id == 0 ? thread_current : stack_owners[*cached];

    if (id == 0 || (thread != NULL && thread->id == id)) {
        return thread;
    }
    TAILQ_FOREACH (thread, &thread_all, link) {
        if (thread->id == id) {
            *cached = (uint16_t)thread->stack;
            break;
        }
    }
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
    TAILQ_REMOVE(&thread->process->threads, thread, sibling);
    dequeue(thread);
    thread_drop_signals(&thread->pending, ~(Signals)0);
    thread->process->thread_count--;
    stack_owners[thread->stack] = NULL;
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
    if (self->waits_for != NULL) {
        self->used_at_wait = self->used;
        self->waits++;
        self->process->waits++;
    } else if (self != yielder) {
        add_ready(self);
    }
    thread_current = NULL;
    switch_stack(&self->stack_pointer, scheduler);
    assert(thread_current == self && self->waits_for == NULL);
}

void
thread_yield(void)
{
    thread_current->helps = false;
    yielder = thread_current->process->is_visitor ||
                      thread_is_real_time(thread_current)
                  ? NULL
                  : thread_current;
    suspend();
}

/* Like Linux, this raises the soft limit, so SIGXCPU comes once a second. The
 * limit counts in @unit. */
static void
check_cpu_limit(Process *process, int resource, SimTime used, SimTime unit)
{
    struct rlimit *limit = &process->limits[resource];

    if (used / unit >= limit->rlim_max) {
        thread_signal(process, NULL, SIGKILL, SI_KERNEL, 0, 0);
    } else if (used / unit >= limit->rlim_cur) {
        limit->rlim_cur += SIM_S / unit;
        thread_signal(process, NULL, SIGXCPU, SI_KERNEL, 0, 0);
    }
}

void
thread_spend(SimTime time)
{
    Thread *self = thread_current;

    border_now += time;
    self->used += time;
    self->process->used += time;
    check_cpu_limit(self->process, RLIMIT_CPU, self->process->used, SIM_S);
    if (self->scheduling.priority > 0) {
        check_cpu_limit(self->process, RLIMIT_RTTIME,
                        self->used - self->used_at_wait, SIM_US);
    }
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

static void
ring(ThreadAlarm *alarm)
{
    SimTime at = alarm->at;

    assert(alarm->set && at <= border_now);
    thread_alarm(alarm, SIM_NEVER);
    alarm->at = at; /* a periodic timer counts from it */
    alarm->ring(alarm);
}

/* Rings the alarms that are due. Returns when the next one is. */
static SimTime
ring_alarms(void)
{
    ThreadAlarm *first;

    while ((first = thread_first_alarm()) != NULL) {
        SimTime due = roundup(first->at + tick_phase, TICK) - tick_phase;

        /* An alarm may start a process, and only one can be unborn. */
        if (due > border_now || unborn != NULL) {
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
    ThreadAlarm *first = thread_first_alarm();

    if (first == NULL || skips_left == 0 || !border_skip_to(first->at)) {
        return false;
    }
    skips_left--;
    ring(first);
    return true;
}

void
thread_wake_one(Thread *thread, ThreadWoken why)
{
    assert(thread->waits_for != NULL);
    thread->helps = why == THREAD_WOKEN && wakes_helper(thread_current, thread);
    thread->moved_data = false;
    dequeue(thread);
    add_ready(thread);
    thread->woken = why;
    slice_left =
        is_urgent(thread) || thread_is_real_time(thread) ? 1 : slice_left;
    thread_alarm(&thread->deadline, SIM_NEVER);
}

void
thread_wake(const void *key)
{
    Thread *thread;

    assert((uintptr_t)key >= BASE_KERNEL);
    while ((thread = thread_next_waiter(key, NULL)) != NULL) {
        thread_wake_one(thread, THREAD_WOKEN);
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
    return (pending & thread->awaited) != 0 || thread->meets_stop;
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
    thread_requeue(self, key);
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
    thread_requeue(thread_current, key);
    thread_current->interruptible = false;
    suspend();
}

void
thread_sleep_firmly(SimTime time)
{
    Thread *self = thread_current;

    self->deadline.ring = time_out;
    self->deadline.owner = self;
    thread_alarm(&self->deadline, thread_after(time));
    thread_wait_firmly(&self->deadline);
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

static void
await_turn(Space *here)
{
    uint32_t turn;

    while ((turn = __atomic_load_n(&here->turn, __ATOMIC_ACQUIRE)) !=
           SPACE_RUNS) {
        if (turn == SPACE_PARKS) {
            thread_on_snapshot(here, false);
        } else {
            REAL(futex, &here->turn, FUTEX_WAIT, turn);
        }
    }
}

/* Returns the space of the real process that it returns in. */
static Space *
give_birth(Space *here, ThreadPrepare *prepare)
{
    Space *child = unborn;
    long parent = REAL(getppid, 0), result;

    unborn = NULL;
    child->born = true;
    child->thread_pointer = here->thread_pointer;
    /* The new process is a sibling, so that it ends with our parent. */
    result = REAL(clone, CLONE_PARENT | CLONE_FILES | SIGCHLD);
    if (result < 0) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "the machine refuses another process (errno %ld); raise "
                      "`ulimit -u`",
                      -result);
    }
    if (result > 0) {
        child->real_process = (int)result;
        return here;
    }
    prepare(parent);
    await_turn(child);
    return child;
}

static void
hand_over(Space *here, Space *next)
{
    bool ends = here->users == 0;

    assert(next->born && next->users > 0);
    here->turn = SPACE_WAITS;
    if (ends) {
        base_free(here);
        BORDER_MAILBOX->ended++;
    }
    real_wake(&next->turn, SPACE_RUNS);
    if (ends) {
        REAL(exit_group, 0);
    }
    await_turn(here);
}

/* The request of thread_peek() to another real process. */
static struct {
    void *to;
    const void *from;
    size_t size; /* 0: no request */
    bool copied;
} peek;

bool
thread_peek(Space *space, void *to, uintptr_t from, size_t size)
{
    Space *here = thread_current->process->space;

    assert(size > 0 && unborn == NULL);
    if (space == here) {
        return user_try_copy(to, (void *)from, size);
    }
    peek = (__typeof__(peek)){to, (void *)from, size, false};
    hand_over(here, space);
    return peek.copied;
}

bool
thread_visitor_is_ready(void)
{
    return visiting.count > 0;
}

static bool
node_is_ready(void)
{
    return !thread_paused && thread_holds == 0 &&
           (real_time.count + urgent.count + ordinary.count > 0 ||
            yielder != NULL);
}

/* Takes one of the threads that can run. There must be one. */
static Thread *
choose(void)
{
    bool visits =
        visiting.count > 0 && (!node_is_ready() || border_random() % 2 == 0);
    const Ready *ready = visits                ? &visiting
                         : real_time.count > 0 ? &real_time
                         : urgent.count > 0    ? &urgent
                                               : &ordinary;
    Thread *chosen =
        ready->count == 0
            ? yielder
            : ready->threads[dice_below(border_random(), ready->count)];

    assert(chosen != NULL);
    for (unsigned i = 0; ready == &real_time && i < ready->count; i++) {
        if (ready->threads[i]->scheduling.priority >
            chosen->scheduling.priority) {
            chosen = ready->threads[i];
        }
    }
    if (yielder != NULL) {
        add_ready(yielder);
        yielder = NULL;
    }
    dequeue(chosen);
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
    slice_left = 1 + dice_below(border_random(), slice_max);
    switch_stack(&scheduler, thread->stack_pointer);
    if (thread_on_suspend != NULL) {
        thread_on_suspend(here);
    }
}

void
thread_schedule(Space *here, ThreadPrepare *prepare,
                void (*handle)(const Input *input))
{
    tick_phase = dice_below(border_random(), TICK);
    slice_max = (uint64_t)8 << dice_below(border_random(), 8);
    for (;;) {
        if (unborn != NULL) {
            here = give_birth(here, prepare);
        } else if (peek.size > 0) {
            peek.copied = user_try_copy(peek.to, peek.from, peek.size);
            peek.size = 0;
        } else if (thread_current == NULL) {
            SimTime next_alarm = ring_alarms();
            bool can_run;

            if (thread_on_choice != NULL) {
                thread_on_choice();
            }
            can_run = node_is_ready() || visiting.count > 0;
            if (can_run && border_may_go_on()) {
                thread_current = choose();
            } else if (unborn == NULL && (can_run || !skip_ahead())) {
                skips_left = SKIPS_MAX;
                border_end_step(can_run ? border_now : next_alarm);
                while (border_await_snapshot()) {
                    thread_on_snapshot(here, true);
                }
                handle(border_start());
            }
        } else if (thread_current->process->space != here) {
            hand_over(here, thread_current->process->space);
        } else {
            resume(here, thread_current);
        }
    }
}
