/* SPDX-License-Identifier: Apache-2.0 */
/* Tests several services on one log: the key-value store and two counters. */
#include <check.h>
#include <stdlib.h>

#include "nodes/counter/counter_wire.h"
#include "nodes/counter/raft_counter.h"
#include "nodes/frame.h"
#include "nodes/probes.h"
#include "nodes/service/service_album.h"
#include "tests/nodes/raft/raft_net_kv.h"

static RaftNet *net;
static Service twin;
static const Service *const services[] = {&raft_kv_service,
                                          &raft_counter_service, &twin};
static unsigned service_count;

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    return service_make_all(services, service_count, setup, error, error_size);
}

static const NodeProgram program = {
    .make = make, .step = service_step, .free = service_free};

static void
finish(void)
{
    ck_assert_pstr_eq(raft_net_violation(net), NULL);
    raft_net_free(net);
}

static void
make_twin(void)
{
    twin = raft_counter_service;
    twin.number = SERVICE_OWN;
    twin.channel = 32;
}

static void
begin(unsigned count, const char *reads)
{
    g_autofree char *config =
        g_strconcat("snapshot_threshold=5\nsnapshot_trailing=0\nsnapshot_chunk="
                    "512 B\nreads=",
                    reads, NULL);

    make_twin();
    service_count = count;
    net = raft_net_new(&program, 3, config);
    raft_net_run(net, SIM_S);
}

static ServiceReply
ask(uint8_t number, CounterRequest request)
{
    uint8_t bytes[2 + COUNTER_WIRE_MAX];
    RaftNetAnswer answer;
    size_t size;

    request.id = request.id != 0 ? request.id : raft_net_next_id(net);
    request.session = 7;
    request.lease = 3600 * SIM_S;
    size = 2 + counter_wire_encode(&request, bytes + 2);
    frame_header(bytes, size - FRAME_HEADER);
    bytes[FRAME_HEADER] = SERVICE_ADDRESS;
    bytes[FRAME_HEADER + 1] = number;
    raft_net_forget_answer(net, request.id);
    raft_net_ask_bytes(net, raft_net_leader(net), slice_of(bytes, size));
    ck_assert(raft_net_await(net, request.id, &answer));
    return answer.reply;
}

#define ASK(number, ...) ask(number, (CounterRequest){.verb = __VA_ARGS__})

static void
expect(ServiceReply reply, unsigned digit)
{
    ck_assert_int_eq(reply.status, SERVICE_OK);
    ck_assert_uint_eq(reply.value.size, 1);
    ck_assert_uint_eq(reply.value.data[0], '0' + digit);
}

/* Writes until a snapshot of many pieces covers all that came before. */
static void
fill(void)
{
    static const uint8_t large[9000];

    for (unsigned i = 0; i < 12; i++) {
        ck_assert(raft_net_write(net, "large", slice_of(large, sizeof(large))));
        raft_net_run(net, 50 * SIM_MS);
    }
}

static void
restart_all(void)
{
    for (NodeId id = 1; id <= 3; id++) {
        raft_net_crash(net, id);
        raft_net_restart(net, id);
    }
    raft_net_run(net, 2 * SIM_S);
}

START_TEST(sessions_and_events)
{
    const uint8_t numbers[] = {SERVICE_COUNTER, SERVICE_OWN};
    uint64_t sessions[2], after[2] = {0};

    begin(3, _i ? "index" : "log");
    for (unsigned i = 0; i < 2; i++) {
        sessions[i] = ASK(numbers[i], COUNTER_OPEN).index;
        ck_assert(ASK(numbers[i], COUNTER_NEXT).absent);
        ck_assert_int_eq(ASK(numbers[i], COUNTER_ACQUIRE).status, SERVICE_OK);
    }
    ck_assert_int_eq(ASK(numbers[0], COUNTER_ADD, .once = sessions[1]).status,
                     SERVICE_EXPIRED);
    for (unsigned round = 0; round < 8; round++) {
        unsigned i = round % 2;
        ServiceReply added = ASK(numbers[i], COUNTER_ADD, .once = sessions[i]),
                     event;
        NodeId old = raft_net_leader(net);

        raft_net_crash(net, old);
        fill();
        raft_net_restart(net, old);
        raft_net_run(net, 3 * SIM_S);
        ck_assert_uint_eq(raft_net_applied(net, old),
                          raft_net_applied(net, raft_net_leader(net)));
        ck_assert_uint_gt(raft_net_probes(net, old, PROBE_RAFT_RESTORE), 0);
        restart_all();
        ck_assert_uint_eq(
            ASK(numbers[i], COUNTER_ADD, .id = added.id, .once = sessions[i])
                .index,
            added.index);
        expect(ASK(numbers[i], COUNTER_READ), round / 2 + 1);
        ck_assert(ASK(numbers[!i], COUNTER_NEXT, .after = after[!i]).absent);
        event = ASK(numbers[i], COUNTER_NEXT, .after = after[i]);
        expect(event, round / 2 + 1);
        ck_assert_uint_eq(event.index, added.index);
        after[i] = event.index;
    }
    finish();
}
END_TEST

START_TEST(services_are_appended)
{
    RaftNetAnswer answer;

    begin(1, "log");
    ck_assert(raft_net_write(net, "k", slice_text("5")));
    while (service_count < 3) {
        uint8_t number = (uint8_t)services[service_count]->number;

        fill();
        service_count++;
        restart_all();
        ASK(number, COUNTER_ACQUIRE);
        ASK(number, COUNTER_ADD);
        expect(ASK(number, COUNTER_READ), 1);
    }
    expect(ASK(SERVICE_COUNTER, COUNTER_READ), 1);
    ck_assert(raft_net_await(net,
                             raft_net_ask(net, raft_net_leader(net),
                                          KV_VERB_READ, "k", slice_text("")),
                             &answer));
    expect(answer.reply, 5);
    /* A node does not drop the state of a service that it lacks. */
    fill();
    service_count--;
    restart_all();
    ck_assert_ptr_nonnull(raft_net_halted(net, 1));
    finish();
}
END_TEST

START_TEST(routes)
{
    static const struct {
        Channel channel;
        uint8_t bytes[COUNTER_WIRE_MAX + 1];
        size_t size;
        int place;
    } rows[] = {
        {CHANNEL_CLIENT, {8}, 2, 0},
        {CHANNEL_CLIENT, {0}, 1, 0},
        {32, {8}, 2, 2},
        {32, {0, 1}, 2, 1},
        {32, {0, 9}, 2, -1},
        {32, {0, 255}, 2, -1},
        {32, {0, 1}, COUNTER_WIRE_MAX + 1, -1},
    };
    Slice request = slice_of(rows[_i].bytes, rows[_i].size);
    ServiceGroup group;

    make_twin();
    service_group_init(&group, services, 3);
    ck_assert_ptr_eq(service_group_route(
                         &group, link_stream(9, rows[_i].channel, 1), &request),
                     rows[_i].place < 0 ? NULL : &group.parts[rows[_i].place]);
    service_group_clear(&group);
}
END_TEST

START_TEST(albums)
{
    ServiceGroup group;
    ServiceAlbum *album;
    uint8_t bytes[512];
    uint64_t digest;
    size_t size;

    make_twin();
    service_group_init(&group, services, 3);
    digest = service_album_digest(&group);
    album = service_album_new(&group);
    size = service_album_read(album, bytes, sizeof(bytes));
    for (size_t cut = 0; cut < size; cut++) {
        ck_assert(!service_album_restore(&group, slice_of(bytes, cut)));
    }
    for (unsigned i = 1; i < 3; i++) {
        ck_assert(service_album_restore(&group, slice_of(bytes, size)));
        ck_assert_uint_eq(service_album_digest(&group), digest);
        ++*(uint64_t *)group.parts[i].state;
        ck_assert_uint_ne(service_album_digest(&group), digest);
    }
    service_album_free(album);
    service_group_clear(&group);
}
END_TEST

static void
refused(const char *words)
{
    NodeSetup setup = {.self = 1, .node_count = 1, .config = ""};
    char error[200];

    ck_assert_ptr_null(
        service_make_all(services, 3, &setup, error, sizeof(error)));
    ck_assert_msg(strstr(error, words) != NULL, "%s", error);
    make_twin();
}

START_TEST(mistakes)
{
    make_twin();
    twin.number = SERVICE_COUNTER;
    refused("the same number");
    twin.channel = CHANNEL_CLIENT;
    refused("the same number or channel");
    twin.number = SERVICE_KV;
    refused("its number");
    twin.channel = CHANNEL_RAFT;
    refused("its channel");
    twin.request_max = SIZE_MAX;
    refused("request_max");
    twin.restore = NULL;
    refused("missing");
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("service_group");
    TCase *tests = tcase_create("cluster");
    SRunner *runner;
    int failed;

    tcase_add_loop_test(tests, sessions_and_events, 0, 2);
    tcase_add_test(tests, services_are_appended);
    tcase_add_loop_test(tests, routes, 0, 7);
    tcase_add_test(tests, albums);
    tcase_add_test(tests, mistakes);
    suite_add_tcase(suite, tests);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
