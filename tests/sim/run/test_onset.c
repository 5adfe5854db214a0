/* SPDX-License-Identifier: Apache-2.0 */
/* When a failure began, for each kind that is seen only later. */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/client.h"
#include "sim/run/onset.h"
#include "sim/scenario/plan.h"
#include "tests/helpers/maker.h"

/* At 10 ms all nodes start, at 20 ms both apply 5, at 30 ms only node 1 applies
 * 7. The first operation takes from 40 to 50 ms, the slowest one from 60 to 90
 * ms, and another from 110 to 115 ms; the run ends at 130 ms. */
static const struct {
    FaultKind fault; /* from 15 to 25 ms; all but a partition hit only node 1 */
    const char *check;
    const char *criterion; /* or NULL */
    unsigned due_ms;
    unsigned want_ms;
    const char *want;
} rows[] = {
    {FAULT_NONE, "durable-vote", NULL, 130, 130, ""},
    {FAULT_NONE, "liveness", NULL, 120, 120,
     "no operation that begins after this succeeds in time"},
    {FAULT_NONE, "unanswered", NULL, 77, 77,
     "the request arrives that gets no answer"},
    {FAULT_NONE, "caught-up", NULL, 130, 20,
     "node 2 applies entry 5, and none after it"},
    {FAULT_NONE, "recovery", "progress within 1 ms of last-change", 100, 100,
     "no operation that begins after this succeeds in time"},
    {FAULT_NONE, "leader-within", "leader within 1 ms of start", 1, 1,
     "the time limit starts for leader within 1 ms of start"},
    {FAULT_NONE, "criterion", "latency.p99 <= 1 ms", 0, 60,
     "the slowest operation begins, which takes 0.030 s"},
    {FAULT_NONE, "availability", "availability >= 100%", 0, 55,
     "the longest time without a successful operation begins: 0.035 s"},
    {FAULT_NONE, "operations", "operations_ok >= 9", 0, 55,
     "the longest time without a successful operation begins: 0.035 s"},
    {FAULT_NONE, "criterion", "outage <= 1 ms", 0, 55,
     "the longest time without a successful operation begins: 0.035 s"},
    {FAULT_NONE, "criterion", "converged", 0, 20,
     "node 2 applies entry 5, and none after it"},
    {FAULT_NONE, "elections", "elections <= 0", 0, 130, ""},
    {FAULT_CRASH, "caught-up", NULL, 130, 20,
     "node 2 applies entry 5, and none after it"},
    {FAULT_PARTITION_BRIDGE, "caught-up", NULL, 130, 25,
     "the last fault that hits node 2 ends; it applies nothing after entry 5"},
};

static ClusterView view;

static Metrics *metrics;

static void
observe(void *onset, const Record *record)
{
    cluster_view_observe(&view, record);
    metrics_observe(metrics, record);
    onset_observe(onset, record);
}

static void
probe(Maker *maker, unsigned ms, NodeId cell, uint32_t id, uint64_t a,
      uint64_t b)
{
    maker_begin(maker, ms * SIM_MS, cell);
    maker_timer(maker, 1);
    maker_probe(maker, id, a, b, 0);
    maker_end(maker);
}

static void
fault(Maker *maker, unsigned ms, FactKind fact, FaultKind kind)
{
    static const uint8_t hosts[] = {0, 1, 0, 0};
    Fact *one;

    maker_begin(maker, ms * SIM_MS, 0);
    one = maker_fact(maker, fact);
    one->fault_kind = kind;
    one->hosts = hosts;
    maker_end(maker);
}

static void
play(Maker *maker, FaultKind kind)
{
    for (NodeId node = 1; node <= 2; node++) {
        maker_begin(maker, 10 * SIM_MS, node);
        maker_start(maker, 1, NULL, 0);
        maker_end(maker);
    }
    fault(maker, 15, FACT_FAULT, kind);
    probe(maker, 20, 1, PROBE_RAFT_APPLY, 5, 1);
    probe(maker, 20, 2, PROBE_RAFT_APPLY, 5, 1);
    fault(maker, 25, FACT_HEAL, kind);
    probe(maker, 30, 1, PROBE_RAFT_APPLY, 7, 1);
    probe(maker, 40, 3, PROBE_CLIENT_INVOKE, 0, CLIENT_READ);
    probe(maker, 50, 3, PROBE_CLIENT_OUTCOME, 0, CLIENT_OK);
    probe(maker, 55, 3, PROBE_CLIENT_INVOKE, 1, CLIENT_READ);
    probe(maker, 60, 3, PROBE_CLIENT_INVOKE, 0, CLIENT_READ);
    probe(maker, 90, 3, PROBE_CLIENT_OUTCOME, 0, CLIENT_OK);
    probe(maker, 105, 3, PROBE_CLIENT_OUTCOME, 1, CLIENT_FAIL);
    probe(maker, 110, 3, PROBE_CLIENT_INVOKE, 0, CLIENT_READ);
    probe(maker, 115, 3, PROBE_CLIENT_OUTCOME, 0, CLIENT_OK);
    probe(maker, 130, 3, PROBE_CLIENT_INVOKE, 0, CLIENT_READ);
}

START_TEST(each_kind_has_its_moment)
{
    CriterionResult criterion = {.since = rows[_i].due_ms * SIM_MS, .bound = 7};
    RunViolation violation = {.at = 130 * SIM_MS, .since = 130 * SIM_MS};
    MetricsAbout about = {.node_count = 2};
    Onset *onset;
    Maker maker;

    cluster_view_init(&view, 2);
    metrics = metrics_new(NULL, &about, NULL);
    onset = onset_new(&view, metrics);
    maker_init(&maker, observe, onset);
    play(&maker, rows[_i].fault);
    metrics_close(metrics, 130 * SIM_MS, NULL);
    g_strlcpy(violation.check, rows[_i].check, sizeof(violation.check));
    violation.node = strcmp(rows[_i].check, "caught-up") == 0 ? 2 : 0;
    if (rows[_i].criterion != NULL) {
        g_strlcpy(criterion.text, rows[_i].criterion, sizeof(criterion.text));
    }
    onset_find(onset, rows[_i].criterion != NULL ? &criterion : NULL,
               rows[_i].due_ms * SIM_MS, &violation);
    ck_assert_str_eq(violation.onset, rows[_i].want);
    ck_assert_uint_eq(violation.since, rows[_i].want_ms * SIM_MS);
    maker_clear(&maker);
    onset_free(onset);
    metrics_free(metrics);
    cluster_view_clear(&view);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("onset");
    TCase *cases = tcase_create("onset");
    SRunner *runner;
    int failed;

    tcase_add_loop_test(cases, each_kind_has_its_moment, 0,
                        (int)G_N_ELEMENTS(rows));
    suite_add_tcase(suite, cases);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
