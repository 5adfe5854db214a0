/* SPDX-License-Identifier: Apache-2.0 */
/* A load that keeps its schedule through all faults. Operation n is due at
 * n / rate seconds, and its latency counts from then. So an outage also shows
 * in the operations that could not even begin.
 *
 * For a broker, a producer and a consumer pass messages of 256 bytes through
 * FLEET_TOPIC. Each must be confirmed at the strongest level, be stored once at
 * the offset n, and arrive in order. For the key-value store, clients with
 * sessions write 256 bytes. All clients have the default time-outs, and run in
 * child processes, which share this struct with the test. */
#ifndef SEEDBED_STEADY_H
#define SEEDBED_STEADY_H

#include <stdatomic.h>

#include "tests/reliability/fleet.h"

#define STEADY_KEPT (1u << 21)

typedef struct Steady {
    Fleet fleet;
    unsigned rate;
    bool settles;
    uint64_t start_ns;
    Actor sender, receiver; /* the key-value store has no receiver */
    atomic_bool stopping, stopped;
    _Atomic uint64_t begun, confirmed;
    _Atomic uint64_t done;       /* all operations below this one */
    _Atomic uint64_t duplicates; /* sent again, and recognised by the broker */
    _Atomic uint64_t repeated;   /* delivered again */
    _Atomic uint64_t settled; /* acknowledgements below this one are durable */
    float latencies_ms[STEADY_KEPT]; /* of operation n at n % STEADY_KEPT */
} Steady;

/* If the consumer @settles, it often waits until its acknowledgements are
 * durable. Those messages must never come again. The producer then waits if it
 * is far ahead, so that the logs stay small. */
Steady *steady_start(const Fleet *fleet, unsigned rate, bool settles);
/* Returns the number of the operation that is due now. */
uint64_t steady_due(const Steady *steady);
/* Waits until @count operations are done. */
void steady_await(Steady *steady, uint64_t count);
/* Ends the load, and demands that all that has begun gets done. */
void steady_stop(Steady *steady);
void steady_free(Steady *steady);

/* Returns a consumer of FLEET_TOPIC that is ready. */
SeedbedClient *steady_consumer(const Fleet *fleet, const char *group);
/* Demands that @message is whole and has its offset. Returns its number. */
uint64_t steady_check(const SeedbedMessage *message);

#endif
