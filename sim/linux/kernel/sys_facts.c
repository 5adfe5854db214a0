/* SPDX-License-Identifier: Apache-2.0 */
/* System calls that ask about the user and the machine. There is one user, who
 * is not root, and one CPU. */
#include "sim/linux/base/calls.h"

#include <linux/random.h>

#include <linux/capability.h>

#include "sim/linux/kernel/life.h"
#include "sim/linux/kernel/machine_facts.h"

#define UNCHANGED ((unsigned)-1)

long
sys_getuid(void)
{
    return THREAD_USER;
}

long
sys_getresuid(unsigned *real, unsigned *effective, unsigned *saved)
{
    USER_PUT(real, THREAD_USER);
    USER_PUT(effective, THREAD_USER);
    USER_PUT(saved, THREAD_USER);
    return 0;
}

long
sys_setuid(unsigned id)
{
    return id == THREAD_USER || id == UNCHANGED ? 0 : -EPERM;
}

long
sys_setresuid(unsigned real, unsigned effective, unsigned saved)
{
    return sys_setuid(real) | sys_setuid(effective) | sys_setuid(saved);
}

#define SAME_AS(name, other)                                                   \
    __typeof__(sys_##name) sys_##name __attribute__((alias("sys_" #other)))
SAME_AS(geteuid, getuid);
SAME_AS(getgid, getuid);
SAME_AS(getegid, getuid);
SAME_AS(getresgid, getresuid);
SAME_AS(setgid, setuid);
SAME_AS(setresgid, setresuid);

long
sys_capget(uint32_t *header, uint32_t *out)
{
    const struct __user_cap_data_struct none[_LINUX_CAPABILITY_U32S_3] = {0};

    if (USER_GET(header) != _LINUX_CAPABILITY_VERSION_3) {
        USER_PUT(header, _LINUX_CAPABILITY_VERSION_3);
        return out != NULL ? -EINVAL : 0;
    }
    if (out != NULL) {
        user_write(out, none, sizeof none);
    }
    return 0;
}

/* The user has no capabilities, and may keep it so. */
long
sys_capset(const uint32_t *header, const uint32_t *sets)
{
    const struct __user_cap_data_struct none[_LINUX_CAPABILITY_U32S_3] = {0};
    struct __user_cap_data_struct wanted[COUNT_OF(none)];

    if (USER_GET(header) != _LINUX_CAPABILITY_VERSION_3) {
        return -EINVAL;
    }
    user_read(wanted, sets, sizeof wanted);
    return memcmp(wanted, none, sizeof none) == 0 ? 0 : -EPERM;
}

long
sys_getrusage(int who, struct rusage *out)
{
    const Thread *self = thread_current;
    SimTime used = who == RUSAGE_SELF     ? self->process->used
                   : who == RUSAGE_THREAD ? self->used
                                          : self->process->children_used;

    if (who < RUSAGE_CHILDREN || who > RUSAGE_THREAD) {
        return -EINVAL;
    }
    USER_PUT(out, {.ru_utime = user_as_timeval(used),
                   .ru_nvcsw = who == RUSAGE_SELF     ? self->process->waits
                               : who == RUSAGE_THREAD ? self->waits
                                                      : 0,
                   .ru_maxrss = MACHINE_RESIDENT >> 10});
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

#define DESCRIPTORS_MAX 1048576u /* fs.nr_open */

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
        process->limits[resource] = given;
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
