/* SPDX-License-Identifier: Apache-2.0 */
/* The story of a run, word for word. */
#include <check.h>
#include <string.h>

#include "nodes/client.h"
#include "sim/trace/story.h"
#include "tests/helpers/maker.h"

static Story *story;

static void
observe(void *data, const Record *record)
{
    (void)data;
    story_observe(story, record);
}

static void
probe(Maker *maker, SimTime at, NodeId node, uint32_t id, uint64_t a,
      uint64_t b)
{
    maker_begin(maker, at, node);
    maker_timer(maker, 1);
    maker_probe(maker, id, a, b, 0);
    maker_end(maker);
}

static void
fact(Maker *maker, SimTime at, NodeId node, FactKind kind, uint64_t value,
     const char *text)
{
    Fact *one;

    maker_begin(maker, at, 0);
    one = maker_fact(maker, kind);
    one->node = node;
    one->value = value;
    one->text = text;
    one->size = kind == FACT_LOST ? 512 : 0;
    maker_end(maker);
}

START_TEST(a_late_line_finds_its_place_and_no_term_is_made_up)
{
    char text[STORY_SIZE];
    Maker maker;

    story = story_new(3, false);
    maker_init(&maker, observe, NULL);
    probe(&maker, SIM_S, 1, PROBE_RAFT_ROLE, 3, 0);
    probe(&maker, 3 * SIM_S, 1, PROBE_RAFT_ROLE, 0, 0);
    story_tell(story, 2 * SIM_S, "late");
    story_finish(story, text, NULL);
    ck_assert_str_eq(text, "      1.000 s  node 1 is elected leader\n"
                           "      2.000 s  late\n"
                           "      3.000 s  node 1 no longer leads\n");
    maker_clear(&maker);
}
END_TEST

START_TEST(a_story_is_told_in_order)
{
    char text[STORY_SIZE];
    Maker maker;

    story = story_new(3, false);
    maker_init(&maker, observe, NULL);
    probe(&maker, 50 * SIM_MS, 2, PROBE_RAFT_REFUSE, 4, 0);
    probe(&maker, 60 * SIM_MS, 2, PROBE_RAFT_REFUSE, 4, 0);
    probe(&maker, 100 * SIM_MS, 1, PROBE_RAFT_ROLE, 3, 1);
    probe(&maker, 150 * SIM_MS, 4, PROBE_CLIENT_INVOKE, 0, 0);
    probe(&maker, 200 * SIM_MS, 4, PROBE_CLIENT_OUTCOME, 0, CLIENT_OK);
    probe(&maker, 300 * SIM_MS, 4, PROBE_CLIENT_OUTCOME, 0, CLIENT_OK);
    probe(&maker, 990 * SIM_MS, 4, PROBE_CLIENT_INVOKE, 0, 0);
    probe(&maker, 990 * SIM_MS, 4, PROBE_CLIENT_INVOKE, 1, 0);
    fact(&maker, SIM_S, 0, FACT_FAULT, 1, "crash n1");
    fact(&maker, SIM_S, 1, FACT_CRASH, 0, "power loss");
    fact(&maker, SIM_S, 1, FACT_LOST, 2, NULL);
    probe(&maker, 1010 * SIM_MS, 4, PROBE_CLIENT_OUTCOME, 1, CLIENT_OK);
    probe(&maker, 1100 * SIM_MS, 3, PROBE_RAFT_REFUSE, 4, 0);
    probe(&maker, 1200 * SIM_MS, 4, PROBE_CLIENT_OUTCOME, 0, CLIENT_INFO);
    probe(&maker, 1300 * SIM_MS, 3, PROBE_RAFT_REFUSE, 4, 0);
    fact(&maker, 1500 * SIM_MS, 1, FACT_RESTART, 2, NULL);
    fact(&maker, 1600 * SIM_MS, 0, FACT_HEAL, 1, "crash");
    probe(&maker, 1700 * SIM_MS, 3, PROBE_RAFT_ROLE, 3, 2);
    probe(&maker, 1800 * SIM_MS, 4, PROBE_CLIENT_INVOKE, 0, 0);
    probe(&maker, 1850 * SIM_MS, 4, PROBE_CLIENT_OUTCOME, 0, CLIENT_OK);
    probe(&maker, 1900 * SIM_MS, 3, PROBE_RAFT_ROLE, 1, 3);
    probe(&maker, 1910 * SIM_MS, 4, PROBE_CLIENT_OUTCOME, 2, CLIENT_INFO);
    probe(&maker, 1920 * SIM_MS, 4, PROBE_CLIENT_OUTCOME, 3, CLIENT_INFO);
    probe(&maker, 1950 * SIM_MS, 3, PROBE_RAFT_REFUSE, 4, 0);
    fact(&maker, 2 * SIM_S, 2, FACT_HALT, 0, "disk full");
    fact(&maker, 2 * SIM_S, 4, FACT_HALT, 0, "done\nat last");
    maker_clear(&maker);
    story_finish(story, text, NULL);
    ck_assert_str_eq(
        text,
        "      0.050 s  nodes that do not lead refuse requests until 0.060 s: "
        "n2 2\n"
        "      0.100 s  node 1 is elected leader of term 1\n"
        "      0.200 s  the first operation succeeds\n"
        "      1.000 s  fault 1: crash n1\n"
        "      1.000 s  node 1 lost 512 un-synced bytes and 2 files with its "
        "power\n"
        "      1.100 s  nodes that do not lead refuse requests until 1.300 s: "
        "n3 2\n"
        "      1.200 s  1 operation ends without an answer\n"
        "      1.500 s  node 1 is back, start number 2\n"
        "      1.600 s  fault 1 (crash) ends\n"
        "      1.700 s  node 3 is elected leader of term 2\n"
        "      1.850 s  a new operation succeeds, 0.250 s after the last fault "
        "or heal\n"
        "      1.900 s  node 3 no longer leads (term 2)\n"
        "      1.910 s  2 operations end without an answer, the last at 1.920 "
        "s\n"
        "      1.950 s  nodes that do not lead refuse requests: n3 1\n"
        "      2.000 s  node 2 halts: disk full\n"
        "      2.000 s  client 4 halts: done?at last\n");
}
END_TEST

START_TEST(conclusions_stay_in_a_short_story)
{
    char text[STORY_SIZE];

    story = story_new(3, false);
    for (unsigned i = 0; i < 100; i++) {
        story_tell(story, i * SIM_S, "something happens");
    }
    for (unsigned i = 0; i < 9; i++) {
        story_conclude(story, 100 * SIM_S, i == 0 ? "first count" : "count");
    }
    story_centre(story, 20 * SIM_S, "it fails");
    story_finish(story, text, NULL);
    ck_assert_ptr_nonnull(strstr(text, "first count"));
    ck_assert_ptr_nonnull(strstr(text, "more ..."));
}
END_TEST

/* With 20 lines of a protocol all of them fit, with 60 they do not. */
START_TEST(faults_stay_and_refusals_go_first)
{
    unsigned count = _i == 0 ? 20 : 60;
    char text[STORY_SIZE];
    Maker maker;

    story = story_new(3, false);
    maker_init(&maker, observe, NULL);
    for (unsigned i = 1; i <= count; i++) {
        probe(&maker, i * SIM_S, 2, PROBE_RAFT_REFUSE, 4, 0);
        story_tell(story, i * SIM_S, "news");
        if (i == count / 2) {
            fact(&maker, i * SIM_S + 1, 0, FACT_FAULT, 1, "crash n1");
        }
    }
    story_finish(story, text, NULL);
    ck_assert_ptr_nonnull(strstr(text, "fault 1: crash n1"));
    ck_assert_ptr_nonnull(strstr(text, _i == 0 ? "and 15 more about refused"
                                               : "and 60 more about refused"));
    ck_assert_int_eq(strstr(text, "more ...") != NULL, _i);
    maker_clear(&maker);
}
END_TEST

/* In the second turn the run fails, so its details may matter. */
START_TEST(a_headline_stays_in_its_place_and_displaces_details)
{
    char text[STORY_SIZE];

    story = story_new(3, false);
    for (unsigned i = 1; i <= 60; i++) {
        story_tell(story, i * SIM_S, "news");
        story_detail(story, i * SIM_S, "gossip");
    }
    story_headline(story, 30 * SIM_S, "done");
    if (_i == 1) {
        story_centre(story, 30 * SIM_S, "");
    }
    story_finish(story, text, NULL);
    ck_assert_ptr_nonnull(strstr(text, "30.000 s  done"));
    ck_assert(strstr(text, "done") < strstr(text, "60.000"));
    ck_assert_int_eq(strstr(text, "gossip") != NULL, _i);
    ck_assert_int_eq(strstr(text, "60 more with details") == NULL, _i);
}
END_TEST

START_TEST(any_protocol_may_have_a_leader)
{
    char text[STORY_SIZE];
    Maker maker;

    story = story_new(3, false);
    maker_init(&maker, observe, NULL);
    probe(&maker, 100 * SIM_MS, 1, PROBE_ROLE, PROBE_ROLE_LEADER, 1);
    probe(&maker, 200 * SIM_MS, 1, PROBE_RAFT_ROLE, 0, 5);
    probe(&maker, 300 * SIM_MS, 1, PROBE_ROLE, PROBE_ROLE_FOLLOWER, 2);
    maker_clear(&maker);
    story_finish(story, text, NULL);
    ck_assert_str_eq(text, "      0.100 s  node 1 is elected leader of term 1\n"
                           "      0.300 s  node 1 no longer leads (term 1)\n");
}
END_TEST

START_TEST(a_long_story_loses_its_middle_and_long_lines_their_end)
{
    char text[STORY_SIZE];
    char reason[400];
    g_auto(GStrv) lines = NULL;
    Maker maker;

    memset(reason, 'y', sizeof(reason) - 1);
    reason[sizeof(reason) - 1] = '\0';
    story = story_new(3, false);
    maker_init(&maker, observe, NULL);
    for (unsigned i = 0; i < 40; i++) {
        fact(&maker, i * SIM_S, 1, FACT_HALT, 0, reason);
    }
    maker_clear(&maker);
    story_finish(story, text, NULL);
    lines = g_strsplit(text, "\n", -1);
    ck_assert_uint_eq(g_strv_length(lines), STORY_LINES + 2);
    ck_assert_str_eq(lines[STORY_LINES / 2], "              ... 14 more ...");
    ck_assert(g_str_has_prefix(lines[STORY_LINES], "     39.000 s  node 1 "));
    ck_assert_uint_lt(strlen(lines[0]), 150);
}
END_TEST

/* Forty lines, a second apart, of a failure that began at @_i s. */
START_TEST(a_failure_keeps_the_lines_around_its_beginning)
{
    static const unsigned begins[] = {0, 20, 39};
    static const char *const wants[] = {
        "0 > 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 ... 36 37 38 "
        "39 ",
        "0 1 2 3 ... 13 14 15 16 17 18 19 20 > 21 22 23 24 25 26 27 28 29 ... "
        "36 37 38 39 ",
        "0 1 2 3 ... 19 20 21 22 23 24 25 26 27 28 29 30 31 32 33 34 35 36 37 "
        "38 39 > ",
    };
    g_autoptr(GString) said = g_string_new(NULL);
    g_autoptr(GString) all = g_string_new(NULL);
    g_auto(GStrv) lines = NULL;
    char text[STORY_SIZE];
    Maker maker;

    story = story_new(3, false);
    maker_init(&maker, observe, NULL);
    for (unsigned i = 0; i < 40; i++) {
        fact(&maker, i * SIM_S, 1, FACT_HALT, 0, "");
    }
    maker_clear(&maker);
    story_centre(story, begins[_i] * SIM_S, "it begins");
    story_finish(story, text, all);
    lines = g_strsplit(text, "\n", -1);
    for (unsigned i = 0; lines[i][0] != '\0'; i++) {
        if (strstr(lines[i], "more") != NULL) {
            g_string_append(said, "... ");
        } else if (lines[i][0] == '>') {
            ck_assert(g_str_has_suffix(lines[i], "it begins"));
            g_string_append(said, "> ");
        } else {
            g_string_append_printf(said, "%.0f ",
                                   g_ascii_strtod(lines[i], NULL));
        }
    }
    ck_assert_str_eq(said->str, wants[_i]);
    g_strfreev(lines);
    lines = g_strsplit(all->str, "\n", -1);
    ck_assert_uint_eq(g_strv_length(lines), 42);
}
END_TEST

static Suite *
story_suite(void)
{
    Suite *suite = suite_create("story");
    TCase *tcase = tcase_create("story");

    tcase_add_test(tcase, conclusions_stay_in_a_short_story);
    tcase_add_test(tcase, a_story_is_told_in_order);
    tcase_add_test(tcase, a_late_line_finds_its_place_and_no_term_is_made_up);
    tcase_add_test(tcase, any_protocol_may_have_a_leader);
    tcase_add_test(tcase,
                   a_long_story_loses_its_middle_and_long_lines_their_end);
    tcase_add_loop_test(tcase, a_failure_keeps_the_lines_around_its_beginning,
                        0, 3);
    tcase_add_loop_test(tcase, faults_stay_and_refusals_go_first, 0, 2);
    tcase_add_loop_test(
        tcase, a_headline_stays_in_its_place_and_displaces_details, 0, 2);
    suite_add_tcase(suite, tcase);
    return suite;
}

int
main(void)
{
    SRunner *runner = srunner_create(story_suite());
    int failed;

    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? 0 : 1;
}
