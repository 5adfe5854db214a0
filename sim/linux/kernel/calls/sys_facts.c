/* SPDX-License-Identifier: Apache-2.0 */
/* System calls for resource usage, resource limits and random bytes. */
#include "sim/linux/kernel/base/calls.h"

#include <linux/random.h>

#include "sim/linux/kernel/calls/areas.h"
#include "sim/linux/kernel/calls/life.h"
#include "sim/linux/kernel/calls/machine_facts.h"

#define DESCRIPTORS_MAX 1048576u /* fs.nr_open */

long
sys_getrusage(int who, struct rusage *out)
{
    const Thread *self = thread_current;
    SimTime used = who == RUSAGE_SELF     ? self->process->used
                   : who == RUSAGE_THREAD ? self->used
                                          : self->process->children_used;
    uint64_t peak = who == RUSAGE_CHILDREN ? MACHINE_RESIDENT
                                           : machine_facts_peak(self->process);

    if (who < RUSAGE_CHILDREN || who > RUSAGE_THREAD) {
        return -EINVAL;
    }
    USER_PUT(out,
             {.ru_utime = user_as_timeval(used),
              .ru_nvcsw = who == RUSAGE_SELF     ? self->process->waits
                          : who == RUSAGE_THREAD ? self->waits
                                                 : 0,
              .ru_minflt = who == RUSAGE_SELF ? (long)(peak / BASE_PAGE) : 0,
              .ru_maxrss = (long)(peak >> 10)});
    return 0;
}

long
sys_times(struct tms *out)
{
    if (out != NULL) {
        USER_PUT(out, {.tms_utime = (clock_t)(thread_current->process->used /
                                              MACHINE_TICK),
                       .tms_cutime =
                           (clock_t)(thread_current->process->children_used /
                                     MACHINE_TICK)});
    }
    return (long)(border_now / MACHINE_TICK);
}

long
sys_prlimit64(int id, unsigned resource, const struct rlimit *limit,
              struct rlimit *old)
{
    Process *process = life_find(id);
    struct rlimit before;

    if (process == NULL || resource >= RLIM_NLIMITS) {
        return process == NULL ? -ESRCH : -EINVAL;
    }
    if (!life_may_control(process, CAP_SYS_RESOURCE)) {
        return -EPERM;
    }
    before = process->limits[resource];
    if (limit != NULL) {
        struct rlimit given = USER_GET(limit);

        if (given.rlim_cur > given.rlim_max ||
            (given.rlim_max > before.rlim_max &&
             !credentials_capable(CAP_SYS_RESOURCE)) ||
            (resource == RLIMIT_NOFILE && given.rlim_max > DESCRIPTORS_MAX)) {
            return given.rlim_cur > given.rlim_max ? -EINVAL : -EPERM;
        }
        if (resource == RLIMIT_STACK && given.rlim_cur > LIFE_STACK_MAX) {
            refusal_note(MAILBOX_REFUSAL_GAP, "a stack of more than 256 MiB");
        }
        process->limits[resource] = given;
        life_fit_stack();
    }
    if (old != NULL) {
        USER_PUT(old, before);
    }
    return 0;
}

long
sys_getrlimit(unsigned resource, struct rlimit *out)
{
    return sys_prlimit64(0, resource, NULL, out);
}

long
sys_setrlimit(unsigned resource, const struct rlimit *limit)
{
    return sys_prlimit64(0, resource, limit, NULL);
}

long
sys_getrandom(void *bytes, size_t size, unsigned flags)
{
    UserBytes to = user_bytes(bytes, size);
    long result = (long)to.left;
    uint8_t piece[256];

    if (flags >= (GRND_RANDOM | GRND_INSECURE)) {
        return -EINVAL;
    }
    while (to.left > 0) {
        size = MIN(to.left, sizeof piece);
        border_random_fill(piece, size);
        user_give(&to, piece, size);
    }
    return result;
}
