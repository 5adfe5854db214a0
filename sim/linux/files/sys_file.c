/* SPDX-License-Identifier: Apache-2.0 */
/* Calls that open files, change their size and make them durable. */
#include <sys/mman.h>
#include <unistd.h>

#include "sim/linux/base/calls.h"
#include "sim/linux/files/content.h"
#include "sim/linux/files/mapped_file.h"
#include "sim/linux/files/mirror.h"
#include "sim/linux/files/naming.h"
#include "sim/linux/files/opened.h"

static long
may_open(const Inode *inode, int flags)
{
    int access = flags & O_ACCMODE;
    bool writes = access != O_RDONLY || (flags & O_TRUNC) != 0;

    if ((flags & O_CREAT) != 0 && (flags & O_EXCL) != 0) {
        return -EEXIST;
    }
    if ((flags & O_DIRECTORY) != 0 && !S_ISDIR(inode->mode)) {
        return -ENOTDIR;
    }
    if ((flags & O_PATH) != 0 || S_ISLNK(inode->mode)) {
        return 0;
    }
    if (S_ISDIR(inode->mode) && (writes || (flags & O_CREAT) != 0)) {
        return -EISDIR;
    }
    return inode_permits(inode,
                         (access != O_WRONLY ? R_OK : 0) | (writes ? W_OK : 0));
}

/* Makes sure that @place has an inode that may be opened. */
static long
prepare(Lookup *place, int flags, mode_t mode)
{
    long error;

    if (place->inode == NULL) {
        if ((flags & O_CREAT) == 0) {
            return -ENOENT;
        }
        mode &= ALLPERMS & ~thread_current->process->umask;
        return place->slash ? -EISDIR
                            : naming_create(place, S_IFREG | mode, NULL);
    }
    error = may_open(place->inode, flags);
    if (error == 0 && (flags & O_TRUNC) != 0 && S_ISREG(place->inode->mode)) {
        return content_resize(place->inode, 0);
    }
    return error;
}

long
sys_openat(int at, const char *path, int flags, mode_t mode)
{
    bool exclusive;
    Lookup place;
    File *file;
    long error;

    if ((flags & O_PATH) != 0) {
        flags &= O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
    } else if ((flags & O_TMPFILE) == O_TMPFILE) {
        return -EOPNOTSUPP;
    } else if ((flags & O_CREAT) != 0 && (flags & O_DIRECTORY) != 0) {
        return -EINVAL;
    }
    if ((flags & O_CREAT) != 0) {
        lookup_user(at, path, LOOKUP_ENTRY, &place);
        if (place.slash && place.folder != NULL) {
            return -EISDIR;
        }
    }
    exclusive = (flags & O_CREAT) != 0 && (flags & O_EXCL) != 0;
    lookup_user(at, path,
                exclusive || (flags & O_NOFOLLOW) != 0 ? LOOKUP_NO_FOLLOW
                                                       : LOOKUP_FOLLOW,
                &place);
    if (place.file != NULL) { /* such as /dev/stdout */
        return place.file->kind->type == S_IFSOCK
                   ? -ENXIO
                   : descriptor_add(descriptor_ref(place.file), flags);
    }
    error = prepare(&place, flags, mode);
    if (error == 0) {
        error = opened_new(place.inode, flags, &file);
    }
    return error != 0 ? error : descriptor_add(file, flags);
}

long
sys_open(const char *path, int flags, mode_t mode)
{
    return sys_openat(AT_FDCWD, path, flags, mode);
}

long
sys_creat(const char *path, mode_t mode)
{
    return sys_openat(AT_FDCWD, path, O_CREAT | O_WRONLY | O_TRUNC, mode);
}

long
sys_memfd_create(const char *name, unsigned flags)
{
    char text[PATH_MAX] = "memfd:";
    Inode *inode;
    File *file;

    user_text(text + 6, name, sizeof text - 6);
    if ((flags & ~(MFD_CLOEXEC | MFD_ALLOW_SEALING)) != 0 ||
        strlen(text) > NAME_MAX) {
        return -EINVAL;
    }
    inode = inode_new(VOLUME_MEMORY, S_IFREG | ACCESSPERMS);
    inode->parent = inode_ref(inode_root);
    inode->name = base_strdup(text);
    opened_new(inode, O_RDWR, &file);
    return descriptor_add(file, (flags & MFD_CLOEXEC) != 0 ? O_CLOEXEC : 0);
}

long
sys_truncate(const char *path, off_t size)
{
    Lookup found;
    long error;

    if (size < 0) {
        return -EINVAL;
    }
    lookup_existing(AT_FDCWD, path, 0, &found);
    if (!S_ISREG(found.inode->mode)) {
        return S_ISDIR(found.inode->mode) ? -EISDIR : -EINVAL;
    }
    error = inode_permits(found.inode, W_OK);
    if (error == 0) {
        error = content_resize(inode_ref(found.inode), (uint64_t)size);
        inode_unref(found.inode);
    }
    return error;
}

long
sys_ftruncate(int fd, off_t size)
{
    Opened *opened = opened_get(fd);

    if (size < 0 || opened == NULL || !S_ISREG(opened->inode->mode) ||
        (opened->file.flags & O_ACCMODE) == O_RDONLY) {
        return -EINVAL;
    }
    return content_resize(opened->inode, (uint64_t)size);
}

long
sys_fallocate(int fd, int flags, off_t offset, off_t size)
{
    Opened *opened = opened_get(fd);
    uint64_t end = (uint64_t)offset + (uint64_t)size;
    bool keeps_size = (flags & FALLOC_FL_KEEP_SIZE) != 0;
    int how = flags & ~FALLOC_FL_KEEP_SIZE;
    long error;

    if (offset < 0 || size <= 0) {
        return -EINVAL;
    }
    if (how != 0 && how != FALLOC_FL_ZERO_RANGE &&
        !(how == FALLOC_FL_PUNCH_HOLE && keeps_size)) {
        return -EOPNOTSUPP;
    }
    if (opened == NULL) {
        return -ESPIPE;
    }
    if ((opened->file.flags & O_ACCMODE) == O_RDONLY) {
        return -EBADF;
    }
    if (!S_ISREG(opened->inode->mode)) {
        return -ENODEV;
    }
    if (end > CONTENT_SIZE_MAX) {
        return -EFBIG;
    }
    error = content_load(opened->inode);
    if (error == 0 && how != FALLOC_FL_PUNCH_HOLE) {
        error = content_reserve(opened->inode, (uint64_t)offset, end);
        if (error == 0) {
            mirror_reserve(opened->inode, end);
        }
    }
    if (error == 0 && !keeps_size && end > opened->inode->size) {
        error = content_resize(opened->inode, end);
    }
    if (error == 0 && how != 0) {
        content_zero(opened->inode, (uint64_t)offset, end,
                     how == FALLOC_FL_PUNCH_HOLE);
    }
    return error;
}

long
sys_fadvise64(int fd, off_t offset, off_t size, int advice)
{
    Opened *opened = opened_get(fd);

    if (opened == NULL) {
        return -ESPIPE;
    }
    if (size < 0 || advice < 0 || advice > POSIX_FADV_NOREUSE) {
        return -EINVAL;
    }
    /* After a failed sync, clean pages can differ from the disk. */
    if (advice == POSIX_FADV_DONTNEED && opened->inode->failures > 0 &&
        offset >= 0) {
        content_evict(opened->inode, (uint64_t)offset,
                      size == 0 ? UINT64_MAX
                                : (uint64_t)offset + (uint64_t)size);
    }
    return 0;
}

static long
sync_file(int fd, bool data_only)
{
    Opened *opened = opened_get(fd);

    if (opened == NULL || S_ISCHR(opened->inode->mode)) {
        return -EINVAL;
    }
    return opened_sync(opened, 0, UINT64_MAX, data_only);
}

long
sys_fsync(int fd)
{
    return sync_file(fd, false);
}

long
sys_fdatasync(int fd)
{
    return sync_file(fd, true);
}

static long
sync_all(void)
{
    mapped_file_flush_all();
    return mirror_sync(NULL, 0, UINT64_MAX, false);
}

long
sys_sync(void)
{
    sync_all();
    return 0;
}

long
sys_syncfs(int fd)
{
    Opened *opened = opened_get(fd);

    if (opened == NULL || opened->inode->volume != VOLUME_DISK) {
        return 0;
    }
    return sync_all();
}

/* It promises nothing about a power loss, so it does nothing. */
long
sys_sync_file_range(int fd, off_t offset, off_t size, unsigned flags)
{
    Opened *opened = opened_get(fd);

    if (offset < 0 || size < 0 || flags >= 2 * SYNC_FILE_RANGE_WAIT_AFTER) {
        return -EINVAL;
    }
    return opened == NULL || S_ISCHR(opened->inode->mode) ? -ESPIPE : 0;
}
