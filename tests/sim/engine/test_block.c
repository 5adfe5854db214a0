/* SPDX-License-Identifier: Apache-2.0 */
/* Tests when the messages of a blocked node arrive, and in which order. */
#include <check.h>

#include "tests/helpers/rig.h"

#define LINKS "duration: 100 ms\nnetwork: {links: delay 2ms}\n"

static LinkId way;
static GString *arrivals;

/* Node 1 sends a to e, at 10 to 50 ms. Node 2 notes when they arrive. */
static void
spell(NodeId self, const Input *input, Effects *fx)
{
    static const char letters[] = "abcde";

    if (input->kind == INPUT_START && self == 1) {
        if (link_is_stream(way)) {
            effects_open(fx, way);
        }
        for (unsigned i = 1; i <= 5; i++) {
            effects_timer(fx, i, input->now + 10 * SIM_MS * i);
        }
    } else if (input->kind == INPUT_TIMER) {
        Slice letter = slice_of(&letters[input->timer.id - 1], 1);

        ck_assert_uint_eq(input->now / SIM_MS, 10 * input->timer.id);
        effects_send(fx, way, CHANNEL_ECHO, &letter, 1);
    } else if (input->kind == INPUT_MESSAGE) {
        g_string_append_printf(arrivals, "%c%u ", input->message.bytes.data[0],
                               (unsigned)(input->now / SIM_MS));
    }
}

/* At 11 ms the first letter is in flight. */
#define AT_11(rest) "- {at: 11 ms, kind: " rest "}\n"

static const char *const cases[][2] = {
    {AT_11("block, nodes: n1, for: 24 ms"), "a12 b37 c37 d42 e52 "},
    {AT_11("block, nodes: n2, for: 24 ms"), "a35 b35 c35 d42 e52 "},
    {AT_11("block-send, nodes: all, for: 24 ms"), "a12 b37 c37 d42 e52 "},
    {AT_11("block-receive, nodes: all, for: 24 ms"), "a35 b35 c35 d42 e52 "},
    {AT_11("block, nodes: n1, amount: 22 ms, period: 23 ms"),
     "a12 b35 c35 d58 e58 "},
    {AT_11("block, nodes: n2, amount: 22 ms, period: 23 ms, for: 35 ms"),
     "a33 b33 c33 d46 e52 "},
    {AT_11("block, nodes: n2, for: 5 ms")
         AT_11("block-receive, nodes: n2, for: 14 ms"),
     "a25 b25 c32 d42 e52 "},
    {AT_11("block, nodes: n2") "- {at: 25 ms, kind: heal-core, nodes: all}",
     "a25 b25 c32 d42 e52 "},
    {AT_11(
         "block, nodes: n1, for: 24 ms") "- {at: 33 ms, kind: kill, nodes: n1}",
     "a12 "},
    {AT_11("block, nodes: n2, for: 60 ms") "- {at: 60 ms, kind: kill, nodes: "
                                           "n2, for: 1 ms}",
     ""},
};

START_TEST(held_messages_arrive_in_order)
{
    Rig *rig = rig_new(LINKS "nodes: {count: 2}", cases[_i / 2][0], 1, spell);

    way = _i % 2 == 0 ? link_datagram(2) : link_stream(2, CHANNEL_ECHO, 1);
    arrivals = g_string_new(NULL);
    rig_run(rig, SIM_NEVER);
    ck_assert_str_eq(arrivals->str, cases[_i / 2][1]);
    g_string_free(arrivals, TRUE);
    rig_free(rig);
}
END_TEST

static void
idle(NodeId self, const Input *input, Effects *fx)
{
    (void)self;
    (void)input;
    (void)fx;
}

START_TEST(eight_of_a_thousand_nodes_block_in_step)
{
    static const unsigned changes_ms[] = {11, 20, 21, 30, 31, 36};
    Rig *rig = rig_new(
        LINKS "nodes: {count: 1000}",
        AT_11(
            "block, nodes: random:8, amount: 9 ms, period: 10 ms, for: 25 ms"),
        1, idle);

    for (unsigned i = 0; i < G_N_ELEMENTS(changes_ms); i++) {
        rig_run(rig, changes_ms[i] * SIM_MS);
        ck_assert_uint_eq(rig_count(rig, "+ block n"), 8ul * i);
        rig_run(rig, changes_ms[i] * SIM_MS + 2);
        ck_assert_uint_eq(rig_count(rig, "+ block n"), 8ul * (i + 1));
    }
    rig_run(rig, SIM_NEVER);
    ck_assert_uint_eq(rig_count(rig, "+ block n"), 48);
    rig_free(rig);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("block");
    TCase *tcase = tcase_create("block");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_add_loop_test(tcase, held_messages_arrive_in_order, 0,
                        2 * G_N_ELEMENTS(cases));
    tcase_add_test(tcase, eight_of_a_thousand_nodes_block_in_step);
    suite_add_tcase(suite, tcase);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? 0 : 1;
}
