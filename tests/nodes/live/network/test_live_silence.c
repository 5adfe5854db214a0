/* SPDX-License-Identifier: Apache-2.0 */
/* TCP connections on 127.0.0.1 whose far end falls silent. A socket filter
 * drops all packets there, as a cut network or a vanished machine does. */
#include <check.h>
#include <linux/filter.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <unistd.h>

#include "nodes/live/network/live_connection.h"

/* For a busy machine. TCP by itself would take minutes. */
#define SLACK_MS 8000u

static uv_loop_t loop;
static uv_tcp_t listener;
static LiveConnections conns;
static LiveAddress address;
static LiveConnection
    *ends[2]; /* dialled and accepted; NULL once it has ended */
static const char *reasons[2];

static size_t
received(LiveConnection *conn, Slice bytes)
{
    (void)conn;
    return bytes.size;
}

static void
ended(LiveConnection *conn, LiveConnectionEnd end, const char *why)
{
    int side = conn == ends[1];

    ck_assert_int_eq(end, LIVE_CONNECTION_BROKEN);
    reasons[side] = why;
    ends[side] = NULL;
    live_connection_kill(conn);
}

static const LiveConnectionOps ops = {.received = received, .ended = ended};

static void
on_connection(uv_stream_t *stream, int status)
{
    ck_assert_int_eq(status, 0);
    ends[1] = live_connection_accept(&conns, stream, &ops, NULL, 0);
}

static void
set_up(void)
{
    struct sockaddr *socket = (struct sockaddr *)&address.socket;
    int size = sizeof address.socket;

    ends[0] = ends[1] = NULL;
    uv_loop_init(&loop);
    live_connections_init(&conns, &loop);
    ck_assert(live_address_parse(&address, "tcp:127.0.0.1:0", NULL));
    uv_tcp_init(&loop, &listener);
    ck_assert_int_eq(uv_tcp_bind(&listener, socket, 0), 0);
    ck_assert_int_eq(uv_listen((uv_stream_t *)&listener, 1, on_connection), 0);
    ck_assert_int_eq(uv_tcp_getsockname(&listener, socket, &size), 0);
}

static void
tear_down(void)
{
    while (conns.all->len > 0) {
        live_connection_kill(conns.all->pdata[0]);
    }
    uv_close((uv_handle_t *)&listener, NULL);
    uv_run(&loop, UV_RUN_DEFAULT);
    live_connections_clear(&conns);
    ck_assert_int_eq(uv_loop_close(&loop), 0);
}

static void
turn(void)
{
    live_connections_flush(&conns);
    uv_run(&loop, UV_RUN_NOWAIT);
    live_connections_sweep(&conns);
    g_usleep(10000);
}

/* From now on, @tcp hears nothing and sends no probes. */
static void
silence(uv_tcp_t *tcp)
{
    struct sock_filter drop = BPF_STMT(BPF_RET | BPF_K, 0);
    struct sock_fprog filter = {1, &drop};
    int fd;

    uv_tcp_keepalive(tcp, 0, 0);
    ck_assert_int_eq(uv_fileno((uv_handle_t *)tcp, &fd), 0);
    ck_assert_int_eq(
        setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter),
        0);
}

static void
connect_ends(void)
{
    ends[0] = live_connection_dial(&conns, &address, &ops, NULL, 0);
    while (ends[1] == NULL || !ends[0]->connected) {
        turn();
    }
}

static void
expect_end(int side, uint64_t after_ms, const char *why)
{
    uint64_t begin = uv_now(&loop);

    while (ends[side] != NULL) {
        ck_assert_uint_lt(uv_now(&loop) - begin, after_ms + SLACK_MS);
        turn();
    }
    ck_assert_uint_ge(uv_now(&loop) - begin, after_ms * 3 / 4);
    ck_assert_str_eq(reasons[side], why);
}

START_TEST(test_connect_deadline)
{
    silence(&listener);
    ends[0] = live_connection_dial(&conns, &address, &ops, NULL, 0);
    expect_end(0, 1000, "it does not answer");
}
END_TEST

START_TEST(test_unacknowledged_bytes)
{
    connect_ends();
    silence(&ends[1 - _i]->uv.tcp);
    live_connection_send(ends[_i], "x", 1);
    expect_end(_i, 2000, uv_strerror(UV_ETIMEDOUT));
}
END_TEST

START_TEST(test_vanished_client)
{
    connect_ends();
    silence(&ends[0]->uv.tcp);
    expect_end(1, 11000, uv_strerror(UV_ETIMEDOUT));
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("live_silence");
    TCase *cases = tcase_create("live_silence");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_set_timeout(cases, 120);
    tcase_add_checked_fixture(cases, set_up, tear_down);
    tcase_add_test(cases, test_connect_deadline);
    tcase_add_loop_test(cases, test_unacknowledged_bytes, 0, 2);
    tcase_add_test(cases, test_vanished_client);
    suite_add_tcase(suite, cases);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
