/* SPDX-License-Identifier: Apache-2.0 */
/* Measures 60 virtual seconds of SWIM with a thousand members: with one worker,
 * all checks and the default run folder. Also counts the messages of groups
 * without faults, which must not depend on their size. */
#include <stdio.h>

#include "tests/bench/bench.h"
#include "tests/bench/launch.h"

#define SCENARIO    BENCH_SOURCE_TOP "/tests/scenarios/swim-thousand.yaml"
#define SAFETY_ONLY "--set=expect={safety: true}"
#define NO_FAULTS   "--set=faults={}"
#define TINY        "--set=nodes.count=20"

typedef struct Case {
    const char *name;
    const char *options[4];
} Case;

static const char split[] =
    "--set=faults.timed=[{at: 10 s, kind: crash, nodes: one}, "
    "{at: 20 s, kind: partition, nodes: minority, for: 10 s}]";

static const Case cases[] = {
    {"quiet", {SAFETY_ONLY, NO_FAULTS}},
    {"crash", {NULL}},
    {"partition", {SAFETY_ONLY, split}},
    {"join",
     {SAFETY_ONLY, NO_FAULTS, "--set=nodes.config={join_interval: 10 ms}"}},
};

static void
add(BenchReport *report, const char *what, const Case *one, double value)
{
    g_autofree char *name = g_strconcat(what, "_", one->name, NULL);

    bench_report_metric(report, name, value);
}

static void
measure(BenchReport *report, const char *self, const Case *one)
{
    BenchSamples seconds = {0}, cpu_seconds = {0};
    Launch launch;

    for (unsigned round = 0; round < BENCH_ROUNDS; round++) {
        launch = launch_run(self, SCENARIO, one->options, TINY);
        bench_samples_add(&seconds, launch.seconds);
        bench_samples_add(&cpu_seconds, launch.cpu_seconds);
    }
    add(report, "s", one, bench_samples_median(&seconds));
    add(report, "cpu_s", one, bench_samples_median(&cpu_seconds));
    add(report, "rss_mib", one, launch.kib / 1024);
    add(report, "events", one, launch.events);
}

static void
count_messages(BenchReport *report, const char *self, unsigned members)
{
    g_autofree char *count = g_strdup_printf("--set=nodes.count=%u", members);
    g_autofree char *config = g_strdup_printf(
        "--set=nodes.config={acquainted: %u, probe_period: 1 s}", members);
    g_autofree char *name =
        g_strdup_printf("messages_per_member_and_period_%u", members);
    const char *options[] = {SAFETY_ONLY, NO_FAULTS, count, config, NULL};
    Launch launch = launch_run(self, SCENARIO, options, NULL);

    bench_report_metric(report, name,
                        launch.messages / members / launch.virtual_seconds);
}

/* Arguments choose cases by name. */
int
main(int argc, char **argv)
{
    BenchReport report;

    bench_report_init(&report, "scale");
    for (unsigned i = 0; i < G_N_ELEMENTS(cases); i++) {
        if (argc == 1 ||
            g_strv_contains((const char *const *)argv, cases[i].name)) {
            fprintf(stderr, "scale: %s\n", cases[i].name);
            measure(&report, argv[0], &cases[i]);
        }
    }
    for (unsigned members = 10; members <= bench_size(1000); members *= 10) {
        count_messages(&report, argv[0], members);
    }
    bench_report_print(&report);
    return EXIT_SUCCESS;
}
