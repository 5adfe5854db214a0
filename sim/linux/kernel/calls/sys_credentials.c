/* SPDX-License-Identifier: Apache-2.0 */
/* Calls that read and change ids, groups and capabilities. As in Linux, a call
 * changes only its own thread; glibc and Go repeat it in all threads. */
#include "sim/linux/kernel/calls/sys_credentials.h"

#include <linux/securebits.h>
#include <sys/prctl.h>

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/files/sys_xattr.h"

#define SELF      (&thread_current->credentials)
#define UNCHANGED ((unsigned)-1)
/* The capabilities that come and go with the user id 0 for files. */
#define FOR_FILES                                                              \
    (CAPABILITY_BIT(CAP_CHOWN) | CAPABILITY_BIT(CAP_DAC_OVERRIDE) |            \
     CAPABILITY_BIT(CAP_DAC_READ_SEARCH) | CAPABILITY_BIT(CAP_FOWNER) |        \
     CAPABILITY_BIT(CAP_FSETID) | CAPABILITY_BIT(CAP_LINUX_IMMUTABLE) |        \
     CAPABILITY_BIT(CAP_MAC_OVERRIDE) | CAPABILITY_BIT(CAP_MKNOD))
#define SECURE_LOCKS 0xaau /* each locks the bit below it */

/* Ends each change of the current thread's credentials. Returns 0. */
static long
commit(void)
{
    assert((SELF->effective & ~SELF->permitted) == 0);
    SELF->ambient &= SELF->permitted & SELF->inheritable;
    if (thread_current->id == thread_current->process->id) {
        thread_current->process->credentials = *SELF;
    }
    return 0;
}

static bool
has_id(const Ids *ids, unsigned id)
{
    return id == ids->real || id == ids->effective || id == ids->saved;
}

static bool
may_take_any(const Ids *ids)
{
    return credentials_capable(ids == &SELF->user ? CAP_SETUID : CAP_SETGID);
}

static bool
affects_capabilities(const Ids *ids)
{
    return ids == &SELF->user && !(SELF->secure_bits & SECBIT_NO_SETUID_FIXUP);
}

static unsigned
id_to_take(const Ids *ids, unsigned wanted, unsigned old)
{
    if (wanted != UNCHANGED && !has_id(ids, wanted) && !may_take_any(ids)) {
        user_fail(EPERM);
    }
    return wanted != UNCHANGED ? wanted : old;
}

static long
set_three(Ids *ids, unsigned real, unsigned effective, unsigned saved)
{
    Ids old = *ids;

    real = id_to_take(ids, real, old.real);
    effective = id_to_take(ids, effective, old.effective);
    saved = id_to_take(ids, saved, old.saved);
    *ids = (Ids){real, effective, saved, effective};
    if (effective != old.effective) {
        thread_current->process->undumpable = true;
        thread_current->process->death_signal = 0;
    }
    if (affects_capabilities(ids) && has_id(&old, 0) && !has_id(ids, 0)) {
        SELF->ambient = 0;
        if ((SELF->secure_bits & SECBIT_KEEP_CAPS) == 0) {
            SELF->permitted = SELF->effective = 0;
        }
    }
    if (affects_capabilities(ids) && (old.effective == 0) != (effective == 0)) {
        SELF->effective = effective == 0 ? SELF->permitted : 0;
    }
    return commit();
}

static long
set_two(Ids *ids, unsigned real, unsigned effective)
{
    bool saves =
        real != UNCHANGED || (effective != UNCHANGED && effective != ids->real);

    if (real != UNCHANGED && real != ids->real && real != ids->effective &&
        !may_take_any(ids)) {
        return -EPERM;
    }
    effective = id_to_take(ids, effective, ids->effective);
    return set_three(ids, real, effective, saves ? effective : UNCHANGED);
}

static long
set_one(Ids *ids, unsigned id)
{
    if (id == UNCHANGED || may_take_any(ids)) {
        return id == UNCHANGED ? -EINVAL : set_three(ids, id, id, id);
    }
    return id == ids->real || id == ids->saved
               ? set_three(ids, UNCHANGED, id, UNCHANGED)
               : -EPERM;
}

/* Returns the old id, also if the new one is not allowed. */
static long
set_for_files(Ids *ids, unsigned id)
{
    unsigned old = ids->files;

    if (id != UNCHANGED && (has_id(ids, id) || may_take_any(ids))) {
        ids->files = id;
        thread_current->process->undumpable |= id != old;
        if (affects_capabilities(ids) && (old == 0) != (id == 0)) {
            SELF->effective &= ~FOR_FILES;
            SELF->effective |= id == 0 ? SELF->permitted & FOR_FILES : 0;
        }
        commit();
    }
    return old;
}

static long
get_three(const Ids *ids, unsigned *real, unsigned *effective, unsigned *saved)
{
    USER_PUT(real, ids->real);
    USER_PUT(effective, ids->effective);
    USER_PUT(saved, ids->saved);
    return 0;
}

/* Each of these calls exists for users and for groups. */
/* clang-format off */
#define ID_CALLS(kind, ids)                                                    \
    long sys_get##kind(void) { return (ids)->real; }                           \
    long sys_gete##kind(void) { return (ids)->effective; }                     \
    long sys_set##kind(unsigned id) { return set_one(ids, id); }               \
    long sys_setfs##kind(unsigned id) { return set_for_files(ids, id); }       \
    long sys_setre##kind(unsigned real, unsigned effective)                    \
        { return set_two(ids, real, effective); }                              \
    long sys_setres##kind(unsigned real, unsigned effective, unsigned saved)   \
        { return set_three(ids, real, effective, saved); }                     \
    long sys_getres##kind(unsigned *real, unsigned *effective, unsigned *saved)\
        { return get_three(ids, real, effective, saved); }
ID_CALLS(uid, &SELF->user)
ID_CALLS(gid, &SELF->group)
/* clang-format on */

/* Inserts @group into the sorted list @groups, which has room for it. */
static void
insert_group(gid_t *groups, unsigned count, gid_t group)
{
    for (; count > 0 && groups[count - 1] > group; count--) {
        groups[count] = groups[count - 1];
    }
    groups[count] = group;
}

long
sys_getgroups(int most, gid_t *out)
{
    if (most != 0 && most < (int)SELF->group_count) {
        return -EINVAL;
    }
    if (most != 0) {
        user_write(out, SELF->groups, SELF->group_count * sizeof *out);
    }
    return SELF->group_count;
}

long
sys_setgroups(unsigned count, const gid_t *groups)
{
    gid_t *sorted;

    if (!credentials_capable(CAP_SETGID)) {
        return -EPERM;
    }
    for (unsigned i = 0; i < count; i++) {
        if (count > NGROUPS_MAX || USER_GET(groups + i) == UNCHANGED) {
            return -EINVAL;
        }
    }
    sorted = base_alloc(count * sizeof *sorted);
    for (unsigned i = 0; i < count; i++) {
        insert_group(sorted, i, USER_GET(groups + i));
    }
    SELF->groups = sorted;
    SELF->group_count = count;
    return commit();
}

/* Returns how many words a set has in the version that @header names. For an
 * unknown version it stores the newest one, and returns 0. */
static size_t
words_of(uint32_t *header)
{
    uint32_t version = USER_GET(header);

    if (version == _LINUX_CAPABILITY_VERSION_1) {
        return 1;
    }
    if (version == _LINUX_CAPABILITY_VERSION_2 ||
        version == _LINUX_CAPABILITY_VERSION_3) {
        return 2;
    }
    USER_PUT(header, _LINUX_CAPABILITY_VERSION_3);
    return 0;
}

static Capabilities
join(uint32_t low, uint32_t high)
{
    return ((Capabilities)high << 32 | low) & CAPABILITIES_ALL;
}

long
sys_capget(uint32_t *header, struct __user_cap_data_struct *out)
{
    size_t words = words_of(header);
    int id = (int)USER_GET(header + 1);
    const Thread *thread = id > 0 ? thread_find(id) : thread_current;

    if (out == NULL || words == 0 || id < 0 || thread == NULL) {
        return out == NULL ? 0 : words == 0 || id < 0 ? -EINVAL : -ESRCH;
    }
    for (size_t i = 0; i < words; i++) {
        const Credentials *sets = &thread->credentials;

        USER_PUT(out + i, {(uint32_t)(sets->effective >> 32 * i),
                           (uint32_t)(sets->permitted >> 32 * i),
                           (uint32_t)(sets->inheritable >> 32 * i)});
    }
    return 0;
}

long
sys_capset(uint32_t *header, const struct __user_cap_data_struct *sets)
{
    struct __user_cap_data_struct given[2] = {0};
    size_t words = words_of(header);
    int id = (int)USER_GET(header + 1);
    Capabilities may_inherit = credentials_capable(CAP_SETPCAP)
                                   ? SELF->bounding
                                   : SELF->bounding & SELF->permitted;
    Credentials new = *SELF;

    if (words == 0) {
        return -EINVAL;
    }
    user_read(given, sets, words * sizeof *given);
    new.effective = join(given[0].effective, given[1].effective);
    new.permitted = join(given[0].permitted, given[1].permitted);
    new.inheritable = join(given[0].inheritable, given[1].inheritable);
    if ((id != 0 && id != thread_current->id) ||
        (new.inheritable & ~(SELF->inheritable | may_inherit)) != 0 ||
        (new.permitted & ~SELF->permitted) != 0 ||
        (new.effective & ~new.permitted) != 0) {
        return -EPERM;
    }
    *SELF = new;
    return commit();
}

static void
require(bool condition, int error)
{
    if (!condition) {
        user_fail(error);
    }
}

static Capabilities
bit_of(uint64_t capability)
{
    require(capability < CAPABILITY_COUNT, EINVAL);
    return CAPABILITY_BIT(capability);
}

static long
control_ambient(uint64_t operation, Capabilities bit)
{
    if (operation == PR_CAP_AMBIENT_RAISE) {
        require((SELF->permitted & SELF->inheritable & bit) != 0 &&
                    (SELF->secure_bits & SECBIT_NO_CAP_AMBIENT_RAISE) == 0,
                EPERM);
        SELF->ambient |= bit;
    } else if (operation == PR_CAP_AMBIENT_LOWER) {
        SELF->ambient &= ~bit;
    } else if (operation == PR_CAP_AMBIENT_CLEAR_ALL && bit == 1) {
        SELF->ambient = 0;
    } else {
        return operation == PR_CAP_AMBIENT_IS_SET ? (SELF->ambient & bit) != 0
                                                  : -EINVAL;
    }
    return commit();
}

long
sys_credentials_control(int request, uint64_t value, uint64_t other)
{
    unsigned bits = SELF->secure_bits, locks = bits & SECURE_LOCKS;

    switch (request) {
    case PR_GET_DUMPABLE:
        return !thread_current->process->undumpable;
    case PR_SET_DUMPABLE:
        require(value <= 1, EINVAL);
        thread_current->process->undumpable = value == 0;
        return 0;
    case PR_GET_KEEPCAPS:
        return (bits & SECBIT_KEEP_CAPS) != 0;
    case PR_SET_KEEPCAPS:
        require(value <= 1, EINVAL);
        require((bits & SECBIT_KEEP_CAPS_LOCKED) == 0, EPERM);
        SELF->secure_bits = (bits & ~(unsigned)SECBIT_KEEP_CAPS) |
                            (value != 0 ? SECBIT_KEEP_CAPS : 0);
        return commit();
    case PR_GET_SECUREBITS:
        return bits;
    case PR_SET_SECUREBITS:
        require(credentials_capable(CAP_SETPCAP) && value <= UINT8_MAX &&
                    ((value ^ bits) & (locks | locks >> 1)) == 0,
                EPERM);
        SELF->secure_bits = (unsigned)value;
        return commit();
    case PR_CAPBSET_READ:
        return (SELF->bounding & bit_of(value)) != 0;
    case PR_CAPBSET_DROP:
        require(credentials_capable(CAP_SETPCAP), EPERM);
        SELF->bounding &= ~bit_of(value);
        return commit();
    case PR_GET_NO_NEW_PRIVS:
        return (value | other) != 0 ? -EINVAL : SELF->no_new_privileges;
    case PR_SET_NO_NEW_PRIVS:
        require(value == 1 && other == 0, EINVAL);
        SELF->no_new_privileges = true;
        return commit();
    case PR_CAP_AMBIENT:
        return control_ambient(value, bit_of(other));
    default:
        refusal_note(MAILBOX_REFUSAL_OPTIONAL, "prctl(%d)", request);
        return -EINVAL; /* as from a Linux that is too old for it */
    }
}

/* See "Transformation of capabilities during execve()" in capabilities(7). */
bool
sys_credentials_execute(const Inode *program)
{
    Credentials *self = SELF;
    Ids *user = &self->user, *group = &self->group;
    struct vfs_cap_data file = {0};
    bool has_own =
        sys_xattr_read(program, SYS_XATTR_CAPABILITY, &file, sizeof file) > 0;
    bool effective = (file.magic_etc & VFS_CAP_FLAGS_EFFECTIVE) != 0, changed;
    mode_t mode = self->no_new_privileges ? 0 : program->mode;
    Capabilities permitted =
        (self->bounding &
         join(file.data[0].permitted, file.data[1].permitted)) |
        (self->inheritable &
         join(file.data[0].inheritable, file.data[1].inheritable));

    user->saved = user->files = user->effective =
        mode & S_ISUID ? program->user : user->effective;
    group->saved = group->files = group->effective =
        mode & S_ISGID && mode & S_IXGRP ? program->group : group->effective;
    changed = user->effective != user->real || group->effective != group->real;
    if ((self->secure_bits & SECBIT_NOROOT) == 0 &&
        (user->real == 0 || (user->effective == 0 && !has_own))) {
        permitted = self->bounding | self->inheritable;
        effective |= user->effective == 0;
    }
    permitted &= self->no_new_privileges ? self->permitted : CAPABILITIES_ALL;
    self->ambient = changed || has_own ? 0 : self->ambient;
    self->permitted = permitted | self->ambient;
    self->effective = effective ? self->permitted : self->ambient;
    self->secure_bits &= ~(unsigned)SECBIT_KEEP_CAPS;
    changed |= user->real != 0 && permitted != 0;
    thread_current->process->undumpable = changed;
    commit();
    return changed;
}

void
sys_credentials_start(void)
{
    Credentials *first = &credentials_initial;
    const char *text = settings_user_group(NULL);
    uid_t user = (uid_t)settings_user();
    gid_t group = text != NULL ? (gid_t)base_number(text) : user;
    gid_t *groups = NULL;

    first->user = (Ids){user, user, user, user};
    first->group = (Ids){group, group, group, group};
    first->bounding = CAPABILITIES_ALL;
    first->permitted = first->effective = user == 0 ? CAPABILITIES_ALL : 0;
    for (; text != NULL; text = settings_user_group(text)) {
        groups = base_resize(groups, (first->group_count + 1) * sizeof *groups);
        insert_group(groups, first->group_count++, (gid_t)base_number(text));
    }
    first->groups = groups;
}
