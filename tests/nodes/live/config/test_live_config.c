/* SPDX-License-Identifier: Apache-2.0 */
/* The live host's configuration file: what it becomes, and that every mistake
 * is one line with file, line and key. */
#include "nodes/live/config/live_config.h"

#include <check.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define ODD_SPACE                                                              \
    "f:1: found a no-break or other special space, expected a plain space"
#define GOOD                                                                   \
    "self = 2\nprogram = echo\ndata = /d\n"                                    \
    "peer.1 = tcp:127.0.0.1:7001\npeer.2 = unix:/p\n"

static const struct {
    const char *name;
    const char *text;
    const char *want; /* of the error */
} mistakes[] = {
    {"quotes", "data = \"my data\"",
     "f:1: data: found \"my data\", expected a path without quotes, ~ or "
     "variables"},
    {"home", "data = ~/d",
     "f:1: data: found ~/d, expected a path without quotes, ~ or variables"},
    {"space after a key", "config.heartbeat\u00a0= 1 s", ODD_SPACE},
    {"space before a value", "data =\u202f/d", ODD_SPACE},
    {"space alone", "\u3000", ODD_SPACE},
    {"founders", "config.founders = 5\n" GOOD,
     "f:1: config.founders: found 5, expected at most 2, the number of peer "
     "lines"},
    {"empty", "", "f:1: self: missing, expected 'self = ...'"},
    {"no program", "self = 1\npeer.1 = unix:/p",
     "f:2: program: missing, expected 'program = ...'"},
    {"no own address", "self = 2\nprogram = e\ndata = d\npeer.1 = unix:/p",
     "f:4: peer.2: missing, expected this node's own address"},
    {"a gap", GOOD "peer.4 = unix:/q",
     "f:6: peer.4: found it without peer.3, expected peer.1 to peer.N without "
     "a gap"},
    {"same address", GOOD "peer.3 = unix:/q\npeer.4 = tcp:127.0.0.1:07001\n#",
     "f:7: peer.4: found the address of peer.1, expected another"},
    {"same path",
     "peer.1 = unix:/p\npeer.2 = unix:/p\nself = 1\nprogram = e\n"
     "data = d",
     "f:2: peer.2: found the address of peer.1, expected another"},
    {"no equals sign", "\n\nself 1",
     "f:3: found 'self 1', expected "
     "'key = value'"},
    {"no value", "self =  \n", "f:1: self: found nothing, expected a value"},
    {"twice", "self = 1\nself = 2",
     "f:2: self: found the key twice, expected it once"},
    {"no such key", "sefl = 1", NULL},
    {"not a number", "self = one",
     "f:1: self: found 'one', expected a number 1..4095"},
    {"too large", "self = 4096",
     "f:1: self: found '4096', expected a number 1..4095"},
    {"host name", "listen.clients = tcp:localhost:1",
     "f:1: listen.clients: found 'tcp:localhost:1', expected tcp:HOST:PORT "
     "(numeric host) or unix:PATH (at most 107 bytes)"},
    {"port", "peer.1 = tcp:1.2.3.4:70000", NULL},
    {"no path", "peer.1 = unix:", NULL},
    {"brackets", "peer.1 = tcp:::1:5", NULL},
    {"peer zero", "peer.0 = unix:/p",
     "f:1: peer.0: found no such peer, expected peer.1 to peer.4095"},
    {"small buffer", "send_buffer = 10 KiB", NULL},
    {"large buffer", "send_buffer = 18014398509481984 KiB", NULL},
    {"decimal mode", "socket_mode = 432",
     "f:1: socket_mode: found '432', expected an octal mode with a leading 0, "
     "such as 0660"},
    {"mode", "socket_mode = 0680",
     "f:1: socket_mode: found '0680', expected an octal mode such as 0660"},
    {"group", "socket_group = 1,2",
     "f:1: socket_group: found '1,2', expected an existing group or a number"},
    {"users", "allow_users = root, no one",
     "f:1: allow_users: found 'no one', expected an existing user or a number"},
    {"empty list", "allow_groups = ,", NULL},
    {"no certificate", GOOD "listen.clients = tls:[::1]:1",
     "f: tls.certificate: missing, expected a PEM file for tls:[::1]:1"},
    {"no CA", GOOD "peer.3 = tls:[::1]:1",
     "f: tls.ca: missing, expected a PEM file for tls:[::1]:1"},
    {"poll", "busy_poll = 2 s", NULL},
    {"threads", "io_threads = 3",
     "f:1: io_threads: found '3', expected a number 1..2"},
    {"yes", "log_probes = maybe",
     "f:1: log_probes: found 'maybe', expected yes or no"},
    {"nameless", "config. = 1",
     "f:1: config.: found no name after the dot, expected config.KEY"},
};

START_TEST(test_mistake)
{
    GError *error = NULL;
    LiveConfig *config = live_config_parse("f", mistakes[_i].text, &error);

    ck_assert_msg(config == NULL, "%s: accepted", mistakes[_i].name);
    ck_assert_ptr_null(strchr(error->message, '\n'));
    ck_assert(g_str_has_prefix(error->message, "f:"));
    if (mistakes[_i].want != NULL) {
        ck_assert_str_eq(error->message, mistakes[_i].want);
    }
    g_error_free(error);
}
END_TEST

START_TEST(test_defaults)
{
    LiveConfig *config = live_config_parse("f", GOOD, NULL);

    ck_assert_ptr_nonnull(config);
    ck_assert_uint_eq(config->self, 2);
    ck_assert_uint_eq(config->node_count, 2);
    ck_assert_str_eq(config->program, "echo");
    ck_assert_str_eq(config->data, "/d");
    ck_assert_uint_eq(config->listen_peer_count, 1);
    ck_assert_str_eq(config->listen_peers[0].text, "unix:/p");
    ck_assert_int_eq(config->listen_peers[0].socket.ss_family, AF_UNIX);
    ck_assert_int_eq(config->peers[1].socket.ss_family, AF_INET);
    ck_assert_uint_eq(config->listen_client_count, 0);
    ck_assert_uint_eq(config->io_threads, 1);
    ck_assert_uint_eq(config->founding_wait, 1500 * SIM_MS);
    ck_assert_uint_eq(config->busy_poll, SIM_NEVER);
    ck_assert_uint_eq(config->send_buffer, 8u << 20);
    ck_assert_str_eq(config->program_config->str, "");
    live_config_free(config);
}
END_TEST

START_TEST(test_everything)
{
    LiveConfig *config = live_config_parse(
        "f",
        "# a comment\n" GOOD "\n  listen.peers =   tcp:[::1]:0  \n"
        "listen.clients = unix:/c  # local\nlisten.clients = tcp:0.0.0.0:80\r\n"
        "config.election_timeout = 150..300 ms\nconfig.a=b=c\n"
        "config.b = x#y\t# not part of it\nio_threads = 2 #\nsend_buffer = 64 "
        "KiB\ndatagram_buffer = 2MiB\n"
        "stop_timeout = 9\nlog_probes = yes\n",
        NULL);

    ck_assert_ptr_nonnull(config);
    ck_assert_uint_eq(config->listen_peer_count, 1);
    ck_assert_int_eq(config->listen_peers[0].socket.ss_family, AF_INET6);
    ck_assert_uint_eq(config->listen_client_count, 2);
    ck_assert_str_eq(config->program_config->str,
                     "election_timeout=150..300 ms\na=b=c\nb=x#y\n");
    ck_assert_uint_eq(config->io_threads, 2);
    ck_assert_uint_eq(config->send_buffer, 65536);
    ck_assert_uint_eq(config->datagram_buffer, 2u << 20);
    ck_assert_uint_eq(config->stop_timeout, 9);
    ck_assert(config->log_probes);
    live_config_free(config);
}
END_TEST

START_TEST(test_any_port)
{
    LiveConfig *config = live_config_parse(
        "f", GOOD "peer.3 = tcp:[::1]:0\npeer.4 = tcp:[::1]:0\n", NULL);

    ck_assert_ptr_nonnull(config);
    live_config_free(config);
}
END_TEST

START_TEST(test_byte_order_mark)
{
    LiveConfig *config = live_config_parse("f", "\xef\xbb\xbf" GOOD, NULL);

    ck_assert_ptr_nonnull(config);
    live_config_free(config);
}
END_TEST

START_TEST(test_file)
{
    GError *error = NULL;

    ck_assert_ptr_null(live_config_load("/no/such/file", &error));
    ck_assert(g_str_has_prefix(error->message, "/no/such/file: "));
    g_clear_error(&error);
    ck_assert(
        g_file_set_contents("test_live_config.tmp", "s\0e\0l\0f\0", 8, NULL));
    ck_assert_ptr_null(live_config_load("test_live_config.tmp", &error));
    ck_assert_str_eq(error->message,
                     "test_live_config.tmp: found UTF-16, expected UTF-8; save "
                     "it as UTF-8");
    g_error_free(error);
    ck_assert_int_eq(unlink("test_live_config.tmp"), 0);
}
END_TEST

/* A listener, the peer line of its node, and the address for clients. */
static const char *const for_others[][3] = {
    {"tls:0.0.0.0:8", "tcp:10.0.0.1:7", "tls:10.0.0.1:8"},
    {"tcp:0.0.0.0:8", "tls:10.0.0.1:7", "tcp:10.0.0.1:8"},
    {"tcp:10.0.0.2:8", "tcp:10.0.0.1:7", "tcp:10.0.0.2:8"},
    {"tcp:0.0.0.0:8", "tcp:10.0.0.1:7", "tcp:10.0.0.1:8"},
    {"tcp:[::]:8", "tcp:[fd00::1]:7", "tcp:[fd00::1]:8"},
    {"unix:/client", "tcp:127.0.0.1:7", "unix:/client"},
    {"unix:/client", "tcp:10.0.0.1:7", ""},
    {"tcp:127.0.0.1:8", "tcp:10.0.0.1:7", ""},
    {"tcp:[::1]:8", "tcp:10.0.0.1:7", ""},
    {"tcp:0.0.0.0:8", "unix:/peer", ""},
    {"tcp:10.0.0.1:0", "tcp:10.0.0.1:7", ""},
};

START_TEST(test_address_for_others)
{
    LiveAddress listener, node, out;

    ck_assert(live_address_parse(&listener, for_others[_i][0], NULL));
    ck_assert(live_address_parse(&node, for_others[_i][1], NULL));
    ck_assert_str_eq(live_address_for_others(&out, &listener, &node) ? out.text
                                                                     : "",
                     for_others[_i][2]);
}
END_TEST

START_TEST(test_refusal_of_a_key_with_a_space)
{
    LiveConfig *config = live_config_parse("f", "config.a b = 1\n" GOOD, NULL);
    g_autofree char *known = live_config_refusal(config, "a b: wrong");
    g_autofree char *other = live_config_refusal(config, "no room: wrong");

    ck_assert_str_eq(known, "f:1: config.a b: wrong");
    ck_assert(g_str_has_suffix(other, ": program: no room: wrong"));
    live_config_free(config);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("live_config");
    TCase *cases = tcase_create("live_config");

    tcase_add_loop_test(cases, test_mistake, 0, (int)G_N_ELEMENTS(mistakes));
    tcase_add_test(cases, test_defaults);
    tcase_add_test(cases, test_refusal_of_a_key_with_a_space);
    tcase_add_test(cases, test_everything);
    tcase_add_test(cases, test_any_port);
    tcase_add_test(cases, test_byte_order_mark);
    tcase_add_test(cases, test_file);
    tcase_add_loop_test(cases, test_address_for_others, 0,
                        G_N_ELEMENTS(for_others));
    suite_add_tcase(suite, cases);

    SRunner *runner = srunner_create(suite);

    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
