/* SPDX-License-Identifier: Apache-2.0 */
/* A client that deletes one group. */
#ifndef SEEDBED_PUBSUB_DELETION_H
#define SEEDBED_PUBSUB_DELETION_H

#include "nodes/broker/pubsub/pubsub.h"

/* In the state PUBSUB_ENDED, `status` and `reason` have the answer. The caller
 * frees the result with pubsub_free(). */
Pubsub *pubsub_deletion_new(const PubsubSettings *settings, const char *topic,
                            const char *group);

#endif
