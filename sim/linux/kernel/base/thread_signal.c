/* SPDX-License-Identifier: Apache-2.0 */
/* Makes signals pending. A thread takes them when it leaves the kernel. */
#include "sim/linux/kernel/base/descriptor.h"

#include <sys/wait.h>

#define STOPPING                                                               \
    (SIGNAL_BIT(SIGSTOP) | SIGNAL_BIT(SIGTSTP) | SIGNAL_BIT(SIGTTIN) |         \
     SIGNAL_BIT(SIGTTOU))
#define HARMLESS                                                               \
    (SIGNAL_BIT(SIGCHLD) | SIGNAL_BIT(SIGURG) | SIGNAL_BIT(SIGWINCH) |         \
     SIGNAL_BIT(SIGCONT))
#define FIRST_REAL_TIME 32
#define CONTINUED       0xffff /* a wait status */

typedef struct QueuedSignal {
    siginfo_t info;
    TAILQ_ENTRY(QueuedSignal) link;
} QueuedSignal;

static rlim_t queued_count; /* in all processes */

/* Process 1 ignores all signals that it does not handle. In Linux, abort() then
 * ends it with SIGSEGV; SIGABRT says more. */
bool
thread_ignores(const Process *process, int number)
{
    uintptr_t handler = process->actions[number].handler;
    Signals ignored = process->id != 1
                          ? HARMLESS
                          : ~(SIGNAL_BIT(SIGKILL) | SIGNAL_BIT(SIGSTOP) |
                              SIGNAL_BIT(SIGABRT));

    return handler == (uintptr_t)SIG_IGN ||
           (handler == (uintptr_t)SIG_DFL && (ignored & SIGNAL_BIT(number)));
}

bool
thread_is_killed(const Process *process)
{
    return (process->pending.set & SIGNAL_BIT(SIGKILL)) != 0;
}

Signals
thread_deliverable(const Thread *thread)
{
    return (thread->pending.set | thread->process->pending.set) &
           ~thread->blocked;
}

/* Returns the first thread of @process that would take one of @signals. */
static Thread *
taker(const Process *process, Signals signals)
{
    Thread *thread;

    TAILQ_FOREACH (thread, &process->threads, sibling) {
        if (((~thread->blocked | thread->awaited) & signals) != 0) {
            break;
        }
    }
    return thread;
}

static void
interrupt(Thread *thread)
{
    if (thread != NULL && thread->waits_for != NULL && thread->interruptible) {
        thread_wake_one(thread, THREAD_INTERRUPTED);
    }
}

void
thread_interrupt_for_stop(Process *process)
{
    Thread *thread;

    TAILQ_FOREACH (thread, &process->threads, sibling) {
        thread->meets_stop = true;
        interrupt(thread);
    }
}

void
thread_pass_signals(Process *process, Signals signals)
{
    for (signals &= process->pending.set; signals != 0;
         signals &= signals - 1) {
        interrupt(taker(process, signals & -signals));
    }
}

/* Returns the first signal @number from @one on, or NULL. */
static QueuedSignal *
find(QueuedSignal *one, int number)
{
    while (one != NULL && one->info.si_signo != number) {
        one = TAILQ_NEXT(one, link);
    }
    return one;
}

void
thread_take_signal(PendingSignals *pending, int number, siginfo_t *out)
{
    QueuedSignal *first = find(TAILQ_FIRST(&pending->queue), number);

    assert(first != NULL);
    if (find(TAILQ_NEXT(first, link), number) == NULL) {
        pending->set &= ~SIGNAL_BIT(number);
    }
    *out = first->info;
    TAILQ_REMOVE(&pending->queue, first, link);
    base_free(first);
    queued_count--;
}

void
thread_drop_signals(PendingSignals *pending, Signals signals)
{
    siginfo_t info;

    while (pending->set & signals) {
        thread_take_signal(pending, __builtin_ctzl(pending->set & signals) + 1,
                           &info);
    }
}

void
thread_discard_signals(Process *process, Signals signals)
{
    Thread *thread;

    thread_drop_signals(&process->pending, signals);
    TAILQ_FOREACH (thread, &process->threads, sibling) {
        thread_drop_signals(&thread->pending, signals);
    }
}

/* Returns false if the signal is lost because @limit signals are queued. */
static bool
enqueue(PendingSignals *pending, const siginfo_t *info, rlim_t limit)
{
    int number = info->si_signo;
    QueuedSignal *one;

    if (info->si_code == SI_TIMER) {
        TAILQ_FOREACH (one, &pending->queue, link) {
            if (one->info.si_signo == number && one->info.si_code == SI_TIMER &&
                one->info.si_timerid == info->si_timerid) {
                one->info.si_overrun += 1 + info->si_overrun;
                return true;
            }
        }
    } else if (number >= FIRST_REAL_TIME && queued_count >= limit &&
               info->si_code != SI_USER) {
        return false;
    } else if ((number < FIRST_REAL_TIME || queued_count >= limit) &&
               (pending->set & SIGNAL_BIT(number))) {
        return true;
    }
    one = base_new(QueuedSignal);
    one->info = *info;
    TAILQ_INSERT_TAIL(&pending->queue, one, link);
    queued_count++;
    pending->set |= SIGNAL_BIT(number);
    descriptor_changed(&descriptor_signals, POLLIN);
    return true;
}

bool
thread_queue_signal(Process *process, Thread *thread, const siginfo_t *info)
{
    int number = info->si_signo;
    PendingSignals *pending = thread != NULL && number != SIGKILL
                                  ? &thread->pending
                                  : &process->pending;
    Signals bit = SIGNAL_BIT(number);

    assert(number >= 1 && number <= THREAD_SIGNALS);
    assert(thread == NULL || thread->process == process);
    if (number == SIGCONT && process->stopped) {
        thread_tell_parent(process, CONTINUED);
    }
    if (number == SIGCONT || number == SIGKILL) {
        thread_discard_signals(process, STOPPING);
        process->stopped = false;
        thread_wake(&process->stopped);
    } else if (bit & STOPPING) {
        thread_discard_signals(process, SIGNAL_BIT(SIGCONT));
    }
    if (thread == NULL) {
        thread = taker(process, bit);
    }
    if (thread != NULL && (thread->blocked & bit) == 0 &&
        thread_ignores(process, number)) {
        return true;
    }
    interrupt(thread);
    return enqueue(pending, info, process->limits[RLIMIT_SIGPENDING].rlim_cur);
}

void
thread_signal(Process *process, Thread *thread, int number, int code,
              int sender, long value)
{
    siginfo_t info = {.si_signo = number, .si_code = code};

    info.si_pid = sender;
    info.si_uid = code == SI_USER ? credentials_current()->user.real : 0;
    info.si_ptr = (void *)value;
    thread_queue_signal(process, thread, &info);
}

void
thread_child_info(const Process *process, siginfo_t *out)
{
    int status = process->status;

    *out = (siginfo_t){.si_signo = SIGCHLD};
    out->si_code = status == CONTINUED  ? CLD_CONTINUED
                   : WIFEXITED(status)  ? CLD_EXITED
                   : WIFSTOPPED(status) ? CLD_STOPPED
                                        : CLD_KILLED;
    out->si_pid = process->id;
    out->si_uid = process->credentials.user.real;
    out->si_status = status == CONTINUED   ? SIGCONT
                     : WIFSIGNALED(status) ? WTERMSIG(status)
                                           : WEXITSTATUS(status);
}

void
thread_tell_parent(Process *process, int status)
{
    Process *parent = process->parent;
    siginfo_t info;

    process->status = status;
    process->has_news = true;
    if (parent == NULL) {
        return;
    }
    thread_wake(parent);
    thread_child_info(process, &info);
    info.si_signo = process->space == NULL ? process->exit_signal
                    : parent->actions[SIGCHLD].flags & SA_NOCLDSTOP ? 0
                                                                    : SIGCHLD;
    if (info.si_signo != 0) {
        thread_queue_signal(parent, NULL, &info);
    }
}

void
thread_block_during_call(const Signals *mask, size_t size)
{
    Thread *self = thread_current;
    Signals blocked;

    if (mask == NULL) {
        return;
    }
    if (size != sizeof blocked) {
        user_fail(EINVAL);
    }
    blocked = USER_GET(mask);
    assert(!self->has_blocked_before);
    self->blocked_before = self->blocked;
    self->has_blocked_before = true;
    self->blocked = blocked & ~UNBLOCKABLE;
}

void
thread_signal_all(int id, int number)
{
    Process *one;

    TAILQ_FOREACH (one, &thread_processes, link) {
        if ((one->id == id || one->group == -id) && one->space != NULL) {
            thread_signal(one, NULL, number, SI_KERNEL, 0, 0);
        }
    }
}

bool
thread_is_orphaned(int group)
{
    const Process *one;

    TAILQ_FOREACH (one, &thread_processes, link) {
        if (one->group == group && one->space != NULL && one->parent != NULL &&
            one->parent->group != group &&
            one->parent->session == one->session) {
            return false;
        }
    }
    return true;
}
