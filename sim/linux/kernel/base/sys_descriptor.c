/* SPDX-License-Identifier: Apache-2.0 */
/* System calls that work on every kind of open file. */
#include "sim/linux/kernel/base/sys_descriptor.h"

#include <sys/ioctl.h>

#include "sim/linux/kernel/base/calls.h"

#define HERE ((off_t)-1)
/* Bytes take time, so that a run that copies without end comes to its own. */
#define BYTE_TIME  ((SimTime)1)
#define CHANGEABLE (O_APPEND | O_NONBLOCK | O_ASYNC | O_DIRECT | O_NOATIME)

File *
sys_descriptor_file(int fd, int wrong_mode, off_t offset)
{
    File *file = descriptor_get(fd);

    if (offset != HERE && file->kind->seek == NULL) {
        user_fail(ESPIPE);
    }
    if ((file->flags & O_ACCMODE) == wrong_mode ||
        (file->flags & O_ACCMODE) == O_ACCMODE || (file->flags & O_PATH)) {
        user_fail(EBADF);
    }
    return file;
}

static off_t
position(off_t offset)
{
    if (offset < 0) {
        user_fail(EINVAL);
    }
    return offset;
}

long
sys_descriptor_read(File *file, UserBytes to, off_t offset)
{
    SimTime deadline = descriptor_deadline(file->read_limit);
    long result;

    if (file->kind->read == NULL) {
        return -EINVAL;
    }
    do {
        result = file->kind->read(file, &to, offset);
    } while (result == -EAGAIN && (to.flags & RWF_NOWAIT) == 0 &&
             (result = descriptor_wait(file, deadline)) == 0);
    border_now += border_cost((SimTime)MAX(result, 0) * BYTE_TIME);
    thread_current->process->read.calls++;
    thread_current->process->read.bytes += (size_t)MAX(result, 0);
    return result;
}

long
sys_descriptor_write(File *file, UserBytes from, off_t offset)
{
    SimTime deadline = descriptor_deadline(file->write_limit);
    long done = 0;

    if (file->kind->write == NULL) {
        return -EINVAL;
    }
    for (;;) {
        long result = file->kind->write(file, &from,
                                        offset == HERE ? HERE : offset + done);

        if (result == -EAGAIN && (from.flags & RWF_NOWAIT) == 0 &&
            (result = descriptor_wait(file, deadline)) == 0) {
            continue;
        }
        if (result <= 0) {
            return done > 0 ? done : result;
        }
        done += result;
        border_now += border_cost((SimTime)result * BYTE_TIME);
        thread_current->process->written.calls += done == result;
        thread_current->process->written.bytes += (size_t)result;
        if (from.left == 0) {
            return done;
        }
        thread_spend(0); /* the mailbox may be full */
    }
}

static long
read_some(int fd, UserBytes to, off_t offset)
{
    return sys_descriptor_read(sys_descriptor_file(fd, O_WRONLY, offset), to,
                               offset);
}

static long
write_all(int fd, UserBytes from, off_t offset)
{
    return sys_descriptor_write(sys_descriptor_file(fd, O_RDONLY, offset), from,
                                offset);
}

long
sys_read(int fd, void *bytes, size_t size)
{
    return read_some(fd, user_bytes(bytes, size), HERE);
}

long
sys_write(int fd, const void *bytes, size_t size)
{
    return write_all(fd, user_bytes(bytes, size), HERE);
}

long
sys_readv(int fd, const struct iovec *parts, size_t count)
{
    return read_some(fd, user_vector(parts, count), HERE);
}

long
sys_writev(int fd, const struct iovec *parts, size_t count)
{
    return write_all(fd, user_vector(parts, count), HERE);
}

long
sys_pread64(int fd, void *bytes, size_t size, off_t offset)
{
    return read_some(fd, user_bytes(bytes, size), position(offset));
}

long
sys_pwrite64(int fd, const void *bytes, size_t size, off_t offset)
{
    return write_all(fd, user_bytes(bytes, size), position(offset));
}

long
sys_preadv(int fd, const struct iovec *parts, size_t count, off_t offset)
{
    return read_some(fd, user_vector(parts, count), position(offset));
}

long
sys_pwritev(int fd, const struct iovec *parts, size_t count, off_t offset)
{
    return write_all(fd, user_vector(parts, count), position(offset));
}

static UserBytes
with_flags(UserBytes bytes, off_t offset, int flags)
{
    if (offset < HERE || (flags & ~SYS_DESCRIPTOR_FLAGS) != 0) {
        user_fail(offset < HERE ? EINVAL : EOPNOTSUPP);
    }
    bytes.flags = flags;
    return bytes;
}

long
sys_preadv2(int fd, const struct iovec *parts, size_t count, off_t offset,
            long unused, int flags)
{
    (void)unused;
    return read_some(fd, with_flags(user_vector(parts, count), offset, flags),
                     offset);
}

long
sys_pwritev2(int fd, const struct iovec *parts, size_t count, off_t offset,
             long unused, int flags)
{
    (void)unused;
    return write_all(fd, with_flags(user_vector(parts, count), offset, flags),
                     offset);
}

long
sys_lseek(int fd, off_t offset, int whence)
{
    File *file = descriptor_get(fd);

    return file->kind->seek != NULL ? file->kind->seek(file, offset, whence)
                                    : -ESPIPE;
}

long
sys_fstat(int fd, struct stat *out)
{
    struct stat facts;

    descriptor_stat(descriptor_get(fd), &facts);
    user_write(out, &facts, sizeof facts);
    return 0;
}

static long
set_owner(File *file, struct f_owner_ex owner)
{
    bool exists = owner.pid == 0 || thread_find(owner.pid) != NULL;
    const Process *one;

    TAILQ_FOREACH (one, &thread_processes, link) {
        exists |= one->id == owner.pid || one->group == owner.pid;
    }
    if (owner.type > F_OWNER_PGRP || !exists) {
        return exists ? -EINVAL : -ESRCH;
    }
    file->owner = owner;
    return 0;
}

long
sys_fcntl(int fd, int command, void *argument)
{
    File *file = descriptor_get(fd);
    int number = (int)(intptr_t)argument;

    if ((file->flags & O_PATH) && command > F_GETFL &&
        command != F_DUPFD_CLOEXEC) {
        return -EBADF;
    }
    switch (command) {
    case F_DUPFD:
    case F_DUPFD_CLOEXEC:
        return descriptor_add_from(descriptor_ref(file),
                                   command == F_DUPFD ? 0 : O_CLOEXEC, number);
    case F_GETFD:
        return *descriptor_cloexec(thread_current->process, fd) ? FD_CLOEXEC
                                                                : 0;
    case F_SETFD:
        *descriptor_cloexec(thread_current->process, fd) =
            (number & FD_CLOEXEC) != 0;
        return 0;
    case F_GETFL:
        return file->flags;
    case F_GETOWN:
        return file->owner.type == F_OWNER_PGRP ? -file->owner.pid
                                                : file->owner.pid;
    case F_GETOWN_EX:
        USER_PUT((struct f_owner_ex *)argument, file->owner);
        return 0;
    case F_SETOWN:
        return set_owner(
            file, (struct f_owner_ex){number < 0 ? F_OWNER_PGRP : F_OWNER_PID,
                                      (int)MAX(number, -(long)number)});
    case F_SETOWN_EX:
        return set_owner(file, USER_GET((struct f_owner_ex *)argument));
    case F_GETSIG:
        return file->signal;
    case F_SETSIG:
        if ((unsigned)number > THREAD_SIGNALS) {
            return -EINVAL;
        }
        file->signal = number;
        return 0;
    case F_GETLEASE:
        return F_UNLCK;
    case F_SETLEASE:
        return refusal_error(EINVAL, "F_SETLEASE");
    case F_NOTIFY:
        return (unsigned)number & ~DN_MULTISHOT
                   ? refusal_error(EINVAL, "F_NOTIFY")
                   : 0;
    case F_SETFL:
        file->signal_fd = file->flags & O_ASYNC ? file->signal_fd : fd;
        file->flags = (file->flags & ~CHANGEABLE) | (number & CHANGEABLE);
        return 0;
    default:
        if (((command >= F_GETLK && command <= F_SETLKW) ||
             (command >= F_OFD_GETLK && command <= F_OFD_SETLKW)) &&
            !file->kind->closed) {
            if (command != F_GETLK && command != F_OFD_GETLK) {
                return refusal_error(EINVAL, "a lock on a %s",
                                     file->kind->name);
            }
            /* So nobody has one. */
            USER_PUT(&((struct flock *)argument)->l_type, F_UNLCK);
            return 0;
        }
        return file->kind->fcntl != NULL
                   ? file->kind->fcntl(file, command, argument)
                   : -EINVAL;
    }
}

long
sys_ioctl(int fd, unsigned request, void *argument)
{
    File *file = descriptor_get(fd);
    bool is_socket = file->kind->type == S_IFSOCK;
    int flag = request == FIONBIO ? O_NONBLOCK : O_ASYNC;

    if (file->flags & O_PATH) {
        return -EBADF;
    }
    if (is_socket && (request == FIOSETOWN || request == SIOCSPGRP)) {
        return sys_fcntl(fd, F_SETOWN, (void *)(long)USER_GET((int *)argument));
    }
    if (is_socket && (request == FIOGETOWN || request == SIOCGPGRP)) {
        USER_PUT((int *)argument, (int)sys_fcntl(fd, F_GETOWN, NULL));
        return 0;
    }
    switch (request) {
    case FIOCLEX:
    case FIONCLEX:
        *descriptor_cloexec(thread_current->process, fd) = request == FIOCLEX;
        return 0;
    case FIONBIO:
    case FIOASYNC:
        file->signal_fd = file->flags & O_ASYNC ? file->signal_fd : fd;
        file->flags = USER_GET((int *)argument) != 0 ? file->flags | flag
                                                     : file->flags & ~flag;
        return 0;
    default:
        return file->kind->ioctl != NULL
                   ? file->kind->ioctl(file, request, argument)
                   : -ENOTTY;
    }
}
