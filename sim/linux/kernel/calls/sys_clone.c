/* SPDX-License-Identifier: Apache-2.0 */
/* System calls that begin threads and processes. */
#include "sim/linux/kernel/base/calls.h"

#include <sys/mman.h>

#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/calls/areas.h"
#include "sim/linux/kernel/calls/life.h"
#include "sim/linux/kernel/calls/memory_limit.h"
#include "sim/linux/kernel/calls/pidfd.h"
#include "sim/linux/kernel/calls/trap.h"

/* Threads share all of these, and processes none. */
#define AS_THREAD (CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD)
/* The tracer of LeakSanitizer. It leaves the descriptors and the working folder
 * as they are, so it gets copies. */
#define AS_TRACER (CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_UNTRACED)
#define NAMESPACES                                                             \
    (CLONE_NEWNS | CLONE_NEWCGROUP | CLONE_NEWUTS | CLONE_NEWIPC |             \
     CLONE_NEWUSER | CLONE_NEWPID | CLONE_NEWNET | CLONE_NEWTIME |             \
     CLONE_INTO_CGROUP)

/* The memory of a new process does not exist yet when clone() runs. So the new
 * thread stores its id itself. */
static void
begin(void)
{
    const Thread *self = thread_current;

    if (self->set_id != NULL) {
        user_try_copy(self->set_id, &self->id, sizeof self->id);
    }
    trap_leave();
}

/* Like begin(), but first drops what a copy of a space does not inherit. */
static void
begin_in_copy(void)
{
    const Areas *left = areas_current()->sets[AREAS_NOT_FORKED];
    const Areas *wiped;

    while (left != NULL && left->count > 0) {
        sys_munmap((char *)left->mapped->start,
                   left->mapped->end - left->mapped->start);
    }
    sys_munlockall();
    wiped = areas_current()->sets[AREAS_WIPED];
    for (size_t i = 0; wiped != NULL && i < wiped->count; i++) {
        sys_madvise((char *)wiped->mapped[i].start,
                    wiped->mapped[i].end - wiped->mapped[i].start,
                    MADV_DONTNEED);
    }
    begin();
}

static bool
has_too_many_threads(void)
{
    rlim_t limit = thread_current->process->limits[RLIMIT_NPROC].rlim_cur,
           count = 0;
    uid_t user = credentials_current()->user.real;
    const Process *process;

    TAILQ_FOREACH (process, &thread_processes, link) {
        count += process->credentials.user.real == user
                     ? MAX(process->thread_count, 1)
                     : 0;
    }
    if (life_totals().threads >= settings_pids()) {
        return true;
    }
    return count >= limit && user != 0 &&
           !credentials_capable(CAP_SYS_RESOURCE);
}

/* Returns 0 if the request can be granted, or else a negative errno value. */
static long
check(const struct clone_args *request)
{
    uint64_t flags = request->flags, shared = flags & AS_THREAD;

    if (request->exit_signal > THREAD_SIGNALS ||
        flags >= 2 * CLONE_INTO_CGROUP ||
        ((flags & CLONE_THREAD) &&
         (flags & (CLONE_SIGHAND | CLONE_PIDFD)) != CLONE_SIGHAND) ||
        ((flags & CLONE_SIGHAND) &&
         (flags & (CLONE_VM | CLONE_CLEAR_SIGHAND)) != CLONE_VM)) {
        return -EINVAL;
    }
    if ((flags & NAMESPACES) || request->set_tid != 0 ||
        (shared != 0 && shared != AS_THREAD && flags != AS_TRACER)) {
        return refusal_error(flags & NAMESPACES ? EPERM : EINVAL,
                             "clone() with the flags 0x%lx", flags);
    }
    if (thread_is_killed(thread_current->process)) {
        return -EINTR; /* a child would escape the fault kill */
    }
    return has_too_many_threads() ? -EAGAIN : 0;
}

static Process *
new_process(const struct clone_args *request, int id)
{
    Process *parent = thread_current->process;
    Process *process = life_begin(parent, id);

    process->exit_signal = (int)request->exit_signal;
    process->in_vfork = (request->flags & CLONE_VFORK) != 0;
    process->space = parent->space;
    process->space->users++;
    if (request->flags & CLONE_PARENT) {
        process->parent = parent->parent;
        process->exit_signal = parent->exit_signal;
    }
    if (request->flags & CLONE_CLEAR_SIGHAND) {
        life_clear_handlers(process);
    }
    return process;
}

static void
inherit(Thread *thread, const struct clone_args *request)
{
    const Thread *self = thread_current;
    Scheduling *scheduling = &thread->scheduling;
    uint64_t flags = request->flags;

    *thread->registers = *self->registers;
    thread->registers->general[REG_RAX] = 0;
    if (request->stack != 0) {
        thread->registers->general[REG_RSP] =
            (greg_t)(request->stack + request->stack_size);
    }
    thread->thread_pointer =
        flags & CLONE_SETTLS ? request->tls : self->thread_pointer;
    thread->set_id =
        flags & CLONE_CHILD_SETTID ? (int *)request->child_tid : NULL;
    thread->clear_id =
        flags & CLONE_CHILD_CLEARTID ? (int *)request->child_tid : NULL;
    thread->blocked = self->blocked;
    memcpy(thread->name, self->name, sizeof self->name);
    if ((flags & (CLONE_VM | CLONE_VFORK)) != CLONE_VM) {
        thread->signal_stack = self->signal_stack;
    }
    *scheduling = self->scheduling;
    if (scheduling->resets_on_fork) {
        scheduling->policy =
            scheduling->priority > 0 ? SCHED_NORMAL : scheduling->policy;
        scheduling->nice = MAX(scheduling->nice, 0);
        scheduling->priority = 0;
        scheduling->resets_on_fork = false;
    }
}

static long
start(const struct clone_args *request)
{
    uint64_t flags = request->flags;
    long error = check(request);
    int id = life_new_id();
    Process *process;

    /* Only the parent gets the pidfd, so this merely tests for room. */
    if (error == 0 && (flags & CLONE_PIDFD)) {
        USER_PUT((int *)request->pidfd, -1);
        error = pidfd_new(id, 0);
        error = error < 0 ? error : sys_close((int)error);
    }
    if (error != 0) {
        return error;
    }
    process = flags & CLONE_THREAD ? thread_current->process
                                   : new_process(request, id);
    inherit(thread_new(process, id, flags & CLONE_VM ? begin : begin_in_copy),
            request);
    if ((flags & CLONE_VM) == 0) {
        memory_limit_fork(life_new_space(process));
        thread_fork_space(process->space);
    }
    if (flags & CLONE_PIDFD) {
        USER_PUT((int *)request->pidfd, pidfd_new(id, 0));
    }
    if (flags & CLONE_PARENT_SETTID) {
        user_try_copy((void *)request->parent_tid, &id, sizeof id);
    }
    while ((process = thread_find_process(id)) != NULL && process->in_vfork) {
        thread_wait_firmly(&process->in_vfork);
    }
    return id;
}

long
sys_clone3(const struct clone_args *given, size_t size)
{
    struct clone_args request = {0};

    if (size < CLONE_ARGS_SIZE_VER0 || size > BASE_PAGE) {
        return size > BASE_PAGE ? -E2BIG : -EINVAL;
    }
    user_read(&request, given, MIN(size, sizeof request));
    return (request.stack == 0) != (request.stack_size == 0) ? -EINVAL
                                                             : start(&request);
}

long
sys_clone(uint64_t flags, char *stack, int *parent_id, int *child_id,
          char *thread_pointer)
{
    return start(&(struct clone_args){.flags = flags & (UINT32_MAX ^ CSIGNAL),
                                      .exit_signal = flags & CSIGNAL,
                                      .stack = (uintptr_t)stack,
                                      .pidfd = (uintptr_t)parent_id,
                                      .parent_tid = (uintptr_t)parent_id,
                                      .child_tid = (uintptr_t)child_id,
                                      .tls = (uintptr_t)thread_pointer});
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
