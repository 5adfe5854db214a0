/* SPDX-License-Identifier: Apache-2.0 */
/* Describes a call as a text such as "after rename /data/a.wal", and compares
 * that with patterns. Paths are not looked up, because that loads folders. */
#include "sim/linux/kernel/calls/point.h"

#include <sys/syscall.h>

#include "sim/linux/kernel/files/opened.h"
#include "sim/linux/kernel/network/sock.h"

#define NAME_SIZE (2 * PATH_MAX + 32)

/* Where a call has its object. */
typedef enum Form {
    FD,      /* the argument is a descriptor */
    PATH,    /* the argument is a path */
    PATH_AT, /* the same, and the argument before it is its folder */
    ADDRESS, /* the argument is a struct sockaddr */
} Form;

/* The actions of a call for files and for sockets; NULL: it has none. */
static const struct Action {
    const char *file, *socket;
    Form form;
    uint8_t argument, second; /* @second is 0 or the argument of a new name */
} actions[] = {
    [SYS_open] = {"open", NULL, PATH, 0, 0},
    [SYS_creat] = {"open", NULL, PATH, 0, 0},
    [SYS_openat] = {"open", NULL, PATH_AT, 1, 0},
    [SYS_openat2] = {"open", NULL, PATH_AT, 1, 0},
    [SYS_read] = {"read", "receive", FD, 0, 0},
    [SYS_readv] = {"read", "receive", FD, 0, 0},
    [SYS_pread64] = {"read", NULL, FD, 0, 0},
    [SYS_preadv] = {"read", NULL, FD, 0, 0},
    [SYS_preadv2] = {"read", "receive", FD, 0, 0},
    [SYS_write] = {"write", "send", FD, 0, 0},
    [SYS_writev] = {"write", "send", FD, 0, 0},
    [SYS_pwrite64] = {"write", NULL, FD, 0, 0},
    [SYS_pwritev] = {"write", NULL, FD, 0, 0},
    [SYS_pwritev2] = {"write", "send", FD, 0, 0},
    [SYS_sendfile] = {"write", "send", FD, 0, 0},
    [SYS_splice] = {"write", "send", FD, 2, 0},
    [SYS_copy_file_range] = {"write", NULL, FD, 2, 0},
    [SYS_fsync] = {"sync", NULL, FD, 0, 0},
    [SYS_fdatasync] = {"sync", NULL, FD, 0, 0},
    [SYS_truncate] = {"truncate", NULL, PATH, 0, 0},
    [SYS_ftruncate] = {"truncate", NULL, FD, 0, 0},
    [SYS_fallocate] = {"truncate", NULL, FD, 0, 0},
    [SYS_rename] = {"rename", NULL, PATH, 0, 1},
    [SYS_renameat] = {"rename", NULL, PATH_AT, 1, 3},
    [SYS_renameat2] = {"rename", NULL, PATH_AT, 1, 3},
    [SYS_unlink] = {"remove", NULL, PATH, 0, 0},
    [SYS_rmdir] = {"remove", NULL, PATH, 0, 0},
    [SYS_unlinkat] = {"remove", NULL, PATH_AT, 1, 0},
    [SYS_connect] = {NULL, "connect", ADDRESS, 1, 0},
    [SYS_accept] = {NULL, "accept", FD, 0, 0},
    [SYS_accept4] = {NULL, "accept", FD, 0, 0},
    [SYS_sendto] = {NULL, "send", FD, 0, 0},
    [SYS_sendmsg] = {NULL, "send", FD, 0, 0},
    [SYS_sendmmsg] = {NULL, "send", FD, 0, 0},
    [SYS_recvfrom] = {NULL, "receive", FD, 0, 0},
    [SYS_recvmsg] = {NULL, "receive", FD, 0, 0},
    [SYS_recvmmsg] = {NULL, "receive", FD, 0, 0},
};

/* The thread of a slow call waits for one of these, by the number of its line
 * in the plan. */
static char slow[1021];

static bool
is_watched(void)
{
    return (BORDER_MAILBOX->points[0] != '\0' ||
            BORDER_MAILBOX->lists_points) &&
           (thread_current == NULL || (!thread_current->process->is_visitor &&
                                       !thread_current->process->is_check));
}

/* @pattern ends with a newline, and has * for any bytes. */
static bool
matches(const char *pattern, const char *text)
{
    const char *star = NULL, *from = NULL;

    while (*text != '\0') {
        if (*pattern == '*') {
            star = ++pattern;
            from = text;
        } else if (*pattern == *text && *pattern != '\n') {
            pattern++;
            text++;
        } else if (star != NULL) {
            pattern = star;
            text = ++from;
        } else {
            return false;
        }
    }
    while (*pattern == '*') {
        pattern++;
    }
    return *pattern == '\n';
}

/* @other may be NULL. */
static void
reach(const char *name, const char *other)
{
    for (const char *line = BORDER_MAILBOX->points; *line != '\0';
         line = strchr(line, '\n') + 1) {
        const char *pattern = strchr(line, ' ') + 1;

        if (matches(pattern, name) || (other && matches(pattern, other))) {
            BORDER_PROBE(MAILBOX_PROBE_POINT, point, name, strlen(name),
                         .line = base_number(line));
            thread_holds++;
        }
    }
}

static Inode *
inode_of(int fd)
{
    const Process *process = thread_current->process;
    const File *file =
        fd == AT_FDCWD ? process->folder : descriptor_peek(process, fd);

    return file != NULL ? opened_inode(file) : NULL;
}

/* Returns false if the program's @path cannot be read. */
static bool
write_path(char *out, int at, const char *path)
{
    char start[2] = "";
    size_t length = 0;

    while (user_try_copy(start, path, 2) && memcmp(start, "./", 2) == 0) {
        path += 2;
    }
    if (start[0] != '/' && inode_of(at) != NULL) {
        length = inode_path(inode_of(at), out);
        out[length] = '/';
        length += length > 1;
    }
    for (size_t i = 0;
         i < PATH_MAX && user_try_copy(out + length + i, path + i, 1); i++) {
        if (out[length + i] == '\0') {
            return true;
        }
    }
    return false;
}

/* Returns the port of the server if the call has one, and otherwise 0. */
static unsigned
port_of(const struct Action *action, long argument)
{
    const File *file = descriptor_peek(thread_current->process, (int)argument);
    const Sock *sock = (const Sock *)file;
    uint16_t head[2]; /* the family and the port */

    if (action->form == ADDRESS) {
        return user_try_copy(head, (void *)argument, sizeof head) &&
                       (head[0] == AF_INET || head[0] == AF_INET6)
                   ? __builtin_bswap16(head[1])
                   : 0;
    }
    if (file == NULL || file->kind->type != S_IFSOCK ||
        (sock->family != AF_INET && sock->family != AF_INET6)) {
        return 0;
    }
    return sock->keeps_port || sock->hold != NULL ? sock->local.port
                                                  : sock->remote.port;
}

/* Returns false if the call has no point for its argument @index. */
static bool
describe(char *name, const char *when, const struct Action *action,
         const long *arguments, unsigned index)
{
    long argument = arguments[index];
    unsigned port = action->socket != NULL ? port_of(action, argument) : 0;

    if (port != 0) {
        base_format(name, NAME_SIZE, "%s %s %u", when, action->socket, port);
    }
    if (port != 0 || action->file == NULL) {
        return port != 0;
    }
    name += base_format(name, NAME_SIZE, "%s %s ", when, action->file);
    if (action->form != FD) {
        return write_path(
            name, action->form == PATH ? AT_FDCWD : (int)arguments[index - 1],
            (const char *)argument);
    }
    return (int)argument >= 0 && inode_of((int)argument) != NULL &&
           inode_path(inode_of((int)argument), name) > 0;
}

/* Returns false if the call has no point. Otherwise @name describes it. */
static bool
pass(char *name, const char *when, long number, const long *arguments)
{
    char other[NAME_SIZE];
    const struct Action *action;

    if ((size_t)number >= COUNT_OF(actions) || !is_watched()) {
        return false;
    }
    action = &actions[number];
    if (!describe(name, when, action, arguments, action->argument)) {
        return false;
    }
    reach(name, action->second != 0 &&
                        describe(other, when, action, arguments, action->second)
                    ? other
                    : NULL);
    return true;
}

long
point_before(long number, const long *arguments)
{
    char name[NAME_SIZE];

    return BORDER_MAILBOX->points[0] != '\0' &&
                   pass(name, "before", number, arguments)
               ? point_wait()
               : 0;
}

/* Returns true if a call that has succeeded may have changed something outside
 * of the process. */
static bool
has_effect(const char *name, long result)
{
    if (base_has_prefix(name, "after open ")) {
        const File *file =
            descriptor_peek(thread_current->process, (int)result);

        return (file->flags & O_ACCMODE) != O_RDONLY;
    }
    return !base_has_prefix(name, "after read ") &&
           !base_has_prefix(name, "after receive ");
}

void
point_after(long number, const long *arguments, long result)
{
    char name[NAME_SIZE];

    if ((result >= 0 || result == -EINPROGRESS) &&
        pass(name, "after", number, arguments) &&
        BORDER_MAILBOX->lists_points && has_effect(name, result)) {
        BORDER_PROBE(MAILBOX_PROBE_POINT, point, name, strlen(name), .line = 0);
    }
    (void)point_wait();
}

void
point_line(const uint8_t *bytes, size_t size)
{
    static const char start[] = "after print ";

    if (BORDER_MAILBOX->points[0] != '\0' && is_watched()) {
        char *name = base_alloc(sizeof start + size);

        memcpy(name, start, sizeof start);
        memcpy(name + strlen(start), bytes, size);
        reach(name, NULL);
        base_free(name);
    }
}

long
point_wait(void)
{
    Thread *self = thread_current;

    if (thread_holds == 0 || self->process->is_visitor) {
        return 0;
    }
    self->call_error = 0;
    thread_wait_firmly(&thread_holds);
    return thread_is_killed(self->process) ? -EINTR : -self->call_error;
}

void
point_obey(MailboxOrder order)
{
    Thread *waiter = thread_next_waiter(&thread_holds, NULL);
    MailboxOrderKind kind = order.kind;
    uint64_t value = order.value;

    if (kind == MAILBOX_ORDER_POINT) {
        assert(thread_holds > 0);
        if (--thread_holds == 0) {
            thread_wake(&thread_holds);
        }
    } else if (kind == MAILBOX_ORDER_CALL_FAILS && waiter != NULL) {
        waiter->call_error = (int)value;
    } else if (kind == MAILBOX_ORDER_CALL_WAITS && waiter != NULL) {
        thread_requeue(waiter, slow + value % sizeof slow);
    } else if (kind == MAILBOX_ORDER_CALL_GOES) {
        thread_wake(slow + value % sizeof slow);
    }
    for (size_t i = 0; kind == MAILBOX_ORDER_KILL && i < sizeof slow; i++) {
        thread_wake(slow + i);
    }
}
