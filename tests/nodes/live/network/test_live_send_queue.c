/* SPDX-License-Identifier: Apache-2.0 */
/* The queue of bytes to send: their order, and which of them are copied. */
#include "nodes/live/network/live_send_queue.h"

#include <check.h>
#include <glib.h>
#include <stdlib.h>
#include <string.h>

#define BLOCK (256 * 1024)

START_TEST(test_order)
{
    g_autoptr(GRand) dice = g_rand_new_with_seed(1);
    g_autoptr(GByteArray) model = g_byte_array_new();
    Bytes *block = bytes_new(BLOCK);
    LiveQueue queue = {0};

    for (size_t i = 0; i < BLOCK; i++) {
        block->data[i] = (uint8_t)g_rand_int(dice);
    }
    for (unsigned round = 0; round < 5000; round++) {
        size_t at = g_rand_int(dice) % BLOCK;
        Slice part = slice_sub(slice_bytes(block), at, g_rand_int(dice) % 3000);
        size_t size = g_rand_int(dice) % 3100;
        uv_buf_t buffers[4];
        unsigned count;

        part.owner = round % 3 == 0 ? NULL : block;
        live_queue_add(&queue, part);
        g_byte_array_append(model, part.data, (guint)part.size);
        count = live_queue_peek(&queue, buffers, 4, &size);
        for (unsigned i = 0; i < count; i++) {
            ck_assert_mem_eq(buffers[i].base, model->data, buffers[i].len);
            g_byte_array_remove_range(model, 0, (guint)buffers[i].len);
        }
        live_queue_drop(&queue, size);
        ck_assert_uint_eq(queue.size, model->len);
    }
    live_queue_clear(&queue);
    ck_assert_uint_eq(block->ref_count, 1);
    bytes_unref(block);
}
END_TEST

START_TEST(test_references)
{
    /* The size of a slice, and how many of 20 blocks the queue keeps. */
    static const size_t rows[][2] = {{100, 0}, {2000, 4}, {BLOCK / 2, 20}};
    LiveQueue queue = {0};
    size_t kept = 0;

    for (unsigned i = 0; i < 20; i++) {
        Bytes *block = bytes_new(BLOCK);

        live_queue_add(&queue, slice_sub(slice_bytes(block), 0, rows[_i][0]));
        kept += block->ref_count - 1;
        bytes_unref(block);
    }
    ck_assert_uint_eq(kept, rows[_i][1]);
    live_queue_clear(&queue);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("live_queue");
    TCase *cases = tcase_create("live_queue");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_set_timeout(cases, 120);
    tcase_add_test(cases, test_order);
    tcase_add_loop_test(cases, test_references, 0, 3);
    suite_add_tcase(suite, cases);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
