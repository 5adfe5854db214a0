/* SPDX-License-Identifier: Apache-2.0 */
/* Calls that move bytes from one file to another. They read and write, so a
 * power loss treats the bytes as those of write(). */
#include <unistd.h>

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/base/sys_descriptor.h"
#include "sim/linux/kernel/files/opened.h"
#include "sim/linux/kernel/files/pipe_end.h"

#define SPLICE_FLAGS (2u * SPLICE_F_GIFT - 1)

typedef struct Side {
    File *file;
    const Fifo *pipe; /* its bytes, if it is a pipe */
    off_t *given;     /* the program's offset, or NULL */
    off_t offset;     /* -1: the position of the file */
} Side;

static Side
side(int fd, int wrong_mode, off_t *given)
{
    File *file = sys_descriptor_file(fd, wrong_mode, given != NULL ? 0 : -1);
    off_t offset = given != NULL ? USER_GET(given) : -1;

    if (given != NULL && offset < 0) {
        user_fail(EINVAL);
    }
    return (Side){file, pipe_end_bytes(file), given, offset};
}

/* Returns -1 if the file has no position. */
static off_t
position(const Side *side)
{
    return side->given != NULL || side->file->kind->seek == NULL
               ? side->offset
               : side->file->kind->seek(side->file, 0, SEEK_CUR);
}

static void
advance(Side *side, long count)
{
    if (side->given != NULL) {
        side->offset += count;
        USER_PUT(side->given, side->offset);
    }
}

/* Moves at most @size bytes, and takes from @from only as many as @to has
 * accepted. Stores the file that the caller may wait for in *@blocker. */
static long
move_some(Side *from, Side *to, size_t size, File **blocker)
{
    _Alignas(512) char buffer[32768];
    long count = to->pipe != NULL ? pipe_end_room(to->file) : (long)size;
    UserBytes room =
        user_bytes(buffer, MIN(MIN(size, sizeof buffer), (size_t)count));
    off_t at = position(from);

    *blocker = to->file;
    if (count < 0) {
        return count;
    }
    *blocker = from->file;
    room.flags = at < 0 ? RWF_NOWAIT : 0;
    count = from->pipe != NULL ? pipe_end_peek(from->file, &room)
                               : sys_descriptor_read(from->file, room, at);
    if (count <= 0) {
        return count == -EISDIR ? -EINVAL : count;
    }
    if (from->pipe != NULL) {
        pipe_end_lock(from->file); /* the write may wait */
    }
    *blocker = NULL;
    count = sys_descriptor_write(to->file, user_bytes(buffer, (size_t)count),
                                 to->offset);
    if (count > 0 && from->pipe != NULL) {
        pipe_end_drop(from->file, (size_t)count);
    } else if (count > 0 && from->given == NULL && at >= 0) {
        from->file->kind->seek(from->file, at + count, SEEK_SET);
    }
    return count;
}

static long
move(Side *from, Side *to, size_t size, unsigned flags)
{
    size_t done = 0;

    if ((to->file->flags & O_APPEND) && to->file->kind->type != S_IFIFO) {
        return -EINVAL;
    }
    for (size = user_bytes(NULL, size).left; done < size;) {
        File *blocker;
        long count = move_some(from, to, size - done, &blocker);

        if (count == -EAGAIN && done == 0 && blocker != NULL &&
            !((flags & SPLICE_F_NONBLOCK) && pipe_end_bytes(blocker)) &&
            (count = descriptor_wait(
                 blocker, descriptor_deadline(blocker->read_limit))) == 0) {
            continue;
        }
        if (count <= 0) {
            return (long)done ?: count;
        }
        done += (size_t)count;
        advance(from, count);
        advance(to, count);
        /* Another read could swallow the error of a socket. */
        if (from->pipe == NULL && from->file->kind->seek == NULL) {
            break;
        }
        thread_spend(0); /* the mailbox may be full */
    }
    return (long)done;
}

long
sys_sendfile(int to_fd, int from_fd, off_t *offset, size_t size)
{
    Side from = side(from_fd, O_WRONLY, offset),
         to = side(to_fd, O_RDONLY, NULL);

    if (from.pipe != NULL || (position(&from) < 0 && to.pipe == NULL)) {
        return -EINVAL;
    }
    return move(&from, &to, size, 0);
}

long
sys_splice(int from_fd, off_t *from_offset, int to_fd, off_t *to_offset,
           size_t size, unsigned flags)
{
    Side from = side(from_fd, O_WRONLY, from_offset);
    Side to = side(to_fd, O_RDONLY, to_offset);
    /* The output of a node counts as a pipe that is never full. */
    bool to_console = to.pipe == NULL && to.file->kind->type == S_IFIFO;

    if (flags > SPLICE_FLAGS || (from.pipe == to.pipe && !to_console)) {
        return size == 0 ? 0 : -EINVAL;
    }
    return move(&from, &to, size, flags);
}

long
sys_copy_file_range(int from_fd, off_t *from_offset, int to_fd,
                    off_t *to_offset, size_t size, unsigned flags)
{
    const Inode *source = opened_inode(descriptor_get(from_fd));
    const Inode *target = opened_inode(descriptor_get(to_fd));
    uint64_t start, to_start;
    Side from, to;

    if (flags != 0 || source == NULL || target == NULL) {
        return -EINVAL;
    }
    if (!S_ISREG(source->mode) || !S_ISREG(target->mode)) {
        return S_ISDIR(source->mode) || S_ISDIR(target->mode) ? -EISDIR
                                                              : -EINVAL;
    }
    from = side(from_fd, O_WRONLY, from_offset);
    to = side(to_fd, O_RDONLY, to_offset);
    if ((to.file->flags & O_APPEND) || source->volume != target->volume) {
        return to.file->flags & O_APPEND ? -EBADF : -EXDEV;
    }
    start = (uint64_t)position(&from);
    to_start = (uint64_t)position(&to);
    size = MIN(size, source->size - MIN(start, source->size));
    if (source == target && start < to_start + size &&
        to_start < start + size) {
        return -EINVAL;
    }
    return move(&from, &to, size, 0);
}

/* Waits until the pipe has room. Returns its size or a negative errno value. */
static long
await_room(File *file, unsigned flags)
{
    long result;

    do {
        result = pipe_end_room(file);
    } while (result == -EAGAIN && !(flags & SPLICE_F_NONBLOCK) &&
             (result = descriptor_wait(file, SIM_NEVER)) == 0);
    return result;
}

long
sys_tee(int from_fd, int to_fd, size_t size, unsigned flags)
{
    Side from = side(from_fd, O_WRONLY, NULL), to = side(to_fd, O_RDONLY, NULL);
    long result = 0;

    if (flags > SPLICE_FLAGS || !from.pipe || !to.pipe ||
        from.pipe == to.pipe) {
        return -EINVAL;
    }
    while (size > 0 && result == 0 &&
           (result = await_room(to.file, flags)) > 0) {
        if (descriptor_poll(from.file) & (POLLIN | POLLHUP)) {
            /* Between two packets, another thread could free the bytes. */
            size = to.file->flags & O_DIRECT ? MIN(size, PIPE_BUF) : size;
            size = MIN(MIN(size, from.pipe->size), (size_t)result);
            return sys_descriptor_write(
                to.file, user_bytes(fifo_bytes(from.pipe), size), -1);
        }
        result = flags & SPLICE_F_NONBLOCK
                     ? -EAGAIN
                     : descriptor_wait(from.file, SIM_NEVER);
    }
    return result;
}

long
sys_vmsplice(int fd, const struct iovec *parts, size_t count, unsigned flags)
{
    File *file = descriptor_get(fd);
    UserBytes bytes = user_vector(parts, count);
    long room;

    if (flags > SPLICE_FLAGS || pipe_end_bytes(file) == NULL) {
        return flags > SPLICE_FLAGS ? -EINVAL : -EBADF;
    }
    if ((file->flags & O_ACCMODE) == O_RDONLY) {
        bytes.flags = flags & SPLICE_F_NONBLOCK ? RWF_NOWAIT : 0;
        return sys_descriptor_read(file, bytes, -1);
    }
    room = await_room(file, flags);
    bytes.left = MIN(bytes.left, (size_t)room);
    return room < 0 ? room : sys_descriptor_write(file, bytes, -1);
}
