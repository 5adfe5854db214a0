/* SPDX-License-Identifier: Apache-2.0 */
/* The life of open files, and each process's table of descriptors. */
#include "sim/linux/kernel/base/calls.h"

#include <limits.h>
#include <linux/close_range.h>

#define OPENING_ONLY (O_CLOEXEC | O_CREAT | O_EXCL | O_NOCTTY | O_TRUNC)

typedef struct Descriptors {
    int end;
    int first_free; /* none below it is free */
    struct Slot {
        File *file;
        bool cloexec;
    } * slots;
} Descriptors;

File descriptor_signals;

void *
descriptor_file(const FileKind *kind, size_t size, int flags)
{
    /* Apart from the numbers of files: lslocks compares no devices. */
    static ino_t count = 1000000000;
    File *file = base_alloc(size);

    assert(size >= sizeof(File) && kind->free != NULL);
    file->kind = kind;
    file->references = 1;
    file->flags = flags & ~OPENING_ONLY;
    file->number = ++count;
    file->user = credentials_current()->user.files;
    file->group = credentials_current()->group.files;
    return file;
}

File *
descriptor_ref(File *file)
{
    assert(file->references > 0);
    file->references++;
    return file;
}

void
descriptor_unref(File *file)
{
    FileWatcher *watcher;

    assert(file->references > 0);
    if (--file->references > 0) {
        return;
    }
    while ((watcher = LIST_FIRST(&file->watchers)) != NULL) {
        watcher->hear(watcher, 0);
    }
    file->kind->free(file);
}

void
descriptor_signal_owner(const File *file, unsigned events)
{
    siginfo_t info = {.si_signo = file->signal ?: SIGIO, .si_code = SI_KERNEL};
    Thread *thread = file->owner.type == F_OWNER_TID && file->owner.pid != 0
                         ? thread_find(file->owner.pid)
                         : NULL;
    Process *one;

    if (events == POLLPRI && file->kind->type == S_IFSOCK) {
        info.si_signo = SIGURG;
    } else if (file->signal != 0) {
        info.si_code = events == POLLOUT ? POLL_OUT : POLL_IN;
        info.si_band = events == POLLOUT ? POLLOUT | POLLWRNORM | POLLWRBAND
                                         : POLLIN | POLLRDNORM;
        info.si_fd = file->signal_fd;
    }
    TAILQ_FOREACH (one, &thread_processes, link) {
        int id = file->owner.type == F_OWNER_PGRP ? one->group : one->id;

        if (one->space != NULL &&
            (thread != NULL ? thread->process == one : id == file->owner.pid)) {
            thread_queue_signal(one, thread, &info);
        }
    }
}

void
descriptor_changed(File *file, unsigned events)
{
    FileWatcher *watcher;

    assert(events != 0);
    if ((file->flags & O_ASYNC) &&
        (events != POLLOUT || file->kind->type == S_IFIFO)) {
        descriptor_signal_owner(file, events);
    }
    thread_wake(file);
    LIST_FOREACH (watcher, &file->watchers, link) {
        watcher->hear(watcher, events);
    }
}

SimTime
descriptor_deadline(SimTime limit)
{
    return thread_after(limit ?: SIM_NEVER);
}

unsigned
descriptor_poll(File *file)
{
    unsigned events =
        file->kind->poll != NULL ? file->kind->poll(file) : POLLIN | POLLOUT;

    return events | (events & POLLIN ? POLLRDNORM : 0) |
           (events & POLLOUT ? POLLWRNORM : 0);
}

long
descriptor_wait(File *file, SimTime deadline)
{
    if (file->flags & O_NONBLOCK) {
        return -EAGAIN;
    }
    switch (thread_wait(file, deadline)) {
    case THREAD_TIMED_OUT:
        return -EAGAIN;
    case THREAD_INTERRUPTED:
        return deadline == SIM_NEVER ? USER_RESTART : -EINTR;
    default:
        return 0;
    }
}

void
descriptor_stat(File *file, struct stat *out)
{
    *out = (struct stat){.st_dev = DESCRIPTOR_DEVICE,
                         .st_ino = file->number,
                         .st_mode = file->kind->type | 0600,
                         .st_nlink = 1,
                         .st_uid = file->user,
                         .st_gid = file->group,
                         .st_blksize = BASE_PAGE};
    if (file->kind->stat != NULL) {
        file->kind->stat(file, out);
    }
}

int
descriptor_end(const Process *process)
{
    return process->descriptors != NULL ? process->descriptors->end : 0;
}

File *
descriptor_peek(const Process *process, int fd)
{
    return fd >= 0 && fd < descriptor_end(process)
               ? process->descriptors->slots[fd].file
               : NULL;
}

File *
descriptor_get(int fd)
{
    Thread *self = thread_current;
    File *file = descriptor_peek(self->process, fd);

    if (file == NULL) {
        user_fail(EBADF);
    }
    for (unsigned i = 0; i < self->held_count; i++) {
        if (self->held[i] == file) {
            return file;
        }
    }
    return descriptor_hold(descriptor_ref(file));
}

File *
descriptor_hold(File *file)
{
    Thread *self = thread_current;

    assert(self->held_count < COUNT_OF(self->held));
    self->held[self->held_count++] = file;
    return file;
}

static void
run_deferred(Thread *thread)
{
    if (thread->deferred != NULL) {
        thread->deferred(thread->deferred_object);
        thread->deferred = NULL;
    }
}

void
descriptor_defer(void (*action)(void *object), void *object)
{
    run_deferred(thread_current);
    thread_current->deferred = action;
    thread_current->deferred_object = object;
}

void
descriptor_release(Thread *thread)
{
    run_deferred(thread);
    while (thread->held_count > 0) {
        descriptor_unref(thread->held[--thread->held_count]);
    }
}

bool *
descriptor_cloexec(const Process *process, int fd)
{
    assert(descriptor_peek(process, fd) != NULL);
    return &process->descriptors->slots[fd].cloexec;
}

static void
close_slot(Process *process, int fd)
{
    Descriptors *table = process->descriptors;
    File *file = descriptor_peek(process, fd);

    if (file == NULL) {
        return;
    }
    table->slots[fd] = (struct Slot){0};
    table->first_free = MIN(table->first_free, fd);
    if (file->kind->closed != NULL) {
        file->kind->closed(file, process);
    }
    descriptor_unref(file);
}

void
descriptor_install(Process *process, int fd, File *file, bool cloexec)
{
    Descriptors *table = process->descriptors;

    assert(fd >= 0 && file->references > 0);
    close_slot(process, fd);
    if (fd >= table->end) {
        table->slots =
            base_resize(table->slots, ((size_t)fd + 1) * sizeof(struct Slot));
        while (table->end <= fd) {
            table->slots[table->end++] = (struct Slot){0};
        }
    }
    table->slots[fd] = (struct Slot){file, cloexec};
}

static bool
is_allowed(int fd)
{
    return fd >= 0 &&
           (rlim_t)fd < thread_current->process->limits[RLIMIT_NOFILE].rlim_cur;
}

int
descriptor_add_from(File *file, int flags, int least)
{
    Process *process = thread_current->process;
    Descriptors *table = process->descriptors;
    int fd = MAX(least, table->first_free);

    while (descriptor_peek(process, fd) != NULL) {
        fd++;
    }
    if (!is_allowed(fd)) {
        descriptor_unref(file);
        return least == 0 || is_allowed(least) ? -EMFILE : -EINVAL;
    }
    descriptor_install(process, fd, file, (flags & O_CLOEXEC) != 0);
    if (least <= table->first_free) {
        table->first_free = fd + 1;
    }
    return fd;
}

int
descriptor_add(File *file, int flags)
{
    return descriptor_add_from(file, flags, 0);
}

void
descriptor_inherit(Process *child, const Process *parent)
{
    assert(child->descriptors == NULL);
    child->descriptors = base_new(Descriptors);
    for (int fd = parent != NULL ? descriptor_end(parent) : 0; fd-- > 0;) {
        const struct Slot *slot = &parent->descriptors->slots[fd];

        if (slot->file != NULL) {
            descriptor_install(child, fd, descriptor_ref(slot->file),
                               slot->cloexec);
        }
    }
}

void
descriptor_close_on_exec(Process *process)
{
    for (int fd = 0; fd < descriptor_end(process); fd++) {
        if (process->descriptors->slots[fd].cloexec) {
            close_slot(process, fd);
        }
    }
}

void
descriptor_close_all(Process *process)
{
    for (int fd = 0; fd < descriptor_end(process); fd++) {
        close_slot(process, fd);
    }
    base_free(process->descriptors->slots);
    base_free(process->descriptors);
    process->descriptors = NULL;
}

long
sys_close(int fd)
{
    File *file = descriptor_get(fd);

    close_slot(thread_current->process, fd);
    if (file->references == 1 && file->kind->linger != NULL) {
        file->kind->linger(file);
    }
    return 0;
}

long
sys_close_range(unsigned first, unsigned last, unsigned flags)
{
    Process *process = thread_current->process;

    if (first > last ||
        (flags & ~(CLOSE_RANGE_CLOEXEC | CLOSE_RANGE_UNSHARE)) != 0) {
        return -EINVAL;
    }
    if ((flags & CLOSE_RANGE_UNSHARE) && process->thread_count > 1) {
        return refusal_error(EINVAL, "CLOSE_RANGE_UNSHARE");
    }
    for (unsigned fd = first;
         fd <= last && fd < (unsigned)descriptor_end(process); fd++) {
        if ((flags & CLOSE_RANGE_CLOEXEC) == 0) {
            close_slot(process, (int)fd);
        } else {
            process->descriptors->slots[fd].cloexec = true;
        }
    }
    return 0;
}

long
sys_dup(int fd)
{
    return descriptor_add(descriptor_ref(descriptor_get(fd)), 0);
}

long
sys_dup2(int fd, int to)
{
    descriptor_get(fd);
    return fd == to ? to : sys_dup3(fd, to, 0);
}

long
sys_dup3(int fd, int to, int flags)
{
    if (fd == to || (flags & ~O_CLOEXEC) != 0) {
        return -EINVAL;
    }
    if (!is_allowed(to)) {
        return -EBADF;
    }
    descriptor_install(thread_current->process, to,
                       descriptor_ref(descriptor_get(fd)), flags != 0);
    return to;
}
