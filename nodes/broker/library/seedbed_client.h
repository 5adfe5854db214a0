/* SPDX-License-Identifier: Apache-2.0 */
/* Producers and consumers for the message broker. seedbed-client(3) is the
 * manual.
 *
 * Fill a struct of options with zeros, and set its `size` to its sizeof. A zero
 * selects the default in brackets. Options are copied. A @timeout_ms of 0 does
 * not wait, and SEEDBED_FOREVER has no limit. Only one thread at a time may use
 * a client, but any thread may ask for its health and metrics. */
#ifndef SEEDBED_SEEDBED_CLIENT_H
#define SEEDBED_SEEDBED_CLIENT_H

#include "nodes/tlv/tlv_instrument.h"

#ifdef __cplusplus
extern "C" {
#endif
#pragma GCC visibility push(default)

#define SEEDBED_FOREVER     (-1)
#define SEEDBED_MESSAGE_MAX 1048576u

/* A producer or a consumer, with its connection. */
typedef struct SeedbedClient SeedbedClient;

typedef enum SeedbedStatus {
    SEEDBED_OK,
    SEEDBED_TIMEOUT,
    SEEDBED_UNAVAILABLE, /* the circuit is open, or no broker was reached */
    SEEDBED_UNCONFIRMED, /* it may or may not have taken effect */
    SEEDBED_STALE,  /* the message has timed out, or its connection ended */
    SEEDBED_SYSTEM, /* the process has no more descriptors or threads */
    SEEDBED_FULL,   /* the topic, or the broker's memory */
    SEEDBED_TOO_LARGE,
    SEEDBED_INVALID,     /* an argument, or a message under validation */
    SEEDBED_NOT_FOUND,   /* the topic or the group */
    SEEDBED_UNSUPPORTED, /* the topic cannot give this level */
    SEEDBED_DISK,        /* the broker cannot write the topic's log */
    SEEDBED_IN_USE,      /* the group has members */
    SEEDBED_FENCED,      /* another producer has taken this name */
    SEEDBED_DENIED,      /* the broker's rules do not allow it */
} SeedbedStatus;

typedef enum SeedbedLevel {
    SEEDBED_LEVEL_STRONGEST,
    SEEDBED_LEVEL_RECEIVED,
    SEEDBED_LEVEL_WRITTEN,
    SEEDBED_LEVEL_SYNCED,
    SEEDBED_LEVEL_MAJORITY,
} SeedbedLevel;

typedef enum SeedbedStart {
    SEEDBED_START_USUAL, /* new for a fanout topic, oldest for a queue */
    SEEDBED_START_NEW,
    SEEDBED_START_OLDEST,
    SEEDBED_START_OFFSET,
    SEEDBED_START_TIME,
} SeedbedStart;

typedef enum SeedbedHealth {
    SEEDBED_HEALTH_READY,
    SEEDBED_HEALTH_CONNECTING,
    SEEDBED_HEALTH_CIRCUIT_OPEN,
    SEEDBED_HEALTH_CIRCUIT_HALF_OPEN,
    SEEDBED_HEALTH_FAILED,      /* a refusal has ended the client */
    SEEDBED_HEALTH_BLOCKED,     /* by a full topic or a failed disk */
    SEEDBED_HEALTH_SUBSCRIBING, /* connected, but not yet subscribed */
} SeedbedHealth;

typedef struct SeedbedOptions {
    size_t size;
    /* unix:PATH, tcp:HOST:PORT or tls:HOST:PORT, with commas between them. */
    const char *servers;
    const char *label; /* for the broker's metrics */
    bool event_loop;   /* no thread; call seedbed_client_process() */
    uint32_t
        connect_timeout_ms;    /* for one attempt (2000); on long links, more */
    uint32_t backoff_min_ms;   /* the first pause between attempts (10) */
    uint32_t backoff_max_ms;   /* all pauses of a round of servers (1000) */
    uint32_t circuit_after_ms; /* the outage that opens the circuit (5000) */
    const char *tls_ca;        /* a PEM file (the system's authorities) */
    const char *tls_certificate; /* a PEM file with the client's chain */
    const char *tls_key;         /* a PEM file (`tls_certificate`) */
    const char *tls_name;        /* that the server must prove (HOST) */
} SeedbedOptions;

/* The outcome of `count` messages from `sequence` on. */
typedef struct SeedbedOutcome {
    uint64_t sequence, count;
    SeedbedStatus status; /* SEEDBED_OK, SEEDBED_UNCONFIRMED, or a refusal */
    SeedbedLevel level;   /* that they have reached */
    bool duplicate;       /* the broker had them already; `offset` is unknown */
    uint64_t offset;      /* of the first */
    const char *topic;
    const char *text; /* the reason, unless the status is SEEDBED_OK */
} SeedbedOutcome;

typedef struct SeedbedProducerOptions {
    size_t size;
    /* Identifies the producer across restarts. With a name, the caller must
     * give each message a rising `sequence`. Without one, the producer gets a
     * random identity. */
    const char *name;
    uint64_t max_unconfirmed;       /* messages (65536) */
    uint64_t max_unconfirmed_bytes; /* (8 MiB) */
    uint64_t batch_bytes;           /* (256 KiB) */
    /* Gets each outcome once, in order. It may run in the background thread,
     * and must not use this client. @outcome is borrowed. */
    void (*on_outcome)(void *context, const SeedbedOutcome *outcome);
    void *context;
    /* A refusal does not end a named producer. If a refused message is repeated
     * with its old number, it may then be skipped as a duplicate. */
    bool keep_going;
} SeedbedProducerOptions;

typedef struct SeedbedPublishOptions {
    size_t size;
    SeedbedLevel level;
    unsigned priority; /* 0 to 9; 9 is delivered first */
    uint64_t delay_ns;
    uint64_t not_before_ns; /* on the broker's clock, since 1970 */
    uint64_t sequence;      /* must rise (the last one plus 1, from 1) */
} SeedbedPublishOptions;

typedef struct SeedbedConsumerOptions {
    size_t size;
    const char *group;
    SeedbedStart start; /* of a new group */
    uint64_t start_offset;
    uint64_t start_time_ns; /* since 1970 */
    bool no_ack;            /* the broker is done with a message once sent */
    uint64_t max_unacked;   /* (4096) */
    /* A message passes if one of its TLV items is in both lists. An empty list
     * allows all. Other messages are acknowledged and skipped. */
    const uint8_t *types;
    size_t type_count;
    const TlvInstrument *instruments;
    size_t instrument_count;
    /* Only watch: take no messages from the workers of a queue, and begin with
     * new messages by default. `group` must be NULL. */
    bool watch;
} SeedbedConsumerOptions;

typedef struct SeedbedMessage {
    const void *data; /* has any alignment, and no final NUL */
    size_t size;
    const char *topic;
    uint64_t id; /* to acknowledge it, now or later */
    uint64_t offset;
    uint64_t epoch; /* changes if the topic begins again at offset 0 */
    uint64_t producer, sequence;
    uint64_t time_ns; /* when the broker got it, since 1970 */
    uint64_t priority;
    uint64_t deliveries; /* from 1 */
    uint64_t missed;     /* messages that were lost before this one */
} SeedbedMessage;

typedef struct SeedbedMetrics {
    size_t size;
    uint64_t attempts, connections, redirects, circuit_opens;
    uint64_t bytes_sent, bytes_received;
    /* published = confirmed + refused + abandoned + unconfirmed */
    uint64_t published, confirmed, refused, abandoned, unconfirmed;
    uint64_t unconfirmed_bytes, duplicates, resent, batches;
    /* `received` does not include `filtered`. */
    uint64_t received, filtered, redelivered, missed, prefetched;
    uint64_t acknowledged; /* messages, as confirmed by the broker */
    uint64_t acks_lost;    /* calls that may have had no effect */
    /* Topics in which `start` had no effect, because the group existed. */
    uint64_t existing_groups;
    /* Queues whose group "default" it has joined, because `group` is NULL. */
    uint64_t default_groups;
} SeedbedMetrics;

/* These two do not wait for the connection. @own may be NULL. After an error,
 * @client is NULL. @patterns have spaces between them. */
SeedbedStatus seedbed_producer_open(SeedbedClient **client,
                                    const SeedbedOptions *options,
                                    const SeedbedProducerOptions *own);
SeedbedStatus seedbed_consumer_open(SeedbedClient **client,
                                    const SeedbedOptions *options,
                                    const char *patterns,
                                    const SeedbedConsumerOptions *own);
/* Waits until the client is connected, and a consumer is subscribed. */
SeedbedStatus seedbed_client_wait_ready(SeedbedClient *client, int timeout_ms);
/* Waits until all messages have their outcome, or all acknowledgements are
 * durable. Then returns the first failure that no flush has returned yet. */
SeedbedStatus seedbed_client_flush(SeedbedClient *client, int timeout_ms);
/* Flushes, and frees @client in any case; it may be NULL. Returns
 * SEEDBED_UNCONFIRMED if the time was too short, else the flush's result. */
SeedbedStatus seedbed_client_close(SeedbedClient *client, int timeout_ms);

/* Copies a message for sending. Waits while too much is unconfirmed. The
 * message gets an outcome only if this returns SEEDBED_OK. If @topic is NULL,
 * the TLV type selects it. @options may be NULL. */
SeedbedStatus seedbed_producer_publish(SeedbedClient *client, const char *topic,
                                       const void *data, size_t size,
                                       const SeedbedPublishOptions *options,
                                       int timeout_ms);

/* @message is valid until the next receive or the close. */
SeedbedStatus seedbed_consumer_receive(SeedbedClient *client,
                                       const SeedbedMessage **message,
                                       int timeout_ms);
/* These five never wait. */
SeedbedStatus seedbed_consumer_ack(SeedbedClient *client, uint64_t id);
/* Acknowledges this message and all earlier ones of its connection. */
SeedbedStatus seedbed_consumer_ack_through(SeedbedClient *client, uint64_t id);
/* Asks for another delivery after @delay_ns. */
SeedbedStatus seedbed_consumer_nack(SeedbedClient *client, uint64_t id,
                                    uint64_t delay_ns);
/* Makes the message a dead letter. */
SeedbedStatus seedbed_consumer_reject(SeedbedClient *client, uint64_t id);
/* Begins the time-out for its acknowledgement again. */
SeedbedStatus seedbed_consumer_touch(SeedbedClient *client, uint64_t id);

SeedbedStatus seedbed_group_delete(const SeedbedOptions *options,
                                   const char *topic, const char *group,
                                   int timeout_ms);
/* Remove all messages of one topic, or the topic with its groups. */
SeedbedStatus seedbed_topic_purge(const SeedbedOptions *options,
                                  const char *topic, int timeout_ms);
SeedbedStatus seedbed_topic_delete(const SeedbedOptions *options,
                                   const char *topic, int timeout_ms);

/* A topic, or one of its named groups. Later versions may append fields. */
typedef struct SeedbedListing {
    const char *topic, *group; /* `group` is NULL for the topic itself */
    uint64_t backlog, consumers;
    uint64_t first, next;     /* the lowest offset that is left, and the next */
    uint64_t messages, bytes; /* that a topic stores */
    bool queue, durable;      /* of a topic */
} SeedbedListing;

/* Calls @visit for each topic that matches @pattern, which is NULL for all, and
 * then for its groups. A @row is valid only during the call. */
SeedbedStatus
seedbed_topic_list(const SeedbedOptions *options, const char *pattern,
                   void (*visit)(void *user, const SeedbedListing *row),
                   void *user, int timeout_ms);

/* With `event_loop`: wait until the descriptor is readable, at most for the
 * time-out in milliseconds, and then process. The descriptor never changes. */
int seedbed_client_fd(SeedbedClient *client);
int seedbed_client_timeout(SeedbedClient *client);
SeedbedStatus seedbed_client_process(SeedbedClient *client);

/* Unless the client is ready, seedbed_client_error() then has the reason. */
SeedbedHealth seedbed_client_health(SeedbedClient *client);
/* The caller sets the `size` of @metrics. */
SeedbedStatus seedbed_client_metrics(SeedbedClient *client,
                                     SeedbedMetrics *metrics);
/* Returns one line about this thread's last failed call. */
const char *seedbed_client_error(void);

#pragma GCC visibility pop
#ifdef __cplusplus
}
#endif

#endif
