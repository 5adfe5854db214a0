/* SPDX-License-Identifier: Apache-2.0 */
/* Measures the CPU time that a shared JDK or Python environment adds to a run
 * folder and to a sweep, and the room that three run folders take. */
#include <stdlib.h>

#include "tests/bench/bench.h"

enum { PLAIN, FIRST, RUN, SWEEP, STORED, FIGURES };

static const char *const figures[FIGURES] = {"plain_run_s", "first_run_s",
                                             "run_s", "sweep_s", "stored_mib"};

/* Each run folder has another parent, so only the cache can share files. */
static void
measure(const char *seedbed, const char *tree, double medians[FIGURES])
{
    static const char *const scripts[FIGURES] = {
        "\"$S\" run s.yaml -q --out plain --set nodes.share=null",
        "\"$S\" run s.yaml -q --out out/1/run",
        "\"$S\" run s.yaml -q --out out/2/run",
        "\"$S\" sweep s.yaml -q --seeds 1..1 --jobs 1 --out sweep",
        "\"$S\" run s.yaml -q --out out/3/run; du -sm out"};
    g_autofree char *folder = g_dir_make_tmp("seedbed-bench-XXXXXX", NULL);
    g_autofree char *cache = g_build_filename(folder, "cache", NULL);
    g_autofree char *program = g_canonicalize_filename(seedbed, NULL);
    g_autofree char *shared = g_canonicalize_filename(tree, NULL);
    BenchSamples samples[FIGURES] = {0};

    g_setenv("XDG_CACHE_HOME", cache, TRUE);
    g_setenv("S", program, TRUE);
    g_setenv("TREE", shared, TRUE);
    bench_shell(folder,
                "printf '{duration: 1 s, nodes: {count: 1, command: \"true\","
                " share: {env: \"%s\"}}}' \"$TREE\" >s.yaml;"
                "\"$S\" run s.yaml -q --no-out");
    for (unsigned round = 0; round < BENCH_ROUNDS; round++) {
        for (unsigned i = 0; i < FIGURES; i++) {
            bench_samples_add(&samples[i], bench_shell(folder, scripts[i]));
        }
        bench_shell(folder, "rm -rf plain out sweep cache/seedbed/files");
    }
    bench_shell(folder, "rm -rf \"$PWD\"");
    for (unsigned i = 0; i < FIGURES; i++) {
        medians[i] = bench_samples_median(&samples[i]);
    }
}

int
main(G_GNUC_UNUSED int argc, char **argv)
{
    static const char *const trees[][3] = {
        {"jdk", "SEEDBED_BENCH_JDK", "/usr/lib/jvm/java-17-openjdk-amd64"},
        {"python", "SEEDBED_BENCH_PYTHON", "/usr/lib/python3.11"}};
    const char *other = bench_tiny() ? NULL : g_getenv("SEEDBED_OTHER");
    BenchReport report;

    bench_report_init(&report, "share");
    for (size_t i = 0; i < G_N_ELEMENTS(trees); i++) {
        const char *tree = bench_tiny() ? BENCH_SOURCE_TOP "/tests/bench"
                                        : g_getenv(trees[i][1]) ?: trees[i][2];
        double ours[FIGURES], theirs[FIGURES];

        if (!g_file_test(tree, G_FILE_TEST_IS_DIR) ||
            !g_file_test("seedbed-linux", G_FILE_TEST_EXISTS)) {
            g_printerr("%s: skips %s, which cannot run here\n", argv[0], tree);
            continue;
        }
        measure("seedbed", tree, ours);
        if (other != NULL) {
            measure(other, tree, theirs);
        }
        for (unsigned k = 0; k < FIGURES; k++) {
            g_autofree char *name =
                g_strconcat(trees[i][0], "_", figures[k], NULL);

            bench_report_metric(&report, name, ours[k]);
            if (other != NULL) {
                bench_report_peer_metric(&report, name, theirs[k]);
                bench_report_ratio(&report, name, ours[k], theirs[k]);
            }
        }
    }
    if (other != NULL) {
        bench_report_peer(&report, "other");
    }
    bench_report_print(&report);
    return EXIT_SUCCESS;
}
