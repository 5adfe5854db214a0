/* SPDX-License-Identifier: Apache-2.0 */
/* Tests several services on one log: the key-value store and two counters. */
#include <check.h>
#include <stdlib.h>

#include "nodes/services/counter/counter_wire.h"
#include "nodes/services/counter/raft_counter.h"
#include "nodes/frame.h"
#include "nodes/probes.h"
#include "nodes/service/service_album.h"
#include "nodes/service/service_members.h"
#include "tests/nodes/raft/raft_net_kv.h"

static RaftNet *net;
static Service twin;
static const Service *services[] = {&raft_kv_service, &raft_counter_service,
                                    &twin};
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
    twin.name = "twin";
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

static void
halted(NodeId id, const char *words)
{
    const char *reason = raft_net_halted(net, id);

    ck_assert_ptr_nonnull(reason);
    ck_assert_msg(g_pattern_match_simple(words, reason), "%s", reason);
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
    halted(1, "the snapshot has service 32, which this program lacks*");
    finish();
}
END_TEST

static void
restart(NodeId id)
{
    raft_net_crash(net, id);
    raft_net_restart(net, id);
    raft_net_run(net, 3 * SIM_S);
}

/* With the right program, the node catches up from the files that it has. */
static void
finish_repaired(NodeId id)
{
    make_twin();
    services[1] = &raft_counter_service;
    services[2] = &twin;
    service_count = 3;
    restart(id);
    fill();
    raft_net_run(net, SIM_S);
    ck_assert_pstr_eq(raft_net_halted(net, id), NULL);
    ck_assert_uint_eq(raft_net_applied(net, id),
                      raft_net_applied(net, raft_net_leader(net)));
    finish();
}

START_TEST(command_of_a_missing_service)
{
    NodeId id;

    begin(3, "log");
    id = raft_net_leader(net) % 3 + 1;
    service_count = 1;
    restart(id);
    ASK(_i ? SERVICE_OWN : SERVICE_COUNTER, COUNTER_ACQUIRE);
    fill();
    halted(id, _i ? "the log has service 32,*"
                  : "the log has service 1 (raft-counter),*");
    ck_assert_ptr_null(raft_net_last_file(net, id, "raft-snapshot"));
    finish_repaired(id);
}
END_TEST

static bool
restore_refuses(void *state, Slice bytes)
{
    (void)state, (void)bytes;
    return false;
}

static bool
restore_forgets(void *state, Slice bytes)
{
    (void)state, (void)bytes;
    return true;
}

static uint64_t
other_digest(void *state)
{
    return raft_counter_service.digest(state) + 1;
}

/* The node reads the snapshot from its disk, or gets it from the leader. */
START_TEST(snapshot_that_does_not_fit)
{
    static const char *const reasons[] = {
        "twin: *intact, but cannot be read*",
        "twin: *intact, but restore() gives another state*",
        "raft-kv or raft-counter or twin: *another digest*",
        "twin: *in place 3, not 2*",
        "the snapshot has service 32,*",
    };
    NodeId id;

    begin(3, "log");
    id = raft_net_leader(net) % 3 + 1;
    raft_net_isolate(net, id, _i % 2);
    ASK(SERVICE_OWN, COUNTER_ACQUIRE);
    fill();
    /* All nodes share `twin`, so they must finish their snapshots first. */
    raft_net_run(net, SIM_S);
    switch (_i / 2) {
    case 0:
        twin.restore = restore_refuses;
        break;
    case 1:
        twin.restore = restore_forgets;
        break;
    case 2:
        twin.digest = other_digest;
        break;
    case 3:
        services[1] = &twin;
        services[2] = &raft_counter_service;
        break;
    default:
        service_count = 2;
    }
    raft_net_isolate(net, id, false);
    restart(id);
    halted(id, reasons[_i / 2]);
    finish_repaired(id);
}
END_TEST

START_TEST(future_events_cannot_be_acknowledged)
{
    uint64_t last;

    begin(3, "log");
    ASK(SERVICE_OWN, COUNTER_ACQUIRE);
    last = ASK(SERVICE_OWN, COUNTER_NEXT).index;
    ck_assert_int_eq(ASK(SERVICE_OWN, COUNTER_NEXT, .after = last + 1).status,
                     SERVICE_INVALID);
    ck_assert_int_eq(
        ASK(SERVICE_OWN, COUNTER_NEXT, .after = UINT64_MAX - 1).status,
        SERVICE_INVALID);
    ASK(SERVICE_OWN, COUNTER_ADD);
    expect(ASK(SERVICE_OWN, COUNTER_NEXT), 1);
    last = ASK(SERVICE_OWN, COUNTER_ADD).index;
    ck_assert(ASK(SERVICE_OWN, COUNTER_NEXT, .after = last).absent);
    ck_assert(ASK(SERVICE_OWN, COUNTER_NEXT, .after = UINT64_MAX).absent);
    finish();
}
END_TEST

START_TEST(members_of_a_service_with_short_requests)
{
    uint8_t bytes[SERVICE_MEMBERS_MAX];
    ServiceAdminister list = {.verb = SERVICE_LIST};
    RaftNetAnswer answer;

    make_twin();
    twin.request_max = 1;
    services[0] = &twin;
    service_count = 1;
    net = raft_net_new(&program, 3, "");
    services[0] = &raft_kv_service;
    raft_net_run(net, SIM_S);
    list.id = raft_net_next_id(net);
    raft_net_ask_bytes(net, raft_net_leader(net),
                       slice_of(bytes, service_members_encode(&list, bytes)));
    ck_assert(raft_net_await(net, list.id, &answer));
    ck_assert_int_eq(answer.reply.status, SERVICE_OK);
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
    tcase_add_loop_test(tests, command_of_a_missing_service, 0, 2);
    tcase_add_loop_test(tests, snapshot_that_does_not_fit, 0, 10);
    tcase_add_test(tests, future_events_cannot_be_acknowledged);
    tcase_add_test(tests, members_of_a_service_with_short_requests);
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
