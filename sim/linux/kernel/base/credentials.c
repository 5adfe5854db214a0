/* SPDX-License-Identifier: Apache-2.0 */
/* Questions about the credentials of the current thread. */
#include "sim/linux/kernel/base/credentials.h"

#include "sim/linux/kernel/base/thread.h"

Credentials credentials_initial;

const Credentials *
credentials_current(void)
{
    return thread_current != NULL ? &thread_current->credentials
                                  : &credentials_initial;
}

bool
credentials_capable(unsigned capability)
{
    assert(capability < CAPABILITY_COUNT);
    return (credentials_current()->effective & CAPABILITY_BIT(capability)) != 0;
}

bool
credentials_in_group(gid_t group)
{
    const Credentials *self = credentials_current();

    for (unsigned i = 0; i < self->group_count; i++) {
        if (self->groups[i] == group) {
            return true;
        }
    }
    return self->group.files == group;
}

int
credentials_granted(uid_t user, gid_t group, mode_t mode)
{
    unsigned shift = credentials_current()->user.files == user ? 6
                     : credentials_in_group(group)             ? 3
                                                               : 0;

    return (int)(mode >> shift) & 7;
}
