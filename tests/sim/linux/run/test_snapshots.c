/* SPDX-License-Identifier: Apache-2.0 */
/* A run that continues from a snapshot has the result of a run from the
 * beginning, whatever ran before it. */
#include <check.h>
#include <glib/gstdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/linux/carrier/cluster_linux.h"
#include "sim/linux/run/run_slot.h"
#include "sim/run/run_snapshots.h"

#define SCENARIO                                                               \
    "duration: 3 s\n"                                                          \
    "nodes: {count: 2, command: exec ./stateful, share: [stateful],\n"         \
    "        log: {ready: ready}, versions: {new: ./stateful}}\n"              \
    "expect: {safety: true}\n"                                                 \
    "faults:\n"                                                                \
    "  start: 500 ms\n"                                                        \
    "  random:\n"                                                              \
    "    - {kind: crash, every: 2 s, nodes: one, for: 0.1..0.5 s}\n"           \
    "    - {kind: kill, every: 2 s, nodes: one, for: 0.1..0.5 s}\n"            \
    "    - {kind: pause, every: 2 s, nodes: one, for: 0.1..0.5 s}\n"           \
    "    - {kind: link, every: 2 s, netem: delay 5ms, for: 0.1..0.5 s}\n"      \
    "    - {kind: upgrade, every: 4 s, nodes: one, program: new}\n"

static char *folder, *path;
static RunOptions options;

static Scenario *
load(uint64_t seed, const char *const *sets)
{
    GError *error = NULL;
    Scenario *scenario =
        scenario_parse(SCENARIO, strlen(SCENARIO), path, sets,
                       g_strv_length((char **)sets), seed, &error);

    ck_assert_msg(error == NULL, "%s", error != NULL ? error->message : "");
    return scenario;
}

static void
begin(const Scenario *scenario)
{
    run_options_init(&options);
    options.scenario = path;
    options.no_folder = true;
    options.snapshots = run_snapshots_new(scenario, &options, 1, 1);
    ck_assert_ptr_nonnull(options.snapshots);
}

/* Runs in both ways. Returns the time of the snapshot, or 0. */
static SimTime
compare(const Scenario *scenario, const Plan *plan, uint64_t seed,
        DigestValue *digest)
{
    g_autofree RunResult *results = g_new(RunResult, 2);
    RunResult *quick = results, *plain = results + 1;
    RunOptions own = options;

    own.scenario_given = scenario;
    own.plan_given = plan;
    own.seed = seed;
    ck_assert_int_lt(run_scenario(&own, quick, NULL), RUN_BAD_ARGUMENTS);
    own.snapshots = NULL;
    ck_assert_int_eq(run_scenario(&own, plain, NULL), quick->verdict);
    ck_assert(digest_equal(quick->digest, plain->digest));
    ck_assert_uint_eq(quick->events, plain->events);
    ck_assert_uint_eq(quick->mutation_times, plain->mutation_times);
    ck_assert_str_eq(quick->story, plain->story);
    ck_assert_str_eq(quick->unknown, plain->unknown);
    ck_assert_mem_eq(quick->metrics, plain->metrics, sizeof plain->metrics);
    ck_assert_mem_eq(quick->faults, plain->faults, sizeof plain->faults);
    ck_assert_uint_eq(plain->resumed_at, 0);
    if (digest != NULL) {
        *digest = plain->digest;
    }
    return quick->resumed_at;
}

/* Returns @plan with other random numbers from @at on, and without some of the
 * later lines. */
static Plan *
vary(const Plan *plan, SimTime at, GRand *dice)
{
    Plan *result = plan_new();

    for (unsigned i = 0; i < plan->count; i++) {
        if (plan->faults[i].at < at || g_rand_int_range(dice, 0, 4) > 0) {
            plan_add(result, &plan->faults[i]);
        }
    }
    plan_add(result, &(Fault){.number = 99,
                              .kind = FAULT_REDRAW,
                              .at = at,
                              .salt = g_rand_int(dice)});
    plan_sort(result);
    return result;
}

/* Tenths of a second: the chain grows beyond its limit, and shrinks again. */
static const unsigned moments[] = {4,  4,  7,  9,  12, 12, 15, 18, 21,
                                   24, 24, 10, 10, 5,  26, 2,  2};

START_TEST(plans_branch_at_any_moment)
{
    Scenario *scenario = load(1, (const char *[]){NULL});
    Plan *whole = scenario_plan(scenario, (uint64_t)_i);
    GRand *dice = g_rand_new_with_seed((guint32)_i);

    begin(scenario);
    for (unsigned i = 0; i < G_N_ELEMENTS(moments); i++) {
        SimTime at = moments[i] * 100 * SIM_MS;
        Plan *plan = vary(whole, at, dice);
        SimTime resumed = compare(scenario, plan, 1, NULL);

        ck_assert_uint_le(resumed, at);
        if (i > 0 && moments[i] >= moments[i - 1]) {
            ck_assert_uint_gt(resumed, 0);
        }
        plan_free(plan);
    }
    run_snapshots_free(options.snapshots);
    g_rand_free(dice);
    plan_free(whole);
    scenario_free(scenario);
}
END_TEST

static const char *const *const shared[] = {
    (const char *[]){"shared_start.until=ready", NULL},
    (const char *[]){"shared_start.until=faults", "faults.guided=true",
                     "nodes.memory=64..256 MiB", "faults.swarm.on=70%",
                     "faults.programs=[new]", NULL},
};

START_TEST(seeds_share_a_start)
{
    DigestValue before = {0}, digest;

    for (uint64_t seed = 1; seed <= 5; seed++) {
        Scenario *scenario = load(seed, shared[_i]);

        if (seed == 1) {
            begin(scenario);
        }
        ck_assert_int_eq(compare(scenario, NULL, seed, &digest) > 0, seed > 1);
        ck_assert(!digest_equal(digest, before));
        before = digest;
        scenario_free(scenario);
    }
    run_snapshots_free(options.snapshots);
}
END_TEST

START_TEST(a_truncation_spoils_the_snapshot)
{
    const char *sets[] = {"shared_start.until=300 ms", "faults.random=[]",
                          "nodes.variables.TRUNCATES=1", NULL};
    Scenario *scenario = load(1, sets);

    begin(scenario);
    ck_assert_uint_eq(compare(scenario, NULL, 1, NULL), 0);
    ck_assert_uint_eq(compare(scenario, NULL, 2, NULL), 0);
    ck_assert_uint_eq(options.snapshots->losses, 2);
    run_snapshots_free(options.snapshots);
    scenario_free(scenario);
}
END_TEST

/* The node holds 32 MiB. Snapshots share its private memory, so all fit. Each
 * copies its shared memory, so only one fits, and that one must move along. */
START_TEST(a_snapshot_follows_the_stops)
{
    Scenario *scenario =
        load(1, (const char *[]){"faults.random=[]", "nodes.count=1",
                                 _i ? "nodes.variables.HOLDS=shared"
                                    : "nodes.variables.HOLDS=private",
                                 NULL});
    const SimTime step = 300 * SIM_MS;

    begin(scenario);
    options.snapshots->bytes_max = 95 << 20;
    for (SimTime at = 2 * step; at <= 3 * step; at += step) {
        options.stops = (RunStops){step, at, at, .end = at + step};
        (void)compare(scenario, NULL, 1, NULL);
    }
    ck_assert_uint_eq(compare(scenario, NULL, 1, NULL), 3 * step);
    ck_assert_int_eq(options.snapshots->bytes_lacking != 0, _i);
    options.stops.snapshot = options.stops.close = step;
    ck_assert_uint_eq(compare(scenario, NULL, 1, NULL), _i ? 0 : step);
    run_snapshots_free(options.snapshots);
    scenario_free(scenario);
}
END_TEST

/* This program first syncs after it is ready. */
START_TEST(mutations_branch)
{
    static const char *const sets[] = {
        "mutation=no-sync:a", "mutation=no-sync:b", "mutation=no-sync:c"};

    for (unsigned i = 0; i < G_N_ELEMENTS(sets); i++) {
        Scenario *scenario = load(1, (const char *[]){sets[i], NULL});

        if (i == 0) {
            begin(scenario);
            options.mutation_at = 100 * SIM_MS;
        }
        ck_assert_uint_eq(compare(scenario, NULL, 1, NULL),
                          i > 0 ? options.mutation_at : 0);
        scenario_free(scenario);
    }
    run_snapshots_free(options.snapshots);
}
END_TEST

/* With an argument, runs the long cases instead of the others. */
int
main(int count, char **arguments G_GNUC_UNUSED)
{
    Suite *suite = suite_create("snapshots");
    TCase *tests = tcase_create("snapshots");
    SRunner *runner = srunner_create(suite);
    g_autofree char *source = NULL, *program = NULL;
    int status = -1;

    if (cluster_linux_obstacle() != NULL) {
        puts("skipped: this machine cannot run commands");
        return 77;
    }
    folder = g_dir_make_tmp("seedbed-XXXXXX", NULL);
    path = g_build_filename(folder, "s.yaml", NULL);
    program = g_build_filename(folder, "stateful", NULL);
    source = g_build_filename(g_getenv("srcdir") ?: "..",
                              "tests/sim/linux/run/stateful.c", NULL);
    g_spawn_sync(NULL,
                 (char *[]){"gcc", "-D_GNU_SOURCE", "-O1", "-w", "-o", program,
                            source, NULL},
                 NULL, G_SPAWN_SEARCH_PATH, NULL, NULL, NULL, NULL, &status,
                 NULL);
    if (count > 1) {
        tcase_add_loop_test(tests, plans_branch_at_any_moment, 1,
                            g_getenv("TEST_FULL") != NULL ? 40 : 3);
        tcase_add_loop_test(tests, a_snapshot_follows_the_stops, 0, 2);
    } else {
        tcase_add_loop_test(tests, seeds_share_a_start, 0,
                            G_N_ELEMENTS(shared));
        tcase_add_test(tests, a_truncation_spoils_the_snapshot);
        tcase_add_test(tests, mutations_branch);
    }
    suite_add_tcase(suite, tests);
    srunner_run_all(runner, CK_ENV);
    status |= srunner_ntests_failed(runner);
    srunner_free(runner);
    g_remove(program);
    g_rmdir(folder);
    return status == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
