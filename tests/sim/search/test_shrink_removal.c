/* SPDX-License-Identifier: Apache-2.0 */
/* What shrinking takes from a scenario: each removal takes one thing, all of
 * them leave a scenario that its text can say, and every knob goes down. */
#include "sim/search/shrink_knob.h"
#include "sim/search/shrink_removal.h"

#include <check.h>
#include <stdlib.h>
#include <string.h>

static const char rich[] =
    "name: rich\n"
    "duration: \"9 s\"\n"
    "nodes:\n"
    "  count: 5\n"
    "  config: {batch_max_entries: \"2\", pre_vote: \"off\"}\n"
    "  regions: [eu-central-1, us-east-1]\n"
    "  clock: {offset: \"50 ms\", drift: \"100 ppm\"}\n"
    "  service_time: \"10 us\"\n"
    "  memory: \"64 MiB\"\n"
    "network:\n"
    "  topology: \"ring\"\n"
    "  links: \"delay 9ms 2ms loss 4% duplicate 1% rate 10mbit\"\n"
    "  rules: [{from: n5, to: all, netem: \"delay 50ms\"}]\n"
    "disk: {jitter: \"1 ms\"}\n"
    "clients:\n"
    "  - {count: 4, rate: \"25/s\", keys: 6, mix: {read: 1, write: 1},\n"
    "     region: none}\n"
    "  - {count: 2, think: \"3 ms\", outstanding: 4, zipf: 0.9,\n"
    "     value_size: \"1 KiB\", region: us-east-1}\n"
    "  - {program: echo, rate: \"5/s\", config: {size: 64 B, retry: 9 ms},\n"
    "     region: none}\n"
    "faults:\n"
    "  timed:\n"
    "    - {n: 3, at: \"1.234567 s\", kind: crash, nodes: n5, for: \"400 "
    "ms\"}\n"
    "    - {n: 7, at: \"2 s\", kind: partition, groups: \"[[n4], [n2]]\"}\n"
    "    - {n: 9, at: \"3 s\", kind: link, nodes: [n1, leader], to: all,\n"
    "       netem: \"delay +50ms loss 20%\", for: \"1 s\"}\n"
    "    - {n: 12, at: \"4 s\", kind: clock-step, nodes: one, amount:\n"
    "       \"-77 ms\"}\n";

static Scenario *
load(void)
{
    GError *error = NULL;
    Scenario *scenario;

    scenario = scenario_parse(rich, strlen(rich), "rich", NULL, 0, 1, &error);
    ck_assert_msg(scenario != NULL, "%s", error != NULL ? error->message : "");
    return scenario;
}

/* What its text says; NULL: no scenario. */
static char *
settled(const Scenario *scenario)
{
    g_autofree char *text = scenario_text(scenario);
    Scenario *again =
        scenario_parse(text, strlen(text), "again", NULL, 0, 1, NULL);
    char *same = again != NULL ? scenario_text(again) : NULL;

    if (same != NULL) {
        ck_assert_str_eq(same, text);
    }
    scenario_free(again);
    return same;
}

/* Each removal alone makes it shorter, or another value; all but workload's
 * leave the clients alone. */
START_TEST(test_each_removal)
{
    Scenario *scenario = load();
    g_autofree char *before = settled(scenario);
    GArray *removals = shrink_removal_list(scenario, true);
    GArray *few = shrink_removal_list(scenario, false);

    ck_assert_uint_ge(removals->len, 20);
    ck_assert_uint_lt(few->len, removals->len);
    for (unsigned i = 0; i < removals->len; i++) {
        g_autofree uint8_t *keep = g_malloc(removals->len);
        Scenario *smaller = load();
        g_autofree char *after = NULL;

        memset(keep, 1, removals->len);
        keep[i] = 0;
        shrink_removal_apply(smaller, removals, keep);
        after = settled(smaller);
        if (after != NULL) {
            ck_assert_msg(strcmp(before, after) != 0,
                          "removal %u changes nothing", i);
        }
        scenario_free(smaller);
    }
    g_array_unref(removals);
    g_array_unref(few);
    scenario_free(scenario);
}
END_TEST

/* Indices still fit when many go at once; then nothing is left to take. */
START_TEST(test_all_removals)
{
    Scenario *scenario = load();
    GArray *removals = shrink_removal_list(scenario, false);
    g_autofree uint8_t *keep = g_new0(uint8_t, removals->len);
    g_autofree char *text = NULL;
    GArray *left;

    shrink_removal_apply(scenario, removals, keep);
    text = settled(scenario);
    ck_assert_ptr_nonnull(text);
    ck_assert_uint_eq(scenario->rule_count, 0);
    ck_assert_uint_eq(scenario->links.words, 0);
    ck_assert_uint_eq(scenario->client_group_count, 3);
    left = shrink_removal_list(scenario, false);
    ck_assert_uint_eq(left->len, 0);
    g_array_unref(left);
    g_array_unref(removals);
    scenario_free(scenario);
}
END_TEST

/* Every value of every knob makes another scenario, and one that is valid; a
 * ring of one node is none. */
START_TEST(test_knobs)
{
    for (ShrinkKnobs kind = SHRINK_KNOBS_NODES; kind <= SHRINK_KNOBS_ROUND;
         kind++) {
        Scenario *scenario = load();
        g_autofree char *before = settled(scenario);
        GArray *knobs = shrink_knob_list(scenario, kind);
        unsigned tried = 0;

        for (unsigned i = 0; i < knobs->len; i++) {
            const ShrinkKnob *knob = &g_array_index(knobs, ShrinkKnob, i);
            int64_t values[SHRINK_KNOB_VALUES];
            unsigned count =
                shrink_knob_values(scenario, knob, 5 * SIM_S, values);

            ck_assert_uint_le(count, SHRINK_KNOB_VALUES);
            for (unsigned k = 0; k < count; k++) {
                Scenario *turned = load();
                g_autofree char *after = NULL;

                shrink_knob_set(turned, knob, values[k]);
                after = settled(turned);
                if (after == NULL && kind == SHRINK_KNOBS_NODES) {
                    scenario_free(turned);
                    continue;
                }
                ck_assert_msg(after != NULL, "knobs %u, %u, value %u: refused",
                              (unsigned)kind, i, k);
                ck_assert_msg(strcmp(before, after) != 0,
                              "knobs %u, %u, value %u: the same",
                              (unsigned)kind, i, k);
                scenario_free(turned);
                tried++;
            }
        }
        ck_assert_uint_gt(tried, 0);
        g_array_unref(knobs);
        scenario_free(scenario);
    }
}
END_TEST

/* Nodes that are gone are others in the lines that name them. */
START_TEST(test_renamed)
{
    Scenario *scenario = load();
    GArray *knobs = shrink_knob_list(scenario, SHRINK_KNOBS_NODES);

    g_free(scenario->timed->faults[3].nodes);
    scenario->timed->faults[3].nodes = g_strdup("[n1, n3, n4]");
    shrink_knob_set(scenario, &g_array_index(knobs, ShrinkKnob, 0), 3);
    ck_assert_str_eq(scenario->timed->faults[3].nodes, "[n3, n1]");
    ck_assert_str_eq(scenario->timed->faults[0].nodes, "n2");
    ck_assert_str_eq(scenario->timed->faults[1].groups, "[n1, n2]");
    ck_assert_str_eq(scenario->timed->faults[2].nodes, "[n1, leader]");
    ck_assert_str_eq(scenario->rules[0].from, "n2");
    ck_assert_uint_eq(g_strv_length(scenario->groups->regions), 3);
    g_array_unref(knobs);
    scenario_free(scenario);
}
END_TEST

/* The lines that stay keep number, salt and all. */
START_TEST(test_plan)
{
    Scenario *scenario = load();
    const uint8_t keep[] = {0, 1, 0, 1};

    shrink_keep_lines(scenario, keep);
    ck_assert_uint_eq(scenario->timed->count, 2);
    ck_assert_uint_eq(scenario->timed->faults[0].number, 7);
    ck_assert_uint_eq(scenario->timed->faults[1].number, 12);
    ck_assert_int_eq(scenario->timed->faults[1].amount, -77 * (int64_t)SIM_MS);
    scenario_free(scenario);
}
END_TEST

/* Those behind a line, a little later or sooner, not before it. */
START_TEST(test_move)
{
    static const struct {
        unsigned number;
        SimTime at[4]; /* in us */
    } moves[] = {
        {0, {1234567, 2000000, 3001000, 4001000}},
        {1, {1234567, 2000000, 2999000, 3999000}},
        {2, {1234567, 2000000, 3001500, 4001500}},
        {37, {1234567, 2000000, 2000000, 2522108}},
    };

    for (unsigned row = 0; row < G_N_ELEMENTS(moves); row++) {
        Scenario *scenario = load();

        shrink_move_lines(scenario, 1, moves[row].number);
        for (unsigned i = 0; i < 4; i++) {
            ck_assert_uint_eq(scenario->timed->faults[i].at / 1000,
                              moves[row].at[i]);
        }
        scenario_free(scenario);
    }
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("shrink_removal");
    TCase *removals = tcase_create("removals");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_add_test(removals, test_each_removal);
    tcase_add_test(removals, test_all_removals);
    tcase_add_test(removals, test_knobs);
    tcase_add_test(removals, test_renamed);
    tcase_add_test(removals, test_plan);
    tcase_add_test(removals, test_move);
    suite_add_tcase(suite, removals);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
