/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the CPU time of a kv workload from a script with that of the client
 * program kv, and measures the memory of 10,000 waiting tasks. */
#include "tests/bench/bench.h"
#include "tests/bench/launch.h"

#define SCENARIO BENCH_SOURCE_TOP "/tests/bench/scripts.yaml"
#define SCRIPT   BENCH_SOURCE_TOP "/tests/bench/scripts.lua"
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

int
main(G_GNUC_UNUSED int argc, char **argv)
{
    Launch empty = run_script(argv[0], "waiting", 0, NULL);
    Launch full = run_script(argv[0], "waiting", bench_size(10000), NULL);
    BenchReport report;

    bench_report_init(&report, "scripts");
    compare(&report, argv[0], "kv", NULL);
    compare(&report, argv[0], "kv_unjudged", UNJUDGED);
    bench_report_metric(&report, "waiting_tasks_rss_mib", full.kib / 1024);
    bench_report_metric(&report, "no_tasks_rss_mib", empty.kib / 1024);
    bench_report_print(&report);
    return EXIT_SUCCESS;
}
