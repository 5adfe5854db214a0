/* SPDX-License-Identifier: Apache-2.0 */
/* A producer. It keeps each message until the message has its one outcome, and
 * sends it again after a new connection or the refusal of an earlier one.
 *
 * A named producer ends at its first refusal. Its later messages are refused
 * with the same status. Storing one of them would make the refused message look
 * like a duplicate when the application repeats it.
 *
 * A batch leaves when no other is on its way, when it is full, when a message
 * with other properties follows, or after PUBSUB_LINGER. */
#ifndef SEEDBED_PUBSUB_PRODUCER_H
#define SEEDBED_PUBSUB_PRODUCER_H

#include "nodes/broker/pubsub/pubsub.h"

/* The outcome of `count` messages from `sequence` on; see CONFIRM in
 * proto/broker.proto. Outcomes come in the order of the messages. */
typedef struct PubsubOutcome {
    uint64_t sequence, count, offset;
    /* The producer has ended, and the messages may or may not be stored. Then
     * `status` is BROKER_UNAVAILABLE. */
    bool abandoned;
    BrokerStatus status;
    BrokerLevel level;
    const char *topic, *text; /* borrowed */
} PubsubOutcome;

/* 0 selects the default in brackets. */
typedef struct PubsubProducerSettings {
    const char *name;      /* decides the id; NULL: the id is random */
    bool keep_going;       /* a refusal does not end a named producer */
    uint64_t max_messages; /* unconfirmed (65536) */
    uint64_t max_bytes;    /* unconfirmed (8 MiB); one message always fits */
    uint64_t batch_bytes;  /* (256 KiB) */
    void (*outcome)(void *context, const PubsubOutcome *outcome); /* or NULL */
    void *context;
} PubsubProducerSettings;

typedef struct PubsubEnvelope {
    const char *topic; /* NULL: the type of the message selects it */
    uint64_t sequence; /* 0: the next one; a named producer must give it */
    uint64_t level, priority, delay, time; /* as in PUBLISH */
} PubsubEnvelope;

typedef enum PubsubVerdict {
    PUBSUB_ACCEPTED, /* only these messages get an outcome */
    PUBSUB_NO_ROOM,  /* try again after an outcome */
    PUBSUB_OUTAGE,   /* the circuit is not closed, or the producer has ended */
    PUBSUB_TOO_LARGE,
    PUBSUB_BAD_TOPIC,    /* the name is invalid, or the type selects none */
    PUBSUB_BAD_SEQUENCE, /* it is missing, does not rise, or is 2^63 or more */
    PUBSUB_BAD_OPTION,   /* the level or the priority */
} PubsubVerdict;

/* The caller frees the result with pubsub_free(). */
Pubsub *pubsub_producer_new(const PubsubSettings *settings,
                            const PubsubProducerSettings *own);
/* Copies @message into a batch. No connection is needed. */
PubsubVerdict pubsub_producer_publish(Pubsub *client, uint64_t now,
                                      const PubsubEnvelope *envelope,
                                      Slice message);
/* Returns the number of the last accepted message, or 0. */
uint64_t pubsub_producer_sequence(const Pubsub *client);
/* Lets the last batch leave without waiting for more messages. */
void pubsub_producer_flush(Pubsub *client);
/* From the time @at on, no batch waits for more messages. Each call replaces
 * the time of the one before. */
void pubsub_producer_idle_at(Pubsub *client, uint64_t at);

#endif
