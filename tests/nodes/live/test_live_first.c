/* SPDX-License-Identifier: Apache-2.0 */
/* The first or second start of a live node ends at every moment: at each call
 * that changes a file, the process is killed or told to stop, or the disk is
 * full from then on. The next start must work. But if files are gone after the
 * node has taken part, it must refuse. Until then, it talks to nobody.
 *
 * The calls go through functions of this program, which also serve the
 * libraries. */
#include "config.h"

#include <check.h>
#include <dlfcn.h>
#include <errno.h>
#include <glib/gstdio.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include "nodes/effects.h"
#include "nodes/host/programs.h"
#include "nodes/live/live.h"
#include "nodes/probes.h"

typedef enum Fault {
    FAULT_NONE,
    FAULT_KILL,
    FAULT_STOP,
    FAULT_FULL,
} Fault;

/* Shared with the node's process. */
typedef struct Shared {
    gint calls;
    gint committed; /* the node leads, and its first entry is durable */
    gint held;      /* what the node writes to its files waits */
    gint waiting;   /* it does */
} Shared;

static Shared *shared;
static char *directory;
static Fault fault; /* set in the node's process */
static gint fault_at;

/* ---- the calls ---- */

/* Counts a call that changes a file. Returns true if it must fail. */
static bool
strike(void)
{
    gint call;

    if (fault == FAULT_NONE) {
        return false;
    }
    call = g_atomic_int_add(&shared->calls, 1) + 1;
    if (call == fault_at && fault != FAULT_FULL) {
        kill(getpid(), fault == FAULT_KILL ? SIGKILL : SIGTERM);
    }
    errno = ENOSPC;
    return call >= fault_at && fault == FAULT_FULL;
}

static bool
strike_file(int fd)
{
    struct stat status;

    return fault != FAULT_NONE && fd != STDERR_FILENO &&
           fstat(fd, &status) == 0 && S_ISREG(status.st_mode) && strike();
}

static bool
strike_part(int fd)
{
    while (g_atomic_int_get(&shared->held)) {
        g_atomic_int_set(&shared->waiting, 1);
        g_usleep(500);
    }
    return strike_file(fd);
}

/* Defines @name so that it fails if @fails, and else does what it always
 * did. */
#define CALL(type, name, fails, parameters, arguments)                         \
    __attribute__((visibility("default"))) type name parameters;               \
    type name parameters                                                       \
    {                                                                          \
        static __typeof__(&(name)) real;                                       \
                                                                               \
        if (real == NULL) {                                                    \
            *(void **)&real = dlsym(RTLD_NEXT, #name);                         \
        }                                                                      \
        return (fails) ? -1 : real arguments;                                  \
    }

CALL(ssize_t, write, strike_file(fd), (int fd, const void *data, size_t size),
     (fd, data, size))
CALL(ssize_t, pwrite, strike_file(fd),
     (int fd, const void *data, size_t size, off_t offset),
     (fd, data, size, offset))
CALL(ssize_t, pwritev, strike_part(fd),
     (int fd, const struct iovec *parts, int count, off_t offset),
     (fd, parts, count, offset))
CALL(int, ftruncate, strike_file(fd), (int fd, off_t size), (fd, size))
CALL(int, rename, strike(), (const char *from, const char *to), (from, to))
CALL(int, renameat, strike(),
     (int from_fd, const char *from, int to_fd, const char *to),
     (from_fd, from, to_fd, to))

/* Only processes end here, never the machine, so no sync has to be real. */
__attribute__((visibility("default"))) int
fsync(int fd)
{
    (void)fd;
    return strike() ? -1 : 0;
}

__attribute__((visibility("default"))) int
fdatasync(int fd)
{
    return fsync(fd);
}

/* ---- the node ---- */

static const NodeProgram *raft_kv;

static void
step(void *node, const Input *input, Effects *fx)
{
    raft_kv->step(node, input, fx);
    for (unsigned i = 0; i < fx->count; i++) {
        if (fx->items[i].kind == EFFECT_PROBE &&
            fx->items[i].probe.id == PROBE_RAFT_COMMIT) {
            g_atomic_int_set(&shared->committed, 1);
        }
    }
}

static pid_t
start(int io_threads, Fault with, gint at)
{
    pid_t parent = getpid();
    pid_t host;

    shared->calls = shared->committed = 0;
    host = fork();
    ck_assert_int_ge(host, 0);
    if (host == 0) {
        g_autofree char *text = g_strdup_printf(
            "self = 1\nprogram = raft-kv\ndata = %s/data\nio_threads = %d\n"
            "peer.1 = unix:%s/peer\nlisten.clients = unix:%s/client\n"
            "founding = auto\nfounding_wait = 0 s\n"
            "config.election_timeout = 5..10 ms\nconfig.heartbeat = 1 ms\n",
            directory, io_threads, directory, directory);
        LiveConfig *config = live_config_parse("test", text, NULL);
        NodeProgram program = *raft_kv;

        prctl(PR_SET_PDEATHSIG, SIGKILL);
        if (getppid() != parent || config == NULL) {
            _exit(99);
        }
        program.step = step;
        fault_at = at;
        fault = with;
        _exit(live_carry(config, &program));
    }
    return host;
}

/* Waits until the node works, and returns true, or until it has ended. */
static bool
await(pid_t host, int *status)
{
    for (unsigned tries = 0; tries < 120000; tries++) {
        if (g_atomic_int_get(&shared->committed)) {
            return true;
        }
        if (waitpid(host, status, WNOHANG) == host) {
            return false;
        }
        g_usleep(1000);
    }
    ck_abort_msg("the node neither works nor ends");
    return false;
}

static void
end(pid_t host, int signal)
{
    int status;

    kill(host, signal);
    ck_assert_int_eq(waitpid(host, &status, 0), host);
    ck_assert(signal == SIGKILL ||
              (WIFEXITED(status) && WEXITSTATUS(status) == LIVE_STOPPED));
}

static void
remove_data(const char *prefix)
{
    g_autofree char *data = g_build_filename(directory, "data", NULL);
    GDir *entries = g_dir_open(data, 0, NULL);
    const char *name;

    while (entries != NULL && (name = g_dir_read_name(entries)) != NULL) {
        g_autofree char *path = g_build_filename(data, name, NULL);

        if (g_str_has_prefix(name, prefix)) {
            ck_assert_int_eq(g_unlink(path), 0);
        }
    }
    if (entries != NULL) {
        g_dir_close(entries);
    }
}

static void
set_up(void)
{
    char error[256];

    directory = g_dir_make_tmp("seedbed-first-XXXXXX", NULL);
    ck_assert_ptr_nonnull(directory);
    raft_kv = programs_find("raft-kv", error, sizeof error);
    ck_assert_ptr_nonnull(raft_kv);
    shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE,
                  MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    ck_assert(shared != MAP_FAILED);
}

static void
tear_down(void)
{
    g_autofree char *data = g_build_filename(directory, "data", NULL);
    g_autofree char *peer = g_build_filename(directory, "peer", NULL);
    g_autofree char *client = g_build_filename(directory, "client", NULL);

    remove_data("");
    g_rmdir(data);
    g_unlink(peer);
    g_unlink(client);
    ck_assert_int_eq(g_rmdir(directory), 0);
    g_free(directory);
    munmap(shared, sizeof *shared);
}

/* Each six rounds have every fault in the first and in the second start. The
 * next six have the other number of threads. */
START_TEST(test_ends_early)
{
    int io_threads = 1 + (_i + _i / 6) % 2;
    Fault with = FAULT_KILL + (Fault)(_i % 3);
    bool struck = true;
    gint at = 0;

    while (struck) {
        int status = 0;
        pid_t host;

        if (_i % 6 >= 3) {
            host = start(io_threads, FAULT_NONE, 0);
            ck_assert(await(host, &status));
            end(host, SIGKILL);
        }
        host = start(io_threads, with, ++at);
        if (await(host, &status)) {
            end(host, SIGKILL);
        }
        struck = g_atomic_int_get(&shared->calls) >= at;
        host = start(io_threads, FAULT_NONE, 0);
        ck_assert_msg(await(host, &status),
                      "after fault %d at call %d, the next start ends with %d",
                      with, at, WEXITSTATUS(status));
        end(host, SIGTERM);
        remove_data("");
    }
    ck_assert_int_gt(at, 20);
}
END_TEST

START_TEST(test_files_removed)
{
    static const char *const rows[][2] = {
        {"raft-"}, {"raft-", "DURABLE"}, {"raft-", "INCARNATION"}};

    for (unsigned i = 0; i < G_N_ELEMENTS(rows); i++) {
        pid_t host = start(1, FAULT_NONE, 0);
        int status;

        ck_assert(await(host, &status));
        end(host, _i == 0 ? SIGTERM : SIGKILL);
        for (unsigned k = 0; k < 2 && rows[i][k] != NULL; k++) {
            remove_data(rows[i][k]);
        }
        for (unsigned tries = 0; tries < 2; tries++) {
            host = start(1, FAULT_NONE, 0);
            ck_assert(!await(host, &status));
            ck_assert(WIFEXITED(status));
            ck_assert_int_eq(WEXITSTATUS(status), LIVE_FAILED);
        }
        remove_data("");
    }
}
END_TEST

/* A node closes a connection that sends nonsense; but not before its first
 * files are durable. */
START_TEST(test_silent_before)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    struct pollfd client = {.events = POLLIN};
    int status;
    pid_t host;

    shared->held = 1;
    host = start(1, FAULT_NONE, 0);
    for (unsigned tries = 0; !g_atomic_int_get(&shared->waiting); tries++) {
        ck_assert_uint_lt(tries, 120000);
        g_usleep(1000);
    }
    client.fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    g_snprintf(address.sun_path, sizeof address.sun_path, "%s/client",
               directory);
    ck_assert_int_eq(
        connect(client.fd, (struct sockaddr *)&address, sizeof address), 0);
    ck_assert_int_eq(
        send(client.fd, "\xff\xff\xff\xff\xff\xff\xff\xff", 8, MSG_NOSIGNAL),
        8);
    ck_assert_int_eq(poll(&client, 1, 100), 0);
    g_atomic_int_set(&shared->held, 0);
    ck_assert_int_eq(poll(&client, 1, 120000), 1);
    ck_assert_int_eq(recv(client.fd, &status, 1, 0), 0);
    close(client.fd);
    ck_assert(await(host, &status));
    end(host, SIGTERM);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("live_first");
    TCase *cases = tcase_create("live_first");
    bool full = g_strcmp0(g_getenv("TEST_FULL"), "1") == 0;

    tcase_add_checked_fixture(cases, set_up, tear_down);
    tcase_add_loop_test(cases, test_ends_early, 0, full ? 12 : 6);
    tcase_add_loop_test(cases, test_files_removed, 0, 2);
    tcase_add_test(cases, test_silent_before);
    suite_add_tcase(suite, cases);

    SRunner *runner = srunner_create(suite);

    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
