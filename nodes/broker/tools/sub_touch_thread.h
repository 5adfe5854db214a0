/* SPDX-License-Identifier: Apache-2.0 */
/* A thread that touches a message while the caller is blocked in a write. */
#ifndef SEEDBED_SUB_TOUCH_THREAD_H
#define SEEDBED_SUB_TOUCH_THREAD_H

#include <glib.h>
#include <pthread.h>

#include "nodes/broker/library/seedbed_client.h"

typedef struct Toucher {
    GMutex lock;
    GCond stop;
    pthread_t thread;
    SeedbedClient *client; /* NULL if the thread has to end, or never began */
    uint64_t id;
} Toucher;

/* @toucher must be static. Returns 0, or a value of errno. */
int toucher_start(Toucher *toucher, SeedbedClient *client);
void toucher_stop(Toucher *toucher);
/* Sets the message to touch. The caller must not use the client until it has
 * set @id to 0 again. Has no effect without toucher_start(). Keeps errno. */
void toucher_set(Toucher *toucher, uint64_t id);

#endif
