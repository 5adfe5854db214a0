/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the CPU time of a try of `seedbed test` with that of a run from the
 * beginning, for tests/examples/shop. A try includes all runs that judge it.
 * The cost of covering a request is also measured for the release 37f04878. */
#include <stdlib.h>

#include "tests/bench/bench.h"

#define SEEDBED(verb)                                                          \
    "out=$PWD/out; cd \"$SHOP\"; \"$S\" " verb " --tests tests -q "
#define QUERY(text) "sqlite3 -tabs out/results.sqlite '" text "'"

#define RELEASE "37f04878"
#define GIT     "git -C '" BENCH_SOURCE_TOP "' "
#define TEST                                                                   \
    SEEDBED("test")                                                            \
    "--jobs 1 --repeat 0 --for 1h --out \"$out\" $MORE >&2 || [ $? = 1 ]"

/* Returns the CPU seconds of the tries until each request was tried or
 * inferred, for each request. The release does not note that moment. */
static double
per_request(const char *folder)
{
    return bench_shell(
               folder,
               "sqlite3 -tabs out/results.sqlite \"SELECT coalesce("
               "(SELECT value ->> 'cpu_ns' FROM sweep WHERE name = "
               "'test_covered'),"
               "(SELECT sum(cpu_ns) FROM request_tries WHERE rowid <="
               "  (SELECT min(rowid) FROM request_tries GROUP BY request"
               "  ORDER BY 1 DESC))) / count(*), 0 FROM requests\"") /
           1e9;
}

/* Builds the release with the options of this build, unless it is given. */
static void
measure_release(BenchReport *report, const char *folder)
{
    const char *given = g_getenv("SEEDBED_OTHER");
    g_autofree char *program =
        given != NULL ? g_canonicalize_filename(given, NULL)
                      : g_build_filename(folder, "build/seedbed", NULL);

    if (given == NULL) {
        bench_shell(
            folder, GIT
            "cat-file -e " RELEASE " || exit 0; " GIT "archive " RELEASE
            " | tar -x; exec >&2; autoreconf -i; "
            "mkdir build; cd build; "
            "eval ../configure -q \"$(\"${S%/*}/config.status\" --config)\"; "
            "make -s -j \"$(nproc)\" simulator");
    }
    if (given != NULL || g_file_test(program, G_FILE_TEST_EXISTS)) {
        g_setenv("S", program, TRUE);
        g_unsetenv("MORE");
        bench_shell(folder, "rm -r out; " TEST);
        bench_report_metric(report, "other_covered_request_s",
                            per_request(folder));
    }
}

static void
measure(BenchReport *report)
{
    g_autofree char *folder = g_dir_make_tmp("seedbed-bench-XXXXXX", NULL);
    double all = bench_shell(folder, TEST);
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
    bench_report_metric(report, "covered_request_s", per_request(folder));
    measure_release(report, folder);
    bench_shell(folder, "rm -rf \"$PWD\"");
}

/* Ten times the tests give the same tries. Reports how often each added test
 * is paid for; the run without faults alone makes that 1. */
static void
measure_growth(BenchReport *report)
{
    g_autofree char *folder = g_dir_make_tmp("seedbed-bench-XXXXXX", NULL);
    double seconds[2][2];

    for (unsigned i = 0; i < 4; i++) {
        g_autofree char *command = g_strdup_printf(
            "\"$S\" test '%s/tests/sim/seedbed_test/tries/long.yaml' -q -j1 "
            "--repeat 0 "
            "--record /dev/null --restart --out out --for %s --set "
            "clients.0.variables.MORE=%u >&2 || [ $? -le 2 ]",
            BENCH_SOURCE_TOP, i % 2 ? "1h" : "1ms", i / 2 ? 10000u : 1000u);

        seconds[i / 2][i % 2] = bench_shell(folder, command);
    }
    bench_report_metric(report, "growth_with_ten_times_the_tests",
                        seconds[1][1] / seconds[0][1]);
    bench_report_metric(report, "passes_of_added_tests",
                        (seconds[1][1] - seconds[0][1]) /
                            (seconds[1][0] - seconds[0][0]));
    bench_shell(folder, "rm -rf \"$PWD\"");
}

int
main(G_GNUC_UNUSED int argc, char **argv)
{
    const char *given = g_getenv("SEEDBED_BENCH_SHOP");
    g_autofree char *program = g_canonicalize_filename("seedbed", NULL);
    BenchReport report;

    bench_report_init(&report, "tries");
    g_setenv("S", program, TRUE);
    if (!bench_tiny()) {
        measure_growth(&report);
    }
    if (given == NULL || bench_tiny()) {
        g_printerr("%s: needs SEEDBED_BENCH_SHOP and the shop's images, and "
                   "has no tiny form\n",
                   argv[0]);
    } else {
        g_autofree char *shop = g_canonicalize_filename(given, NULL);

        g_setenv("SHOP", shop, TRUE);
        g_setenv("MORE", "--record /dev/null", TRUE);
        measure(&report);
    }
    bench_report_print(&report);
    return EXIT_SUCCESS;
}
