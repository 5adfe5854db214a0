/* SPDX-License-Identifier: Apache-2.0 */
/* The parts that the files behind seedbed_client.h share. */
#ifndef SEEDBED_SEEDBED_PRIVATE_H
#define SEEDBED_SEEDBED_PRIVATE_H

#include <inttypes.h>

#include "nodes/broker/library/client_thread.h"

struct SeedbedClient {
    Pump pump;
    Standby standby;
    bool is_producer;

    SeedbedProducerOptions producer;
    uint64_t published_at, pumped_at;
    uint64_t dense_until; /* see is_sparse() */
    size_t ahead;         /* bytes published while the socket was full */
    /* The refusals that no flush has returned, and the first of them. */
    uint64_t refusal_count, refusal_sequence;
    SeedbedStatus refusal;
    bool stopped; /* this refusal has ended the producer */
    char refusal_text[PUBSUB_TEXT_SIZE];

    SeedbedConsumerOptions consumer; /* owns the lists of the filter */
    SeedbedMessage message;
    uint64_t filtered, missed, losses_returned;
    bool would_discard; /* the filter has met a queue, and no group is named */
};

/* Sets the text of seedbed_client_error(). Returns @status. */
SeedbedStatus seedbed_fail(SeedbedStatus status, const char *format, ...)
    G_GNUC_PRINTF(2, 3);
/* The same, with @what and the reason why the client is not ready, if any.
 * Returns the broker's refusal instead if it has ended the client. */
SeedbedStatus seedbed_explain(SeedbedClient *client, SeedbedStatus status,
                              const char *what);
SeedbedStatus seedbed_status_of(BrokerStatus status, const char *text);
/* The next two return false after seedbed_fail(). */
bool seedbed_check_name(const char *name, TopicNameKind kind);
/* Copies a struct of any version, or NULL, to one of this version. */
bool seedbed_copy_options(void *out, size_t size, const void *given);

/* Makes a client without a core, and the @settings for one. Returns NULL after
 * seedbed_fail() if @options are invalid. */
SeedbedClient *seedbed_prepare(const SeedbedOptions *options,
                               PubsubSettings *settings, bool *event_loop);
/* Takes @core. On failure it frees @client, and sets it to NULL. */
SeedbedStatus seedbed_start(SeedbedClient **client, Pubsub *core,
                            bool event_loop);
void seedbed_free(SeedbedClient *client);

#endif
