/* SPDX-License-Identifier: Apache-2.0 */
/* Touches a message at a fixed interval: clients do not know ack_timeout. */
#include "nodes/broker/tools/sub_touch_thread.h"

#include <errno.h>
#include <signal.h>

#define INTERVAL (25 * G_TIME_SPAN_MILLISECOND)

static void *
run(void *data)
{
    Toucher *toucher = data;
    uint64_t last = 0;

    g_mutex_lock(&toucher->lock);
    while (toucher->client != NULL) {
        if (toucher->id != 0 && toucher->id == last &&
            seedbed_consumer_touch(toucher->client, last) != SEEDBED_OK) {
            toucher->id = 0;
        }
        last = toucher->id;
        g_cond_wait_until(&toucher->stop, &toucher->lock,
                          g_get_monotonic_time() + INTERVAL);
    }
    g_mutex_unlock(&toucher->lock);
    return NULL;
}

int
toucher_start(Toucher *toucher, SeedbedClient *client)
{
    sigset_t all, before;
    int error;

    toucher->client = client;
    /* A signal must interrupt the caller's write. */
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    error = pthread_create(&toucher->thread, NULL, run, toucher);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (error != 0) {
        toucher->client = NULL;
    }
    return error;
}

void
toucher_stop(Toucher *toucher)
{
    if (toucher->client != NULL) {
        g_mutex_lock(&toucher->lock);
        toucher->client = NULL;
        g_cond_signal(&toucher->stop);
        g_mutex_unlock(&toucher->lock);
        pthread_join(toucher->thread, NULL);
    }
}

void
toucher_set(Toucher *toucher, uint64_t id)
{
    int error = errno;

    g_mutex_lock(&toucher->lock);
    toucher->id = id;
    g_mutex_unlock(&toucher->lock);
    errno = error;
}
