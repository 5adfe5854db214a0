/* SPDX-License-Identifier: Apache-2.0 */
/* The state of a consumer, for its two files. */
#ifndef SEEDBED_PUBSUB_CONSUMER_PRIVATE_H
#define SEEDBED_PUBSUB_CONSUMER_PRIVATE_H

#include "nodes/broker/pubsub/pubsub_consumer.h"
#include "nodes/broker/pubsub/pubsub_receipts.h"
#include "nodes/broker/pubsub/pubsub_role.h"

typedef struct Consumer {
    Pubsub client;
    PubsubConsumerSettings settings; /* owns its texts */
    GTree *positions, *receipts;
    GQueue deliveries;
    uint64_t queued_bytes;
    Bytes *lent;                   /* the buffer of the last message taken */
    PubsubPosition *lent_position; /* has the name of its topic */
    /* Ids. A tag of this connection is the id minus `base`. */
    uint64_t base, last_delivered, last_taken, last_urgent, last_expired;
    uint64_t careful_until; /* no acknowledgement up to this id waits */
    bool suspended;         /* the broker waits for RESUME */
    uint64_t taken_at;
    GQueue planned, sent; /* of Settle */
    uint64_t planned_calls;
    uint64_t window, credit;
    uint64_t due; /* of `credit` and `planned` */
} Consumer;

static inline bool
uses_acks(const Consumer *consumer)
{
    return consumer->settings.max_unacked > 0;
}

/* Acknowledges @count messages from @id on, if they are of this connection. The
 * application has acknowledged earlier copies of them. */
void pubsub_consumer_ack_repeats(Consumer *consumer, uint64_t id,
                                 uint64_t count);
/* Drops the waiting copies of the messages of @acked. */
void pubsub_consumer_drop_repeats(Consumer *consumer, uint64_t now,
                                  const PubsubReceipt *acked);
/* Adds the planned actions to the output. */
void pubsub_consumer_put_settles(Consumer *consumer);
/* Handles SETTLED. Returns false if @packet breaks the protocol. */
bool pubsub_consumer_settled(Consumer *consumer, const BrokerPacket *packet);
/* Reports all actions that have no answer as lost. */
void pubsub_consumer_lose_settles(Consumer *consumer);
/* Sends RESUME if the broker waits for it. */
void pubsub_consumer_resume(Consumer *consumer);

#endif
