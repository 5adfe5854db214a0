/* SPDX-License-Identifier: Apache-2.0 */
/* The background thread, and waiting in the caller's thread. */
#include "nodes/broker/library/client_thread.h"

#include <errno.h>
#include <signal.h>
#include <sys/timerfd.h>
#include <unistd.h>

#define SECOND (1000 * PUBSUB_MS)
/* The longest time that nobody watches a socket with no urgent work. */
#define PATIENCE (20 * PUBSUB_MS)

static struct timespec
timespec_of(uint64_t ns)
{
    return (struct timespec){(time_t)(ns / SECOND), (long)(ns % SECOND)};
}

/* Setting the timer also makes it unreadable again. */
static void
arm(Standby *standby, uint64_t at)
{
    struct itimerspec when = {
        .it_value = timespec_of(at == PUBSUB_NEVER ? 0 : MAX(at, 1))};

    standby->armed = at;
    timerfd_settime(standby->timer, TFD_TIMER_ABSTIME, &when, NULL);
}

/* Returns when the thread has to look if the application stops its calls. */
static uint64_t
next_look(const Standby *standby, uint64_t now)
{
    const Pump *pump = standby->pump;
    uint64_t due = pump_deadline(pump);
    const PubsubMetrics *metrics = &pump->core->metrics;
    /* After a refusal, further batches may wait for outcomes. */
    bool needs_outcomes = standby->reports || metrics->refused > 0;
    bool urgent = pump->core->state < PUBSUB_READY || pump->unsent.size > 0 ||
                  (needs_outcomes && metrics->unconfirmed > 0);

    if (due <= now) {
        return now + PUBSUB_LINGER;
    }
    return MIN(due, now + (urgent ? PUBSUB_LINGER : PATIENCE));
}

static void *
run(void *data)
{
    Standby *standby = data;
    Pump *pump = standby->pump;

    pthread_mutex_lock(&standby->lock);
    while (!standby->stopping) {
        struct pollfd fds[] = {{standby->timer, POLLIN, 0}, {-1, 0, 0}};
        uint64_t now = pump_now();

        if (standby->waiting) {
            arm(standby, PUBSUB_NEVER);
        } else if (standby->called) {
            pump_run(pump, now, true);
            arm(standby, next_look(standby, now));
        } else {
            pump_run(pump, now, true);
            arm(standby, pump_deadline(pump));
            fds[1] = pump_events(pump);
        }
        standby->called = false;
        pthread_mutex_unlock(&standby->lock);
        poll(fds, G_N_ELEMENTS(fds), -1);
        pthread_mutex_lock(&standby->lock);
    }
    pthread_mutex_unlock(&standby->lock);
    return NULL;
}

void
standby_init(Standby *standby, Pump *pump)
{
    *standby = (Standby){.pump = pump, .timer = -1};
    pthread_mutex_init(&standby->lock, NULL);
}

int
standby_start(Standby *standby)
{
    sigset_t all, before;
    int error;

    standby->timer = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
    if (standby->timer < 0) {
        return errno;
    }
    /* Signals belong to the application's threads. */
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    error = pthread_create(&standby->thread, NULL, run, standby);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (error != 0) {
        close(standby->timer);
        standby->timer = -1;
    }
    return error;
}

void
standby_clear(Standby *standby)
{
    if (standby->timer >= 0) {
        pthread_mutex_lock(&standby->lock);
        standby->stopping = true;
        arm(standby, 0);
        pthread_mutex_unlock(&standby->lock);
        pthread_join(standby->thread, NULL);
        close(standby->timer);
    }
    pthread_mutex_destroy(&standby->lock);
}

void
standby_enter(Standby *standby)
{
    pthread_mutex_lock(&standby->lock);
    standby->now = pump_now();
}

/* A thread that wakes during calls holds their lock, and takes a core from the
 * broker: that made the slowest tenth of all messages. So after half of the
 * time, the call does the thread's work and sets the timer anew. */
void
standby_leave(Standby *standby)
{
    if (standby->timer >= 0) {
        uint64_t now = standby->now, at = next_look(standby, now);

        if (at < standby->armed) {
            arm(standby, at);
            standby->now = pump_now();
        } else if (standby->armed < now + (at - now) / 2) {
            pump_run(standby->pump, now, true);
            standby->now = pump_now();
            arm(standby, next_look(standby, standby->now));
        }
        standby->called = true;
    }
    pthread_mutex_unlock(&standby->lock);
}

static void
sleep_until(Standby *standby, uint64_t end)
{
    struct pollfd events = pump_events(standby->pump);
    uint64_t due = pump_deadline(standby->pump);
    struct timespec span =
        timespec_of(CLAMP(due, standby->now, end) - standby->now);

    standby->waiting = true;
    pthread_mutex_unlock(&standby->lock);
    ppoll(&events, 1, &span, NULL);
    standby_enter(standby);
    standby->waiting = false;
}

bool
standby_wait(Standby *standby, bool (*done)(void *context), void *context,
             int timeout_ms)
{
    uint64_t end = timeout_ms < 0
                       ? PUBSUB_NEVER
                       : standby->now + (uint64_t)timeout_ms * PUBSUB_MS;

    if (done(context)) {
        return true;
    }
    for (;;) {
        pump_run(standby->pump, standby->now, true);
        if (done(context)) {
            return true;
        }
        if (standby->now >= end || standby->pump->core->state == PUBSUB_ENDED) {
            return false;
        }
        sleep_until(standby, end);
    }
}
