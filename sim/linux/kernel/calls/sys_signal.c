/* SPDX-License-Identifier: Apache-2.0 */
/* System calls for signals. They reach only the processes of this node. */
#include "sim/linux/kernel/base/calls.h"

#include <sys/signalfd.h>

#include "sim/linux/kernel/calls/delivery.h"
#include "sim/linux/kernel/calls/life.h"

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
    SimTime deadline = user_deadline(limit);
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
        int mode = given.ss_flags & ~DELIVERY_AUTODISARM;
        bool off = mode == SS_DISABLE;

        if (before.ss_flags & SS_ONSTACK) {
            return -EPERM;
        }
        if (mode > SS_DISABLE) {
            return -EINVAL;
        }
        if (!off && given.ss_size < SIGNAL_STACK_MIN) {
            return -ENOMEM;
        }
        given.ss_flags &= DELIVERY_AUTODISARM;
        self->signal_stack = off ? (stack_t){.ss_flags = SS_DISABLE} : given;
    }
    if (old != NULL) {
        USER_PUT(old, before);
    }
    return 0;
}

static bool
may_signal(const Process *process, int number)
{
    const Ids *from = &credentials_current()->user,
              *to = &process->credentials.user;
    const Process *self = thread_current->process;

    return process == self || from->real == to->real ||
           from->real == to->saved || from->effective == to->real ||
           from->effective == to->saved || credentials_capable(CAP_KILL) ||
           (number == SIGCONT && process->session == self->session);
}

/* Programs cannot send process 1 the signals that thread_ignores() lets by. */
static bool
is_immune(const Process *process, int number)
{
    return process->id == 1 &&
           process->actions[number].handler == (uintptr_t)SIG_DFL &&
           !thread_ignores(process, number) &&
           (number != SIGABRT || process != thread_current->process);
}

/* @given is in the program's memory. Each pointer may be NULL. */
static long
send_signal(Process *process, Thread *thread, int number,
            const siginfo_t *given)
{
    siginfo_t info = {.si_code = thread != NULL ? SI_TKILL : SI_USER};

    info.si_pid = thread_current->process->id;
    info.si_uid = credentials_current()->user.real;
    if (given != NULL) {
        info = USER_GET(given);
    }
    info.si_signo = number;
    if (process == NULL || (unsigned)number > THREAD_SIGNALS) {
        return process == NULL ? -ESRCH : -EINVAL;
    }
    /* A process may pose as the kernel or as kill() only to itself. */
    if (!may_signal(process, number) ||
        (given != NULL && process != thread_current->process &&
         (info.si_code >= 0 || info.si_code == SI_TKILL))) {
        return -EPERM;
    }
    return number == 0 || process->space == NULL ||
                   is_immune(process, number) ||
                   thread_queue_signal(process, thread, &info)
               ? 0
               : -EAGAIN;
}

long
sys_kill(int id, int number)
{
    const Process *self = thread_current->process;
    long result = -ESRCH;
    Process *process;

    if (id > 0) {
        return send_signal(life_find(id), NULL, number, NULL);
    }
    TAILQ_FOREACH (process, &thread_processes, link) {
        if (id == -1 ? process != self && process->id != 1
                     : -process->group == (id ?: -self->group)) {
            long error = send_signal(process, NULL, number, NULL);

            result = result == 0 ? 0 : error;
        }
    }
    return result;
}

long
sys_rt_sigqueueinfo(int id, int number, const siginfo_t *info)
{
    return id > 0 ? send_signal(life_find(id), NULL, number, info) : -ESRCH;
}

long
sys_rt_tgsigqueueinfo(int process, int id, int number, const siginfo_t *info)
{
    Thread *thread = thread_find(id);

    return process <= 0 || id <= 0 ? -EINVAL
           : thread == NULL || thread->process->id != process
               ? -ESRCH
               : send_signal(thread->process, thread, number, info);
}

long
sys_tgkill(int process, int id, int number)
{
    return sys_rt_tgsigqueueinfo(process, id, number, NULL);
}

long
sys_tkill(int id, int number)
{
    const Process *process = life_find(id);

    return sys_tgkill(process != NULL ? process->id : id, id, number);
}

/* A file of signalfd(). It reads the signals of the thread that uses it. */
typedef struct SignalFile {
    File file;
    Signals wanted;
    FileWatcher watcher; /* of descriptor_signals */
} SignalFile;

static struct signalfd_siginfo
describe(const siginfo_t *info)
{
    struct signalfd_siginfo out = {.ssi_signo = (uint32_t)info->si_signo,
                                   .ssi_code = info->si_code};

    if (info->si_code == SI_TIMER) {
        out.ssi_tid = (uint32_t)info->si_timerid;
        out.ssi_overrun = (uint32_t)info->si_overrun;
    } else if (info->si_code > 0 && info->si_signo != SIGCHLD) {
        out.ssi_band = (uint32_t)info->si_band;
        out.ssi_fd = info->si_fd;
    } else {
        out.ssi_pid = (uint32_t)info->si_pid;
        out.ssi_uid = info->si_uid;
        out.ssi_status = info->si_code > 0 ? info->si_status : 0;
    }
    if (info->si_code < 0) {
        out.ssi_int = info->si_int;
        out.ssi_ptr = (uintptr_t)info->si_ptr;
    }
    return out;
}

static long
signals_read(File *file, UserBytes *to, off_t offset)
{
    struct signalfd_siginfo out;
    size_t room = to->left;
    siginfo_t info;

    assert(offset == -1);
    while (to->left >= sizeof out &&
           delivery_take(((SignalFile *)file)->wanted, &info) != 0) {
        out = describe(&info);
        user_give(to, &out, sizeof out);
    }
    return room < sizeof out ? -EINVAL : (long)(room - to->left) ?: -EAGAIN;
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
        descriptor_changed(&file->file, POLLIN);
        return fd;
    }
    file = descriptor_file(&signals_kind, sizeof *file, O_RDWR | flags);
    file->wanted = wanted;
    file->watcher.hear = signals_hear;
    LIST_INSERT_HEAD(&descriptor_signals.watchers, &file->watcher, link);
    return descriptor_add(&file->file, flags);
}

long
sys_signalfd(int fd, const Signals *set, size_t size)
{
    return sys_signalfd4(fd, set, size, 0);
}
