/* SPDX-License-Identifier: Apache-2.0 */
/* A leader with endless entries fills a link, but never its host's queue. */
#include "config.h"

#include "nodes/raft/raft_flow.h"

#include <check.h>
#include <glib.h>
#include <stdlib.h>

#define MESSAGES 20'000u

static const struct {
    uint64_t rate;         /* bytes per second */
    SimTime first, second; /* the round trip, before and after a pause */
} links[] = {
    {250'000, SIM_MS, SIM_MS},
    {250'000, 300 * SIM_MS, 300 * SIM_MS},
    {125'000'000, SIM_MS / 10, SIM_MS / 10},
    {125'000'000, 100 * SIM_MS, 100 * SIM_MS},
    {125'000'000, SIM_MS, 100 * SIM_MS},
    {12'500'000, 300 * SIM_MS, SIM_MS},
};

/* Sends until all messages are answered. Returns the time at the end. */
static SimTime
fill(RaftFlow *flow, uint64_t rate, SimTime round_trip, SimTime now)
{
    g_autofree SimTime *answers = g_new(SimTime, MESSAGES);
    SimTime each = (uint64_t)DATAGRAM_MAX * SIM_S / rate, free_at = now;
    uint64_t before = flow->sent;

    for (unsigned sent = 0, done = 0; done < MESSAGES; done++) {
        for (; sent < MESSAGES && raft_flow_has_room(flow); sent++) {
            free_at = MAX(free_at, now) + each;
            ck_assert_uint_lt((free_at - now) / each * DATAGRAM_MAX, 1u << 20);
            answers[sent] = free_at + round_trip;
            raft_flow_send(flow, DATAGRAM_MAX, now);
        }
        ck_assert_uint_gt(sent, done);
        now = answers[done];
        raft_flow_answer(flow, before + (uint64_t)(done + 1) * DATAGRAM_MAX,
                         now);
    }
    /* The second half has kept the link busy. */
    ck_assert_uint_lt(now - answers[MESSAGES / 2],
                      each * MESSAGES / 2 * 105 / 100);
    return now;
}

START_TEST(follows_the_link)
{
    RaftFlow flow = {};
    SimTime now = fill(&flow, links[_i].rate, links[_i].first, 0);

    /* A single message passes between the two floods. */
    raft_flow_send(&flow, 100, now);
    now += links[_i].second;
    raft_flow_answer(&flow, flow.sent, now);
    now = fill(&flow, links[_i].rate, links[_i].second, now);
    raft_flow_send(&flow, 1u << 30, now);
    ck_assert(!raft_flow_has_room(&flow));
    raft_flow_lose(&flow);
    ck_assert(raft_flow_has_room(&flow));
}
END_TEST

/* A link can get shorter while it is never empty. */
START_TEST(takes_a_shorter_round_trip_at_once)
{
    RaftFlow flow = {};

    raft_flow_send(&flow, 100, 0);
    raft_flow_send(&flow, DATAGRAM_MAX, 0);
    raft_flow_answer(&flow, 100, SIM_S);
    raft_flow_send(&flow, DATAGRAM_MAX, SIM_S);
    raft_flow_answer(&flow, flow.sent, SIM_S + SIM_MS);
    ck_assert_uint_eq(flow.held, flow.sent - 100);
}
END_TEST

int
main()
{
    Suite *suite = suite_create("raft_flow");
    TCase *tcase = tcase_create("raft_flow");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_set_timeout(tcase, 60);
    tcase_add_loop_test(tcase, follows_the_link, 0, G_N_ELEMENTS(links));
    tcase_add_test(tcase, takes_a_shorter_round_trip_at_once);
    suite_add_tcase(suite, tcase);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
