/* SPDX-License-Identifier: Apache-2.0 */
/* Calls for extended attributes: xattr(7). */
#include "sim/linux/kernel/files/sys_xattr.h"

#include <sys/xattr.h>
#include <unistd.h>

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/files/naming.h"

/* An access control list with entries only for owner, group and others. */
#define MODE_ACL_SIZE 28u

/* Inode.attributes is a sequence of these. As in ext4, all must fit a page. */
typedef struct __attribute__((packed)) Attribute {
    uint16_t size; /* with the name and the value */
    char name[];   /* the value follows its NUL */
} Attribute;

/* Returns the attribute after @one, the first if @one is NULL, or NULL. */
static const Attribute *
next(const Inode *inode, const Attribute *one)
{
    const uint8_t *first = fifo_bytes(&inode->attributes);
    const uint8_t *at = one != NULL ? (const uint8_t *)one + one->size : first;

    return at < first + inode->attributes.size ? (const void *)at : NULL;
}

static const Attribute *
find(const Inode *inode, const char *name)
{
    const Attribute *one = NULL;

    while ((one = next(inode, one)) != NULL && strcmp(one->name, name) != 0) {
    }
    return one;
}

/* With a @room of 0, the caller only asks for the size. */
static long
give(void *out, size_t room, const void *bytes, size_t size)
{
    if (room >= size) {
        user_write(out, bytes, size);
    }
    return room >= size || room == 0 ? (long)size : -ERANGE;
}

long
sys_xattr_read(const Inode *inode, const char *name, void *out, size_t size)
{
    const Attribute *one = find(inode, name);
    size_t start = sizeof *one + strlen(name) + 1;

    return one != NULL
               ? give(out, size, (const char *)one + start, one->size - start)
               : -ENODATA;
}

bool
sys_xattr_drop(Inode *inode, const char *name)
{
    const Attribute *one = find(inode, name);
    uint8_t *first = inode->attributes.memory + inode->attributes.start;
    size_t size = one != NULL ? one->size : 0;

    if (one != NULL) {
        memmove(first + size, first, (size_t)((const uint8_t *)one - first));
        fifo_drop(&inode->attributes, size);
    }
    return size > 0;
}

/* Copies the name @from of the program to @name. Returns 0 if the attribute may
 * be used as @wanted (R_OK or W_OK), or a negative errno value. */
static long
check(const Inode *inode, const char *from, char *name, int wanted)
{
    size_t length = user_text(name, from, PATH_MAX);
    long denied = wanted == W_OK ? -EPERM : -ENODATA;

    if (length == 0 || length > XATTR_NAME_MAX) {
        return -ERANGE;
    }
    if (inode == NULL || (wanted == W_OK && inode_is_read_only(inode))) {
        return inode == NULL ? denied : -EROFS;
    }
    if (base_has_prefix(name, "security.")) {
        return wanted == R_OK || credentials_capable(
                                     strcmp(name, SYS_XATTR_CAPABILITY) == 0
                                         ? CAP_SETFCAP
                                         : CAP_SYS_ADMIN)
                   ? 0
                   : denied;
    }
    if (base_has_prefix(name, "trusted.")) {
        return credentials_capable(CAP_SYS_ADMIN) ? 0 : denied;
    }
    if (!base_has_prefix(name, "user.") || strcmp(name, "user.") == 0) {
        return base_has_prefix(name, "user.") ? -EINVAL : -EOPNOTSUPP;
    }
    if (S_ISDIR(inode->mode)
            ? wanted == W_OK && inode->mode & S_ISVTX && !inode_is_owned(inode)
            : !S_ISREG(inode->mode)) {
        return denied;
    }
    return inode_permits(inode, wanted);
}

static long
get(const Inode *inode, const char *from, void *out, size_t size)
{
    char name[PATH_MAX];

    return check(inode, from, name, R_OK)
               ?: sys_xattr_read(inode, name, out, size);
}

static long
set(Inode *inode, const char *from, const void *bytes, size_t size, int flags)
{
    char name[PATH_MAX], value[BASE_PAGE];
    long error = (flags & ~(XATTR_CREATE | XATTR_REPLACE)) != 0 ? -EINVAL
                 : size > XATTR_SIZE_MAX                        ? -E2BIG
                                         : check(inode, from, name, W_OK);
    const Attribute *old;
    size_t whole;

    /* cp and sed try a list that equals the mode, and then use chmod(). */
    if (error == -EOPNOTSUPP && base_has_prefix(name, "system.posix_acl_") &&
        size > (strcmp(name, "system.posix_acl_access") == 0 ? MODE_ACL_SIZE
                                                             : 0)) {
        return refusal_error(EOPNOTSUPP, "access control lists");
    }
    if (error != 0) {
        return error;
    }
    volume_claim_or_repeat(inode);
    old = find(inode, name);
    if ((flags & (old != NULL ? XATTR_CREATE : XATTR_REPLACE)) != 0) {
        return old != NULL ? -EEXIST : -ENODATA;
    }
    whole = sizeof *old + strlen(name) + 1 + size;
    if (inode->attributes.size + whole > BASE_PAGE + (old ? old->size : 0)) {
        return -ENOSPC;
    }
    user_read(value, bytes, size);
    sys_xattr_drop(inode, name);
    fifo_push(&inode->attributes, &(Attribute){(uint16_t)whole}, sizeof *old);
    fifo_push(&inode->attributes, name, strlen(name) + 1);
    fifo_push(&inode->attributes, value, size);
    return naming_changed(inode);
}

static long
drop(Inode *inode, const char *from)
{
    char name[PATH_MAX];

    volume_claim_or_repeat(inode);
    return check(inode, from, name, W_OK)
               ?: (sys_xattr_drop(inode, name) ? naming_changed(inode)
                                               : -ENODATA);
}

static long
list(const Inode *inode, void *out, size_t room)
{
    const Attribute *one = NULL;
    char names[BASE_PAGE] = "";
    size_t size = 0;

    while (inode != NULL && (one = next(inode, one)) != NULL) {
        if (!base_has_prefix(one->name, "trusted.") ||
            credentials_capable(CAP_SYS_ADMIN)) {
            size += base_format(names + size, sizeof names - size, "%s",
                                one->name) +
                    1;
        }
    }
    return give(out, room, names, size);
}

/* Each call takes a path, a path whose last link stays, or a descriptor. */
/* clang-format off */
#define XATTR_CALLS(prefix, parameter, inode)                                  \
    long sys_##prefix##getxattr(parameter, const char *name, void *out,        \
                                size_t size)                                   \
        { return get(inode, name, out, size); }                                \
    long sys_##prefix##setxattr(parameter, const char *name,                   \
                                const void *bytes, size_t size, int flags)     \
        { return set(inode, name, bytes, size, flags); }                       \
    long sys_##prefix##listxattr(parameter, void *out, size_t size)            \
        { return list(inode, out, size); }                                     \
    long sys_##prefix##removexattr(parameter, const char *name)                \
        { return drop(inode, name); }
XATTR_CALLS(, const char *path, lookup_inode(AT_FDCWD, path, 0))
XATTR_CALLS(l, const char *path,
            lookup_inode(AT_FDCWD, path, AT_SYMLINK_NOFOLLOW))
XATTR_CALLS(f, int fd, lookup_descriptor(fd))
/* clang-format on */
