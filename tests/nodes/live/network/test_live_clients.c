/* SPDX-License-Identifier: Apache-2.0 */
/* Clients of a real seedbed-node, on Unix sockets and TCP. */
#include <check.h>
#include <malloc.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "tests/nodes/live/mirror_node.h"

#define UNIX   "unix:client"
#define TCP    "tcp:127.0.0.1:0"
#define TRAITS "config.traits = yes\n"
#define LISTEN "listen.clients = " UNIX "\nlisten.clients = " TCP "\n"

static const char *const addresses[] = {UNIX, TCP};
static char sent[MIRROR_FLOOD], got[MIRROR_FLOOD];

START_TEST(test_echo)
{
    int fd;

    mirror_node_start(LISTEN);
    fd = mirror_node_dial(addresses[_i]);
    ck_assert(mirror_node_echoes(fd));
    for (size_t i = 0; i < sizeof sent; i++) {
        sent[i] = (char)(i % 251);
    }
    ck_assert_int_eq(write(fd, sent, sizeof sent), sizeof sent);
    shutdown(fd, SHUT_WR);
    ck_assert_int_eq(recv(fd, got, sizeof got, MSG_WAITALL), sizeof got);
    ck_assert(memcmp(sent, got, sizeof got) == 0);
    ck_assert_int_eq(read(fd, got, 1), 0);
}
END_TEST

/* The client reads late, and goes on writing. */
START_TEST(test_last_bytes)
{
    bool halts = _i >= 2;
    size_t total = 0;
    ssize_t count;
    int fd;

    mirror_node_start(LISTEN);
    fd = mirror_node_ask(addresses[_i % 2], halts ? 'h' : 'c');
    g_usleep(200000);
    while ((count = read(fd, got, 200000)) > 0) {
        total += (size_t)count;
        send(fd, "x", 1, 0);
        g_usleep(1000);
    }
    ck_assert_uint_eq(total, MIRROR_FLOOD);
    ck_assert(!halts || mirror_node_wait() == 1);
}
END_TEST

START_TEST(test_halt_without_reader)
{
    mirror_node_start(LISTEN);
    mirror_node_ask(UNIX, 'h');
    ck_assert_int_eq(mirror_node_wait(), 1);
}
END_TEST

static long
cpu_ms(pid_t pid)
{
    struct timespec time;
    clockid_t clock;

    ck_assert_int_eq(clock_getcpuclockid(pid, &clock), 0);
    ck_assert_int_eq(clock_gettime(clock, &time), 0);
    return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

START_TEST(test_dead_paused_client)
{
    pid_t node = mirror_node_start(LISTEN);
    int fd = mirror_node_ask(addresses[_i], 'p');
    long before;

    ck_assert_int_eq(read(fd, got, 1), 1);
    ck_assert_int_eq(write(fd, "x", 1), 1);
    close(fd);
    before = cpu_ms(node);
    g_usleep(400000);
    ck_assert_int_lt(cpu_ms(node) - before, 40);
    ck_assert(!mirror_node_has_logged("mirror: reset"));
    mirror_node_ask(UNIX, 'w');
    mirror_node_logs("mirror: reset");
}
END_TEST

static long
resident_mb(pid_t pid)
{
    g_autofree char *path = g_strdup_printf("/proc/%d/statm", pid);
    g_autofree char *text = NULL;

    ck_assert(g_file_get_contents(path, &text, NULL, NULL));
    return strtol(text + strcspn(text, " "), NULL, 10) * getpagesize() /
           1000000;
}

START_TEST(test_memory_goes_back)
{
    pid_t node = mirror_node_start(LISTEN);
    long before = resident_mb(node);

    for (unsigned round = 0; round < 2; round++) {
        int fd = mirror_node_ask(UNIX, 'k');

        for (unsigned i = 0; i < 1000; i++) {
            ck_assert_int_eq(write(fd, sent, 100000), 100000);
        }
        ck_assert_int_gt(resident_mb(node), before + 90);
        ck_assert_int_lt(resident_mb(node), before + 120);
        close(fd);
        for (unsigned i = 0; resident_mb(node) > before + 10; i++) {
            ck_assert_uint_lt(i, 6000);
            g_usleep(10000);
        }
    }
}
END_TEST

START_TEST(test_http)
{
    mirror_node_start(TRAITS "listen.http = " TCP);
    ck_assert(mirror_node_echoes(mirror_node_dial(TCP)));
    mirror_node_logs("up on channel 11");
}
END_TEST

START_TEST(test_many_clients)
{
    struct rlimit limit;
    unsigned count = 1;
    int idle;

    getrlimit(RLIMIT_NOFILE, &limit);
    limit.rlim_cur = 100;
    setrlimit(RLIMIT_NOFILE, &limit);
    mirror_node_start(TRAITS LISTEN);
    limit.rlim_cur = MIN(limit.rlim_max, 6000);
    setrlimit(RLIMIT_NOFILE, &limit);
    idle = mirror_node_dial(UNIX);
    mirror_node_ask(UNIX, 'n');
    mirror_node_logs("mirror: child 100\n");
    do {
        count++;
    } while (mirror_node_echoes(mirror_node_dial(UNIX)));
    ck_assert_uint_ge(count, MIN(4094, limit.rlim_cur * 7 / 10));
    ck_assert_uint_le(count, 4094);
    mirror_node_logs("closed a new client connection: there are too many ");
    ck_assert(mirror_node_echoes(idle));
}
END_TEST

START_TEST(test_stalled_reader)
{
    int fd;

    mirror_node_start(TRAITS LISTEN);
    fd = mirror_node_ask(TCP, 'f');
    g_usleep(3500000);
    ck_assert_int_eq(recv(fd, got, sizeof got, MSG_WAITALL), sizeof got);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("live_clients");
    TCase *cases = tcase_create("live_clients");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_set_timeout(cases, 120);
    tcase_add_checked_fixture(cases, mirror_node_set_up, mirror_node_tear_down);
    tcase_add_loop_test(cases, test_echo, 0, 2);
    tcase_add_loop_test(cases, test_last_bytes, 0, 4);
    tcase_add_test(cases, test_halt_without_reader);
    tcase_add_loop_test(cases, test_dead_paused_client, 0, 2);
    tcase_add_test(cases, test_http);
    tcase_add_test(cases, test_many_clients);
    tcase_add_test(cases, test_stalled_reader);
    if (mallinfo2().uordblks > 0) { /* a sanitizer has its own heap */
        tcase_add_test(cases, test_memory_goes_back);
    }
    suite_add_tcase(suite, cases);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
