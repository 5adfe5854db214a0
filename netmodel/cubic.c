/* SPDX-License-Identifier: Apache-2.0 */
/* CUBIC in integers, with C = 0.4 and beta = 0.7. */
#include "netmodel/cubic.h"

#include <glib.h>

#define CUBED_MS_PER_SEGMENT INT64_C(2500000000) /* 1 / C */
#define CURVE_MS_MAX         65536

static void
begin_epoch(Cubic *cubic, SimTime now)
{
    cubic->epoch = now;
    cubic->peak = MAX(cubic->peak, cubic->window);
    cubic->reno_window = cubic->window;
    cubic->acks = cubic->reno_acks = 0;
    cubic->peak_ms = 0;
    for (int64_t bit = CURVE_MS_MAX; bit > 0; bit /= 2) {
        int64_t root = cubic->peak_ms + bit;

        if (root * root * root <=
            (cubic->peak - cubic->window) * CUBED_MS_PER_SEGMENT) {
            cubic->peak_ms = root;
        }
    }
}

/* Returns the window to have at @at: on the curve, or as Reno would. */
static int64_t
target(const Cubic *cubic, SimTime at)
{
    int64_t ms =
        (int64_t)(at - cubic->epoch) / (int64_t)SIM_MS - cubic->peak_ms;

    ms = CLAMP(ms, -CURVE_MS_MAX, CURVE_MS_MAX);
    return MAX(cubic->peak + ms * ms * ms / CUBED_MS_PER_SEGMENT,
               cubic->reno_window);
}

void
cubic_grow(Cubic *cubic, SimTime now, SimTime round_trip, unsigned count)
{
    g_assert(cubic->window > 0);
    for (; count > 0 && cubic->window < CUBIC_WINDOW_MAX; count--) {
        int64_t missing;

        if (cubic->window < cubic->threshold) {
            cubic->window++;
            continue;
        }
        if (cubic->epoch == 0) {
            begin_epoch(cubic, now);
        }
        /* Section 4.3: 3 (1 - beta) / (1 + beta) segments in a round trip. */
        if (++cubic->reno_acks >= cubic->window * 17 / 9) {
            cubic->reno_acks = 0;
            cubic->reno_window++;
        }
        missing = target(cubic, now + round_trip) - cubic->window;
        if (++cubic->acks >= 2 && missing * cubic->acks >= cubic->window) {
            cubic->acks = 0;
            cubic->window++;
        }
    }
}

void
cubic_reduce(Cubic *cubic)
{
    uint32_t window = cubic->window;

    /* Section 4.7: fast convergence. */
    cubic->peak = window < cubic->peak ? window * 17 / 20 : window;
    cubic->window = cubic->threshold = MAX(window * 7 / 10, 2);
    cubic->epoch = 0;
}

void
cubic_decay(Cubic *cubic, uint32_t window)
{
    cubic->threshold = MAX(cubic->threshold, cubic->window * 3 / 4);
    cubic->window = MIN(cubic->window, MAX(window, CUBIC_FIRST_WINDOW));
}
