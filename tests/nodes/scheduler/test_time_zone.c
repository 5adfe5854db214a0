/* SPDX-License-Identifier: Apache-2.0 */
/* Compares crons in time zones with a daemon that looks at the C library's
 * local time each minute. TEST_FULL adds all zones, and more years. */
#include <check.h>
#include <stdlib.h>
#include <time.h>

#include "nodes/membership/tool/zone_file.h"
#include "nodes/scheduler/cron.h"

#define DAY TIME_ZONE_DAY

static const char *const zones[] = {"Europe/Berlin",
                                    "Europe/Dublin",
                                    "America/New_York",
                                    "America/Santiago",
                                    "America/Havana",
                                    "America/Nuuk",
                                    "Australia/Lord_Howe",
                                    "Pacific/Chatham",
                                    "Africa/Casablanca",
                                    "Africa/Cairo",
                                    "Asia/Gaza",
                                    "Asia/Kathmandu",
                                    "Antarctica/Troll",
                                    "AAA3BBB,J60/0,300/-1:30",
                                    "<+10>-10<+12>-12,M10.5.6/26,J59"};

static const char *const wrong_rules[] = {"",
                                          "CET",
                                          "CE-1",
                                          "<+01-1",
                                          "CET-25",
                                          "CET-1:60",
                                          "CET-1CEST",
                                          "CET-1CEST,M3.5.0",
                                          "CET-1CEST,M13.5.0,M10.5.0",
                                          "CET-1CEST,M3.0.0,M10.5.0",
                                          "CET-1CEST,J0,J9",
                                          "CET-1CEST,1,366",
                                          "CET-1CEST,1,2/168",
                                          "CET-1CEST,1,2,"};

static const char *const crons[] = {"30 2 * * *",           "0 0 * * *",
                                    "0,15,45 0-3,23 * * *", "0 9 * * sun",
                                    "20 * * * *",           "*/20 1,2 * * *"};

static time_t
local_at(time_t at)
{
    struct tm fields;

    return at + localtime_r(&at, &fields)->tm_gmtoff;
}

static bool
matches(const Cron *cron, time_t local)
{
    return (cron->fields[CRON_MINUTE] >> local / 60 % 60 &
            cron->fields[CRON_HOUR] >> local / 3600 % 24 &
            cron->fields[CRON_WEEKDAY] >> (local / DAY + 4) % 7 & 1) != 0;
}

/* Checks the three days from @from on, which begin without a change. */
static void
compare_days(const TaskZone *zone, size_t which, time_t from)
{
    time_t shown = local_at(from), next = 0;
    Cron cron;

    ck_assert_pstr_eq(cron_parse(&cron, crons[which], zone), NULL);
    for (time_t at = from + 60; at < from + 3 * DAY; at += 60) {
        time_t local = local_at(at);
        bool fires = which >= 4 && matches(&cron, local);

        for (; which < 4 && shown < local; shown += 60) {
            fires |= matches(&cron, shown + 60);
        }
        if (next < at || at % 1800 == 60) {
            next =
                (time_t)(cron_next(&cron, (SimTime)(at - 60) * SIM_S) / SIM_S);
        }
        if (fires != (next == at)) {
            ck_abort_msg("%s, %s: at %ld, next %ld", zone->name, crons[which],
                         at, next);
        }
    }
}

static void
compare_zone(const char *name, time_t years)
{
    TaskZone rule = SEEDBED__SCHEDULER__ZONE__INIT;
    const char *mistake = NULL;
    g_autoptr(TaskZone) zone = NULL;
    time_t today = time(NULL) / DAY * DAY;

    rule.name = rule.rule = (char *)name;
    zone = strchr(name, ',') != NULL ? service_message_copy(&rule)
                                     : zone_file_find(name, &mistake);
    ck_assert_msg(zone != NULL, "%s: %s", name, mistake);
    setenv("TZ", name, 1);
    tzset();
    for (time_t day = today; day < today + 365 * DAY * years; day += DAY) {
        bool changes = local_at(day + DAY) - local_at(day) != DAY;

        for (size_t i = 0;
             (changes || day == today + DAY) && i < G_N_ELEMENTS(crons); i++) {
            compare_days(zone, i, day - (changes ? DAY : 0));
        }
    }
}

START_TEST(follows_the_local_clock)
{
    compare_zone(zones[_i], g_getenv("TEST_FULL") != NULL ? 15 : 2);
}
END_TEST

START_TEST(reads_all_zones)
{
    g_autofree char *table = NULL;
    g_auto(GStrv) lines = NULL;

    ck_assert(g_file_get_contents("/usr/share/zoneinfo/zone1970.tab", &table,
                                  NULL, NULL));
    lines = g_strsplit(g_strstrip(table), "\n", -1);
    for (char **line = lines; *line != NULL; line++) {
        g_auto(GStrv) columns = g_strsplit(*line, "\t", -1);

        if (**line != '#') {
            compare_zone(columns[2], g_getenv("TEST_FULL") != NULL);
        }
    }
}
END_TEST

START_TEST(refuses_wrong_rules)
{
    TaskZone zone = SEEDBED__SCHEDULER__ZONE__INIT;

    zone.rule = (char *)wrong_rules[_i];
    ck_assert_msg(!time_zone_parse(&(TimeZone){0}, &zone), "%s", zone.rule);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("time_zone");
    TCase *tests = tcase_create("time_zone");
    SRunner *runner;
    int failed;

    tcase_set_timeout(tests, 600);
    tcase_add_loop_test(tests, refuses_wrong_rules, 0,
                        G_N_ELEMENTS(wrong_rules));
    if (g_file_test("/usr/share/zoneinfo/zone1970.tab", G_FILE_TEST_EXISTS)) {
        tcase_add_loop_test(tests, follows_the_local_clock, 0,
                            G_N_ELEMENTS(zones));
        tcase_add_test(tests, reads_all_zones);
    } else {
        g_printerr("skipped: needs tzdata\n");
    }
    suite_add_tcase(suite, tests);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
