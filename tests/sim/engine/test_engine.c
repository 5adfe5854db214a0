/* SPDX-License-Identifier: Apache-2.0 */
/* Tests that one loop and windows with any number of workers give the same
 * records in the same order, for any network and faults, and also if the run is
 * handled in parts. With several workers, run() alternates between the loop and
 * both kinds of parallel windows. */
#include <check.h>
#include <inttypes.h>
#include <string.h>

#include "sim/engine/engine.h"
#include "sim/engine/pace.h"
#include "sim/engine/workers.h"
#include "sim/trace/digest_fields.h"
#include "sim/util/pool.h"

typedef struct Seen {
    Digest digest;
    uint64_t records, stop_at;
    SimTime last_at;
    DigestValue value;
    WorldCount counts[FAULT_KIND_COUNT];
} Seen;

static bool
see(void *data, const Record *record)
{
    Seen *seen = data;

    /* A plain `if`, because a successful ck_assert() is too slow for every
     * record. */
    if (record->number != seen->records + 1 ||
        event_at(record->event) < seen->last_at) {
        ck_abort_msg("record %" PRIu64 " at %" PRIu64 " follows record %" PRIu64
                     " at %" PRIu64,
                     record->number, event_at(record->event), seen->records,
                     seen->last_at);
    }
    seen->last_at = event_at(record->event);
    seen->records++;
    digest_fields_add(&seen->digest, record);
    return seen->records != seen->stop_at;
}

static void
run(const Scenario *scenario, const Plan *plan, uint64_t seed, unsigned workers,
    uint64_t explore, uint64_t stop_at, Seen *seen)
{
    EngineConfig config = {.scenario = scenario,
                           .plan = plan,
                           .seed = seed,
                           .workers = workers,
                           .all_workers = true,
                           .explore = explore,
                           .time_limit_scale = 1};
    GError *error = NULL;
    Engine *engine = engine_new(&config, &error);

    ck_assert_msg(error == NULL, "%s", error != NULL ? error->message : "");
    memset(seen, 0, sizeof(*seen));
    seen->stop_at = stop_at;
    digest_init(&seen->digest, 0);
    engine_run(engine, see, seen);
    seen->value = digest_value(&seen->digest);
    memcpy(seen->counts, world_counts(engine_world(engine)),
           sizeof(seen->counts));
    digest_clear(&seen->digest);
    engine_free(engine);
}

/* Draws a scenario from the seed, with numbers from the whole range. */
static Scenario *
draw_scenario(uint64_t seed)
{
    static const char *const links[] = {
        "delay 1ms 300us",
        "",
        "delay 5ms 5ms loss 2% duplicate 3%",
        "delay 2ms 1ms distribution pareto reorder 5%",
        "delay 3ms rate 20mbit",
        "delay 10ms corrupt 1%"};
    static const char *const floors[] = {"20 us", "1 ms", "1 ns"};
    Stream stream = {seed * 77 + 5, 0};
    unsigned nodes = 1 + (unsigned)stream_below(&stream, 6);
    unsigned clients = 1 + (unsigned)stream_below(&stream, 3);
    const char *link = links[stream_below(&stream, G_N_ELEMENTS(links))];
    const char *floor = floors[stream_below(&stream, G_N_ELEMENTS(floors))];
    unsigned service = (unsigned)stream_below(&stream, 2) * 20;
    unsigned value = 16 + (unsigned)stream_below(&stream, 2) * 100000;
    GError *error = NULL;
    g_autofree char *text = g_strdup_printf(
        "title: drawn\n"
        "duration: 1200 ms\n"
        "faults: {programs: [raft-kv]}\n"
        "nodes: {count: %u, program: raft-kv, service_time: %u us, memory: 1 "
        "MiB, clock: {offset: 50 ms, drift: 50 ppm}}\n"
        "network: {floor: %s, links: \"%s\", stream: {retry: 20 ms, reset: "
        "200 ms}}\n"
        "clients: [{count: %u, think: 5 ms, timeout: 100 ms, value_size: %u "
        "B}, {count: 1, rate: 50/s, timeout: 50 ms}]\n",
        nodes, service, floor, link, clients, value);
    Scenario *scenario =
        scenario_parse(text, strlen(text), "drawn", NULL, 0, seed, &error);

    ck_assert_msg(error == NULL, "%s", error != NULL ? error->message : "");
    return scenario;
}

/* Draws six faults. All seeds together have all kinds. */
static Plan *
draw_plan(uint64_t seed)
{
    static const char *const who[] = {"leader", "one", "minority", "n1",
                                      "followers"};
    Stream stream = {seed * 131 + 9, 0};
    Plan *plan = plan_new();

    for (unsigned i = 0; i < 6; i++) {
        FaultKind kind =
            (FaultKind)(1 + (seed * 6 + i) % (FAULT_KIND_COUNT - 1));
        unsigned needs = fault_kind_needs(kind);
        Fault fault = {.kind = kind};

        fault.at = stream_below(&stream, 1000) * SIM_MS;
        fault.salt = stream_u64(&stream);
        fault.nodes = (char *)who[stream_below(&stream, G_N_ELEMENTS(who))];
        fault.duration = (needs & FAULT_FOR) != 0
                             ? stream_below(&stream, 300 * SIM_MS) + 1
                             : 0;
        fault.netem = (needs & FAULT_NETEM) != 0
                          ? (char *)"delay 500us 100us loss 5%"
                          : NULL;
        fault.file = (needs & FAULT_FILE) != 0 ? (char *)"" : NULL;
        fault.before = (needs & FAULT_CALL) != 0      ? (char *)"sync *"
                       : (needs & FAULT_REQUEST) != 0 ? (char *)"request *"
                                                      : NULL;
        fault.program = kind == FAULT_UPGRADE ? (char *)"raft-kv" : NULL;
        fault.period = (needs & FAULT_PERIOD) != 0 ? 20 * SIM_MS : 0;
        fault.amount = (needs & FAULT_AMOUNT) != 0
                           ? (int64_t)stream_below(&stream, 400000)
                           : 0;
        plan_add(plan, &fault);
    }
    plan_sort(plan);
    return plan;
}

START_TEST(workers_do_not_show)
{
    static const unsigned workers[] = {2, 3, 5};
    uint64_t seed = (uint64_t)_i;
    Scenario *scenario = draw_scenario(seed);
    Plan *plan = draw_plan(seed);
    uint64_t explore = seed % 4 == 3 ? seed : 0;
    Seen direct, windows;

    run(scenario, plan, seed, 1, explore, 0, &direct);
    ck_assert_uint_gt(direct.records, 50);
    for (unsigned i = 0; i < G_N_ELEMENTS(workers); i++) {
        run(scenario, plan, seed, workers[i], explore, 0, &windows);
        ck_assert_uint_eq(windows.records, direct.records);
        ck_assert_uint_eq(windows.value.high, direct.value.high);
        ck_assert_uint_eq(windows.value.low, direct.value.low);
        ck_assert_mem_eq(windows.counts, direct.counts, sizeof(direct.counts));
    }
    plan_free(plan);
    scenario_free(scenario);
}
END_TEST

static bool
see_slowly(void *data, const Record *record)
{
    SimTime until = pace_clock(true) + 20000;

    while (pace_clock(true) < until) {
    }
    return see(data, record);
}

static void
note_thread(void *started, unsigned number)
{
    *(unsigned *)started = number;
}

/* Costly events make the engine try both ways in turn. The 1,500 clients start
 * at the same time, and fill windows to their limit. */
START_TEST(a_run_may_change_between_one_worker_and_two)
{
    static const char text[] = "duration: 1 s\nnodes: {count: 3}\n"
                               "network: {links: delay 90ms 1ms}\n"
                               "clients: [{count: 1500, think: 200 ms}]\n";
    Scenario *scenario =
        scenario_parse(text, strlen(text), "crowd", NULL, 0, 1, NULL);
    Plan *plan = draw_plan(1);
    unsigned started = 0;
    EngineConfig config = {.scenario = scenario,
                           .plan = plan,
                           .seed = 1,
                           .workers = 2,
                           .thread_begin = note_thread,
                           .thread_user = &started};
    Engine *engine = engine_new(&config, NULL);
    Seen direct, windows, mixed = {0};

    digest_init(&mixed.digest, 0);
    engine_run(engine, see_slowly, &mixed);
    engine_free(engine);
    run(scenario, plan, 1, 1, 0, 0, &direct);
    run(scenario, plan, 1, 2, 0, 0, &windows);
    ck_assert_uint_eq(started, pool_cores() > 1);
    ck_assert_uint_eq(digest_value(&mixed.digest).low, direct.value.low);
    ck_assert_uint_eq(windows.value.low, direct.value.low);
    digest_clear(&mixed.digest);
    plan_free(plan);
    scenario_free(scenario);
}
END_TEST

static SimTime fake_now;

static SimTime
fake_clock(bool cpu)
{
    (void)cpu;
    return fake_now;
}

/* Handles events for 10 s of the fake clock, at these costs. Returns the
 * milliseconds spent in windows. */
static SimTime
ms_in_windows(Pace *pace, uint64_t *events, SimTime direct_ns,
              SimTime window_ns)
{
    SimTime spent = 0;

    for (SimTime end = fake_now + 10 * SIM_S; fake_now < end; *events += 10) {
        bool windows = pace_wants_workers(pace, *events);

        fake_now += 10 * (windows ? window_ns : direct_ns);
        spent += windows ? 10 * window_ns : 0;
    }
    return spent / SIM_MS;
}

START_TEST(the_faster_way_gets_most_of_the_time)
{
    uint64_t events = 0;
    Pace pace;

    pace_init(&pace, fake_clock, false);
    ck_assert_uint_eq(ms_in_windows(&pace, &events, 2000, 3000), 0);
    events = 0;
    pace_init(&pace, fake_clock, false);
    ck_assert_uint_gt(ms_in_windows(&pace, &events, 20000, 11000), 9800);
    ck_assert_uint_lt(ms_in_windows(&pace, &events, 20000, 30000), 1200);
    ck_assert_uint_lt(ms_in_windows(&pace, &events, 20000, 30000), 120);
    ck_assert_uint_gt(ms_in_windows(&pace, &events, 20000, 11000), 9000);
    events = 0;
    pace_init(&pace, fake_clock, true);
    ck_assert_uint_eq(ms_in_windows(&pace, &events, 8000, 24000), 0);
    events = 0;
    pace_init(&pace, fake_clock, true);
    ck_assert_uint_gt(ms_in_windows(&pace, &events, 24000, 14000), 9800);
}
END_TEST

/* Here no link limits the length of windows. */
START_TEST(a_lonely_node_comes_to_an_end)
{
    static const char text[] = "duration: 1 s\nnodes: {count: 1}\n";
    GError *error = NULL;
    Scenario *scenario =
        scenario_parse(text, strlen(text), "lonely", NULL, 0, 1, &error);
    Plan *plan = plan_new();
    Seen direct, windows;

    run(scenario, plan, 1, 1, 0, 0, &direct);
    run(scenario, plan, 1, 2, 0, 0, &windows);
    ck_assert_uint_gt(direct.records, 5);
    ck_assert_uint_eq(windows.records, direct.records);
    ck_assert_uint_eq(windows.value.low, direct.value.low);
    plan_free(plan);
    scenario_free(scenario);
}
END_TEST

START_TEST(a_run_is_cut_at_the_same_event)
{
    uint64_t seed = (uint64_t)_i;
    Scenario *scenario = draw_scenario(seed);
    Plan *plan = draw_plan(seed);
    Stream stream = {seed, 0};
    Seen direct, windows;
    uint64_t stop_at;

    run(scenario, plan, seed, 1, 0, 0, &direct);
    stop_at = 1 + stream_below(&stream, direct.records);
    run(scenario, plan, seed, 1, 0, stop_at, &direct);
    run(scenario, plan, seed, 3, 0, stop_at, &windows);
    ck_assert_uint_eq(direct.records, stop_at);
    ck_assert_uint_eq(windows.records, stop_at);
    ck_assert_uint_eq(windows.last_at, direct.last_at);
    ck_assert_uint_eq(windows.value.high, direct.value.high);
    ck_assert_uint_eq(windows.value.low, direct.value.low);
    plan_free(plan);
    scenario_free(scenario);
}
END_TEST

/* Cheap events run directly, unless all_workers forces some into windows. */
START_TEST(counts_of_a_cut_run_do_not_depend_on_windows)
{
    uint64_t seed = (uint64_t)_i;
    Scenario *scenario = draw_scenario(seed);
    Plan *plan = draw_plan(seed);
    WorldCount counts[2][FAULT_KIND_COUNT];
    Rates rates[2];
    Seen whole;

    run(scenario, plan, seed, 1, 0, 0, &whole);
    for (unsigned i = 0; i < 2; i++) {
        EngineConfig config = {.scenario = scenario,
                               .plan = plan,
                               .seed = seed,
                               .workers = 2,
                               .all_workers = i == 1};
        Engine *engine = engine_new(&config, NULL);
        Seen seen = {.stop_at = whole.records / 2};

        digest_init(&seen.digest, 0);
        engine_run(engine, see, &seen);
        ck_assert_uint_eq(seen.records, seen.stop_at);
        engine_rates(engine, &rates[i]);
        memcpy(counts[i], world_counts(engine_world(engine)),
               sizeof(counts[i]));
        digest_clear(&seen.digest);
        engine_free(engine);
    }
    ck_assert_mem_eq(&rates[0], &rates[1], sizeof(rates[0]));
    ck_assert_mem_eq(counts[0], counts[1], sizeof(counts[0]));
    plan_free(plan);
    scenario_free(scenario);
}
END_TEST

START_TEST(seeds_and_orders_give_other_runs)
{
    Scenario *scenario = draw_scenario(0);
    Plan *plan = draw_plan(0);
    Seen one, other, shuffled;

    run(scenario, plan, 1, 1, 0, 0, &one);
    run(scenario, plan, 2, 1, 0, 0, &other);
    run(scenario, plan, 1, 1, 9, 0, &shuffled);
    ck_assert(one.value.low != other.value.low);
    ck_assert(one.value.low != shuffled.value.low);
    plan_free(plan);
    scenario_free(scenario);
}
END_TEST

static Suite *
engine_suite(void)
{
    Suite *suite = suite_create("engine");
    TCase *tcase = tcase_create("engine");
    bool full = g_strcmp0(g_getenv("TEST_FULL"), "1") == 0;
    int seeds = full ? 50 : 12;

    tcase_add_loop_test(tcase, workers_do_not_show, 0, seeds);
    tcase_add_test(tcase, a_run_may_change_between_one_worker_and_two);
    tcase_add_test(tcase, the_faster_way_gets_most_of_the_time);
    tcase_add_test(tcase, a_lonely_node_comes_to_an_end);
    tcase_add_loop_test(tcase, a_run_is_cut_at_the_same_event, 0,
                        full ? 20 : 8);
    tcase_add_loop_test(tcase, counts_of_a_cut_run_do_not_depend_on_windows, 0,
                        seeds);
    tcase_add_test(tcase, seeds_and_orders_give_other_runs);
    suite_add_tcase(suite, tcase);
    return suite;
}

int
main(void)
{
    SRunner *runner = srunner_create(engine_suite());
    int failed;

    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? 0 : 1;
}
