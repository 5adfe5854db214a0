/* SPDX-License-Identifier: Apache-2.0 */
/* The memory of a run grows with its hosts, not with their square. */
#include <check.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/run/run.h"

/* A partition, and a fault of links, for they are between pairs of hosts. */
#define FAULTS                                                                 \
    "faults: {timed: [\n"                                                      \
    "  {at: 10 ms, kind: partition, nodes: n1, for: 10 ms},\n"                 \
    "  {at: 20 ms, kind: link, nodes: n1, netem: delay 1s, for: 10 ms}]}\n"

/* %u is the number of hosts: @least, twice and four times as many. */
static const struct {
    const char *name;
    unsigned least;
    const char *scenario;
} rows[] = {
    {"clients", 500,
     "duration: 50 ms\n"
     "nodes: {count: 3}\n"
     "clients: [{count: %u}]\n" FAULTS},
    {"nodes", 256,
     "duration: 50 ms\n"
     "nodes: {count: %u, program: echo}\n"
     "network: {topology: mesh}\n" FAULTS},
};

/* Returns the KiB that a run needs. */
static long
memory_of(const char *format, unsigned count)
{
    GString *text = g_string_new(NULL);
    GError *error = NULL;
    Scenario *scenario;
    struct rusage usage;
    int status;
    pid_t pid;

    g_string_printf(text, format, count);
    scenario = scenario_parse(text->str, text->len, "size", NULL, 0, 1, &error);
    ck_assert_msg(error == NULL, "%s", error != NULL ? error->message : "");
    pid = fork();
    ck_assert_int_ge(pid, 0);
    if (pid == 0) {
        g_autofree RunResult *result = g_new0(RunResult, 1);
        RunOptions options;

        /* They would round up by 2 MiB here and there. */
        ck_assert_int_eq(prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0), 0);
        run_options_init(&options);
        options.scenario = "size";
        options.scenario_given = scenario;
        options.no_folder = true;
        options.no_fork = true;
        _exit(run_scenario(&options, result, &error));
    }
    ck_assert_int_eq(wait4(pid, &status, 0, &usage), pid);
    ck_assert(WIFEXITED(status));
    ck_assert_int_eq(WEXITSTATUS(status), RUN_PASS);
    scenario_free(scenario);
    g_string_free(text, TRUE);
    return usage.ru_maxrss;
}

/* The second doubling adds twice as much as the first one. With eight bytes for
 * each two hosts, it would add more than two and a half times as much. */
START_TEST(memory_does_not_grow_with_the_square)
{
    unsigned least = rows[_i].least;
    long one = memory_of(rows[_i].scenario, least);
    long two = memory_of(rows[_i].scenario, 2 * least);
    long four = memory_of(rows[_i].scenario, 4 * least);

    ck_assert_int_gt(two, one);
    ck_assert_msg(4 * (four - two) < 9 * (two - one), "%s: %ld, %ld, %ld KiB",
                  rows[_i].name, one, two, four);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("size");
    TCase *tcase = tcase_create("memory");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_set_timeout(tcase, 120);
    tcase_add_loop_test(tcase, memory_does_not_grow_with_the_square, 0,
                        G_N_ELEMENTS(rows));
    suite_add_tcase(suite, tcase);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
