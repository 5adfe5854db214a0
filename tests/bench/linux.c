/* SPDX-License-Identifier: Apache-2.0 */
/* Measures how many virtual seconds of unmodified servers a CPU second gives.
 * The difference between a long and a short run leaves their start out. */
#include "tests/bench/bench.h"
#include "tests/bench/launch.h"

#define SHORT_RUN "--set=duration=5 s"
#define LONG_RUN  "--set=duration=125 s"
#define VARIABLE  "--set=clients.0.variables."
#define EXCHANGES 100000

static void
measure(BenchReport *report, const char *self, const char *system, bool idle)
{
    g_autofree char *scenario =
        g_strdup_printf(BENCH_SOURCE_TOP "/tests/bench/linux-%s.yaml", system);
    g_autofree char *name =
        g_strdup_printf("%s_%s_speedup", system, idle ? "idle" : "loaded");
    const char *load = idle ? "--set=clients.0.config.rate=0" : NULL;
    BenchSamples speeds = {0};

    for (unsigned round = 0; round < BENCH_ROUNDS; round++) {
        Launch start = launch_run(
            self, scenario, (const char *[]){SHORT_RUN, load, NULL}, NULL);
        Launch whole =
            launch_run(self, scenario, (const char *[]){LONG_RUN, load, NULL},
                       "--set=duration=6 s");

        bench_samples_add(&speeds,
                          (whole.virtual_seconds - start.virtual_seconds) /
                              MAX(whole.cpu_seconds - start.cpu_seconds, 1e-3));
    }
    bench_report_metric(report, name, bench_samples_median(&speeds));
}

/* Reports the CPU time of an exchange beside @idle idle threads. */
static void
measure_threads(BenchReport *report, const char *self, unsigned idle)
{
    const char *scenario = BENCH_SOURCE_TOP "/tests/bench/linux-threads.yaml";
    g_autofree char *name =
        g_strdup_printf("exchange_beside_%u_threads_us", idle);
    g_autofree char *threads =
        g_strdup_printf(VARIABLE "IDLE=%u", bench_tiny() ? MIN(idle, 2) : idle);
    BenchSamples costs = {0};

    for (unsigned round = 0; round < BENCH_ROUNDS; round++) {
        Launch start =
            launch_run(self, scenario, (const char *[]){threads, NULL}, NULL);
        Launch whole = launch_run(
            self, scenario,
            (const char *[]){threads, VARIABLE "ROUNDS=" G_STRINGIFY(EXCHANGES),
                             NULL},
            VARIABLE "ROUNDS=9");

        bench_samples_add(&costs,
                          MAX(whole.cpu_seconds - start.cpu_seconds, 1e-3) *
                              1e6 / EXCHANGES);
    }
    bench_report_metric(report, name, bench_samples_median(&costs));
}

int
main(G_GNUC_UNUSED int argc, char **argv)
{
    static const char *const systems[] = {"etcd", "redis-sentinel"};
    BenchReport report;

    bench_report_init(&report, "linux");
    for (size_t i = 0; i < G_N_ELEMENTS(systems); i++) {
        g_autofree char *program = g_find_program_in_path(systems[i]);

        if (program == NULL ||
            !g_file_test("seedbed-linux", G_FILE_TEST_EXISTS)) {
            g_printerr("%s: skips %s, which cannot run here\n", argv[0],
                       systems[i]);
            continue;
        }
        measure(&report, argv[0], systems[i], true);
        measure(&report, argv[0], systems[i], false);
    }
    if (g_file_test("/usr/bin/python3", G_FILE_TEST_EXISTS) &&
        g_file_test("seedbed-linux", G_FILE_TEST_EXISTS)) {
        measure_threads(&report, argv[0], 0);
        measure_threads(&report, argv[0], 4000);
    }
    bench_report_print(&report);
    return EXIT_SUCCESS;
}
