/* SPDX-License-Identifier: Apache-2.0 */
/* Secrets are found in all their forms, and wherever a stream is divided. */
#include "sim/util/mask.h"

#include <check.h>
#include <stdlib.h>
#include <unistd.h>

#include "sim/util/terminal.h"

#define LONG "madeUp-head.alice"

static const struct {
    const char *text, *want;
} texts[] = {
    {"a " LONG " b madeUp-head.bob c", "a *** b *** c"},
    {"madeUp-head.carol", "madeUp-head.carol"},
    {"<madeUp-head.bob-and-more>", "<***>"}, /* two that overlap */
    {"\\a'b \"c\xc3\xbc&", "***"},
    {"\"\\\\a'b \\\"c\\u00fc&\"", "\"***\""},
    {"\\\\\\\\a'b \\\\\\\"c\\\\u00fc& x", "*** x"},
    {"?t=%5Ca%27b+%22c%C3%BC%26&u", "?t=***&u"},
    {"'\\a'\\''b \"c\xc3\xbc&'", "'***'"},
    {"\\a'b &quot;c\xc3\xbc&amp;<br>", "***<br>"},
    {"\"\\a'b \"\"c\xc3\xbc&\"", "\"***\""},
    {"word, --pass word", "word, --pass ***"},
    {"pg://user:other@db", "pg://user:***@db"},
    {"src/" LONG ".py " LONG, "src/" LONG ".py ***"},
};

static void
set_up(void)
{
    mask_add("", LONG, "");
    mask_add("", "madeUp-head.bob", "");
    mask_add("", "bob-and-more", "");
    mask_add("", "\\a'b \"c\xc3\xbc&", "");
    mask_add("--pass ", "word", "");
    mask_spare("src/" LONG ".py");
}

START_TEST(forms_are_masked)
{
    g_autofree char *got = mask_text(g_strdup(texts[_i].text));

    ck_assert_str_eq(got, texts[_i].want);
}
END_TEST

START_TEST(message_keeps_its_size)
{
    static const char sent[] = "\0\21" LONG "\0",
                      want[] = "\0\21*****************\0";
    g_autofree char *copy = NULL;
    Slice got = mask_message(slice_of(sent, sizeof sent), &copy);

    ck_assert_uint_eq(got.size, sizeof want);
    ck_assert_mem_eq(got.data, want, sizeof want);
}
END_TEST

/* The stream pauses after @_i bytes of the secret. */
START_TEST(stream_is_masked)
{
    Slice line = slice_text("<" LONG ">"),
          first = slice_sub(line, 0, (size_t)_i + 1);
    g_autofree char *start = NULL, *rest = NULL;

    (void)mask_piece(slice_text(""), first, true, &start);
    (void)mask_piece(first, slice_sub(line, first.size, SIZE_MAX), false,
                     &rest);
    ck_assert_pstr_eq(start, _i < 4 ? NULL : "<***");
    ck_assert_str_eq(rest, "***>");
}
END_TEST

/* Some of the secrets lie across the end of the stream's buffer. */
START_TEST(standard_output_is_masked)
{
    FILE *file = tmpfile();
    int own = dup(STDOUT_FILENO);
    char line[80];
    unsigned count = 0;

    ck_assert(file != NULL && own >= 0);
    fflush(stdout);
    dup2(fileno(file), STDOUT_FILENO);
    ck_assert(!terminal_mask(true));
    for (unsigned i = 0; i < 5000; i++) {
        printf("a %s\n", LONG);
    }
    fflush(stdout);
    ck_assert(terminal_mask(false));
    dup2(own, STDOUT_FILENO);
    ck_assert_int_eq(fseek(file, 0, SEEK_SET), 0);
    while (fgets(line, sizeof line, file) != NULL) {
        count += strcmp(line, "a ***\n") == 0;
    }
    ck_assert_uint_eq(count, 5000);
    close(own);
    fclose(file);
}
END_TEST

START_TEST(kinds_match)
{
    ck_assert(mask_hides_difference("test: no ***", "test: no " LONG));
    ck_assert(mask_hides_difference("test: no ***", "test: no #"));
    ck_assert(!mask_hides_difference("test: no ***", "test: no root"));
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("mask");
    TCase *tcase = tcase_create("mask");
    SRunner *runner;
    int failed;

    tcase_add_checked_fixture(tcase, set_up, NULL);
    tcase_add_loop_test(tcase, forms_are_masked, 0, G_N_ELEMENTS(texts));
    tcase_add_test(tcase, message_keeps_its_size);
    tcase_add_loop_test(tcase, stream_is_masked, 0, sizeof LONG - 1);
    tcase_add_test(tcase, standard_output_is_masked);
    tcase_add_test(tcase, kinds_match);
    suite_add_tcase(suite, tcase);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
