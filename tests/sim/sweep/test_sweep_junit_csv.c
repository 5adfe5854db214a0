/* SPDX-License-Identifier: Apache-2.0 */
/* A night on which much failed, as a CI server is told of it. */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "sim/sweep/summary/sweep_junit_csv.h"

static char *folder;

static void
set_up(void)
{
    folder = g_dir_make_tmp("seedbed-test-XXXXXX", NULL);
    ck_assert_ptr_nonnull(folder);
}

static void
tear_down(void)
{
    g_autofree char *command = g_strdup_printf("rm -rf '%s'", folder);

    ck_assert_int_eq(system(command), 0);
    g_free(folder);
}

/* @count seeds from @first on that end alike; the last has the fewest
 * events. */
static void
add(Results *results, uint64_t first, uint64_t count, ResultsVerdict verdict,
    const char *message)
{
    ResultsRow *row = g_new0(ResultsRow, 1);

    row->variant = 1;
    row->verdict = verdict;
    g_strlcpy(row->violation.message, message, sizeof(row->violation.message));
    if (verdict == RESULTS_VIOLATED) {
        row->violation_count = 1;
        g_strlcpy(row->violation.check, "one-vote",
                  sizeof(row->violation.check));
        signature_of_violation(&row->violation, row->signature);
    }
    for (uint64_t i = 0; i < count; i++) {
        row->seed = first + i;
        row->events = count - i;
        ck_assert(results_add(results, row, NULL));
    }
    g_free(row);
}

/* The file that @export writes of what is in the folder. */
static char *
exported(typeof(sweep_export_csv) *export)
{
    const SweepVariant variant = {.name = (char *)"", .build = 'A'};
    const RunOptions run = {.scenario = "x.yaml"};
    const SweepOptions options = {
        .run = &run, .out = folder, .variants = &variant, .variant_count = 1};
    const SweepOutcome outcome = {0};
    g_autofree char *path = g_build_filename(folder, "x.xml", NULL);
    SweepSummary *summary = sweep_summary_new(&options, &outcome, NULL, NULL);
    char *text = NULL;

    ck_assert_ptr_nonnull(summary);
    ck_assert(export(summary, path, NULL));
    sweep_summary_free(summary);
    ck_assert(g_file_get_contents(path, &text, NULL, NULL));
    return text;
}

static unsigned
occurrences(const char *text, const char *word)
{
    g_auto(GStrv) parts = g_strsplit(text, word, -1);

    return g_strv_length(parts) - 1;
}

/* Up to a bound each failure is a case, beyond it each kind. */
START_TEST(many_failures)
{
    const uint64_t more = _i == 0 ? 0 : SWEEP_EXPORT_CASES_MAX;
    g_autofree char *path = g_build_filename(folder, RESULTS_FILE, NULL);
    g_autofree char *text = NULL;
    Results *results = results_open(path, true, NULL);

    ck_assert_ptr_nonnull(results);
    ck_assert(results_begin(results, NULL));
    add(results, 1, 2, RESULTS_PASS, "");
    add(results, 10, 3, RESULTS_UNKNOWN, "too much work");
    add(results, 20, 4, RESULTS_VIOLATED, "two leaders");
    add(results, 100, 5 + more, RESULTS_VIOLATED, "node 1 voted twice");
    ck_assert(results_commit(results, NULL));
    results_close(results);
    text = exported(sweep_export_junit);
    if (_i == 0) {
        ck_assert_ptr_nonnull(strstr(text, "tests=\"14\" failures=\"9\" "
                                           "errors=\"0\" skipped=\"3\""));
        ck_assert_uint_eq(occurrences(text, "<testcase "), 14);
        ck_assert_uint_eq(occurrences(text, "<failure "), 9);
        ck_assert_ptr_null(strstr(text, "more like it"));
    } else {
        ck_assert_ptr_nonnull(strstr(text, "tests=\"5\" failures=\"2\" "
                                           "errors=\"0\" skipped=\"1\""));
        ck_assert_uint_eq(occurrences(text, "<testcase "), 5);
        ck_assert_uint_eq(occurrences(text, "<failure "), 2);
        ck_assert_ptr_nonnull(
            strstr(text, "name=\"seed 10104 and 10004 more like it\""));
        ck_assert_ptr_nonnull(
            strstr(text, "name=\"seed 23 and 3 more like it\""));
    }
}
END_TEST

START_TEST(a_message_is_no_formula)
{
    g_autofree char *path = g_build_filename(folder, RESULTS_FILE, NULL);
    g_autofree char *text = NULL;
    Results *results = results_open(path, true, NULL);

    ck_assert(results_add_variant(results, 1, 'A', "", NULL, NULL));
    ck_assert(results_begin(results, NULL));
    add(results, 1, 1, RESULTS_UNKNOWN, "=1+2");
    add(results, 2, 1, RESULTS_UNKNOWN, "@a,\"b\"");
    ck_assert(results_commit(results, NULL));
    results_close(results);
    text = exported(sweep_export_csv);
    ck_assert_uint_eq(occurrences(text, ",'=1+2,"), 1);
    ck_assert_uint_eq(occurrences(text, ",\"'@a,\"\"b\"\"\","), 1);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("sweep_export");
    TCase *cases = tcase_create("sweep_export");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_add_checked_fixture(cases, set_up, tear_down);
    tcase_add_loop_test(cases, many_failures, 0, 2);
    tcase_add_test(cases, a_message_is_no_formula);
    suite_add_tcase(suite, cases);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
