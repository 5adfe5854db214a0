/* SPDX-License-Identifier: Apache-2.0 */
/* Publishes batches of random bytes or of TLV messages. */
#include "nodes/broker/traffic/traffic_producer.h"

#include "nodes/hash.h"
#include "nodes/broker/pubsub/pubsub_producer.h"
#include "nodes/tlv/tlv.h"

/* Fits into the send buffer of a simulated stream. */
#define UNCONFIRMED_BYTES (2u << 20)

enum { ARRIVALS_EVEN, ARRIVALS_POISSON };

typedef struct Producer {
    Traffic traffic;
    char topics_text[TRAFFIC_TEXT_MAX + 1], types_text[TRAFFIC_TEXT_MAX + 1];
    uint64_t messages, size, size_max, batch, priorities, max_unconfirmed;
    uint64_t delayed, scheduled;
    QuantityRange delay;
    ConfigChoice level, arrivals;
    char **topics;
    unsigned topic_count;
    GByteArray *types, *message;

    uint64_t published, batches;
    uint64_t outcomes; /* that have not yet caused a new batch */
    GArray *due;       /* SimTime: when the next batches begin, in order */
    /* The batch that it is publishing. */
    uint64_t left;
    bool blocked; /* the library did not accept all of it at once */
    PubsubEnvelope envelope;
    uint8_t type;
} Producer;

static void
on_outcome(void *context, const PubsubOutcome *outcome)
{
    Producer *producer = context;
    Traffic *traffic = context;
    SimTime due = traffic->now + traffic->think;

    TRAFFIC_STATE(traffic, MESSAGE_OUTCOME, outcome->topic,
                  traffic->client->producer, outcome->sequence, outcome->count,
                  outcome->offset, outcome->level, outcome->status);
    producer->outcomes += outcome->count;
    while (traffic->interval == 0 && producer->outcomes >= producer->batch) {
        producer->outcomes -= producer->batch;
        g_array_append_val(producer->due, due);
    }
}

/* Returns the time between two batches of a producer that has a rate. */
static SimTime
draw_gap(Producer *producer)
{
    Traffic *traffic = &producer->traffic;
    SimTime mean = MIN(traffic->interval, TRAFFIC_TIME_MAX / producer->batch) *
                   producer->batch;

    return producer->arrivals.chosen == ARRIVALS_POISSON
               ? stream_exponential(&traffic->dice, mean)
               : mean;
}

static Pubsub *
begin(Traffic *traffic, const PubsubSettings *settings)
{
    Producer *producer = (Producer *)traffic;
    SimTime gap = draw_gap(producer);
    SimTime due = traffic->now + (producer->arrivals.chosen == ARRIVALS_EVEN
                                      ? stream_below(&traffic->dice, gap)
                                      : gap);

    producer->left = producer->outcomes = 0;
    g_array_set_size(producer->due, 0);
    while (producer->due->len < traffic->outstanding) {
        g_array_append_val(producer->due, due);
    }
    return pubsub_producer_new(
        settings,
        &(PubsubProducerSettings){.max_messages = producer->max_unconfirmed,
                                  .max_bytes = UNCONFIRMED_BYTES,
                                  .outcome = on_outcome,
                                  .context = producer});
}

static uint64_t
remaining(const Producer *producer)
{
    return (producer->messages ?: UINT64_MAX) - producer->published;
}

static void
begin_batch(Producer *producer)
{
    Traffic *traffic = &producer->traffic;
    PubsubEnvelope *envelope = &producer->envelope;
    uint64_t number = producer->batches++;

    if (traffic->interval > 0) {
        g_array_index(producer->due, SimTime, 0) += draw_gap(producer);
    } else {
        g_array_remove_index(producer->due, 0);
    }
    producer->left = MIN(producer->batch, remaining(producer));
    producer->blocked = false;
    *envelope = (PubsubEnvelope){
        .level = producer->level.chosen,
        .priority = stream_below(&traffic->dice, producer->priorities)};
    if (producer->topic_count > 0) {
        envelope->topic = producer->topics[number % producer->topic_count];
    }
    if (producer->types->len > 0) {
        producer->type = producer->types->data[number % producer->types->len];
    }
    if (traffic_chance(traffic, producer->delayed)) {
        envelope->delay = traffic_draw(traffic, producer->delay);
    }
    if (traffic_chance(traffic, producer->scheduled)) {
        envelope->time = traffic->wall + traffic_draw(traffic, producer->delay);
    }
}

static void
fill(Stream *dice, uint8_t *out, size_t size)
{
    uint64_t key = stream_u64(dice);

    for (size_t at = 0; at < size; at += sizeof key) {
        uint64_t word = GUINT64_TO_LE(hash_pair(key, at));

        memcpy(out + at, &word, MIN(sizeof word, size - at));
    }
}

/* The result is valid until the next call. */
static Slice
compose(Producer *producer)
{
    Traffic *traffic = &producer->traffic;
    GByteArray *out = producer->message;
    const TlvTypeInfo *info = tlv_type_info(producer->type);
    size_t size = traffic_draw(
        traffic, (QuantityRange){producer->size, producer->size_max});
    TlvBuilder builder;

    size = info != NULL && info->least == info->most ? info->least : size;
    g_byte_array_set_size(out, (guint)size + 2 * TLV_HEADER_SIZE);
    if (producer->type == 0) {
        fill(&traffic->dice, out->data, size);
        return slice_of(out->data, size);
    }
    builder = tlv_begin(out->data, out->len);
    fill(&traffic->dice, tlv_reserve(&builder, producer->type, size), size);
    tlv_finish(&builder, &(TlvHeader){.source = TLV_SOURCE_BINANCE,
                                      .sequence = producer->published + 1,
                                      .timestamp_ns = traffic->wall});
    g_assert(builder.error == TLV_OK);
    return slice_of(out->data, builder.size);
}

/* Returns false if the library takes no message now. */
static bool
publish(Producer *producer)
{
    Traffic *traffic = &producer->traffic;
    const PubsubEnvelope *envelope = &producer->envelope;
    Slice message = compose(producer);
    uint64_t wait = MAX(envelope->time, traffic->wall) - traffic->wall;
    PubsubVerdict verdict = pubsub_producer_publish(
        traffic->client, traffic->now, envelope, message);

    if (verdict == PUBSUB_NO_ROOM || verdict == PUBSUB_OUTAGE) {
        return false;
    }
    g_assert(verdict == PUBSUB_ACCEPTED);
    TRAFFIC_STATE(traffic, MESSAGE_PUBLISHED,
                  envelope->topic ?: tlv_topic(message.data, message.size),
                  traffic->client->producer,
                  pubsub_producer_sequence(traffic->client), message.size,
                  hash_bytes(message.data, message.size, 0), envelope->priority,
                  MAX(wait, envelope->delay));
    producer->published++;
    producer->left--;
    return true;
}

/* The rest of the batch waits, and batches that become due meanwhile are
 * skipped. Returns when the next one is due. */
static SimTime
block(Producer *producer)
{
    Traffic *traffic = &producer->traffic;
    uint64_t waiting = producer->blocked ? 0 : producer->left, skipped = 0;
    SimTime next = SIM_NEVER;

    if (traffic->interval > 0 && remaining(producer) > producer->left) {
        SimTime *due = &g_array_index(producer->due, SimTime, 0);

        for (; *due <= traffic->now; *due += draw_gap(producer)) {
            skipped += producer->batch;
        }
        next = *due;
    }
    if (waiting + skipped > 0) {
        TRAFFIC_STATE(traffic, MESSAGE_BLOCKED, "", waiting, skipped);
    }
    producer->blocked = true;
    return next;
}

static SimTime
work(Traffic *traffic)
{
    Producer *producer = (Producer *)traffic;

    while (traffic->now < traffic->stop && remaining(producer) > 0) {
        SimTime due = producer->due->len > 0
                          ? g_array_index(producer->due, SimTime, 0)
                          : SIM_NEVER;

        if (producer->left == 0 && due > traffic->now) {
            return due;
        }
        if (producer->left == 0) {
            begin_batch(producer);
        }
        if (!publish(producer)) {
            return block(producer);
        }
    }
    traffic->finished = traffic->client->metrics.unconfirmed == 0;
    return SIM_NEVER;
}

/* ---- settings ---- */

static void
list_keys(Producer *to, ConfigKey *keys)
{
    static const char *const arrivals[] = {"even", "poisson", NULL};
    const ConfigKey table[TRAFFIC_PRODUCER_KEYS] = {
        {"topics", CONFIG_TEXT, to->topics_text, 0, TRAFFIC_TEXT_MAX,
         "topics, with spaces between them; batches go to them in turn"},
        {"types", CONFIG_TEXT, to->types_text, 0, TRAFFIC_TEXT_MAX,
         "TLV types, such as \"1 2 20..39\"; batches use them in turn. "
         "Without `topics`, the type selects the topic. Without `types`, "
         "messages are random bytes"},
        {"messages", CONFIG_COUNT, &to->messages, 0, INT64_MAX,
         "each client publishes this many; 0: no limit"},
        {"size", CONFIG_SIZE, &to->size, 0, (uint64_t)TOPIC_MESSAGE_MAX,
         "size of a message, or of its TLV value unless the type has a fixed "
         "size"},
        {"size_max", CONFIG_SIZE, &to->size_max, 0, (uint64_t)TOPIC_MESSAGE_MAX,
         "if this is not 0, sizes are drawn between `size` and size_max"},
        {"batch", CONFIG_COUNT, &to->batch, 1, 100000,
         "messages that are published together, with the same priority and "
         "delay"},
        {"arrivals", CONFIG_CHOICE, &to->arrivals, 0, 0,
         "with a rate: the gaps between batches are equal (`even`) or "
         "exponential (`poisson`)"},
        {"level", CONFIG_CHOICE, &to->level, 0, 0,
         "the level of confirmations"},
        {"priorities", CONFIG_COUNT, &to->priorities, 1, TOPIC_PRIORITY_MAX + 1,
         "number of priorities, counted from 0; each batch draws one"},
        {"delayed", CONFIG_FRACTION, &to->delayed, 0, TRAFFIC_ALWAYS,
         "share of batches that have a delay"},
        {"scheduled", CONFIG_FRACTION, &to->scheduled, 0, TRAFFIC_ALWAYS,
         "share of batches with a delivery time: the producer's wall clock "
         "plus `delay`"},
        {"delay", CONFIG_RANGE, &to->delay, 0, TRAFFIC_TIME_MAX,
         "the delay of `delayed` and `scheduled` batches"},
        {"max_unconfirmed", CONFIG_COUNT, &to->max_unconfirmed, 1, 1000000,
         "the producer waits while this many messages, or 2 MiB, have no "
         "outcome"},
    };

    *to = (Producer){.size = 64,
                     .batch = 1,
                     .arrivals = {arrivals, ARRIVALS_EVEN},
                     .level = {broker_packet_levels, BROKER_STRONGEST},
                     .priorities = 1,
                     .delay = {10 * SIM_MS, 500 * SIM_MS},
                     .max_unconfirmed = 65536};
    memcpy(keys, table, sizeof table);
}

void
traffic_producer_keys(ConfigKey *keys)
{
    static Producer defaults;

    list_keys(&defaults, keys);
}

static bool
read_types(Producer *producer, char *error, size_t error_size)
{
    g_auto(GStrv) words = traffic_words(producer->types_text);

    for (char **word = words; *word != NULL; word++) {
        g_auto(GStrv) ends = g_strsplit(*word, "..", 2);
        guint64 first, last;

        if (!g_ascii_string_to_unsigned(ends[0], 10, 1, 119, &first, NULL) ||
            !g_ascii_string_to_unsigned(ends[1] ?: ends[0], 10, first, 119,
                                        &last, NULL)) {
            g_snprintf(error, error_size,
                       "types: found \"%.64s\", expected 1 to 119, or a range "
                       "such as 20..39",
                       *word);
            return false;
        }
        for (; first <= last; first++) {
            g_byte_array_append(producer->types, &(uint8_t){(uint8_t)first}, 1);
        }
    }
    return true;
}

static bool
check_settings(Producer *producer, char *error, size_t error_size)
{
    const char *wrong = NULL;

    producer->topics = traffic_words(producer->topics_text);
    producer->topic_count = g_strv_length(producer->topics);
    producer->size_max = producer->size_max ?: producer->size;
    if (!read_types(producer, error, error_size) ||
        !traffic_check_names("topics", producer->topics, TOPIC_NAME_TOPIC,
                             error, error_size)) {
        return false;
    }
    if (producer->topic_count + producer->types->len == 0) {
        wrong = "a producer needs topics or types";
    } else if (producer->arrivals.chosen == ARRIVALS_POISSON &&
               producer->traffic.interval == 0) {
        wrong = "arrivals: poisson needs a rate";
    } else if (producer->size_max < producer->size) {
        wrong = "size_max: expected at least the value of size";
    } else if (producer->types->len > 0 && producer->size_max > TLV_VALUE_MAX) {
        wrong = "types: expected a size of at most 65535 B for TLV values";
    }
    g_strlcpy(error, wrong ?: "", error_size);
    return wrong == NULL;
}

static void
destroy(void *node)
{
    Producer *producer = node;

    traffic_clear(&producer->traffic);
    g_strfreev(producer->topics);
    g_byte_array_unref(producer->types);
    g_byte_array_unref(producer->message);
    g_array_unref(producer->due);
    g_free(producer);
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    static const TrafficRole role = {.begin = begin, .work = work};
    Producer *producer = g_new(Producer, 1);
    ConfigKey keys[TRAFFIC_PRODUCER_KEYS];

    list_keys(producer, keys);
    producer->traffic.role = &role;
    producer->types = g_byte_array_new();
    producer->message = g_byte_array_new();
    producer->due = g_array_new(false, false, sizeof(SimTime));
    if (!traffic_init(&producer->traffic, setup, keys, G_N_ELEMENTS(keys),
                      error, error_size) ||
        !check_settings(producer, error, error_size)) {
        destroy(producer);
        return NULL;
    }
    return producer;
}

const NodeProgram traffic_producer_program = {
    .abi = NODE_ABI,
    .name = "producer",
    .summary = "publishes messages to the broker",
    .make = make,
    .step = traffic_step,
    .free = destroy,
};
