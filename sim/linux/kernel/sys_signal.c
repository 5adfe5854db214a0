/* SPDX-License-Identifier: Apache-2.0 */
/* System calls for signals. They reach only the processes of this node. */
#include "sim/linux/base/calls.h"

#include <sys/signalfd.h>

#include "sim/linux/kernel/delivery.h"
#include "sim/linux/kernel/life.h"

#define SIGNAL_STACK_MIN 2048u

long
sys_rt_sigaction(int number, const SignalAction *action, SignalAction *old,
                 size_t size)
{
    Process *process = thread_current->process;
    SignalAction before;

    if (number < 1 || number > THREAD_SIGNALS || size != sizeof(Signals) ||
        (action != NULL && (SIGNAL_BIT(number) & UNBLOCKABLE) != 0)) {
        return -EINVAL;
    }
    before = process->actions[number];
    if (action != NULL) {
        process->actions[number] = USER_GET(action);
        if (thread_ignores(process, number)) {
            thread_discard_signals(process, SIGNAL_BIT(number));
        }
    }
    if (old != NULL) {
        USER_PUT(old, before);
    }
    return 0;
}

long
sys_rt_sigprocmask(int how, const Signals *set, Signals *old, size_t size)
{
    Thread *self = thread_current;
    Signals before = self->blocked;

    if (size != sizeof(Signals) ||
        (set != NULL && (unsigned)how > SIG_SETMASK)) {
        return -EINVAL;
    }
    if (set != NULL) {
        Signals given = USER_GET(set) & ~UNBLOCKABLE;

        self->blocked = how == SIG_BLOCK     ? before | given
                        : how == SIG_UNBLOCK ? before & ~given
                                             : given;
        thread_pass_signals(self->process, self->blocked & ~before);
    }
    if (old != NULL) {
        USER_PUT(old, before);
    }
    return 0;
}

long
sys_rt_sigpending(Signals *out)
{
    const Thread *self = thread_current;

    USER_PUT(out,
             (self->pending.set | self->process->pending.set) & self->blocked);
    return 0;
}

long
sys_pause(void)
{
    while (thread_wait(thread_current, SIM_NEVER) != THREAD_INTERRUPTED) {
    }
    return -EINTR;
}

long
sys_rt_sigsuspend(const Signals *mask, size_t size)
{
    thread_block_during_call(mask, size);
    return sys_pause();
}

long
sys_rt_sigtimedwait(const Signals *set, siginfo_t *out,
                    const struct timespec *limit)
{
    Thread *self = thread_current;
    Signals wanted = USER_GET(set) & ~UNBLOCKABLE;
    SimTime deadline =
        limit != NULL ? thread_after(user_timespec(limit)) : SIM_NEVER;
    ThreadWoken woken = THREAD_WOKEN;
    siginfo_t info;

    while (delivery_take(wanted, &info) == 0) {
        if (woken != THREAD_WOKEN) {
            return woken == THREAD_TIMED_OUT ? -EAGAIN : -EINTR;
        }
        self->awaited = wanted;
        woken = thread_wait(self, deadline);
        self->awaited = 0;
    }
    if (out != NULL) {
        user_write(out, &info, sizeof info);
    }
    return info.si_signo;
}

long
sys_rt_sigreturn(void)
{
    delivery_return();
    return thread_current->registers->general[REG_RAX];
}

long
sys_sigaltstack(const stack_t *stack, stack_t *old)
{
    Thread *self = thread_current;
    stack_t before = self->signal_stack;

    before.ss_flags |= delivery_on_signal_stack() ? SS_ONSTACK : 0;
    if (stack != NULL) {
        stack_t given = USER_GET(stack);
        bool off = given.ss_flags == SS_DISABLE;

        if (before.ss_flags & SS_ONSTACK) {
            return -EPERM;
        }
        if (!off && given.ss_flags != 0) {
            return -EINVAL;
        }
        if (!off && given.ss_size < SIGNAL_STACK_MIN) {
            return -ENOMEM;
        }
        self->signal_stack = off ? (stack_t){.ss_flags = SS_DISABLE} : given;
    }
    if (old != NULL) {
        USER_PUT(old, before);
    }
    return 0;
}

static void
send_signal(Process *process, Thread *thread, int number)
{
    if (number < 0 || number > THREAD_SIGNALS) {
        user_fail(EINVAL);
    }
    if (number != 0 && process->space != NULL) {
        thread_signal(process, thread, number,
                      thread != NULL ? SI_TKILL : SI_USER,
                      thread_current->process->id, 0);
    }
}

long
sys_kill(int id, int number)
{
    const Process *self = thread_current->process;
    long result = -ESRCH;
    Process *process;

    TAILQ_FOREACH (process, &thread_processes, link) {
        if (id > 0     ? process->id == id
            : id == -1 ? process != self
                       : process->group == (id == 0 ? self->group : -id)) {
            send_signal(process, NULL, number);
            result = 0;
        }
    }
    return result;
}

long
sys_tgkill(int process, int id, int number)
{
    Thread *thread;

    TAILQ_FOREACH (thread, &thread_all, link) {
        if (thread->id == id &&
            (process == -1 || thread->process->id == process)) {
            send_signal(thread->process, thread, number);
            return 0;
        }
    }
    return -ESRCH;
}

long
sys_tkill(int thread, int number)
{
    return sys_tgkill(-1, thread, number);
}

/* A file of signalfd(). It reads the signals of the thread that uses it. */
typedef struct SignalFile {
    File file;
    Signals wanted;
    FileWatcher watcher; /* of descriptor_signals */
} SignalFile;

static long
signals_read(File *file, UserBytes *to, off_t offset)
{
    struct signalfd_siginfo out = {.ssi_uid = THREAD_USER};
    siginfo_t info;

    assert(offset == -1);
    if (to->left < sizeof out) {
        return -EINVAL;
    }
    if (delivery_take(((SignalFile *)file)->wanted, &info) == 0) {
        return -EAGAIN;
    }
    out.ssi_signo = (uint32_t)info.si_signo;
    out.ssi_code = info.si_code;
    out.ssi_pid = (uint32_t)info.si_pid;
    out.ssi_status = info.si_status;
    user_give(to, &out, sizeof out);
    return sizeof out;
}

static unsigned
signals_poll(File *file)
{
    const Thread *self = thread_current;
    Signals pending = self->pending.set | self->process->pending.set;

    return pending & ((SignalFile *)file)->wanted ? POLLIN : 0;
}

static void
signals_hear(FileWatcher *watcher, unsigned events)
{
    descriptor_changed(
        (File *)((char *)watcher - offsetof(SignalFile, watcher)), events);
}

static void
signals_free(File *file)
{
    LIST_REMOVE(&((SignalFile *)file)->watcher, link);
    base_free(file);
}

static const FileKind signals_kind = {.name = "anon_inode:[signalfd]",
                                      .read = signals_read,
                                      .poll = signals_poll,
                                      .free = signals_free};

long
sys_signalfd4(int fd, const Signals *set, size_t size, int flags)
{
    Signals wanted = USER_GET(set) & ~UNBLOCKABLE;
    SignalFile *file = fd != -1 ? (SignalFile *)descriptor_get(fd) : NULL;

    if (size != sizeof wanted || (flags & ~(O_CLOEXEC | O_NONBLOCK)) != 0 ||
        (file != NULL && file->file.kind != &signals_kind)) {
        return -EINVAL;
    }
    if (file != NULL) {
        file->wanted = wanted;
        return fd;
    }
    file = descriptor_file(&signals_kind, sizeof *file, O_RDWR | flags);
    file->wanted = wanted;
    file->watcher.hear = signals_hear;
    LIST_INSERT_HEAD(&descriptor_signals.watchers, &file->watcher, link);
    return descriptor_add(&file->file, flags);
}
