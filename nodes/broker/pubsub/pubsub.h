/* SPDX-License-Identifier: Apache-2.0 */
/* A client's connection to the broker, without I/O, clocks or random numbers of
 * its own. Producers, consumers and deletions each have one.
 *
 * The host owns the stream, and reports on it with pubsub_opened(),
 * pubsub_feed() and pubsub_closed(). After these, after the application's
 * calls, and at pubsub_deadline(), the host does this:
 *
 *     while ((step = pubsub_step(client, now)) != PUBSUB_IDLE) {
 *         open a stream to client->target, or close the stream;
 *     }
 *     while (the stream has room && pubsub_output(client, now, &bytes)) {
 *         send the bytes, and call slice_drop();
 *     }
 *
 * Times are nanoseconds of a monotonic clock. Callbacks must not call the
 * client. */
#ifndef SEEDBED_PUBSUB_H
#define SEEDBED_PUBSUB_H

#include "nodes/broker/broker_packet.h"
#include "nodes/leader_search.h"

#define PUBSUB_NEVER     UINT64_MAX
#define PUBSUB_MS        UINT64_C(1000000)
#define PUBSUB_LINGER    PUBSUB_MS /* the longest wait for a fuller packet */
#define PUBSUB_TEXT_SIZE 512u

/* A time of 0 selects the default in brackets. */
typedef struct PubsubSettings {
    uint64_t seed;            /* random; another one for each client */
    unsigned server_count;    /* at least 1 */
    bool by_node;             /* hints need no address, as in the simulator */
    const char *label;        /* for the broker's metrics, or NULL; copied */
    uint64_t connect_timeout; /* until WELCOME (2 s) */
    uint64_t backoff_min;     /* the first pause between attempts (10 ms) */
    uint64_t backoff_max;     /* the pauses of a round of all servers (1 s) */
    uint64_t circuit_after;   /* an outage this long opens the circuit (5 s) */
} PubsubSettings;

typedef enum PubsubState {
    PUBSUB_WAITING,  /* for the next attempt */
    PUBSUB_OPENING,  /* the host opens a stream */
    PUBSUB_GREETING, /* HELLO has no answer yet */
    PUBSUB_JOINING,  /* SUBSCRIBE has no answer yet */
    PUBSUB_READY,
    PUBSUB_LEAVING, /* after BYE, until the broker closes the stream */
    PUBSUB_ENDED,   /* for good; see `status` */
} PubsubState;

typedef enum PubsubCircuit {
    PUBSUB_CIRCUIT_CLOSED,
    PUBSUB_CIRCUIT_OPEN,      /* publishing fails at once */
    PUBSUB_CIRCUIT_HALF_OPEN, /* the same, while an attempt is under way */
} PubsubCircuit;

typedef enum PubsubStep {
    PUBSUB_IDLE,
    PUBSUB_OPEN,
    PUBSUB_CLOSE, /* the host reports nothing more about this stream */
} PubsubStep;

/* If `hinted`, the host connects to `node` or one of `addresses`, else to
 * `server`. To decline a hint, it calls pubsub_closed(). */
typedef struct PubsubTarget {
    unsigned server; /* from 0 */
    bool hinted;
    uint64_t node;
    char addresses[PUBSUB_TEXT_SIZE]; /* with commas between them */
} PubsubTarget;

typedef struct PubsubMetrics {
    uint64_t attempts, connections, redirects, circuit_opens;
    uint64_t bytes_sent, bytes_received;
    /* Of a producer. `confirmed` includes `duplicates`. */
    uint64_t published, confirmed, duplicates, refused, abandoned, resent;
    uint64_t batches, unconfirmed, unconfirmed_bytes;
    /* Of a consumer. `settles_lost` counts calls that may have had no effect,
     * and `unsettled` the packets that have no answer yet. */
    uint64_t received, redelivered, missed, prefetched;
    uint64_t acknowledged, settles_lost, unsettled;
    uint64_t existing_groups; /* `count` of the first SUBSCRIBED */
    uint64_t default_groups;  /* queues that it joined without naming a group */
} PubsubMetrics;

typedef struct PubsubRole PubsubRole;

typedef struct Pubsub {
    /* The host may read these. */
    PubsubState state;
    PubsubCircuit circuit;
    PubsubTarget target;
    PubsubMetrics metrics;
    uint64_t producer;               /* its id, or 0 */
    BrokerStatus status;             /* the refusal that has ended the client */
    char obstacle[PUBSUB_TEXT_SIZE]; /* why the broker lets it wait, or empty */
    /* Why it has no connection, and the attempt that showed this. A broker's
     * explanation is kept while the other servers give none. */
    char reason[PUBSUB_TEXT_SIZE];
    uint64_t reason_attempt;

    const PubsubRole *role;
    PubsubSettings settings;
    char label[TOPIC_NAME_SIZE];
    Stream dice;
    Frame frame;
    GByteArray *control; /* small packets that leave next */
    bool has_stream;
    bool paused; /* the role wants no new connection yet */
    LeaderSearch search;
    bool extended;  /* `due` was moved because the host was late */
    bool explained; /* `reason` is a broker's explanation */
    unsigned reason_server;
    uint64_t instance;
    uint64_t timeout, silence; /* as in WELCOME */
    uint64_t term;             /* of the last leader that it has used */
    uint64_t due;              /* of the next attempt, or of the time-out */
    uint64_t opened_at, ping_due, ready_since, down_since;
} Pubsub;

PubsubStep pubsub_step(Pubsub *client, uint64_t now);
/* Returns false if nothing is to be sent now. The caller owns @bytes. */
bool pubsub_output(Pubsub *client, uint64_t now, Slice *bytes);
/* Returns the time of the next work, which may have passed, or PUBSUB_NEVER.
 * Output counts only if the stream @has_room. */
uint64_t pubsub_deadline(const Pubsub *client, bool has_room);

/* The broker then has at least twice the time that the stream took to open. */
void pubsub_opened(Pubsub *client, uint64_t now);
/* If @bytes have an owner, messages are views into them. */
void pubsub_feed(Pubsub *client, uint64_t now, Slice bytes);
/* The stream has ended or could not be opened, and the host has released it. */
void pubsub_closed(Pubsub *client, uint64_t now, const char *reason);

/* Sends waiting acknowledgements and BYE, and leads to PUBSUB_ENDED. */
void pubsub_leave(Pubsub *client, uint64_t now);
/* Frees the producer, consumer or deletion in any state, without callbacks. */
void pubsub_free(Pubsub *client);

#endif
