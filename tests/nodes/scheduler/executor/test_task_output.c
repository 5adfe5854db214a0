/* SPDX-License-Identifier: Apache-2.0 */
/* Tests how output becomes lines. */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/scheduler/executor/task_output.h"

static void
expect(const Transcript *transcript, const char *expected)
{
    g_autoptr(GString) text = g_string_new(NULL);

    for (unsigned i = 0; i < transcript->lines->len; i++) {
        const TaskLine *line = transcript->lines->pdata[i];

        g_string_append_printf(text, "%u@%u%c%.*s ", (unsigned)line->number,
                               (unsigned)line->time, line->error ? '!' : ':',
                               (int)line->text.len,
                               (const char *)line->text.data);
    }
    ck_assert_str_eq(text->str, expected);
}

START_TEST(keeps_the_last_lines_of_both_streams)
{
    Transcript transcript;

    transcript_init(&transcript, 3 * TASK_LINE_HEAD + 10);
    transcript_add(&transcript, false, slice_text("o"), 5);
    transcript_add(&transcript, true, slice_text("bad\nrest"), 6);
    transcript_add(&transcript, false, slice_text("ne\n\n"), 7);
    expect(&transcript, "1@6!bad 2@7:one 3@7: ");
    transcript_end(&transcript, 8);
    expect(&transcript, "2@7:one 3@7: 4@8!rest ");
    ck_assert(!transcript_drop(&transcript, 1));
    ck_assert(transcript_drop(&transcript, 3));
    expect(&transcript, "4@8!rest ");
    transcript_clear(&transcript);
}
END_TEST

START_TEST(splits_a_long_line_between_characters)
{
    g_autofree char *start = g_strnfill(TASK_LINE_MAX - 1, 'x');
    Transcript transcript;

    transcript_init(&transcript, TASK_OUTPUT_MAX);
    transcript_add(&transcript, false, slice_text(start), 1);
    transcript_add(&transcript, false, slice_text("x\n"), 1);
    transcript_add(&transcript, false, slice_text(start), 1);
    transcript_add(&transcript, false, slice_text("\xc3\xa9\n"), 1);
    transcript_drop(&transcript, 2);
    expect(&transcript, "3@1:\xc3\xa9 ");
    transcript_clear(&transcript);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("transcript");
    TCase *tests = tcase_create("transcript");
    SRunner *runner;
    int failed;

    tcase_set_timeout(tests, 120);
    tcase_add_test(tests, keeps_the_last_lines_of_both_streams);
    tcase_add_test(tests, splits_a_long_line_between_characters);
    suite_add_tcase(suite, tests);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
