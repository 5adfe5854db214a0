/* SPDX-License-Identifier: Apache-2.0 */
/* Policies and priorities of threads, as in sched(7). They are checked, kept
 * and inherited. The order of threads stays that of a machine with a CPU for
 * each. */
#include "sim/linux/kernel/base/calls.h"

#include <linux/sched/types.h>

#include "sim/linux/kernel/calls/machine_facts.h"

/* getpriority() and RLIMIT_NICE count down from this. */
#define NICE_ZERO          20
#define KEEP_POLICY        (-1)
#define IO_CLASS(priority) ((unsigned)(priority) >> 13)

enum { IO_NONE, IO_REAL_TIME, IO_BEST_EFFORT, IO_IDLE };

static Thread *
existing(int id)
{
    Thread *thread = thread_find(id);

    if (thread == NULL) {
        user_fail(id < 0 ? EINVAL : ESRCH);
    }
    return thread;
}

static bool
may_change(const Thread *thread)
{
    uid_t user = credentials_current()->user.effective;

    return user == thread->credentials.user.real ||
           user == thread->credentials.user.effective ||
           credentials_capable(CAP_SYS_NICE);
}

static bool
may_reach(const Thread *thread, int nice)
{
    return (rlim_t)(NICE_ZERO - nice) <=
               thread->process->limits[RLIMIT_NICE].rlim_cur ||
           credentials_capable(CAP_SYS_NICE);
}

long
sys_sched_get_priority_max(int policy)
{
    static const int highest[] = {0, 99, 99, 0, -EINVAL, 0, 0};

    return (size_t)policy < COUNT_OF(highest) ? highest[policy] : -EINVAL;
}

long
sys_sched_get_priority_min(int policy)
{
    return MIN(sys_sched_get_priority_max(policy), 1);
}

static void
count_cpus(Thread *thread)
{
    uint64_t cpus = machine_facts_affinity(thread);

    thread->scheduling.has_one_cpu = (cpus & (cpus - 1)) == 0;
}

static long
set_policy(Thread *thread, int policy, int priority, int nice)
{
    Scheduling old = thread->scheduling, new = old;
    rlim_t limit = thread->process->limits[RLIMIT_RTPRIO].rlim_cur;
    bool gains;

    if (policy != KEEP_POLICY) {
        new.policy = policy & ~SCHED_RESET_ON_FORK;
        new.resets_on_fork = policy != new.policy;
    }
    new.priority = priority;
    new.nice = priority > 0 ? old.nice : MAX(-20, MIN(nice, 19));
    if (new.policy == SCHED_DEADLINE) {
        return refusal_error(EINVAL, "the policy SCHED_DEADLINE");
    }
    if (priority < MAX(sys_sched_get_priority_min(new.policy), 0) ||
        priority > sys_sched_get_priority_max(new.policy)) {
        return -EINVAL;
    }
    gains = (priority > old.priority && (rlim_t)priority > limit) ||
            (priority > 0 && new.policy != old.policy &&limit == 0) ||
            (old.resets_on_fork && !new.resets_on_fork);
    if (new.nice < old.nice ||
        (old.policy == SCHED_IDLE && new.policy != SCHED_IDLE)) {
        gains |= !may_reach(thread, new.nice);
    }
    if (!may_change(thread) || (gains && !credentials_capable(CAP_SYS_NICE))) {
        return -EPERM;
    }
    if (old.priority == 0) {
        thread->used_at_wait = thread->used;
    }
    thread->scheduling = new;
    count_cpus(thread);
    if (priority != old.priority && thread->scheduling.has_one_cpu) {
        thread_yield();
    }
    return 0;
}

long
sys_sched_setscheduler(int id, int policy, const int *priority)
{
    Thread *thread = existing(id);

    return policy < 0 || priority == NULL
               ? -EINVAL
               : set_policy(thread, policy, USER_GET(priority),
                            thread->scheduling.nice);
}

long
sys_sched_getscheduler(int id)
{
    const Scheduling *now = &existing(id)->scheduling;

    return now->policy | (now->resets_on_fork ? SCHED_RESET_ON_FORK : 0);
}

long
sys_sched_setparam(int id, const int *priority)
{
    return sys_sched_setscheduler(id, (int)sys_sched_getscheduler(id),
                                  priority);
}

long
sys_sched_getparam(int id, int *priority)
{
    USER_PUT(priority, existing(id)->scheduling.priority);
    return 0;
}

long
sys_sched_setattr(int id, const void *attributes, unsigned flags)
{
    Thread *thread = existing(id);
    struct sched_attr given;

    user_read(&given, attributes, SCHED_ATTR_SIZE_VER0);
    if (flags != 0 || given.sched_policy > SCHED_DEADLINE ||
        given.sched_flags > SCHED_FLAG_ALL) {
        return -EINVAL;
    }
    if (given.sched_flags & SCHED_FLAG_UTIL_CLAMP) {
        return refusal_error(EOPNOTSUPP, "utilisation clamps");
    }
    if (given.sched_flags & SCHED_FLAG_RESET_ON_FORK) {
        given.sched_policy |= SCHED_RESET_ON_FORK;
    }
    if (given.sched_flags & SCHED_FLAG_KEEP_PARAMS) {
        given.sched_priority = (unsigned)thread->scheduling.priority;
        given.sched_nice = thread->scheduling.nice;
    }
    return set_policy(thread,
                      given.sched_flags & SCHED_FLAG_KEEP_POLICY
                          ? KEEP_POLICY
                          : (int)given.sched_policy,
                      (int)given.sched_priority, given.sched_nice);
}

long
sys_sched_getattr(int id, void *out, unsigned size, unsigned flags)
{
    const Scheduling *now = &existing(id)->scheduling;
    struct sched_attr found = {.size = MIN(size, SCHED_ATTR_SIZE_VER1),
                               .sched_policy = (unsigned)now->policy,
                               .sched_flags = now->resets_on_fork,
                               .sched_nice = now->priority > 0 ? 0 : now->nice,
                               .sched_priority = (unsigned)now->priority};

    if (flags != 0 || size < SCHED_ATTR_SIZE_VER0 || size > BASE_PAGE) {
        return -EINVAL;
    }
    user_write(out, &found, found.size);
    return 0;
}

long
sys_sched_rr_get_interval(int id, struct timespec *out)
{
    bool takes_turns = existing(id)->scheduling.policy == SCHED_RR;

    USER_PUT(out, user_as_timespec(takes_turns ? 100 * SIM_MS : 0));
    return 0;
}

/* Returns the next thread after @previous that @kind and @id select, as for
 * setpriority(), or NULL. Fails if @previous is NULL and there is none. */
static Thread *
next_selected(int kind, int id, const Thread *previous)
{
    const Thread *self = thread_current;
    Thread *one = previous != NULL ? TAILQ_NEXT(previous, link)
                                   : TAILQ_FIRST(&thread_all);

    while (one != NULL &&
           (kind == PRIO_PROCESS ? one->id != (id ?: self->id)
            : kind == PRIO_PGRP
                ? one->process->group != (id ?: self->process->group)
                : one->credentials.user.real !=
                      ((uid_t)id ?: self->credentials.user.real))) {
        one = TAILQ_NEXT(one, link);
    }
    if ((unsigned)kind > PRIO_USER || (one == NULL && previous == NULL)) {
        user_fail((unsigned)kind > PRIO_USER ? EINVAL : ESRCH);
    }
    return one;
}

long
sys_getpriority(int kind, int id)
{
    int highest = 0;

    for (Thread *one = NULL; (one = next_selected(kind, id, one)) != NULL;) {
        highest = MAX(highest, NICE_ZERO - one->scheduling.nice);
    }
    return highest;
}

long
sys_setpriority(int kind, int id, int nice)
{
    long error = 0;

    nice = MAX(-20, MIN(nice, 19));
    for (Thread *one = NULL; (one = next_selected(kind, id, one)) != NULL;) {
        if (may_change(one) &&
            (nice >= one->scheduling.nice || may_reach(one, nice))) {
            one->scheduling.nice = nice;
        } else {
            error = may_change(one) ? -EACCES : -EPERM;
        }
    }
    return error;
}

long
sys_ioprio_get(int kind, int id)
{
    int best = INT32_MAX;

    for (Thread *one = NULL;
         (one = next_selected(kind - 1, id, one)) != NULL;) {
        best = MIN(best, one->scheduling.io_priority);
    }
    return best;
}

long
sys_ioprio_set(int kind, int id, int priority)
{
    if (IO_CLASS(priority) > IO_IDLE ||
        (IO_CLASS(priority) == IO_NONE && priority != 0)) {
        return -EINVAL;
    }
    for (Thread *one = NULL;
         (one = next_selected(kind - 1, id, one)) != NULL;) {
        if (!may_change(one) || (IO_CLASS(priority) == IO_REAL_TIME &&
                                 !credentials_capable(CAP_SYS_NICE))) {
            return -EPERM;
        }
        one->scheduling.io_priority = priority;
    }
    return 0;
}

long
sys_sched_getaffinity(int id, unsigned size, uint64_t *out)
{
    const Thread *thread = thread_find(id);

    if (size == 0 || size % sizeof *out != 0) {
        return -EINVAL;
    }
    if (thread == NULL && thread_find_process(id) == NULL) {
        return -ESRCH;
    }
    USER_PUT(out, machine_facts_affinity(thread));
    return sizeof *out;
}

long
sys_sched_setaffinity(int id, unsigned size, const uint64_t *cpus)
{
    Thread *thread = thread_find(id);
    uint64_t wanted = 0;

    user_read(&wanted, cpus, MIN(size, sizeof wanted));
    if (thread == NULL || !may_change(thread)) {
        return thread == NULL ? -ESRCH : -EPERM;
    }
    if ((wanted & machine_facts_affinity(NULL)) == 0) {
        return -EINVAL;
    }
    thread->barred_cpus = ~wanted;
    count_cpus(thread);
    return 0;
}

long
sys_getcpu(unsigned *cpu, unsigned *node)
{
    if (cpu != NULL) {
        USER_PUT(cpu, (unsigned)__builtin_ctzl(~thread_current->barred_cpus));
    }
    if (node != NULL) {
        USER_PUT(node, 0);
    }
    return 0;
}
