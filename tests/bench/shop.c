/* SPDX-License-Identifier: Apache-2.0 */
/* Measures the CPU time that it takes to find, shrink and explain the two bugs
 * of tests/examples/shop. There is one round, since it takes minutes. */
#include <stdlib.h>

#include "tests/bench/bench.h"

#define SEEDS 30

#define SWEEP                                                                  \
    "out=$PWD/sweep; (cd \"$SHOP\"; \"$S\" sweep compose.yaml --tests tests"   \
    "  -q --jobs 1 --seeds 1..$SEEDS --out \"$out\" >&2) || [ $? = 1 ];"       \
    "for bug in charged shipped; do"                                           \
    "  ln -s \"$(dirname \"$(grep -l \"signature.*$bug\""                      \
    "    sweep/failures/*/run.json | head -n 1)\")\" $bug; done"
#define RUN_MS                                                                 \
    "sqlite3 -tabs sweep/results.sqlite"                                       \
    "  'SELECT sum(cpu_ns) / count(*) / 1000000, 0 FROM runs'"
/* An interrupt ends a search that has no budget of its own. */
#define SEARCH(verb, seconds)                                                  \
    "timeout --foreground -s INT " seconds " \"$S\" " verb                     \
    " $BUG --jobs 1 --out $BUG-" verb " >&2 || :"

static const char *const steps[][2] = {
    {"faults", "printf '%s\\t' $(grep -c kind: $BUG/plan.yaml)"},
    {"shrink_s", SEARCH("shrink", "240")},
    {"faults_left", "printf '%s\\t' $(grep -c kind: $BUG-shrink/plan.yaml)"},
    {"why_s", SEARCH("why", "240")},
    {"faults_needed",
     "printf '%s\\t' $(cat $BUG-why/faults.csv | grep -c ,needed,)"}};

static void
measure(const char *seedbed, BenchReport *report,
        void (*add)(BenchReport *, const char *, double))
{
    static const char *const bugs[] = {"charged", "shipped"};
    g_autofree char *folder = g_dir_make_tmp("seedbed-bench-XXXXXX", NULL);
    g_autofree char *program = g_canonicalize_filename(seedbed, NULL);

    g_setenv("S", program, TRUE);
    g_setenv("SEEDS", G_STRINGIFY(SEEDS), TRUE);
    add(report, "seed_s", bench_shell(folder, SWEEP) / SEEDS);
    add(report, "run_s", bench_shell(folder, RUN_MS) / 1e3);
    for (size_t i = 0; i < G_N_ELEMENTS(bugs); i++) {
        g_setenv("BUG", bugs[i], TRUE);
        bench_shell(folder, "test -e $BUG/plan.yaml");
        for (size_t k = 0; k < G_N_ELEMENTS(steps); k++) {
            g_autofree char *name =
                g_strconcat(bugs[i], "_", steps[k][0], NULL);

            add(report, name, bench_shell(folder, steps[k][1]));
        }
    }
    bench_shell(folder, "rm -rf \"$PWD\"");
}

int
main(G_GNUC_UNUSED int argc, char **argv)
{
    const char *given = g_getenv("SEEDBED_BENCH_SHOP");
    const char *other = g_getenv("SEEDBED_OTHER");
    BenchReport report;

    bench_report_init(&report, "shop");
    if (given == NULL || bench_tiny()) {
        g_printerr("%s: needs SEEDBED_BENCH_SHOP, and has no tiny form\n",
                   argv[0]);
    } else {
        g_autofree char *shop = g_canonicalize_filename(given, NULL);

        g_setenv("SHOP", shop, TRUE);
        measure("seedbed", &report, bench_report_metric);
        if (other != NULL) {
            measure(other, &report, bench_report_peer_metric);
            bench_report_peer(&report, "other");
        }
    }
    bench_report_print(&report);
    return EXIT_SUCCESS;
}
