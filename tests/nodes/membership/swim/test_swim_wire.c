/* SPDX-License-Identifier: Apache-2.0 */
/* Compares SWIM's bytes with those of protobuf-c, and damages them. */
#include "nodes/membership/swim/swim_wire.h"

#include <check.h>
#include <glib.h>
#include <stdlib.h>

#include "proto/swim.pb-c.h"

static const SwimUpdate updates[] = {
    {.member = 1, .address = 1, .state = PROBE_VIEW_ALIVE},
    {.member = 4094,
     .address = 4095,
     .accuser = 4093,
     .state = PROBE_VIEW_DEAD,
     .incarnation = UINT32_MAX - 1,
     .metadata = UINT32_MAX},
};
static const SwimMessage ping = {SWIM_PING, UINT32_MAX, 3, 2, updates};
static SwimUpdate room[SWIM_WIRE_UPDATES_MAX];

START_TEST(as_protobuf)
{
    Seedbed__Swim__Message *read;
    SwimMessage message;
    uint8_t again[100] = {0};
    Effects fx;
    Slice bytes;

    effects_init(&fx);
    bytes = swim_wire_encode(&ping, &fx);
    read = seedbed__swim__message__unpack(NULL, bytes.size, bytes.data);
    ck_assert(read->kind == SEEDBED__SWIM__MESSAGE__KIND__PING &&
              read->sequence == UINT32_MAX && read->node == 3 &&
              read->n_updates == 2);
    ck_assert(read->updates[0]->address == 0 &&
              read->updates[1]->member == 4094 &&
              read->updates[1]->address == 4095 &&
              read->updates[1]->accuser == 4093 &&
              read->updates[1]->metadata == UINT32_MAX &&
              read->updates[1]->state == SEEDBED__SWIM__UPDATE__STATE__DEAD);
    ck_assert_uint_eq(seedbed__swim__message__pack(read, again), bytes.size);
    ck_assert(memcmp(again, bytes.data, bytes.size) == 0);
    seedbed__swim__message__free_unpacked(read, NULL);

    ck_assert(swim_wire_decode(bytes, NODE_ID_MAX, &message, room));
    ck_assert(memcmp(room, updates, sizeof(updates)) == 0);
    ck_assert(swim_wire_decode(bytes, 4094, &message, room));
    ck_assert_uint_eq(message.update_count, 1);
    ck_assert(!swim_wire_decode(bytes, 2, &message, room));
    for (size_t bit = 0; bit < bytes.size * 8; bit++) {
        ck_assert(
            !swim_wire_decode(slice_of(again, bit / 8), 9, &message, room));
        again[bit / 8] ^= (uint8_t)(1u << bit % 8);
        ck_assert(
            !swim_wire_decode(slice_of(again, bytes.size), 9, &message, room));
        again[bit / 8] = bytes.data[bit / 8];
    }
    effects_clear(&fx);
}
END_TEST

START_TEST(largest)
{
    static SwimUpdate many[SWIM_WIRE_UPDATES_MAX + 1];
    SwimMessage sent = {SWIM_EXCHANGE, UINT32_MAX, NODE_ID_MAX,
                        SWIM_WIRE_UPDATES_MAX, many},
                message;
    Effects fx;
    Slice bytes;

    for (unsigned i = 0; i < G_N_ELEMENTS(many); i++) {
        many[i] = updates[1];
    }
    effects_init(&fx);
    bytes = swim_wire_encode(&sent, &fx);
    ck_assert(bytes.size <= (size_t)DATAGRAM_MAX);
    ck_assert(swim_wire_decode(bytes, NODE_ID_MAX, &message, room));
    sent.update_count++;
    ck_assert(!swim_wire_decode(swim_wire_encode(&sent, &fx), NODE_ID_MAX,
                                &message, room));
    effects_clear(&fx);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("swim_wire");
    TCase *tests = tcase_create("swim");
    SRunner *runner;
    int failed;

    tcase_set_timeout(tests, 60);
    tcase_add_test(tests, as_protobuf);
    tcase_add_test(tests, largest);
    suite_add_tcase(suite, tests);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
