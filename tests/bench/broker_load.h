/* SPDX-License-Identifier: Apache-2.0 */
/* Load for a live broker, through libseedbed-client. As with the peers, all
 * producers are in one process, and all consumers in another. */
#ifndef SEEDBED_BENCH_BROKER_LOAD_H
#define SEEDBED_BENCH_BROKER_LOAD_H

#include <stdbool.h>
#include <stdint.h>

#define BROKER_LOAD_CLIENTS_MAX 64u
#define BROKER_LOAD_SIZE_MAX    1024u

typedef struct BrokerLoad {
    const char *topic;
    unsigned producers, consumers; /* with consumers, there is one producer */
    unsigned count;                /* messages of each producer */
    unsigned size;                 /* bytes of each message */
    unsigned rate;                 /* messages a second; 0: no limit */
    unsigned unconfirmed;          /* of each producer; 0: the default */
    bool acks;                     /* consumers acknowledge each message */
    bool synced;                   /* producers ask for this level */
} BrokerLoad;

typedef struct BrokerLoadResult {
    /* From the first message until the last confirmation or delivery. */
    double seconds;
    double p50_us, p99_us; /* one way; only with a rate */
} BrokerLoadResult;

/* Ends the benchmark unless all messages are confirmed, and each consumer gets
 * each of them once and in order. */
BrokerLoadResult broker_load_run(const char *servers, const BrokerLoad *load);

#endif
