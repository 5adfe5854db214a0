/* SPDX-License-Identifier: Apache-2.0 */
/* Packs and unpacks the messages of proto/kv.proto. The bytes are the same as
 * protobuf-c's. This is hand-written because it is used for every request. */
#ifndef SEEDBED_KV_WIRE_H
#define SEEDBED_KV_WIRE_H

#include <stdbool.h>

#include "nodes/bytes.h"

#define KV_KEY_MAX     1024u
#define KV_VALUE_MAX   (1024u * 1024)
#define KV_REQUEST_MAX (2u * KV_VALUE_MAX + KV_KEY_MAX + 64)

typedef enum KvVerb {
    KV_VERB_READ = 0,
    KV_VERB_WRITE = 1,
    KV_VERB_CAS = 2,
    KV_VERB_APPEND = 3,
    KV_VERB_DELETE = 4,
    KV_VERB_OPEN = 5, /* a session: done by nodes/service */
} KvVerb;

typedef struct KvRequest {
    uint64_t id;
    KvVerb verb;
    Slice key, value, expected; /* valid as long as the decoded message */
    bool expect_absent;
    /* 0, unless the request uses a session: nodes/service/service_sessions.h */
    uint64_t session, serial, acknowledged;
} KvRequest;

/* Unpacks a request. Returns false if the bytes are no Request message. Check
 * what it asks for with kv_wire_valid(). */
bool kv_wire_decode_request(Slice bytes, KvRequest *request);
/* Returns true if the service can carry out the operation, there is a key, and
 * key and values are not too long. */
bool kv_wire_valid(const KvRequest *request);

/* Write a packed request with its length prefix to @out, which has
 * kv_wire_request_size() bytes. */
size_t kv_wire_request_size(const KvRequest *request);
void kv_wire_put_request(const KvRequest *request, uint8_t *out);

#endif
