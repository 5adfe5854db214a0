/* SPDX-License-Identifier: Apache-2.0 */
/* Each rule of the controller has a row that fails without it. */
#include "config.h"

#include "nodes/raft/controller.h"

#include <check.h>
#include <glib.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define MESSAGES 20'000u

/* A row is a list of steps. Times are in ms, and the timeout is 300 ms. Each
 * request has a load of 1,000.
 *
 *   add N, urgent N   N requests come
 *   flood             requests come until one is refused
 *   commit N TOOK     the N oldest are committed together; 0: all
 *   wait TIME, lead, trial, stuck_times N
 *   window N          exactly N requests of clients may wait
 *   base TIME, state NUMBER, batch HELD BYTES
 *   backlog TIME 0|1  whether such a wait is one
 *   stays N FLAGS     the leader stays in the next N looks
 *   stuck|disk|tries FLAGS   it gives way in the next look
 *
 * FLAGS describe a look. Without any, entries come and are committed at once.
 *   s: nothing moves    l: commits take two timeouts   w: they take one
 *   r: refusals         a: the queue has arrived       d: all disks are slow
 *   o: the own disk is late   e: others cannot elect   i: no entries come
 *   t: the timer is a timeout late                     z: the leader rests
 *   q: rare refusals    b: a backlog */
#define FAST   "add 1; commit 1 10; "
#define QUEUES FAST "add 100; commit 0 50; "
#define LIMITS QUEUES "flood; commit 0 120; "
#define SLOW   "add 1; commit 1 200; add 100; commit 0 2000; flood; "
#define TRIED  "stays 12 l; tries l; lead; "
static const char *const rows[] = {
    /* Without a queue, a burst may have 1 MiB, or 1.2 s of work, or a
     * wait's. */
    "state 0; window 1049",
    "add 1; commit 1 1; window 1200",
    "add 1; commit 1 200; add 300; commit 0 200; state 0; window 2550",
    "add 1; commit 1 1; add 900; commit 0 1; window 262144",
    /* A queue may hold two base times and the margin, but at first 16 KiB. */
    QUEUES "state 1; window 240",
    FAST "add 4; commit 0 40; window 17",
    FAST "add 4; commit 0 40; flood; commit 0 170; state 2; window 12",
    FAST "add 4; commit 0 40; flood; commit 0 1700; window 3",
    /* The rate follows the queue down, and doubles at most. */
    LIMITS "add 100; commit 0 100; window 120",
    LIMITS "add 240; commit 0 15; window 480",
    LIMITS "add 1; commit 1 10; window 240",
    LIMITS "wait 1600; state 2; wait 100; window 2400; state 0",
    /* Urgent requests take room, and shorten the wait. */
    LIMITS "urgent 40; window 200",
    LIMITS "urgent 1; commit 1 10; window 50; wait 300; window 240",
    FAST "urgent 4; commit 0 40; window 3",
    /* The base time is the shortest, until light loads are slow twice. */
    "add 1; commit 1 50; add 1; commit 1 10; base 10",
    LIMITS "add 1; commit 1 150; base 10; add 1; commit 1 150; base 150",
    LIMITS "add 1; commit 1 90; add 1; commit 1 90; base 10",
    LIMITS "add 1; commit 1 150; add 5; commit 0 150; base 10",
    LIMITS "add 1; commit 1 150; urgent 100; commit 0 150; base 10",
    LIMITS "add 1; commit 1 150; add 1; commit 1 90; base 10",
    "add 1; commit 1 200; add 1; commit 1 200; add 1; commit 1 300; add 1; "
    "commit 1 300; base 200",
    /* If the rate drops, all commits have got slower. */
    FAST "add 5; commit 0 400; base 400; state 0",
    FAST "add 5; commit 0 400; add 5; commit 0 450; base 400",
    LIMITS "add 5; commit 0 400; base 10",
    LIMITS "add 50; commit 0 70; window 86",
    /* If it only sinks, the wait has to be longer to show a queue. */
    FAST "add 4; commit 0 60; state 0; add 5; commit 0 90; state 1",
    "add 1; commit 1 50; add 4; commit 0 300; state 1",
    "add 1; commit 1 50; add 9; commit 0 50; add 20; commit 0 300; state 0",
    /* A long base time is measured again, when the queue is empty. */
    SLOW "commit 0 1700; wait 2900; flood; commit 0 500; wait 2900; flood; "
         "commit 0 500; window 25; wait 2900; window 3; flood; state 3",
    LIMITS "wait 1000; flood; commit 0 120; wait 1000; window 240",
    /* Long links are no backlog, unless they are longer than a timeout. */
    "backlog 300 0; backlog 301 1",
    "add 1; commit 1 200; backlog 500 0; backlog 501 1",
    "add 1; commit 1 900; backlog 600 0; backlog 601 1",
    /* A leader gives way after ten timeouts of bad service. */
    "stays 100 -; stays 100 i; stays 100 w",
    "stays 9 s; stuck s",
    "stays 12 l; tries l",
    "stays 12 lo; disk lo",
    "stays 5 t; tries t",
    "stays 100 tz",
    "stays 100 le; stays 100 se",
    "stays 100 ld",
    "stays 10 b; tries b",
    LIMITS "stays 11 wr; tries wr",
    LIMITS "stays 100 wra; stays 100 wro; stays 8 wr; stays 1 wra; stays 9 wr",
    LIMITS "stays 100 wq",
    /* A good look ends that only after a while, and slow disks at once. */
    "stays 8 l; stays 4 -; tries t",
    "stays 8 l; stays 7 -; stays 1 t",
    "stays 8 l; stays 9 i; tries t",
    "stays 8 l; stays 9 w; tries t",
    "stays 8 lo; stays 7 -; stays 1 t",
    "stays 8 l; stays 12 i; stays 1 t",
    "stays 8 lo; stays 30 i; tries t",
    "stays 8 l; stays 1 ld; stays 10 l",
    /* Its patience doubles, until it has long had no stall. */
    TRIED "stays 22 l; tries l",
    TRIED "wait 96000; lead; stays 12 l; tries l",
    TRIED "wait 90000; lead; stays 14 l; stays 30 -; stays 20 l; tries l",
    "stuck_times 8; stays 2559 s; stuck s; lead; stays 2559 s; stuck s",
    /* A successor that is just as slow stays, unless it is stuck. */
    "trial; stays 1338 l; tries l",
    "trial; stays 9 s; stuck s",
    "trial; stays 12 lo; disk lo",
    "batch 0 0; trial; batch 0 1200; batch 80000 10000",
};

typedef struct Leader {
    Controller controller;
    ControllerTime time;
    ControllerRequest requests[CONTROLLER_REQUESTS_MAX + 1];
    unsigned first, end;
    ControllerLook look;
    uint64_t lasts[2]; /* of the two looks before */
} Leader;

static void
add(Leader *self, ControllerKind kind)
{
    ck_assert_uint_lt(self->end, G_N_ELEMENTS(self->requests));
    self->requests[self->end++] =
        controller_add(&self->controller, kind, 1000 - CONTROLLER_ENTRY);
}

static uint64_t
window_of(Controller copy, ControllerTime time)
{
    while (controller_admits(&copy, time) &&
           copy.term.requests <= CONTROLLER_REQUESTS_MAX) {
        (void)controller_add(&copy, CONTROLLER_CLIENT, 1000 - CONTROLLER_ENTRY);
    }
    return copy.term.loads[CONTROLLER_CLIENT] / 1000;
}

/* Refuses one request, after @admitted others. */
static void
refuse(Leader *self, unsigned admitted)
{
    Controller *controller = &self->controller;

    for (unsigned i = 0; i < admitted; i++) {
        ck_assert(controller_admits(controller, self->time));
    }
    controller->term.loads[CONTROLLER_CLIENT] += 1u << 30;
    ck_assert(!controller_admits(controller, self->time));
    controller->term.loads[CONTROLLER_CLIENT] -= 1u << 30;
}

static ControllerVerdict
look(Leader *self, const char *flags)
{
#define HAS(flag) (strchr(flags ?: "", flag) != NULL)
    ControllerLook *look = &self->look;

    self->time.now += (HAS('t') ? 2 : 1) * self->time.timeout;
    self->lasts[1] = self->lasts[0];
    self->lasts[0] = look->last;
    look->last += HAS('i') ? 0 : 10;
    look->commit = HAS('l')   ? MAX(self->lasts[1], 1) - 1
                   : HAS('w') ? MAX(self->lasts[0], 1) - 1
                              : look->last;
    look->arrived = HAS('a') ? look->last : look->commit;
    look->durable = HAS('o') ? look->commit : look->last;
    look->moved_at = HAS('s') ? look->moved_at : self->time.now;
    look->rest = HAS('z') ? SIM_S : 0;
    look->disks_keep_up = !HAS('d');
    look->others_can_elect = !HAS('e');
    if (HAS('r') || HAS('q')) {
        refuse(self, HAS('q') ? 100 : 0);
    }
    if (HAS('b')) {
        ck_assert(
            controller_finds_backlog(&self->controller, self->time, SIM_S));
    }
    return controller_look(&self->controller, self->time, look);
}

/* Returns false if the step's expectation is not met. */
static bool
take_step(Leader *self, char **words)
{
#define IS(word) g_str_equal(words[0], word)
    Controller *controller = &self->controller;
    uint64_t one = g_ascii_strtoull(words[1] ?: "", NULL, 10);
    uint64_t two = words[1] ? g_ascii_strtoull(words[2] ?: "", NULL, 10) : 0;
    bool good = true;

    if (IS("add") || IS("urgent")) {
        while (one-- > 0) {
            add(self, IS("add") ? CONTROLLER_CLIENT : CONTROLLER_URGENT);
        }
    } else if (IS("flood")) {
        while (controller_admits(controller, self->time)) {
            add(self, CONTROLLER_CLIENT);
        }
    } else if (IS("commit")) {
        for (one = one ?: self->end - self->first; one-- > 0;) {
            controller_commit(controller, self->time,
                              self->requests[self->first++], two * SIM_MS,
                              one == 0);
        }
    } else if (IS("wait")) {
        self->time.now += one * SIM_MS;
    } else if (IS("lead")) {
        controller_lead(controller, self->time);
        self->look = (ControllerLook){.moved_at = self->time.now};
        self->lasts[0] = 0;
    } else if (IS("trial")) {
        controller->trial_until =
            self->time.now + CONTROLLER_TRIAL * self->time.timeout;
    } else if (IS("stuck_times")) {
        controller->gave_way_count = (unsigned)one;
    } else if (IS("stays")) {
        while (good && one-- > 0) {
            good = look(self, words[2]) == CONTROLLER_STAYS;
        }
    } else if (IS("state")) {
        Controller copy = *controller;

        (void)controller_admits(&copy, self->time);
        good = copy.term.state == one;
    } else {
        good =
            IS("window")  ? window_of(*controller, self->time) == one
            : IS("base")  ? controller->term.base == one * SIM_MS
            : IS("batch") ? controller_batch_max(controller, self->time.now,
                                                 one) == (two ?: SIZE_MAX)
            : IS("backlog")
                ? controller_finds_backlog(controller, self->time,
                                           one * SIM_MS) == (two != 0)
                : look(self, words[1]) == (IS("stuck")  ? CONTROLLER_STUCK
                                           : IS("disk") ? CONTROLLER_SLOW_DISK
                                                        : CONTROLLER_TRIES);
    }
    return good;
}

START_TEST(follows_the_row)
{
    g_autofree Leader *self = g_new0(Leader, 1);
    g_autofree char *row = g_strconcat("lead; ", rows[_i], NULL);
    g_auto(GStrv) steps = g_strsplit(row, "; ", -1);

    self->time = (ControllerTime){SIM_S, 300 * SIM_MS};
    for (char **step = steps; *step != NULL; step++) {
        g_auto(GStrv) words = g_strsplit(*step, " ", -1);

        ck_assert_msg(take_step(self, words),
                      "%s: not at step %td, '%s'; the window is %" PRIu64,
                      rows[_i], step - steps, *step,
                      window_of(self->controller, self->time));
    }
}
END_TEST

/* A leader with endless entries fills a link, but never its host's queue. */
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
fill(ControllerLink *flow, uint64_t rate, SimTime round_trip, SimTime now)
{
    g_autofree SimTime *answers = g_new(SimTime, MESSAGES);
    SimTime each = (uint64_t)DATAGRAM_MAX * SIM_S / rate, free_at = now;
    uint64_t before = flow->sent;

    for (unsigned sent = 0, done = 0; done < MESSAGES; done++) {
        for (; sent < MESSAGES && controller_link_has_room(flow); sent++) {
            free_at = MAX(free_at, now) + each;
            ck_assert_uint_lt((free_at - now) / each * DATAGRAM_MAX, 1u << 20);
            answers[sent] = free_at + round_trip;
            controller_link_send(flow, DATAGRAM_MAX, now);
        }
        ck_assert_uint_gt(sent, done);
        now = answers[done];
        controller_link_answer(
            flow, before + (uint64_t)(done + 1) * DATAGRAM_MAX, now);
    }
    /* The second half has kept the link busy. */
    ck_assert_uint_lt(now - answers[MESSAGES / 2],
                      each * MESSAGES / 2 * 105 / 100);
    return now;
}

START_TEST(follows_the_link)
{
    ControllerLink flow = {};
    SimTime now = fill(&flow, links[_i].rate, links[_i].first, 0);

    /* A single message passes between the two floods. */
    controller_link_send(&flow, 100, now);
    now += links[_i].second;
    controller_link_answer(&flow, flow.sent, now);
    now = fill(&flow, links[_i].rate, links[_i].second, now);
    controller_link_send(&flow, 1u << 30, now);
    ck_assert(!controller_link_has_room(&flow));
    controller_link_lose(&flow);
    ck_assert(controller_link_has_room(&flow));
}
END_TEST

/* A link can get shorter while it is never empty. */
START_TEST(takes_a_shorter_round_trip_at_once)
{
    ControllerLink flow = {};

    controller_link_send(&flow, 100, 0);
    controller_link_send(&flow, DATAGRAM_MAX, 0);
    controller_link_answer(&flow, 100, SIM_S);
    controller_link_send(&flow, DATAGRAM_MAX, SIM_S);
    controller_link_answer(&flow, flow.sent, SIM_S + SIM_MS);
    ck_assert_uint_eq(flow.held, flow.sent - 100);
}
END_TEST

int
main()
{
    Suite *suite = suite_create("controller");
    TCase *tcase = tcase_create("controller");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_set_timeout(tcase, 60);
    tcase_add_loop_test(tcase, follows_the_row, 0, G_N_ELEMENTS(rows));
    tcase_add_loop_test(tcase, follows_the_link, 0, G_N_ELEMENTS(links));
    tcase_add_test(tcase, takes_a_shorter_round_trip_at_once);
    suite_add_tcase(suite, tcase);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
