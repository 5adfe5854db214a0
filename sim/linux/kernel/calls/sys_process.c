/* SPDX-License-Identifier: Apache-2.0 */
/* System calls that change, end and wait for threads and processes. */
#include "sim/linux/kernel/base/calls.h"

#include <asm/prctl.h>
#include <limits.h>
#include <sys/personality.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "sim/linux/kernel/base/real.h"
#include "sim/linux/kernel/calls/life.h"
#include "sim/linux/kernel/calls/loader.h"
#include "sim/linux/kernel/calls/sys_credentials.h"
#include "sim/linux/kernel/calls/sys_ptrace.h"
#include "sim/linux/kernel/calls/pidfd.h"

#define WAIT_FLAGS                                                             \
    (WNOHANG | WSTOPPED | WCONTINUED | __WALL | __WCLONE | __WNOTHREAD)
#define BY_PIDFD    3 /* P_PIDFD, which older C libraries lack */
#define TIMER_SLACK (50 * SIM_US)
/* A loop that yields waits for something. This lets the time come sooner. */
#define YIELD_TIME (20 * SIM_US)

long
sys_execve(const char *path, char *const *arguments, char *const *variables)
{
    char copy[PATH_MAX];

    user_text(copy, path, sizeof copy);
    return loader_run(copy, arguments, variables);
}

long
sys_execveat(int at, const char *path, char *const *arguments,
             char *const *variables, int flags)
{
    char copy[PATH_MAX], whole[PATH_MAX + 32];
    struct stat facts;
    long error = flags & ~(AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW)
                     ? -EINVAL
                     : sys_newfstatat(at, path, &facts, flags);

    if (error != 0 || S_ISLNK(facts.st_mode)) {
        return error ?: -ELOOP;
    }
    descriptor_release(thread_current);
    user_text(copy, path, sizeof copy);
    base_format(whole, sizeof whole, "/dev/fd/%d%s%s", at,
                copy[0] != '\0' ? "/" : "", copy);
    return sys_execve(at == AT_FDCWD || copy[0] == '/' ? copy : whole,
                      arguments, variables);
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
                (!(flags & __WALL) &&
                 (child->exit_signal != SIGCHLD) !=
                     (((unsigned)flags & __WCLONE) != 0)) ||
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
            exists |= child->space != NULL;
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
take_news(Process *child, int flags, struct rusage *usage)
{
    SimTime used = child->used + child->children_used;

    assert(child->has_news && child->parent == thread_current->process);
    if (usage != NULL) {
        USER_PUT(usage,
                 {.ru_utime = user_as_timeval(used), .ru_nvcsw = child->waits});
    }
    child->has_news = (flags & WNOWAIT) != 0;
    if (child->space == NULL && !child->has_news) {
        child->parent->children_used += used;
        life_reap(child);
    }
}

long
sys_wait4(int id, int *status, int flags, struct rusage *usage)
{
    Process *child;

    if ((unsigned)flags & ~WAIT_FLAGS) {
        return -EINVAL;
    }
    if (sys_ptrace_take_stop(id)) {
        if (status != NULL) {
            USER_PUT(status, W_STOPCODE(SIGSTOP));
        }
        return id;
    }
    child = await_child(id, flags | WEXITED);
    if (child == NULL) {
        return 0;
    }
    if (status != NULL) {
        USER_PUT(status, child->status);
    }
    id = child->id;
    take_news(child, flags, usage);
    return id;
}

long
sys_waitid(int kind, int id, siginfo_t *out, int flags, struct rusage *usage)
{
    siginfo_t info = {0};
    Process *child;
    bool may_block = true;

    if ((unsigned)kind > BY_PIDFD || (kind != P_ALL && id < (kind == P_PID)) ||
        ((unsigned)flags & ~(WAIT_FLAGS | WEXITED | WNOWAIT)) ||
        !(flags & (WEXITED | WSTOPPED | WCONTINUED))) {
        return -EINVAL;
    }
    if (kind == BY_PIDFD) {
        may_block = (descriptor_get(id)->flags & O_NONBLOCK) == 0;
        id = pidfd_id(id);
    }
    child = await_child(kind == P_ALL    ? -1
                        : kind == P_PGID ? -id
                                         : id,
                        flags | (may_block ? 0 : WNOHANG));
    if (child == NULL && !(flags & WNOHANG)) {
        return -EAGAIN;
    }
    if (child != NULL) {
        thread_child_info(child, &info);
    }
    if (out != NULL) {
        user_write(out, &info, sizeof info);
    }
    if (child != NULL) {
        take_news(child, flags, usage);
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
sys_get_robust_list(int id, struct robust_list_head **head, size_t *size)
{
    const Thread *thread = thread_find(id);

    if (thread == NULL || !life_may_control(thread->process, CAP_SYS_PTRACE)) {
        return thread == NULL ? -ESRCH : -EPERM;
    }
    user_write(head, &thread->robust_mutexes, sizeof(void *));
    USER_PUT(size, sizeof **head);
    return 0;
}

/* Addresses are never random, so ADDR_NO_RANDOMIZE changes nothing. */
long
sys_personality(unsigned flags)
{
    unsigned before = thread_current->process->personality;

    if (flags == 0 || flags == ADDR_NO_RANDOMIZE) {
        thread_current->process->personality = flags;
    } else if (flags != UINT_MAX) {
        return refusal_error(EINVAL, "the personality 0x%x", flags);
    }
    return before;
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
sys_prctl(int request, char *value, uint64_t other)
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
    case PR_SET_CHILD_SUBREAPER:
        self->process->is_subreaper = value != NULL;
        return 0;
    case PR_GET_CHILD_SUBREAPER:
        USER_PUT((int *)value, self->process->is_subreaper);
        return 0;
    case PR_SET_THP_DISABLE:
        self->process->no_huge_pages = value != NULL;
        return 0;
    case PR_GET_THP_DISABLE:
        return self->process->no_huge_pages;
    case PR_SET_TIMERSLACK:
        self->scheduling.timer_slack = (uintptr_t)value;
        return 0;
    case PR_GET_TIMERSLACK:
        return (long)(self->scheduling.timer_slack ?: TIMER_SLACK);
    case PR_GET_TID_ADDRESS:
        USER_PUT((int **)value, self->clear_id);
        return 0;
    case PR_GET_TIMING:
        return PR_TIMING_STATISTICAL;
    case PR_GET_PDEATHSIG:
        USER_PUT((int *)value, self->process->death_signal);
        return 0;
    case PR_SET_PDEATHSIG:
        if ((uintptr_t)value > THREAD_SIGNALS) {
            return -EINVAL;
        }
        self->process->death_signal = (int)(uintptr_t)value;
        return 0;
    case PR_GET_SECCOMP:
        return self->credentials.filter != NULL ? SECCOMP_MODE_FILTER : 0;
    case PR_SET_SECCOMP:
        return (uintptr_t)value - SECCOMP_MODE_STRICT > SECCOMP_SET_MODE_FILTER
                   ? -EINVAL
                   : sys_seccomp((unsigned)(uintptr_t)value -
                                     SECCOMP_MODE_STRICT,
                                 0, (void *)other);
    case PR_SET_TSC:
    case PR_SET_MM:
    case PR_MCE_KILL:
    case PR_SET_SPECULATION_CTRL:
        return refusal_error(EINVAL, "the option %d of prctl()", request);
    default:
        return sys_credentials_control(request, (uintptr_t)value, other);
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

    return parent != NULL ? parent->id : thread_current->process->id != 1;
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

/* Returns the session of the process group @group, or 0 if it has no member. */
static int
session_of(int group)
{
    const Process *process;

    TAILQ_FOREACH (process, &thread_processes, link) {
        if (process->group == group) {
            return process->session;
        }
    }
    return 0;
}

long
sys_setpgid(int id, int group)
{
    Process *self = thread_current->process, *process = existing(id);

    group = group ?: process->id;
    if (group < 0 || (process != self && process->parent != self)) {
        return group < 0 ? -EINVAL : -ESRCH;
    }
    if (process->session != self->session || process->session == process->id ||
        (group != process->id && session_of(group) != self->session)) {
        return -EPERM;
    }
    if (process != self && process->has_executed) {
        return -EACCES;
    }
    process->group = group;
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

    if (session_of(process->id) != 0) {
        return -EPERM;
    }
    process->group = process->session = process->id;
    return process->id;
}

long
sys_sched_yield(void)
{
    border_now += border_cost(YIELD_TIME);
    thread_yield();
    return 0;
}
