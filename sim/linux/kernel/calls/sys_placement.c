/* SPDX-License-Identifier: Apache-2.0 */
/* Locked pages, NUMA policies and memory barriers. A node has no swap and one
 * NUMA node, and its threads run one at a time. So these calls only check and
 * remember their arguments. */
#include "sim/linux/kernel/base/calls.h"

#include <linux/membarrier.h>
#include <linux/mempolicy.h>
#include <sys/mman.h>

#include "sim/linux/kernel/calls/areas.h"

static long
set_locked(const char *address, size_t size, bool locked)
{
    const Process *process = thread_current->process;
    Areas *areas = process->space->areas;
    rlim_t limit = process->limits[RLIMIT_MEMLOCK].rlim_cur;
    uintptr_t start = (uintptr_t)address & ~(BASE_PAGE - 1);

    size = base_page_up(MIN(size, BASE_KERNEL) + (uintptr_t)address - start);
    if (locked && !credentials_capable(CAP_IPC_LOCK) &&
        size + areas_size_outside(areas->sets[AREAS_LOCKED], start, size) >
            limit) {
        return limit == 0 ? -EPERM : -ENOMEM;
    }
    if (start >= BASE_KERNEL || !areas_are_mapped(areas, start, size)) {
        return -ENOMEM;
    }
    if (size > 0) {
        areas_change_set(areas, AREAS_LOCKED, start, size, locked);
    }
    return 0;
}

long
sys_mlock(char *address, size_t size)
{
    return set_locked(address, size, true);
}

long
sys_mlock2(char *address, size_t size, int flags)
{
    return (unsigned)flags > MLOCK_ONFAULT ? -EINVAL : sys_mlock(address, size);
}

long
sys_munlock(char *address, size_t size)
{
    return set_locked(address, size, false);
}

long
sys_mlockall(int flags)
{
    Areas *areas = areas_current();
    rlim_t limit = thread_current->process->limits[RLIMIT_MEMLOCK].rlim_cur;

    if ((unsigned)flags >= 2 * MCL_ONFAULT || (flags & ~MCL_ONFAULT) == 0) {
        return -EINVAL;
    }
    if ((flags & MCL_CURRENT ? areas_size_outside(areas, 0, 0) : 1) > limit &&
        !credentials_capable(CAP_IPC_LOCK)) {
        return limit == 0 ? -EPERM : -ENOMEM;
    }
    for (size_t i = 0; (flags & MCL_CURRENT) && i < areas->count; i++) {
        sys_mlock((char *)areas->mapped[i].start,
                  areas->mapped[i].end - areas->mapped[i].start);
    }
    areas->locks_future = (flags & MCL_FUTURE) != 0;
    return 0;
}

long
sys_munlockall(void)
{
    Areas *areas = areas_current();

    areas_change_set(areas, AREAS_LOCKED, 0, BASE_KERNEL, false);
    areas->locks_future = false;
    return 0;
}

/* Returns @policy, or fails if it does not fit the set of @nodes. */
static int
checked_policy(int policy, const uint64_t *nodes, size_t end)
{
    unsigned mode = (unsigned)(policy & ~MPOL_MODE_FLAGS);
    uint64_t set = nodes != NULL && end > 1 ? USER_GET(nodes) : 0;

    if (mode == MPOL_PREFERRED && set == 0) {
        return MPOL_LOCAL;
    }
    if (mode > MPOL_PREFERRED_MANY ||
        (mode == MPOL_DEFAULT || mode == MPOL_LOCAL ? set != 0 : !(set & 1))) {
        user_fail(EINVAL);
    }
    return policy;
}

long
sys_set_mempolicy(int policy, const uint64_t *nodes, size_t end)
{
    thread_current->scheduling.memory_policy =
        checked_policy(policy, nodes, end);
    return 0;
}

long
sys_mbind(char *address, size_t size, int policy, const uint64_t *nodes,
          size_t end)
{
    checked_policy(policy, nodes, end);
    return (uintptr_t)address % BASE_PAGE != 0 ? -EINVAL
           : areas_are_mapped(areas_current(), (uintptr_t)address, size)
               ? 0
               : -EFAULT;
}

long
sys_get_mempolicy(int *out, uint64_t *nodes, size_t end, char *address,
                  unsigned flags)
{
    int policy = thread_current->scheduling.memory_policy;
    bool has_node = flags == MPOL_F_MEMS_ALLOWED ||
                    (policy != MPOL_DEFAULT && policy != MPOL_LOCAL);

    if (flags == MPOL_F_ADDR) {
        return refusal_error(ENOSYS, "get_mempolicy() for a range");
    }
    if (flags > MPOL_F_MEMS_ALLOWED || (nodes != NULL && end == 0)) {
        return -EINVAL;
    }
    if (flags & MPOL_F_ADDR) {
        (void)USER_GET(address);
    }
    if (out != NULL) {
        USER_PUT(out, flags == 0 ? policy : 0);
    }
    for (size_t i = 0; nodes != NULL && i < howmany(end - 1, 64); i++) {
        USER_PUT(nodes + i, i == 0 && has_node);
    }
    return 0;
}

/* A command is a bit. The next higher one registers for it. */
long
sys_membarrier(int command, unsigned flags)
{
    const int all = 2 * MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED_SYNC_CORE - 1;
    const int private = MEMBARRIER_CMD_PRIVATE_EXPEDITED |
                        MEMBARRIER_CMD_PRIVATE_EXPEDITED_SYNC_CORE;
    Areas *areas = areas_current();

    if (flags != 0 || (command & ~all) != 0 || !powerof2(command)) {
        return -EINVAL;
    }
    areas->barriers |= command >> 1 & private;
    return command == MEMBARRIER_CMD_QUERY        ? all
           : command & private & ~areas->barriers ? -EPERM
                                                  : 0;
}
