/* SPDX-License-Identifier: Apache-2.0 */
/* System calls that begin, change, end and wait for threads and processes. */
#include "sim/linux/base/calls.h"

#include <asm/prctl.h>
#include <limits.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "sim/linux/base/real.h"
#include "sim/linux/kernel/life.h"
#include "sim/linux/kernel/loader.h"
#include "sim/linux/kernel/trap.h"

#define AS_THREAD                                                              \
    (CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD)
#define WITH_ANY                                                               \
    (CLONE_SETTLS | CLONE_PARENT_SETTID | CLONE_CHILD_SETTID |                 \
     CLONE_CHILD_CLEARTID | CLONE_SYSVSEM | CLONE_DETACHED | CSIGNAL)
/* A loop that yields waits for something. This lets the time come sooner. */
#define YIELD_TIME (20 * SIM_US)

/* The memory of a new process does not exist yet when clone() runs. So the new
 * thread stores its id itself, at the address in clone()'s fourth argument. */
static void
begin_with_id(void)
{
    const Thread *self = thread_current;

    user_try_copy((void *)self->registers->general[REG_R10], &self->id,
                  sizeof self->id);
    trap_leave();
}

static Process *
new_process(uint64_t flags)
{
    Process *parent = thread_current->process;
    Process *process = life_begin(parent);

    process->exit_signal = (int)(flags & CSIGNAL);
    process->in_vfork = (flags & CLONE_VFORK) != 0;
    process->space = parent->space;
    process->space->users++;
    return process;
}

long
sys_clone(uint64_t flags, char *stack, int *parent_id, int *child_id,
          char *thread_pointer)
{
    Thread *self = thread_current;
    uint64_t kind = flags & ~(uint64_t)WITH_ANY;
    Process *process;
    Thread *thread;
    int id;

    if (flags & CLONE_PIDFD || (flags & CSIGNAL) > THREAD_SIGNALS) {
        return -EINVAL;
    }
    if (kind != AS_THREAD &&
        (kind & ~(uint64_t)(CLONE_VM | CLONE_VFORK)) != 0) {
        user_unsupported("clone() with the flags 0x%lx", flags);
    }
    if (thread_is_killed(self->process)) {
        return -EINTR; /* a child would escape the fault kill */
    }
    process = kind == AS_THREAD ? self->process : new_process(flags);
    id = kind == AS_THREAD ? life_new_id() : process->id;
    thread = thread_new(
        process, id, flags & CLONE_CHILD_SETTID ? begin_with_id : trap_leave);
    *thread->registers = *self->registers;
    thread->registers->general[REG_RAX] = 0;
    if (stack != NULL) {
        thread->registers->general[REG_RSP] = (greg_t)stack;
    }
    thread->thread_pointer =
        flags & CLONE_SETTLS ? (uintptr_t)thread_pointer : self->thread_pointer;
    thread->clear_id = flags & CLONE_CHILD_CLEARTID ? child_id : NULL;
    thread->blocked = self->blocked;
    memcpy(thread->name, self->name, sizeof self->name);
    if (kind != AS_THREAD) {
        thread->signal_stack = self->signal_stack;
    }
    if ((flags & CLONE_VM) == 0) {
        thread_fork_space(life_new_space(process));
    }
    if (flags & CLONE_PARENT_SETTID) {
        user_try_copy(parent_id, &id, sizeof id);
    }
    while ((process = life_find(id)) != NULL && process->in_vfork) {
        thread_wait_firmly(self->process);
    }
    return id;
}

long
sys_fork(void)
{
    return sys_clone(SIGCHLD, NULL, NULL, NULL, NULL);
}

long
sys_vfork(void)
{
    return sys_clone(CLONE_VM | CLONE_VFORK | SIGCHLD, NULL, NULL, NULL, NULL);
}

long
sys_execve(const char *path, char *const *arguments, char *const *variables)
{
    char copy[PATH_MAX];

    user_text(copy, path, sizeof copy);
    return loader_run(copy, arguments, variables);
}

long
sys_exit(int status)
{
    life_end_thread(W_EXITCODE(status & 0xff, 0));
}

long
sys_exit_group(int status)
{
    life_end_process(W_EXITCODE(status & 0xff, 0));
}

/* Waits for news of a child. @id selects it, as for wait4(). Returns NULL if
 * there are none and @flags has WNOHANG. */
static Process *
await_child(int id, int flags)
{
    const Process *self = thread_current->process;
    bool interrupted = false;

    for (;;) {
        bool exists = false;
        Process *child;

        TAILQ_FOREACH (child, &thread_processes, link) {
            if (child->parent != self ||
                (id > 0 ? child->id != id
                        : id != -1 &&
                              child->group != (id == 0 ? self->group : -id))) {
                continue;
            }
            if (child->has_news &&
                (flags & (child->space == NULL ? WEXITED
                          : child->stopped     ? WSTOPPED
                                               : WCONTINUED)) != 0) {
                return child;
            }
            exists = true;
        }
        if (!exists || interrupted) {
            user_fail(exists ? -USER_RESTART : ECHILD);
        }
        if (flags & WNOHANG) {
            return NULL;
        }
        interrupted = thread_wait(self, SIM_NEVER) == THREAD_INTERRUPTED;
    }
}

static void
take_news(Process *child, struct rusage *usage)
{
    assert(child->has_news && child->parent == thread_current->process);
    if (usage != NULL) {
        USER_PUT(usage, {.ru_utime = user_as_timeval(child->used)});
    }
    child->has_news = false;
    if (child->space == NULL) {
        life_reap(child);
    }
}

long
sys_wait4(int id, int *status, int flags, struct rusage *usage)
{
    Process *child = await_child(id, flags | WEXITED);

    if (child == NULL) {
        return 0;
    }
    if (status != NULL) {
        USER_PUT(status, child->status);
    }
    id = child->id;
    take_news(child, usage);
    return id;
}

long
sys_waitid(int kind, int id, siginfo_t *out, int flags, struct rusage *usage)
{
    siginfo_t info = {0};
    Process *child;

    if (kind != P_ALL && kind != P_PID && kind != P_PGID) {
        return -EINVAL;
    }
    child = await_child(kind == P_ALL ? -1 : kind == P_PID ? id : -id, flags);
    if (child != NULL) {
        thread_child_info(child, &info);
    }
    if (out != NULL) {
        user_write(out, &info, sizeof info);
    }
    if (child != NULL && (flags & WNOWAIT) == 0) {
        take_news(child, usage);
    }
    return 0;
}

long
sys_set_tid_address(int *id)
{
    thread_current->clear_id = id;
    return thread_current->id;
}

long
sys_set_robust_list(struct robust_list_head *head, size_t size)
{
    if (size != sizeof *head) {
        return -EINVAL;
    }
    thread_current->robust_mutexes = head;
    return 0;
}

long
sys_arch_prctl(int request, uintptr_t *value)
{
    Thread *self = thread_current;

    if (request == ARCH_GET_FS) {
        USER_PUT(value, self->thread_pointer);
        return 0;
    }
    if (request != ARCH_SET_FS) {
        return -EINVAL;
    }
    if ((uintptr_t)value >= BASE_KERNEL) {
        return -EPERM;
    }
    self->thread_pointer = (uintptr_t)value;
    self->process->space->thread_pointer = (uintptr_t)value;
    return REAL(arch_prctl, ARCH_SET_FS, value);
}

long
sys_prctl(int request, char *value)
{
    Thread *self = thread_current;

    switch (request) {
    case PR_SET_NAME:
        memset(self->name, 0, sizeof self->name);
        for (size_t i = 0; i < sizeof self->name - 1 &&
                           (self->name[i] = USER_GET(value + i)) != '\0';
             i++) {
        }
        return 0;
    case PR_GET_NAME:
        user_write(value, self->name, sizeof self->name);
        return 0;
    case PR_SET_PDEATHSIG:
        if ((uintptr_t)value > THREAD_SIGNALS) {
            return -EINVAL;
        }
        self->process->death_signal = (int)(uintptr_t)value;
        return 0;
    case PR_SET_DUMPABLE:
    case PR_GET_DUMPABLE:
    case PR_SET_NO_NEW_PRIVS:
    case PR_SET_THP_DISABLE:
    case PR_SET_TIMERSLACK:
    case PR_CAPBSET_READ:
        return 0;
    default:
        return -EINVAL; /* as from a Linux that is too old for it */
    }
}

static Process *
existing(int id)
{
    Process *process = life_find(id);

    if (process == NULL) {
        user_fail(ESRCH);
    }
    return process;
}

long
sys_getpid(void)
{
    return thread_current->process->id;
}

long
sys_gettid(void)
{
    return thread_current->id;
}

long
sys_getppid(void)
{
    const Process *parent = thread_current->process->parent;

    return parent != NULL ? parent->id : 1;
}

long
sys_getpgrp(void)
{
    return sys_getpgid(0);
}

long
sys_getpgid(int id)
{
    return existing(id)->group;
}

long
sys_setpgid(int id, int group)
{
    Process *process = existing(id);

    if (group < 0 || process->session == process->id) {
        return group < 0 ? -EINVAL : -EPERM;
    }
    process->group = group != 0 ? group : process->id;
    return 0;
}

long
sys_getsid(int id)
{
    return existing(id)->session;
}

long
sys_setsid(void)
{
    Process *process = thread_current->process;

    if (process->group == process->id) {
        return -EPERM;
    }
    process->group = process->session = process->id;
    return process->id;
}

long
sys_sched_yield(void)
{
    border_now += YIELD_TIME;
    thread_yield();
    return 0;
}
