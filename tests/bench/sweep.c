/* SPDX-License-Identifier: Apache-2.0 */
/* Measures seeds per second of the scenario raft-chaos. A sweep runs them with
 * one process and with two. For comparison, the same seeds run one after the
 * other in this process.
 *
 * Rates are per second of real time, so other load on the machine makes them
 * smaller. The cost of the sweep itself is computed from CPU time: that of the
 * sweep without repeated runs, divided by that of the plain runs. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/sweep/sweep.h"
#include "sim/util/scratch.h"
#include "tests/bench/bench.h"

#define SCENARIO(name) BENCH_SOURCE_TOP "/tests/scenarios/" name ".yaml"
#define SEEDS          bench_size(400)
/* Training keeps away from the seeds that are measured. */
#define TRAINING_SEED 1000000u

/* Returns the CPU time of this process and of the children that it has waited
 * for. */
static double
cpu_seconds(void)
{
    static const int whose[] = {RUSAGE_SELF, RUSAGE_CHILDREN};
    double sum = 0;

    for (unsigned i = 0; i < G_N_ELEMENTS(whose); i++) {
        struct rusage used;

        getrusage(whose[i], &used);
        sum += (double)(used.ru_utime.tv_sec + used.ru_stime.tv_sec) +
               (double)(used.ru_utime.tv_usec + used.ru_stime.tv_usec) / 1e6;
    }
    return sum;
}

static void
fill(RunOptions *options)
{
    run_options_init(options);
    options->scenario = SCENARIO("raft-chaos");
    options->seed = 1;
    options->no_folder = true;
    options->coverage = true;
}

/* Returns the CPU seconds of the plain runs. */
static double
bare(const char *scenario, unsigned first, unsigned count)
{
    static RunResult result;
    RunOptions options;
    GError *error = NULL;
    double before = cpu_seconds();

    fill(&options);
    options.scenario = scenario;
    options.no_fork = true;
    for (unsigned seed = first; seed < first + count; seed++) {
        options.seed = seed;
        if (run_scenario(&options, &result, &error) != RUN_PASS) {
            fprintf(stderr, "bench sweep: %s, seed %u: %s\n", scenario, seed,
                    error != NULL                ? error->message
                    : result.violation_count > 0 ? result.violations[0].message
                                                 : result.unknown);
            exit(EXIT_FAILURE);
        }
    }
    return cpu_seconds() - before;
}

/* Runs each kind of node for some seconds, for `make trained`. */
static void
train(void)
{
    bare(SCENARIO("raft-chaos"), TRAINING_SEED, 200);
    bare(SCENARIO("tasks-swarm"), TRAINING_SEED, 80);
    bare(SCENARIO("broker-chaos"), TRAINING_SEED, 200);
    bare(SCENARIO("broker-cluster"), TRAINING_SEED, 60);
    bare(SCENARIO("swim-swarm"), TRAINING_SEED, 600);
    bare(SCENARIO("platform/swarm"), TRAINING_SEED, 20);
}

typedef struct Swept {
    double wall, cpu;
    unsigned runs; /* including repeated runs */
} Swept;

static Swept
sweep(unsigned jobs, unsigned count)
{
    char no_name[] = "";
    const SweepVariant plain = {.name = no_name, .build = 'A'};
    char *folder = scratch_new(NULL);
    RunOptions run;
    SweepOptions options = {.run = &run,
                            .out = folder,
                            .variants = &plain,
                            .variant_count = 1,
                            .seed_count = count,
                            .jobs = jobs,
                            .shard = 1,
                            .shards = 1,
                            .command = ""};
    SweepOutcome outcome;
    GError *error = NULL;
    Swept swept;

    fill(&run);
    if (sweep_run(&options, &outcome, &error) != 0) {
        fprintf(stderr, "bench sweep: %s\n", error->message);
        exit(EXIT_FAILURE);
    }
    swept = (Swept){(double)outcome.wall_ns / 1e9, (double)outcome.cpu_ns / 1e9,
                    count};
    for (unsigned seed = 1; seed <= count; seed++) {
        swept.runs += sweep_rechecks(1, seed);
    }
    scratch_free(folder);
    return swept;
}

/* Runs a sweep with @jobs, or the plain runs if it is 0, in a process of its
 * own. Otherwise each later fork would copy the memory that earlier runs
 * left. */
static Swept
apart(unsigned jobs)
{
    Swept *swept = mmap(NULL, sizeof(*swept), PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    Swept result;
    pid_t child;
    int status = -1;

    g_assert(swept != MAP_FAILED);
    child = fork();
    if (child == 0) {
        if (jobs > 0) {
            *swept = sweep(jobs, SEEDS);
        } else {
            swept->cpu = bare(SCENARIO("raft-chaos"), 1, SEEDS);
        }
        _exit(EXIT_SUCCESS);
    }
    while (waitpid(child, &status, 0) < 0 && errno == EINTR) {
    }
    if (status != 0) {
        exit(EXIT_FAILURE);
    }
    result = *swept;
    munmap(swept, sizeof(*swept));
    return result;
}

/* `bench_sweep bare` and `bench_sweep one` do only one thing and print nothing,
 * so that their instructions can be counted. `bench_sweep train` is silent,
 * too. */
int
main(int argc, char **argv)
{
    BenchReport report;
    BenchSamples one = {0}, two = {0}, speedup = {0}, overhead = {0};
    BenchSamples bare_ms = {0};

    if (argc == 2) {
        if (strcmp(argv[1], "bare") == 0) {
            bare(SCENARIO("raft-chaos"), 1, SEEDS);
        } else if (strcmp(argv[1], "train") == 0) {
            train();
        } else {
            sweep(1, SEEDS);
        }
        return EXIT_SUCCESS;
    }
    for (unsigned round = 0; round < BENCH_ROUNDS; round++) {
        double bare_seconds;
        Swept with_one, with_two;

        fprintf(stderr, "sweep: round %u of %u\n", round + 1, BENCH_ROUNDS);
        with_one = apart(1);
        with_two = apart(2);
        bare_seconds = apart(0).cpu;
        bench_samples_add(&one, SEEDS / with_one.wall);
        bench_samples_add(&two, SEEDS / with_two.wall);
        bench_samples_add(&speedup, with_one.wall / with_two.wall);
        bench_samples_add(&bare_ms, bare_seconds * 1e3 / SEEDS);
        bench_samples_add(&overhead, with_one.cpu / with_one.runs /
                                         (bare_seconds / SEEDS));
    }
    bench_report_init(&report, "sweep");
    bench_report_metric(&report, "seeds_per_s_1_job",
                        bench_samples_median(&one));
    bench_report_metric(&report, "seeds_per_s_2_jobs",
                        bench_samples_median(&two));
    bench_report_metric(&report, "bare_cpu_ms_per_seed",
                        bench_samples_median(&bare_ms));
    bench_report_ratio(&report, "seeds_per_s_2_jobs_to_1",
                       bench_samples_median(&speedup), 1);
    bench_report_ratio(&report, "cpu_per_run_sweep_to_bare",
                       bench_samples_median(&overhead), 1);
    bench_report_print(&report);
    return EXIT_SUCCESS;
}
