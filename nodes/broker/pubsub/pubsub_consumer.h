/* SPDX-License-Identifier: Apache-2.0 */
/* A consumer. It subscribes again on each new connection.
 *
 * A connection may end while messages wait for the application. Without
 * acknowledgements, the application still gets them. With acknowledgements,
 * the broker delivers them again. So the application gets the old copies only
 * if the next connection shows that the broker no longer has them.
 *
 * In a private group, the application never gets a message again that it has
 * acknowledged before it expired, even if the connection had ended by then. */
#ifndef SEEDBED_PUBSUB_CONSUMER_H
#define SEEDBED_PUBSUB_CONSUMER_H

#include "nodes/broker/pubsub/pubsub.h"

/* See DELIVER in proto/broker.proto. */
typedef struct PubsubMessage {
    Slice data;        /* valid until the next take, or use slice_keep() */
    const char *topic; /* valid until the next take */
    uint64_t id;       /* from 1; unlike a tag, it rises over all connections */
    uint64_t epoch, offset, producer, sequence, time, priority, deliveries;
    uint64_t missed; /* messages of the topic that were lost before this one */
} PubsubMessage;

/* The result of an action for `count` ids from `id` on. */
typedef struct PubsubSettled {
    uint64_t id, count;
    BrokerAction action;
    bool durable;  /* false: the connection ended, and the effect is unknown */
    uint64_t held; /* if durable: the number of messages that it affected */
} PubsubSettled;

/* The texts are copied. The broker checks them. */
typedef struct PubsubConsumerSettings {
    const char *patterns; /* with a space between them */
    const char *group;    /* or NULL */
    bool watch;           /* private groups in queues, too */
    BrokerStart start;
    uint64_t offset, time;
    uint64_t max_unacked; /* 0: no acknowledgements */
    void (*settled)(void *context, const PubsubSettled *settled); /* or NULL */
    void *context;
} PubsubConsumerSettings;

/* The caller frees the result with pubsub_free(). */
Pubsub *pubsub_consumer_new(const PubsubSettings *settings,
                            const PubsubConsumerSettings *own);
/* Returns true if pubsub_consumer_take() would return a message. */
bool pubsub_consumer_has_message(const Pubsub *client);
/* Returns true if messages have expired, and the broker sends no more until
 * the application tries to take one or finishes its latest. */
bool pubsub_consumer_is_suspended(const Pubsub *client);
/* Returns true if the broker has taken back @id on this connection. */
bool pubsub_consumer_has_expired(const Pubsub *client, uint64_t id);
/* Returns false if no message waits. */
bool pubsub_consumer_take(Pubsub *client, uint64_t now, PubsubMessage *message);

/* Plans @action for the message @id; @delay is for BROKER_NACK. Returns false,
 * and sends nothing, unless the message was taken from the present connection
 * with acknowledgements, and has not expired. All actions have their result
 * when the metric `unsettled` is 0. */
bool pubsub_consumer_settle(Pubsub *client, uint64_t now, uint64_t id,
                            BrokerAction action, uint64_t delay);
/* The same, with BROKER_ACK for all messages of the connection up to @id. */
bool pubsub_consumer_ack_through(Pubsub *client, uint64_t now, uint64_t id);
/* Lets planned actions leave without waiting for more. */
void pubsub_consumer_flush(Pubsub *client);

#endif
