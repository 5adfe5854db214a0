/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the CPU time of a try of `seedbed test` with that of a run from the
 * beginning, for tests/examples/shop. A try includes all runs that judge it. */
#include <stdlib.h>

#include "tests/bench/bench.h"

#define SEEDBED(verb)                                                          \
    "out=$PWD/out; cd \"$SHOP\"; \"$S\" " verb " --tests tests -q "
#define QUERY(text) "sqlite3 -tabs out/results.sqlite '" text "'"

static void
measure(BenchReport *report)
{
    g_autofree char *folder = g_dir_make_tmp("seedbed-bench-XXXXXX", NULL);
    double all =
        bench_shell(folder, SEEDBED("test") "--jobs 1 --repeat 0 --for 1h "
                                            "--out \"$out\" >&2 || [ $? = 1 ]");
    double run = bench_shell(
        folder, SEEDBED("run") "--no-out --set faults.nemesis=null >&2");
    double mean = bench_shell(folder, QUERY("SELECT sum(cpu_ns) / count(*) / "
                                            "1000000, 0 FROM request_tries")) /
                  1e3;
    double median =
        bench_shell(
            folder,
            QUERY("SELECT cpu_ns / 1000000, 0 FROM request_tries ORDER BY 1 "
                  "LIMIT 1 OFFSET (SELECT count(*) / 2 FROM request_tries)")) /
        1e3;

    bench_report_metric(report, "test_s", all);
    bench_report_metric(report, "run_s", run);
    bench_report_metric(report, "mean_try_per_run", mean / run);
    bench_report_metric(report, "median_try_per_run", median / run);
    bench_shell(folder, "rm -rf \"$PWD\"");
}

int
main(G_GNUC_UNUSED int argc, char **argv)
{
    const char *given = g_getenv("SEEDBED_BENCH_SHOP");
    BenchReport report;

    bench_report_init(&report, "tries");
    if (given == NULL || bench_tiny()) {
        g_printerr("%s: needs SEEDBED_BENCH_SHOP and the shop's images, and "
                   "has no tiny form\n",
                   argv[0]);
    } else {
        g_autofree char *shop = g_canonicalize_filename(given, NULL);
        g_autofree char *program = g_canonicalize_filename("seedbed", NULL);

        g_setenv("SHOP", shop, TRUE);
        g_setenv("S", program, TRUE);
        measure(&report);
    }
    bench_report_print(&report);
    return EXIT_SUCCESS;
}
