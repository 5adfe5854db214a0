/* SPDX-License-Identifier: Apache-2.0 */
/* TLS clients of a real seedbed-node. */
#include <check.h>
#include <openssl/ssl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "tests/nodes/live/mirror_node.h"

#define TLS    "tls:127.0.0.1:0"
#define LISTEN "listen.clients = " TLS "\nlisten.clients = unix:client\n"
#define FILES(certificate, key)                                                \
    "tls.certificate = " certificate ".pem\ntls.key = " key ".key\n"
#define NODE FILES("node", "node")
#define CA   "tls.ca = ca.pem\n"

static char sent[MIRROR_FLOOD], got[MIRROR_FLOOD];
static GPtrArray *clients;

static void
set_up(void)
{
    const char *source = g_getenv("srcdir");
    g_autofree char *top =
        g_canonicalize_filename(source != NULL ? source : "..", NULL);
    g_autofree char *script =
        g_strconcat(top, "/tests/nodes/live/certificates.sh", NULL);
    int status;

    mirror_node_set_up();
    ck_assert(g_spawn_sync(NULL, (char *[]){script, NULL}, NULL, 0, NULL, NULL,
                           NULL, NULL, &status, NULL));
    ck_assert_int_eq(status, 0);
    clients = g_ptr_array_new_with_free_func((GDestroyNotify)SSL_free);
}

static void
tear_down(void)
{
    g_ptr_array_unref(clients);
    mirror_node_tear_down();
}

/* Connects with the certificate @name, or with none if that is NULL. */
static SSL *
dial(const char *name)
{
    SSL_CTX *context = SSL_CTX_new(TLS_client_method());
    SSL *ssl = SSL_new(context);

    if (name != NULL) {
        g_autofree char *certificate = g_strconcat(name, ".pem", NULL);
        g_autofree char *key = g_strconcat(name, ".key", NULL);

        ck_assert(SSL_use_certificate_chain_file(ssl, certificate));
        ck_assert(SSL_use_PrivateKey_file(ssl, key, SSL_FILETYPE_PEM));
    }
    SSL_CTX_free(context);
    SSL_set_fd(ssl, mirror_node_dial(TLS));
    ck_assert_int_eq(SSL_connect(ssl), 1);
    g_ptr_array_add(clients, ssl);
    return ssl;
}

static bool
echoes(SSL *ssl)
{
    return SSL_write(ssl, "e", 1) == 1 && SSL_read(ssl, got, 1) == 1 &&
           got[0] == 'e';
}

/* Expects @size bytes, and then an end in order. */
static void
read_all(SSL *ssl, size_t size)
{
    for (size_t done = 0, count; done < size; done += count) {
        ck_assert(SSL_read_ex(ssl, got + done, size - done, &count));
    }
    ck_assert_int_eq(SSL_get_error(ssl, SSL_read(ssl, &(char){0}, 1)),
                     SSL_ERROR_ZERO_RETURN);
}

START_TEST(test_echo)
{
    SSL *ssl;

    mirror_node_start(_i == 0 ? LISTEN NODE
                              : NODE "config.traits = yes\nlisten.http = " TLS);
    ssl = dial(NULL);
    ck_assert(echoes(ssl));
    for (size_t i = 0; i < sizeof sent; i++) {
        sent[i] = (char)(i % 251);
    }
    ck_assert_int_eq(SSL_write(ssl, sent, sizeof sent), sizeof sent);
    SSL_shutdown(ssl);
    read_all(ssl, sizeof got);
    ck_assert(memcmp(sent, got, sizeof got) == 0);
    mirror_node_logs("mirror: down");
    close(SSL_get_fd(dial(NULL)));
    mirror_node_logs("mirror: reset");
}
END_TEST

START_TEST(test_last_bytes)
{
    SSL *ssl;

    mirror_node_start(LISTEN NODE);
    ssl = dial(NULL);
    SSL_write(ssl, _i == 0 ? "c" : "h", 1);
    g_usleep(100000);
    read_all(ssl, MIRROR_FLOOD);
    ck_assert(_i == 0 || mirror_node_wait() == 1);
}
END_TEST

/* The end comes in the same read as the byte that pauses. */
START_TEST(test_pause)
{
    pid_t node = mirror_node_start(LISTEN NODE);
    SSL *ssl = dial(NULL);

    kill(node, SIGSTOP);
    SSL_write(ssl, "p", 1);
    SSL_shutdown(ssl);
    g_usleep(100000);
    kill(node, SIGCONT);
    ck_assert_int_eq(SSL_read(ssl, got, 1), 1);
    ck_assert(!mirror_node_has_logged("mirror: down"));
    mirror_node_ask("unix:client", 'r');
    mirror_node_logs("mirror: down");
}
END_TEST

START_TEST(test_refusals)
{
    static const char *const rows[][3] = {
        {LISTEN NODE CA, NULL, "failed: it showed no certificate"},
        {LISTEN NODE CA, "foreign", "refused: unable to get local issuer"},
        {NODE CA "listen.peers = " TLS, "client", "certificate purpose"},
    };

    mirror_node_start(rows[_i][0]);
    ck_assert(!echoes(dial(rows[_i][1])));
    mirror_node_logs(rows[_i][2]);
    ck_assert(!mirror_node_has_logged("mirror: up"));
}
END_TEST

START_TEST(test_no_handshake)
{
    SSL *early;
    int silent = -1;

    ck_assert_int_eq(setrlimit(RLIMIT_NOFILE, &(struct rlimit){160, 160}), 0);
    mirror_node_start(LISTEN NODE);
    early = dial(NULL);
    ck_assert_int_eq(write(mirror_node_dial(TLS), "plain text", 10), 10);
    mirror_node_logs("failed: it does not speak TLS");
    for (unsigned i = 0; i < 30; i++) {
        silent = mirror_node_dial(TLS);
    }
    mirror_node_logs("closed the oldest of 10 unfinished");
    ck_assert(echoes(dial(NULL)));
    ck_assert_int_eq(read(silent, got, 1), 0);
    mirror_node_logs("failed: the handshake took more than 5 s");
    ck_assert(echoes(early));
}
END_TEST

static void
node_shows(const char *subject)
{
    SSL *ssl = dial("client");

    ck_assert(echoes(ssl));
    X509_NAME_oneline(X509_get_subject_name(SSL_get0_peer_certificate(ssl)),
                      got, 100);
    ck_assert_str_eq(got, subject);
}

START_TEST(test_reload)
{
    static const char *const bad[][2] = {
        {FILES("renewed", "node"), "conf:2: tls.key: cannot use node.key"},
        {FILES("node", "locked"), "cannot use locked.key"},
        {FILES("expired", "node"), "whose dates include the present"},
        {FILES("none", "node"), "cannot read none.pem: No such file"},
        {NODE "tls.ca = client.pem", "conf:3: tls.ca: cannot use client.pem"},
        {NODE "tls.ca = conf", "conf:3: tls.ca: cannot use conf"},
        {"", "kept all settings: conf: tls.certificate: missing"},
    };
    SSL *early;

    mirror_node_start(LISTEN NODE CA);
    early = dial("client");
    for (size_t i = 0; i < G_N_ELEMENTS(bad); i++) {
        mirror_node_reload(bad[i][0], bad[i][1]);
        node_shows("/CN=node");
    }
    ck_assert_int_eq(rename("renewed.pem", "node.pem"), 0);
    ck_assert_int_eq(rename("renewed.key", "node.key"), 0);
    mirror_node_reload(LISTEN NODE CA, "uses the certificate /CN=renewed");
    node_shows("/CN=renewed");
    ck_assert(echoes(early));
    early = dial("client");
    mirror_node_reload(LISTEN NODE "tls.ca = other-ca.pem",
                       "1 setting changed");
    ck_assert(!echoes(dial("client")));
    ck_assert(echoes(early));
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("live_tls");
    TCase *cases = tcase_create("live_tls");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_set_timeout(cases, 120);
    tcase_add_checked_fixture(cases, set_up, tear_down);
    tcase_add_loop_test(cases, test_echo, 0, 2);
    tcase_add_loop_test(cases, test_last_bytes, 0, 2);
    tcase_add_test(cases, test_pause);
    tcase_add_loop_test(cases, test_refusals, 0, 3);
    tcase_add_test(cases, test_no_handshake);
    tcase_add_test(cases, test_reload);
    suite_add_tcase(suite, cases);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
