/* SPDX-License-Identifier: Apache-2.0 */
/* Packs and unpacks the requests of proto/counter.proto. */
#ifndef SEEDBED_COUNTER_WIRE_H
#define SEEDBED_COUNTER_WIRE_H

#include <stdbool.h>

#include "nodes/bytes.h"

/* The largest request, with its length prefix. */
#define COUNTER_WIRE_MAX 96u

typedef enum CounterVerb {
    COUNTER_READ = 0,
    COUNTER_ADD = 1,
    COUNTER_ACQUIRE = 2,
    COUNTER_NEXT = 3, /* the next event; each add is one */
    COUNTER_OPEN = 4, /* a session that applies requests once */
} CounterVerb;

typedef struct CounterRequest {
    uint64_t id;
    CounterVerb verb;
    uint64_t session;
    uint64_t lease; /* ACQUIRE: its length, in ns */
    uint64_t after; /* NEXT: the id of the last event */
    /* Apply it once: @once is the session that was opened, or 0. */
    uint64_t once, acknowledged;
} CounterRequest;

/* Returns false if the bytes are no valid request. */
bool counter_wire_decode(Slice bytes, CounterRequest *request);
/* Writes a request with its length prefix. Returns its size. */
size_t counter_wire_encode(const CounterRequest *request,
                           uint8_t out[COUNTER_WIRE_MAX]);

#endif
