/* SPDX-License-Identifier: Apache-2.0 */
/* Calls that set and slew the wall clock: adjtimex(2). The phase-locked loop is
 * that of RFC 1589, with Linux's constants. */
#include "sim/linux/kernel/calls/sys_clock.h"

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/calls/timer.h"

#define SECOND       ((long)SIM_S)
#define SECONDS_MAX  8277292036 /* the year 2232 */
#define TICK_US      10000
#define PPM          65536L /* in timex.freq */
#define PPM_MAX      500
#define ERROR_MAX_US 16000000
#define AS_ADJTIME   (ADJ_OFFSET_SINGLESHOT & ~ADJ_OFFSET)

/* As programs read it, except that `offset` is always in nanoseconds. */
static struct timex state = {.maxerror = ERROR_MAX_US,
                             .esterror = ERROR_MAX_US,
                             .status = STA_UNSYNC,
                             .constant = 2,
                             .precision = 1,
                             .tolerance = PPM_MAX * PPM,
                             .tick = TICK_US};
static long adjtime_us; /* still to slew */
static long slew_ppb;   /* in the current second */
static long ahead_ns;   /* of the machine's clock, at `counted_at` */
static SimTime counted_at, offset_set_at;

static long
clamp(long value, long least, long most)
{
    return MAX(least, MIN(value, most));
}

static long
rate_ppb(void)
{
    return (state.tick - TICK_US) * (SECOND / TICK_US) +
           state.freq * 1000 / PPM + slew_ppb;
}

/* Each second slews a part of the two offsets. */
static void
begin_second(void)
{
    long loop_ns = state.offset / (4L << state.constant);
    long fixed_us = clamp(adjtime_us, -PPM_MAX, PPM_MAX);

    state.offset -= loop_ns;
    adjtime_us -= fixed_us;
    slew_ppb = loop_ns + fixed_us * 1000;
    state.maxerror = MIN(state.maxerror + PPM_MAX, ERROR_MAX_US);
    state.status |= state.maxerror == ERROR_MAX_US ? STA_UNSYNC : 0;
}

static int64_t
correction(void)
{
    SimTime end;

    while ((end = (counted_at / SIM_S + 1) * SIM_S) <= border_now) {
        ahead_ns += (long)(end - counted_at) * rate_ppb() / SECOND;
        counted_at = end;
        begin_second();
    }
    return ahead_ns + (long)(border_now - counted_at) * rate_ppb() / SECOND;
}

void
sys_clock_input(const Input *input)
{
    static SimTime offset;

    if (offset != input->wall - input->now) {
        offset = input->wall - input->now;
        timer_on_wall_change(true);
    }
}

SimTime
sys_clock_atomic(void)
{
    return border_wall() + (SimTime)state.tai * SIM_S;
}

SimTime
sys_clock_duration(SimTime duration)
{
    SimTime gain = (SimTime)MAX(rate_ppb(), 0), rate = SIM_S + gain;

    return duration - duration / rate * gain - duration % rate * gain / rate;
}

static void
begin_change(void)
{
    if (!credentials_capable(CAP_SYS_TIME)) {
        user_fail(EPERM);
    }
    ahead_ns = correction();
    counted_at = border_now;
    border_wall_correction = correction;
}

static long
jump_to(SimTime time)
{
    begin_change();
    if (time < border_now || time / SIM_S >= SECONDS_MAX) {
        user_fail(EINVAL);
    }
    ahead_ns += (long)(time - border_wall());
    state.offset = adjtime_us = slew_ppb = 0;
    state.maxerror = state.esterror = ERROR_MAX_US;
    state.status |= STA_UNSYNC;
    timer_on_wall_change(true);
    return 0;
}

long
sys_clock_settime(int clock, const struct timespec *time)
{
    return clock == CLOCK_REALTIME ? jump_to(user_timespec(time)) : -EINVAL;
}

long
sys_settimeofday(const struct timeval *time, const struct timezone *zone)
{
    begin_change();
    if (zone != NULL && USER_GET(zone).tz_minuteswest != 0) {
        return refusal_error(EINVAL, "a time zone in settimeofday()");
    }
    return time != NULL ? jump_to(user_timeval(time)) : 0;
}

/* Returns the nanoseconds in a unit of timex.offset. */
static long
unit(void)
{
    return (state.status & STA_NANO) != 0 ? 1 : 1000;
}

static void
set_offset(long offset)
{
    long seconds =
        MIN((long)((border_now - offset_set_at) / SIM_S), 8L << state.constant);
    long most = SECOND / 2 / unit();

    offset_set_at = border_now;
    state.offset = clamp(offset, -most, most) * unit();
    if ((state.status & STA_FREQHOLD) == 0) {
        state.freq +=
            state.offset * seconds * PPM / 1000 / (256L << 2 * state.constant);
        state.freq = clamp(state.freq, -state.tolerance, state.tolerance);
    }
}

static void
adjust(const struct timex *wish)
{
    unsigned modes = wish->modes;

    if (modes & ADJ_STATUS) {
        offset_set_at = state.status & STA_PLL ? offset_set_at : border_now;
        state.status = (state.status & STA_RONLY) | (wish->status & ~STA_RONLY);
    }
    state.status |= modes & ADJ_NANO ? STA_NANO : 0;
    state.status &= modes & ADJ_MICRO ? ~STA_NANO : ~0;
    state.tick = modes & ADJ_TICK ? wish->tick : state.tick;
    if (modes & ADJ_FREQUENCY) {
        state.freq = clamp(wish->freq, -state.tolerance, state.tolerance);
    }
    if (modes & ADJ_MAXERROR) {
        state.maxerror = clamp(wish->maxerror, 0, ERROR_MAX_US);
    }
    if (modes & ADJ_ESTERROR) {
        state.esterror = clamp(wish->esterror, 0, ERROR_MAX_US);
    }
    if (modes & ADJ_TIMECONST) {
        state.constant = unit() == 1 ? clamp(wish->constant, 0, 10)
                                     : clamp(wish->constant, -4, 6) + 4;
    }
    if (modes & ADJ_TAI && wish->constant >= 0 && wish->constant <= 100000) {
        state.tai = (int)wish->constant;
    }
    if (modes & ADJ_OFFSET && state.status & STA_PLL) {
        set_offset(wish->offset);
    }
}

static void
change(const struct timex *wish)
{
    long step_unit = wish->modes & ADJ_NANO ? 1 : 1000;
    struct timeval step = wish->time;

    begin_change();
    if (wish->modes & AS_ADJTIME) {
        adjtime_us = wish->offset;
        return;
    }
    if ((wish->modes & ADJ_TICK && (wish->tick < 9000 || wish->tick > 11000)) ||
        (wish->modes & ADJ_SETOFFSET &&
         (step.tv_usec < 0 || step.tv_usec >= SECOND / step_unit ||
          step.tv_sec < -SECONDS_MAX || step.tv_sec > SECONDS_MAX))) {
        user_fail(EINVAL);
    }
    if (wish->modes & ADJ_STATUS && wish->status & (STA_INS | STA_DEL)) {
        user_fail((int)-refusal_error(EINVAL, "a leap second in adjtimex()"));
    }
    if (wish->modes & ADJ_SETOFFSET) {
        jump_to(border_wall() +
                (SimTime)(step.tv_sec * SECOND + step.tv_usec * step_unit));
    }
    adjust(wish);
    timer_on_wall_change(false);
}

long
sys_adjtimex(struct timex *values)
{
    struct timex wish = USER_GET(values);
    long pending_us;

    correction();
    pending_us = adjtime_us;
    if (wish.modes != 0 && wish.modes != ADJ_OFFSET_SS_READ) {
        change(&wish);
    }
    state.modes = wish.modes;
    state.time = (struct timeval){(long)border_wall() / SECOND,
                                  (long)border_wall() % SECOND / unit()};
    user_write(values, &state, sizeof state);
    USER_PUT(&values->offset,
             wish.modes & AS_ADJTIME ? pending_us : state.offset / unit());
    return (state.status & STA_UNSYNC) != 0 ? TIME_ERROR : TIME_OK;
}

long
sys_clock_adjtime(int clock, struct timex *values)
{
    timer_clock(clock);
    return clock == CLOCK_REALTIME ? sys_adjtimex(values) : -EOPNOTSUPP;
}
