/* SPDX-License-Identifier: Apache-2.0 */
/* The test is the service manager of a real seedbed-node. */
#include <check.h>
#include <signal.h>
#include <stdlib.h>

#include "nodes/live/config/live_address.h"
#include "tests/nodes/live/mirror_node.h"

#define BOTH "listen.clients = unix:a\nlisten.clients = unix:b"

static int
listen_on(const char *text)
{
    LiveAddress address;
    int fd;

    ck_assert(live_address_parse(&address, text, NULL));
    fd = socket(address.socket.ss_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    ck_assert_int_eq(bind(fd, (struct sockaddr *)&address.socket, address.size),
                     0);
    ck_assert_int_eq(listen(fd, 8), 0);
    return fd;
}

START_TEST(test_clients_wait_for_each_start)
{
    int tcp = listen_on("tcp:127.0.0.1:0");
    g_autofree char *lines = NULL;
    LiveAddress http;

    live_address_of(&http, tcp, false);
    lines = g_strconcat(BOTH "\nconfig.traits = yes\nlisten.http = ", http.text,
                        NULL);
    mirror_node_pass(tcp, listen_on("unix:./a"), "2");
    for (unsigned i = 0; i < 2; i++) {
        int early = mirror_node_dial("unix:a");
        pid_t node = mirror_node_start(lines);

        ck_assert(mirror_node_echoes(early));
        ck_assert(mirror_node_echoes(mirror_node_dial("unix:b")));
        ck_assert(!mirror_node_has_logged("channel 11"));
        ck_assert(mirror_node_echoes(mirror_node_dial(http.text)));
        mirror_node_logs("channel 11");
        kill(node, SIGTERM);
        ck_assert_int_eq(mirror_node_wait(), 0);
    }
}
END_TEST

START_TEST(test_mistakes)
{
    static const char *const rows[][3] = {
        {"unix:c", "2", "LISTEN_FDS: found a socket on unix:c, expected"},
        {"unix:b", "3", "LISTEN_FDS: descriptor 5 is not a listening"},
        {"unix:b", "two", "LISTEN_FDS: found 'two', expected a number"},
    };

    mirror_node_pass(listen_on("unix:a"), listen_on(rows[_i][0]), rows[_i][1]);
    mirror_node_spawn(BOTH);
    mirror_node_logs(rows[_i][2]);
    ck_assert_int_eq(mirror_node_wait(), 254);
}
END_TEST

START_TEST(test_sockets_of_another_process)
{
    g_setenv("LISTEN_PID", "1", TRUE);
    mirror_node_pass(listen_on("unix:c"), listen_on("unix:d"), "2");
    mirror_node_start(BOTH);
    ck_assert(mirror_node_echoes(mirror_node_dial("unix:a")));
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("live_activation");
    TCase *cases = tcase_create("live_activation");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_set_timeout(cases, 120);
    tcase_add_checked_fixture(cases, mirror_node_set_up, mirror_node_tear_down);
    tcase_add_test(cases, test_clients_wait_for_each_start);
    tcase_add_loop_test(cases, test_mistakes, 0, 3);
    tcase_add_test(cases, test_sockets_of_another_process);
    suite_add_tcase(suite, cases);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
