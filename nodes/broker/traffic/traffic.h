/* SPDX-License-Identifier: Apache-2.0 */
/* The part that simulated producers and consumers share: it runs a client of
 * nodes/broker/pubsub on streams and a timer, and lets the application crash or
 * leave.
 *
 * They state these facts. The payload of the first four is the topic. A `hash`
 * is hash_bytes() of the message with the seed 0.
 *
 *     MESSAGE_PUBLISHED  the library has accepted a message
 *     MESSAGE_OUTCOME    a PubsubOutcome
 *     MESSAGE_MISSED     the next message comes after `count` lost ones
 *     MESSAGE_TAKEN      the application begins with a PubsubMessage
 *     MESSAGE_SETTLE     it chooses a BrokerAction for `id`, and if that
 *                        is `cumulative`, for all before it
 *     MESSAGE_SETTLED    a PubsubSettled
 *     MESSAGE_EXPECTED   it must take `count` of the topic in the payload
 *     MESSAGE_BLOCKED    `waiting` more messages wait for the library to accept
 *                        them, and `skipped` more will never be published
 *     MESSAGE_BUFFERED   without acknowledgements, the library now has `count`
 *                        messages of the patterns in the payload
 *     TRAFFIC            a TrafficEvent
 *
 * A script may have several connections, each with a Traffic and a number. The
 * checks treat them as separate clients. */
#ifndef SEEDBED_TRAFFIC_H
#define SEEDBED_TRAFFIC_H

#include "nodes/config.h"
#include "nodes/effects.h"
#include "nodes/probes.h"
#include "nodes/broker/pubsub/pubsub.h"
#include "nodes/quantity.h"

#define TRAFFIC_KEYS     6u
#define TRAFFIC_TEXT_MAX 1023u
#define TRAFFIC_TIME_MAX (SIM_S * 86400 * 30)
#define TRAFFIC_ALWAYS   1000000000u /* a share of 100 % */

/* A script's connections: that of its producer, then those of consumers. */
#define TRAFFIC_PRODUCER        1u
#define TRAFFIC_CONNECTIONS_MAX 255u
/* A stream whose number has the bit TRAFFIC_NUMBERED belongs to such a
 * connection. Its number follows the lowest TRAFFIC_STREAM_BITS bits. */
#define TRAFFIC_NUMBERED    (1u << 22)
#define TRAFFIC_STREAM_BITS 14u

typedef enum TrafficEvent {
    TRAFFIC_BEGAN, /* a new process, whose ids and sequence numbers are new */
    TRAFFIC_READY,
    TRAFFIC_LOST, /* it is no longer ready; the payload has the reason */
    TRAFFIC_CRASHED,
    TRAFFIC_VANISHED,
    TRAFFIC_LEFT,
    TRAFFIC_REFUSED, /* by the broker, for good; the payload has the reason */
    TRAFFIC_STALLED,
    /* The next fact is about the connection whose number is the
     * second value. */
    TRAFFIC_CONNECTION,
} TrafficEvent;

/* Returns the number of the connection that uses @link, or 0 if it has none. */
static inline unsigned
traffic_connection_of(LinkId link)
{
    return (link & TRAFFIC_NUMBERED) != 0
               ? link >> TRAFFIC_STREAM_BITS & TRAFFIC_CONNECTIONS_MAX
               : 0;
}

/* Returns the number that @probe states with TRAFFIC_CONNECTION, or 0. */
static inline unsigned
traffic_connection_in(const Effect *probe)
{
    return probe->probe.id == PROBE_TRAFFIC &&
                   probe->probe.values[0] == TRAFFIC_CONNECTION
               ? probe->probe.values[1] & TRAFFIC_CONNECTIONS_MAX
               : 0;
}

typedef struct Traffic Traffic;

typedef struct TrafficRole {
    /* Returns the client of a new process. */
    Pubsub *(*begin)(Traffic *traffic, const PubsubSettings *settings);
    /* Does the application's work. Returns when there is more, or SIM_NEVER. */
    SimTime (*work)(Traffic *traffic);
    bool ignores_refusals; /* a refusal ends only the current process */
} TrafficRole;

/* A producer or consumer is a struct that begins with this one. */
struct Traffic {
    const TrafficRole *role;
    NodeId self;
    unsigned node_count;
    unsigned connection; /* its number, also that of its timer; usually 0 */
    /* Settings. After INPUT_START, points in time are on the client's clock. */
    uint64_t timeout, start, stop, interval, think, outstanding;
    uint64_t crash_every, vanish_every, leave_every, calm, backoff;
    QuantityRange downtime;

    Effects *fx; /* of this step, like the next three */
    SimTime now, wall;
    Stream dice;
    GPtrArray *kept; /* Bytes that its effects refer to */

    Pubsub *client; /* NULL between two processes */
    LinkId link;    /* or 0 */
    uint32_t streams;
    bool ready;
    char refusal[PUBSUB_TEXT_SIZE]; /* after TRAFFIC_REFUSED: the reason */
    bool finished; /* set by the role: it leaves, and does not come back */
    SimTime begin_at, crash_at, vanish_at, leave_at, timer_at;
};

/* Sets the defaults of the shared settings, and fills in TRAFFIC_KEYS keys. */
void traffic_keys(Traffic *traffic, ConfigKey *keys);
/* Reads the shared settings and @keys. Returns false if one is wrong. Call
 * traffic_clear() in both cases. */
bool traffic_init(Traffic *traffic, const NodeSetup *setup,
                  const ConfigKey *keys, unsigned key_count, char *error,
                  size_t error_size);
void traffic_clear(Traffic *traffic);
void traffic_step(void *node, const Input *input, Effects *fx);

/* Returns the words of @text, which has spaces or commas between them. The
 * caller owns them. */
char **traffic_words(const char *text);
/* Returns false, with a line about @key, unless all @names are valid. */
bool traffic_check_names(const char *key, char **names, TopicNameKind kind,
                         char *error, size_t error_size);

uint64_t traffic_draw(Traffic *traffic, QuantityRange range);
bool traffic_chance(Traffic *traffic, uint64_t share);
/* Returns the time of a mishap that comes @every so often, or SIM_NEVER. */
SimTime traffic_next_mishap(Traffic *traffic, SimTime every);
/* Ends the process, and frees its client. */
void traffic_end(Traffic *traffic, TrafficEvent event);

/* States the fact @name with a copy of @text and the given values. */
#define TRAFFIC_STATE(traffic, name, text, ...)                                \
    traffic_state((traffic), PROBE_##name, (text),                             \
                  (const uint64_t[]){__VA_ARGS__},                             \
                  sizeof((const uint64_t[]){__VA_ARGS__}) / sizeof(uint64_t))
void traffic_state(Traffic *traffic, uint32_t probe, const char *text,
                   const uint64_t *values, unsigned count);

#endif
