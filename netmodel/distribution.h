/* SPDX-License-Identifier: Apache-2.0 */
/* Draws random times from tables: netem's distributions, its `.dist` files, and
 * an exponential distribution with a full tail for the time between events.
 *
 * A table has the quantiles of a variable with mean 0, at evenly spaced
 * probabilities. A random time is mean + jitter x quantile(u), interpolated
 * between two entries. There is no floating point. The tables are integers in
 * distribution_tables.c, which distribution_tables.py has written. */
#ifndef SEEDBED_DISTRIBUTION_H
#define SEEDBED_DISTRIBUTION_H

#include <glib.h>

#include "netmodel/chance.h"
#include "nodes/node.h"

/* The number of quantiles in a built-in table, and the most in a `.dist` file,
 * as in netem. */
#define DISTRIBUTION_ENTRIES     4096u
#define DISTRIBUTION_ENTRIES_MAX 16384u
/* The number that stands for a quantile of 1.0, that is, for one jitter. In a
 * `.dist` file that is 8192, as in netem. */
#define DISTRIBUTION_ONE 65536

/* The largest `mean`, `jitter` and random time: about 52 days. */
#define DISTRIBUTION_TIME_MAX ((SimTime)1 << 52)

typedef struct Distribution {
    const char *name;      /* "normal", or the file's name as written */
    const int32_t *values; /* ascending; NULL: uniform or constant */
    uint32_t count;        /* number of values: 0, or 2 to
                            * DISTRIBUTION_ENTRIES_MAX */
    int32_t spread;        /* uniform: from -spread to +spread; constant: 0 */
} Distribution;

/* The `.dist` files that were read. Each is read once, so equal names give
 * equal pointers. */
typedef struct DistributionFiles DistributionFiles;

/* Returns the built-in distribution @name, or NULL if there is none.
 *
 * - uniform: between mean - jitter and mean + jitter; netem's default
 * - constant: always the mean
 * - normal
 * - pareto: with shape 3; (x - 1.5) x 4/3, as in netem
 * - paretonormal: a quarter of normal and three quarters of pareto, as in netem
 * - exponential: x - 1, so `delay 10ms 10ms distribution exponential` is the
 *   exponential distribution with mean 10 ms
 * - lognormal: exp(z) for a standard normal z, shifted and scaled to mean 0 and
 *   deviation 1
 *
 * Up to the quantile 0.99 they differ from iproute2's files by at most 0.004.
 * Beyond, iproute2's are cut off (pareto at 4), and these go on. The means are
 * exact to 0.0002. */
const Distribution *distribution_find(const char *name);
/* Returns built-in distribution number @index, or NULL after the last. */
const Distribution *distribution_at(unsigned index);

/* Returns the quantile of @distribution at probability @u / 2^64, in units of 1
 * / DISTRIBUTION_ONE. Takes about 2 ns. */
int32_t distribution_quantile(const Distribution *distribution, uint64_t u);

/* Returns a random time around @mean, spread by @jitter, never below 0. Draws
 * once from @stream, or not at all if nothing is random (no jitter, or
 * constant). Takes about 15 ns.
 *
 * With @correlation the uniform random number is mixed with the one before,
 * which is in @last: u = (1 - c) v + c u'. As in netem, that also makes the
 * distribution narrower: the deviation of u shrinks by sqrt((1 - c) / (1 + c)).
 * Set @last to DISTRIBUTION_MEDIAN first. Without correlation it is not
 * used. */
SimTime distribution_draw(const Distribution *distribution, Stream *stream,
                          SimTime mean, SimTime jitter, Chance correlation,
                          uint32_t *last);
#define DISTRIBUTION_MEDIAN 0x80000000u

/* Returns a log-normal time with @median and the 99th percentile @p99, but at
 * least @median, which is not 0. Draws once. */
SimTime distribution_tail(Stream *stream, SimTime median, SimTime p99);

/* Returns the time to the next event if events happen at random, one every
 * @mean on average (a Poisson process): -ln(u) x @mean. @mean is from 1 to
 * DISTRIBUTION_TIME_MAX. The relative error is below 1e-4, and the longest time
 * is 44 times the mean. May return 0. Draws once. */
SimTime distribution_exponential(Stream *stream, SimTime mean);
/* Returns -ln((@u + 1) / 2^64) in units of 2^-32: from 0 for the largest @u to
 * 44.4 for 0. The relative error is below 1e-4; near 0 the absolute error is
 * below 2^-32. */
uint64_t distribution_minus_ln(uint64_t u);

/* Returns a reader of `.dist` files. Relative names are looked up in
 * @directory, or in the working directory if that is NULL. The caller frees it
 * with distribution_files_free(), and with it all distributions that were
 * read. */
DistributionFiles *distribution_files_new(const char *directory);
void distribution_files_free(DistributionFiles *files);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(DistributionFiles, distribution_files_free)

/* Returns the distribution in file @name, which it reads the first time only.
 * The format is iproute2's: 2 to DISTRIBUTION_ENTRIES_MAX integers in ascending
 * order, each from -32768 to 32767, separated by whitespace, with `#` comments.
 *
 * The result belongs to @files. If the file cannot be read, returns NULL and
 * sets @error to "file:line: found ..., expected ...". */
const Distribution *distribution_files_load(DistributionFiles *files,
                                            const char *name, GError **error);

/* Returns the distribution of file number @index, in the order of reading, or
 * NULL after the last. */
const Distribution *distribution_files_at(const DistributionFiles *files,
                                          unsigned index);
/* Returns the text of a `.dist` file with this table. The caller frees it. */
char *distribution_text(const Distribution *distribution);

/* Reads a distribution from memory, for tests and fuzzing. Errors call it
 * @where. The caller frees it with distribution_free(). */
Distribution *distribution_parse(const char *where, const char *text,
                                 gsize size, GError **error);
void distribution_free(Distribution *distribution);

#define DISTRIBUTION_ERROR (distribution_error_quark())
GQuark distribution_error_quark(void);

#endif
