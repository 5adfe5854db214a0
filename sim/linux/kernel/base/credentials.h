/* SPDX-License-Identifier: Apache-2.0 */
/* The user, the groups and the capabilities of a thread, as in credentials(7)
 * and capabilities(7). They are virtual: the real process keeps its own. */
#ifndef SEEDBED_CREDENTIALS_H
#define SEEDBED_CREDENTIALS_H

#include <linux/capability.h>

#include "sim/linux/kernel/base/base.h"

/* A set of capabilities: bit n is capability n. Linux 6.1 has 41. */
typedef uint64_t Capabilities;
#define CAPABILITY_COUNT       41u
#define CAPABILITY_BIT(number) ((Capabilities)1 << (number))
#define CAPABILITIES_ALL       (CAPABILITY_BIT(CAPABILITY_COUNT) - 1)

/* Ids of a user or of a group. Access to files is checked against @files. */
typedef struct Ids {
    unsigned real, effective, saved, files;
} Ids;

/* Copy it by assignment. It needs no freeing. */
typedef struct Credentials {
    Ids user, group;
    const gid_t *groups; /* supplementary, sorted; never changed or freed */
    unsigned group_count;
    Capabilities effective, permitted, inheritable, bounding, ambient;
    unsigned secure_bits;
    bool no_new_privileges;
    const struct CallFilter *filter; /* the latest of seccomp(), or NULL */
} Credentials;

/* The credentials with which the node's command starts. */
extern Credentials credentials_initial;

/* Returns those of the current thread, or credentials_initial if none runs. */
const Credentials *credentials_current(void);
/* Returns true if the current thread has @capability, such as CAP_KILL. */
bool credentials_capable(unsigned capability);
/* Returns true if the current thread is a member of @group. */
bool credentials_in_group(gid_t group);
/* Returns the three bits of @mode (R_OK, W_OK, X_OK) that apply to the current
 * thread, for an object of @user and @group. Ignores capabilities. */
int credentials_granted(uid_t user, gid_t group, mode_t mode);

#endif
