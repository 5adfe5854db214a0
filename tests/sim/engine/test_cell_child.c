/* SPDX-License-Identifier: Apache-2.0 */
/* Tests when a program hears of its simulated children. */
#include <check.h>
#include <signal.h>

#include "tests/helpers/rig.h"

#define TWO_LINES "echo a; sleep .1; echo b >&2; exit 3"

static const struct Case {
    const char *script;
    const char *plan;
    const char *heard; /* milliseconds, then stream:text or =status */
    int signals[3];    /* sent after 50, 150 and 250 ms */
    Token after;
} cases[] = {
    {TWO_LINES, "", "1 1:a\n101 2:b\n101 =3\n", {0, SIGKILL}, 0},
    {TWO_LINES, "", "6 1:a\n106 2:b\n106 =3\n", {SIGWINCH}, 1},
    {TWO_LINES, "", "1 1:a\n50 =143\n", {SIGTERM, SIGKILL}, 0},
    {TWO_LINES, "", "1 1:a\n150 2:b\n150 =3\n", {SIGSTOP, SIGCONT}, 0},
    {TWO_LINES, "", "1 1:a\n250 =143\n", {SIGSTOP, SIGTERM, SIGCONT}, 0},
    {"sleep .2", "", "201 =0\n", {SIGSTOP, SIGCONT}, 0},
    {"trap '' TERM; sleep 1d", "", "150 =137\n", {SIGTERM, SIGKILL}, 0},
    {"sleep .1; trap '' TERM", "", "50 =143\n", {SIGTERM}, 0},
    {"kill -11 $$; echo a", "", "1 =139\n", {0}, 0},
    {"sleep .1;" TWO_LINES,
     "- {at: 9 ms, kind: pause, nodes: n1, for: 291 ms}",
     "300 1:a\n300 2:b\n300 =3\n",
     {SIGKILL},
     0},
    {TWO_LINES,
     "- {at: 9 ms, kind: kill, nodes: n1, for: 11 ms}",
     "1 1:a\n21 1:a\n121 2:b\n121 =3\n",
     {0},
     0},
    {TWO_LINES, "- {at: 9 ms, kind: crash, nodes: n1}", "1 1:a\n", {0}, 0},
};

static const struct Case *current;
static GString *heard;

static void
parent(NodeId self, const Input *input, Effects *fx)
{
    Slice words[] = {slice_text("sh"), slice_text("-c"),
                     slice_text(current->script)};

    (void)self;
    if (input->kind == INPUT_START) {
        effects_sync(fx, 1, NULL, 0);
        effects_spawn(fx, 7, words, 3)->after = current->after;
        effects_signal(fx, 8, SIGKILL);
        for (unsigned i = 0; i < 3; i++) {
            effects_timer(fx, i, input->now + (50 + 100 * i) * SIM_MS);
        }
    } else if (input->kind == INPUT_TIMER &&
               current->signals[input->timer.id] != 0) {
        effects_signal(fx, 7, current->signals[input->timer.id]);
    } else if (input->kind == INPUT_CHILD) {
        ck_assert_uint_eq(input->child.token, 7);
        g_string_append_printf(
            heard, input->child.exited ? "%u =%d\n" : "%u %d:",
            (unsigned)(input->wall % SIM_S / SIM_MS), input->child.status);
        g_string_append_len(heard, (const char *)input->child.bytes.data,
                            (gssize)input->child.bytes.size);
    }
}

START_TEST(output_and_exit_come_at_their_times)
{
    Rig *rig;

    current = &cases[_i];
    heard = g_string_new(NULL);
    rig = rig_new("duration: 1 s\nnodes: {count: 1, inbox: 1}\n"
                  "disk: {sync: 5 ms, write: 0, jitter: 0}\n",
                  current->plan, 1, parent);
    rig_run(rig, SIM_NEVER);
    ck_assert_str_eq(heard->str, current->heard);
    ck_assert_uint_eq(rig_count(rig, " dies: "), 0);
    rig_free(rig);
    g_string_free(heard, TRUE);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("cell_child");
    TCase *all = tcase_create("all");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_add_loop_test(all, output_and_exit_come_at_their_times, 0,
                        G_N_ELEMENTS(cases));
    suite_add_tcase(suite, all);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? 0 : 1;
}
