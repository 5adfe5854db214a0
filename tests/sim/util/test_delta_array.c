/* SPDX-License-Identifier: Apache-2.0 */
/* Compressed arrays keep every bit, and items move only when they may. */
#include "sim/util/delta_array.h"

#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/dice.h"

#define ITEMS 100000u

typedef struct Item {
    uint64_t same, rising, falling, random, extreme;
} Item;

static Item
item_of(uint64_t index, Stream *dice)
{
    static const uint64_t extremes[] = {0, 1, INT64_MAX, UINT64_C(1) << 63,
                                        UINT64_MAX};
    Item item = {7, 1000 * index, -index, stream_below(dice, UINT64_MAX), 0};

    item.extreme = extremes[stream_below(dice, G_N_ELEMENTS(extremes))];
    return item;
}

/* Writes and reads at random places, and compares with plain arrays. The first
 * arrays stay short. */
START_TEST(as_plain_arrays)
{
    static const unsigned lengths[] = {1, 3, 17, 65, ITEMS};
    enum { COUNT = G_N_ELEMENTS(lengths) };
    DeltaArrays owner = {0};
    Stream dice = {4711, 0};
    DeltaArray *arrays[COUNT];
    Item *plain[COUNT];

    for (unsigned i = 0; i < COUNT; i++) {
        arrays[i] = delta_array_new(&owner, sizeof(Item));
        plain[i] = g_new0(Item, lengths[i]);
    }
    for (unsigned round = 0; round < 60000; round++) {
        uint64_t which = stream_below(&dice, 4000);
        uint64_t index, length;
        Item *item;

        which = MIN(which, COUNT - 1);
        index = stream_below(&dice, lengths[which]);
        length = MAX(arrays[which]->len, index + 1);
        item = delta_array_at(arrays[which], index);
        g_assert_true(arrays[which]->len == length);
        g_assert_true(memcmp(item, &plain[which][index], sizeof(Item)) == 0);
        *item = plain[which][index] = item_of(index, &dice);
        if (round == 20000) {
            delta_array_empty(arrays[which]);
            memset(plain[which], 0, lengths[which] * sizeof(Item));
        }
        delta_array_rest(&owner);
    }
    for (unsigned i = 0; i < COUNT; i++) {
        for (unsigned k = 0; k < lengths[i]; k++) {
            g_assert_true(memcmp(delta_array_at(arrays[i], k), &plain[i][k],
                                 sizeof(Item)) == 0);
        }
        g_free(plain[i]);
    }
    delta_array_free_all(&owner);
}
END_TEST

START_TEST(steady_items_are_small)
{
    DeltaArrays owner = {0};
    DeltaArray *array = delta_array_new(&owner, sizeof(Item));
    size_t size = 0;

    for (uint64_t i = 0; i < 10 * ITEMS; i++) {
        *(Item *)delta_array_add(array) = (Item){7, 1000 * i, -i, 0, 0};
        delta_array_rest(&owner);
    }
    for (size_t i = 0; i < array->page_count; i++) {
        size += array->pages[i].size + array->pages[i].open * sizeof(Item);
    }
    ck_assert_uint_le(size, 2 * array->len);
    delta_array_free_all(&owner);
}
END_TEST

START_TEST(reading_moves_nothing)
{
    DeltaArrays owner = {0};
    DeltaArray *array = delta_array_new(&owner, sizeof(Item));
    const void *first;

    (void)delta_array_at(array, 0);
    (void)delta_array_at(array, ITEMS);
    first = delta_array_at(array, 0);
    for (unsigned i = 0; i < ITEMS; i++) {
        (void)delta_array_at(array, i);
    }
    ck_assert_ptr_eq(delta_array_at(array, 0), first);
    delta_array_free_all(&owner);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("delta_array");
    TCase *items = tcase_create("items");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_add_test(items, as_plain_arrays);
    tcase_add_test(items, steady_items_are_small);
    tcase_add_test(items, reading_moves_nothing);
    suite_add_tcase(suite, items);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
