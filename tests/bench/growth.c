/* SPDX-License-Identifier: Apache-2.0 */
/* Measures how the cost of the checks grows: with the clients of raft-chaos,
 * and with the messages of a broker that has a short retention. */
#include <stdlib.h>

#include "tests/bench/bench.h"
#include "tests/bench/launch.h"

#define CHAOS     BENCH_SOURCE_TOP "/tests/scenarios/raft-chaos.yaml"
#define RETENTION BENCH_SOURCE_TOP "/tests/bench/retention.yaml"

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
    bench_report_print(&report);
    return EXIT_SUCCESS;
}
