/* SPDX-License-Identifier: Apache-2.0 */
/* Measures a Raft cluster of five nodes in the simulator, with the digest and
 * all invariants. The peer is the fixture of canonical/raft, with the settings
 * that are best for it.
 *
 * The fixture proposes 16 entries of 64 bytes and waits for all of them. In
 * Seedbed, a client keeps 16 writes of 64-byte values open over a stream, so
 * each commit also includes the client's request and answer. Both send one
 * entry in each AppendEntries.
 *
 * A delivery is a message that a node or the client gets. The fixture syncs and
 * acknowledges each entry alone, which takes 8 deliveries for each commit.
 * Here, all entries that arrive during a SYNC share the next one and its
 * acknowledgement (group commit), which takes 4.8. The cost of a delivery does
 * not depend on this: with a SYNC and an acknowledgement for each entry
 * (disk.sync 100 us: 8.1 deliveries), it is the same, and a commit costs nearly
 * twice as much.
 *
 * Rates are per second of CPU time. Those of process isolation and of new
 * processes are per second of real time, because they use several processes.
 *
 * The cost of an event is spread evenly: no function takes more than 6 %. Most
 * important is the amount of code that runs for an event. It is 40 KiB, more
 * than the first-level instruction cache holds. These things help:
 * - one copy of functions that are called in many places (nodes/hash.c,
 *   nodes/packed.c), COLD and RARE marks, and assertions in cold code
 * - optimising across files (10 %), and `make trained` (10 %)
 * - no `rep stos` and `rep movs`, with which gcc clears and copies structs by
 *   default, at 30 cycles each (12 %)
 * - keeping the memory of logs that are cut, because getting it back from the
 *   kernel causes page faults (5 %)
 * - one CellOutput for all cells and a small digest buffer, which save a fifth
 *   of the data cache misses
 * - several inputs in one hand-off to a process (sim/engine/cell_ahead.c)
 *
 * Running cells in windows, to use the instruction cache better, costs more
 * than it saves. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>

#include "sim/run/run.h"
#include "tests/bench/bench.h"
#include "tests/bench/launch.h"

#define SCENARIO BENCH_SOURCE_TOP "/tests/bench/raft.yaml"
#define LIGHT    BENCH_SOURCE_TOP "/tests/bench/raft-light.yaml"
#define TINY     "duration=500 ms"

/* A way to run a scenario, and its results. */
typedef struct Case {
    const char *name;
    const char *scenario;
    const char *const *sets;
    EngineIsolation isolation;
    unsigned workers;
    BenchSamples commits, deliveries, events, event_ns, node_inputs;
} Case;

enum {
    CASE_SINGLE,
    CASE_HISTORY,
    CASE_BATCH,
    CASE_JITTER,
    CASE_LOG_1K,
    CASE_LOG_100K,
    CASE_10_S,
    CASE_1000_S,
    CASE_PROCESS,
    CASE_PROCESS_2,
};

static const char *const set_single[] = {"duration=60 s", NULL};
static const char *const set_history[] = {"expect.linearizable=true",
                                          "duration=20 s", NULL};
static const char *const set_batch[] = {
    "nodes.config.batch_max_entries=1024", "clients.0.count=64",
    "clients.0.outstanding=64", "duration=1 s", NULL};
static const char *const set_jitter[] = {"network.links=delay 500us 100us",
                                         "duration=20 s", NULL};
static const char *const set_1k[] = {"nodes.config.snapshot_threshold=500",
                                     "nodes.config.snapshot_trailing=500",
                                     "duration=150 s", NULL};
/* The log grows to 100,000 entries and then has 100,000 to 120,000. */
static const char *const set_100k[] = {"nodes.config.snapshot_threshold=20000",
                                       "nodes.config.snapshot_trailing=100000",
                                       "duration=150 s", NULL};
static const char *const set_10_s[] = {"duration=10 s", NULL};
static const char *const set_1000_s[] = {"duration=1000 s", NULL};
static const char *const set_process[] = {"duration=1 s", NULL};

static Case cases[] = {
    [CASE_SINGLE] = {.name = "single",
                     .scenario = SCENARIO,
                     .sets = set_single},
    [CASE_HISTORY] = {.name = "history",
                      .scenario = SCENARIO,
                      .sets = set_history},
    [CASE_BATCH] = {.name = "batch", .scenario = SCENARIO, .sets = set_batch},
    [CASE_JITTER] = {.name = "jitter",
                     .scenario = SCENARIO,
                     .sets = set_jitter},
    [CASE_LOG_1K] = {.name = "log_1k", .scenario = SCENARIO, .sets = set_1k},
    [CASE_LOG_100K] = {.name = "log_100k",
                       .scenario = SCENARIO,
                       .sets = set_100k},
    [CASE_10_S] = {.name = "10_s", .scenario = LIGHT, .sets = set_10_s},
    [CASE_1000_S] = {.name = "1000_s", .scenario = LIGHT, .sets = set_1000_s},
    [CASE_PROCESS] = {.name = "process",
                      .scenario = SCENARIO,
                      .sets = set_process,
                      .isolation = ENGINE_PROCESS},
    [CASE_PROCESS_2] = {.name = "process_2_workers",
                        .scenario = SCENARIO,
                        .sets = set_process,
                        .isolation = ENGINE_PROCESS,
                        .workers = 2},
};

typedef struct Fixture {
    double deliveries_per_commit; /* equal in every run */
    BenchSamples commits;
    char *why;
} Fixture;

/* Returns CPU seconds of one thread. Other load on the machine changes real
 * time, but not equally for long and short runs. */
static double
usage_seconds(const struct rusage *usage)
{
    return (double)(usage->ru_utime.tv_sec + usage->ru_stime.tv_sec) +
           (double)(usage->ru_utime.tv_usec + usage->ru_stime.tv_usec) / 1e6;
}

static double
cpu_seconds(int who)
{
    struct rusage usage;

    getrusage(who, &usage);
    return usage_seconds(&usage);
}

/* The cost of a new process of `seedbed run`. */
typedef struct Fresh {
    BenchSamples milliseconds, cpu_milliseconds;
    double kib_10_s, kib_1000_s;
} Fresh;

/* Runs once in this process. The run must pass. */
static void
run(const Case *one, RunResult *result)
{
    g_autoptr(GStrvBuilder) builder = g_strv_builder_new();
    g_auto(GStrv) sets = NULL;
    RunOptions options;
    GError *error = NULL;
    int status;

    for (const char *const *set = one->sets; *set != NULL; set++) {
        g_strv_builder_add(builder, *set);
    }
    if (bench_tiny()) {
        g_strv_builder_add(builder, TINY);
    }
    sets = g_strv_builder_end(builder);
    run_options_init(&options);
    options.scenario = one->scenario;
    options.sets = sets;
    options.seed = 1;
    options.isolation = one->isolation;
    options.workers = MAX(one->workers, 1);
    options.no_folder = true;
    options.no_fork = true;
    status = run_scenario(&options, result, &error);
    if (status != RUN_PASS) {
        fprintf(stderr, "bench raft: %s: %s\n", one->name,
                error != NULL ? error->message : result->violations[0].message);
        exit(EXIT_FAILURE);
    }
}

static void
measure(Case *one)
{
    static RunResult result;
    double seconds = cpu_seconds(RUSAGE_SELF);

    run(one, &result);
    seconds = one->isolation == ENGINE_PROCESS
                  ? (double)result.wall_ns / 1e9
                  : cpu_seconds(RUSAGE_SELF) - seconds;
    bench_samples_add(&one->commits,
                      (double)run_metric(&result, "commits") / seconds);
    bench_samples_add(&one->deliveries, (double)result.delivered / seconds);
    bench_samples_add(&one->events, (double)result.events / seconds);
    bench_samples_add(&one->node_inputs,
                      (double)run_metric(&result, "node_inputs") / seconds);
    bench_samples_add(&one->event_ns, seconds * 1e9 / (double)result.events);
}

static bool
run_fixture(BenchPeers *peers, const char *seconds, const char *pattern,
            double *number, Fixture *fixture)
{
    const char *arguments[] = {"bin/raft_fix", "5", seconds, "16",
                               "32",           "8", NULL};

    return fixture->why == NULL &&
           bench_peers_run(peers, arguments, pattern, number, &fixture->why);
}

static void
fixture_init(Fixture *fixture, BenchPeers *peers)
{
    double messages = 0, commits = 1;

    fixture->why = bench_peers_make(peers, "raft", "bin/raft_fix");
    if (run_fixture(peers, "20", "recvmsgs=([0-9]+)", &messages, fixture) &&
        run_fixture(peers, "20", "acked=([0-9]+)", &commits, fixture)) {
        fixture->deliveries_per_commit = messages / commits;
    }
}

static void
measure_fixture(Fixture *fixture, BenchPeers *peers)
{
    double seconds = cpu_seconds(RUSAGE_CHILDREN);
    double commits;

    if (run_fixture(peers, "500", "acked=([0-9]+)", &commits, fixture)) {
        seconds = cpu_seconds(RUSAGE_CHILDREN) - seconds;
        bench_samples_add(&fixture->commits, commits / seconds);
    }
}

static void
measure_fresh(Fresh *fresh, const char *self)
{
    static const char *const brief[] = {"--set=duration=10 s", NULL};
    static const char *const lasting[] = {"--set=duration=1000 s", NULL};

    for (unsigned i = 0; i < 4 * BENCH_ROUNDS; i++) {
        Launch launch = launch_run(self, LIGHT, brief, NULL);

        bench_samples_add(&fresh->milliseconds, launch.seconds * 1e3);
        bench_samples_add(&fresh->cpu_milliseconds, launch.cpu_seconds * 1e3);
        fresh->kib_10_s = launch.kib;
    }
    fresh->kib_1000_s = launch_run(self, LIGHT, lasting, "--set=" TINY).kib;
}

static void
report_case(BenchReport *report, const Case *one)
{
    const struct {
        const char *format;
        const BenchSamples *samples;
    } figures[] = {{"commits_per_s_%s", &one->commits},
                   {"deliveries_per_s_%s", &one->deliveries},
                   {"events_per_s_%s", &one->events},
                   {"node_inputs_per_s_%s", &one->node_inputs},
                   {"ns_per_event_%s", &one->event_ns}};

    for (unsigned i = 0; i < G_N_ELEMENTS(figures) && one->events.count > 0;
         i++) {
        g_autoptr(GString) name = g_string_new(figures[i].format);

        g_string_replace(name, "%s", one->name, 1);
        bench_report_metric(report, name->str,
                            bench_samples_median(figures[i].samples));
    }
}

static void
report(const Fixture *fixture, const Fresh *fresh)
{
    BenchReport report;
    double commits = bench_samples_median(&fixture->commits);

    bench_report_init(&report, "raft");
    for (unsigned i = 0; i < G_N_ELEMENTS(cases); i++) {
        report_case(&report, &cases[i]);
    }
    bench_report_metric(&report, "fresh_run_ms",
                        bench_samples_median(&fresh->milliseconds));
    bench_report_metric(&report, "fresh_run_cpu_ms",
                        bench_samples_median(&fresh->cpu_milliseconds));
    bench_report_metric(&report, "rss_kib_10_s", fresh->kib_10_s);
    bench_report_metric(&report, "rss_kib_1000_s", fresh->kib_1000_s);
    if (fixture->why != NULL) {
        bench_report_skipped(&report, "canonical_raft_fixture", fixture->why);
    } else {
        bench_report_peer_metric(&report, "commits_per_s", commits);
        bench_report_peer_metric(&report, "deliveries_per_s",
                                 commits * fixture->deliveries_per_commit);
        bench_report_peer(&report, "canonical_raft_fixture");
    }
    bench_report_ratio(&report, "commits_to_fixture",
                       bench_samples_median(&cases[CASE_SINGLE].commits),
                       commits);
    bench_report_ratio(&report, "deliveries_to_fixture",
                       bench_samples_median(&cases[CASE_SINGLE].deliveries),
                       commits * fixture->deliveries_per_commit);
    bench_report_ratio(&report, "ns_per_event_100k_to_1k_entries",
                       bench_samples_median(&cases[CASE_LOG_100K].event_ns),
                       bench_samples_median(&cases[CASE_LOG_1K].event_ns));
    bench_report_ratio(&report, "ns_per_event_1000_to_10_s",
                       bench_samples_median(&cases[CASE_1000_S].event_ns),
                       bench_samples_median(&cases[CASE_10_S].event_ns));
    bench_report_ratio(&report, "commits_jitter_to_none",
                       bench_samples_median(&cases[CASE_JITTER].commits),
                       bench_samples_median(&cases[CASE_SINGLE].commits));
    bench_report_ratio(&report, "rss_1000_to_10_s", fresh->kib_1000_s,
                       fresh->kib_10_s);
    bench_report_print(&report);
}

static bool
is_chosen(const char *name, int argc, char **argv)
{
    for (int i = 1; i < argc; i++) {
        if (strcmp(argv[i], name) == 0) {
            return true;
        }
    }
    return argc == 1;
}

/* `bench_raft once SECONDS` runs only once, for train.sh. */
static int
once(const char *seconds)
{
    g_autofree char *set = g_strdup_printf("duration=%s s", seconds);
    const char *const sets[] = {set, NULL};
    const Case one = {.name = "once", .scenario = SCENARIO, .sets = sets};
    static RunResult result;

    run(&one, &result);
    printf("events %" G_GUINT64_FORMAT " commits %" G_GUINT64_FORMAT "\n",
           result.events, run_metric(&result, "commits"));
    return EXIT_SUCCESS;
}

int
main(int argc, char **argv)
{
    g_autofree char *folder = g_path_get_dirname(argv[0]);
    g_autofree char *node =
        g_build_filename(folder, "..", "..", "seedbed-node", NULL);
    BenchPeers peers;
    Fixture fixture = {0};
    Fresh fresh = {0};

    if (argc == 3 && strcmp(argv[1], "once") == 0) {
        return once(argv[2]);
    }
    g_setenv("SEEDBED_NODE", node, FALSE);
    bench_peers_init(&peers);
    fixture_init(&fixture, &peers);
    if (is_chosen("fresh", argc, argv)) {
        /* This comes first, while this process is small: the memory that a
         * child inherits counts as part of its largest resident set, even if it
         * then runs another program. */
        measure_fresh(&fresh, argv[0]);
    }
    for (unsigned round = 0; round < BENCH_ROUNDS; round++) {
        fprintf(stderr, "raft: round %u of %u\n", round + 1, BENCH_ROUNDS);
        for (unsigned i = 0; i < G_N_ELEMENTS(cases); i++) {
            if (is_chosen(cases[i].name, argc, argv)) {
                measure(&cases[i]);
            }
            if (i == CASE_SINGLE && is_chosen("single", argc, argv)) {
                measure_fixture(&fixture, &peers);
            }
        }
    }
    report(&fixture, &fresh);
    g_free(fixture.why);
    bench_peers_clear(&peers);
    return EXIT_SUCCESS;
}
