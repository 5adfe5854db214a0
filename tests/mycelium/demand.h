/* SPDX-License-Identifier: Apache-2.0 */
/* Assertions, clocks and clients for all programs of this folder. */
#ifndef SEEDBED_DEMAND_H
#define SEEDBED_DEMAND_H

#include <err.h>
#include <glib.h>
#include <inttypes.h>
#include <stdio.h>

#include "nodes/broker/library/seedbed_client.h"

/* In the working directory, which is the test's own folder. */
#define SOCKET_PATH "test_broker.sock"
#define SERVERS     "unix:" SOCKET_PATH
/* A wait ends after this time. It detects a hang, and judges no speed. */
#define PATIENCE_MS 300000

/* If a demand fails, the process prints one line and exits with 1. */
#define DEMAND(condition, ...) ((condition) ? (void)0 : errx(1, __VA_ARGS__))
#define DEMAND_EQUAL(found, expected)                                          \
    demand_equal((uint64_t)(found), (uint64_t)(expected), G_STRLOC ": " #found)
#define DEMAND_OK(call)                                                        \
    DEMAND((call) == SEEDBED_OK, G_STRLOC ": %s", seedbed_client_error())
#define DEMAND_SOON(condition)                                                 \
    for (uint64_t since = demand_now_ns(); !(condition); g_usleep(2000)) {     \
        DEMAND(demand_ms_since(since) < PATIENCE_MS, "%s: timed out: %s",      \
               G_STRLOC, #condition);                                          \
    }

void demand_equal(uint64_t found, uint64_t expected, const char *what);
/* Returns the monotonic time, which is the same in all processes. */
uint64_t demand_now_ns(void);
uint64_t demand_wall_ns(void);
double demand_ms_since(uint64_t start_ns);

/* These two return a client that is ready. @own may be NULL. */
SeedbedClient *demand_producer(const char *label);
SeedbedClient *demand_consumer(const char *label, const char *patterns,
                               const SeedbedConsumerOptions *own);
void demand_close(SeedbedClient *client);
SeedbedMetrics demand_metrics(SeedbedClient *client);
/* Publishes a message, and returns the broker's answer. */
SeedbedStatus demand_answer(SeedbedClient *producer, const char *topic,
                            const void *data, size_t size);
/* Receives the next message, compares it and acknowledges it. */
void demand_message(SeedbedClient *consumer, const char *topic,
                    const void *data, size_t size);
/* No message may arrive for 100 ms. */
void demand_silence(SeedbedClient *consumer);

#endif
