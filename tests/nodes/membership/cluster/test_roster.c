/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the roster with its default settings, through the requests of clients.
 * Nodes from 10 on do not run; the tests speak for their agents. */
#include <check.h>
#include <stdlib.h>

#include "nodes/membership/cluster/roster.h"
#include "nodes/membership/cluster/roster_program.h"
#include "nodes/membership/cluster/roster_service.h"
#include "nodes/frame.h"
#include "tests/nodes/raft/raft_net.h"

static RaftNet *net;
static Roster *roster;
static RosterOffer offer = SEEDBED__CLUSTER__OFFER__INIT;

static ServiceReply
send_to(NodeId node, RosterRequest request)
{
    uint8_t bytes[ROSTER_REQUEST_MAX] = {[FRAME_HEADER + 1] = SERVICE_CLUSTER};
    RaftNetAnswer answer;
    size_t size;

    request.id = request.id != 0 ? request.id : raft_net_next_id(net);
    request.offer = &offer;
    size = 2 + protobuf_c_message_pack(&request.base, bytes + FRAME_HEADER + 2);
    frame_header(bytes, size);
    raft_net_ask_bytes(net, node, slice_of(bytes, FRAME_HEADER + size));
    ck_assert(raft_net_await(net, request.id, &answer));
    return answer.reply;
}

static ServiceStatus
ask(RosterVerb verb, NodeId node)
{
    return send_to(raft_net_leader(net), roster_wire_ask(verb, node)).status;
}

static const RosterMember *
member(NodeId node)
{
    service_message_free(roster);
    roster = roster_wire_roster(
        send_to(raft_net_leader(net), roster_wire_ask(ROSTER_LIST, 0)).value);
    return roster_find(roster, node);
}

static ServiceReply
next(uint64_t after)
{
    RosterRequest request = roster_wire_ask(ROSTER_NEXT, 0);

    request.subscriber = 7;
    request.after = after;
    return send_to(raft_net_leader(net), request);
}

static void
begin(void)
{
    net = raft_net_new(&roster_program, 3,
                       "snapshot_threshold=8\nsnapshot_trailing=0\nsnapshot_"
                       "chunk=512 B\nsubscriber_timeout=60 s\n");
    raft_net_run(net, 2 * SIM_S);
}

static void
finish(void)
{
    ck_assert_pstr_eq(raft_net_violation(net), NULL);
    g_clear_pointer(&roster, service_message_free);
    raft_net_free(net);
}

static void
restart_all(void)
{
    for (NodeId node = 1; node <= 3; node++) {
        raft_net_crash(net, node);
        raft_net_restart(net, node);
    }
    raft_net_run(net, 2 * SIM_S);
}

START_TEST(a_hundred_wait_for_five_minutes)
{
    RosterRequest restarted = roster_wire_ask(ROSTER_JOIN, 10);

    for (NodeId node = 109; node >= 10; node--) {
        ck_assert_int_eq(ask(ROSTER_JOIN, node), SERVICE_OK);
    }
    restart_all();
    ck_assert_int_eq(ask(ROSTER_JOIN, 110), SERVICE_MISMATCH);
    raft_net_run(net, 297 * SIM_S);
    ck_assert_int_eq(member(10)->status, ROSTER_PENDING);
    raft_net_run(net, 3 * SIM_S);
    ask(ROSTER_JOIN, 10);
    ck_assert_int_eq(member(10)->status, ROSTER_EXPIRED);
    ck_assert_int_eq(ask(ROSTER_APPROVE, 10), SERVICE_MISMATCH);
    restarted.incarnation = 2;
    send_to(raft_net_leader(net), restarted);
    ck_assert_int_eq(member(10)->status, ROSTER_PENDING);
}
END_TEST

START_TEST(a_leaving_member_may_be_too_old)
{
    RosterState state = {0};
    RosterMember *old;

    member(1);
    state.roster = roster;
    for (size_t i = 0; i < roster->n_members; i++) {
        roster->members[i]->offer->revision = i != 1;
    }
    old = roster->members[1];
    old->incarnation = 1;
    old->status = ROSTER_LEAVING;
    ck_assert_uint_eq(roster_service.outdated(&state, 1), old->node);
    old->status = ROSTER_LEFT;
    ck_assert_uint_eq(roster_service.outdated(&state, 1), 0);
}
END_TEST

START_TEST(swim_only_informs_placement)
{
    NodeId node = raft_net_leader(net) % 3 + 1;

    raft_net_run(net, 3100 * SIM_MS); /* just after a heartbeat */
    ck_assert(roster_takes_work(member(node)));
    raft_net_crash(net, node);
    raft_net_run(net, 14800 * SIM_MS);
    ck_assert_int_eq(member(node)->swim, PROBE_VIEW_DEAD);
    ck_assert(!roster_takes_work(member(node)));
    ck_assert(!member(node)->offline);
    raft_net_run(net, 200 * SIM_MS);
    ck_assert(member(node)->offline);
}
END_TEST

START_TEST(removals_keep_a_quorum)
{
    raft_net_crash(net, 3);
    raft_net_run(net, 20 * SIM_S);
    ck_assert_int_eq(ask(ROSTER_REMOVE, 1), SERVICE_MISMATCH);
    ck_assert_int_eq(ask(ROSTER_REMOVE, 3), SERVICE_OK);
    ck_assert_int_eq(ask(ROSTER_REMOVE, 1), SERVICE_OK);
    raft_net_run(net, 2 * SIM_S);
    raft_net_crash(net, 1);
    ck_assert_int_eq(ask(ROSTER_REMOVE, 2), SERVICE_MISMATCH);
    ck_assert_int_eq(member(1)->status, ROSTER_REMOVED);
}
END_TEST

/* The request comes before the leader can notice the failure, or after. */
START_TEST(a_removal_just_after_a_failure_keeps_the_quorum)
{
    NodeId leader = raft_net_leader(net), failed = leader % 3 + 1;
    NodeId node = _i % 2 == 0 ? leader : failed % 3 + 1;
    bool noticed = _i >= 2;

    raft_net_crash(net, failed);
    raft_net_run(net, noticed ? 1500 * SIM_MS : 0);
    ck_assert_int_eq(ask(ROSTER_REMOVE, node),
                     noticed ? SERVICE_MISMATCH : SERVICE_OK);
    raft_net_run(net, 3 * SIM_S);
    ck_assert_uint_eq(raft_net_leader(net), leader);
    ck_assert_int_eq(member(node)->raft, SERVICE_VOTER);
    ck_assert_int_eq(ask(ROSTER_RESUME, node),
                     noticed ? SERVICE_OK : SERVICE_MISMATCH);
    raft_net_restart(net, failed);
    raft_net_run(net, 3 * SIM_S);
    ck_assert_int_eq(member(node)->status,
                     noticed ? ROSTER_ACTIVE : ROSTER_REMOVED);
}
END_TEST

START_TEST(a_failed_promotion_holds_up_no_removal)
{
    NodeId leader;
    unsigned before;

    raft_net_free(net);
    net = raft_net_new(&roster_program, 4, "founders=3\n");
    raft_net_run(net, 2 * SIM_S);
    leader = raft_net_leader(net);
    before = raft_net_probes(net, leader, PROBE_RAFT_MEMBERS);
    ck_assert_int_eq(ask(ROSTER_APPROVE, 4), SERVICE_OK);
    /* The second configuration begins the promotion. */
    while (raft_net_probes(net, leader, PROBE_RAFT_MEMBERS) < before + 2) {
        raft_net_run(net, 10 * SIM_US);
    }
    raft_net_crash(net, 4);
    ck_assert_int_eq(ask(ROSTER_REMOVE, leader), SERVICE_OK);
    raft_net_run(net, 2 * SIM_S);
    ck_assert_int_eq(member(leader)->status, ROSTER_REMOVED);
    ck_assert_int_eq(member(4)->raft, SERVICE_LEARNER);
    raft_net_restart(net, 4);
    raft_net_run(net, 2 * SIM_S);
    ck_assert_int_eq(member(4)->raft, SERVICE_VOTER);
}
END_TEST

START_TEST(a_node_that_has_left_stays_drained_and_can_be_removed)
{
    for (unsigned i = 0; i < 2; i++) {
        ask(ROSTER_JOIN, 10);
        ask(ROSTER_APPROVE, 10);
        ck_assert_int_eq(roster_takes_work(member(10)), i == 0);
        ask(ROSTER_DRAIN, 10);
        ask(ROSTER_LEAVE, 10);
        raft_net_run(net, SIM_S);
        ck_assert_int_eq(member(10)->status, ROSTER_LEFT);
    }
    ck_assert_int_eq(ask(ROSTER_REMOVE, 10), SERVICE_OK);
    ask(ROSTER_JOIN, 10);
    ck_assert_int_eq(member(10)->status, ROSTER_REMOVED);
    ck_assert(!member(10)->draining);
    for (unsigned i = 0; i < 2; i++) {
        ck_assert_int_eq(ask(ROSTER_FORGET, 10), SERVICE_OK);
        ck_assert_int_eq(ask(ROSTER_FORGET, 99), SERVICE_MISMATCH);
    }
}
END_TEST

START_TEST(requests_that_change_nothing)
{
    RosterRequest late = roster_wire_ask(ROSTER_JOIN, 10);
    NodeId leader = raft_net_leader(net);

    ask(ROSTER_JOIN, 10);
    ck_assert_uint_eq(
        send_to(leader % 3 + 1, roster_wire_ask(ROSTER_APPROVE, 10)).leader,
        leader);
    for (RosterVerb verb = ROSTER_FOUND; verb <= ROSTER_RELEASE; verb++) {
        ck_assert_int_eq(ask(verb, 10), SERVICE_INVALID);
    }
    ck_assert_int_eq(member(10)->status, ROSTER_PENDING);
    late.id = raft_net_next_id(net);
    ask(ROSTER_LEAVE, 10);
    send_to(leader, late);
    ck_assert_int_eq(member(10)->status, ROSTER_UNKNOWN);
}
END_TEST

START_TEST(a_member_keeps_its_role)
{
    offer.worker = true;
    ask(ROSTER_JOIN, 10);
    ask(ROSTER_APPROVE, 10);
    offer.worker = false;
    offer.cpus = 8;
    ask(ROSTER_HEARTBEAT, 10);
    ck_assert(member(10)->offer->worker);
    ck_assert_uint_eq(member(10)->offer->cpus, 8);
}
END_TEST

START_TEST(subscriptions_resume_and_expire)
{
    uint64_t first, second;

    ck_assert_int_eq(next(SERVICE_RESUME).status, SERVICE_EXPIRED);
    ck_assert(next(0).absent);
    ask(ROSTER_DRAIN, 1);
    ask(ROSTER_RESUME, 1);
    first = next(SERVICE_RESUME).index;
    second = next(first).index;
    ck_assert_uint_gt(second, first);
    raft_net_run(net, 55 * SIM_S);
    restart_all();
    ck_assert_uint_eq(next(SERVICE_RESUME).index, second);
    ck_assert(!next(second).absent); /* the new leader */
    ck_assert_int_eq(next(first).status, SERVICE_MISMATCH);
    raft_net_run(net, 61 * SIM_S);
    ck_assert_int_eq(next(second).status, SERVICE_EXPIRED);
    ck_assert(next(0).absent);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("roster");
    TCase *tests = tcase_create("cluster");
    SRunner *runner;
    int failed;

    tcase_add_checked_fixture(tests, begin, finish);
    tcase_add_test(tests, a_hundred_wait_for_five_minutes);
    tcase_add_test(tests, a_leaving_member_may_be_too_old);
    tcase_add_test(tests, swim_only_informs_placement);
    tcase_add_test(tests, removals_keep_a_quorum);
    tcase_add_loop_test(tests, a_removal_just_after_a_failure_keeps_the_quorum,
                        0, 4);
    tcase_add_test(tests, a_failed_promotion_holds_up_no_removal);
    tcase_add_test(tests,
                   a_node_that_has_left_stays_drained_and_can_be_removed);
    tcase_add_test(tests, requests_that_change_nothing);
    tcase_add_test(tests, a_member_keeps_its_role);
    tcase_add_test(tests, subscriptions_resume_and_expire);
    suite_add_tcase(suite, tests);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
