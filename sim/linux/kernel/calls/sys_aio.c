/* SPDX-License-Identifier: Apache-2.0 */
/* Asynchronous I/O, as in io_setup(2). Bytes move in sys_io_submit(). A direct
 * write or a sync completes later, when the disk has answered.
 *
 * Completions go to a ring that the program has mapped and may read itself. The
 * ring is a file, so any process can fill it. Its address names the context. */
#include "sim/linux/kernel/base/calls.h"

#include <linux/aio_abi.h>
#include <sys/mman.h>

#include "sim/linux/kernel/base/real.h"
#include "sim/linux/kernel/base/sys_descriptor.h"
#include "sim/linux/kernel/calls/areas.h"
#include "sim/linux/kernel/calls/machine_facts.h"
#include "sim/linux/kernel/files/content.h"
#include "sim/linux/kernel/files/mapped_file.h"
#include "sim/linux/kernel/files/mirror.h"
#include "sim/linux/kernel/files/opened.h"

#define EVENTS_MAX 65536u /* of all contexts: fs.aio-max-nr */
#define RING_MAGIC 0xa10a10a1

/* The start of the ring. The events follow it. */
typedef struct Ring {
    unsigned id, count, head, tail, magic, features, incompatible, size;
} Ring;

typedef struct Context {
    FileWatcher watcher; /* of the ring's file, with which the context ends */
    const Space *space;  /* NULL after sys_io_destroy() */
    int real;            /* the descriptor of the ring */
    unsigned asked, slots, pending;
    LIST_HEAD(, Operation) operations;
} Context;

typedef struct Operation {
    FileWatcher watcher; /* of @file, while @polled is not 0 */
    unsigned polled;
    ThreadAlarm alarm; /* completes a poll */
    MirrorReply reply;
    bool syncs;
    Context *context;     /* NULL: it has ended, and released @file */
    File *file, *counter; /* owned; the eventfd may be NULL */
    struct io_event event;
    LIST_ENTRY(Operation) link;
} Operation;

static size_t
slot_offset(unsigned slot)
{
    return sizeof(Ring) + slot * sizeof(struct io_event);
}

/* Stores the ring's start in *@ring, and returns the number of its events. */
static unsigned
read_ring(const Context *context, Ring *ring)
{
    *ring = (Ring){0};
    REAL(pread64, context->real, ring, sizeof *ring, 0);
    ring->head %= context->slots;
    ring->tail %= context->slots;
    return (ring->tail + context->slots - ring->head) % context->slots;
}

static void
complete(Operation *operation)
{
    Context *context = operation->context;
    File *counter = operation->counter;
    Ring ring;

    if (operation->polled != 0) {
        LIST_REMOVE(&operation->watcher, link);
        thread_alarm(&operation->alarm, SIM_NEVER);
    }
    if (context != NULL) {
        read_ring(context, &ring);
        REAL(pwrite64, context->real, &operation->event,
             sizeof operation->event, slot_offset(ring.tail));
        ring.tail = (ring.tail + 1) % context->slots;
        REAL(pwrite64, context->real, &ring, sizeof ring, 0);
        LIST_REMOVE(operation, link);
        descriptor_unref(operation->file);
        context->pending--;
        thread_wake(context);
    }
    if (counter != NULL) {
        UserBytes one = user_bytes(&(uint64_t){1}, sizeof(uint64_t));

        counter->kind->write(counter, &one, -1);
        descriptor_unref(counter);
    }
    base_free(operation);
}

static void
hear_disk(void *owner, long error)
{
    Operation *operation = owner;

    if (operation->syncs) {
        error = opened_sync_error((Opened *)operation->file) ?: error;
    }
    operation->event.res = error ?: operation->event.res;
    complete(operation);
}

static void
end_poll(ThreadAlarm *alarm)
{
    complete(alarm->owner);
}

/* The file is walking its watchers, so an alarm removes this one. */
static void
hear_file(FileWatcher *watcher, unsigned events)
{
    Operation *operation = (Operation *)watcher;

    assert(events != 0);
    operation->event.res |= events & operation->polled;
    thread_alarm(&operation->alarm, operation->event.res != 0 ? 0 : SIM_NEVER);
}

/* Ends the poll of @block, or all polls for 0. Returns false if none ends. */
static bool
cancel_polls(Context *context, uintptr_t block)
{
    unsigned before = context->pending;
    Operation *next;

    for (Operation *one = LIST_FIRST(&context->operations); one; one = next) {
        next = LIST_NEXT(one, link);
        if (one->polled != 0 && (block == 0 || one->event.obj == block)) {
            complete(one);
        }
    }
    return context->pending < before;
}

static void
end_context(FileWatcher *watcher, unsigned events)
{
    Context *context = (Context *)watcher;
    Operation *operation;

    assert(events == 0);
    cancel_polls(context, 0);
    LIST_FOREACH (operation, &context->operations, link) {
        descriptor_unref(operation->file); /* a restart needs its locks */
        operation->context = NULL;
        operation->syncs = false;
    }
    machine_facts.aio_events -= context->asked;
    LIST_REMOVE(watcher, link);
    base_free(context);
}

/* Returns the context @id, which lives until the call ends. */
static Context *
get_context(uintptr_t id)
{
    const Space *space = thread_current->process->space;
    const AreasAttachment *ring = areas_attachment(space->areas, id, id + 1);
    FileWatcher *watcher = ring ? LIST_FIRST(&ring->file->watchers) : NULL;

    if (watcher == NULL || watcher->hear != end_context || ring->origin != id ||
        ((Context *)watcher)->space != space) {
        user_fail(EINVAL);
    }
    descriptor_hold(descriptor_ref(ring->file));
    return (Context *)watcher;
}

long
sys_io_setup(unsigned count, uintptr_t *id)
{
    size_t size = base_page_up(slot_offset(2 * count + 2));
    Ring ring = {.count = (unsigned)(size / sizeof(struct io_event) - 1),
                 .magic = RING_MAGIC,
                 .features = 1,
                 .size = sizeof ring};
    Context *context;
    long address;
    File *file;
    int fd;

    if (USER_GET(id) != 0 || (int)count <= 0) {
        return -EINVAL;
    }
    if (count > EVENTS_MAX - machine_facts.aio_events ||
        (fd = (int)sys_memfd_create("[aio]", 0)) < 0) {
        return -EAGAIN;
    }
    file = descriptor_get(fd);
    content_resize(opened_inode(file), size);
    address = sys_mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    sys_close(fd);
    if (address < 0) {
        return address;
    }
    context = base_new(Context);
    *context = (Context){.watcher.hear = end_context,
                         .space = thread_current->process->space,
                         .real = file->kind->map(file),
                         .asked = count,
                         .slots = ring.count};
    LIST_INSERT_HEAD(&file->watchers, &context->watcher, link);
    machine_facts.aio_events += count;
    USER_PUT((Ring *)address, ring);
    USER_PUT(id, (uintptr_t)address);
    return 0;
}

long
sys_io_destroy(uintptr_t id)
{
    Context *context = get_context(id);

    context->space = NULL;
    cancel_polls(context, 0);
    thread_wake(context);
    while (context->pending > 0) {
        thread_wait_firmly(context);
    }
    return sys_munmap((char *)id, slot_offset(context->slots));
}

/* Reads or writes, and stores the result. Returns in *@start where a write to
 * the disk began. */
static void
transfer(const struct iocb *block, Operation *operation, uint64_t *start)
{
    int code = block->aio_lio_opcode;
    bool reads = code == IOCB_CMD_PREAD || code == IOCB_CMD_PREADV;
    File *file = sys_descriptor_file((int)block->aio_fildes,
                                     reads ? O_WRONLY : O_RDONLY, -1);
    off_t offset = file->kind->seek != NULL ? block->aio_offset : -1;
    UserBytes bytes =
        code >= IOCB_CMD_PREADV
            ? user_vector((void *)block->aio_buf, block->aio_nbytes)
            : user_bytes((void *)block->aio_buf, block->aio_nbytes);
    const Inode *inode = opened_inode(file);

    bytes.flags = block->aio_rw_flags;
    if (block->aio_offset < 0 || (bytes.flags & ~SYS_DESCRIPTOR_FLAGS) != 0) {
        user_fail(block->aio_offset < 0 ? EINVAL : EOPNOTSUPP);
    }
    if (reads) {
        operation->event.res = sys_descriptor_read(file, bytes, offset);
    } else if (inode == NULL || !inode->stored || !(file->flags & O_DIRECT) ||
               bytes.left > CONTENT_WRITE_MAX) {
        operation->event.res = sys_descriptor_write(file, bytes, offset);
    } else {
        operation->event.res =
            opened_write((Opened *)file, &bytes, offset, start);
        operation->reply.hear = operation->event.res > 0 ? hear_disk : NULL;
    }
}

/* Puts a copy of @model under way. @sync is O_SYNC, O_DSYNC or 0. */
static void
launch(const Operation *model, uint64_t start, int sync)
{
    Operation *operation = memcpy(base_new(Operation), model, sizeof *model);
    File *file = descriptor_ref(model->file);
    uint64_t end =
        model->event.res ? start + (uint64_t)model->event.res : UINT64_MAX;

    if (model->counter != NULL) {
        descriptor_ref(model->counter);
    }
    operation->reply.owner = operation->alarm.owner = operation;
    operation->syncs = sync != 0;
    LIST_INSERT_HEAD(&model->context->operations, operation, link);
    model->context->pending++;
    if (model->polled != 0) {
        LIST_INSERT_HEAD(&file->watchers, &operation->watcher, link);
    } else if (model->reply.hear == NULL) {
        complete(operation);
    } else if (sync != 0) {
        mirror_sync(opened_inode(file), start, end, sync == O_DSYNC,
                    &operation->reply);
    } else {
        mirror_access(opened_inode(file), &operation->reply);
    }
}

/* Fails with EAGAIN if the ring is full. Half of it is kept for operations
 * whose threads still wait in sys_io_submit(). */
static void
submit(Context *context, const struct iocb *address)
{
    struct iocb block = USER_GET(address);
    File *file = descriptor_get((int)block.aio_fildes);
    Operation model = {
        .watcher.hear = hear_file,
        .alarm.ring = end_poll,
        .context = context,
        .file = file,
        .event = {.data = block.aio_data, .obj = (uintptr_t)address}};
    int sync = opened_sync_mode(file, block.aio_rw_flags);
    Inode *inode = opened_inode(file);
    uint64_t start = 0;
    Ring ring;

    if (block.aio_flags & IOCB_FLAG_RESFD) {
        model.counter = descriptor_get((int)block.aio_resfd);
    }
    if (block.aio_reserved2 != 0 ||
        (model.counter != NULL &&
         strcmp(model.counter->kind->name, "anon_inode:[eventfd]") != 0)) {
        user_fail(EINVAL);
    }
    if (read_ring(context, &ring) + context->pending >= context->slots / 2) {
        user_fail(EAGAIN);
    }
    switch (block.aio_lio_opcode) {
    case IOCB_CMD_PREAD:
    case IOCB_CMD_PWRITE:
    case IOCB_CMD_PREADV:
    case IOCB_CMD_PWRITEV:
        transfer(&block, &model, &start);
        break;
    case IOCB_CMD_FSYNC:
    case IOCB_CMD_FDSYNC:
        if (!opened_can_sync(file) || block.aio_buf || block.aio_nbytes ||
            block.aio_offset) {
            user_fail(EINVAL);
        }
        mapped_file_flush(inode, 0, UINT64_MAX);
        sync = block.aio_lio_opcode == IOCB_CMD_FSYNC ? O_SYNC : O_DSYNC;
        model.reply.hear = inode->volume == VOLUME_DISK ? hear_disk : NULL;
        break;
    case IOCB_CMD_POLL:
        block.aio_buf |= POLLERR | POLLHUP;
        model.event.res = descriptor_poll(file) & (uint16_t)block.aio_buf;
        model.polled = model.event.res == 0 ? (uint16_t)block.aio_buf : 0;
        break;
    default:
        user_fail(EINVAL);
    }
    launch(&model, start, sync);
}

long
sys_io_submit(uintptr_t id, long count, void *const *blocks)
{
    volatile long done = 0;

    get_context(id);
    /* user_fail() comes here: only the first operation can fail the call. */
    if (__builtin_setjmp(thread_current->escape) != 0) {
        return done > 0 ? done : thread_current->registers->general[REG_RAX];
    }
    for (; done < count; done++) {
        descriptor_release(thread_current);
        submit(get_context(id), USER_GET(&blocks[done]));
        thread_spend(0); /* the mailbox may be full */
    }
    return count < 0 ? -EINVAL : count;
}

long
sys_io_cancel(uintptr_t id, void *block)
{
    USER_GET((struct iocb *)block);
    return cancel_polls(get_context(id), (uintptr_t)block) ? -EINPROGRESS
                                                           : -EINVAL;
}

long
sys_io_getevents(uintptr_t id, long least, long most, void *out,
                 const struct timespec *limit)
{
    SimTime deadline = user_deadline(limit);
    Context *context = get_context(id);
    ThreadWoken woken = THREAD_WOKEN;
    long count = 0;
    Ring ring;

    while (least >= 0 && least <= most && context->space != NULL) {
        while (count < most && read_ring(context, &ring) > 0) {
            user_write((struct io_event *)out + count++,
                       (char *)id + slot_offset(ring.head),
                       sizeof(struct io_event));
            USER_PUT(&((Ring *)id)->head, (ring.head + 1) % context->slots);
        }
        if (count >= least || woken != THREAD_WOKEN) {
            return count == 0 && woken == THREAD_INTERRUPTED ? -EINTR : count;
        }
        woken = thread_wait(context, deadline);
    }
    return count ?: -EINVAL;
}

long
sys_io_pgetevents(uintptr_t id, long least, long most, void *out,
                  const struct timespec *limit, const struct iovec *mask)
{
    if (mask != NULL) {
        thread_block_during_call(USER_GET(&mask->iov_base),
                                 USER_GET(&mask->iov_len));
    }
    return sys_io_getevents(id, least, most, out, limit);
}
