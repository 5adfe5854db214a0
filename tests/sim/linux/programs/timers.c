/* SPDX-License-Identifier: Apache-2.0 */
/* Timers of CPU time, overruns, and the clocks that each call accepts. */
#include <signal.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "probe.h"

static volatile sig_atomic_t heard;

static void
hear(int number)
{
    heard = number;
}

/* A timer of CPU time stands still during a sleep, and rings during work. */
static void
sleep_and_work(int number)
{
    heard = 0;
    signal(number, hear);
    SHOW(usleep(60000));
    while (heard == 0) {
        getppid();
    }
    SHOW(heard);
}

int
main(void)
{
    struct itimerspec soon = {.it_value = {0, 30000000}}, past = {{100, 0}};
    siginfo_t info;
    timer_t timer;
    sigset_t set;

    SHOW(setitimer(ITIMER_PROF, &(struct itimerval){{0}, {0, 30000}}, NULL));
    sleep_and_work(SIGPROF);
    SHOW(timer_create(CLOCK_THREAD_CPUTIME_ID, NULL, &timer));
    SHOW(timer_settime(timer, 0, &soon, NULL));
    sleep_and_work(SIGALRM);
    SHOW(timer_delete(timer));
    SHOW(timer_delete(timer));

    sigfillset(&set);
    sigprocmask(SIG_BLOCK, &set, NULL);
    past.it_value.tv_sec = time(NULL) - 350;
    SHOW(timer_create(CLOCK_REALTIME, NULL, &timer));
    SHOW(timer_settime(timer, TIMER_ABSTIME, &past, NULL));
    SHOW(sigwaitinfo(&set, &info));
    SHOW(info.si_overrun);
    SHOW(timer_getoverrun(timer));

    SHOW(timer_create(CLOCK_MONOTONIC_RAW, NULL, &timer));
    SHOW(timerfd_create(CLOCK_PROCESS_CPUTIME_ID, 0));
    SHOW(timerfd_settime(timerfd_create(CLOCK_BOOTTIME, 0), 4, &soon, NULL));
    SHOW(clock_getcpuclockid(1 << 23, &(clockid_t){0}));
    return 0;
}
