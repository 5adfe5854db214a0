/* SPDX-License-Identifier: Apache-2.0 */
/* Each metric of these protocols has words and a unit for tables and axes. */
#include <check.h>
#include <string.h>

#include "sim/protocols/broker/message_metrics.h"
#include "sim/protocols/membership/cluster/roster_companion.h"
#include "sim/protocols/membership/views/views_companion.h"
#include "sim/protocols/scheduler/jobs/job_companion.h"
#include "sim/protocols/scheduler/task_metrics.h"

static const Companion *const companions[] = {
    &views_companion, &roster_companion, &census_companion, &job_companion,
    &meter_companion};

START_TEST(each_metric_has_its_own_title)
{
    const Companion *companion = companions[_i];
    g_autoptr(GHashTable) titles = g_hash_table_new(g_str_hash, g_str_equal);

    for (const CompanionMetric *metric = companion->metrics;
         metric->name != NULL; metric++) {
        const CompanionTitle *row = companion->titles;

        while (row->name != NULL && strcmp(row->name, metric->name) != 0) {
            row++;
        }
        ck_assert_msg(row->title != NULL, "%s has no title", metric->name);
        ck_assert_msg(metric->unit[0] != '\0', "%s has no unit", metric->name);
        ck_assert_msg(g_hash_table_add(titles, (char *)row->title),
                      "two metrics have the title %s", row->title);
    }
    ck_assert_ptr_null(companion->titles[g_hash_table_size(titles)].name);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("metric titles");
    TCase *tcase = tcase_create("titles");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_add_loop_test(tcase, each_metric_has_its_own_title, 0,
                        G_N_ELEMENTS(companions));
    suite_add_tcase(suite, tcase);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? 0 : 1;
}
