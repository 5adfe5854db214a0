/* SPDX-License-Identifier: Apache-2.0 */
/* A client that makes one request: DELETE, PURGE, DROP or LIST. */
#ifndef SEEDBED_PUBSUB_REQUEST_H
#define SEEDBED_PUBSUB_REQUEST_H

#include "nodes/broker/pubsub/pubsub.h"

typedef struct PubsubRequest {
    BrokerKind kind;
    const char *topic, *group; /* borrowed until the client is freed */
    /* Gets each row of a LIST once. Its names are valid. */
    void (*visit)(void *user, const BrokerPacket *row);
    void *user;
} PubsubRequest;

/* In the state PUBSUB_ENDED, `status` and `reason` have the answer. With
 * BROKER_UNAVAILABLE, the request may have been carried out. The caller
 * frees the result with pubsub_free(). */
Pubsub *pubsub_request_new(const PubsubSettings *settings,
                           PubsubRequest request);

#endif
