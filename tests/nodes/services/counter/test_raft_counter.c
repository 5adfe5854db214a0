/* SPDX-License-Identifier: Apache-2.0 */
/* Tests who may add to the counter and when, and pictures of it. */
#include "nodes/services/counter/raft_counter.h"

#include <check.h>
#include <glib.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/services/counter/counter_wire.h"
#include "nodes/frame.h"

/* One command after the other. Leases last 10. */
static const struct {
    SimTime time;
    uint64_t session;
    CounterVerb verb;
    ServiceStatus status;
} commands[] = {
    {100, 1, COUNTER_ADD, SERVICE_MISMATCH}, /* nobody has the lease */
    {100, 1, COUNTER_ACQUIRE, SERVICE_OK},
    {101, 1, COUNTER_ADD, SERVICE_OK},
    {102, 2, COUNTER_ADD, SERVICE_MISMATCH},
    {103, 2, COUNTER_ACQUIRE, SERVICE_MISMATCH},
    {109, 1, COUNTER_ADD, SERVICE_OK},
    {110, 1, COUNTER_ADD, SERVICE_MISMATCH}, /* it has just ended */
    {110, 2, COUNTER_ACQUIRE, SERVICE_OK},
    {111, 1, COUNTER_ADD, SERVICE_MISMATCH},
    {115, 2, COUNTER_ACQUIRE, SERVICE_OK}, /* it lasts longer now */
    {124, 2, COUNTER_ADD, SERVICE_OK},
    {125, 2, COUNTER_ADD, SERVICE_MISMATCH},
};
#define ADDED "3"

static ServiceReply
apply(void *state, SimTime time, uint64_t session, CounterVerb verb)
{
    CounterRequest request = {
        .id = 7, .verb = verb, .session = session, .lease = 10};
    uint8_t bytes[COUNTER_WIRE_MAX];
    size_t size = counter_wire_encode(&request, bytes);
    ServiceCommand command = {
        .request = slice_of(bytes + FRAME_HEADER, size - FRAME_HEADER),
        .time = time};
    ServiceRequest known = {0};
    ServiceReply reply = {0};

    ck_assert(raft_counter_service.decode(command.request, &known));
    ck_assert_uint_eq(known.id, 7);
    ck_assert_int_eq(known.reads, verb == COUNTER_READ);
    command.session = known.session;
    raft_counter_service.apply(state, &command, &reply);
    return reply;
}

static void
expect_count(void *state, const char *count)
{
    ServiceReply reply = apply(state, 0, 3, COUNTER_READ);

    ck_assert_int_eq(reply.status, SERVICE_OK);
    ck_assert_uint_eq(reply.value.size, strlen(count));
    ck_assert_mem_eq(reply.value.data, count, strlen(count));
    slice_drop(&reply.value);
}

START_TEST(leases)
{
    void *state = raft_counter_service.make();

    expect_count(state, "0");
    for (unsigned i = 0; i < G_N_ELEMENTS(commands); i++) {
        ServiceReply reply = apply(state, commands[i].time, commands[i].session,
                                   commands[i].verb);

        ck_assert_msg(reply.status == commands[i].status, "command %u: %d", i,
                      reply.status);
        /* Each add is an event. */
        ck_assert_int_eq(reply.event != NULL, commands[i].verb == COUNTER_ADD &&
                                                  reply.status == SERVICE_OK);
        bytes_unref(reply.event);
    }
    expect_count(state, ADDED);
    raft_counter_service.free(state);
}
END_TEST

/* After a restored picture, the same commands have the same answers. */
START_TEST(pictures)
{
    void *state = raft_counter_service.make();
    void *copy = raft_counter_service.make();
    uint8_t bytes[512];
    void *frozen;
    size_t size;

    apply(state, 100, 1, COUNTER_ACQUIRE);
    bytes_unref(apply(state, 101, 1, COUNTER_ADD).event);
    frozen = raft_counter_service.freeze(state);
    bytes_unref(apply(state, 102, 1, COUNTER_ADD).event);
    size = raft_counter_service.frozen_read(frozen, bytes, sizeof(bytes));
    raft_counter_service.frozen_free(frozen);
    ck_assert(raft_counter_service.restore(copy, slice_of(bytes, size)));
    expect_count(copy, "1");
    ck_assert_int_eq(apply(copy, 109, 2, COUNTER_ACQUIRE).status,
                     SERVICE_MISMATCH);
    bytes_unref(apply(copy, 109, 1, COUNTER_ADD).event);
    expect_count(copy, "2");
    ck_assert_uint_eq(raft_counter_service.digest(copy),
                      raft_counter_service.digest(state));
    ck_assert(!raft_counter_service.restore(copy, slice_of(bytes, size - 1)));
    raft_counter_service.free(state);
    raft_counter_service.free(copy);
}
END_TEST

START_TEST(malformed)
{
    void *state = raft_counter_service.make();
    ServiceCommand command = {.request = slice_text("\x10\x05")}; /* verb 5 */
    ServiceRequest request = {0};
    ServiceReply reply = {0};

    ck_assert(!raft_counter_service.decode(command.request, &request));
    raft_counter_service.apply(state, &command, &reply);
    ck_assert_int_eq(reply.status, SERVICE_INVALID);
    raft_counter_service.free(state);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("raft_counter");
    TCase *tests = tcase_create("counter");
    SRunner *runner;
    int failed;

    tcase_add_test(tests, leases);
    tcase_add_test(tests, pictures);
    tcase_add_test(tests, malformed);
    suite_add_tcase(suite, tests);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
