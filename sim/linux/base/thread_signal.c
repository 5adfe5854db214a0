/* SPDX-License-Identifier: Apache-2.0 */
/* Makes signals pending. A thread takes them when it leaves the kernel. */
#include "sim/linux/base/descriptor.h"

#define STOPPING                                                               \
    (SIGNAL_BIT(SIGSTOP) | SIGNAL_BIT(SIGTSTP) | SIGNAL_BIT(SIGTTIN) |         \
     SIGNAL_BIT(SIGTTOU))
#define HARMLESS                                                               \
    (SIGNAL_BIT(SIGCHLD) | SIGNAL_BIT(SIGURG) | SIGNAL_BIT(SIGWINCH) |         \
     SIGNAL_BIT(SIGCONT))

bool
thread_ignores(const Process *process, int number)
{
    uintptr_t handler = process->actions[number].handler;

    return handler == (uintptr_t)SIG_IGN ||
           (handler == (uintptr_t)SIG_DFL && (HARMLESS & SIGNAL_BIT(number)));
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

    TAILQ_FOREACH (thread, &thread_all, link) {
        if (thread->process == process &&
            ((~thread->blocked | thread->awaited) & signals) != 0) {
            break;
        }
    }
    return thread;
}

void
thread_signal(Process *process, Thread *thread, int number, int code,
              int sender, long value)
{
    PendingSignals *pending =
        thread != NULL ? &thread->pending : &process->pending;
    Signals bit = SIGNAL_BIT(number);

    assert(number >= 1 && number <= THREAD_SIGNALS);
    assert(thread == NULL || thread->process == process);
    if (number == SIGCONT || number == SIGKILL) {
        process->pending.set &= ~STOPPING;
        process->stopped = false;
        thread_wake(&process->stopped);
    }
    if (thread == NULL) {
        thread = taker(process, bit);
    }
    if (thread != NULL && (thread->blocked & bit) == 0 &&
        thread_ignores(process, number)) {
        return;
    }
    if ((pending->set & bit) == 0) {
        pending->set |= bit;
        pending->infos[number].code = code;
        pending->infos[number].sender = sender;
        pending->infos[number].value = value;
        descriptor_changed(&descriptor_signals, POLLIN);
    }
    if (thread != NULL && thread->waits_for != NULL && thread->interruptible) {
        thread_wake_one(thread, THREAD_INTERRUPTED);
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
