/* SPDX-License-Identifier: Apache-2.0 */
/* PROBE_CALL: what clients and nodes state about the calls of declared
 * services, so that the simulator can compare them with the log. */
#ifndef SEEDBED_CALL_FACTS_H
#define SEEDBED_CALL_FACTS_H

#include "nodes/effects.h"
#include "nodes/hash.h"
#include "nodes/probes.h"

/* A call is known by its session and its serial number. `text` is a hash of
 * what the client has, which may be JSON, and `packed` of what the log has. */
typedef enum CallFact {
    /* Of a client, or of a node for the commands of its gateway. */
    CALL_FACT_SENT,     /* `text` of the request */
    CALL_FACT_ANSWERED, /* `index`, and `text` of the answer or the refusal */
    CALL_FACT_FAILED,   /* it has not happened */
    CALL_FACT_UNKNOWN,  /* it may have happened */
    /* A node answers a call: `index`, and `text` as the hash_pair() of request
     * and answer. For a command, `packed` is that of request and outcome. */
    CALL_FACT_COMMAND,
    CALL_FACT_QUERY,
    CALL_FACT_LOCAL, /* it is stale, or about the node itself */
    /* A node has run a command: `index`, and `packed` of the outcome. The
     * payload is the command. The session is 0 if it has none. */
    CALL_FACT_APPLIED,
    /* A node has ended its first call of the operation in the payload. */
    CALL_FACT_FIRST,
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
