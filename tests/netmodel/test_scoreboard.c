/* SPDX-License-Identifier: Apache-2.0 */
/* When a message is through, if chosen transmissions are lost. */
#include "netmodel/scoreboard.h"

#include <check.h>
#include <stdlib.h>

#define ROUND_TRIP (20 * SIM_MS)
#define TIME_OUT   (200 * SIM_MS)

/* Sends @count segments from @began on, and loses transmission n if @lost has
 * bit n, or its acknowledgement with bit 32 + n. Returns the milliseconds until
 * the last one leaves. */
static uint64_t
transfer(Scoreboard *board, SimTime began, uint64_t count, uint64_t lost)
{
    uint64_t end = board->next + count * LINK_SEGMENT_SIZE;
    SimTime now = began;

    while (board->through < end) {
        LinkBurst burst = {.segment_size = LINK_SEGMENT_SIZE};

        if (scoreboard_choose(board, now,
                              MIN(end - board->next, LINK_SEGMENT_SIZE),
                              &burst)) {
            burst.lost = lost & 1;
            scoreboard_sent(board, now, &burst,
                            burst.lost ? 0 : now + ROUND_TRIP, lost >> 32 & 1);
            lost = lost >> 1 & ~(UINT64_C(1) << 31);
        } else if (scoreboard_due(board) != SIM_NEVER) {
            ck_assert_uint_gt(scoreboard_due(board), now);
            now = scoreboard_due(board);
        } else {
            now += ROUND_TRIP + TIME_OUT;
            if (!scoreboard_probe(board)) {
                scoreboard_time_out(board);
            }
        }
    }
    return (now - began) / SIM_MS;
}

static const struct {
    uint64_t count, lost, ms, window;
} losses[] = {
    {10, 0, 0, 10},    /* the first window */
    {150, 0, 60, 80},  /* slow start */
    {4, 0x1, 20, 7},   /* three segments reveal the loss */
    {2, 0x1, 25, 7},   /* one does after a quarter of a round trip more */
    {9, 0x5, 20, 7},   /* two losses in a window count once */
    {1, 0x1, 220, 7},  /* nothing reveals it */
    {2, 0x3, 62, 7},   /* a probe after two round trips reveals the other */
    {4, 0x11, 240, 1}, /* the retransmission is lost, too */
    {11, 0x1ffull << 32, 20, 20},  /* the last acknowledgement replaces nine */
    {4, 0xeull << 32 | 1, 62, 10}, /* nothing reveals the loss before a probe */
};

START_TEST(test_losses)
{
    Scoreboard board;

    scoreboard_init(&board, ROUND_TRIP, TIME_OUT);
    ck_assert_uint_eq(
        transfer(&board, SIM_S, losses[_i].count, losses[_i].lost),
        losses[_i].ms);
    ck_assert_uint_eq(board.cubic.window, losses[_i].window);
    scoreboard_clear(&board);
}
END_TEST

START_TEST(test_silence)
{
    Scoreboard board;

    scoreboard_init(&board, ROUND_TRIP, TIME_OUT);
    ck_assert_uint_eq(transfer(&board, SIM_S, 150, 0), 60);
    ck_assert_uint_eq(transfer(&board, 1100 * SIM_MS, 150, 0), 0);
    ck_assert_uint_eq(transfer(&board, 5 * SIM_S, 150, 0), 60);
    scoreboard_clear(&board);
}
END_TEST

/* After a lost acknowledgement, the round trip seems to be 200 ms longer. */
START_TEST(test_interval)
{
    Scoreboard board;

    scoreboard_init(&board, ROUND_TRIP, 10 * SIM_MS);
    transfer(&board, SIM_S, 1, UINT64_C(1) << 32);
    transfer(&board, 1200 * SIM_MS, 1, 0);
    ck_assert_uint_eq(scoreboard_interval(&board), (45 + 4 * 50) * SIM_MS);
    scoreboard_clear(&board);
}
END_TEST

/* RFC 9438: from 700, the window is back at 1,000 after K = 9.1 s. */
START_TEST(test_curve)
{
    Cubic cubic = {.window = 1000};

    cubic_reduce(&cubic);
    for (SimTime now = SIM_S; now < 19 * SIM_S; now += 100 * SIM_MS) {
        double t = (double)(now - SIM_S) / SIM_S - 9.086;

        ck_assert_double_eq_tol(cubic.window, 1000 + 0.4 * t * t * t, 15);
        cubic_grow(&cubic, now, 100 * SIM_MS, cubic.window);
    }
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("scoreboard");
    TCase *tcase = tcase_create("all");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_add_loop_test(tcase, test_losses, 0, G_N_ELEMENTS(losses));
    tcase_add_test(tcase, test_silence);
    tcase_add_test(tcase, test_interval);
    tcase_add_test(tcase, test_curve);
    suite_add_tcase(suite, tcase);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
