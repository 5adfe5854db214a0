/* SPDX-License-Identifier: Apache-2.0 */
/* The delays between hosts, by topology, regions, rules and faults. */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "netmodel/regions.h"
#include "sim/engine/ways.h"

#define HOSTS 5u

/* @want has a row for each host: the milliseconds to each host, or `-` if there
 * is no link. Host 5 is a client. */
static const struct {
    const char *network;
    const char *want;
} rows[] = {
    {"links: delay 1ms", "11111 11111 11111 11111 11111"},
    {"links: delay 1ms, topology: line", "11--1 111-1 -1111 --111 11111"},
    {"links: delay 1ms, topology: multi-hop line",
     "11231 11121 21111 32111 11111"},
    {"links: delay 1ms, topology: \"multi-hop 1-2 2>3\"",
     "112-1 111-1 --1-1 ---11 11111"},
    {"links: delay 1ms, rules: [{from: n1, to: n2, netem: delay 4ms}]",
     "14111 11111 11111 11111 11111"},
    {"links: delay 1ms, rules: [{from: clients, to: all, netem: delay 2ms}, "
     "{from: all, to: n3, netem: delay +3ms}]",
     "11411 11411 11411 11411 22221"},
};

static Ways *
ways_of(const char *network, Scenario **scenario)
{
    GError *error = NULL;
    g_autofree char *text = g_strdup_printf("nodes: {count: 4}\n"
                                            "clients: [{count: 1}]\n"
                                            "network: {%s}\n",
                                            network);

    *scenario = scenario_parse(text, strlen(text), "ways", NULL, 0, 1, &error);
    ck_assert_msg(error == NULL, "%s", error != NULL ? error->message : "");
    return ways_new(*scenario, 1, HOSTS);
}

static char *
delays(const Ways *ways)
{
    GString *text = g_string_new(NULL);

    for (NodeId from = 1; from <= HOSTS; from++) {
        for (NodeId to = 1; to <= HOSTS; to++) {
            const NetemConfig *config = ways_between(ways, from, to);

            if (config == NULL) {
                g_string_append_c(text, '-');
            } else {
                g_string_append_printf(text, "%u",
                                       (unsigned)(config->delay / SIM_MS));
            }
        }
        g_string_append_c(text, ' ');
    }
    g_string_truncate(text, text->len - 1);
    return g_string_free(text, FALSE);
}

static void
expect(const Ways *ways, const char *want)
{
    g_autofree char *found = delays(ways);

    ck_assert_str_eq(found, want);
}

START_TEST(scenarios)
{
    Scenario *scenario;
    Ways *ways = ways_of(rows[_i].network, &scenario);

    expect(ways, rows[_i].want);
    ck_assert_uint_eq(ways_delay_min(ways), SIM_MS);
    ways_free(ways);
    scenario_free(scenario);
}
END_TEST

START_TEST(faults_lie_over_each_other_but_not_in_the_core)
{
    static const uint8_t first[] = {0, 1, 0, 0, 0, 0};
    static const uint8_t pair[] = {0, 0, 1, 1, 0, 0};
    static const uint8_t all[] = {0, 1, 1, 1, 1, 1};
    static const uint8_t core[] = {0, 1, 1, 0, 0, 1};
    Scenario *scenario;
    Ways *ways = ways_of("links: delay 1ms", &scenario);
    NetemConfig more, fixed;

    ck_assert(netem_parse("delay +2ms", NULL, &more, NULL));
    ck_assert(netem_parse("delay 7ms", NULL, &fixed, NULL));
    ways_change(ways, first, pair, NULL, &more);
    expect(ways, "13311 31111 31111 11111 11111");
    ways_change(ways, first, all, NULL, &more);
    expect(ways, "35533 51111 51111 31111 31111");
    ck_assert_ptr_eq(ways_between(ways, 1, 4), ways_between(ways, 5, 1));
    ways_change(ways, all, all, core, &fixed);
    expect(ways, "35773 51771 77777 77777 31771");
    ways_heal(ways);
    expect(ways, rows[0].want);
    ways_free(ways);
    scenario_free(scenario);
}
END_TEST

START_TEST(regions_add_half_of_the_round_trip)
{
    RegionId a = regions_find("eu-central-1"), b = regions_find("us-east-1");
    Scenario *scenario;
    Ways *ways;
    GError *error = NULL;
    static const char text[] =
        "nodes: {count: 3, regions: [eu-central-1, eu-central-1, us-east-1]}\n"
        "clients: [{count: 1, region: none}, {count: 1, region: us-east-1}]\n"
        "network: {links: delay 1ms}\n";

    scenario =
        scenario_parse(text, sizeof(text) - 1, "ways", NULL, 0, 1, &error);
    ck_assert_msg(error == NULL, "%s", error != NULL ? error->message : "");
    ways = ways_new(scenario, 1, HOSTS);
    ck_assert_uint_eq(ways_between(ways, 1, 2)->distance,
                      regions_rtt(a, a) / 2);
    ck_assert_uint_eq(ways_between(ways, 1, 3)->distance,
                      regions_rtt(a, b) / 2);
    ck_assert_uint_eq(ways_between(ways, 1, 4)->distance, 0);
    ck_assert_uint_eq(ways_between(ways, 5, 1)->distance,
                      regions_rtt(a, b) / 2);
    ck_assert_uint_eq(ways_delay_min(ways), SIM_MS);
    ways_free(ways);
    scenario_free(scenario);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("ways");
    TCase *tcase = tcase_create("ways");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_add_loop_test(tcase, scenarios, 0, G_N_ELEMENTS(rows));
    tcase_add_test(tcase, faults_lie_over_each_other_but_not_in_the_core);
    tcase_add_test(tcase, regions_add_half_of_the_round_trip);
    suite_add_tcase(suite, tcase);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
