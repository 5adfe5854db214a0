/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the integer formulas with those of the papers, in floating point. */
#include "nodes/membership/swim/swim_limits.h"

#include <check.h>
#include <math.h>
#include <stdlib.h>

static SwimSettings
settings_of(const char *text)
{
    SwimSettings settings;
    char error[100];

    ck_assert(swim_settings_read(&settings, text, NULL, error, sizeof(error)));
    return settings;
}

START_TEST(lifeguard)
{
    SwimSettings settings = settings_of("suspicion_factor=5\nconfirmations=3");

    for (unsigned n = 1; n <= NODE_ID_MAX; n++) {
        double min = 5 * fmax(1, log10(n)), max = n >= 5 ? 6 * min : min;

        for (unsigned c = 0; c <= 4; c++) {
            ck_assert_double_eq_tol(
                (double)swim_limits_suspicion(&settings, n, c) / 1e9,
                fmax(min, max - (max - min) * log(c + 1) / log(4)), 1e-5);
        }
        ck_assert_uint_eq(swim_limits_transmissions(&settings, n),
                          4 * (unsigned)ceil(log10(n + 1)));
    }
    ck_assert_uint_eq(swim_limits_exchange(&settings, 32), 30 * SIM_S);
    ck_assert_uint_eq(swim_limits_exchange(&settings, 33), 60 * SIM_S);
    ck_assert_uint_eq(swim_limits_exchange(&settings, 1000), 180 * SIM_S);
}
END_TEST

START_TEST(plain)
{
    SwimSettings settings =
        settings_of("logarithm=ln\nsuspicion_factor=3\nretransmit_factor="
                    "3\nprobe_period=2 s\ndynamic_suspicion=off");

    for (unsigned n = 1; n <= NODE_ID_MAX; n++) {
        unsigned periods = 3 * (unsigned)ceil(log(n + 1));

        ck_assert_uint_eq(swim_limits_transmissions(&settings, n), periods);
        ck_assert_uint_eq(swim_limits_suspicion(&settings, n, 0),
                          2 * SIM_S * periods);
    }
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("swim_limits");
    TCase *tests = tcase_create("swim");
    SRunner *runner;
    int failed;

    tcase_set_timeout(tests, 60);
    tcase_add_test(tests, lifeguard);
    tcase_add_test(tests, plain);
    suite_add_tcase(suite, tests);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
