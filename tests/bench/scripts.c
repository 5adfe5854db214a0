/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the CPU time of a kv workload from a script with that of the client
 * program kv, and commands of a declared service with writes of raft-kv.
 * Measures the memory of 10,000 waiting tasks. */
#include "tests/bench/bench.h"
#include "tests/bench/launch.h"

#define SCENARIO BENCH_SOURCE_TOP "/tests/bench/scripts.yaml"
#define SCRIPT   BENCH_SOURCE_TOP "/tests/bench/scripts.lua"
#define CALLS    BENCH_SOURCE_TOP "/tests/bench/calls.lua"
#define TINY     "--set=duration=500 ms"
#define UNJUDGED "--set=expect.linearizable=false"

static Launch
run_script(const char *self, const char *key, unsigned count, const char *more)
{
    g_autofree char *clients =
        g_strdup_printf("--set=clients=[{script_file: '%s', config: {%s: %u}}]",
                        SCRIPT, key, count);

    return launch_run(self, SCENARIO, (const char *[]){clients, more, NULL},
                      TINY);
}

/* @option is one more for both runs, or NULL. */
static void
compare(BenchReport *report, const char *self, const char *name,
        const char *option)
{
    g_autofree char *in_c = g_strconcat(name, "_c_cpu_s", NULL);
    g_autofree char *in_lua = g_strconcat(name, "_script_cpu_s", NULL);
    BenchSamples c = {0}, lua = {0};

    for (unsigned round = 0; round < BENCH_ROUNDS; round++) {
        Launch launch =
            launch_run(self, SCENARIO, (const char *[]){option, NULL}, TINY);

        bench_samples_add(&c, launch.cpu_seconds);
        bench_samples_add(&lua,
                          run_script(self, "users", 16, option).cpu_seconds);
    }
    bench_report_metric(report, in_c, bench_samples_median(&c));
    bench_report_metric(report, in_lua, bench_samples_median(&lua));
    bench_report_ratio(report, name, bench_samples_median(&lua),
                       bench_samples_median(&c));
}

static double
run_writes(const char *self, const char *program, bool declared)
{
    g_autofree char *nodes = g_strconcat("--set=nodes.program=", program, NULL);
    g_autofree char *clients =
        g_strdup_printf("--set=clients=[{script_file: '%s', timeout: 5 s, "
                        "config: {declared: %s, writes: %u}}]",
                        CALLS, declared ? "true" : "false", bench_size(50000));

    return launch_run(
               self, SCENARIO,
               (const char *[]){nodes, clients, "--set=duration=30 s", NULL},
               NULL)
        .cpu_seconds;
}

/* A command of a declared service should cost at most three raft-kv writes. */
static void
compare_calls(BenchReport *report, const char *self)
{
    BenchSamples kv = {0}, declared = {0};

    for (unsigned round = 0; round < BENCH_ROUNDS; round++) {
        bench_samples_add(&kv, run_writes(self, "raft-kv", false));
        bench_samples_add(&declared, run_writes(self, "platform", true));
    }
    bench_report_metric(report, "writes_cpu_s", bench_samples_median(&kv));
    bench_report_metric(report, "commands_cpu_s",
                        bench_samples_median(&declared));
    bench_report_ratio(report, "command_to_write",
                       bench_samples_median(&declared),
                       bench_samples_median(&kv));
}

int
main(G_GNUC_UNUSED int argc, char **argv)
{
    Launch empty = run_script(argv[0], "waiting", 0, NULL);
    Launch full = run_script(argv[0], "waiting", bench_size(10000), NULL);
    BenchReport report;

    bench_report_init(&report, "scripts");
    compare(&report, argv[0], "kv", NULL);
    compare(&report, argv[0], "kv_unjudged", UNJUDGED);
    compare_calls(&report, argv[0]);
    bench_report_metric(&report, "waiting_tasks_rss_mib", full.kib / 1024);
    bench_report_metric(&report, "no_tasks_rss_mib", empty.kib / 1024);
    bench_report_print(&report);
    return EXIT_SUCCESS;
}
