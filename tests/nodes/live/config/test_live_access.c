/* SPDX-License-Identifier: Apache-2.0 */
/* Rights of the Unix sockets of a real seedbed-node, and who may use them. */
#include <check.h>
#include <grp.h>
#include <stdlib.h>
#include <unistd.h>

#include "nodes/live/network/live_unix.h"
#include "tests/nodes/live/mirror_node.h"

#define LISTEN "listen.clients = unix:client\n"

static void
has_rights(const char *path, mode_t mode, gid_t group)
{
    struct stat file;

    ck_assert_int_eq(stat(path, &file), 0);
    ck_assert_uint_eq(file.st_mode & 0777, mode);
    ck_assert_uint_eq(file.st_gid, group);
}

static bool
is_served(void)
{
    return mirror_node_echoes(mirror_node_dial("unix:client"));
}

START_TEST(test_rights)
{
    umask(022);
    mirror_node_start(LISTEN "socket_mode = 0666");
    has_rights("client", 0666, getegid());
    has_rights("peer", 0755, getegid());
    mirror_node_reload(LISTEN "socket_mode = 660\nsocket_group = 54321",
                       "2 settings changed");
    if (geteuid() == 0) {
        has_rights("client", 0660, 54321);
    } else {
        mirror_node_logs("not in that group; it keeps its old rights");
        has_rights("client", 0666, getegid());
    }
    mirror_node_reload(LISTEN, "2 settings changed");
    has_rights("client", 0755, getegid());
}
END_TEST

START_TEST(test_no_rights_at_first)
{
    const LiveAccess access = {.socket_mode = 0600};
    static uv_pipe_t pipe;
    LiveUnixFile file;

    umask(0);
    uv_pipe_init(uv_default_loop(), &pipe, 0);
    ck_assert_int_eq(live_unix_bind(&file, &pipe, "new", &access), 0);
    has_rights("new", 0, getegid());
    ck_assert_uint_eq(umask(0), 0);
}
END_TEST

START_TEST(test_credentials)
{
    g_autofree char *user =
        g_strdup_printf(LISTEN "allow_users = 54321, %u", geteuid());
    g_autofree char *group =
        g_strdup_printf(LISTEN "allow_groups = %u", getegid());
    g_autofree char *refusal = g_strdup_printf(
        "refused a client with uid %u, gid %u, pid %d:", geteuid(), getegid(),
        getpid());
    int early;

    mirror_node_start(user);
    early = mirror_node_dial("unix:client");
    ck_assert(mirror_node_echoes(early));
    mirror_node_reload(LISTEN "allow_users = 54321", "1 setting changed");
    ck_assert(!is_served());
    mirror_node_logs(refusal);
    ck_assert(!mirror_node_has_logged("mirror: up"));
    ck_assert(mirror_node_echoes(early));
    mirror_node_reload(group, "2 settings changed");
    ck_assert(is_served());
    mirror_node_reload(LISTEN "allow_groups = 54321", "1 setting changed");
    ck_assert(!is_served());
    if (setgroups(2, (gid_t[]){54320, 54321}) == 0) { /* only as root */
        ck_assert(is_served());
    }
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("live_access");
    TCase *cases = tcase_create("live_access");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_set_timeout(cases, 120);
    tcase_add_checked_fixture(cases, mirror_node_set_up, mirror_node_tear_down);
    tcase_add_test(cases, test_rights);
    tcase_add_test(cases, test_no_rights_at_first);
    tcase_add_test(cases, test_credentials);
    suite_add_tcase(suite, cases);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
