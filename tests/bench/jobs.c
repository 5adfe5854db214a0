/* SPDX-License-Identifier: Apache-2.0 */
/* Measures 20 virtual days of the scenario jobs-trace with 5,000 made-up jobs,
 * all checks and the default run folder. */
#include <glib/gstdio.h>
#include <stdio.h>

#include "tests/bench/bench.h"
#include "tests/bench/launch.h"

#define SCENARIO BENCH_SOURCE_TOP "/tests/scenarios/jobs-trace.yaml"
#define JOBS     5000

/* The jobs arrive during 19 days, and use two thirds of 128 CPUs. */
static void
write_trace(FILE *file)
{
    g_autoptr(GRand) dice = g_rand_new_with_seed(1);

    fputs("submit_time,run_time,cpus\n", file);
    for (unsigned i = 0; i < bench_size(JOBS); i++) {
        int at = g_rand_int_range(dice, 0, (int)bench_size(19 * 86400));
        int seconds = g_rand_int_range(dice, 1, i % 5 == 0 ? 13000 : 600);
        int cpus = 1 << g_rand_int_range(dice, 0, 7);

        fprintf(file, "%d,%d,%d\n", at, seconds, cpus);
    }
}

int
main(G_GNUC_UNUSED int argc, char **argv)
{
    g_autofree char *path = NULL, *input = NULL;
    FILE *file = fdopen(g_file_open_tmp(NULL, &path, NULL), "w");
    g_autofree char *duration =
        g_strdup_printf("--set=duration=%u s", bench_size(20 * 86400));
    g_autofree char *criteria = g_strdup_printf(
        "--set=expect.criteria=[jobs-submitted >= %u]", bench_size(JOBS));
    BenchReport report;
    Launch launch;

    if (file == NULL) {
        fputs("jobs: cannot make a temporary file\n", stderr);
        return EXIT_FAILURE;
    }
    write_trace(file);
    fclose(file);
    input = g_strconcat("--set=clients.0.input_file=", path, NULL);
    bench_report_init(&report, "jobs");
    launch =
        launch_run(argv[0], SCENARIO,
                   (const char *[]){input, duration, criteria, NULL}, NULL);
    g_unlink(path);
    bench_report_metric(&report, "s", launch.seconds);
    bench_report_metric(&report, "cpu_s", launch.cpu_seconds);
    bench_report_metric(&report, "rss_mib", launch.kib / 1024);
    bench_report_metric(&report, "events", launch.events);
    bench_report_print(&report);
    return EXIT_SUCCESS;
}
