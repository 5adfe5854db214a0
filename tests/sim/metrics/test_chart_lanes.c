/* SPDX-License-Identifier: Apache-2.0 */
/* Bars and curves of a long run stay small and true. */
#include <check.h>
#include <stdio.h>

#include "sim/metrics/charts/bars.h"
#include "sim/metrics/charts/curve.h"

#define DAY (86400 * SIM_S)

START_TEST(equal_bars_stay_in_all_parts_of_the_run)
{
    g_autoptr(Charts) charts = charts_new();
    Bars bars;

    bars_init(&bars, 20);
    for (uint64_t i = 0; i < 1000; i++) {
        bars_add(
            &bars,
            (Bar){.look = CHART_GOOD, .start = i, .end = i + 1, .size = 1});
    }
    charts_add(charts, (ChartRow){.meaning = "test"});
    bars_draw(&bars, charts, 0, "n1", 1, 1);
    ck_assert_uint_lt(charts_row(charts, 2)->start, 100);
    ck_assert_uint_gt(charts_row(charts, 21)->start, 900);
    bars_clear(&bars);
}
END_TEST

START_TEST(large_and_notable_bars_stay_and_do_not_overlap)
{
    g_autoptr(Charts) charts = charts_new();
    unsigned notable = 0;
    Bars bars;

    bars_init(&bars, 210);
    for (uint64_t i = 0; i < 20000; i++) {
        bool rare = i % 2000 == 1;

        bars_add(&bars, (Bar){.look = rare ? CHART_SEVERE : CHART_GOOD,
                              .start = i,
                              .end = i + (i % 100 == 0 ? 200 + i * i % 701
                                          : rare       ? 1
                                                       : 9),
                              .size = 1 + i % 7,
                              .notable = rare});
        ck_assert_uint_le(bars.kept->len, 420);
    }
    charts_add(charts, (ChartRow){.meaning = "test"});
    bars_draw(&bars, charts, 0, "n1", 4, 20);
    ck_assert_uint_eq(charts->rows->len, 2 + 210);
    for (unsigned i = 2; i < charts->rows->len; i++) {
        const ChartRow *row = charts_row(charts, i);

        notable += row->look == CHART_SEVERE;
        ck_assert(row->look == CHART_SEVERE || row->start % 100 == 0);
        for (const ChartRow *other = charts_row(charts, 2); other < row;
             other++) {
            ck_assert(other->end <= row->start || other->high <= row->low ||
                      row->high <= other->low);
        }
    }
    ck_assert_uint_eq(notable, 10);
    bars_note(&bars, charts, "jobs");
    ck_assert(g_str_has_prefix(charts_row(charts, 212)->text,
                               "Of 20000 jobs, 210 are shown"));
    bars_clear(&bars);
}
END_TEST

/* The value is 80 in the first quarter of each second, for 10 of 20 days. */
START_TEST(a_curve_keeps_means_and_peaks)
{
    g_autoptr(Charts) charts = charts_new();
    g_autofree Curve *curve = g_new0(Curve, 1);
    const ChartRow *row;

    for (SimTime at = 0; at < 10 * DAY; at += SIM_S) {
        curve_add(curve, at, at + SIM_S / 4, 80, 1);
        curve_add(curve, at + SIM_S / 4, at + SIM_S, 0, 1);
    }
    charts_add(charts, (ChartRow){.meaning = "test"});
    curve_draw(curve, charts, "load", (CurveFigure)_i, 10, 20 * DAY);
    ck_assert_uint_eq(charts->rows->len, 6);
    row = charts_row(charts, 4);
    ck_assert_str_eq(row->text, _i == CURVE_MAX ? "8" : "2");
    ck_assert_uint_eq(row->high, 100);
    ck_assert_uint_lt(row->end - 10 * DAY, DAY / 10);
    ck_assert_str_eq(row[1].text, "0");
    ck_assert_uint_eq(row[1].end, 20 * DAY);
    ck_assert_str_eq(charts_axis_unit(20 * DAY).name, "d");
}
END_TEST

START_TEST(a_formula_has_a_guard_only_in_the_file)
{
    g_autoptr(Charts) charts = charts_new(), loaded = NULL;
    g_autofree char *folder = g_dir_make_tmp(NULL, NULL), *text = NULL;
    g_autofree char *path = g_build_filename(folder, CHARTS_FILE, NULL);

    charts_add(charts, (ChartRow){.meaning = "test", .text = "'a'"});
    charts_add(charts,
               (ChartRow){.look = CHART_LANE, .meaning = "@a", .text = "=1+2"});
    ck_assert(charts_save(charts, folder, NULL));
    ck_assert(g_file_get_contents(path, &text, NULL, NULL));
    loaded = charts_load(folder, 2, NULL);
    ck_assert(remove(path) == 0 && remove(folder) == 0);
    ck_assert_ptr_nonnull(strstr(text, ",'@a,\"'=1+2\"\n"));
    ck_assert_str_eq(charts_row(loaded, 0)->text, "'a'");
    ck_assert_str_eq(charts_row(loaded, 1)->meaning, "@a");
    ck_assert_str_eq(charts_row(loaded, 1)->text, "=1+2");
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("chart lanes");
    TCase *tcase = tcase_create("lanes");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_set_timeout(tcase, 60);
    tcase_add_test(tcase, equal_bars_stay_in_all_parts_of_the_run);
    tcase_add_test(tcase, large_and_notable_bars_stay_and_do_not_overlap);
    tcase_add_loop_test(tcase, a_curve_keeps_means_and_peaks, 0, 2);
    tcase_add_test(tcase, a_formula_has_a_guard_only_in_the_file);
    suite_add_tcase(suite, tcase);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? 0 : 1;
}
