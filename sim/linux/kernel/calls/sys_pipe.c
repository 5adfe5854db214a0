/* SPDX-License-Identifier: Apache-2.0 */
/* Pipes and event counters. */
#include "sim/linux/kernel/base/calls.h"

#include <sys/eventfd.h>

#include "sim/linux/kernel/files/pipe_end.h"

#define COUNTER_MAX (UINT64_MAX - 1)

long
sys_pipe2(int *ends, int flags)
{
    int fds[2] = {-1, -1};
    File *reader, *writer;

    if ((flags & ~(O_CLOEXEC | O_NONBLOCK | O_DIRECT)) != 0) {
        return -EINVAL;
    }
    user_write(ends, fds, sizeof fds); /* fails now, if it does */
    pipe_end_pair(flags, &reader, &writer);
    fds[0] = descriptor_add(reader, flags);
    fds[1] = descriptor_add(writer, flags);
    if (fds[1] < 0) {
        return fds[0] >= 0 && sys_close(fds[0]) != 0 ? -EBADF : -EMFILE;
    }
    user_write(ends, fds, sizeof fds);
    return 0;
}

long
sys_pipe(int *ends)
{
    return sys_pipe2(ends, 0);
}

typedef struct Counter {
    File file;
    uint64_t count;
    bool semaphore;
} Counter;

static long
counter_read(File *file, UserBytes *to, off_t offset)
{
    Counter *counter = (Counter *)file;
    uint64_t taken = counter->semaphore ? 1 : counter->count;

    assert(offset == -1);
    if (to->left < sizeof taken) {
        return -EINVAL;
    }
    if (counter->count == 0) {
        return -EAGAIN;
    }
    user_give(to, &taken, sizeof taken);
    counter->count -= taken;
    descriptor_changed(file, POLLOUT);
    return sizeof taken;
}

static long
counter_write(File *file, UserBytes *from, off_t offset)
{
    Counter *counter = (Counter *)file;
    UserBytes rest = *from;
    uint64_t added = UINT64_MAX;

    assert(offset == -1);
    if (rest.left >= sizeof added) {
        user_take(&rest, &added, sizeof added);
    }
    if (added > COUNTER_MAX - counter->count) {
        return added == UINT64_MAX ? -EINVAL : -EAGAIN;
    }
    from->left = 0;
    counter->count += added;
    descriptor_changed(file, POLLIN);
    return sizeof added;
}

static unsigned
counter_poll(File *file)
{
    uint64_t count = ((Counter *)file)->count;

    return (count > 0 ? POLLIN : 0) | (count < COUNTER_MAX ? POLLOUT : 0);
}

static void
counter_free(File *file)
{
    base_free(file);
}

static const FileKind counter_kind = {.name = "anon_inode:[eventfd]",
                                      .read = counter_read,
                                      .write = counter_write,
                                      .poll = counter_poll,
                                      .free = counter_free};

long
sys_eventfd2(unsigned count, int flags)
{
    Counter *counter;

    if ((flags & ~(O_CLOEXEC | O_NONBLOCK | EFD_SEMAPHORE)) != 0) {
        return -EINVAL;
    }
    counter = descriptor_file(&counter_kind, sizeof *counter,
                              O_RDWR | (flags & O_NONBLOCK));
    counter->count = count;
    counter->semaphore = (flags & EFD_SEMAPHORE) != 0;
    return descriptor_add(&counter->file, flags);
}

long
sys_eventfd(unsigned count)
{
    return sys_eventfd2(count, 0);
}
