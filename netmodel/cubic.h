/* SPDX-License-Identifier: Apache-2.0 */
/* The congestion window of CUBIC (RFC 9438), the default of Linux. All windows
 * count segments, whatever their size. */
#ifndef SEEDBED_CUBIC_H
#define SEEDBED_CUBIC_H

#include "nodes/node.h"

#define CUBIC_FIRST_WINDOW 10u   /* RFC 6928 */
#define CUBIC_WINDOW_MAX   2896u /* the 4 MiB of tcp_wmem */

typedef struct Cubic {
    uint32_t window;
    uint32_t threshold; /* slow start ends at this window */
    uint32_t peak;      /* W_max; 0: unknown */
    uint32_t acks;      /* since the window last grew */
    SimTime epoch;      /* when congestion avoidance began; 0: it has not */
    int64_t peak_ms;    /* K: the time from the epoch to the peak */
    uint32_t reno_window, reno_acks;
} Cubic;

/* Call it when @count segments of a sender that fills its window are
 * acknowledged. */
void cubic_grow(Cubic *cubic, SimTime now, SimTime round_trip, unsigned count);
/* Call it once for all losses of one window. */
void cubic_reduce(Cubic *cubic);
/* Shrinks a window that was not used to @window (RFC 2861). */
void cubic_decay(Cubic *cubic, uint32_t window);

#endif
