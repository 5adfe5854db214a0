/* SPDX-License-Identifier: Apache-2.0 */
/* Request of proto/call.proto, and what the state machine makes of it. They are
 * packed by hand, because every call needs them several times. Slices are
 * borrowed from the packed bytes. */
#ifndef SEEDBED_ENVELOPE_H
#define SEEDBED_ENVELOPE_H

#include "nodes/tables/arena.h"

#define ENVELOPE_NAME_MAX 63u /* bytes of an operation, a tenant or a key */

typedef enum EnvelopeVerb {
    ENVELOPE_CALL,
    ENVELOPE_OPEN,
    ENVELOPE_EXPIRE,   /* only from the leader: lets rows expire */
    ENVELOPE_SETTINGS, /* only from the leader: the body is Variables */
    ENVELOPE_ROOM,     /* only from the leader: `serial` is CallState.room */
    ENVELOPE_VERBS,
} EnvelopeVerb;

typedef struct Envelope {
    uint64_t id, verb;
    Slice operation, body;
    uint64_t session, serial, acknowledged;
    Slice tenant, key;
    bool json, stale;
    uint32_t owner; /* the lower half of ServiceRequest.owner */
    SimTime wait;
} Envelope;

/* Returns false if @bytes are malformed, or a name is too long or has a NUL. */
bool envelope_read(Slice bytes, Envelope *envelope);
Slice envelope_pack(const Envelope *envelope, Arena *arena);

typedef enum OutcomeKind {
    OUTCOME_ANSWER, /* `bytes` are the packed answer */
    OUTCOME_FAILED, /* `name` is the code, `bytes` the text */
    OUTCOME_WAIT,   /* `name` is the pattern, `bytes` a new request or empty */
    OUTCOME_THEN,   /* THEN(): `name` is the query, `bytes` its request */
} OutcomeKind;

/* The state machine answers SERVICE_OK with this as the value. Clients never
 * see it. */
typedef struct Outcome {
    OutcomeKind kind;
    Slice name, bytes;
} Outcome;

static inline Outcome
envelope_failure(const char *code, const char *text)
{
    return (Outcome){OUTCOME_FAILED, slice_text(code), slice_text(text)};
}

bool envelope_read_outcome(Slice bytes, Outcome *outcome);
/* The caller owns the result. */
Bytes *envelope_pack_outcome(const Outcome *outcome);

#endif
