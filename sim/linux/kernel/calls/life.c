/* SPDX-License-Identifier: Apache-2.0 */
/* A process always ends in one of its own threads, even if it was killed. So
 * its real process is the one that runs, and can end, too. */
#include "sim/linux/kernel/calls/life.h"

#include <linux/futex.h>
#include <sys/mman.h>
#include <sys/wait.h>

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/base/real.h"
#include "sim/linux/kernel/calls/areas.h"
#include "sim/linux/kernel/calls/inspect.h"
#include "sim/linux/kernel/calls/pidfd.h"
#include "sim/linux/kernel/calls/semaphores.h"
#include "sim/linux/kernel/calls/sys_ptrace.h"
#include "sim/linux/kernel/calls/sys_time.h"
#include "sim/linux/kernel/files/mirror.h"
#include "sim/linux/kernel/files/pty.h"

#define STACK_SPARE ((uintptr_t)128 << 10) /* that Linux gives a new stack */

/* Some programs take the low ids for signs of a container. */
#define FIRST_ID 100
/* With those that nobody has waited for. It is the default of pid_max. */
#define PROCESSES_MAX 32768u

void (*life_ended)(const Process *process);

/* Counts only the processes that have been reaped. */
static LifeTotals past = {.last_id = FIRST_ID - 1};
static unsigned process_count;

int
life_new_id(void)
{
    return ++past.last_id;
}

void
life_renew_ids(void)
{
    past.last_id = process_count == 0 ? FIRST_ID - 1 : past.last_id;
}

LifeTotals
life_totals(void)
{
    LifeTotals totals = past;
    const Process *process;

    TAILQ_FOREACH (process, &thread_processes, link) {
        totals.used += process->used;
        totals.waits += process->waits;
        totals.threads += process->thread_count;
    }
    return totals;
}

static void
set_defaults(Process *process)
{
    process->group = process->session = process->id;
    process->umask = 022;
    process->program = base_strdup("");
    for (int i = 0; i < RLIM_NLIMITS; i++) {
        process->limits[i] = (struct rlimit){RLIM_INFINITY, RLIM_INFINITY};
    }
    process->limits[RLIMIT_STACK].rlim_cur = AREAS_STACK_SIZE;
    process->limits[RLIMIT_CORE].rlim_cur = 0;
    process->limits[RLIMIT_NICE] = (struct rlimit){0, 0};
    process->limits[RLIMIT_RTPRIO] = (struct rlimit){0, 0};
    process->limits[RLIMIT_SIGPENDING] = (struct rlimit){65536, 65536};
    process->limits[RLIMIT_NOFILE] = (struct rlimit){65536, 65536};
}

Process *
life_begin(Process *parent, int id)
{
    Process *process = base_new(Process);

    if (++process_count > PROCESSES_MAX) {
        border_defeat(MAILBOX_DEFEAT_LIMIT, 0,
                      "it has more than %u processes; wait for those that end",
                      PROCESSES_MAX);
    }
    process->id = id;
    process->parent = parent;
    TAILQ_INIT(&process->threads);
    TAILQ_INIT(&process->pending.queue);
    process->credentials = *credentials_current();
    process->started_at = border_now;
    descriptor_inherit(process, parent);
    TAILQ_INSERT_TAIL(&thread_processes, process, link);
    if (parent == NULL) {
        set_defaults(process);
        return process;
    }
    process->is_visitor = parent->is_visitor;
    process->is_check = parent->is_check;
    process->is_exec = parent->is_exec;
    process->group = parent->group;
    process->session = parent->session;
    process->left_terminal = parent->left_terminal;
    process->umask = parent->umask;
    process->personality = parent->personality;
    process->no_huge_pages = parent->no_huge_pages;
    process->folder = descriptor_ref(parent->folder);
    process->root = parent->root != NULL ? descriptor_ref(parent->root) : NULL;
    process->undumpable = parent->undumpable;
    process->program = base_strdup(parent->program);
    process->oom_score = parent->oom_score;
    memcpy(process->limits, parent->limits, sizeof parent->limits);
    memcpy(process->actions, parent->actions, sizeof parent->actions);
    return process;
}

Space *
life_new_space(Process *process)
{
    Space *old = process->space;

    process->space = base_new(Space);
    process->space->users = 1;
    process->space->areas = areas_copy(old != NULL ? old->areas : NULL);
    if (old != NULL) {
        assert(old->users > 1);
        old->users--;
    }
    return process->space;
}

Process *
life_find(int id)
{
    const Thread *thread = thread_find(id);

    return thread != NULL ? thread->process : thread_find_process(id);
}

static bool
are_all(const Ids *ids, unsigned id)
{
    return ids->real == id && ids->effective == id && ids->saved == id;
}

bool
life_may_control(const Process *process, unsigned capability)
{
    const Credentials *self = credentials_current();

    return process == thread_current->process ||
           credentials_capable(capability) ||
           (are_all(&process->credentials.user, self->user.real) &&
            are_all(&process->credentials.group, self->group.real));
}

void
life_reap(Process *process)
{
    assert(process->space == NULL && process->thread_count == 0);
    TAILQ_REMOVE(&thread_processes, process, link);
    thread_drop_signals(&process->pending, ~(Signals)0);
    base_free(process->program);
    past.used += process->used;
    past.waits += process->waits;
    process_count--;
    base_free(process);
}

void
life_clear_handlers(Process *process)
{
    for (int number = 1; number <= THREAD_SIGNALS; number++) {
        if (process->actions[number].handler != (uintptr_t)SIG_IGN) {
            process->actions[number] = (SignalAction){0};
        }
    }
}

void
life_fit_stack(void)
{
    uintptr_t used = (uintptr_t)thread_current->registers->general[REG_RSP];
    const Process *process = thread_current->process;
    const Areas *areas = process->space->areas;
    uintptr_t end = areas->mapped[areas->count - 1].start;
    uintptr_t start = AREAS_STACK_END -
                      base_page_up(MIN(process->limits[RLIMIT_STACK].rlim_cur,
                                       LIFE_STACK_MAX));

    if (start < end) {
        sys_mmap((char *)start, end - start, PROT_READ | PROT_WRITE,
                 MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0);
    } else if (used > end + STACK_SPARE && start > end && end >= AREAS_TOP) {
        start = MIN(start, base_page_up(used - STACK_SPARE));
        sys_munmap((char *)end, start - end);
    }
}

void
life_end_vfork(Process *process)
{
    process->in_vfork = false;
    thread_wake(&process->in_vfork);
}

/* The lowest bit of a link in a robust list marks priority inheritance. */
static void *
untagged(struct robust_list *link)
{
    return (void *)((uintptr_t)link & ~(uintptr_t)1);
}

static void
abandon_mutex(const Thread *thread, char *entry, long offset)
{
    uint32_t *futex = (uint32_t *)(entry + offset), word;

    if (entry != NULL && user_try_copy(&word, futex, sizeof word) &&
        (word & FUTEX_TID_MASK) == (uint32_t)thread->id) {
        word = (word & FUTEX_WAITERS) | FUTEX_OWNER_DIED;
        user_try_copy(futex, &word, sizeof word);
        sys_futex(futex, FUTEX_WAKE, 1, NULL, NULL, 0);
    }
}

void
life_abandon_mutexes(Thread *thread)
{
    struct robust_list_head *place = thread->robust_mutexes, head;
    struct robust_list *entry;

    assert(thread->process == thread_current->process);
    thread->robust_mutexes = NULL;
    if (place == NULL || !user_try_copy(&head, place, sizeof head)) {
        return;
    }
    entry = head.list.next;
    for (int i = 0; i < ROBUST_LIST_LIMIT && entry != &place->list; i++) {
        abandon_mutex(thread, untagged(entry), head.futex_offset);
        if (!user_try_copy(&entry, untagged(entry), sizeof(void *))) {
            break;
        }
    }
    abandon_mutex(thread, untagged(head.list_op_pending), head.futex_offset);
}

void
life_end_other_threads(void)
{
    Thread *next;

    /* A thread that is about to end must not take the wake-up of a mutex. */
    TAILQ_FOREACH (next, &thread_current->process->threads, sibling) {
        next->futex_bits = 0;
    }
    for (Thread *one = TAILQ_FIRST(&thread_current->process->threads);
         one != NULL; one = next) {
        next = TAILQ_NEXT(one, sibling);
        if (one != thread_current) {
            life_abandon_mutexes(one);
            descriptor_release(one);
            thread_free(one);
        }
    }
}

static bool
is_waited_for(const Process *process)
{
    const SignalAction *action =
        process->parent != NULL ? &process->parent->actions[SIGCHLD] : NULL;

    return action != NULL && action->handler != (uintptr_t)SIG_IGN &&
           (action->flags & SA_NOCLDWAIT) == 0;
}

static void
abandon_children(const Process *parent)
{
    Process *reaper = parent->parent, *next;

    while (reaper != NULL && !reaper->is_subreaper && reaper->id != 1) {
        reaper = reaper->parent;
    }
    for (Process *one = TAILQ_FIRST(&thread_processes); one != NULL;
         one = next) {
        next = TAILQ_NEXT(one, link);
        if (one->parent != parent) {
            continue;
        }
        one->parent = reaper;
        one->exit_signal = SIGCHLD;
        one->is_daemon = parent->is_daemon;
        if (one->stopped && one->group != parent->group &&
            one->session == parent->session && thread_is_orphaned(one->group)) {
            thread_signal_all(-one->group, SIGHUP);
            thread_signal_all(-one->group, SIGCONT);
        }
        if (one->space == NULL && is_waited_for(one)) {
            thread_tell_parent(one, one->status);
        } else if (one->space == NULL) {
            life_reap(one);
        } else if (one->death_signal != 0) {
            thread_signal(one, NULL, one->death_signal, SI_USER, parent->id, 0);
        }
    }
}

void
life_end_process(int status)
{
    Process *process = thread_current->process;

    inspect_end(status);
    memcpy(process->last_name, TAILQ_FIRST(&process->threads)->name,
           THREAD_NAME_SIZE);
    life_end_other_threads();
    mirror_await_ended_threads();
    life_abandon_mutexes(thread_current);
    descriptor_release(thread_current);
    descriptor_close_all(process);
    descriptor_unref(process->folder);
    if (process->root != NULL) {
        descriptor_unref(process->root);
    }
    sys_time_end_timers(process, true);
    thread_free(thread_current);
    if (--process->space->users == 0) {
        /* The real process stays until another one takes over. */
        areas_free(process->space->areas, process);
        REAL(munmap, 0, BASE_KERNEL);
    }
    process->space = NULL;
    pty_leave(process);
    sys_ptrace_release(process);
    abandon_children(process);
    life_end_vfork(process);
    thread_tell_parent(process, status);
    semaphores_undo(process);
    pidfd_ended(process);
    life_ended(process);
    if (!is_waited_for(process)) {
        life_reap(process);
    }
    thread_leave();
}

void
life_end_thread(int status)
{
    Thread *self = thread_current;

    if (self->process->thread_count == 1) {
        life_end_process(status);
    }
    life_abandon_mutexes(self);
    if (self->clear_id != NULL &&
        user_try_copy(self->clear_id, &(int){0}, sizeof(int))) {
        sys_futex((uint32_t *)self->clear_id, FUTEX_WAKE, 1, NULL, NULL, 0);
    }
    descriptor_release(self);
    self->blocked = ~(Signals)0;
    thread_pass_signals(self->process, self->blocked);
    thread_free(self);
    thread_leave();
}
