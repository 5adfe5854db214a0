/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the backlog with a plain search, and measures its depth. */
#include <check.h>
#include <glib.h>
#include <stdlib.h>

#include "nodes/dice.h"
#include "nodes/scheduler/backlog.h"

/* Also checks each minimum: one that is too low would only make searches slow.
 */
static unsigned
depth(const BacklogItem *item)
{
    uint64_t least = item->memory;
    unsigned deepest = 0;

    for (unsigned side = 0; side < 2; side++) {
        if (item->below[side] != NULL) {
            unsigned below = depth(item->below[side]);

            deepest = MAX(deepest, below);
            least = MIN(least, item->below[side]->least);
        }
    }
    g_assert(item->least == least);
    return deepest + 1;
}

START_TEST(finds_the_first_that_fits)
{
    BacklogItem items[200] = {0}, *backlog = NULL;
    Stream dice = {.key = 1};

    for (unsigned round = 0; round < 20000; round++) {
        uint64_t id = stream_below(&dice, G_N_ELEMENTS(items));
        uint64_t memory = stream_below(&dice, 30);
        BacklogKey after = {stream_below(&dice, 50), id};
        const BacklogItem *first = NULL;

        if (items[id].memory != 0) {
            backlog_remove(&backlog, &items[id]);
            items[id].memory = 0;
        } else {
            items[id].key = (BacklogKey){stream_below(&dice, 50), id};
            items[id].memory = 1 + stream_below(&dice, 100);
            backlog_add(&backlog, &items[id]);
        }
        for (size_t i = 0; i < G_N_ELEMENTS(items); i++) {
            if (items[i].memory != 0 && items[i].memory <= memory &&
                items[i].key.rank + (i > id) > after.rank &&
                (first == NULL || items[i].key.rank < first->key.rank)) {
                first = &items[i];
            }
        }
        ck_assert_ptr_eq(backlog_find(backlog, after, memory), first);
    }
}
END_TEST

START_TEST(a_long_queue_stays_shallow)
{
    g_autofree BacklogItem *items = g_new0(BacklogItem, 200000);
    BacklogItem *backlog = NULL;

    for (unsigned i = 0; i < 200000; i++) {
        items[i] = (BacklogItem){.key = {i, i}, .memory = i};
        backlog_add(&backlog, &items[i]);
    }
    for (unsigned i = 0; i < 200000; i += 2) {
        backlog_remove(&backlog, &items[i]);
    }
    ck_assert_uint_le(depth(backlog), 3 * g_bit_storage(100000));
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("backlog");
    TCase *tests = tcase_create("backlog");
    SRunner *runner;
    int failed;

    tcase_set_timeout(tests, 120);
    tcase_add_test(tests, finds_the_first_that_fits);
    tcase_add_test(tests, a_long_queue_stays_shallow);
    suite_add_tcase(suite, tests);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
