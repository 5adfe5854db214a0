/* SPDX-License-Identifier: Apache-2.0 */
/* Node processes go to the cores where they are reached fastest. The time is
 * the test's own. */
#include <check.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/carriers/placement.h"

#define COUNT 3u

/* Nanoseconds of a hand-off. */
typedef struct Costs {
    uint64_t together, apart;
} Costs;

static int cores[2]; /* that this machine has */
static Placement *placement;
static Placed nodes[COUNT];
static Ring rings[COUNT];
static uint64_t now;

static void
setup(void)
{
    placement = placement_new(cores, 2);
    now = 0;
    for (unsigned i = 0; i < COUNT; i++) {
        int fd = ring_file(RING_SIZE);

        ck_assert(ring_map(&rings[i], fd, RING_SIZE, 0));
        close(fd);
        nodes[i] =
            (Placed){.process = fork(), .node = i + 1, .ring = &rings[i]};
        if (nodes[i].process == 0) {
            pause();
            _exit(0);
        }
        placement_add(placement, &nodes[i]);
    }
}

static void
teardown(void)
{
    for (unsigned i = 0; i < COUNT; i++) {
        kill(nodes[i].process, SIGKILL);
        waitpid(nodes[i].process, NULL, 0);
        ring_unmap(&rings[i]);
    }
    placement_free(placement);
}

static bool
has_own_core(unsigned node)
{
    cpu_set_t set;

    /* A ck_assert() would write to a file in each of a million calls. */
    if (sched_getaffinity(nodes[node].process, sizeof set, &set) != 0) {
        ck_abort_msg("node %u has no affinity", node);
    }
    return CPU_COUNT(&set) == 1 && CPU_ISSET((size_t)cores[1], &set);
}

/* Every second hand-off is to node @busy. Returns how many of @count found a
 * node on a core of its own. */
static unsigned
hand_off(unsigned count, unsigned busy, Costs costs)
{
    unsigned apart = 0;

    for (unsigned i = 0; i < count; i++) {
        bool parted = has_own_core(0) || has_own_core(1) || has_own_core(2);

        now += parted ? costs.apart : costs.together;
        apart += parted;
        placement_ask(placement, &nodes[i % 2 == 0 ? busy : i / 2 % COUNT],
                      now);
    }
    return apart;
}

START_TEST(busiest_gets_the_free_core)
{
    const Costs costs = {.together = 10000, .apart = 2000};

    hand_off(5000, 1, costs);
    ck_assert(has_own_core(1));
    ck_assert(!has_own_core(0) && !has_own_core(2));
    /* Another leader: the next trial notices. */
    hand_off(20000, 2, costs);
    ck_assert(has_own_core(2));
    ck_assert(!has_own_core(0) && !has_own_core(1));
}
END_TEST

START_TEST(slow_cores_are_left)
{
    const Costs costs = {.together = 2000, .apart = 50000};

    /* A trial ends as soon as it has lost. */
    ck_assert_uint_le(hand_off(200000, 1, costs), 400);
    ck_assert(!has_own_core(0) && !has_own_core(1) && !has_own_core(2));
    /* Then the other core becomes idle. */
    hand_off(300000, 1, (Costs){.together = 10000, .apart = 2000});
    ck_assert(has_own_core(1));
}
END_TEST

START_TEST(ended_process_is_forgotten)
{
    const Costs costs = {.together = 10000, .apart = 2000};

    placement_remove(placement, &nodes[1]);
    hand_off(5000, 0, costs);
    ck_assert(has_own_core(0));
    ck_assert(!has_own_core(1));
}
END_TEST

START_TEST(processes_follow_their_workers)
{
    const Costs costs = {.together = 10000, .apart = 2000};

    hand_off(5000, 2, costs);
    placement_spread(placement, 2);
    hand_off(20000, 0, costs); /* long enough for a trial */
    ck_assert(!has_own_core(0) && has_own_core(1) && !has_own_core(2));
    placement_spread(placement, 1);
    ck_assert(!has_own_core(0) && !has_own_core(1) && has_own_core(2));
    /* A node restarts, and uses a socket. */
    placement_remove(placement, &nodes[1]);
    placement_spread(placement, 2);
    nodes[1].ring = NULL;
    placement_add(placement, &nodes[1]);
    ck_assert(has_own_core(1));
}
END_TEST

/* Returns false if there is only one core. */
static bool
find_cores(void)
{
    cpu_set_t set;
    unsigned found = 0;

    if (sched_getaffinity(0, sizeof set, &set) != 0) {
        return false;
    }
    for (int core = 0; core < CPU_SETSIZE && found < 2; core++) {
        if (CPU_ISSET((size_t)core, &set)) {
            cores[found++] = core;
        }
    }
    return found == 2;
}

int
main(void)
{
    Suite *suite = suite_create("placement");
    TCase *tests = tcase_create("placement");
    SRunner *runner = srunner_create(suite);
    int failed;

    if (!find_cores()) {
        puts("skipped: needs several cores");
        return 77;
    }
    tcase_add_checked_fixture(tests, setup, teardown);
    tcase_add_test(tests, busiest_gets_the_free_core);
    tcase_add_test(tests, slow_cores_are_left);
    tcase_add_test(tests, ended_process_is_forgotten);
    tcase_add_test(tests, processes_follow_their_workers);
    suite_add_tcase(suite, tests);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed > 0;
}
