/* SPDX-License-Identifier: Apache-2.0 */
/* The time that make() may take grows with its input. That of a step does
 * not. */
#include <check.h>
#include <stdlib.h>
#include <unistd.h>

#include "sim/carriers/crash_box.h"
#include "sim/util/real_clock.h"

#define LIMIT      (20 * SIM_MS)
#define INPUT_SIZE ((size_t)32 << 20)
/* Longer than two looks of the parent, and shorter than 32 limits. */
#define WORK (500 * SIM_MS)

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    SimTime end = real_clock_cpu(getpid()) + WORK;

    (void)error;
    (void)error_size;
    while (setup->input == NULL || real_clock_cpu(getpid()) < end) {
    }
    return g_new(char, 1);
}

static void
step(void *node, const Input *input, Effects *fx)
{
    (void)node;
    (void)input;
    (void)fx;
    g_assert(crash_slot->input_size == 0);
}

static int
body(void *input)
{
    static const NodeProgram slow = {
        .abi = NODE_ABI, .make = make, .step = step, .free = g_free};
    Carrier *carrier = cluster_inline_program(&slow, 1);
    NodeSetup setup = {.self = 1, .config = "", .input = input};
    Input start = {.kind = INPUT_START};
    CarrierDeath death;
    unsigned done;
    Effects fx;

    effects_init(&fx);
    carrier->ops->start(carrier, &setup, NULL);
    carrier->ops->step(carrier, &start, 1, &fx, &done, &death);
    crash_box_return(0);
}

START_TEST(input_gives_time)
{
    g_autofree char *text = g_strnfill(INPUT_SIZE, 'a');
    CrashBox *box = crash_box_new(1, 0);
    CrashReport report;

    crash_box_run(box, body, &(NodeInput){.text = text}, LIMIT, 0, &report);
    ck_assert_msg(report.returned, "%s", report.death.text);
    crash_box_run(box, body, NULL, LIMIT, 0, &report);
    ck_assert(report.death.hang && report.call == CRASH_MAKE);
    crash_box_free(box);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("crash box");
    TCase *tcase = tcase_create("crash box");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_set_timeout(tcase, 120);
    tcase_add_test(tcase, input_gives_time);
    suite_add_tcase(suite, tcase);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
