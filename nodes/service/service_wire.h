/* SPDX-License-Identifier: Apache-2.0 */
/* The answers of replicated services. They all have the format of Reply in
 * proto/kv.proto, and the bytes are the same as protobuf-c's. This is
 * hand-written because it is used for every request. */
#ifndef SEEDBED_SERVICE_WIRE_H
#define SEEDBED_SERVICE_WIRE_H

#include <stdbool.h>

#include "nodes/bytes.h"

/* The most bytes of an answer without its value, including its length
 * prefix. */
#define SERVICE_WIRE_HEAD_MAX 64u

typedef enum ServiceStatus {
    SERVICE_OK = 0,
    SERVICE_NOT_LEADER = 1, /* it did not happen: ask node `leader`; live, the
 * value may be its address */
    SERVICE_MISMATCH = 2,   /* it did not happen: its condition did not hold */
    SERVICE_BUSY = 3,       /* it did not happen: try again later */
    SERVICE_UNKNOWN = 4,    /* it may or may not have happened */
    SERVICE_INVALID = 5,    /* it did not happen: malformed or too large */
    SERVICE_EXPIRED = 6,    /* its session has ended or forgotten it: it does
                             * not happen now, but may have happened before */
} ServiceStatus;

/* Each status in words. */
extern const char *const service_wire_statuses[SERVICE_EXPIRED + 1];

typedef struct ServiceReply {
    uint64_t id; /* of the request */
    ServiceStatus status;
    Slice value;
    bool absent;     /* there is no value */
    uint32_t leader; /* NOT_LEADER: a node, or 0 if unknown */
    uint64_t index;  /* where in the log the request took effect; for a
                      * subscriber, the id of the event */
    Bytes *event;    /* what the service tells its subscribers; not a part of
                      * the answer */
    uint32_t node;   /* that answers; the layer sets it in a live node */
} ServiceReply;

bool service_wire_decode(Slice bytes, ServiceReply *reply);
/* Packs all of an answer but its value: @head gets the length prefix and all
 * that comes before the value, @tail what comes after it. Each has room for
 * SERVICE_WIRE_HEAD_MAX bytes. */
void service_wire_encode(const ServiceReply *reply, uint8_t *head,
                         size_t *head_size, uint8_t *tail, size_t *tail_size);

#endif
