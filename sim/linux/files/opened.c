/* SPDX-License-Identifier: Apache-2.0 */
/* Open files that have an inode: what reads, writes and seeks do to each
 * kind. */
#include "sim/linux/files/opened.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include "sim/linux/base/real.h"
#include "sim/linux/files/content.h"
#include "sim/linux/files/host_view.h"
#include "sim/linux/files/mapped_file.h"
#include "sim/linux/files/mirror.h"
#include "sim/linux/files/pipe_end.h"
#include "sim/linux/files/procfs.h"
#include "sim/linux/files/sys_lock.h"

/* O_DIRECT needs offsets, sizes and addresses that are multiples of this. */
#define SECTOR 512u

static bool
is_direct(const Opened *opened)
{
    return (opened->file.flags & O_DIRECT) != 0 && opened->inode->stored;
}

static bool
is_aligned(UserBytes bytes, uint64_t offset)
{
    uint64_t bits = 0;

    while (bytes.left > 0) {
        struct iovec part = user_next(&bytes, bytes.left);

        bits |= offset | (uintptr_t)part.iov_base | part.iov_len;
    }
    return bits % SECTOR == 0;
}

static long
read_regular(File *file, UserBytes *to, off_t offset)
{
    Opened *opened = (Opened *)file;
    Inode *inode = opened->inode;
    uint64_t at;
    long count;

    /* Another thread may move the file's position while this one waits. */
    for (UserBytes whole = *to;; *to = whole) {
        at = (uint64_t)(offset < 0 ? opened->offset : offset);
        if (!is_direct(opened)) {
            count = content_load(inode) ?: content_read(inode, to, at);
        } else if (at >= inode->size || is_aligned(*to, at)) {
            count = content_read_direct(inode, to, at);
        } else {
            count = -EINVAL;
        }
        if (offset >= 0 || at == (uint64_t)opened->offset) {
            break;
        }
    }
    if (count > 0 && offset < 0) {
        opened->offset += count;
    }
    return count;
}

static long
write_regular(File *file, UserBytes *from, off_t offset)
{
    Opened *opened = (Opened *)file;
    Inode *inode = opened->inode;
    bool direct = is_direct(opened);
    long count, error = direct ? mirror_access(inode) : 0;
    uint64_t at;

    if (error != 0 || (error = content_load(inode)) != 0) {
        return error;
    }
    /* Linux appends even for pwrite(). */
    at = (file->flags & O_APPEND) != 0
             ? inode->size
             : (uint64_t)(offset < 0 ? opened->offset : offset);
    count = !direct                 ? content_write(inode, from, at)
            : is_aligned(*from, at) ? content_write_direct(inode, from, at)
                                    : -EINVAL;
    if (count > 0 && offset < 0) {
        opened->offset = (off_t)at + count;
    }
    if (count > 0 && (file->flags & O_DSYNC) != 0) {
        error = opened_sync(opened, at, at + (uint64_t)count,
                            (file->flags & O_SYNC) != O_SYNC);
    }
    return error ?: count;
}

/* Each open file hears once of a sync that has failed, whoever asked for it. */
long
opened_sync(Opened *opened, uint64_t start, uint64_t end, bool data_only)
{
    long error;

    mapped_file_flush(opened->inode, start, end);
    error = mirror_sync(opened->inode, start, end, data_only);
    if (opened->failures != opened->inode->failures) {
        opened->failures = opened->inode->failures;
        return -EIO;
    }
    return error;
}

/* Returns the first offset from @at on in data or in a hole, or -ENXIO. */
static long
find_extent(Inode *inode, uint64_t at, bool data)
{
    uint64_t found = data ? at : inode->size;

    if (at >= inode->size) {
        return -ENXIO;
    }
    if (content_shows_holes(inode)) {
        mapped_file_flush(inode, at, UINT64_MAX);
        found = extents_next(&inode->written, at, data);
    }
    return data && found >= inode->size ? -ENXIO
                                        : (long)MIN(found, inode->size);
}

static long
seek(File *file, off_t offset, int whence)
{
    Opened *opened = (Opened *)file;
    off_t size = (off_t)opened->inode->size;
    off_t base = whence == SEEK_CUR   ? opened->offset
                 : whence == SEEK_END ? size
                                      : 0;

    if (whence == SEEK_DATA || whence == SEEK_HOLE) {
        offset =
            find_extent(opened->inode, (uint64_t)offset, whence == SEEK_DATA);
        if (offset < 0) {
            return offset;
        }
    } else if (whence < SEEK_SET || whence > SEEK_END ||
               __builtin_add_overflow(offset, base, &offset) || offset < 0 ||
               (uint64_t)offset > CONTENT_SIZE_MAX) {
        return -EINVAL;
    }
    if (offset != opened->offset) {
        base_free(opened->last_name);
        opened->last_name = NULL;
    }
    opened->offset = offset;
    return offset;
}

static long
control_regular(File *file, unsigned request, void *argument)
{
    Opened *opened = (Opened *)file;

    if (request != FIONREAD) {
        return -ENOTTY;
    }
    USER_PUT((int *)argument,
             (int)((off_t)opened->inode->size - opened->offset));
    return 0;
}

static int
map_regular(File *file)
{
    Inode *inode = ((Opened *)file)->inode;

    inode->hides_holes |= !inode->stored && (file->flags & O_ACCMODE) == O_RDWR;
    return (int)content_load(inode) ?: content_descriptor(inode);
}

static long
read_folder(File *file, UserBytes *to, off_t offset)
{
    (void)file, (void)to, (void)offset;
    return -EISDIR;
}

static long
read_text(File *file, UserBytes *to, off_t offset)
{
    Opened *opened = (Opened *)file;
    Process *process = opened->inode->process_id != 0
                           ? procfs_process(opened->inode)
                           : thread_current->process;
    size_t at = (size_t)(offset < 0 ? opened->offset : offset);
    size_t count;

    if (at == 0 || opened->text.size == 0) {
        if (process == NULL) {
            return -ESRCH;
        }
        fifo_clear(&opened->text);
        opened->inode->print(&opened->text, process);
    }
    if (at >= opened->text.size) {
        return 0;
    }
    count = MIN(to->left, opened->text.size - at);
    user_give(to, fifo_bytes(&opened->text) + at, count);
    opened->offset += offset < 0 ? (off_t)count : 0;
    return (long)count;
}

static long
read_device(File *file, UserBytes *to, off_t offset)
{
    dev_t device = ((Opened *)file)->inode->device;
    size_t size = device == OPENED_NULL ? 0 : to->left;
    uint8_t bytes[1024] = {0};

    (void)offset;
    while (size > 0 && to->left > 0) {
        size_t count = MIN(to->left, sizeof bytes);

        if (device == OPENED_RANDOM || device == OPENED_URANDOM) {
            border_random_fill(bytes, count);
        }
        user_give(to, bytes, count);
    }
    return (long)size;
}

static long
write_device(File *file, UserBytes *from, off_t offset)
{
    size_t size = from->left;

    (void)offset;
    if (((Opened *)file)->inode->device == OPENED_FULL) {
        return -ENOSPC;
    }
    while (from->left > 0) {
        user_next(from, from->left);
    }
    return (long)size;
}

static long
seek_device(File *file, off_t offset, int whence)
{
    (void)file, (void)offset, (void)whence;
    return 0;
}

static long
read_path(File *file, UserBytes *to, off_t offset)
{
    (void)file, (void)to, (void)offset;
    return -EBADF;
}

static long
seek_path(File *file, off_t offset, int whence)
{
    (void)file, (void)offset, (void)whence;
    return -EBADF;
}

static void
stat_opened(File *file, struct stat *out)
{
    inode_stat(((Opened *)file)->inode, out);
}

static void
closed(File *file, Process *process)
{
    sys_lock_release(((Opened *)file)->inode, process);
}

static void
free_opened(File *file)
{
    Opened *opened = (Opened *)file;
    Inode *inode = opened->inode;

    assert(inode->opens > 0);
    sys_lock_release(inode, file);
    if (inode->emptied) {
        inode->emptied = false;
        mirror_order(inode);
    }
    if (--inode->opens == 0 && inode->host_path != NULL && inode->real >= 0) {
        REAL(close, inode->real);
        inode->real = -1;
    }
    inode_unref(inode);
    fifo_clear(&opened->text);
    base_free(opened->last_name);
    base_free(opened);
}

#define ANY_KIND .name = "file", .stat = stat_opened, .free = free_opened
#define LOCKABLE .fcntl = sys_lock_fcntl, .closed = closed

static const FileKind regular_kind = {
    ANY_KIND,
    LOCKABLE,
    .read = read_regular,
    .write = write_regular,
    .seek = seek,
    .ioctl = control_regular,
    .map = map_regular,
};
static const FileKind folder_kind = {ANY_KIND, LOCKABLE, .read = read_folder,
                                     .seek = seek};
static const FileKind text_kind = {ANY_KIND, LOCKABLE, .read = read_text,
                                   .seek = seek};
static const FileKind device_kind = {ANY_KIND, LOCKABLE, .read = read_device,
                                     .write = write_device,
                                     .seek = seek_device};
static const FileKind path_kind = {ANY_KIND, .read = read_path,
                                   .write = read_path, .seek = seek_path};

static const FileKind *
kind_of(const Inode *inode, int flags)
{
    if ((flags & O_PATH) != 0) {
        return &path_kind;
    }
    switch (inode->mode & S_IFMT) {
    case S_IFREG:
        return inode->print != NULL ? &text_kind : &regular_kind;
    case S_IFDIR:
        return &folder_kind;
    case S_IFCHR:
        return &device_kind;
    default:
        return NULL;
    }
}

long
opened_new(Inode *inode, int flags, File **out)
{
    const FileKind *kind = kind_of(inode, flags);
    Opened *opened;

    if (kind == NULL && S_ISFIFO(inode->mode)) {
        return pipe_end_open(inode, flags, out);
    }
    if (kind == NULL) {
        return S_ISLNK(inode->mode) ? -ELOOP : -ENXIO;
    }
    if (kind == &device_kind && inode->open != NULL) {
        *out = inode->open(flags);
        return 0;
    }
    if (kind == &regular_kind && inode->host_path != NULL && inode->real < 0) {
        long error = host_view_open(inode);

        if (error != 0) {
            return error;
        }
    }
    opened = descriptor_file(kind, sizeof *opened, flags);
    opened->inode = inode_ref(inode);
    opened->failures = inode->failures;
    inode->opens++;
    *out = &opened->file;
    return 0;
}

Inode *
opened_inode(const File *file)
{
    return file->kind->free == free_opened ? ((const Opened *)file)->inode
                                           : NULL;
}

Opened *
opened_get(int fd)
{
    File *file = descriptor_get(fd);

    if (file->kind == &path_kind) {
        user_fail(EBADF);
    }
    return opened_inode(file) != NULL ? (Opened *)file : NULL;
}
