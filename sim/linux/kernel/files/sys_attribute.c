/* SPDX-License-Identifier: Apache-2.0 */
/* Calls that read and set what is known about a file: type, permissions, owner
 * and times. */
#include <linux/magic.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/files/content.h"
#include "sim/linux/kernel/files/mounts.h"
#include "sim/linux/kernel/files/naming.h"
#include "sim/linux/kernel/files/opened.h"
#include "sim/linux/kernel/files/sys_xattr.h"

#define MAJOR_OF(device) ((device) >> 8 & 0xfff)
#define MINOR_OF(device) (((device)&0xff) | ((device) >> 12 & 0xfff00))
#define UNCHANGED        ((unsigned)-1)
#define PATH_FLAGS       (AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH)
#define FLAGS_VALID      0x20 /* in f_flags */

/* Returns the inode that @out describes, or NULL if the file has none. */
static const Inode *
describe(int at, const char *path, int flags, struct stat *out)
{
    Lookup found;

    if ((flags & ~(PATH_FLAGS | AT_NO_AUTOMOUNT | AT_STATX_SYNC_TYPE)) != 0) {
        user_fail(EINVAL);
    }
    lookup_existing(at, path, flags, &found);
    if (found.file != NULL) {
        descriptor_stat(found.file, out);
        return NULL;
    }
    inode_stat(found.inode, out);
    return found.inode;
}

long
sys_newfstatat(int at, const char *path, struct stat *out, int flags)
{
    struct stat facts;

    describe(at, path, flags, &facts);
    user_write(out, &facts, sizeof facts);
    return 0;
}

static struct statx_timestamp
timestamp(struct timespec time)
{
    return (struct statx_timestamp){.tv_sec = time.tv_sec,
                                    .tv_nsec = (uint32_t)time.tv_nsec};
}

long
sys_statx(int at, const char *path, int flags, unsigned mask, struct statx *out)
{
    const Inode *inode;
    struct stat facts;

    if ((mask & STATX__RESERVED) != 0 ||
        (flags & AT_STATX_SYNC_TYPE) == AT_STATX_SYNC_TYPE) {
        return -EINVAL;
    }
    inode = describe(at, path, flags, &facts);
    USER_PUT(
        out,
        {
            .stx_mask = STATX_BASIC_STATS |
                        (inode != NULL ? STATX_BTIME | STATX_MNT_ID : 0),
            .stx_blksize = (uint32_t)facts.st_blksize,
            .stx_nlink = (uint32_t)facts.st_nlink,
            .stx_uid = facts.st_uid,
            .stx_gid = facts.st_gid,
            .stx_mode = (uint16_t)facts.st_mode,
            .stx_ino = facts.st_ino,
            .stx_size = (uint64_t)facts.st_size,
            .stx_blocks = (uint64_t)facts.st_blocks,
            .stx_atime = timestamp(facts.st_atim),
            .stx_btime = timestamp(inode_timespec(inode ? inode->created : 0)),
            .stx_ctime = timestamp(facts.st_ctim),
            .stx_mtime = timestamp(facts.st_mtim),
            .stx_rdev_major = MAJOR_OF(facts.st_rdev),
            .stx_rdev_minor = MINOR_OF(facts.st_rdev),
            .stx_dev_major = MAJOR_OF(facts.st_dev),
            .stx_dev_minor = MINOR_OF(facts.st_dev),
            .stx_mnt_id = inode ? (unsigned)mounts_find(inode)->id : 0,
        });
    return 0;
}

long
sys_stat(const char *path, struct stat *out)
{
    return sys_newfstatat(AT_FDCWD, path, out, 0);
}

long
sys_lstat(const char *path, struct stat *out)
{
    return sys_newfstatat(AT_FDCWD, path, out, AT_SYMLINK_NOFOLLOW);
}

static long
describe_volume(const Inode *inode, struct statfs *out)
{
    static const Mount nameless = {.volume = VOLUME_SYSTEM,
                                   .magic = PIPEFS_MAGIC};
    const Mount *mount = inode != NULL ? mounts_find(inode) : &nameless;
    Volume *volume = mount->volume;
    uint64_t size =
        volume == VOLUME_SYSTEM && mount != mounts_all() ? 0 : volume->capacity;
    uint64_t room = size == 0 ? 0 : content_room(volume);

    USER_PUT(out, (struct statfs){
                      .f_type = mount->magic,
                      .f_fsid = {{(int)mount->device}},
                      .f_bsize = BASE_PAGE,
                      .f_frsize = BASE_PAGE,
                      .f_blocks = size / BASE_PAGE,
                      .f_bfree = room / BASE_PAGE,
                      .f_bavail = room / BASE_PAGE,
                      .f_files = size / BASE_PAGE,
                      .f_ffree = room / BASE_PAGE,
                      .f_namelen = NAME_MAX,
                      .f_flags = FLAGS_VALID | ST_RELATIME |
                                 (mount->read_only ? ST_RDONLY : 0),
                  });
    return 0;
}

long
sys_statfs(const char *path, struct statfs *out)
{
    Lookup found;

    lookup_existing(AT_FDCWD, path, 0, &found);
    return describe_volume(found.inode, out);
}

long
sys_fstatfs(int fd, struct statfs *out)
{
    return describe_volume(opened_inode(descriptor_get(fd)), out);
}

long
sys_faccessat2(int at, const char *path, int wanted, int flags)
{
    Credentials *self = &thread_current->credentials, own = *self;
    char text[PATH_MAX];
    Lookup found = {0};
    long error = 0;

    if ((wanted & ~S_IRWXO) != 0 || (flags & ~(PATH_FLAGS | AT_EACCESS)) != 0) {
        return -EINVAL;
    }
    if (user_text(text, path, sizeof text) == 0) {
        lookup_existing(at, path, flags, &found);
    }
    /* Nothing may call user_fail() while the real ids are in use. */
    if ((flags & AT_EACCESS) == 0) {
        self->user.files = own.user.real;
        self->group.files = own.group.real;
        self->effective = own.user.real == 0 ? own.permitted : 0;
    }
    if (text[0] != '\0') {
        error = lookup_at(at, text,
                          flags & AT_SYMLINK_NOFOLLOW ? LOOKUP_NO_FOLLOW
                                                      : LOOKUP_FOLLOW,
                          &found);
    }
    if (error == 0 && found.file != NULL) {
        error = (wanted & X_OK) != 0 ? -EACCES : 0;
    } else if (error == 0) {
        error = found.inode ? inode_permits(found.inode, wanted) : -ENOENT;
    }
    *self = own;
    return error;
}

long
sys_faccessat(int at, const char *path, int wanted)
{
    return sys_faccessat2(at, path, wanted, 0);
}

long
sys_access(const char *path, int wanted)
{
    return sys_faccessat2(AT_FDCWD, path, wanted, 0);
}

long
sys_readlinkat(int at, const char *path, void *bytes, int size)
{
    size_t length;
    Lookup found;

    if (size <= 0) {
        return -EINVAL;
    }
    lookup_existing(at, path, PATH_FLAGS, &found);
    if (found.file != NULL || !S_ISLNK(found.inode->mode)) {
        return USER_GET(path) == '\0' ? -ENOENT : -EINVAL;
    }
    length = MIN(strlen(found.inode->target), (size_t)size);
    user_write(bytes, found.inode->target, length);
    return (long)length;
}

long
sys_readlink(const char *path, void *bytes, int size)
{
    return sys_readlinkat(AT_FDCWD, path, bytes, size);
}

/* Fails if the attributes of @inode can only be read. Returns false for a pipe
 * or socket without an inode, whose attributes have no effect. */
static bool
can_change(Inode *inode)
{
    if (inode != NULL && inode_is_read_only(inode) && !S_ISCHR(inode->mode)) {
        user_fail(EROFS);
    }
    volume_claim_or_repeat(inode);
    return inode != NULL;
}

static long
set_mode(Inode *inode, mode_t mode)
{
    if (!can_change(inode)) {
        return 0;
    }
    if (S_ISLNK(inode->mode) || !inode_is_owned(inode)) {
        return S_ISLNK(inode->mode) ? -EOPNOTSUPP : -EPERM;
    }
    if (!credentials_in_group(inode_group(inode)) &&
        !credentials_capable(CAP_FSETID)) {
        mode &= ~(mode_t)S_ISGID;
    }
    inode->mode = (inode->mode & S_IFMT) | (mode & ALLPERMS);
    return naming_changed(inode);
}

long
sys_fchmodat2(int at, const char *path, mode_t mode, int flags)
{
    return set_mode(lookup_inode(at, path, flags), mode);
}

long
sys_fchmodat(int at, const char *path, mode_t mode)
{
    return sys_fchmodat2(at, path, mode, 0);
}

long
sys_chmod(const char *path, mode_t mode)
{
    return sys_fchmodat(AT_FDCWD, path, mode);
}

long
sys_fchmod(int fd, mode_t mode)
{
    return set_mode(lookup_descriptor(fd), mode);
}

long
sys_umask(mode_t mask)
{
    mode_t old = thread_current->process->umask;

    thread_current->process->umask = mask & ACCESSPERMS;
    return old;
}

static long
set_owner(Inode *inode, uid_t user, gid_t group)
{
    bool asks = user != UNCHANGED || group != UNCHANGED;

    if (!can_change(inode)) {
        return 0;
    }
    if (asks && !credentials_capable(CAP_CHOWN) &&
        (inode_user(inode) != credentials_current()->user.files ||
         (user != UNCHANGED && user != inode_user(inode)) ||
         (group != UNCHANGED && group != inode->group &&
          !credentials_in_group(group)))) {
        return -EPERM;
    }
    if (!S_ISDIR(inode->mode) && (asks || inode_is_owned(inode))) {
        inode_drop_privileges(inode);
        sys_xattr_drop(inode, SYS_XATTR_CAPABILITY);
    }
    inode->user = user != UNCHANGED ? user : inode->user;
    inode->group = group != UNCHANGED ? group : inode->group;
    return naming_changed(inode);
}

long
sys_fchownat(int at, const char *path, int user, int group, int flags)
{
    return set_owner(lookup_inode(at, path, flags), (uid_t)user, (gid_t)group);
}

long
sys_chown(const char *path, int user, int group)
{
    return sys_fchownat(AT_FDCWD, path, user, group, 0);
}

long
sys_lchown(const char *path, int user, int group)
{
    return sys_fchownat(AT_FDCWD, path, user, group, AT_SYMLINK_NOFOLLOW);
}

long
sys_fchown(int fd, int user, int group)
{
    return set_owner(lookup_descriptor(fd), (uid_t)user, (gid_t)group);
}

/* Returns the time that @asked stands for, from 1901 to 2262. */
static SimTime
time_to_set(struct timespec asked, SimTime old)
{
    long seconds =
        MAX(INT32_MIN, MIN(asked.tv_sec, INT64_MAX / (long)SIM_S - 1));

    if (asked.tv_nsec == UTIME_NOW || asked.tv_nsec == UTIME_OMIT) {
        return asked.tv_nsec == UTIME_NOW ? border_wall() : old;
    }
    if ((SimTime)asked.tv_nsec >= SIM_S) {
        user_fail(EINVAL);
    }
    return (SimTime)seconds * SIM_S + (SimTime)asked.tv_nsec;
}

long
sys_utimensat(int at, const char *path, const struct timespec *times, int flags)
{
    struct timespec asked[2] = {{0, UTIME_NOW}, {0, UTIME_NOW}};
    SimTime accessed, modified;
    bool now;
    Inode *inode;

    user_read(asked, times, times != NULL ? sizeof asked : 0);
    if (asked[0].tv_nsec == UTIME_OMIT && asked[1].tv_nsec == UTIME_OMIT) {
        return 0;
    }
    inode = path != NULL || at == AT_FDCWD ? lookup_inode(at, path, flags)
                                           : lookup_descriptor(at);
    if (!can_change(inode)) {
        return 0;
    }
    accessed = time_to_set(asked[0], inode->accessed);
    modified = time_to_set(asked[1], inode->modified);
    now = asked[0].tv_nsec == UTIME_NOW && asked[1].tv_nsec == UTIME_NOW;
    if (!inode_is_owned(inode) && (!now || inode_permits(inode, W_OK) != 0)) {
        return now ? -EACCES : -EPERM;
    }
    inode->accessed = accessed;
    inode->modified = modified;
    return naming_changed(inode);
}

long
sys_futimesat(int at, const char *path, const struct timeval *times)
{
    struct timespec exact[2] = {{0, UTIME_NOW}, {0, UTIME_NOW}};

    for (int i = 0; times != NULL && i < 2; i++) {
        struct timeval time = USER_GET(times + i);

        if ((SimTime)time.tv_usec >= SIM_S / SIM_US) {
            return -EINVAL;
        }
        TIMEVAL_TO_TIMESPEC(&time, &exact[i]);
    }
    return sys_utimensat(at, path, exact, 0);
}

long
sys_utimes(const char *path, const struct timeval *times)
{
    return sys_futimesat(AT_FDCWD, path, times);
}

long
sys_utime(const char *path, const time_t *times)
{
    return sys_utimes(path, times == NULL
                                ? NULL
                                : (struct timeval[]){{USER_GET(times), 0},
                                                     {USER_GET(times + 1), 0}});
}
