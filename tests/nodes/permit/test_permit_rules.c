/* SPDX-License-Identifier: Apache-2.0 */
/* The syntax and the scopes of rules, and the warnings about open addresses.
 * Nothing listens here. */
#include <glib.h>

#include "nodes/live/network/live_permits.h"

static const LiveCaller alice = {.certificate = "Alice A"};

static GPtrArray *
rules_of(const char *lines)
{
    g_auto(GStrv) list = g_strsplit(lines, ";", -1);
    GPtrArray *rules = NULL;

    for (char **line = list; *line != NULL; line++) {
        g_assert_true(live_rules_add(&rules, *line, NULL));
    }
    return rules;
}

static void
test_mistakes(void)
{
    static const char *const wrong[] = {"anyone",
                                        "alice read",
                                        "anyone read, write",
                                        "anyone reads",
                                        "user: read",
                                        "certificate: read",
                                        "user:no-such-user read",
                                        "anyone read a b",
                                        "anyone read ''",
                                        "anyone read 'a"};
    GPtrArray *rules = NULL;

    for (size_t i = 0; i < G_N_ELEMENTS(wrong); i++) {
        g_autoptr(GError) error = NULL;

        g_assert_false(live_rules_add(&rules, wrong[i], &error));
        g_assert_true(rules == NULL && strstr(error->message, ", expected "));
    }
}

static void
test_scopes(void)
{
    static const struct {
        PermitScope kind;
        const char *scope, *allowed, *refused;
    } cases[] = {
        {PERMIT_KEY, "app/", "app/ app/x", "app ap other/app/"},
        {PERMIT_TOPIC, "a.>", "a.b a.b.c a.* a.> a.*.c/g a.b/",
         "a > *.b ab.c dead.a.b.g"},
        {PERMIT_TOPIC, "a.*", "a.b a.*/g", "a.> a.b.c a *.*"},
        {PERMIT_TOPIC, "a.b", "a.b a.b/g", "a.* a.bc a.b.c a"},
        {PERMIT_TOPIC, ">", "a > *.b", "dead.a.g dead.>"},
        {PERMIT_TOPIC, "dead.a.>", "dead.a.g dead.a.>", "dead.> a.b"},
        {PERMIT_TOPIC, "a.>/g", "a.b/g a.>/", "a.b/h a.b/gg a.b b/g"},
        {PERMIT_TOPIC, "a.>/", "a.b/", "a.b/default"},
    };

    for (size_t i = 0; i < 2 * G_N_ELEMENTS(cases); i++) {
        g_autofree char *text = g_strconcat("'certificate:Alice A' read ",
                                            cases[i / 2].scope, NULL);
        g_autoptr(GPtrArray) rules = rules_of(text);
        g_auto(GStrv) names = g_strsplit(
            i % 2 ? cases[i / 2].allowed : cases[i / 2].refused, " ", -1);

        for (char **name = names; *name != NULL; name++) {
            PermitRequest request = {0, PERMIT_READ, "", cases[i / 2].kind,
                                     .name = slice_text(*name)};

            if (live_rules_allow(rules, &alice, &request) != i % 2) {
                g_error("the rule %s is wrong about %s", text, *name);
            }
        }
    }
}

static void
test_narrowing(void)
{
    static const char *const fresh[] = {
        "anyone all",    "anyone read a;anyone write a", /* these keep all */
        "anyone read a", "anyone all b",
        "user:0 all",    "group:0 all"};
    g_autoptr(GPtrArray) old = rules_of("anyone read,write a;user:0 all");

    for (size_t i = 0; i < G_N_ELEMENTS(fresh); i++) {
        g_autoptr(GPtrArray) rules = rules_of(fresh[i]);

        g_assert_cmpint(live_rules_narrow(old, rules, &alice), ==, i >= 2);
    }
}

static void
test_warnings(void)
{
    static const char *const files[] = {
        "listen.clients = unix:a\nlisten.http = tcp:192.0.2.1:1",
        "listen.clients = tcp:192.0.2.1:2\npermit = anyone read,write",
        "listen.clients = tcp:127.0.0.1:3\nlisten.clients = tcp:0.0.0.0:4",
        "listen.clients = tcp:[::1]:5\npermit = anyone run",
        "peer.1 = tcp:192.0.2.1:6\npermit = user:0 all"};

    if (!g_test_subprocess()) {
        g_test_trap_subprocess(NULL, 0, 0);
        g_test_trap_assert_passed();
        g_test_trap_assert_stderr_unmatched("*.1:1 *");
        g_test_trap_assert_stderr_unmatched("*.1:2 *");
        g_test_trap_assert_stderr(
            "*warning: every user of * tcp:0.0.0.0:4 can administer this "
            "node and run tasks without authentication*"
            "every user of this machine *:5 can run tasks*:6 can administer*");
        return;
    }
    for (size_t i = 0; i < G_N_ELEMENTS(files); i++) {
        g_autofree char *text = g_strconcat(
            "self = 1\nprogram = cluster\ndata = d\n", files[i], NULL);
        LiveConfig *config = live_config_parse("file", text, NULL);
        LivePermits permits;

        live_permits_init(&permits, config);
        permits.shown.offered = PERMIT_ALL;
        live_permits_warn(&permits, config);
        live_permits_clear(&permits);
        live_config_free(config);
    }
}

int
main(int argc, char **argv)
{
    g_test_init(&argc, &argv, NULL);
    g_test_add_func("/permit/mistakes", test_mistakes);
    g_test_add_func("/permit/scopes", test_scopes);
    g_test_add_func("/permit/narrowing", test_narrowing);
    g_test_add_func("/permit/warnings", test_warnings);
    return g_test_run();
}
