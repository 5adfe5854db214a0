/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the checks of calls with artificial facts. */
#include <check.h>

#include "nodes/service/call_facts.h"
#include "sim/checks/checks.h"
#include "tests/helpers/maker.h"

/* A fact is a letter for its CallFact, the serial number, the index, and the
 * answer: "a150". Nodes have the request "x"; "X" sends another one. */
static const char *const rows[][2] = {
    {"s100 a151 a151 c151 o151 s200 a261 c261 o261 s300 q362 o362", NULL},
    {"s100 u100 a151", NULL},
    {"s100 s200 a251 c251 o251 a141 c141 o141", NULL},
    {"s100 q151 q162 o151", NULL},
    {"s100 a151 c151 o151 s200 l241 o241", NULL},
    {"s100 a151 a161", "call-once"},
    {"s100 a151 c151 o151 a161", "call-once"},
    {"s100 a151 f100", "call-once"},
    {"s100 f100 a151", "call-once"},
    {"s100 c151", "call-answer"},
    {"s100 a151 c152", "call-answer"},
    {"s100 a151 c151 o152", "call-answer"},
    {"X100 a151 c151 o151", "call-answer"},
    {"s100 A151 c151", "call-answer"},
    {"s100 a151 c151 o151 s200 q241", "call-order"},
    {"s100 q151 o151 s200 a241 c241", "call-order"},
    {"a151 a152", "call-results"},
};

static void
observe(void *checks, const Record *record)
{
    checks_observe(checks, record);
}

static void
state(Maker *maker, char letter, uint64_t serial, uint64_t index,
      uint64_t answer)
{
    static const char letters[] = "sofucqla"; /* in the order of CallFact */
    CallFact kind =
        letter == 'X'
            ? CALL_FACT_SENT
            : (CallFact)(strchr(letters, g_ascii_tolower(letter)) - letters);
    Slice none = slice_text("");
    uint64_t both =
        hash_pair(call_facts_hash(none, none, slice_text("x")), answer);
    uint64_t text = kind == CALL_FACT_SENT       ? 1 + (letter == 'X')
                    : kind == CALL_FACT_ANSWERED ? answer
                                                 : hash_pair(1, answer);
    uint64_t values[] = {kind == CALL_FACT_APPLIED ? answer : both,
                         7,
                         serial,
                         index,
                         text,
                         kind};

    maker_begin(maker, maker->number, kind <= CALL_FACT_UNKNOWN ? 4 : 1);
    maker_timer(maker, 1);
    effects_probe(&maker->fx, PROBE_CALL, values, 6,
                  slice_text(letter == 'A' ? "\x22\x01y" : "\x22\x01x"));
    maker_end(maker);
}

/* Before the first row come so many calls that some are dropped. */
START_TEST(facts)
{
    static const Expect expect = {.safety = true, .linearizable = true};
    Checks *checks = checks_new(3, &expect);
    const GPtrArray *found = checks_violations(checks);
    Maker maker;

    maker_init(&maker, observe, checks);
    for (uint64_t i = 10; _i == 0 && i < 70000; i++) {
        state(&maker, 's', i, 0, 0);
        state(&maker, 'f', i, 0, 0);
    }
    for (const char *at = rows[_i][0]; at < strchr(rows[_i][0], 0);
         at += 4 + (at[4] != 0)) {
        ck_assert_uint_eq(found->len, 0);
        state(&maker, at[0], (uint64_t)at[1] - '0', (uint64_t)at[2] - '0',
              (uint64_t)at[3] - '0');
    }
    ck_assert_pstr_eq(found->len > 0 ? ((Violation *)found->pdata[0])->check
                                     : NULL,
                      rows[_i][1]);
    maker_clear(&maker);
    checks_free(checks);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("calls");
    TCase *tcase = tcase_create("calls");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_set_timeout(tcase, 120);
    tcase_add_loop_test(tcase, facts, 0, G_N_ELEMENTS(rows));
    suite_add_tcase(suite, tcase);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? 0 : 1;
}
