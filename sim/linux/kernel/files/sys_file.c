/* SPDX-License-Identifier: Apache-2.0 */
/* Calls that open files, change their size and make them durable. */
#include <linux/openat2.h>
#include <sys/mman.h>
#include <unistd.h>

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/base/sys_descriptor.h"
#include "sim/linux/kernel/files/content.h"
#include "sim/linux/kernel/files/inotify.h"
#include "sim/linux/kernel/files/mapped_file.h"
#include "sim/linux/kernel/files/mirror.h"
#include "sim/linux/kernel/files/naming.h"
#include "sim/linux/kernel/files/opened.h"

#define PATH_FLAGS (O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
#define OPEN_FLAGS 037777703 /* all that Linux knows */
#define UNNAMED    (O_TMPFILE & ~O_DIRECTORY)

static long
may_resize(const Inode *inode, uint64_t size)
{
    if (size > inode->size) {
        return inode->seals & F_SEAL_GROW ? -EPERM : opened_check_size(size);
    }
    return size < inode->size && (inode->seals & F_SEAL_SHRINK) ? -EPERM : 0;
}

static long
resize(Inode *inode, uint64_t size)
{
    long error;

    if (inode->row != NULL) { /* a file of /proc or /sys has no size */
        return 0;
    }
    volume_claim_or_repeat(inode);
    error = may_resize(inode, size);
    error = error ?: VOLUME_CALL(inode, copy_up, inode, size == 0);
    error = error ?: content_resize(inode, size);
    if (error == 0) {
        inotify_file(inode, IN_MODIFY);
    }
    return error;
}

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
    if ((flags & O_NOATIME) != 0 && !inode_is_owned(inode)) {
        return -EPERM;
    }
    return inode_permits(inode,
                         (access != O_WRONLY ? R_OK : 0) | (writes ? W_OK : 0));
}

/* Stores in place->inode a new file without a name, in place of its folder. */
static long
create_unnamed(Lookup *place, int flags, mode_t mode)
{
    Inode *folder = place->inode, *inode;
    long error =
        S_ISDIR(folder->mode) ? inode_permits(folder, W_OK | X_OK) : -ENOTDIR;

    if (error != 0) {
        return error;
    }
    inode = place->inode = naming_new_inode(folder, S_IFREG | mode);
    base_format(place->name, sizeof place->name, "#%lu", inode->number);
    inode->name = base_strdup(place->name);
    inode->parent = inode_ref(folder);
    inode->linkable = (flags & O_EXCL) == 0;
    mirror_paths(inode);
    VOLUME_CALL(inode, changed, inode);
    return 0;
}

/* Makes sure that @place has an inode that may be opened. */
static long
prepare(Lookup *place, int flags, mode_t mode)
{
    long error;

    mode &= ALLPERMS & ~thread_current->process->umask;
    if (place->inode == NULL) {
        if ((flags & O_CREAT) == 0) {
            return -ENOENT;
        }
        return place->slash ? -EISDIR
                            : naming_create(place, S_IFREG | mode, NULL);
    }
    if ((flags & O_TMPFILE) == O_TMPFILE) {
        return create_unnamed(place, flags, mode);
    }
    error = may_open(place->inode, flags);
    if (error != 0 || !S_ISREG(place->inode->mode) ||
        (flags & (O_ACCMODE | O_TRUNC)) == O_RDONLY) {
        return error;
    }
    return flags & O_TRUNC
               ? resize(place->inode, 0)
               : VOLUME_CALL(place->inode, copy_up, place->inode, false);
}

static long
open_path(int at, const char *path, int flags, mode_t mode, unsigned rules)
{
    char text[PATH_MAX];
    bool exclusive;
    Lookup place;
    File *file;
    long error;

    if ((flags & O_PATH) != 0) {
        flags &= PATH_FLAGS;
    } else if (((flags & O_CREAT) && (flags & O_DIRECTORY)) ||
               ((flags & UNNAMED) &&
                !((flags & O_DIRECTORY) && (flags & O_ACCMODE)))) {
        return -EINVAL;
    }
    user_text(text, path, sizeof text);
    if ((flags & O_CREAT) != 0 &&
        lookup_with_rules(at, text, LOOKUP_ENTRY, rules, &place) == 0 &&
        place.slash && place.folder != NULL) {
        return -EISDIR;
    }
    exclusive = (flags & O_CREAT) != 0 && (flags & O_EXCL) != 0;
    error = lookup_with_rules(
        at, text,
        exclusive || (flags & O_NOFOLLOW) ? LOOKUP_NO_FOLLOW : LOOKUP_FOLLOW,
        rules, &place);
    if (error != 0) {
        return error;
    }
    if (place.file != NULL && place.file->kind->reopen != NULL) {
        return descriptor_add(place.file->kind->reopen(place.file, flags),
                              flags);
    }
    if (place.file != NULL) {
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
sys_openat(int at, const char *path, int flags, mode_t mode)
{
    return open_path(at, path, flags & OPEN_FLAGS, mode, 0);
}

long
sys_openat2(int at, const char *path, const void *bytes, size_t size)
{
    struct open_how how = USER_GET((const struct open_how *)bytes);
    uint64_t known = how.flags & O_PATH ? PATH_FLAGS : OPEN_FLAGS;

    for (size_t i = sizeof how; i < size; i++) {
        if (size > BASE_PAGE || USER_GET((const char *)bytes + i) != 0) {
            return -E2BIG;
        }
    }
    if (size < sizeof how || (how.flags & ~known) != 0 ||
        how.mode > (how.flags & (O_CREAT | UNNAMED) ? ALLPERMS : 0) ||
        how.resolve / 2 >= RESOLVE_CACHED ||
        ((how.resolve & RESOLVE_BENEATH) && (how.resolve & RESOLVE_IN_ROOT))) {
        return -EINVAL;
    }
    if ((how.resolve & RESOLVE_CACHED) &&
        (how.flags & (O_CREAT | O_TRUNC | UNNAMED))) {
        return -EAGAIN;
    }
    return open_path(at, path, (int)how.flags, (mode_t)how.mode,
                     (unsigned)how.resolve);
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
    if (flags & MFD_HUGETLB) {
        return refusal_error(EINVAL, "MFD_HUGETLB");
    }
    if ((flags & ~(MFD_CLOEXEC | MFD_ALLOW_SEALING)) != 0 ||
        strlen(text) > NAME_MAX) {
        return -EINVAL;
    }
    inode = inode_new(VOLUME_MEMORY, S_IFREG | ACCESSPERMS);
    inode->parent = inode_ref(inode_root);
    inode->name = base_strdup(text);
    inode->sealable = (flags & MFD_ALLOW_SEALING) != 0;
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
        volume_claim_or_repeat(found.inode);
        error = resize(inode_ref(found.inode), (uint64_t)size);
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
    return resize(opened->inode, (uint64_t)size);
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
    if (flags == FALLOC_FL_COLLAPSE_RANGE || flags == FALLOC_FL_INSERT_RANGE) {
        return refusal_error(EOPNOTSUPP, "the mode 0x%x of fallocate()", flags);
    }
    if (how != 0 && how != FALLOC_FL_ZERO_RANGE &&
        !(how == FALLOC_FL_PUNCH_HOLE && keeps_size)) {
        return -EOPNOTSUPP;
    }
    if (opened == NULL || S_ISFIFO(opened->inode->mode)) {
        return -ESPIPE;
    }
    if ((opened->file.flags & O_ACCMODE) == O_RDONLY) {
        return -EBADF;
    }
    if (!S_ISREG(opened->inode->mode) || opened->inode->row != NULL) {
        return opened->inode->row != NULL ? -EOPNOTSUPP : -ENODEV;
    }
    if (end > CONTENT_SIZE_MAX) {
        return -EFBIG;
    }
    if (how != 0 && (opened->inode->seals & CONTENT_WRITE_SEALS)) {
        return -EPERM;
    }
    volume_claim_or_repeat(opened->inode);
    error = content_load(opened->inode);
    if (error == 0 && !keeps_size && end > opened->inode->size) {
        error = may_resize(opened->inode, end);
    }
    if (error == 0 && how != FALLOC_FL_PUNCH_HOLE) {
        error = content_reserve(opened->inode, (uint64_t)offset, end);
    }
    if (error == 0 && !keeps_size && end > opened->inode->size) {
        error = content_resize(opened->inode, end);
    }
    if (error == 0 && how != 0) {
        content_zero(opened->inode, (uint64_t)offset, end,
                     how == FALLOC_FL_PUNCH_HOLE);
    }
    if (error == 0) {
        mirror_reserve(opened->inode);
        inotify_file(opened->inode, IN_MODIFY);
    }
    return error;
}

/* A file is fetched at its first use, so there is nothing to read ahead. */
long
sys_readahead(int fd)
{
    return sys_descriptor_file(fd, O_WRONLY, -1)->kind->map ? 0 : -EINVAL;
}

long
sys_fadvise64(int fd, off_t offset, off_t size, int advice)
{
    Opened *opened = opened_get(fd);

    if (opened == NULL || S_ISFIFO(opened->inode->mode)) {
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

    if (opened == NULL || !opened_can_sync(&opened->file)) {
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
    return mirror_sync(NULL, 0, UINT64_MAX, false, NULL);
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
    return opened == NULL || !opened_can_sync(&opened->file) ? -ESPIPE : 0;
}
