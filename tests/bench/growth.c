/* SPDX-License-Identifier: Apache-2.0 */
/* Measures how the cost of systems and their checks grows: with the clients of
 * raft-chaos, the messages of a broker that has a short retention, the members
 * of SWIM, and the workers of the scheduler. */
#include <stdlib.h>

#include "tests/bench/bench.h"
#include "tests/bench/launch.h"

#define CHAOS     BENCH_SOURCE_TOP "/tests/scenarios/raft-chaos.yaml"
#define RETENTION BENCH_SOURCE_TOP "/tests/bench/retention.yaml"
#define SWIM      BENCH_SOURCE_TOP "/tests/scenarios/swim-thousand.yaml"
#define WORKERS   BENCH_SOURCE_TOP "/tests/bench/workers.yaml"

/* Returns the mean CPU seconds of a seed. A seed without a verdict ends the
 * benchmark. */
static double
chaos(const char *self, const char *clients)
{
    unsigned seeds = bench_tiny() ? 1 : 10;
    double sum = 0;

    for (unsigned seed = 1; seed <= seeds; seed++) {
        g_autofree char *option = g_strdup_printf("--seed=%u", seed);
        const char *options[] = {option, clients, NULL};

        sum += launch_run(self, CHAOS, options, NULL).cpu_seconds;
    }
    return sum / seeds;
}

/* Returns by how many bytes the peak memory grows for each message, from one
 * run to another that is three times as long. */
static double
retention(const char *self, unsigned rate, unsigned messages)
{
    g_autofree char *load = g_strdup_printf("--set=clients.0.rate=%u/s", rate);
    double kib[2];

    for (unsigned i = 0; i < 2; i++) {
        g_autofree char *duration = g_strdup_printf(
            "--set=duration=%us", (1 + 2 * i) * messages / rate);
        const char *options[] = {load, duration, NULL};

        kib[i] = launch_run(self, RETENTION, options, "--set=duration=2s").kib;
    }
    return (kib[1] - kib[0]) * 1024 / (2 * messages);
}

static void
swim(BenchReport *report, const char *self)
{
    unsigned members = bench_tiny() ? 50 : 5000;
    g_autofree char *count = g_strdup_printf("--set=nodes.count=%u", members);
    g_autofree char *known =
        g_strdup_printf("--set=nodes.config.acquainted=%u", members);
    const char *options[] = {count, known, NULL};
    Launch launch = launch_run(self, SWIM, options, NULL);

    bench_report_metric(report, "cpu_s_5000_members", launch.cpu_seconds);
    bench_report_metric(report, "mib_5000_members", launch.kib / 1024);
}

/* The two sizes run in turn, so that they share the noise of the machine. */
static void
workers(BenchReport *report, const char *self)
{
    const char *few[] = {NULL}, *many[] = {"--set=nodes.count=256", NULL};
    BenchSamples small = {0}, large = {0};
    Launch launch = {0};

    for (unsigned round = 0; round < BENCH_ROUNDS; round++) {
        launch = launch_run(self, WORKERS, few, NULL);
        bench_samples_add(&small, launch.cpu_seconds);
        launch = launch_run(self, WORKERS, many, "--set=nodes.count=20");
        bench_samples_add(&large, launch.cpu_seconds);
    }
    bench_report_metric(report, "cpu_s_16_nodes", bench_samples_median(&small));
    bench_report_metric(report, "cpu_s_256_nodes",
                        bench_samples_median(&large));
    bench_report_ratio(report, "cpu_256_to_16_nodes",
                       bench_samples_median(&large),
                       bench_samples_median(&small));
    bench_report_metric(report, "mib_256_nodes", launch.kib / 1024);
}

int
main(G_GNUC_UNUSED int argc, char **argv)
{
    double few = chaos(argv[0], "--set=clients.0.count=4");
    double many = chaos(argv[0], "--set=clients.0.count=40");
    BenchReport report;

    bench_report_init(&report, "growth");
    bench_report_metric(&report, "cpu_s_4_clients", few);
    bench_report_metric(&report, "cpu_s_40_clients", many);
    bench_report_ratio(&report, "cpu_40_to_4_clients", many, few);
    bench_report_metric(&report, "bytes_per_message_at_10000",
                        retention(argv[0], 10000, 200000));
    bench_report_metric(&report, "bytes_per_message_at_100",
                        retention(argv[0], 100, 100000));
    swim(&report, argv[0]);
    workers(&report, argv[0]);
    bench_report_print(&report);
    return EXIT_SUCCESS;
}
