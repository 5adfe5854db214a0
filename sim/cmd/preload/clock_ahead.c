/* SPDX-License-Identifier: Apache-2.0 */
/* Changes the date for a process. `seedbed verify` preloads this library into
 * some runs. So a node program that reads the machine's clock behaves
 * differently there, even if it uses only the date.
 *
 * The shift is the same for all calls, so measured durations don't change.
 * These functions may be called before the C library is initialised, so they
 * use system calls. */
#include <stddef.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

/* 500 days, 7 hours, 23 minutes and 17 seconds. This changes year, month, day
 * of the month and of the week, hour, minute and second. */
#define AHEAD_S ((time_t)43226597)

#define EXPORT __attribute__((visibility("default")))

EXPORT int
clock_gettime(clockid_t clock, struct timespec *now)
{
    long result = syscall(SYS_clock_gettime, clock, now);

    if (result == 0 && clock != CLOCK_PROCESS_CPUTIME_ID &&
        clock != CLOCK_THREAD_CPUTIME_ID && clock >= 0) {
        now->tv_sec += AHEAD_S; /* those below 0 are CPU clocks, too */
    }
    return (int)result;
}

EXPORT time_t
time(time_t *seconds)
{
    struct timespec now = {0};

    clock_gettime(CLOCK_REALTIME, &now);
    if (seconds != NULL) {
        *seconds = now.tv_sec;
    }
    return now.tv_sec;
}

EXPORT int
gettimeofday(struct timeval *restrict now, void *restrict zone)
{
    struct timespec precise = {0};

    clock_gettime(CLOCK_REALTIME, &precise);
    *now = (struct timeval){precise.tv_sec, precise.tv_nsec / 1000};
    if (zone != NULL) {
        *(struct timezone *)zone = (struct timezone){0};
    }
    return 0;
}

EXPORT int
timespec_get(struct timespec *now, int base)
{
    return base == TIME_UTC && clock_gettime(CLOCK_REALTIME, now) == 0 ? base
                                                                       : 0;
}
