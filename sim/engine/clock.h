/* SPDX-License-Identifier: Apache-2.0 */
/* A node's monotonic clock and wall clock, as integer functions of true time.
 * Both count the same drifting oscillator.
 *
 * The monotonic clock starts anew with each incarnation and never jumps; the
 * wall clock survives restarts and may be stepped. Fractions of a nanosecond
 * are kept when the drift changes. So a reading depends on the rates and how
 * long each was in force, not on how often they were set. All times are
 * nanoseconds. @true_at must not be before the last call that changed the
 * clock. */
#ifndef SEEDBED_CLOCK_H
#define SEEDBED_CLOCK_H

#include "nodes/node.h"

/* An oscillator between half and one and a half times the true rate. */
#define CLOCK_DRIFT_PPB_MAX ((int64_t)500000000)

/* The one exception: a clock that all but stands still. */
#define CLOCK_DRIFT_HELD ((int64_t)-999900000)

/* The time that an exact wall clock shows at true time 0. It is large, so that
 * a clock can be set back. */
#define CLOCK_EPOCH (SIM_S * 1000000)

typedef struct Clock {
    SimTime changed_at;  /* true time of the last change of rate */
    uint64_t count;      /* of the oscillator then, nanoseconds ... */
    uint64_t fraction;   /* ... and billionths of one */
    int64_t drift_ppb;   /* rate is 1 + drift_ppb / 10^9 */
    uint64_t mono_zero;  /* count at which the monotonic clock read 0 */
    int64_t wall_offset; /* wall clock - count */
} Clock;

/* Sets the clocks to @mono and @wall at true time @true_at. |@drift_ppb| <=
 * CLOCK_DRIFT_PPB_MAX, @wall < 2^62. */
void clock_init(Clock *clock, SimTime true_at, SimTime mono, SimTime wall,
                int64_t drift_ppb);

/* Return the time that a clock shows. It is never below 0 or above SIM_NEVER -
 * 1. */
SimTime clock_mono(const Clock *clock, SimTime true_at);
SimTime clock_wall(const Clock *clock, SimTime true_at);
/* Returns how far the wall clock is ahead of an exact one. Negative if it is
 * behind. */
int64_t clock_ahead(const Clock *clock, SimTime true_at);

/* Returns the earliest true time, since the last change of rate or restart, at
 * which the monotonic clock shows @mono or more. Returns SIM_NEVER if @mono is
 * SIM_NEVER, or if the clock never gets that far. */
SimTime clock_when(const Clock *clock, SimTime mono);

/* Changes the oscillator's drift at @true_at. The clocks don't jump. */
void clock_set_drift(Clock *clock, SimTime true_at, int64_t drift_ppb);
/* Changes the wall clock by @step_ns at @true_at. */
void clock_step(Clock *clock, SimTime true_at, int64_t step_ns);
/* A new incarnation starts: sets the monotonic clock to @mono at @true_at. */
void clock_restart(Clock *clock, SimTime true_at, SimTime mono);

#endif
