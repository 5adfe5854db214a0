/* SPDX-License-Identifier: Apache-2.0 */
/* Tests when the time of commands is set back, with the counter's lease. */
#include <check.h>
#include <stdlib.h>

#include "nodes/probes.h"
#include "nodes/services/counter/counter_wire.h"
#include "nodes/services/counter/raft_counter.h"
#include "tests/nodes/raft/raft_net.h"

#define DAY (86400 * SIM_S)

static RaftNet *net;
static NodeId leader, follower;

static ServiceReply
ask(CounterRequest request)
{
    uint8_t bytes[COUNTER_WIRE_MAX];
    RaftNetAnswer answer;

    request.id = raft_net_next_id(net);
    request.lease = 20 * SIM_S;
    raft_net_ask_bytes(net, raft_net_leader(net),
                       slice_of(bytes, counter_wire_encode(&request, bytes)));
    ck_assert(raft_net_await(net, request.id, &answer));
    return answer.reply;
}

static ServiceStatus
acquire(uint64_t holder)
{
    return ask((CounterRequest){.verb = COUNTER_ACQUIRE, .session = holder})
        .status;
}

/* Runs for @duration, and returns how often the time was set back. */
static unsigned
rewinds_after(SimTime duration)
{
    raft_net_run(net, duration);
    return raft_net_probes(net, leader, PROBE_SERVICE_COMMAND);
}

/* Client 1 gets the lease while the leader's clock is a day ahead. */
static void
begin(void)
{
    net = raft_net_new(&raft_counter_program, 3, "session_timeout=20 s\n");
    raft_net_run(net, SIM_S);
    leader = raft_net_leader(net);
    follower = leader % 3 + 1;
    raft_net_clock(net, leader, DAY);
    ck_assert_int_eq(acquire(1), SERVICE_OK);
}

static void
finish(void)
{
    ck_assert_pstr_eq(raft_net_violation(net), NULL);
    raft_net_free(net);
}

START_TEST(leases_and_sessions_keep_the_time_that_they_have_left)
{
    uint64_t session = ask((CounterRequest){.verb = COUNTER_OPEN}).index;

    raft_net_clock(net, leader, 0);
    ck_assert_uint_eq(rewinds_after(19 * SIM_S), 1);
    ck_assert_int_eq(acquire(2), SERVICE_MISMATCH);
    for (NodeId id = 1; id <= 3; id++) {
        raft_net_crash(net, id);
        raft_net_restart(net, id);
    }
    raft_net_run(net, 2 * SIM_S);
    ck_assert_int_eq(acquire(2), SERVICE_OK);
    ck_assert_int_eq(
        ask((CounterRequest){.verb = COUNTER_ADD, .once = session}).status,
        SERVICE_EXPIRED);
}
END_TEST

/* A follower of an earlier release looks like one whose clock is ahead. */
START_TEST(a_follower_that_disagrees_keeps_the_time)
{
    raft_net_clock(net, follower, DAY);
    raft_net_run(net, SIM_S);
    raft_net_clock(net, leader, 0);
    ck_assert_uint_eq(rewinds_after(30 * SIM_S), 0);
    raft_net_crash(net, follower);
    ck_assert_uint_eq(rewinds_after(9 * SIM_S), 0);
    ck_assert_uint_eq(rewinds_after(2 * SIM_S), 1);
}
END_TEST

START_TEST(the_highest_clock_is_the_new_time)
{
    raft_net_clock(net, follower, 60 * SIM_S);
    raft_net_run(net, SIM_S);
    raft_net_clock(net, leader, 0);
    ck_assert_uint_eq(rewinds_after(78 * SIM_S), 1);
    ck_assert_int_eq(acquire(2), SERVICE_MISMATCH);
    raft_net_run(net, 3 * SIM_S);
    ck_assert_int_eq(acquire(2), SERVICE_OK);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("service_clock");
    TCase *tests = tcase_create("cluster");
    SRunner *runner;
    int failed;

    tcase_set_timeout(tests, 120);
    tcase_add_checked_fixture(tests, begin, finish);
    tcase_add_test(tests,
                   leases_and_sessions_keep_the_time_that_they_have_left);
    tcase_add_test(tests, a_follower_that_disagrees_keeps_the_time);
    tcase_add_test(tests, the_highest_clock_is_the_new_time);
    suite_add_tcase(suite, tests);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
