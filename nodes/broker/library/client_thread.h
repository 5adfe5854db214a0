/* SPDX-License-Identifier: Apache-2.0 */
/* Shares a pump between the application and a background thread.
 *
 * The application's calls do the I/O themselves, because a hand-over between
 * threads costs more than a message. While calls keep coming, they put off the
 * thread's timer. When they stop, the thread wakes and watches the socket. */
#ifndef SEEDBED_CLIENT_THREAD_H
#define SEEDBED_CLIENT_THREAD_H

#include <pthread.h>

#include "nodes/broker/library/client_io.h"

typedef struct Standby {
    pthread_mutex_t lock; /* for the whole client */
    Pump *pump;
    pthread_t thread;
    int timer;      /* wakes the thread; -1 if there is no thread */
    uint64_t armed; /* the time of the timer */
    uint64_t now;   /* the application's last reading of the clock */
    bool called;    /* since the thread last woke */
    bool waiting;   /* the application is in standby_wait() */
    bool stopping;
    bool reports; /* the application wants each outcome soon */
} Standby;

void standby_init(Standby *standby, Pump *pump);
/* Starts the thread. Returns 0, or a value of errno. */
int standby_start(Standby *standby);
void standby_clear(Standby *standby);

/* These enclose each call of the application. */
void standby_enter(Standby *standby);
void standby_leave(Standby *standby);
/* Runs the pump until @done returns true. Returns false if the time is over or
 * the client has ended before. */
bool standby_wait(Standby *standby, bool (*done)(void *context), void *context,
                  int timeout_ms);

#endif
