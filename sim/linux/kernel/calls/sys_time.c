/* SPDX-License-Identifier: Apache-2.0 */
/* System calls for clocks, sleeps and timers. */
#include "sim/linux/kernel/calls/sys_time.h"

#include <sys/timerfd.h>

#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/calls/timer.h"

/* A timer that sends a signal. */
typedef struct ProcessTimer {
    Timer timer;
    Process *process;
    int id;             /* for setitimer(): -1 - ITIMER_REAL and so on */
    int number, thread; /* 0: no signal, and any thread */
    union sigval value;
    uint64_t overrun, overrun_before; /* of the last two signals */
    LIST_ENTRY(ProcessTimer) link;
} ProcessTimer;

long
sys_clock_gettime(int clock, struct timespec *out)
{
    USER_PUT(out, user_as_timespec(timer_now(timer_clock(clock))));
    return 0;
}

long
sys_clock_getres(int clock, struct timespec *out)
{
    timer_clock(clock);
    if (out != NULL) {
        USER_PUT(out, {0, 1});
    }
    return 0;
}

long
sys_gettimeofday(struct timeval *out, struct timezone *zone)
{
    if (out != NULL) {
        USER_PUT(out, user_as_timeval(border_wall()));
    }
    if (zone != NULL) {
        USER_PUT(zone, {0, 0});
    }
    return 0;
}

long
sys_time(time_t *out)
{
    time_t now = (time_t)(border_wall() / SIM_S);

    if (out != NULL) {
        USER_PUT(out, now);
    }
    return now;
}

/* As timer_clock(), for a clock that a program wants to wait for. */
static int
clock_for_waits(int clock)
{
    if (clock >= CLOCK_MONOTONIC_RAW && clock <= CLOCK_MONOTONIC_COARSE) {
        user_fail(EOPNOTSUPP);
    }
    if ((clock == CLOCK_REALTIME_ALARM || clock == CLOCK_BOOTTIME_ALARM) &&
        !credentials_capable(CAP_WAKE_ALARM)) {
        user_fail(EPERM);
    }
    return timer_clock(clock);
}

long
sys_clock_nanosleep(int clock, int flags, const struct timespec *time,
                    struct timespec *left)
{
    bool absolute = (flags & TIMER_ABSTIME) != 0;
    SimTime end = user_timespec(time), now;

    clock = clock_for_waits(clock);
    if (clock == timer_clock(CLOCK_THREAD_CPUTIME_ID)) {
        return -EINVAL;
    }
    if (!absolute && clock < 0) {
        end = timer_now(clock) + MIN(end, INT64_MAX);
    } else if (!absolute) {
        clock = CLOCK_MONOTONIC;
        end = thread_current->keeps_deadline ? thread_current->last_deadline
                                             : thread_after(end);
    }
    while (thread_wait(thread_current, timer_deadline(clock, end)) !=
           THREAD_INTERRUPTED) {
        if (timer_now(clock) >= end) {
            return 0;
        }
    }
    now = timer_now(clock);
    if (left != NULL && !absolute) {
        USER_PUT(left, user_as_timespec(end - MIN(end, now)));
    }
    return -EINTR;
}

long
sys_nanosleep(const struct timespec *duration, struct timespec *left)
{
    return sys_clock_nanosleep(CLOCK_MONOTONIC, 0, duration, left);
}

static bool
is_pending(const ProcessTimer *own)
{
    const Thread *thread = own->thread != 0 ? thread_find(own->thread) : NULL;
    Signals set =
        thread != NULL ? thread->pending.set : own->process->pending.set;

    return own->number != 0 && (set & SIGNAL_BIT(own->number)) != 0;
}

static void
send_signal(Timer *timer, uint64_t periods)
{
    ProcessTimer *own = (ProcessTimer *)timer;
    Thread *thread = own->thread != 0 ? thread_find(own->thread) : NULL;
    siginfo_t info = {.si_signo = own->number, .si_code = SI_KERNEL};

    assert(own->process->space != NULL);
    if (periods == 0 || own->number == 0 || (own->thread != 0 && !thread)) {
        return;
    }
    if (is_pending(own)) {
        own->overrun += periods;
    } else {
        own->overrun_before = own->overrun;
        own->overrun = periods - 1;
    }
    if (own->id >= 0) {
        info.si_code = SI_TIMER;
        info.si_timerid = own->id;
        info.si_overrun = (int)MIN(periods - 1, INT_MAX);
        info.si_value = own->value;
    }
    thread_queue_signal(own->process, thread, &info);
}

/* Returns the timer @id of the current process, or NULL. */
static ProcessTimer *
find_timer(int id)
{
    ProcessTimer *own = LIST_FIRST(&thread_current->process->timers);

    while (own != NULL && own->id != id) {
        own = LIST_NEXT(own, link);
    }
    return own;
}

static ProcessTimer *
add_timer(int id, int clock, int number)
{
    ProcessTimer *own = base_new(ProcessTimer);

    *own = (ProcessTimer){.timer = {.clock = clock, .expire = send_signal},
                          .process = thread_current->process,
                          .id = id,
                          .number = number};
    LIST_INSERT_HEAD(&own->process->timers, own, link);
    return own;
}

static void
delete_timer(ProcessTimer *own)
{
    timer_set(&own->timer, false, 0, 0);
    LIST_REMOVE(own, link);
    base_free(own);
}

void
sys_time_end_timers(Process *process, bool all)
{
    ProcessTimer *next;

    for (ProcessTimer *own = LIST_FIRST(&process->timers); own; own = next) {
        next = LIST_NEXT(own, link);
        if (all || own->id >= 0) {
            delete_timer(own);
        }
    }
}

static Timer *
interval_timer(int which)
{
    static const int signals[] = {SIGALRM, SIGVTALRM, SIGPROF};
    int clock = timer_clock(which == ITIMER_REAL ? CLOCK_MONOTONIC
                                                 : CLOCK_PROCESS_CPUTIME_ID);

    if ((unsigned)which > ITIMER_PROF) {
        user_fail(EINVAL);
    }
    return &(find_timer(-1 - which)
                 ?: add_timer(-1 - which, clock, signals[which]))
                ->timer;
}

long
sys_getitimer(int which, struct itimerval *out)
{
    const Timer *timer = interval_timer(which);

    USER_PUT(out, {user_as_timeval(timer->interval),
                   user_as_timeval(timer_left(timer))});
    return 0;
}

long
sys_setitimer(int which, const struct itimerval *value, struct itimerval *old)
{
    SimTime first = value != NULL ? user_timeval(&value->it_value) : 0;
    SimTime interval = value != NULL ? user_timeval(&value->it_interval) : 0;

    if (old != NULL) {
        sys_getitimer(which, old);
    }
    timer_set(interval_timer(which), false, first, first != 0 ? interval : 0);
    return 0;
}

long
sys_alarm(unsigned seconds)
{
    Timer *timer = interval_timer(ITIMER_REAL);
    SimTime left = timer_left(timer);

    timer_set(timer, false, seconds * SIM_S, 0);
    return (long)(left == 0 ? 0 : MAX((left + SIM_S / 2) / SIM_S, 1));
}

long
sys_timer_create(int clock, const struct sigevent *event, int *id)
{
    Process *process = thread_current->process;
    struct sigevent wish = {.sigev_signo = SIGALRM,
                            .sigev_value.sival_ptr =
                                (void *)(long)process->next_timer};
    bool silent, directed;
    const Thread *thread;
    ProcessTimer *own;

    clock = clock_for_waits(clock);
    user_read(&wish, event, event != NULL ? sizeof wish : 0);
    silent = wish.sigev_notify == SIGEV_NONE;
    directed = wish.sigev_notify == SIGEV_THREAD_ID;
    thread = thread_find(directed ? wish._sigev_un._tid : 0);
    if (thread == NULL || thread->process != process ||
        (!directed && (unsigned)wish.sigev_notify > SIGEV_THREAD) ||
        (!silent &&
         (wish.sigev_signo < 1 || wish.sigev_signo > THREAD_SIGNALS))) {
        return -EINVAL;
    }
    USER_PUT(id, process->next_timer);
    own =
        add_timer(process->next_timer++, clock, silent ? 0 : wish.sigev_signo);
    own->thread = directed ? thread->id : 0;
    own->value = wish.sigev_value;
    return 0;
}

static ProcessTimer *
process_timer(int id)
{
    ProcessTimer *own = find_timer(id);

    if (id < 0 || own == NULL) {
        user_fail(EINVAL);
    }
    return own;
}

static long
get_time(const Timer *timer, struct itimerspec *out)
{
    USER_PUT(out, {user_as_timespec(timer->interval),
                   user_as_timespec(timer_left(timer))});
    return 0;
}

/* Sets @timer, and clears the *@count of its earlier periods. */
static long
set_time(Timer *timer, int flags, const struct itimerspec *value,
         struct itimerspec *old, uint64_t *count)
{
    SimTime first = user_timespec(&value->it_value);
    SimTime interval = user_timespec(&value->it_interval);

    if (timer_now(timer->clock) == SIM_NEVER) {
        return -ESRCH;
    }
    if (old != NULL) {
        get_time(timer, old);
    }
    *count = 0;
    timer_set(timer, (flags & TIMER_ABSTIME) != 0, first, interval);
    return 0;
}

long
sys_timer_gettime(int id, struct itimerspec *out)
{
    return get_time(&process_timer(id)->timer, out);
}

long
sys_timer_settime(int id, int flags, const struct itimerspec *value,
                  struct itimerspec *old)
{
    ProcessTimer *own = process_timer(id);

    return set_time(&own->timer, flags, value, old, &own->overrun);
}

long
sys_timer_getoverrun(int id)
{
    const ProcessTimer *own = process_timer(id);

    return (long)MIN(is_pending(own) ? own->overrun_before : own->overrun,
                     INT_MAX);
}

long
sys_timer_delete(int id)
{
    delete_timer(process_timer(id));
    return 0;
}

typedef struct TimerFile {
    File file;
    Timer timer;
    uint64_t periods;       /* since the last read */
    bool cancels, canceled; /* TFD_TIMER_CANCEL_ON_SET */
} TimerFile;

static void
count_periods(Timer *timer, uint64_t periods)
{
    TimerFile *own = (void *)((char *)timer - offsetof(TimerFile, timer));

    if (periods > 0 || own->cancels) {
        own->canceled |= periods == 0;
        own->periods += MAX(periods, 1);
        descriptor_changed(&own->file, POLLIN);
    }
}

static long
timer_read(File *file, UserBytes *to, off_t offset)
{
    TimerFile *timer = (TimerFile *)file;

    assert(offset == -1);
    if (to->left < sizeof timer->periods) {
        return -EINVAL;
    }
    if (timer->periods == 0) {
        return -EAGAIN;
    }
    if (timer->canceled) {
        timer->canceled = false;
        timer->periods = 0;
        return -ECANCELED;
    }
    user_give(to, &timer->periods, sizeof timer->periods);
    timer->periods = 0;
    return sizeof timer->periods;
}

static unsigned
timer_poll(File *file)
{
    return ((TimerFile *)file)->periods > 0 ? POLLIN : 0;
}

static void
timer_free(File *file)
{
    timer_set(&((TimerFile *)file)->timer, false, 0, 0);
    base_free(file);
}

static const FileKind timer_kind = {.name = "anon_inode:[timerfd]",
                                    .read = timer_read,
                                    .poll = timer_poll,
                                    .free = timer_free};

static TimerFile *
timer_of(int fd)
{
    File *file = descriptor_get(fd);

    if (file->kind != &timer_kind) {
        user_fail(EINVAL);
    }
    return (TimerFile *)file;
}

long
sys_timerfd_create(int clock, int flags)
{
    TimerFile *timer;

    if ((flags & ~(O_CLOEXEC | O_NONBLOCK)) != 0 ||
        ((unsigned)clock > CLOCK_MONOTONIC &&
         (clock < CLOCK_BOOTTIME || clock > CLOCK_BOOTTIME_ALARM))) {
        return -EINVAL;
    }
    clock = clock_for_waits(clock);
    timer = descriptor_file(&timer_kind, sizeof *timer, O_RDWR | flags);
    timer->timer = (Timer){.clock = clock, .expire = count_periods};
    return descriptor_add(&timer->file, flags);
}

long
sys_timerfd_gettime(int fd, struct itimerspec *out)
{
    return get_time(&timer_of(fd)->timer, out);
}

long
sys_timerfd_settime(int fd, int flags, const struct itimerspec *value,
                    struct itimerspec *old)
{
    TimerFile *own = timer_of(fd);

    if ((flags & ~(TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET)) != 0) {
        return -EINVAL;
    }
    own->cancels = (flags & TFD_TIMER_CANCEL_ON_SET) != 0;
    own->canceled = false;
    return set_time(&own->timer, flags, value, old, &own->periods);
}
