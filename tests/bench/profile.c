/* SPDX-License-Identifier: Apache-2.0 */
/* Measures with perf where the CPU time of three etcd servers under load goes.
 * If SEEDBED_OTHER names another seedbed, the two run in turn. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/bench/bench.h"

#define SAMPLES_PER_SECOND 2000
/* Takes the source tree, the program, an option and the rate. Prints the
 * digest, and then the number of samples for each command and object file. */
static const char script[] =
    "set -e; folder=$(mktemp -d); trap 'rm -rf \"$folder\"' EXIT;"
    "cd \"$folder\"; cp \"$0\"/tests/servers/scenarios/etcd-load.yaml .;"
    "perf record -qN -o samples -e cpu-clock -F \"$3\" "
    "\"$1\" run etcd-load.yaml --out run \"$2\";"
    "perf report -qn -i samples --sort comm,dso";

enum { ETCD, KERNEL, LINUX, ENGINE, PARTS };

typedef struct Side {
    char *program;
    BenchSamples shares[PARTS], cpu_seconds;
    char digest[33];
} Side;

static unsigned
part_of(const char *command, const char *object)
{
    return g_str_has_prefix(object, "[kernel")     ? LINUX
           : strcmp(command, "seedbed-linux") != 0 ? ENGINE
           : strcmp(object, "seedbed-linux") == 0  ? KERNEL
                                                   : ETCD;
}

/* Returns the output, which the caller frees, or NULL if @words fail. */
static char *
output_of(const char *const *words)
{
    g_autofree char *output = NULL;
    int status;

    return g_spawn_sync(NULL, (char **)(guintptr)words, NULL,
                        G_SPAWN_SEARCH_PATH, NULL, NULL, &output, NULL, &status,
                        NULL) &&
                   status == 0
               ? g_steal_pointer(&output)
               : NULL;
}

static void
measure(Side *side, bool brief)
{
    g_autofree char *output = output_of((const char *[]){
        "sh", "-c", script, BENCH_SOURCE_TOP, side->program,
        brief ? "--set=clients.0.config.finish=3200 ms" : "--seed=1",
        G_STRINGIFY(SAMPLES_PER_SECOND), NULL});
    g_auto(GStrv) lines = g_strsplit(output != NULL ? output : "", "\n", 0);
    double samples[PARTS] = {0}, total = 0;

    for (char **line = lines; *line != NULL; line++) {
        char count[16], command[32], object[64];

        sscanf(*line, " digest %32s", side->digest);
        if (sscanf(*line, " %*[0-9.]%% %15[0-9] %31s %63s", count, command,
                   object) == 3) {
            samples[part_of(command, object)] += g_ascii_strtod(count, NULL);
            total += g_ascii_strtod(count, NULL);
        }
    }
    if (samples[ETCD] < 1) {
        g_printerr("cannot profile %s run etcd-load.yaml\n", side->program);
        exit(EXIT_FAILURE);
    }
    for (unsigned part = 0; part < PARTS; part++) {
        bench_samples_add(&side->shares[part], 100 * samples[part] / total);
    }
    bench_samples_add(&side->cpu_seconds, total / SAMPLES_PER_SECOND);
}

static void
report_side(BenchReport *report, const Side *side,
            void (*add)(BenchReport *, const char *, double))
{
    static const char *const names[PARTS] = {"etcd_percent", "kernel_percent",
                                             "linux_percent", "engine_percent"};

    for (unsigned part = 0; part < PARTS; part++) {
        add(report, names[part], bench_samples_median(&side->shares[part]));
    }
    add(report, "cpu_seconds", bench_samples_median(&side->cpu_seconds));
}

/* Returns NULL, or the reason why nothing can be measured. */
static const char *
obstacle(void)
{
    g_autofree char *etcd = g_find_program_in_path("etcd");
    g_autofree char *sampled = output_of((const char *[]){
        "sh", "-c", "perf stat -e cpu-clock:k true 2>&1", NULL});

    return etcd == NULL ? "etcd is missing"
           : !g_file_test("seedbed-linux", G_FILE_TEST_EXISTS)
               ? "seedbed-linux is missing"
           : sampled == NULL ? "perf is missing, or may not sample Linux"
                             : NULL;
}

int
main(G_GNUC_UNUSED int argc, char **argv)
{
    const char *other = bench_tiny() ? NULL : g_getenv("SEEDBED_OTHER");
    const char *wrong = obstacle();
    unsigned count = wrong != NULL ? 0 : other != NULL ? 2 : 1;
    Side sides[2] = {0};
    BenchReport report;

    bench_report_init(&report, "profile");
    for (unsigned i = 0; i < count; i++) {
        sides[i].program = g_canonicalize_filename(i ? other : "seedbed", NULL);
        if (!bench_tiny()) { /* the first run of a build scans the programs */
            measure(&(Side){.program = sides[i].program}, true);
        }
    }
    for (unsigned run = 0; run < count * BENCH_ROUNDS; run++) {
        measure(&sides[run % count], bench_tiny());
    }
    if (count == 0) {
        g_printerr("%s: skips the profile: %s\n", argv[0], wrong);
    } else {
        report_side(&report, &sides[0], bench_report_metric);
    }
    if (count == 2) {
        report_side(&report, &sides[1], bench_report_peer_metric);
        bench_report_peer_metric(&report, "same_digest",
                                 strcmp(sides[0].digest, sides[1].digest) == 0);
        bench_report_peer(&report, "other");
        bench_report_ratio(&report, "cpu_seconds",
                           bench_samples_median(&sides[0].cpu_seconds),
                           bench_samples_median(&sides[1].cpu_seconds));
    }
    bench_report_print(&report);
    g_free(sides[0].program);
    g_free(sides[1].program);
    return EXIT_SUCCESS;
}
