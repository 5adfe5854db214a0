/* SPDX-License-Identifier: Apache-2.0 */
/* Processes one message at a time, and acknowledges it or fails. */
#include "nodes/broker/traffic/traffic_consumer.h"

#include "nodes/hash.h"
#include "nodes/broker/pubsub/pubsub_consumer.h"

enum { ACKS_SINGLE, ACKS_CUMULATIVE, ACKS_SHUFFLED, ACKS_NONE };
enum { POISON_NACK, POISON_REJECT, POISON_CRASH, POISON_IGNORE };

typedef struct Consumer {
    Traffic traffic;
    char topics[TRAFFIC_TEXT_MAX + 1], group[TOPIC_GROUP_MAX + 1];
    char expect[TRAFFIC_TEXT_MAX + 1];
    ConfigChoice from, acks, on_poison;
    uint64_t offset, ago, messages, prefetch, ack_batch, nack, poison,
        stall_every, processing_exponential, touch;
    QuantityRange processing, nack_delay, stall;

    uint64_t taken;
    uint64_t buffered; /* as last stated */
    uint64_t current;  /* the id of the message that it processes, or 0 */
    bool poisoned;     /* this message fails each time */
    SimTime busy_until, stall_at;
    GArray *processed; /* ids that it has not acknowledged yet */
} Consumer;

static void
on_settled(void *context, const PubsubSettled *settled)
{
    TRAFFIC_STATE(context, MESSAGE_SETTLED, "", settled->id, settled->count,
                  settled->durable, settled->held, settled->action);
}

static Pubsub *
begin(Traffic *traffic, const PubsubSettings *settings)
{
    Consumer *consumer = (Consumer *)traffic;

    consumer->current = consumer->busy_until = consumer->buffered = 0;
    consumer->stall_at = traffic_next_mishap(traffic, consumer->stall_every);
    g_array_set_size(consumer->processed, 0);
    return pubsub_consumer_new(
        settings,
        &(PubsubConsumerSettings){
            .patterns = consumer->topics,
            .group = consumer->group,
            .start = (BrokerStart)consumer->from.chosen,
            .offset = consumer->offset,
            .time = traffic->wall - MIN(consumer->ago, traffic->wall),
            .max_unacked =
                consumer->acks.chosen == ACKS_NONE ? 0 : consumer->prefetch,
            .settled = on_settled,
            .context = consumer});
}

static void
settle(Consumer *consumer, uint64_t id, BrokerAction action)
{
    Traffic *traffic = &consumer->traffic;
    SimTime delay =
        action == BROKER_NACK ? traffic_draw(traffic, consumer->nack_delay) : 0;

    TRAFFIC_STATE(traffic, MESSAGE_SETTLE, "", id, false, delay, action);
    pubsub_consumer_settle(traffic->client, traffic->now, id, action, delay);
}

static void
acknowledge_processed(Consumer *consumer)
{
    Traffic *traffic = &consumer->traffic;
    GArray *ids = consumer->processed;

    if (consumer->acks.chosen == ACKS_CUMULATIVE && ids->len > 0) {
        uint64_t id = g_array_index(ids, uint64_t, ids->len - 1);

        TRAFFIC_STATE(traffic, MESSAGE_SETTLE, "", id, true, 0, BROKER_ACK);
        pubsub_consumer_ack_through(traffic->client, traffic->now, id);
        g_array_set_size(ids, 0);
    }
    while (ids->len > 0) {
        guint place = (guint)stream_below(&traffic->dice, ids->len);

        settle(consumer, g_array_index(ids, uint64_t, place), BROKER_ACK);
        g_array_remove_index_fast(ids, place);
    }
}

static void
conclude(Consumer *consumer)
{
    uint64_t id = consumer->current, reaction = consumer->on_poison.chosen;

    consumer->current = 0;
    if (id == 0 || consumer->acks.chosen == ACKS_NONE ||
        (consumer->poisoned && reaction == POISON_IGNORE)) {
        return;
    }
    if (consumer->poisoned) {
        settle(consumer, id,
               reaction == POISON_REJECT ? BROKER_REJECT : BROKER_NACK);
    } else if (traffic_chance(&consumer->traffic, consumer->nack)) {
        settle(consumer, id, BROKER_NACK);
    } else {
        g_array_append_val(consumer->processed, id);
    }
    if (consumer->acks.chosen == ACKS_SINGLE ||
        consumer->processed->len >= consumer->ack_batch) {
        acknowledge_processed(consumer);
    }
}

/* Returns false if no message waits. */
static bool
take(Consumer *consumer)
{
    Traffic *traffic = &consumer->traffic;
    PubsubMessage message;

    if (!pubsub_consumer_take(traffic->client, traffic->now, &message)) {
        return false;
    }
    if (message.missed > 0) {
        TRAFFIC_STATE(traffic, MESSAGE_MISSED, message.topic, message.missed);
    }
    TRAFFIC_STATE(traffic, MESSAGE_TAKEN, message.topic, message.id,
                  message.producer, message.sequence, message.offset,
                  message.deliveries,
                  hash_bytes(message.data.data, message.data.size, 0));
    if (traffic_chance(traffic, consumer->touch)) {
        settle(consumer, message.id, BROKER_TOUCH);
    }
    consumer->taken++;
    consumer->current = message.id;
    consumer->poisoned =
        hash_pair(message.producer, message.sequence) % TRAFFIC_ALWAYS <
        consumer->poison;
    consumer->busy_until =
        traffic->now + traffic_draw(traffic, consumer->processing);
    if (consumer->processing_exponential > 0) {
        consumer->busy_until += stream_exponential(
            &traffic->dice, consumer->processing_exponential);
    }
    if (traffic->now >= consumer->stall_at && traffic->now < traffic->calm) {
        TRAFFIC_STATE(traffic, TRAFFIC, "", TRAFFIC_STALLED);
        consumer->busy_until += traffic_draw(traffic, consumer->stall);
        consumer->stall_at =
            traffic_next_mishap(traffic, consumer->stall_every);
        if (consumer->stall_at != SIM_NEVER) {
            consumer->stall_at += consumer->busy_until - traffic->now;
        }
    }
    return true;
}

/* Without acknowledgements, the broker's backlog lacks these messages. */
static void
state_buffered(Consumer *consumer)
{
    uint64_t count = consumer->traffic.client->metrics.prefetched;

    if (consumer->acks.chosen == ACKS_NONE && count != consumer->buffered) {
        consumer->buffered = count;
        TRAFFIC_STATE(&consumer->traffic, MESSAGE_BUFFERED, consumer->topics,
                      count);
    }
}

static SimTime
work(Traffic *traffic)
{
    Consumer *consumer = (Consumer *)traffic;

    while (traffic->now >= consumer->busy_until) {
        if (consumer->current != 0 && consumer->poisoned &&
            consumer->on_poison.chosen == POISON_CRASH) {
            traffic_end(traffic, TRAFFIC_CRASHED);
            return SIM_NEVER;
        }
        conclude(consumer);
        traffic->finished =
            traffic->now >= traffic->stop ||
            consumer->taken >= (consumer->messages ?: UINT64_MAX);
        if (traffic->finished || !take(consumer)) {
            acknowledge_processed(consumer);
            state_buffered(consumer);
            return traffic->finished ? SIM_NEVER : traffic->stop;
        }
    }
    state_buffered(consumer);
    return consumer->busy_until;
}

/* Cuts "=COUNT" off @word. Returns false if it is not there. */
static bool
cut_count(char *word, guint64 *count)
{
    char *sign = strchr(word, '=');

    if (sign == NULL ||
        !g_ascii_string_to_unsigned(sign + 1, 10, 0, INT32_MAX, count, NULL)) {
        return false;
    }
    *sign = '\0';
    return true;
}

static void
step(void *node, const Input *input, Effects *fx)
{
    Consumer *consumer = node;

    traffic_step(node, input, fx);
    if (input->kind == INPUT_START) {
        g_auto(GStrv) words = traffic_words(consumer->expect);
        guint64 count;

        for (char **at = words; *at != NULL && cut_count(*at, &count); at++) {
            TRAFFIC_STATE(node, MESSAGE_EXPECTED, *at, count);
        }
    }
}

/* ---- settings ---- */

static void
list_keys(Consumer *to, ConfigKey *keys)
{
    static const char *const starts[] = {"usual",  "new",  "oldest",
                                         "offset", "time", NULL};
    static const char *const acks[] = {"single", "cumulative", "shuffled",
                                       "none", NULL};
    static const char *const reactions[] = {"nack", "reject", "crash", "ignore",
                                            NULL};
    const ConfigKey table[TRAFFIC_CONSUMER_KEYS] = {
        {"topics", CONFIG_TEXT, to->topics, 0, TRAFFIC_TEXT_MAX,
         "topics or patterns, with spaces between them"},
        {"group", CONFIG_TEXT, to->group, 0, TOPIC_GROUP_MAX,
         "the consumer's group, if any"},
        {"from", CONFIG_CHOICE, &to->from, 0, 0, "where a new group begins"},
        {"offset", CONFIG_COUNT, &to->offset, 0, INT64_MAX,
         "the first offset, for `from: offset`"},
        {"ago", CONFIG_DURATION, &to->ago, 0, TRAFFIC_TIME_MAX,
         "the age of the first message, for `from: time`"},
        {"messages", CONFIG_COUNT, &to->messages, 0, INT64_MAX,
         "each client leaves after this many; 0: no limit"},
        {"processing", CONFIG_RANGE, &to->processing, 0, TRAFFIC_TIME_MAX,
         "time for one message"},
        {"processing_exponential", CONFIG_DURATION, &to->processing_exponential,
         0, TRAFFIC_TIME_MAX,
         "mean of an exponentially distributed time that is added to "
         "`processing`"},
        {"prefetch", CONFIG_COUNT, &to->prefetch, 1, 1000000,
         "the most unacknowledged messages that the consumer holds"},
        {"acks", CONFIG_CHOICE, &to->acks, 0, 0,
         "how the consumer acknowledges; `shuffled` means one by one in a "
         "random order"},
        {"ack_batch", CONFIG_COUNT, &to->ack_batch, 1, 1000000,
         "cumulative and shuffled acknowledgements wait for this many "
         "messages, or until the consumer is idle"},
        {"nack", CONFIG_FRACTION, &to->nack, 0, TRAFFIC_ALWAYS,
         "share of deliveries that get a negative acknowledgement"},
        {"nack_delay", CONFIG_RANGE, &to->nack_delay, 0, TRAFFIC_TIME_MAX,
         "the redelivery delay that a negative acknowledgement requests"},
        {"touch", CONFIG_FRACTION, &to->touch, 0, TRAFFIC_ALWAYS,
         "share of deliveries whose ack_timeout the consumer restarts before "
         "processing them"},
        {"poison", CONFIG_FRACTION, &to->poison, 0, TRAFFIC_ALWAYS,
         "share of messages that fail each time, at each consumer"},
        {"on_poison", CONFIG_CHOICE, &to->on_poison, 0, 0,
         "the reaction to a `poison` message; `reject` makes it a dead letter"},
        {"stall_every", CONFIG_DURATION, &to->stall_every, 0, TRAFFIC_TIME_MAX,
         "mean time between messages whose processing takes `stall` longer; "
         "0: never"},
        {"stall", CONFIG_RANGE, &to->stall, 0, TRAFFIC_TIME_MAX,
         "extra processing time for stall_every; the connection stays alive"},
        {"expect", CONFIG_TEXT, to->expect, 0, TRAFFIC_TEXT_MAX,
         "message counts by topic, such as \"orders=10 prices=5\". The run "
         "fails unless each client takes exactly these numbers of distinct "
         "messages, and none from other topics"},
    };

    *to = (Consumer){.topics = ">",
                     .from = {starts, BROKER_START_USUAL},
                     .acks = {acks, ACKS_SINGLE},
                     .on_poison = {reactions, POISON_NACK},
                     .prefetch = 256,
                     .ack_batch = 8,
                     .stall = {100 * SIM_MS, SIM_S}};
    memcpy(keys, table, sizeof table);
}

void
traffic_consumer_keys(ConfigKey *keys)
{
    static Consumer defaults;

    list_keys(&defaults, keys);
}

static bool
check_expect(const Consumer *consumer, char *error, size_t error_size)
{
    g_auto(GStrv) words = traffic_words(consumer->expect);
    guint64 count;

    for (unsigned i = g_strv_length(words); i-- > 0;) {
        if (!cut_count(words[i], &count) ||
            g_strv_contains((const char *const *)words + i + 1, words[i])) {
            g_snprintf(error, error_size,
                       "expect: found \"%.64s\", expected TOPIC=COUNT, once "
                       "for each topic",
                       words[i]);
            return false;
        }
    }
    return traffic_check_names("expect", words, TOPIC_NAME_TOPIC, error,
                               error_size);
}

static bool
check_settings(Consumer *consumer, char *error, size_t error_size)
{
    g_auto(GStrv) patterns = traffic_words(consumer->topics);
    g_autofree char *joined = g_strjoinv(" ", patterns);
    char *group[] = {consumer->group[0] != '\0' ? consumer->group : NULL, NULL};
    const char *wrong = NULL;

    g_strlcpy(consumer->topics, joined, sizeof consumer->topics);
    if (patterns[0] == NULL || g_strv_length(patterns) > BROKER_PATTERNS_MAX) {
        wrong = "topics: expected 1 to 64 topics or patterns";
    } else if (consumer->traffic.interval > 0) {
        wrong = "a consumer has no rate; set processing instead";
    } else if (consumer->offset > 0 &&
               consumer->from.chosen != BROKER_START_OFFSET) {
        wrong = "offset: needs `from: offset`";
    } else if (consumer->ago > 0 &&
               consumer->from.chosen != BROKER_START_TIME) {
        wrong = "ago: needs `from: time`";
    } else if (consumer->nack > 0 && consumer->acks.chosen == ACKS_NONE) {
        wrong = "nack: cannot be combined with `acks: none`";
    } else if (consumer->touch > 0 && consumer->acks.chosen == ACKS_NONE) {
        wrong = "touch: cannot be combined with `acks: none`";
    }
    g_strlcpy(error, wrong ?: "", error_size);
    return wrong == NULL && check_expect(consumer, error, error_size) &&
           traffic_check_names("topics", patterns, TOPIC_NAME_PATTERN, error,
                               error_size) &&
           traffic_check_names("group", group, TOPIC_NAME_GROUP, error,
                               error_size);
}

static void
destroy(void *node)
{
    Consumer *consumer = node;

    traffic_clear(&consumer->traffic);
    g_array_unref(consumer->processed);
    g_free(consumer);
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    static const TrafficRole role = {.begin = begin, .work = work};
    Consumer *consumer = g_new(Consumer, 1);
    ConfigKey keys[TRAFFIC_CONSUMER_KEYS];

    list_keys(consumer, keys);
    consumer->traffic.role = &role;
    consumer->processed = g_array_new(false, false, sizeof(uint64_t));
    if (!traffic_init(&consumer->traffic, setup, keys, G_N_ELEMENTS(keys),
                      error, error_size) ||
        !check_settings(consumer, error, error_size)) {
        destroy(consumer);
        return NULL;
    }
    return consumer;
}

const NodeProgram traffic_consumer_program = {
    .abi = NODE_ABI,
    .name = "consumer",
    .summary = "takes messages from the broker, and acknowledges them",
    .make = make,
    .step = step,
    .free = destroy,
};
