/* SPDX-License-Identifier: Apache-2.0 */
/* A log that nobody reads, and is read later. */
#include <check.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include "nodes/live/util/live_log.h"

START_TEST(test_an_unread_log_does_not_block)
{
    static char bytes[1 << 20];
    int fds[2], before = dup(STDERR_FILENO);
    unsigned written = 0, dropped;
    ssize_t size;
    char *last;

    ck_assert_int_eq(pipe(fds), 0);
    ck_assert_int_eq(dup2(fds[1], STDERR_FILENO), STDERR_FILENO);
    for (unsigned i = 0; i < 2000; i++) {
        live_log("line %u of many that are longer than a few words", i);
    }
    size = read(fds[0], bytes, sizeof bytes - 1);
    live_log("the reader\a is back");
    ck_assert_int_gt(size, 4096);
    for (ssize_t i = 0; i < size; i++) {
        written += bytes[i] == '\n';
    }
    size = read(fds[0], bytes, sizeof bytes - 1);
    ck_assert_int_eq(dup2(before, STDERR_FILENO), STDERR_FILENO);
    close(before);
    ck_assert_int_gt(size, 0);
    bytes[size] = '\0';
    last = strstr(bytes, "seedbed-node: ");
    ck_assert_ptr_nonnull(last);
    dropped = (unsigned)strtoul(last + strlen("seedbed-node: "), &last, 10);
    ck_assert_int_eq(strncmp(last, " log lines were dropped", 23), 0);
    ck_assert_uint_eq(written + dropped, 2000);
    ck_assert_ptr_nonnull(strstr(bytes, ": the reader? is back\n"));
    close(fds[0]);
    close(fds[1]);
}
END_TEST

/* A terminal (0), a terminal that cannot be opened again (1), a socket (2).
 * Each line arrives whole, or is counted. */
START_TEST(test_other_readers_do_not_block)
{
    g_autoptr(GString) text = g_string_new(NULL);
    int fds[2], before = dup(STDERR_FILENO);
    struct rlimit usual;
    unsigned long count = 0;

    if (_i < 2) {
        fds[0] = posix_openpt(O_RDWR | O_NOCTTY);
        ck_assert(fds[0] >= 0 && unlockpt(fds[0]) == 0);
        fds[1] = open(ptsname(fds[0]), O_RDWR | O_NOCTTY);
    } else {
        ck_assert_int_eq(socketpair(AF_UNIX, SOCK_STREAM, 0, fds), 0);
    }
    ck_assert_int_eq(dup2(fds[1], STDERR_FILENO), STDERR_FILENO);
    fcntl(fds[0], F_SETFL, O_NONBLOCK);
    getrlimit(RLIMIT_NOFILE, &usual);
    setrlimit(RLIMIT_NOFILE,
              &(struct rlimit){_i == 1 ? 3 : usual.rlim_cur, usual.rlim_max});
    for (unsigned i = 0; i < 2000; i++) {
        live_log("%0900u.", i);
    }
    setrlimit(RLIMIT_NOFILE, &usual);
    ck_assert_int_eq(fcntl(STDERR_FILENO, F_GETFL) & O_NONBLOCK, 0);
    for (size_t done = 0; count < 2000;) {
        char bytes[4096], *line, *end;
        ssize_t size = read(fds[0], bytes, sizeof bytes);

        g_string_append_len(text, bytes, MAX(size, 0));
        for (; (end = strchr(text->str + done, '\n')) != NULL;
             done = (size_t)(end + 1 - text->str)) {
            *end = '\0';
            line = g_strchomp(strstr(text->str + done, ": ") + 2);
            if (*line == '0') {
                ck_assert_uint_eq(strlen(line), 901);
            }
            count += *line == '0' ? 1 : strtoul(line, NULL, 10);
        }
        live_log_counts();
    }
    ck_assert_uint_eq(count, 2000);
    ck_assert_int_eq(dup2(before, STDERR_FILENO), STDERR_FILENO);
    close(before);
    close(fds[0]);
    close(fds[1]);
}
END_TEST

/* Lines that a stranger causes: the first at once, the others as a count. */
START_TEST(test_seldom_lines)
{
    char bytes[4096];
    int fds[2], before = dup(STDERR_FILENO);
    ssize_t size;

    ck_assert_int_eq(pipe(fds), 0);
    ck_assert_int_eq(dup2(fds[1], STDERR_FILENO), STDERR_FILENO);
    for (unsigned i = 0; i < 654; i++) {
        live_log_seldom("refused number %u", i);
    }
    live_log_seldom("another kind of line");
    for (unsigned i = 0; i < 125; i++) {
        live_log_counts();
        g_usleep(10000);
    }
    ck_assert_int_eq(dup2(before, STDERR_FILENO), STDERR_FILENO);
    close(before);
    size = read(fds[0], bytes, sizeof bytes - 1);
    ck_assert_int_gt(size, 0);
    bytes[size] = '\0';

    g_auto(GStrv) lines = g_strsplit(bytes, "\n", -1);

    ck_assert_uint_eq(g_strv_length(lines), 4); /* the last is empty */
    ck_assert(g_str_has_suffix(lines[0], ": refused number 0"));
    ck_assert(g_str_has_suffix(lines[1], ": another kind of line"));
    ck_assert(g_str_has_suffix(lines[2], ": refused number 653 (653 times)"));
    close(fds[0]);
    close(fds[1]);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("live_log");
    TCase *cases = tcase_create("live_log");
    SRunner *runner;
    int failed;

    tcase_add_test(cases, test_an_unread_log_does_not_block);
    tcase_add_loop_test(cases, test_other_readers_do_not_block, 0, 3);
    tcase_add_test(cases, test_seldom_lines);
    suite_add_tcase(suite, cases);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? 0 : 1;
}
