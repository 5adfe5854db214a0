/* SPDX-License-Identifier: Apache-2.0 */
/* Compares a cursor with an array that has the state of each offset. */
#include <check.h>
#include <stdlib.h>

#include "nodes/broker/topics/cursor.h"

#define SIZE 60
#define DONE 99u

static void
compare(const Cursor *cursor, const uint64_t *states)
{
    uint64_t done = 0;

    for (uint64_t offset = 0; offset <= SIZE; offset++) {
        CursorRange range = cursor_at(cursor, offset);

        g_assert_cmpuint(range.done ? DONE : range.failures, ==,
                         states[offset]);
        g_assert(range.offset <= offset && offset < range.end);
        g_assert(!range.done || states[range.end] != DONE);
        done += range.done;
    }
    ck_assert_uint_ne(states[cursor->floor], DONE);
    ck_assert_uint_eq(cursor->floor + cursor->done, done);
}

START_TEST(agrees_with_an_array)
{
    g_autoptr(GRand) dice = g_rand_new_with_seed((guint32)_i);
    Cursor *cursor = cursor_new();
    uint64_t states[SIZE + 1] = {0};

    while (cursor->floor < SIZE) {
        TopicRecord record = {.offset =
                                  (uint64_t)g_rand_int_range(dice, 0, SIZE)};
        uint64_t most = (uint64_t)g_rand_int_range(dice, 1, 6);

        record.failures = (uint64_t)g_rand_int_range(dice, 0, 4);
        record.kind = record.failures == 0 ? TOPIC_DONE : TOPIC_RETURN;
        for (uint64_t at = record.offset;
             at < SIZE && record.count < most &&
             (record.kind == TOPIC_DONE || states[at] != DONE);
             at++) {
            states[at] = record.kind == TOPIC_DONE ? DONE : record.failures;
            record.count++;
        }
        cursor_apply(cursor, &record);
        compare(cursor, states);
    }
    ck_assert_int_eq(g_tree_nnodes(cursor->ranges), 0);
    cursor_free(cursor);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("cursor");
    TCase *tests = tcase_create("cursor");
    SRunner *runner;
    int failed;

    tcase_set_timeout(tests, 120);
    tcase_add_loop_test(tests, agrees_with_an_array, 0, 20);
    suite_add_tcase(suite, tests);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
