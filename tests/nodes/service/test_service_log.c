/* SPDX-License-Identifier: Apache-2.0 */
/* Tests what the service layer adds to entries: the bytes are those of
 * protobuf-c, and those of the key-value store stay as they were. */
#include "nodes/service/service_log.h"

#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "proto/service.pb-c.h"

static const ServiceCommand commands[] = {
    {.request = {(const uint8_t *)"x", 1, NULL}},
    {.request = {(const uint8_t *)"request", 7, NULL},
     .session = 4711,
     .serial = 1,
     .time = UINT64_C(1767225600000000000)},
    {.session = UINT64_MAX, .serial = UINT64_MAX, .time = UINT64_MAX},
    {.session = 1, .subscribes = true, .after = 4711},
    {.once = true, .time = 7, .lifetime = 4711, .sessions_max = 1000},
    {.once = true, .session = 9, .serial = 300, .acknowledged = 299},
};

START_TEST(entries)
{
    const ServiceCommand *command = &commands[_i];
    Seedbed__Service__Command message = SEEDBED__SERVICE__COMMAND__INIT;
    Bytes *data = service_log_pack(SERVICE_COUNTER, command);
    RaftEntry entry = {.kind = RAFT_SERVICE, .data = slice_bytes(data)};
    ServiceCommand read;
    uint8_t bytes[100];

    message.service = SERVICE_COUNTER;
    message.session = command->session;
    message.serial = command->serial;
    message.time = command->time;
    message.subscribes = command->subscribes;
    message.after = command->after;
    message.once = command->once;
    message.acknowledged = command->acknowledged;
    message.lifetime = command->lifetime;
    message.sessions_max = command->sessions_max;
    message.request.data = (uint8_t *)(uintptr_t)command->request.data;
    message.request.len = command->request.size;
    ck_assert_uint_eq(seedbed__service__command__pack(&message, bytes),
                      data->size);
    ck_assert_mem_eq(bytes, data->data, data->size);

    ck_assert_uint_eq(service_log_read(&entry, &read), SERVICE_COUNTER);
    ck_assert_uint_eq(read.session, command->session);
    ck_assert_uint_eq(read.serial, command->serial);
    ck_assert_uint_eq(read.time, command->time);
    ck_assert_int_eq(read.subscribes, command->subscribes);
    ck_assert_uint_eq(read.after, command->after);
    ck_assert_int_eq(read.once, command->once);
    ck_assert_uint_eq(read.acknowledged, command->acknowledged);
    ck_assert_uint_eq(read.lifetime, command->lifetime);
    ck_assert_uint_eq(read.sessions_max, command->sessions_max);
    ck_assert_uint_eq(read.request.size, command->request.size);
    if (read.request.size > 0) {
        ck_assert_mem_eq(read.request.data, command->request.data,
                         read.request.size);
    }
    /* Another service does not take it for its own. */
    ck_assert_uint_eq(service_log_read(&entry, &read), SERVICE_COUNTER);
    entry.data = slice_sub(entry.data, 0, data->size - 1);
    ck_assert_uint_eq(service_log_read(&entry, &read), UINT64_MAX);
    bytes_unref(data);
}
END_TEST

START_TEST(old_entries)
{
    RaftEntry entry = {.kind = RAFT_COMMAND, .data = slice_text("request")};
    ServiceCommand read;

    ck_assert_uint_eq(service_log_read(&entry, &read), SERVICE_KV);
    ck_assert_ptr_eq(read.request.data, entry.data.data);
    ck_assert_uint_eq(read.request.size, entry.data.size);
    ck_assert_uint_eq(read.time, 0);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("service_log");
    TCase *tests = tcase_create("log");
    SRunner *runner;
    int failed;

    tcase_add_loop_test(tests, entries, 0, G_N_ELEMENTS(commands));
    tcase_add_test(tests, old_entries);
    suite_add_tcase(suite, tests);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
