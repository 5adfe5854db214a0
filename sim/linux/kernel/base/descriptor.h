/* SPDX-License-Identifier: Apache-2.0 */
/* Open files of any kind, and the descriptors by which a process knows them. */
#ifndef SEEDBED_DESCRIPTOR_H
#define SEEDBED_DESCRIPTOR_H

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>

#include "sim/linux/kernel/base/thread.h"

typedef struct File File;

/* A kind of file. Only `name` and `free` must be set. */
typedef struct FileKind {
    const char *name; /* as in /proc/self/fd, such as "pipe" */
    mode_t type;      /* S_IFIFO, S_IFSOCK...; for fstat() without `stat` */
    /* These move some bytes and return their number. If they return -EAGAIN, a
     * call that blocks waits for descriptor_changed() and tries again; it also
     * repeats `write` until all is written. @offset is that of pread() or
     * pwrite(), or -1. Only a kind with `seek` gets another one. */
    long (*read)(File *file, UserBytes *to, off_t offset);
    long (*write)(File *file, UserBytes *from, off_t offset);
    long (*seek)(File *file, off_t offset, int whence);
    /* Returns what poll() would say now: POLLIN, POLLOUT... Without it, the
     * file is always ready, and epoll refuses it. */
    unsigned (*poll)(File *file);
    void (*stat)(File *file, struct stat *out);
    /* Gets the requests and commands that are not the same for all files.
     * Without them, the results are ENOTTY and EINVAL. */
    long (*ioctl)(File *file, unsigned request, void *argument);
    long (*fcntl)(File *file, int command, void *argument);
    /* Returns a real descriptor with the content, which stays open as long as
     * the file, or a negative errno value. */
    int (*map)(File *file);
    /* Returns another open file for /proc/self/fd. Without it, open() gives the
     * same one. */
    File *(*reopen)(File *file, int flags);
    /* @process has closed one of its descriptors of the file. */
    void (*closed)(File *file, Process *process);
    /* close() is about to drop the last reference. It may wait. */
    void (*linger)(File *file);
    /* The last reference is gone. Frees the file. It must not wait. */
    void (*free)(File *file);
} FileKind;

#define DESCRIPTOR_DEVICE 12 /* of the files that have no `stat` */

/* Hears of changes of a file. */
typedef struct FileWatcher {
    /* @events is 0 if the file is about to be freed: remove the watcher. */
    void (*hear)(struct FileWatcher *watcher, unsigned events);
    LIST_ENTRY(FileWatcher) link;
} FileWatcher;

/* The first member of every kind of file. */
struct File {
    const FileKind *kind;
    unsigned references;
    int flags; /* as of F_GETFL */
    ino_t number;
    unsigned user, group;            /* that opened it */
    SimTime read_limit, write_limit; /* of a call that blocks; 0: none */
    struct f_owner_ex owner;         /* gets a signal, with O_ASYNC */
    int signal, signal_fd; /* of F_SETSIG, and the descriptor that it names */
    LIST_HEAD(, FileWatcher) watchers;
};

/* Returns a file of @size bytes with one reference, from base_alloc(). Of
 * @flags it keeps those that F_GETFL returns. */
void *descriptor_file(const FileKind *kind, size_t size, int flags);
File *descriptor_ref(File *file);
void descriptor_unref(File *file);
/* Call it when one of @events, such as POLLIN, has happened to @file, also if
 * the file was ready before. It wakes those who wait for the file or poll
 * it. */
void descriptor_changed(File *file, unsigned events);
/* Sends the signal for @events to the owner of @file, if it has one. */
void descriptor_signal_owner(const File *file, unsigned events);
/* Waits for descriptor_changed() after an attempt gave -EAGAIN. Returns 0 for
 * another attempt, or the result of the call: -EAGAIN if the file does not
 * block or @deadline has come, or that of an interruption. */
long descriptor_wait(File *file, SimTime deadline);
/* Returns the deadline for a File.read_limit or File.write_limit. */
SimTime descriptor_deadline(SimTime limit);
/* Returns what poll() says about @file. */
unsigned descriptor_poll(File *file);
/* Changes whenever a signal becomes pending. It can only be watched. */
extern File descriptor_signals;
void descriptor_stat(File *file, struct stat *out);

/* Gives the current process its lowest free descriptor for @file, which is
 * taken. Of @flags only O_CLOEXEC counts. Returns it, or -EMFILE. */
int descriptor_add(File *file, int flags);
/* The same for the lowest free descriptor from @least on. */
int descriptor_add_from(File *file, int flags, int least);
/* Returns where the flag FD_CLOEXEC of the open descriptor @fd is. */
bool *descriptor_cloexec(const Process *process, int fd);
/* Returns the file of @fd, which lives until the call ends. Fails with
 * EBADF. */
File *descriptor_get(int fd);
/* Takes @file, and keeps it until the call or its thread ends. */
File *descriptor_hold(File *file);
/* Returns the file of @fd in @process without keeping it, or NULL. */
File *descriptor_peek(const Process *process, int fd);
/* Returns a number above all descriptors of @process. */
int descriptor_end(const Process *process);
/* Calls @action with @object when the current call or its thread ends, or at
 * the next descriptor_defer(). @action must not wait. */
void descriptor_defer(void (*action)(void *object), void *object);
/* Runs the deferred action of @thread, and releases the files that it holds. */
void descriptor_release(Thread *thread);

/* Gives @child the descriptors of @parent, or none if that is NULL. */
void descriptor_inherit(Process *child, const Process *parent);
void descriptor_install(Process *process, int fd, File *file, bool cloexec);
void descriptor_close_on_exec(Process *process);
void descriptor_close_all(Process *process);

#endif
