/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the benchmarks: medians, and peers, which are programs of others
 * that are built in a temporary folder and measured beside Seedbed. A benchmark
 * prints one JSON object with `bench`, `metrics`, `peers` and `ratios`. */
#ifndef SEEDBED_BENCH_H
#define SEEDBED_BENCH_H

#include <glib.h>
#include <stdbool.h>

/* Returns true if SEEDBED_BENCH_TINY is set. A benchmark then only shows that
 * it works: it has one round, no peers and little work. */
bool bench_tiny(void);
/* Returns @full, or a hundredth of it if bench_tiny(). */
unsigned bench_size(unsigned full);

/* The number of rounds. In each round, every side is measured once, so that
 * other load on the machine affects all of them. */
#define BENCH_ROUNDS (bench_tiny() ? 1u : 5u)

/* Returns the seconds of a monotonic clock. */
double bench_seconds(void);

/* Runs @script in @folder. Returns the number before a tab at the start of its
 * output, or else its CPU time. Ends the benchmark if it fails. */
double bench_shell(const char *folder, const char *script);

/* One measured value for each round. All zero is empty. */
typedef struct BenchSamples {
    double values[64];
    unsigned count;
} BenchSamples;

void bench_samples_add(BenchSamples *samples, double value);
/* Returns 0 if there are no values. */
double bench_samples_median(const BenchSamples *samples);

/* A temporary copy of the peers' folder: $SEEDBED_PEERS. */
typedef struct BenchPeers {
    char *folder; /* NULL: missing, see `why` */
    char *why;
} BenchPeers;

void bench_peers_init(BenchPeers *peers);
/* Removes the copy. */
void bench_peers_clear(BenchPeers *peers);

/* Builds @program with `make @target`. Other programs of the target may fail.
 * Returns NULL, or the reason why the program is missing, which the caller
 * frees. */
char *bench_peers_make(BenchPeers *peers, const char *target,
                       const char *program);

/* Runs @arguments, which end with NULL; the first is a path in the copy.
 * Returns the output. On an error, returns NULL and sets @why. The caller frees
 * both. */
char *bench_peers_output(BenchPeers *peers, const char *const *arguments,
                         char **why);
/* Searches @output for @pattern, and stores its first group in @number. Returns
 * false if it is not there. */
bool bench_find(const char *output, const char *pattern, double *number);
/* Does both. On an error, returns false and sets @why. */
bool bench_peers_run(BenchPeers *peers, const char *const *arguments,
                     const char *pattern, double *number, char **why);

/* The JSON object. It can be filled in any order, and is printed once. */
typedef struct BenchReport {
    const char *name;
    GString *metrics;
    GString *peers;
    GString *peer_metrics; /* of the current peer */
    GString *ratios;
} BenchReport;

void bench_report_init(BenchReport *report, const char *name);
void bench_report_metric(BenchReport *report, const char *name, double value);
/* Adds metrics to the peer that the next bench_report_peer() names. */
void bench_report_peer_metric(BenchReport *report, const char *name,
                              double value);
void bench_report_peer(BenchReport *report, const char *peer);
void bench_report_skipped(BenchReport *report, const char *peer,
                          const char *why);
/* Adds @ours / @theirs, unless @theirs is 0. */
void bench_report_ratio(BenchReport *report, const char *name, double ours,
                        double theirs);
/* Prints the object and a newline, and frees everything. */
void bench_report_print(BenchReport *report);

#endif
