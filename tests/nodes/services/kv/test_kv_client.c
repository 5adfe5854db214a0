/* SPDX-License-Identifier: Apache-2.0 */
/* What the client says when a node closes its connection: that is certain as
 * long as the node cannot have read the request. */
#include <check.h>
#include <glib/gstdio.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "nodes/services/kv/tool/kv_client.h"

/* The node answers so many messages of the client, and then takes one more
 * before it closes the connection, or says nothing. */
typedef struct Behaviour {
    unsigned answers;
    bool takes, closes;
    KvOutcome outcome;
    const char *why; /* part of it, or NULL */
    bool session;    /* the client uses one */
    bool opens;      /* the node answers OK and not INVALID */
} Behaviour;

static const Behaviour behaviours[] = {
    /* Turned away unread; then only the greeting was read. */
    {0, false, true, KV_UNAVAILABLE, NULL, false, false},
    {0, true, true, KV_UNAVAILABLE, NULL, false, false},
    {1, true, true, KV_UNKNOWN, "the connection was closed", false, false},
    {1, true, false, KV_UNKNOWN, "no answer in time", false, false},
    {2, false, true, KV_INVALID, NULL, false, false},
    /* The node opens a session, reads the write and closes the connection. So
     * the client sends the write again, and has the answer. */
    {1, true, true, KV_OK, NULL, true, true},
    {0, true, true, KV_UNAVAILABLE, NULL, true, true},
    {1, false, false, KV_INVALID, "knows no sessions", true, false},
};

/* Reads one message and answers INVALID to the first request, which has id 1,
 * or OK with the index 7. Returns false if nothing came. */
static bool
take(int fd, bool answer, bool opens)
{
    static const uint8_t replies[2][8] = {{0, 0, 0, 4, 8, 1, 16, 5},
                                          {0, 0, 0, 4, 8, 1, 48, 7}};
    struct pollfd entry = {.fd = fd, .events = POLLIN};
    uint8_t bytes[256];

    if (poll(&entry, 1, 0) != 1 || read(fd, bytes, sizeof bytes) <= 0) {
        return false;
    }
    return !answer || send(fd, replies[opens], 8, MSG_NOSIGNAL) == 8;
}

/* Serves the connection @fd for one move; returns -1 when it is closed. */
static int
serve(const Behaviour *node, int fd, unsigned *taken)
{
    unsigned most = node->answers + node->takes;

    if (*taken < most && take(fd, *taken < node->answers, node->opens)) {
        ++*taken;
    }
    if (*taken == most && node->closes) {
        close(fd);
        return -1;
    }
    return fd;
}

static gint64 now_us = G_TIME_SPAN_HOUR;

/* Replaces the client's clock, so that only the test lets time pass. */
gint64
g_get_monotonic_time(void)
{
    return now_us;
}

static char *folder;
static struct sockaddr_un address;
static int listener;
static KvClient *client;
static const KvQuestion question = {
    .operation = KV_PUT, .key = "k", .key_size = 1, .value = ""};

static void
set_up(void)
{
    folder = g_dir_make_tmp("seedbed-kv-XXXXXX", NULL);

    g_autofree char *text = g_strdup_printf("unix:%s/node", folder);

    client = kv_client_new(text, 500, NULL);
    listener = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);
    address.sun_family = AF_UNIX;
    g_strlcpy(address.sun_path, text + strlen("unix:"),
              sizeof address.sun_path);
    ck_assert_int_eq(
        bind(listener, (struct sockaddr *)&address, sizeof address), 0);
    ck_assert_int_eq(listen(listener, 8), 0);
}

static void
tear_down(void)
{
    kv_client_free(client);
    close(listener);
    g_unlink(address.sun_path);
    ck_assert_int_eq(g_rmdir(folder), 0);
    g_free(folder);
}

START_TEST(test_closed)
{
    const Behaviour *node = &behaviours[_i];
    KvAnswer answer;
    unsigned taken = 0, connections = 0;
    int fd = -1;

    if (node->session) {
        kv_client_use_session(client);
    }
    kv_client_begin(client, &question);
    while (kv_client_continue(client, &answer) == KV_WAITING) {
        if (fd >= 0) {
            fd = serve(node, fd, &taken);
        } else if ((fd = accept(listener, NULL, NULL)) >= 0) {
            taken = 0;
            connections++;
        }
        now_us += 200;
    }
    ck_assert_str_eq(kv_outcome_text(answer.outcome),
                     kv_outcome_text(node->outcome));
    if (node->why != NULL) {
        ck_assert_ptr_nonnull(strstr(answer.why, node->why));
    }
    /* It tries on only if that is harmless. */
    ck_assert(node->outcome == KV_UNAVAILABLE || node->outcome == KV_OK
                  ? connections > 1
                  : connections == 1);
    if (fd >= 0) {
        close(fd);
    }
}
END_TEST

/* The node refuses the write as NOT_LEADER or as BUSY, again and again. None
 * comes in the last 100 ms, when the client might miss the answer. */
START_TEST(test_refused)
{
    const uint8_t refusal[] = {0, 0, 0, 4, 8, 1, 16, _i == 0 ? 1 : 3};
    KvAnswer answer;
    unsigned taken = 0, writes = 0;
    int fd = -1;

    kv_client_begin(client, &question);

    int64_t late = now_us + 400000;

    while (kv_client_continue(client, &answer) == KV_WAITING) {
        if (fd < 0) {
            fd = accept(listener, NULL, NULL);
            taken = 0;
        }
        if (fd >= 0 && take(fd, taken == 0, false) && ++taken == 2) {
            ck_assert_int_lt(now_us, late);
            ck_assert_int_eq(send(fd, refusal, 8, MSG_NOSIGNAL), 8);
            close(fd);
            fd = -1;
            writes++;
        }
        now_us += 200;
    }
    ck_assert_uint_gt(writes, 1);
    if (fd >= 0) {
        close(fd);
    }
}
END_TEST

/* Each answer takes 1.5 s, which is more than the first patience. The second
 * read needs no second attempt. */
START_TEST(test_slow_node)
{
    g_autofree char *text = g_strdup_printf("unix:%s", address.sun_path);
    unsigned requests[2] = {0};
    gint64 answer_at = G_MAXINT64;
    int fd = -1;

    kv_client_free(client);
    client = kv_client_new(text, 5000, NULL);
    for (uint8_t id = 1; id <= 2; id++) {
        const uint8_t reply[] = {0, 0, 0, 4, 8, id, 48, 7};
        KvAnswer answer;

        kv_client_begin(
            client,
            &(KvQuestion){.operation = KV_GET, .key = "k", .key_size = 1});
        while (kv_client_continue(client, &answer) == KV_WAITING) {
            int next = accept(listener, NULL, NULL);

            if (next >= 0 && fd >= 0) {
                close(fd);
            }
            fd = next >= 0 ? next : fd;
            if (fd >= 0 && take(fd, false, false)) {
                answer_at = now_us + 1500000;
                requests[id - 1]++;
            } else if (now_us >= answer_at) {
                answer_at = G_MAXINT64;
                ck_assert_int_eq(send(fd, reply, 8, MSG_NOSIGNAL), 8);
            }
            now_us += 10000;
        }
        ck_assert_str_eq(kv_outcome_text(answer.outcome), "ok");
    }
    ck_assert_uint_eq(requests[0], 2);
    ck_assert_uint_eq(requests[1], 1);
    close(fd);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("kv_client");
    TCase *cases = tcase_create("kv_client");
    SRunner *runner;
    int failed;

    tcase_add_checked_fixture(cases, set_up, tear_down);
    tcase_add_loop_test(cases, test_closed, 0, G_N_ELEMENTS(behaviours));
    tcase_add_loop_test(cases, test_refused, 0, 2);
    tcase_add_test(cases, test_slow_node);
    suite_add_tcase(suite, cases);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? 0 : 1;
}
