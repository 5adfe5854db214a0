/* SPDX-License-Identifier: Apache-2.0 */
/* Starts a keeper (live_keeper.h) for each child process, and turns output and
 * exit into inputs. Nothing is buffered: if a child writes faster than the
 * program reads, it waits at its pipe. */
#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "nodes/live/live_keeper.h"
#include "nodes/live/util/live_log.h"
#include "nodes/live/live_private.h"

/* Bytes from one pipe in one turn of the loop. */
#define PIECE_MAX 4096

/* OUT and ERR are also the status of an input. */
enum { CONTROL, OUT, ERR, FD_COUNT };

typedef struct Child {
    Live *live;
    Token token;
    pid_t keeper;
    int fds[FD_COUNT];
    uv_poll_t polls[FD_COUNT];
    int error;         /* an errno value if the keeper did not start */
    uv_idle_t failure; /* reports it in the next turn of the loop */
    unsigned handle_count;
} Child;

static void
close_fds(const int fds[FD_COUNT])
{
    for (int i = 0; i < FD_COUNT; i++) {
        if (fds[i] >= 0) {
            close(fds[i]);
        }
    }
}

static void
on_closed(uv_handle_t *handle)
{
    Child *child = handle->data;

    if (--child->handle_count == 0) {
        g_free(child);
    }
}

/* The memory stays valid until the end of this turn of the loop. */
static void
close_child(void *data)
{
    Child *child = data;

    if (child->error != 0) {
        uv_close((uv_handle_t *)&child->failure, on_closed);
        return;
    }
    for (int i = 0; i < FD_COUNT; i++) {
        uv_close((uv_handle_t *)&child->polls[i], on_closed);
    }
    close_fds(child->fds);
}

static void
tell_output(Child *child, int stream, Slice bytes)
{
    Input input = {.kind = INPUT_CHILD,
                   .child = {child->token, false, stream, bytes}};

    live_deliver(child->live, &input);
}

static void
tell_exit(Child *child, int status)
{
    Input input = {.kind = INPUT_CHILD,
                   .child = {child->token, true, status, slice_of(NULL, 0)}};

    g_hash_table_remove(child->live->children, &child->token);
    live_deliver(child->live, &input);
}

static void
read_piece(Child *child, int stream)
{
    uint8_t piece[PIECE_MAX];
    ssize_t size = read(child->fds[stream], piece, sizeof piece);

    if (size > 0) {
        tell_output(child, stream, slice_of(piece, (size_t)size));
    } else if (size == 0) {
        uv_poll_stop(&child->polls[stream]);
    }
}

/* Reads only what is in the pipes now: a process that has left the group may
 * keep them open, and write for ever. */
static void
finish(Child *child)
{
    int status = 0;

    while (waitpid(child->keeper, &status, 0) < 0) {
        g_assert(errno == EINTR);
    }
    for (int stream = OUT; stream <= ERR; stream++) {
        int left = 0;

        ioctl(child->fds[stream], FIONREAD, &left);
        for (; left > 0; left -= PIECE_MAX) {
            read_piece(child, stream);
        }
    }
    tell_exit(child, live_keeper_status(status));
}

static void
on_readable(uv_poll_t *poll, int status, int events)
{
    Child *child = poll->data;

    (void)status;
    (void)events;
    if (poll == &child->polls[CONTROL]) {
        finish(child); /* the keeper never writes, so it has exited */
    } else {
        read_piece(child, (int)(poll - child->polls));
    }
}

static void
on_failure(uv_idle_t *idle)
{
    Child *child = idle->data;
    g_autofree char *line = g_strdup_printf(
        "seedbed-node: cannot start a process: %s\n", g_strerror(child->error));

    live_log_error("cannot start a process: %s", g_strerror(child->error));
    tell_output(child, ERR, slice_text(line));
    tell_exit(child, LIVE_KEEPER_CANNOT_RUN);
}

/* This function and the next three return 0 or an errno value. */
static int
write_arguments(int fd, uint64_t file_limit, const Effect *effect)
{
    g_autoptr(GString) all =
        g_string_new_len((const char *)&file_limit, sizeof file_limit);

    for (unsigned i = 0; i < effect->part_count; i++) {
        Slice part = effect->parts[i];

        if (part.size > 0 && memchr(part.data, '\0', part.size) != NULL) {
            return EINVAL;
        }
        g_string_append_len(all, (const char *)part.data, (gssize)part.size);
        g_string_append_c(all, '\0');
    }
    return pwrite(fd, all->str, all->len, 0) == (ssize_t)all->len ? 0 : ENOMEM;
}

/* Leaves the last quarter of all descriptors to files and peers. */
static int
open_fds(int ours[FD_COUNT], int theirs[FD_COUNT])
{
    struct rlimit limit;

    for (int i = 0; i < FD_COUNT; i++) {
        int pair[2];

        if ((i == CONTROL
                 ? socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair)
                 : pipe2(pair, O_CLOEXEC)) != 0) {
            return errno;
        }
        ours[i] = pair[0];
        theirs[i] = pair[1];
    }
    getrlimit(RLIMIT_NOFILE, &limit);
    return (rlim_t)ours[ERR] < limit.rlim_cur - limit.rlim_cur / 4 ? 0 : EMFILE;
}

/* Unlike fork(), posix_spawn() takes no longer if the node has much memory. */
static int
spawn_keeper(pid_t *keeper, int arguments, const int fds[FD_COUNT])
{
    char name[] = LIVE_KEEPER_NAME;
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    sigset_t all;
    int error;

    sigfillset(&all);
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setsigmask(&attributes, &all);
    posix_spawnattr_setflags(&attributes,
                             POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGMASK);
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, arguments, STDIN_FILENO);
    posix_spawn_file_actions_adddup2(&actions, fds[OUT], STDOUT_FILENO);
    posix_spawn_file_actions_adddup2(&actions, fds[ERR], STDERR_FILENO);
    posix_spawn_file_actions_adddup2(&actions, fds[CONTROL], LIVE_KEEPER_FD);
    posix_spawn_file_actions_addclosefrom_np(&actions, LIVE_KEEPER_FD + 1);
    error = posix_spawn(keeper, "/proc/self/exe", &actions, &attributes,
                        (char *[]){name, NULL}, environ);
    posix_spawn_file_actions_destroy(&actions);
    posix_spawnattr_destroy(&attributes);
    return error;
}

static int
start(Child *child, const Effect *effect)
{
    int theirs[FD_COUNT] = {-1, -1, -1};
    int arguments = memfd_create("arguments", MFD_CLOEXEC);
    int error;

    if (arguments < 0) {
        return errno;
    }
    error = write_arguments(arguments, child->live->file_limit, effect);
    if (error == 0) {
        error = open_fds(child->fds, theirs);
    }
    if (error == 0) {
        error = spawn_keeper(&child->keeper, arguments, theirs);
    }
    close(arguments);
    close_fds(theirs);
    return error;
}

void
live_children_spawn(Live *live, const Effect *effect)
{
    Token token = effect->child.token;
    Child *child;

    if (g_hash_table_contains(live->children, &token)) {
        live_log_error("halt: a SPAWN has token %llu, which is in use",
                       (unsigned long long)token);
        live_end(live, LIVE_HALTED);
        return;
    }
    child = g_new(Child, 1);
    *child = (Child){.live = live, .token = token, .fds = {-1, -1, -1}};
    g_hash_table_insert(live->children, &child->token, child);
    child->error = start(child, effect);
    if (child->error != 0) {
        close_fds(child->fds);
        child->handle_count = 1;
        uv_idle_init(&live->loop, &child->failure);
        child->failure.data = child;
        uv_idle_start(&child->failure, on_failure);
        return;
    }
    child->handle_count = FD_COUNT;
    for (int i = 0; i < FD_COUNT; i++) {
        /* This also makes the descriptor non-blocking. */
        uv_poll_init(&live->loop, &child->polls[i], child->fds[i]);
        child->polls[i].data = child;
        uv_poll_start(&child->polls[i], UV_READABLE, on_readable);
    }
}

void
live_children_signal(Live *live, const Effect *effect)
{
    Child *child = g_hash_table_lookup(live->children, &effect->child.token);
    uint8_t number = (uint8_t)effect->child.number;

    if (child == NULL || child->error != 0 || number != effect->child.number) {
        return;
    }
    if (number == SIGKILL) {
        shutdown(child->fds[CONTROL], SHUT_WR); /* works on a full socket */
    } else if (write(child->fds[CONTROL], &number, 1) < 0 && errno == EAGAIN) {
        live_log_warning("dropped signal %u for a child: too many signals wait",
                         number);
    }
}

void
live_children_init(Live *live)
{
    signal(SIGCHLD, SIG_DFL); /* if it is ignored, exit codes are lost */
    live->children =
        g_hash_table_new_full(g_int64_hash, g_int64_equal, NULL, close_child);
}

void
live_children_close(Live *live)
{
    g_clear_pointer(&live->children, g_hash_table_unref);
}
