/* SPDX-License-Identifier: Apache-2.0 */
/* Computes quantiles of any number of 64-bit values in a fixed amount of
 * memory. The buckets are logarithmic, with 128 steps for each power of two, so
 * a quantile is at most 1/128 too high (the layout of Tene's HdrHistogram). It
 * uses only integers. */
#ifndef SEEDBED_HISTOGRAM_H
#define SEEDBED_HISTOGRAM_H

#include <stdint.h>

#define HISTOGRAM_STEPS   128u
#define HISTOGRAM_BUCKETS (58u * HISTOGRAM_STEPS)
#define HISTOGRAM_ENDLESS UINT64_MAX

/* All zero is an empty histogram. About 58 KiB. */
typedef struct Histogram {
    uint64_t count, max;
    unsigned __int128 sum;
    uint64_t buckets[HISTOGRAM_BUCKETS];
} Histogram;

void histogram_add(Histogram *histogram, uint64_t value);
/* Removes a value that was added. The maximum does not change. */
void histogram_remove(Histogram *histogram, uint64_t value);
/* Returns the smallest value for which at least @ppm millionths of all values
 * are not larger (nearest rank), or 0 if there are none. Exact for 1,000,000.
 */
uint64_t histogram_quantile(const Histogram *histogram, unsigned ppm);
/* Returns the mean, rounded down, or 0 if there are no values. */
uint64_t histogram_mean(const Histogram *histogram);
/* Returns the quantile, or with @ppm above a million the mean, as if there were
 * @endless further values of HISTOGRAM_ENDLESS. */
uint64_t histogram_with_endless(const Histogram *histogram, unsigned ppm,
                                uint64_t endless);

#endif
