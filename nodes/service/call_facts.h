/* SPDX-License-Identifier: Apache-2.0 */
/* PROBE_CALL: what clients and nodes state about the calls of declared services,
 * so that the simulator can compare them with the log. */
#ifndef SEEDBED_CALL_FACTS_H
#define SEEDBED_CALL_FACTS_H

#include "nodes/effects.h"
#include "nodes/hash.h"
#include "nodes/probes.h"

/* A call is known by its session and its serial number. `text` is a hash of the
 * request or the answer as the client has it, and `packed` as the state machine
 * has it. */
typedef enum CallFact {
    /* Of a client. */
    CALL_FACT_SENT,     /* `text` of the request */
    CALL_FACT_ANSWERED, /* `index`, and `text` of the answer or the refusal */
    CALL_FACT_FAILED,   /* it has not happened */
    CALL_FACT_UNKNOWN,  /* it may have happened */
    /* Of the node that accepts the call. */
    CALL_FACT_COMMAND, /* `text` and `packed` of the request */
    CALL_FACT_QUERY,   /* it is a query that must not be stale */
    CALL_FACT_REPLIED, /* `text` of its answer; `packed` of the log's outcome */
    /* Of every node: `index`, and `packed` of the outcome. The payload is the
     * command. The session is 0 if it has none. */
    CALL_FACT_APPLIED,
} CallFact;

/* The places of the values. */
enum {
    CALL_PACKED,
    CALL_SESSION,
    CALL_SERIAL,
    CALL_INDEX,
    CALL_TEXT,
    CALL_KIND
};

static inline void
call_facts_state(Effects *fx, CallFact kind, uint64_t session, uint64_t serial,
                 uint64_t index, uint64_t text, uint64_t packed)
{
    uint64_t values[] = {packed, session, serial, index, text, kind};

    effects_probe(fx, PROBE_CALL, values, 6, slice_of(NULL, 0));
}

/* Returns the hash of a request. */
static inline uint64_t
call_facts_hash(Slice operation, Slice tenant, Slice body)
{
    return hash_bytes(
        body.data, body.size,
        hash_bytes(tenant.data, tenant.size,
                   hash_bytes(operation.data, operation.size, 0)));
}

#endif
