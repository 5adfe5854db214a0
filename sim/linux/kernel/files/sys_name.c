/* SPDX-License-Identifier: Apache-2.0 */
/* Calls that make, remove and list the entries of folders, and the working
 * folder. */
#include <dirent.h>
#include <linux/fs.h>
#include <unistd.h>

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/files/host_view.h"
#include "sim/linux/kernel/files/inotify.h"
#include "sim/linux/kernel/files/naming.h"
#include "sim/linux/kernel/files/opened.h"

static long
create(int at, const char *path, mode_t mode, dev_t device)
{
    Lookup place;
    long error;

    lookup_user(at, path, LOOKUP_ENTRY, &place);
    error = naming_create(&place, mode & ~thread_current->process->umask, NULL);
    if (error != 0 || device == 0) {
        return error;
    }
    place.inode->device = device;
    return naming_changed(place.inode);
}

long
sys_mkdirat(int at, const char *path, mode_t mode)
{
    return create(at, path, S_IFDIR | (mode & (ACCESSPERMS | S_ISVTX)), 0);
}

long
sys_mkdir(const char *path, mode_t mode)
{
    return sys_mkdirat(AT_FDCWD, path, mode);
}

long
sys_mknodat(int at, const char *path, mode_t mode, unsigned device)
{
    mode_t type = (mode & S_IFMT) != 0 ? mode & S_IFMT : S_IFREG;

    if ((S_ISCHR(type) || S_ISBLK(type)) && credentials_capable(CAP_MKNOD)) {
        return S_ISCHR(type) &&
                       (device == OPENED_NULL || device == OPENED_ZERO ||
                        (device >= OPENED_FULL && device <= OPENED_URANDOM))
                   ? create(at, path, type | (mode & ALLPERMS), device)
                   : refusal_error(EPERM, "mknod() of the device 0x%x", device);
    }
    if (type != S_IFREG && type != S_IFIFO && type != S_IFSOCK) {
        return S_ISCHR(type) || S_ISBLK(type) || S_ISDIR(type) ? -EPERM
                                                               : -EINVAL;
    }
    return create(at, path, type | (mode & ALLPERMS), 0);
}

long
sys_mknod(const char *path, mode_t mode, unsigned device)
{
    return sys_mknodat(AT_FDCWD, path, mode, device);
}

long
sys_symlinkat(const char *target, int at, const char *path)
{
    char text[PATH_MAX];
    Lookup place;

    if (user_text(text, target, sizeof text) == 0) {
        return -ENOENT;
    }
    lookup_user(at, path, LOOKUP_ENTRY, &place);
    return naming_create(&place, S_IFLNK | ACCESSPERMS, text);
}

long
sys_symlink(const char *target, const char *path)
{
    return sys_symlinkat(target, AT_FDCWD, path);
}

long
sys_linkat(int from_at, const char *from, int to_at, const char *to, int flags)
{
    Lookup old, place;

    if ((flags & ~(AT_SYMLINK_FOLLOW | AT_EMPTY_PATH)) != 0) {
        return -EINVAL;
    }
    if ((flags & AT_SYMLINK_FOLLOW) == 0) {
        flags |= AT_SYMLINK_NOFOLLOW;
    }
    lookup_existing(from_at, from, flags, &old);
    lookup_user(to_at, to, LOOKUP_ENTRY, &place);
    return naming_link(&place, old.inode);
}

long
sys_link(const char *from, const char *to)
{
    return sys_linkat(AT_FDCWD, from, AT_FDCWD, to, 0);
}

long
sys_unlinkat(int at, const char *path, int flags)
{
    Lookup place;

    if ((flags & ~AT_REMOVEDIR) != 0) {
        return -EINVAL;
    }
    lookup_user(at, path, LOOKUP_ENTRY, &place);
    return naming_remove(&place, flags == AT_REMOVEDIR);
}

long
sys_unlink(const char *path)
{
    return sys_unlinkat(AT_FDCWD, path, 0);
}

long
sys_rmdir(const char *path)
{
    return sys_unlinkat(AT_FDCWD, path, AT_REMOVEDIR);
}

long
sys_renameat2(int from_at, const char *from, int to_at, const char *to,
              unsigned flags)
{
    Lookup old, new;

    if (flags != 0 && flags != RENAME_NOREPLACE && flags != RENAME_EXCHANGE) {
        return -EINVAL;
    }
    lookup_user(from_at, from, LOOKUP_ENTRY, &old);
    lookup_user(to_at, to, LOOKUP_ENTRY, &new);
    return naming_rename(&old, &new, flags);
}

long
sys_renameat(int from_at, const char *from, int to_at, const char *to)
{
    return sys_renameat2(from_at, from, to_at, to, 0);
}

long
sys_rename(const char *from, const char *to)
{
    return sys_renameat2(AT_FDCWD, from, AT_FDCWD, to, 0);
}

/* Returns the entry to list next, whose inode is NULL at the end. It goes by
 * the last name, because programs remove entries while they list them. */
static InodeEntry
next_entry(const Opened *opened)
{
    Inode *folder = opened->inode;
    uint64_t index = (uint64_t)opened->offset - 2;

    if (opened->offset == 0) {
        return (InodeEntry){".", folder};
    }
    if (opened->offset == 1) {
        return (InodeEntry){"..", inode_above(folder) ?: folder};
    }
    if (opened->last_name != NULL) {
        index = inode_position(folder, opened->last_name) +
                (inode_entry(folder, opened->last_name) != NULL);
    }
    index += index < folder->entry_count &&
             host_view_is_repository(folder->entries[index].inode);
    return index < folder->entry_count ? folder->entries[index]
                                       : (InodeEntry){0};
}

/* In the @old form, the type of an entry is its last byte. */
static long
list(int fd, void *out, unsigned size, bool old)
{
    Opened *opened = opened_get(fd);
    UserBytes to = user_bytes(out, size);
    InodeEntry entry;

    if (opened == NULL || !S_ISDIR(opened->inode->mode)) {
        return -ENOTDIR;
    }
    if (opened->inode->links == 0) {
        return -ENOENT;
    }
    /* Git needs no list of it, and a search for tests must not depend on it. */
    if (opened->inode->lent && strcmp(opened->inode->name, ".git") == 0) {
        return 0;
    }
    inode_list(opened->inode);
    inotify_file(opened->inode, IN_ACCESS);
    while ((entry = next_entry(opened)).inode != NULL) {
        size_t length = strlen(entry.name);
        struct dirent64 record;

        memset(&record, 0, sizeof record);
        record.d_ino = entry.inode->number;
        record.d_off = opened->offset + 1;
        record.d_reclen = (unsigned short)roundup(
            offsetof(struct dirent64, d_name) + length + 1, sizeof(ino_t));
        *(old ? (uint8_t *)&record + record.d_reclen - 1 : &record.d_type) =
            (uint8_t)IFTODT(entry.inode->mode);
        memcpy((char *)&record + offsetof(struct dirent64, d_name) - old,
               entry.name, length);
        if (record.d_reclen > to.left) {
            return to.left == size ? -EINVAL : (long)(size - to.left);
        }
        user_give(&to, &record, record.d_reclen);
        if (opened->offset++ >= 2) {
            base_free(opened->last_name);
            opened->last_name = base_strdup(entry.name);
        }
    }
    return (long)(size - to.left);
}

long
sys_getdents64(int fd, void *out, unsigned size)
{
    return list(fd, out, size, false);
}

long
sys_getdents(int fd, void *out, unsigned size)
{
    return list(fd, out, size, true);
}

/* Makes @inode the working folder, or the root, of the current process. */
static long
change_folder(Inode *inode, bool is_root)
{
    Process *process = thread_current->process;
    File **folder = is_root ? &process->root : &process->folder, *old = *folder;
    long error = inode != NULL && S_ISDIR(inode->mode)
                     ? inode_permits(inode, X_OK)
                     : -ENOTDIR;

    if (error != 0 || (is_root && !credentials_capable(CAP_SYS_CHROOT))) {
        return error ?: -EPERM;
    }
    error = opened_new(inode, O_PATH, folder);
    assert(error == 0);
    if (old != NULL) {
        descriptor_unref(old);
    }
    return 0;
}

long
sys_chdir(const char *path)
{
    return change_folder(lookup_inode(AT_FDCWD, path, 0), false);
}

long
sys_fchdir(int fd)
{
    return change_folder(opened_inode(descriptor_get(fd)), false);
}

long
sys_chroot(const char *path)
{
    return change_folder(lookup_inode(AT_FDCWD, path, 0), true);
}

long
sys_getcwd(void *bytes, size_t size)
{
    const Inode *folder = opened_inode(thread_current->process->folder);
    const Inode *root = lookup_root();
    bool inside = inode_is_within(folder, root);
    char whole[PATH_MAX], path[PATH_MAX];
    size_t start = inside && root != inode_root ? inode_path(root, whole) : 0;
    size_t length = 0;

    for (const Inode *at = folder; at->parent != NULL; at = at->parent) {
        length += 1 + strlen(at->name);
    }
    if (folder->links == 0 || length >= PATH_MAX) {
        return folder->links == 0 ? -ENOENT : -ENAMETOOLONG;
    }
    inode_path(folder, whole);
    length =
        base_format(path, sizeof path, "%s%s", inside ? "" : "(unreachable)",
                    folder == root ? "/" : whole + start);
    if (length >= size) {
        return -ERANGE;
    }
    user_write(bytes, path, length + 1);
    return (long)length + 1;
}
