/* SPDX-License-Identifier: Apache-2.0 */
/* Tests pictures of the key-value store: without sessions they are as nodes
 * wrote them before there were any, and no key or value makes one look like the
 * other. */
#include "nodes/service/service_picture.h"

#include <check.h>
#include <glib.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/frame.h"
#include "nodes/services/kv/kv_wire.h"
#include "nodes/services/kv/raft_kv.h"

#define SERVICE (&raft_kv_service)

typedef struct All {
    void *state;
    SimTime time;
    ServiceEvents *events;
    ServiceSessions *sessions;
} All;

static All
all_new(void)
{
    return (All){.state = SERVICE->make(),
                 .events = service_events_new(),
                 .sessions = service_sessions_new()};
}

static void
all_free(All *all)
{
    SERVICE->free(all->state);
    service_events_free(all->events);
    service_sessions_free(all->sessions);
}

static void
write_key(All *all, const char *key, Slice value)
{
    KvRequest request = {
        .verb = KV_VERB_WRITE, .key = slice_text(key), .value = value};
    Bytes *bytes = bytes_new(kv_wire_request_size(&request));
    ServiceCommand command = {
        .request = slice_sub(slice_bytes(bytes), FRAME_HEADER, SIZE_MAX)};
    ServiceReply reply = {0};

    kv_wire_put_request(&request, bytes->data);
    SERVICE->apply(all->state, &command, &reply);
    ck_assert_int_eq(reply.status, SERVICE_OK);
    bytes_unref(bytes);
}

static void
open_session(All *all)
{
    ServiceCommand command = {
        .once = true, .time = 4711, .lifetime = 1, .sessions_max = 1};
    ServiceReply reply = {0};

    all->time = command.time;
    ck_assert(!service_sessions_admit(all->sessions, 5, &command, &reply));
}

/* Reads the picture in pieces of @size bytes. */
static GByteArray *
picture(const All *all, size_t size)
{
    ServicePicture *taken = service_picture_new(SERVICE, all->state, all->time,
                                                all->events, all->sessions);
    GByteArray *bytes = g_byte_array_new();
    uint8_t piece[600];
    size_t got;

    do {
        got = service_picture_read(taken, piece, size);
        g_byte_array_append(bytes, piece, (guint)got);
    } while (got == size);
    service_picture_free(taken);
    return bytes;
}

static bool
restore(All *all, const GByteArray *bytes)
{
    return service_picture_restore(slice_of(bytes->data, bytes->len), SERVICE,
                                   all->state, &all->time, all->events,
                                   all->sessions);
}

static uint64_t
digest(const All *all)
{
    return service_picture_digest(SERVICE, all->state, all->time, all->events,
                                  all->sessions);
}

/* The bytes of a picture with the key "k" and the value "v". */
static const uint8_t old[] = {1, 0, 0, 0, 0, 0, 0, 0,   1,
                              0, 0, 0, 1, 0, 0, 0, 'k', 'v'};

START_TEST(without_sessions)
{
    All all = all_new(), other = all_new();
    g_autoptr(GByteArray) bytes = NULL;

    write_key(&all, "k", slice_text("v"));
    bytes = picture(&all, 512);
    ck_assert_uint_eq(bytes->len, sizeof(old));
    ck_assert_mem_eq(bytes->data, old, sizeof(old));
    ck_assert_uint_eq(digest(&all), SERVICE->digest(all.state));
    /* It replaces all that was there. */
    open_session(&other);
    ck_assert(restore(&other, bytes));
    ck_assert(service_sessions_none(other.sessions));
    ck_assert_uint_eq(digest(&other), digest(&all));
    all_free(&all);
    all_free(&other);
}
END_TEST

START_TEST(with_sessions)
{
    All all = all_new(), other = all_new();
    static const uint8_t large[1000];

    write_key(&all, "k", slice_of(large, sizeof(large)));
    open_session(&all);
    for (size_t size = 512; size <= 600; size++) {
        g_autoptr(GByteArray) bytes = picture(&all, size);

        ck_assert(restore(&other, bytes));
        ck_assert(!service_sessions_none(other.sessions));
        ck_assert_uint_eq(other.time, all.time);
        ck_assert_uint_eq(digest(&other), digest(&all));
        ck_assert_uint_ne(digest(&all), SERVICE->digest(all.state));
        g_byte_array_set_size(bytes, bytes->len - 1);
        ck_assert(!restore(&other, bytes));
    }
    all_free(&all);
    all_free(&other);
}
END_TEST

/* The value is the end of a picture with sessions, or all of one. */
START_TEST(imitations)
{
    All all = all_new(), other = all_new();
    g_autoptr(GByteArray) real = NULL, bytes = NULL;

    open_session(&all);
    real = picture(&all, 512);
    all_free(&all);
    all = all_new();
    write_key(&all, "k", slice_of(real->data + _i, real->len - (guint)_i));
    bytes = picture(&all, 512);
    ck_assert(restore(&other, bytes));
    ck_assert(service_sessions_none(other.sessions));
    ck_assert_uint_eq(digest(&other), digest(&all));
    all_free(&all);
    all_free(&other);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("service_picture");
    TCase *tests = tcase_create("pictures");
    SRunner *runner;
    int failed;

    tcase_add_test(tests, without_sessions);
    tcase_add_test(tests, with_sessions);
    tcase_add_loop_test(tests, imitations, 0, 17);
    suite_add_tcase(suite, tests);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
