/* SPDX-License-Identifier: Apache-2.0 */
/* Sets and slews the wall clock, so it runs only in the simulator. A fault must
 * set the clock an hour ahead after one second. */
#include <semaphore.h>
#include <stdint.h>
#include <string.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/timex.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "expect.h"

static double
now(int clock)
{
    struct timespec time;

    clock_gettime(clock, &time);
    return (double)time.tv_sec + (double)time.tv_nsec / 1e9;
}

/* Returns the milliseconds that the wall clock gains in 20 s after @change. */
static int
gain(struct timex change)
{
    double before = now(CLOCK_REALTIME) - now(CLOCK_MONOTONIC);

    WORKS(adjtimex(&change));
    sleep(20);
    return ((int)((now(CLOCK_REALTIME) - now(CLOCK_MONOTONIC) - before) * 1e6) +
            500) /
           1000;
}

int
main(void)
{
    struct itimerspec far = {.it_value = {time(NULL) + 99999}};
    int absolute = timerfd_create(CLOCK_REALTIME, TFD_NONBLOCK);
    int relative = timerfd_create(CLOCK_REALTIME, TFD_NONBLOCK);
    double start = now(CLOCK_MONOTONIC);
    struct utsname system;
    uint64_t count;
    sem_t never;

    HOLDS(uname(&system) == 0 && strstr(system.version, "Seedbed") != NULL);
    timerfd_settime(absolute, TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET, &far,
                    NULL);
    timerfd_settime(relative, 0, &(struct itimerspec){.it_value = {50}}, NULL);
    sem_init(&never, 0, 0);
    FAILS(ETIMEDOUT,
          sem_timedwait(&never, &(struct timespec){time(NULL) + 50}));
    FAILS(ECANCELED, read(absolute, &count, sizeof count));
    FAILS(EAGAIN, read(relative, &count, sizeof count));
    timerfd_settime(absolute, TFD_TIMER_ABSTIME, &far, NULL);
    if (fork() == 0) {
        sleep(1);
        return clock_settime(CLOCK_REALTIME, &far.it_value);
    }
    clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &far.it_value, NULL);
    usleep(10000);
    WORKS(read(absolute, &count, sizeof count));
    HOLDS(now(CLOCK_MONOTONIC) - start < 3);

    HOLDS(gain((struct timex){ADJ_SETOFFSET, .time = {1, 500000}}) == 1500);
    HOLDS(gain((struct timex){ADJ_OFFSET_SINGLESHOT, .offset = 3000}) == 3);
    HOLDS(gain((struct timex){ADJ_FREQUENCY, .freq = 100 << 16}) == 2);
    HOLDS(gain((struct timex){ADJ_FREQUENCY | ADJ_TICK, .tick = 10010}) == 20);
    HOLDS(gain((struct timex){ADJ_TICK | ADJ_STATUS | ADJ_OFFSET, .tick = 10000,
                              .status = STA_PLL, .offset = 10000}) == 7);
    WORKS(setuid(1));
    FAILS(EPERM, clock_settime(CLOCK_REALTIME, &far.it_value));
    WORKS(adjtimex(&(struct timex){0}));
    return 0;
}
