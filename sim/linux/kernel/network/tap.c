/* SPDX-License-Identifier: Apache-2.0 */
/* The kernel passes the bytes on unread. It learns from the connections which
 * processes are tests, and which are the application. */
#include "sim/linux/kernel/network/tap.h"

#include <poll.h>

#include "sim/linux/kernel/base/setting_readers.h"
#include "sim/linux/kernel/files/filesystem.h"
#include "sim/linux/kernel/files/pipe_end.h"
#include "sim/scenario/hook_names.h"

#define AT_ONCE ((size_t)1 << 20)
/* A server may serve only one connection, until the test closes it. */
#define TWIN_TIME (30 * SIM_S)

/* What a process has done. The first two count only until it serves. */
enum {
    CONNECTS = 1, /* or a descendant has */
    ASKS = 2,
    SERVES = 4,
    USES_NETWORK = 8
};

typedef struct MarksFile {
    File file;
    unsigned tap;
    bool answered;           /* the end mark has begun */
    Fifo offered;            /* the rest of a request for the hook */
    bool offers;             /* the hook has yet to read its end */
    int thread;              /* that has opened the file */
    bool is_twin;            /* the file is that for a twin */
    struct MarksFile *other; /* of a request and its twin, or NULL */
    LIST_ENTRY(MarksFile) link;
} MarksFile;

static uint8_t *deeds; /* by the low 16 bits of a process id; NULL: no taps */
static unsigned taps;
static TapOrder hold;
static Sock *sender; /* of the latest TAP_RESEND, or NULL */
static LIST_HEAD(, MarksFile) files;
static int last_server; /* the process that has got the latest request */
static SimTime served_at;

static struct Twin {
    unsigned first, copy; /* their taps, or 0 */
    int threads[2];       /* that serve them in a hook, or 0 */
    Sock *sender;
} twin;

static void end_twin(ThreadAlarm *alarm);
static ThreadAlarm twin_deadline = {.ring = end_twin};

static uint8_t *
deeds_of(const Process *process)
{
    return &deeds[(uint16_t)process->id];
}

static bool
is_server(const Process *process)
{
    return (settings_exec() != NULL && !process->is_exec) ||
           (*deeds_of(process) & (ASKS | SERVES)) == SERVES;
}

/* A program that a handler starts counts as the handler. */
static const Process *
principal_of(const Process *process)
{
    const Process *at = process;

    while (at->parent != NULL && at->id != last_server &&
           at->started_at >= served_at) {
        at = at->parent;
    }
    return at->id == last_server ? at : process;
}

static void
tell(TapReport report, const void *bytes, size_t size)
{
    if (thread_current != NULL) {
        const Process *process = thread_current->process;

        if (report.news == TAP_SENDS) {
            process = principal_of(process);
        } else if (report.news == TAP_READS || report.thread != 0) {
            last_server = process->id;
            served_at = border_now;
        }
        report.process = (uint64_t)process->id;
        report.flags |= is_server(process) ? TAP_OF_SERVER : 0;
        if (twin.threads[0] != twin.threads[1]) {
            report.flags |= thread_current->id == twin.threads[0] ? TAP_OF_FIRST
                            : thread_current->id == twin.threads[1]
                                ? TAP_OF_COPY
                                : 0;
        }
    }
    report.flags |=
        hold.kind == TAP_HOLD_ANSWER || twin.first != 0 ? TAP_HOLDS : 0;
    /* The world notices only a twin that ends with an answer. */
    if (report.tap == twin.copy && report.news >= TAP_ANSWERS && size == 0) {
        thread_alarm(&twin_deadline, border_now);
    }
    border_probe(TAP_PROBE, (const uint64_t *)&report,
                 sizeof report / sizeof(uint64_t), bytes, size);
}

static bool
is_held(unsigned tap, TapOrderKind kind)
{
    return tap != 0 && ((hold.kind == kind && hold.tap == tap) ||
                        (kind == TAP_HOLD_ANSWER && twin.first == tap));
}

static void
note_asking(unsigned tap)
{
    const Process *process = thread_current->process;

    *deeds_of(process) |= is_server(process) ? 0 : ASKS;
    hold.caller = is_held(tap, TAP_HOLD_REQUEST) ? process->id : hold.caller;
}

/* Returns an end of @tap, or NULL. */
static Sock *
end_of(unsigned tap, bool serves)
{
    Sock *sock = tap != 0 ? TAILQ_FIRST(&sock_all) : NULL;

    while (sock && (sock->tap != tap || sock->tap_serves != serves)) {
        sock = TAILQ_NEXT(sock, next);
    }
    return sock;
}

static MarksFile *
marks_of(unsigned tap)
{
    MarksFile *marks = LIST_FIRST(&files);

    while (marks != NULL && marks->tap != tap) {
        marks = LIST_NEXT(marks, link);
    }
    return marks;
}

/* Returns true while the held request or a copy of it has no answer. */
static bool
is_serving(void)
{
    const Sock *sock = sender ?: end_of(hold.tap, false);
    const MarksFile *marks = marks_of(hold.tap);

    return hold.kind == TAP_HOLD_ANSWER &&
           (twin.copy != 0 ||
            (marks != NULL ? !marks->answered || marks->offers
                           : sock != NULL && sock->peer != NULL &&
                                 sock->inbox.bytes.size == 0));
}

static bool
is_frozen(const Process *process)
{
    if (process->is_visitor || process->is_check || is_server(process) ||
        thread_is_killed(process)) {
        return false;
    }
    for (const Process *at = process; hold.spares && at; at = at->parent) {
        if (at->id == hold.caller) {
            return false;
        }
    }
    /* A handler may need the runner and its compiler, as for import() under
     * Vitest. Another worker stops before it can reach a service. */
    if (hold.alone && is_serving()) {
        const Process *at = thread_find_process(hold.caller);

        while (at != NULL && at != process) {
            at = at->parent;
        }
        return at == NULL && (*deeds_of(process) & USES_NETWORK) != 0;
    }
    return hold.alone || (*deeds_of(process) & CONNECTS) != 0;
}

void
tap_depart(void)
{
    /* The application must not wait for a frozen runner to read its log. */
    pipe_end_spare = hold.caller != 0 ? 16 * AT_ONCE : 0;
    while (hold.caller != 0 && is_frozen(thread_current->process)) {
        thread_wait_firmly(&hold);
    }
}

void
tap_listen(Sock *sock)
{
    sock->listening_process = thread_current->process->id;
}

void
tap_connect(Sock *sock, bool within)
{
    const Process *at = thread_current ? thread_current->process : NULL;

    if (deeds != NULL && at != NULL) {
        *deeds_of(at) |= USES_NETWORK;
    }
    if (deeds != NULL && !within) {
        tell((TapReport){.news = TAP_SENDS}, NULL, 0);
    } else if (deeds != NULL && at && !at->is_visitor && !at->is_check) {
        sock->tap = ++taps;
        for (; at != NULL && !is_server(at); at = at->parent) {
            *deeds_of(at) |= CONNECTS;
        }
    }
}

/* Returns false if the first bytes of a connection cannot be a method. */
static bool
may_be_http(const uint8_t *bytes, size_t size)
{
    for (size_t i = 0; i < MIN(size, 3); i++) {
        if (bytes[i] < 'A' || bytes[i] > 'Z') {
            return false;
        }
    }
    return true;
}

void
tap_send(Sock *sock, const uint8_t *bytes, size_t size)
{
    Sock *peer = sock->peer, *other;
    TapReport report = {sock->tap_serves ? TAP_ANSWERS : TAP_WRITES, sock->tap,
                        .flags = TAP_TWO_WAYS | TAP_TWINS};

    if (sock->tap == 0 || peer == NULL) {
        return;
    }
    if (peer->tap == 0) {
        sock->tap = peer->tap = may_be_http(bytes, size) ? sock->tap : 0;
        peer->tap_serves = true;
    }
    if (sock->tap != 0 && !sock->tap_serves && thread_current != NULL) {
        note_asking(sock->tap);
        TAILQ_FOREACH (other, &sock_all, next) {
            if (other->listening_process == thread_current->process->id) {
                report.flags |= TAP_LISTENS;
            }
        }
    }
    if (sock->tap != 0) {
        tell(report, bytes, size);
    }
}

void
tap_receive(const Sock *sock)
{
    if (sock->tap != 0 && sock->tap_serves) {
        *deeds_of(thread_current->process) |= SERVES;
        tell((TapReport){TAP_READS, .tap = sock->tap}, NULL, 0);
    }
}

void
tap_end(const Sock *sock, bool closes)
{
    if (sock->state == SOCK_LISTENING && end_of(hold.tap, false) != NULL &&
        sock_tcp_way(end_of(hold.tap, false)).port == sock->local.port) {
        tell((TapReport){TAP_DEAF, .tap = hold.tap}, NULL, 0);
    } else if (sock->tap != 0 && (closes || sock->tap_serves)) {
        tell((TapReport){sock->tap_serves ? TAP_ANSWERS : TAP_LEAVES,
                         .tap = sock->tap},
             NULL, 0);
    }
}

bool
tap_holds(const Sock *sock)
{
    return is_held(sock->tap,
                   sock->tap_serves ? TAP_HOLD_REQUEST : TAP_HOLD_ANSWER);
}

static void
hang_up(Sock *sock)
{
    if (sock != NULL) {
        sock_inbox_clear(&sock->inbox);
        descriptor_unref(&sock->file);
    }
}

/* Sends @bytes to the server of @tap. Returns the new connection, or NULL. */
static Sock *
resend(unsigned tap, Slice bytes, bool is_twin)
{
    const Sock *like = end_of(tap, false);
    MarksFile *marks = marks_of(tap);
    Sock *sock = NULL;

    marks = marks != NULL && is_twin && !marks->answered ? marks->other ?: marks
                                                         : marks;
    tap = marks != NULL ? marks->tap : ++taps;
    twin.copy = is_twin ? tap : twin.copy;
    tell((TapReport){TAP_WRITES, tap,
                     is_twin && tap != twin.first ? TAP_TWINS : 0,
                     .thread = marks != NULL},
         bytes.data, bytes.size);
    if (marks != NULL) {
        fifo_push(&marks->offered, bytes.data, bytes.size);
        marks->offers = true;
        descriptor_changed(&marks->file, POLLIN);
        return NULL;
    }
    if (like != NULL) {
        sock = sock_new(&sock_tcp, like->family, SOCK_STREAM, like->protocol);
        sock->file.flags |= O_NONBLOCK;
        sock->options[SOCK_RECEIVE_BUFFER] = INT32_MAX;
        (void)sock_tcp.connect(sock, &like->remote);
    }
    if (sock == NULL || sock->peer == NULL) {
        tell((TapReport){TAP_REFUSED, .tap = tap}, NULL, 0);
        return sock;
    }
    sock->tap = sock->peer->tap = tap;
    sock->peer->tap_serves = true;
    sock_stream_arrive(sock->peer, bytes.data, bytes.size, false);
    return sock;
}

static void
release(unsigned tap, bool serves)
{
    Sock *sock = end_of(tap, serves);

    if (sock != NULL) {
        sock_changed(sock);
    }
    thread_wake(&hold);
}

static void
end_twin(ThreadAlarm *alarm)
{
    struct Twin old = twin;

    twin = (struct Twin){0};
    thread_alarm(alarm, SIM_NEVER);
    if (old.sender != NULL && old.sender->peer != NULL) {
        sock_inbox_clear(&old.sender->peer->inbox); /* it must not run later */
    }
    hang_up(old.sender);
    release(old.first, false);
}

static File *marks_open(int flags);

static void
end_tests(void)
{
    static bool ended;

    if (deeds != NULL && !ended) {
        filesystem_add_device(HOOK_NAMES_MARKS_FILE "-end", marks_open);
    }
    ended = true;
}

bool
tap_input(const Input *input)
{
    const Slice *bytes = &input->local.bytes;
    TapOrder order, old = hold;
    Slice request;

    if (input->kind != INPUT_LOCAL || input->local.from != TAP_CHANNEL) {
        return false;
    }
    assert(bytes->size >= sizeof order);
    memcpy(&order, bytes->data, sizeof order);
    if (order.kind == TAP_END_TESTS) {
        end_tests();
        return true;
    }
    assert(deeds != NULL);
    request = slice_of(bytes->data + sizeof order, bytes->size - sizeof order);
    if (order.kind < TAP_RESEND) {
        hold = order;
        release(old.tap, old.kind == TAP_HOLD_REQUEST);
    } else if (order.kind == TAP_RESEND) {
        hang_up(sender);
        sender = request.size > 0 ? resend(hold.tap, request, false) : NULL;
    } else if (order.kind == TAP_TWIN_ENDS) {
        end_twin(&twin_deadline);
    } else if (twin.copy == 0) {
        twin.first = order.tap;
        thread_alarm(&twin_deadline, thread_after(TWIN_TIME));
        twin.sender =
            request.size > 0 ? resend(order.tap, request, true) : NULL;
    }
    thread_wake(&hold);
    return true;
}

/* A signal would let the time-out of a test end the wait. But the process must
 * be able to crash. */
static void
await_release(const MarksFile *marks, TapOrderKind kind)
{
    Thread *self = thread_current;
    Signals blocked = self->blocked;

    self->blocked = ~UNBLOCKABLE;
    while (is_held(marks->tap, kind) && !marks->offers &&
           !thread_is_killed(self->process)) {
        self->meets_stop = false;
        (void)thread_wait(&hold, SIM_NEVER);
    }
    self->blocked = blocked;
}

/* A request gets the twin's file that its thread has opened before. */
static void
pair(MarksFile *marks)
{
    MarksFile *other;

    LIST_FOREACH (other, &files, link) {
        if (!marks->is_twin && other->is_twin && !marks->other &&
            !other->other && !other->offers && other->thread == marks->thread) {
            marks->other = other;
            other->other = marks;
        }
    }
}

static long
marks_write(File *file, UserBytes *from, off_t offset)
{
    MarksFile *marks = (MarksFile *)file;
    size_t size = MIN(from->left, AT_ONCE);
    Fifo bytes = {0};

    assert(offset == -1);
    if (size > 0) {
        fifo_push_user(&bytes, from, size);
        if (*fifo_bytes(&bytes) != '#') {
            pair(marks);
            note_asking(marks->tap);
            await_release(marks, TAP_HOLD_REQUEST);
        }
        marks->answered |=
            size >= 5 && memcmp(fifo_bytes(&bytes), "HTTP/", 5) == 0;
        tell((TapReport){TAP_WRITES, marks->tap,
                         ((file->flags & O_RDWR) != 0 ? TAP_TWO_WAYS : 0u) |
                             (marks->other != NULL ? TAP_TWINS : 0u),
                         .thread = (uint64_t)thread_current->id},
             fifo_bytes(&bytes), size);
        fifo_clear(&bytes);
    }
    return (long)size;
}

static void
marks_linger(File *file)
{
    if (((MarksFile *)file)->answered) {
        await_release((MarksFile *)file, TAP_HOLD_ANSWER);
    }
}

static long
marks_read(File *file, UserBytes *to, off_t offset)
{
    MarksFile *marks = (MarksFile *)file;

    assert(offset == -1);
    marks_linger(file);
    marks->answered &= !marks->offers;
    marks->offers = marks->offered.size > 0;
    return marks->offers ? (long)fifo_pop_user(&marks->offered, to) : 0;
}

static long
twin_read(File *file, UserBytes *to, off_t offset)
{
    MarksFile *marks = (MarksFile *)file;

    assert(offset == -1);
    if (marks->offered.size == 0 || marks->tap != twin.copy) {
        return marks->offers ? 0 : -EAGAIN;
    }
    twin.threads[0] = marks->thread;
    twin.threads[1] = thread_current->id;
    tell((TapReport){TAP_READS, .tap = marks->tap}, NULL, 0);
    return (long)fifo_pop_user(&marks->offered, to);
}

static unsigned
twin_poll(File *file)
{
    return POLLOUT | (((MarksFile *)file)->offers ? POLLIN : 0u);
}

static void
marks_free(File *file)
{
    MarksFile *marks = (MarksFile *)file, *other = marks->other;

    tell((TapReport){TAP_LEAVES, .tap = marks->tap}, NULL, 0);
    if (other != NULL) {
        other->other = NULL;
        other->offers |= other->is_twin;
        descriptor_changed(&other->file, POLLIN);
    }
    LIST_REMOVE(marks, link);
    fifo_clear(&marks->offered);
    base_free(file);
}

static File *
add_file(const FileKind *kind, int flags)
{
    MarksFile *marks = descriptor_file(kind, sizeof *marks, flags);

    marks->tap = ++taps;
    marks->thread = thread_current->id;
    marks->is_twin = kind->read == twin_read;
    LIST_INSERT_HEAD(&files, marks, link);
    return &marks->file;
}

static File *
marks_open(int flags)
{
    static const FileKind kind = {.name = "seedbed-marks",
                                  .type = S_IFCHR,
                                  .read = marks_read,
                                  .write = marks_write,
                                  .linger = marks_linger,
                                  .free = marks_free};

    return add_file(&kind, flags);
}

/* Node.js polls a pipe, but no device. */
static File *
twin_open(int flags)
{
    static const FileKind kind = {.name = "seedbed-marks-twin",
                                  .type = S_IFIFO,
                                  .read = twin_read,
                                  .write = marks_write,
                                  .poll = twin_poll,
                                  .free = marks_free};

    return add_file(&kind, flags);
}

void
tap_start(const char *path)
{
    if (path != NULL) {
        deeds = base_alloc(UINT16_MAX + 1);
        filesystem_add_device(path, marks_open);
        filesystem_add_device(HOOK_NAMES_MARKS_FILE "-twin", twin_open);
    }
}
