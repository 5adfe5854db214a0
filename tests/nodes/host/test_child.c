/* SPDX-License-Identifier: Apache-2.0 */
/* Runs seedbed-node as a simulated process with the Setup messages of older and
 * newer simulators. */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "nodes/host/child.h"
#include "nodes/host/transport.h"

/* Setup of node 2 of 3, program echo, on any CPU, without and with planted
 * bugs. */
#define SETUP                                                                  \
    "\x08\x01\x10\x02\x18\x03\x2a\x04"                                         \
    "echo\x38\x01"

static const struct {
    const char *what, *want;
    size_t size;
    const char *bytes;
} setups[] = {
    {"no bugs", "", sizeof SETUP - 1, SETUP},
    {"a simulator that sends a mask of bugs", "", sizeof SETUP - 1 + 9,
     SETUP "\x31\x05\0\0\0\0\0\0\0"},
    {"the name of a bug", "", sizeof SETUP - 1 + 22,
     SETUP "\x52\x14raft-ack-before-sync"},
    {"a simulator with other bugs",
     "this seedbed-node has no planted bug 'paxos-deaf'", sizeof SETUP - 1 + 12,
     SETUP "\x52\x0apaxos-deaf"},
};

static const NodeProgram *
find_none(const char *name, uint64_t bugs, char *error, size_t error_size)
{
    snprintf(error, error_size, "no %s with bugs %u", name, (unsigned)bugs);
    return NULL;
}

/* Starts a process that calls child_run(), or seedbed-node if @find is NULL. */
static pid_t
start_node(Transport *transport, ChildFind find)
{
    int ends[2];
    pid_t pid;

    ck_assert_int_eq(
        socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends), 0);
    pid = fork();
    if (pid == 0) {
        close(ends[0]);
        dup2(ends[1], 3);
        if (find != NULL) {
            _exit(child_run(find));
        }
        execl("./seedbed-node", "seedbed-node", "--simulated", NULL);
        _exit(127);
    }
    close(ends[1]);
    transport_init(transport, ends[0]);
    return pid;
}

static void
check_setup(int row, ChildFind find, const char *want)
{
    const Wire setup = {(uint8_t *)setups[row].bytes, setups[row].size, 0};
    Transport transport;
    pid_t pid = start_node(&transport, find);
    ControlError error = {""};
    ControlReady ready;
    ControlKind kind;
    Slice message;

    ck_assert_int_eq(transport_receive(&transport, &kind, &message),
                     TRANSPORT_DONE);
    ck_assert_int_eq(kind, CONTROL_HELLO);
    ck_assert_int_eq(
        transport_send(&transport, CONTROL_SETUP, &setup, true, -1),
        TRANSPORT_DONE);
    ck_assert_msg(transport_receive(&transport, &kind, &message) ==
                      TRANSPORT_DONE,
                  "%s: no answer", setups[row].what);
    ck_assert_int_eq(kind, CONTROL_READY);
    ck_assert_msg(control_get_ready(message, &ready, &error), "%s", error.text);
    ck_assert_str_eq(ready.error, want);
    transport_clear(&transport);
    ck_assert_int_eq(waitpid(pid, NULL, 0), pid);
}

START_TEST(test_setup)
{
    check_setup(_i, NULL, setups[_i].want);
}
END_TEST

START_TEST(test_own_programs)
{
    check_setup(1, find_none, "no echo with bugs 5");
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("child");
    TCase *tcase = tcase_create("setup");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_add_loop_test(tcase, test_setup, 0, (int)G_N_ELEMENTS(setups));
    tcase_add_test(tcase, test_own_programs);
    suite_add_tcase(suite, tcase);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
