/* SPDX-License-Identifier: Apache-2.0 */
/* Closed-loop clients of a live key-value store: each one sends its next write
 * when the last one is answered. They use the same keys as etcdbench. */
#ifndef SEEDBED_BENCH_KV_LOAD_H
#define SEEDBED_BENCH_KV_LOAD_H

#include <stdbool.h>

#define KV_LOAD_VALUE_BYTES 256u
#define KV_LOAD_KEYS        1024u /* of each client */
/* Writes before this time are not measured. It is fixed in etcdbench. */
#define KV_LOAD_WARM_SECONDS (bench_tiny() ? 0.05 : 1.5)

typedef struct KvLoadResult {
    double per_second, p50_us, p99_us;
} KvLoadResult;

/* Returns true if the node at @address carries out a read, so that it leads. An
 * address is a port of 127.0.0.1, or the path of a Unix socket. */
bool kv_load_leads(const char *address);
/* Writes for the warm-up and then for @seconds, and reads the last writes of
 * each client back. The clients are spread over @connection_count connections.
 * Ends the process if an answer is missing or wrong. */
KvLoadResult kv_load_run(const char *address, unsigned client_count,
                         unsigned connection_count, double seconds);

#endif
