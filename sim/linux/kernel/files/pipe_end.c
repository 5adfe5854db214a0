/* SPDX-License-Identifier: Apache-2.0 */
/* The open ends of pipes. */
#include "sim/linux/kernel/files/pipe_end.h"

#include <sys/ioctl.h>

#include "sim/linux/kernel/files/opened.h"
#include "sim/linux/kernel/files/sys_lock.h"

#define CAPACITY     ((size_t)65536)
#define CAPACITY_MAX ((size_t)1 << 20) /* fs.pipe-max-size */

typedef struct PipeSide {
    unsigned open;
    uint64_t opened; /* ever */
} PipeSide;

typedef struct Pipe {
    Fifo bytes;
    size_t capacity;
    uint64_t dropped; /* bytes, ever */
    Fifo packets; /* where each write with O_DIRECT ends, counted as @dropped */
    const Thread *locker; /* see pipe_end_lock(); or NULL */
    PipeSide readers, writers;
    Inode *inode; /* NULL: it has no name */
    LIST_HEAD(, PipeEnd) ends;
} Pipe;

typedef struct PipeEnd {
    Opened opened; /* only the File is used if the pipe has no name */
    Pipe *pipe;
    bool reads, writes;
    uint64_t writers_gone; /* before it was opened; they are no hang-up */
    LIST_ENTRY(PipeEnd) link;
} PipeEnd;

size_t pipe_end_spare;

static size_t
room_of(const Pipe *pipe)
{
    size_t most = pipe->capacity + pipe_end_spare;

    return most - MIN(most, pipe->bytes.size);
}

/* Tells the @events to the ends that read, or else to those that write. */
static void
tell(Pipe *pipe, bool readers, unsigned events)
{
    PipeEnd *end;

    LIST_FOREACH (end, &pipe->ends, link) {
        if (readers ? end->reads : end->writes) {
            descriptor_changed(&end->opened.file, events);
        }
    }
}

/* Returns the number of bytes up to the end of the next packet, or SIZE_MAX. */
static size_t
packet_size(const Pipe *pipe)
{
    return pipe->packets.size > 0
               ? *(const uint64_t *)fifo_bytes(&pipe->packets) - pipe->dropped
               : SIZE_MAX;
}

long
pipe_end_peek(File *file, UserBytes *to)
{
    Pipe *pipe = ((PipeEnd *)file)->pipe;
    size_t size;

    assert(((PipeEnd *)file)->reads);
    while (pipe->locker != NULL && pipe->locker != thread_current) {
        if (thread_wait(&pipe->locker, SIM_NEVER) == THREAD_INTERRUPTED) {
            return USER_RESTART_ALWAYS;
        }
    }
    size = MIN(MIN(pipe->bytes.size, to->left), packet_size(pipe));
    user_give(to, fifo_bytes(&pipe->bytes), size);
    return size == 0 && to->left > 0 && pipe->writers.open > 0 ? -EAGAIN
                                                               : (long)size;
}

static void
unlock(void *pipe)
{
    ((Pipe *)pipe)->locker = NULL;
    thread_wake(&((Pipe *)pipe)->locker);
}

void
pipe_end_lock(File *file)
{
    Pipe *pipe = ((PipeEnd *)file)->pipe;

    descriptor_defer(unlock, pipe);
    assert(pipe->locker == NULL);
    pipe->locker = thread_current;
}

void
pipe_end_drop(File *file, size_t size)
{
    Pipe *pipe = ((PipeEnd *)file)->pipe;

    while (packet_size(pipe) <= size) {
        fifo_drop(&pipe->packets, sizeof(uint64_t));
    }
    fifo_drop(&pipe->bytes, size);
    pipe->dropped += size;
    tell(pipe, false, POLLOUT);
}

static long
pipe_read(File *file, UserBytes *to, off_t offset)
{
    long count = pipe_end_peek(file, to);
    size_t packet = packet_size(((PipeEnd *)file)->pipe);

    assert(offset == -1);
    if (count > 0) {
        pipe_end_drop(file, packet <= PIPE_BUF ? packet : (size_t)count);
    }
    return count;
}

long
pipe_end_room(File *file)
{
    const Pipe *pipe = ((PipeEnd *)file)->pipe;
    Thread *self = thread_current;

    assert(((PipeEnd *)file)->writes);
    if (pipe->readers.open == 0) {
        thread_signal(self->process, self, SIGPIPE, SI_USER, self->process->id,
                      0);
        return -EPIPE;
    }
    return (long)room_of(pipe) ?: -EAGAIN;
}

static long
pipe_write(File *file, UserBytes *from, off_t offset)
{
    Pipe *pipe = ((PipeEnd *)file)->pipe;
    size_t size =
        file->flags & O_DIRECT ? MIN(from->left, PIPE_BUF) : from->left;
    long room = size > 0 ? pipe_end_room(file) : 0;

    assert(offset == -1);
    if (room <= 0 || ((size_t)room < size && size <= PIPE_BUF)) {
        return room <= 0 ? room : -EAGAIN;
    }
    size = MIN(size, (size_t)room);
    fifo_push_user(&pipe->bytes, from, size);
    if (file->flags & O_DIRECT) {
        fifo_push(&pipe->packets, &(uint64_t){pipe->dropped + pipe->bytes.size},
                  sizeof(uint64_t));
    }
    tell(pipe, true, POLLIN);
    return (long)size;
}

const Fifo *
pipe_end_bytes(const File *file)
{
    return file->kind->read == pipe_read ? &((const PipeEnd *)file)->pipe->bytes
                                         : NULL;
}

static unsigned
pipe_poll(File *file)
{
    const PipeEnd *end = (PipeEnd *)file;
    const Pipe *pipe = end->pipe;
    bool hung_up =
        pipe->writers.open == 0 && pipe->writers.opened > end->writers_gone;
    unsigned events = 0;

    if (end->reads) {
        events |= (pipe->bytes.size > 0 ? POLLIN : 0) | (hung_up ? POLLHUP : 0);
    }
    if (end->writes) {
        events |= (room_of(pipe) >= PIPE_BUF ? POLLOUT : 0) |
                  (pipe->readers.open == 0 ? POLLERR : 0);
    }
    return events;
}

static long
pipe_ioctl(File *file, unsigned request, void *argument)
{
    if (request != FIONREAD) {
        return -ENOTTY;
    }
    USER_PUT((int *)argument, (int)((PipeEnd *)file)->pipe->bytes.size);
    return 0;
}

static long
pipe_fcntl(File *file, int command, void *argument)
{
    Pipe *pipe = ((PipeEnd *)file)->pipe;
    size_t size = BASE_PAGE;

    if (command != F_SETPIPE_SZ) {
        return command == F_GETPIPE_SZ ? (long)pipe->capacity
               : pipe->inode != NULL   ? sys_lock_fcntl(file, command, argument)
                                       : -EINVAL;
    }
    while (size < (uint32_t)(uintptr_t)argument) {
        size *= 2;
    }
    if (size > INT32_MAX || size < pipe->bytes.size) {
        return size > INT32_MAX ? -EINVAL : -EBUSY;
    }
    if (size > CAPACITY_MAX && !credentials_capable(CAP_SYS_RESOURCE)) {
        return -EPERM;
    }
    pipe->capacity = size;
    tell(pipe, false, POLLOUT);
    return (long)size;
}

static void
pipe_free(File *file)
{
    PipeEnd *end = (PipeEnd *)file;
    Pipe *pipe = end->pipe;

    LIST_REMOVE(end, link);
    if (end->reads && --pipe->readers.open == 0) {
        tell(pipe, false, POLLERR);
    }
    if (end->writes && --pipe->writers.open == 0) {
        tell(pipe, true, POLLHUP);
    }
    if (LIST_EMPTY(&pipe->ends)) {
        if (pipe->inode != NULL) {
            pipe->inode->pipe = NULL;
        }
        fifo_clear(&pipe->bytes);
        fifo_clear(&pipe->packets);
        base_free(pipe);
    }
    if (end->opened.inode != NULL) {
        opened_free(file);
    } else {
        base_free(end);
    }
}

#define ANY_PIPE                                                               \
    .type = S_IFIFO, .read = pipe_read, .write = pipe_write,                   \
    .poll = pipe_poll, .ioctl = pipe_ioctl, .fcntl = pipe_fcntl,               \
    .free = pipe_free

static File *reopen(File *file, int flags);

static const FileKind pipe_kind = {ANY_PIPE, .name = "pipe", .reopen = reopen};
static const FileKind named_kind = {ANY_PIPE, OPENED_KIND};

static File *
new_end(Pipe *pipe, int flags)
{
    PipeEnd *end =
        pipe->inode != NULL
            ? opened_file(&named_kind, sizeof *end, pipe->inode, flags)
            : descriptor_file(&pipe_kind, sizeof *end, flags);

    if (LIST_EMPTY(&pipe->ends)) {
        pipe->capacity = CAPACITY;
    } else {
        end->opened.file.number = LIST_FIRST(&pipe->ends)->opened.file.number;
    }
    end->pipe = pipe;
    end->reads = (flags & O_ACCMODE) != O_WRONLY;
    end->writes = (flags & O_ACCMODE) != O_RDONLY;
    end->writers_gone =
        pipe->inode != NULL ? pipe->writers.opened - pipe->writers.open : 0;
    pipe->readers.open += end->reads;
    pipe->readers.opened += end->reads;
    pipe->writers.open += end->writes;
    pipe->writers.opened += end->writes;
    LIST_INSERT_HEAD(&pipe->ends, end, link);
    return &end->opened.file;
}

void
pipe_end_pair(int flags, File **reader, File **writer)
{
    Pipe *pipe = base_new(Pipe);

    assert((flags & O_ACCMODE) == 0);
    *reader = new_end(pipe, O_RDONLY | (flags & ~O_DIRECT));
    *writer = new_end(pipe, O_WRONLY | flags);
}

static File *
reopen(File *file, int flags)
{
    assert(file->kind == &pipe_kind);
    return new_end(((PipeEnd *)file)->pipe, flags);
}

long
pipe_end_open(Inode *inode, int flags, File **out)
{
    bool writes = (flags & O_ACCMODE) != O_RDONLY;
    bool blocks = (flags & O_NONBLOCK) == 0;
    const PipeSide *other;
    uint64_t gone;

    assert(S_ISFIFO(inode->mode));
    if (inode->pipe == NULL) {
        inode->pipe = base_new(Pipe);
        inode->pipe->inode = inode;
    }
    *out = descriptor_hold(new_end(inode->pipe, flags));
    other = writes ? &inode->pipe->readers : &inode->pipe->writers;
    gone = other->opened - other->open;
    if (writes && !blocks && other->open == 0) {
        inode->pipe->writers.opened--;
        return -ENXIO;
    }
    thread_wake(inode->pipe);
    while (blocks && other->opened == gone) {
        if (thread_wait(inode->pipe, SIM_NEVER) == THREAD_INTERRUPTED &&
            other->opened == gone) {
            return USER_RESTART;
        }
    }
    descriptor_ref(*out);
    return 0;
}
