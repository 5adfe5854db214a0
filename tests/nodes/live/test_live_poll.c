/* SPDX-License-Identifier: Apache-2.0 */
/* When the loop polls, and when it sleeps. */
#include "nodes/live/live_poll.h"

#include <check.h>
#include <stdlib.h>

#define WINDOW (400 * SIM_US)

static LivePoll state;
static SimTime now;

/* Lets an input come after @wait. Returns true if the loop then polls. */
static bool
hear(SimTime wait, SimTime window)
{
    state.heard = now += wait;
    return live_poll_is_due(&state, now, window);
}

static void
begin(void)
{
    state = (LivePoll){0};
    now = SIM_S;
}

static void
warm_up(void)
{
    for (unsigned i = 0; i < 100; i++) {
        hear(WINDOW / 2, WINDOW);
    }
}

START_TEST(test_polls_until_the_window_ends)
{
    ck_assert(!hear(WINDOW / 2, WINDOW));
    warm_up();
    ck_assert(live_poll_is_due(&state, now + WINDOW - 1, WINDOW));
    ck_assert(!live_poll_is_due(&state, now + WINDOW, WINDOW));
    ck_assert_msg(hear(10 * WINDOW, WINDOW), "one long wait ends it");
}
END_TEST

START_TEST(test_zero_is_off)
{
    warm_up();
    ck_assert(!hear(1, 0));
}
END_TEST

/* Each request causes five inputs, and the next one comes much later. */
START_TEST(test_sleeps_between_rare_requests)
{
    warm_up();
    for (unsigned request = 0; request < 100; request++) {
        bool polled = hear(5 * WINDOW, WINDOW);

        for (unsigned i = 0; i < 4; i++) {
            polled |= hear(WINDOW / 4, WINDOW);
        }
        ck_assert(!polled || request < 10);
    }
}
END_TEST

START_TEST(test_makes_way_for_a_busy_program)
{
    warm_up();
    live_poll_yielded(&state, now, 50 * SIM_US);
    ck_assert(hear(WINDOW / 2, WINDOW));
    live_poll_yielded(&state, now, _i == 0 ? 3 * SIM_MS : 60 * SIM_S);
    for (SimTime end = now + 100 * SIM_MS; now < end;) {
        ck_assert(!hear(WINDOW / 2, WINDOW));
    }
    ck_assert(hear(SIM_S, WINDOW));
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("live_poll");
    TCase *cases = tcase_create("live_poll");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_add_checked_fixture(cases, begin, NULL);
    tcase_add_test(cases, test_polls_until_the_window_ends);
    tcase_add_test(cases, test_zero_is_off);
    tcase_add_test(cases, test_sleeps_between_rare_requests);
    tcase_add_loop_test(cases, test_makes_way_for_a_busy_program, 0, 2);
    suite_add_tcase(suite, cases);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
