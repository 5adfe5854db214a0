/* SPDX-License-Identifier: Apache-2.0 */
/* Open files that have an inode: what reads, writes and seeks do to each
 * kind. */
#include "sim/linux/kernel/files/opened.h"

#include <linux/fiemap.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "sim/linux/kernel/base/real_file.h"
#include "sim/linux/kernel/files/content.h"
#include "sim/linux/kernel/files/host_view.h"
#include "sim/linux/kernel/files/inotify.h"
#include "sim/linux/kernel/files/junit_watch.h"
#include "sim/linux/kernel/files/mapped_file.h"
#include "sim/linux/kernel/files/mirror.h"
#include "sim/linux/kernel/files/pipe_end.h"
#include "sim/linux/kernel/files/procfs.h"
#include "sim/linux/kernel/files/pty.h"
#include "sim/linux/kernel/files/sys_lock.h"

/* O_DIRECT needs offsets, sizes and addresses that are multiples of this. */
#define SECTOR 512u
/* Linux sets this flag in each open file. glibc defines it as 0. */
#define LARGE_FILE 0100000

static bool
is_direct(const Opened *opened)
{
    return (opened->file.flags & O_DIRECT) != 0 && opened->inode->stored &&
           !opened->inode->copying;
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
    if (count > 0) {
        inotify_file(inode, IN_ACCESS);
    }
    /* As with the mount option relatime. */
    if (!inode->fixed && (file->flags & O_NOATIME) == 0 &&
        inode->accessed <= inode->changed) {
        inode->accessed = border_wall();
    }
    return count;
}

long
opened_check_size(uint64_t size)
{
    Process *process = thread_current->process;

    if (size <= process->limits[RLIMIT_FSIZE].rlim_cur) {
        return 0;
    }
    thread_signal(process, thread_current, SIGXFSZ, SI_USER, process->id, 0);
    return -EFBIG;
}

long
opened_write(Opened *opened, UserBytes *from, off_t offset, uint64_t *start)
{
    Inode *inode = opened->inode;
    long count, error;
    uint64_t at;

    volume_claim_firmly(inode);
    error = content_load(inode);
    /* Linux appends even for pwrite(). */
    at = (opened->file.flags & O_APPEND) || (from->flags & RWF_APPEND)
             ? inode->size
             : (uint64_t)(offset < 0 ? opened->offset : offset);

    if (inode->sink != NULL) {
        *start = 0;
        return inode->sink(&opened->file, from);
    }
    if (error != 0 || from->left == 0 ||
        (error = opened_check_size(at + 1)) != 0) {
        return error;
    }
    from->left =
        MIN(from->left,
            thread_current->process->limits[RLIMIT_FSIZE].rlim_cur - at);
    if ((inode->seals & CONTENT_WRITE_SEALS) ||
        ((inode->seals & F_SEAL_GROW) && at + from->left > inode->size)) {
        return -EPERM;
    }
    count = !is_direct(opened)      ? content_write(inode, from, at)
            : is_aligned(*from, at) ? content_write_direct(inode, from, at)
                                    : -EINVAL;
    if (count > 0) {
        opened->offset = offset < 0 ? (off_t)at + count : opened->offset;
        inotify_file(inode, IN_MODIFY);
        opened->written = true;
    }
    *start = at;
    return count;
}

int
opened_sync_mode(const File *file, int flags)
{
    return (file->flags & O_SYNC) | (flags & RWF_SYNC ? O_SYNC : 0) |
           (flags & RWF_DSYNC ? O_DSYNC : 0);
}

static long
write_regular(File *file, UserBytes *from, off_t offset)
{
    Opened *opened = (Opened *)file;
    int sync = opened_sync_mode(file, from->flags);
    long error = is_direct(opened)          ? mirror_access(opened->inode, NULL)
                 : from->flags & RWF_NOWAIT ? -EOPNOTSUPP
                                            : 0;
    uint64_t at = 0;
    long count = error ?: opened_write(opened, from, offset, &at);

    if (count > 0 && sync != 0) {
        error = opened_sync(opened, at, at + (uint64_t)count, sync == O_DSYNC);
    }
    return error ?: count;
}

bool
opened_can_sync(const File *file)
{
    return file->kind->write == write_regular ||
           (opened_inode(file) != NULL && S_ISDIR(opened_inode(file)->mode));
}

long
opened_sync_error(Opened *opened)
{
    unsigned known = opened->failures;

    opened->failures = opened->inode->failures;
    return opened->failures != known ? -EIO : 0;
}

long
opened_sync(Opened *opened, uint64_t start, uint64_t end, bool data_only)
{
    long error;

    mapped_file_flush(opened->inode, start, end);
    error = mirror_sync(opened->inode, start, end, data_only, NULL);
    return opened_sync_error(opened) ?: error;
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

    switch (request) {
    case FIONREAD:
        USER_PUT((int *)argument,
                 (int)((off_t)opened->inode->size - opened->offset));
        return 0;
    case FIGETBSZ:
        USER_PUT((int *)argument, BASE_PAGE);
        return 0;
    case FICLONE:
    case FICLONERANGE:
        return -EOPNOTSUPP; /* as in ext4 */
    default:
        if (_IOC_TYPE(request) == _IOC_TYPE(FS_IOC_GETFLAGS) ||
            _IOC_TYPE(request) == _IOC_TYPE(FS_IOC_FSGETXATTR)) {
            refusal_note(MAILBOX_REFUSAL_OPTIONAL, "ioctl(0x%x) of ext4",
                         request);
        }
        return request == FS_IOC_FIEMAP ? -EOPNOTSUPP : -ENOTTY;
    }
}

static long
command_regular(File *file, int command, void *argument)
{
    Inode *inode = ((Opened *)file)->inode;
    unsigned seals = (unsigned)(uintptr_t)argument;

    switch (command) {
    case F_GET_SEALS:
        return !inode->volume->operations->in_memory
                   ? -EINVAL
                   : inode->seals | (inode->sealable ? 0 : F_SEAL_SEAL);
    case F_ADD_SEALS:
        if (!inode->volume->operations->in_memory ||
            seals >= 2 * F_SEAL_FUTURE_WRITE) {
            return -EINVAL;
        }
        if (!inode->sealable || (file->flags & O_ACCMODE) == O_RDONLY) {
            return -EPERM;
        }
        if ((seals & F_SEAL_WRITE) && !(inode->seals & F_SEAL_WRITE) &&
            inode->mappings > 0) {
            return -EBUSY;
        }
        inode->seals |= (uint8_t)seals;
        inode->sealable = (seals & F_SEAL_SEAL) == 0;
        return 0;
    case F_GET_RW_HINT:
        USER_PUT((uint64_t *)argument, inode->write_hint);
        return 0;
    case F_SET_RW_HINT:
        if (USER_GET((uint64_t *)argument) > RWH_WRITE_LIFE_EXTREME) {
            return -EINVAL;
        }
        inode->write_hint = USER_GET((uint8_t *)argument);
        return 0;
    default:
        return sys_lock_fcntl(file, command, argument);
    }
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
    size_t at = (size_t)(offset < 0 ? opened->offset : offset);
    size_t count;

    if (at == 0 || opened->text.size == 0) {
        long error;

        fifo_clear(&opened->text);
        if ((error = procfs_read(opened->inode, &opened->text)) != 0) {
            return error;
        }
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
write_text(File *file, UserBytes *from, off_t offset)
{
    (void)offset;
    return procfs_write(((Opened *)file)->inode, from);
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

void
opened_stat(File *file, struct stat *out)
{
    inode_stat(((Opened *)file)->inode, out);
}

void
opened_closed(File *file, Process *process)
{
    if ((file->flags & O_PATH) == 0) {
        sys_lock_release(((Opened *)file)->inode, process);
    }
}

void
opened_free(File *file)
{
    Opened *opened = (Opened *)file;
    Inode *inode = opened->inode;

    assert(inode->opens > 0);
    sys_lock_release(inode, file);
    if (inode->sink != NULL) {
        inode->sink(file, NULL);
    }
    if (opened->written) {
        junit_watch_closed(inode);
    }
    VOLUME_CALL(inode, closed, inode, file->flags);
    if (--inode->opens == 0) {
        content_close(inode);
    }
    if ((file->flags & O_PATH) == 0) {
        inotify_file(inode, file->flags & O_ACCMODE ? IN_CLOSE_WRITE
                                                    : IN_CLOSE_NOWRITE);
    }
    inotify_release(inode);
    inode_unref(inode);
    fifo_clear(&opened->text);
    base_free(opened->last_name);
    base_free(opened);
}

#define ANY_KIND OPENED_KIND, .free = opened_free
#define LOCKABLE .fcntl = sys_lock_fcntl

static const FileKind regular_kind = {
    ANY_KIND,
    .fcntl = command_regular,
    .read = read_regular,
    .write = write_regular,
    .seek = seek,
    .ioctl = control_regular,
    .map = map_regular,
};
static const FileKind folder_kind = {ANY_KIND, LOCKABLE, .read = read_folder,
                                     .seek = seek};
static const FileKind text_kind = {ANY_KIND, LOCKABLE, .read = read_text,
                                   .write = write_text, .seek = seek};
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
        return inode->row != NULL ? &text_kind : &regular_kind;
    case S_IFDIR:
        return &folder_kind;
    case S_IFCHR:
        return &device_kind;
    default:
        return NULL;
    }
}

void *
opened_file(const FileKind *kind, size_t size, Inode *inode, int flags)
{
    Opened *opened = descriptor_file(kind, size, flags);

    assert(kind->stat == opened_stat && size >= sizeof *opened);
    opened->inode = inode_ref(inode);
    opened->failures = inode->failures;
    inode->opens++;
    if ((flags & O_PATH) == 0) {
        opened->file.flags |= LARGE_FILE;
        inotify_file(inode, IN_OPEN);
    }
    return opened;
}

long
opened_new(Inode *inode, int flags, File **out)
{
    const FileKind *kind = kind_of(inode, flags);

    if (kind == NULL && S_ISFIFO(inode->mode)) {
        VOLUME_CALL(inode, hold, inode);
        return pipe_end_open(inode, flags, out);
    }
    if (kind == NULL) {
        return S_ISLNK(inode->mode) ? -ELOOP : -ENXIO;
    }
    if (kind == &device_kind && inode->open != NULL) {
        *out = inode->open(flags);
        return 0;
    }
    if (kind == &device_kind && inode->device >= PTY_OWN) {
        return pty_open(inode, flags, out);
    }
    if (kind == &regular_kind && inode->host_path != NULL && inode->real < 0) {
        long error = host_view_open(inode);

        if (error != 0) {
            return error;
        }
    }
    *out = opened_file(kind, sizeof(Opened), inode, flags);
    return 0;
}

Inode *
opened_inode(const File *file)
{
    return file->kind->stat == opened_stat ? ((const Opened *)file)->inode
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
