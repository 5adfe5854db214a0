/* SPDX-License-Identifier: Apache-2.0 */
/* Measures how much faster `--workers 2` is than one worker, in real time. A
 * ratio is the median of pairs of runs. It needs two idle cores. */
#include <inttypes.h>
#include <stdio.h>

#include "tests/bench/bench.h"
#include "tests/bench/costly.h"
#include "tests/bench/launch.h"

#define COSTLY       BENCH_SOURCE_TOP "/tests/bench/costly.yaml"
#define RAFT         BENCH_SOURCE_TOP "/tests/bench/raft.yaml"
#define STEP_SECONDS 20e-6

typedef struct Case {
    const char *name;
    bool costly;
    const char *options[3]; /* the third only if costly */
} Case;

static const Case cases[] = {
    {"costly_5_nodes", true, {"--set=nodes.count=5", "--set=duration=50 s"}},
    {"costly_50_nodes", true, {"--set=nodes.count=50", "--set=duration=5 s"}},
    {"costly_1000_nodes",
     true,
     {"--set=nodes.count=1000", "--set=duration=250 ms"}},
    {"costly_short_windows",
     true,
     {"--set=network.links=delay 20ms 20ms", "--set=duration=5 s"}},
    {"costly_process", true, {"--isolation=process", "--set=duration=5 s"}},
    {"costly_process_5_nodes",
     true,
     {"--isolation=process", "--set=nodes.count=5", "--set=duration=50 s"}},
    {"raft", false, {"--isolation=inline", "--set=duration=60 s"}},
    {"raft_process", false, {"--isolation=process", "--set=duration=5 s"}},
};

/* Returns how many rounds of costly_work() take STEP_SECONDS. */
static uint64_t
calibrate(void)
{
    const unsigned rounds = 10000;
    volatile uint64_t word = 1;
    BenchSamples seconds = {0};

    while (seconds.count < G_N_ELEMENTS(seconds.values)) {
        double start = bench_seconds();

        word = costly_work(word, rounds);
        bench_samples_add(&seconds, bench_seconds() - start);
    }
    return (uint64_t)(rounds * STEP_SECONDS / bench_samples_median(&seconds));
}

static void
measure(BenchReport *report, const char *self, const Case *one)
{
    g_autofree char *path = g_canonicalize_filename(self, NULL);
    g_autofree char *here = g_path_get_dirname(path);
    g_autofree char *program =
        g_strdup_printf("--set=nodes.program=%s/costly.so", here);
    g_autofree char *work =
        g_strdup_printf("--set=nodes.config.rounds=%" PRIu64, calibrate());
    g_autofree char *cost = g_strconcat("us_per_event_", one->name, NULL);
    g_autofree char *gain = g_strconcat("speedup_", one->name, NULL);
    BenchSamples costs = {0}, gains = {0};

    for (unsigned round = 0; round < BENCH_ROUNDS; round++) {
        Launch runs[2];

        for (unsigned i = 0; i < 2; i++) {
            const char *options[] = {i == 0 ? "--workers=1" : "--workers=2",
                                     one->options[0],
                                     one->options[1],
                                     one->costly ? program : NULL,
                                     work,
                                     one->options[2],
                                     NULL};

            runs[i] = launch_run(self, one->costly ? COSTLY : RAFT, options,
                                 one->costly ? "--set=duration=50 ms"
                                             : "--set=duration=500 ms");
        }
        g_assert(strcmp(runs[0].digest, runs[1].digest) == 0);
        bench_samples_add(&costs, runs[0].seconds * 1e6 / runs[0].events);
        bench_samples_add(&gains, runs[0].seconds / runs[1].seconds);
    }
    bench_report_metric(report, cost, bench_samples_median(&costs));
    bench_report_ratio(report, gain, bench_samples_median(&gains), 1);
}

/* Arguments choose cases by name. */
int
main(int argc, char **argv)
{
    BenchReport report;

    bench_report_init(&report, "parallel");
    for (unsigned i = 0; i < G_N_ELEMENTS(cases); i++) {
        if (argc == 1 ||
            g_strv_contains((const char *const *)argv, cases[i].name)) {
            fprintf(stderr, "parallel: %s\n", cases[i].name);
            measure(&report, argv[0], &cases[i]);
        }
    }
    bench_report_print(&report);
    return EXIT_SUCCESS;
}
