/* SPDX-License-Identifier: Apache-2.0 */
/* Three live nodes with real sockets, files and clocks, asked through the
 * command line of seedbed-kv: they elect a leader, answer, survive the
 * killing of any one, and leave in good order. */
#include <check.h>
#include <glib/gstdio.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#include "live_cluster.h"
#include "nodes/services/kv/tool/kv_client.h"

#define FAST                                                                   \
    "founding_wait = 0 s\n"                                                    \
    "config.election_timeout = 100..200 ms\nconfig.heartbeat = 30 ms\n"
/* With these, a busy machine does not depose the leader. */
#define CALM                                                                   \
    "founding_wait = 0 s\n"                                                    \
    "config.election_timeout = 1..2 s\nconfig.check_quorum = off\n"

/* Run a program with @words behind it; its exit code, stdout in @out. */
static int
run(const LiveCluster *cluster, const char *name, const char *const *words,
    char **out)
{
    g_autoptr(GPtrArray) argv = g_ptr_array_new();
    g_autofree char *program = g_build_filename(cluster->programs, name, NULL);
    int status = 0;

    g_ptr_array_add(argv, program);
    for (; *words != NULL; words++) {
        g_ptr_array_add(argv, (char *)(uintptr_t)*words);
    }
    g_ptr_array_add(argv, NULL);
    ck_assert(g_spawn_sync(NULL, (char **)argv->pdata, NULL,
                           G_SPAWN_STDERR_TO_DEV_NULL, NULL, NULL, out, NULL,
                           &status, NULL));
    ck_assert(WIFEXITED(status));
    return WEXITSTATUS(status);
}

static const struct {
    const char *words; /* behind --connect ADDRESSES, cut at spaces */
    int code;
    const char *out; /* NULL: any; with "..." at the end, how it begins */
} questions[] = {
    {"get colour", 1, ""},
    {"put colour green", 0, ""},
    {"get colour", 0, "green\n"},
    {"cas colour red blue", 1, ""},
    {"cas colour green blue", 0, ""},
    {"get colour", 0, "blue\n"},
    {"--absent cas colour white", 1, ""},
    {"--absent cas taste sweet", 0, ""},
    {"append colour ish", 0, ""},
    {"get colour", 0, "blueish\n"},
    {"delete colour", 0, ""},
    {"get colour", 1, ""},
    {"cas colour blue red", 1, ""},
    {"put", 254, ""},
    {"get a b", 254, ""},
    {"fetch a", 254, ""},
    {"--json --timeout 90000 get nothing", 1, NULL},
    {"put umlaut gr\xc3\xbcn\"\t\x7f", 0, ""},
    {"--json get umlaut", 0,
     "{\"outcome\":\"ok\",\"value\":\"gr\xc3\xbcn\\\"\\t\\u007f\","
     "\"index\":..."},
    {"put bytes a\xff", 0, ""},
    {"--json get bytes", 0,
     "{\"outcome\":\"ok\",\"value\":\"base64:Yf8=\",\"index\":..."},
    {"put bytes base64:", 0, ""},
    {"--json get bytes", 0,
     "{\"outcome\":\"ok\",\"value\":\"base64:YmFzZTY0Og==\",\"index\":..."},
    {"bench --clients 4 --ops 40", 0, NULL},
};

static bool
is_said(const char *out, const char *want)
{
    if (want != NULL && g_str_has_suffix(want, "...")) {
        return strncmp(out, want, strlen(want) - 3) == 0;
    }
    return want == NULL || strcmp(out, want) == 0;
}

static void
ask_everything(LiveCluster *cluster)
{
    for (size_t i = 0; i < G_N_ELEMENTS(questions); i++) {
        g_autofree char *line =
            g_strdup_printf("--connect %s --timeout 120000 %s",
                            cluster->addresses, questions[i].words);
        g_auto(GStrv) words = g_strsplit(line, " ", -1);
        g_autofree char *out = NULL;
        int code = run(cluster, "seedbed-kv", (const char *const *)words, &out);

        if (code != questions[i].code || !is_said(out, questions[i].out)) {
            live_cluster_fail(
                cluster, "'%s': exit %d and '%s', expected %d and '%s'",
                questions[i].words, code, out, questions[i].code,
                questions[i].out == NULL ? "*" : questions[i].out);
        }
    }
}

static void
put(LiveCluster *cluster, const char *key, const char *value, size_t size)
{
    KvClient *client = kv_client_new(cluster->addresses, 120000, NULL);
    KvQuestion question = {.operation = KV_PUT,
                           .key = key,
                           .key_size = strlen(key),
                           .value = value,
                           .value_size = size};
    KvAnswer answer;

    /* A leader that has just lost its majority does not know. This PUT may
     * happen twice. */
    for (unsigned tries = 0; tries < 20; tries++) {
        kv_client_ask(client, &question, &answer);
        if (answer.outcome != KV_UNKNOWN) {
            break;
        }
    }
    if (answer.outcome != KV_OK) {
        live_cluster_fail(cluster, "put %s: %s", key,
                          kv_outcome_text(answer.outcome));
    }
    kv_client_free(client);
}

static void
expect(LiveCluster *cluster, const char *key, const char *value, size_t size)
{
    KvClient *client = kv_client_new(cluster->addresses, 120000, NULL);
    KvQuestion question = {
        .operation = KV_GET, .key = key, .key_size = strlen(key)};
    KvAnswer answer;
    gsize have = 0;
    const void *data;

    kv_client_ask(client, &question, &answer);
    if (answer.outcome != KV_OK) {
        live_cluster_fail(cluster, "get %s: %s", key,
                          kv_outcome_text(answer.outcome));
    }
    data = g_bytes_get_data(answer.value, &have);
    ck_assert_uint_eq(have, size);
    ck_assert_mem_eq(data, value, size);
    kv_client_free(client);
}

/* After each killing and restart the next one is killed: the restarted node
 * is needed for the majority, so it has caught up. */
static void
kill_each(LiveCluster *cluster)
{
    for (unsigned node = 1; node <= cluster->count; node++) {
        g_autofree char *key = g_strdup_printf("without-%u", node);

        live_cluster_kill(cluster, node, SIGKILL);
        put(cluster, key, key, strlen(key));
        live_cluster_start(cluster, node);
    }
    for (unsigned node = 1; node <= cluster->count; node++) {
        g_autofree char *key = g_strdup_printf("without-%u", node);

        expect(cluster, key, key, strlen(key));
    }
}

static void
stop_all(LiveCluster *cluster)
{
    for (unsigned node = 1; node <= cluster->count; node++) {
        int status = live_cluster_kill(cluster, node, SIGTERM);

        if (!WIFEXITED(status) || WEXITSTATUS(status) != 0) {
            live_cluster_fail(cluster, "node %u left with status %x", node,
                              (unsigned)status);
        }
    }
}

static void
whole_life(bool tcp, const char *extra)
{
    LiveCluster cluster;

    live_cluster_init(&cluster, 3, tcp, extra);
    live_cluster_start_all(&cluster);
    live_cluster_leader(&cluster);
    ask_everything(&cluster);
    kill_each(&cluster);
    stop_all(&cluster);
    /* Everything is on disk. */
    live_cluster_start_all(&cluster);
    expect(&cluster, "without-2", "without-2", 9);
    stop_all(&cluster);
    live_cluster_clear(&cluster, false);
}

START_TEST(test_unix)
{
    whole_life(false, CALM);
}
END_TEST

START_TEST(test_tcp)
{
    whole_life(true, CALM "io_threads = 2\n");
}
END_TEST

/* A node that was away while the log was compacted gets a snapshot, in
 * chunks on a stream; large values cross everything. */
START_TEST(test_snapshot)
{
    LiveCluster cluster;
    unsigned leader, away;
    g_autofree char *large = g_malloc(1u << 20);

    for (size_t i = 0; i < 1u << 20; i++) {
        large[i] = (char)(i * 31 >> 3);
    }
    live_cluster_init(&cluster, 3, false,
                      FAST "config.snapshot_threshold = 20\n"
                           "config.snapshot_trailing = 5\n"
                           "config.segment_size = 256 KiB\n");
    live_cluster_start_all(&cluster);
    leader = live_cluster_leader(&cluster);
    away = leader % 3 + 1;
    live_cluster_kill(&cluster, away, SIGKILL);
    put(&cluster, "large", large, 1u << 20);
    for (unsigned i = 0; i < 100; i++) {
        g_autofree char *key = g_strdup_printf("key-%u", i % 40);

        put(&cluster, key, large + i, 1000);
    }
    live_cluster_start(&cluster, away);
    /* With the third one gone, `away` is needed, and whole. */
    live_cluster_kill(&cluster, 6 - leader - away, SIGKILL);
    put(&cluster, "last", "word", 4);
    expect(&cluster, "large", large, 1u << 20);
    expect(&cluster, "key-39", large + 79, 1000);
    live_cluster_start(&cluster, 6 - leader - away);
    stop_all(&cluster);
    live_cluster_clear(&cluster, false);
}
END_TEST

/* Values that are larger than the send buffer arrive, several at a time. */
START_TEST(test_small_buffer)
{
    LiveCluster cluster;
    g_autofree char *large = g_malloc0(1u << 20);
    const char *words[] = {"--connect", NULL,           "--timeout", "60000",
                           "bench",     "--clients",    "8",         "--ops",
                           "24",        "--value-size", "1000000",   NULL};

    /* A busy machine must not depose the leader, nor time out. */
    live_cluster_init(&cluster, 3, false,
                      "send_buffer = 64 KiB\n"
                      "config.election_timeout = 2..4 s\n");
    live_cluster_start_all(&cluster);
    live_cluster_leader(&cluster);
    put(&cluster, "large", large, 1u << 20);
    expect(&cluster, "large", large, 1u << 20);
    words[1] = cluster.addresses;
    ck_assert_int_eq(run(&cluster, "seedbed-kv", words, NULL), 0);
    for (unsigned node = 1; node <= 3; node++) {
        g_autofree char *path = live_cluster_path(&cluster, node, "log");
        g_autofree char *log = NULL;

        ck_assert(g_file_get_contents(path, &log, NULL, NULL));
        ck_assert_ptr_null(strstr(log, "reset a stream"));
    }
    stop_all(&cluster);
    live_cluster_clear(&cluster, false);
}
END_TEST

/* Starts a node, which must halt by itself within a minute. The log gives one
 * reason, even if both peers notice it at the same time. */
static void
expect_halt(LiveCluster *cluster, unsigned node)
{
    g_autofree char *path = live_cluster_path(cluster, node, "log");
    g_autofree char *text = NULL;
    pid_t ended = 0;
    int status = 0;

    g_unlink(path);
    /* It may halt before a client can connect, so only its log can tell. */
    live_cluster_spawn(cluster, node);
    for (bool began = false; !began; g_usleep(1000)) {
        began = g_file_get_contents(path, &text, NULL, NULL) &&
                (strstr(text, "listening for clients") != NULL ||
                 strstr(text, " halt: ") != NULL);
        g_clear_pointer(&text, g_free);
    }
    kill(cluster->pids[node], SIGSTOP);
    g_usleep(1500000); /* by now, both peers have dialled */
    kill(cluster->pids[node], SIGCONT);
    for (unsigned i = 0; i < 60000 && ended == 0; i++) {
        g_usleep(1000);
        ended = waitpid(cluster->pids[node], &status, WNOHANG);
    }
    ck_assert_int_eq(ended, cluster->pids[node]);
    cluster->pids[node] = 0;
    ck_assert(WIFEXITED(status));
    ck_assert_int_eq(WEXITSTATUS(status), 1);
    ck_assert(g_file_get_contents(path, &text, NULL, NULL));
    ck_assert_ptr_nonnull(strstr(text, " halt: "));
    ck_assert_msg(strstr(text, " halt: ") == g_strrstr(text, " halt: "), "%s",
                  text);
}

/* Node 3 lags, and node 1 loses its folder: together they are a majority
 * without the write. */
START_TEST(test_lost_folder)
{
    LiveCluster cluster;

    live_cluster_init(&cluster, 3, false, FAST);
    live_cluster_start_all(&cluster);
    live_cluster_leader(&cluster);
    /* Nodes 1 and 3 have to talk, so node 3 knows the folder of node 1. */
    live_cluster_kill(&cluster, 2, SIGKILL);
    put(&cluster, "before", "all", 3);
    live_cluster_start(&cluster, 2);
    live_cluster_kill(&cluster, 3, SIGKILL);
    put(&cluster, "kept", "word", 4);
    live_cluster_kill(&cluster, 1, SIGKILL);
    live_cluster_kill(&cluster, 2, SIGKILL);

    g_autofree char *data = live_cluster_path(&cluster, 1, "data");
    g_autofree char *away = g_strconcat(data, ".away", NULL);

    ck_assert_int_eq(rename(data, away), 0);
    live_cluster_start(&cluster, 3);
    expect_halt(&cluster, 1);
    live_cluster_start(&cluster, 2);
    expect(&cluster, "kept", "word", 4);

    /* With its folder, it takes part again. */
    put(&cluster, "later", "word", 4);

    g_autofree char *halted = g_strconcat(data, ".halted", NULL);

    ck_assert_int_eq(rename(data, halted), 0);
    ck_assert_int_eq(rename(away, data), 0);
    live_cluster_start(&cluster, 1);
    live_cluster_kill(&cluster, 2, SIGTERM);
    expect(&cluster, "later", "word", 4);
    live_cluster_start(&cluster, 2);
    stop_all(&cluster);
    live_cluster_clear(&cluster, false);
}
END_TEST

/* Waits until the file @name of a node has @text. */
static void
await_text(LiveCluster *cluster, unsigned node, const char *kind,
           const char *name, const char *text)
{
    g_autofree char *base = live_cluster_path(cluster, node, kind);
    g_autofree char *path = g_build_filename(base, name, NULL);

    for (unsigned tries = 0; tries < 120000; tries++) {
        g_autofree char *content = NULL;

        if (g_file_get_contents(path, &content, NULL, NULL) &&
            strstr(content, text) != NULL) {
            return;
        }
        g_usleep(1000);
    }
    live_cluster_fail(cluster, "%s does not say '%s'", path, text);
}

/* The log names a new leader, and says once that there is none. */
START_TEST(test_leaders)
{
    LiveCluster cluster;
    g_autofree char *log = NULL, *text = NULL, *ready = NULL;
    unsigned leader, third;

    live_cluster_init(&cluster, 3, false, FAST);
    live_cluster_start_all(&cluster);
    leader = live_cluster_leader(&cluster);
    third = leader == 3 ? 1 : leader + 1;
    await_text(&cluster, leader, "log", NULL, "ready: this node leads in term");
    ready = g_strdup_printf("ready: node %u leads in term", leader);
    await_text(&cluster, third, "log", NULL, ready);
    for (unsigned node = 1; node <= 3; node++) {
        if (node != third) {
            live_cluster_kill(&cluster, node, SIGKILL);
        }
    }
    await_text(&cluster, third, "log", NULL, "not ready: no leader for 1 s");
    g_usleep(1500000); /* many elections */
    log = live_cluster_path(&cluster, third, "log");
    ck_assert(g_file_get_contents(log, &text, NULL, NULL));
    ck_assert_ptr_eq(strstr(text, "not ready"), g_strrstr(text, "not ready"));
    live_cluster_clear(&cluster, false);
}
END_TEST

/* Node 1 of one cluster gets addresses of another one. That cluster goes on,
 * also after restarts. */
START_TEST(test_foreign_node)
{
    LiveCluster own, other;
    g_autofree char *conf = NULL, *text = NULL;
    g_autoptr(GString) wrong = NULL;

    live_cluster_init(&own, 3, false, FAST);
    live_cluster_init(&other, 3, false, FAST);
    live_cluster_start_all(&own);
    live_cluster_start_all(&other);
    for (unsigned node = 2; node <= 3; node++) {
        await_text(&own, node, "data", "CLUSTER", "cluster ");
    }
    await_text(&other, 1, "data", "CLUSTER", "cluster ");
    live_cluster_kill(&other, 1, SIGTERM);
    conf = live_cluster_path(&other, 1, "conf");
    ck_assert(g_file_get_contents(conf, &text, NULL, NULL));
    wrong = g_string_new(text);
    for (unsigned node = 2; node <= 3; node++) {
        g_autofree char *from = live_cluster_path(&other, node, "peer");
        g_autofree char *to = live_cluster_path(&own, node, "peer");

        ck_assert_uint_eq(g_string_replace(wrong, from, to, 0), 1);
    }
    ck_assert(g_file_set_contents(conf, wrong->str, -1, NULL));
    live_cluster_start(&other, 1);
    for (unsigned node = 2; node <= 3; node++) {
        await_text(&own, node, "log", NULL,
                   "folder belongs to another cluster");
        live_cluster_kill(&own, node, SIGTERM);
        live_cluster_start(&own, node);
    }
    put(&own, "still", "there", 5);
    stop_all(&own);
    stop_all(&other);
    live_cluster_clear(&own, false);
    live_cluster_clear(&other, false);
}
END_TEST

static void
copy(const char *from, const char *to)
{
    const char *words[] = {"cp", "-a", from, to, NULL};
    int status = 1;

    ck_assert(g_spawn_sync(NULL, (char **)(uintptr_t)words, NULL,
                           G_SPAWN_SEARCH_PATH, NULL, NULL, NULL, NULL, &status,
                           NULL));
    ck_assert_int_eq(status, 0);
}

/* Node 3 gets back the folder that it had before its latest start. With the
 * newest folder it works again. */
START_TEST(test_older_copy)
{
    LiveCluster cluster;

    live_cluster_init(&cluster, 3, false, FAST);
    live_cluster_start_all(&cluster);
    live_cluster_leader(&cluster);
    live_cluster_kill(&cluster, 3, SIGTERM);

    g_autofree char *data = live_cluster_path(&cluster, 3, "data");
    g_autofree char *old = g_strconcat(data, ".old", NULL);
    g_autofree char *newest = g_strconcat(data, ".newest", NULL);

    copy(data, old);
    live_cluster_start(&cluster, 3);
    /* Each of the others has to talk to node 3, so it knows this start. */
    for (unsigned away = 1; away <= 2; away++) {
        live_cluster_kill(&cluster, away, SIGKILL);
        put(&cluster, "kept", "word", 4);
        live_cluster_start(&cluster, away);
    }
    live_cluster_kill(&cluster, 3, SIGTERM);
    ck_assert_int_eq(rename(data, newest), 0);
    ck_assert_int_eq(rename(old, data), 0);
    expect_halt(&cluster, 3);
    expect_halt(&cluster, 3);

    ck_assert_int_eq(rename(data, old), 0);
    ck_assert_int_eq(rename(newest, data), 0);
    live_cluster_start(&cluster, 3);
    live_cluster_kill(&cluster, 1, SIGTERM);
    expect(&cluster, "kept", "word", 4);
    live_cluster_start(&cluster, 1);
    stop_all(&cluster);
    live_cluster_clear(&cluster, false);
}
END_TEST

START_TEST(test_refusals)
{
    LiveCluster cluster;
    g_autofree char *config = NULL, *data = NULL;
    const char *words[] = {"--config", NULL, NULL};

    live_cluster_init(&cluster, 1, false, FAST);
    live_cluster_start_all(&cluster);
    ck_assert_uint_eq(live_cluster_leader(&cluster), 1);
    config = live_cluster_path(&cluster, 1, "conf");
    words[1] = config;
    /* The directory is in use. */
    ck_assert_int_eq(run(&cluster, "seedbed-node", words, NULL), 255);
    put(&cluster, "still", "there", 5);
    stop_all(&cluster);
    words[1] = "/no/such/file";
    ck_assert_int_eq(run(&cluster, "seedbed-node", words, NULL), 254);
    live_cluster_clear(&cluster, false);

    live_cluster_init(&cluster, 1, false, "config.no_such_key = 1\n");
    g_free(config);
    config = live_cluster_path(&cluster, 1, "conf");
    words[1] = config;
    ck_assert_int_eq(run(&cluster, "seedbed-node", words, NULL), 254);
    live_cluster_clear(&cluster, false);

    /* A node that cannot listen has not started: its folder stays new. */
    live_cluster_init(&cluster, 1, false,
                      "listen.clients = unix:/no/such/folder/socket\n");
    g_free(config);
    config = live_cluster_path(&cluster, 1, "conf");
    words[1] = config;
    ck_assert_int_eq(run(&cluster, "seedbed-node", words, NULL), 255);
    data = live_cluster_path(&cluster, 1, "data");
    ck_assert(!g_file_test(data, G_FILE_TEST_EXISTS));
    live_cluster_clear(&cluster, false);

    /* Nobody there: certainly not done, and said within the time. */
    const char *put_words[] = {"--connect", "unix:/no/such/socket",
                               "--timeout", "200",
                               "put",       "a",
                               "b",         NULL};

    live_cluster_init(&cluster, 1, false, FAST);
    ck_assert_int_eq(run(&cluster, "seedbed-kv", put_words, NULL), 3);
    live_cluster_clear(&cluster, false);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("live_cluster");
    TCase *cases = tcase_create("live_cluster");

    tcase_add_test(cases, test_unix);
    tcase_add_test(cases, test_tcp);
    tcase_add_test(cases, test_snapshot);
    tcase_add_test(cases, test_small_buffer);
    tcase_add_test(cases, test_lost_folder);
    tcase_add_test(cases, test_leaders);
    tcase_add_test(cases, test_foreign_node);
    tcase_add_test(cases, test_older_copy);
    tcase_add_test(cases, test_refusals);
    if (getenv("CK_DEFAULT_TIMEOUT") == NULL) {
        tcase_set_timeout(cases, 120); /* run by hand */
    }
    suite_add_tcase(suite, cases);

    SRunner *runner = srunner_create(suite);

    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
