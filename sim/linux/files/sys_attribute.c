/* SPDX-License-Identifier: Apache-2.0 */
/* Calls that read and set what is known about a file: type, permissions, owner
 * and times. */
#include <linux/magic.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "sim/linux/base/calls.h"
#include "sim/linux/files/content.h"
#include "sim/linux/files/folder_log.h"
#include "sim/linux/files/inotify.h"
#include "sim/linux/files/mounts.h"
#include "sim/linux/files/opened.h"

#define PATH_FLAGS  (AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH)
#define FLAGS_VALID 0x20 /* in f_flags */

long
sys_newfstatat(int at, const char *path, struct stat *out, int flags)
{
    struct stat facts;
    Lookup found;

    if ((flags & ~(PATH_FLAGS | AT_NO_AUTOMOUNT)) != 0) {
        return -EINVAL;
    }
    lookup_existing(at, path, flags, &found);
    if (found.file != NULL) {
        descriptor_stat(found.file, &facts);
    } else {
        inode_stat(found.inode, &facts);
    }
    user_write(out, &facts, sizeof facts);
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
    Volume volume = mount->volume;
    uint64_t size = volume == VOLUME_SYSTEM && mount != mounts_all()
                        ? 0
                        : content_capacity(volume);
    uint64_t room = volume == VOLUME_SYSTEM ? 0 : content_room(volume);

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
                      .f_flags = FLAGS_VALID | ST_NOATIME |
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
    Lookup found;

    if ((wanted & ~S_IRWXO) != 0 || (flags & ~(PATH_FLAGS | AT_EACCESS)) != 0) {
        return -EINVAL;
    }
    lookup_existing(at, path, flags, &found);
    if (found.file != NULL) {
        return (wanted & X_OK) != 0 ? -EACCES : 0;
    }
    return inode_permits(found.inode, wanted);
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

/* Returns the inode whose attributes a call sets: that of @path, or of the
 * descriptor @at if @path is NULL. Returns NULL for a pipe or socket, whose
 * attributes have no effect. */
static Inode *
inode_to_change(int at, const char *path, int flags)
{
    Lookup found = {0};

    if ((flags & ~PATH_FLAGS) != 0) {
        user_fail(EINVAL);
    }
    if (path != NULL) {
        lookup_existing(at, path, flags, &found);
    } else {
        Opened *opened = opened_get(at);

        found.inode = opened != NULL ? opened->inode : NULL;
    }
    if (found.inode == NULL || found.file != NULL) {
        return NULL;
    }
    if (found.inode->volume == VOLUME_SYSTEM) {
        user_fail(EROFS);
    }
    found.inode->changed = border_wall();
    return found.inode;
}

/* For calls in which a path of NULL is a mistake. */
static const char *
required(const char *path)
{
    if (path == NULL) {
        user_fail(EFAULT);
    }
    return path;
}

static long
set_mode(Inode *inode, mode_t mode)
{
    if (inode != NULL) {
        inode->mode = (inode->mode & S_IFMT) | (mode & ALLPERMS);
        folder_log_attributes(inode);
        inotify_file(inode, IN_ATTRIB);
    }
    return 0;
}

long
sys_fchmodat(int at, const char *path, mode_t mode)
{
    return set_mode(inode_to_change(at, required(path), 0), mode);
}

long
sys_chmod(const char *path, mode_t mode)
{
    return sys_fchmodat(AT_FDCWD, path, mode);
}

long
sys_fchmod(int fd, mode_t mode)
{
    return set_mode(inode_to_change(fd, NULL, 0), mode);
}

long
sys_umask(mode_t mask)
{
    mode_t old = thread_current->process->umask;

    thread_current->process->umask = mask & ACCESSPERMS;
    return old;
}

/* There is only one user and one group. */
static long
check_owner(int user, int group)
{
    return (user == -1 || user == THREAD_USER) &&
                   (group == -1 || group == THREAD_USER)
               ? 0
               : -EPERM;
}

long
sys_fchownat(int at, const char *path, int user, int group, int flags)
{
    inode_to_change(at, required(path), flags);
    return check_owner(user, group);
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
    inode_to_change(fd, NULL, 0);
    return check_owner(user, group);
}

/* Returns the time that @asked stands for, or SIM_NEVER to keep the old one. */
static SimTime
time_to_set(const struct timespec *asked)
{
    struct timespec time = USER_GET(asked);

    if (time.tv_nsec == UTIME_NOW || time.tv_nsec == UTIME_OMIT) {
        return time.tv_nsec == UTIME_NOW ? border_wall() : SIM_NEVER;
    }
    return time.tv_sec < 0 ? 0 : user_timespec(asked);
}

static long
set_times(Inode *inode, SimTime accessed, SimTime modified)
{
    if (inode != NULL) {
        inode->accessed = accessed != SIM_NEVER ? accessed : inode->accessed;
        inode->modified = modified != SIM_NEVER ? modified : inode->modified;
        folder_log_attributes(inode);
        inotify_file(inode, IN_ATTRIB);
    }
    return 0;
}

long
sys_utimensat(int at, const char *path, const struct timespec *times, int flags)
{
    SimTime accessed = times != NULL ? time_to_set(&times[0]) : border_wall();
    SimTime modified = times != NULL ? time_to_set(&times[1]) : border_wall();

    return set_times(inode_to_change(at, path, flags), accessed, modified);
}

long
sys_futimesat(int at, const char *path, const struct timeval *times)
{
    SimTime accessed = times != NULL ? user_timeval(&times[0]) : border_wall();
    SimTime modified = times != NULL ? user_timeval(&times[1]) : border_wall();

    return set_times(inode_to_change(at, path, 0), accessed, modified);
}

long
sys_utimes(const char *path, const struct timeval *times)
{
    return sys_futimesat(AT_FDCWD, required(path), times);
}
