/* SPDX-License-Identifier: Apache-2.0 */
/* The tests of routing, of the message format and of limits. */
#include <sys/resource.h>

#include "tests/mycelium/trial.h"
#include "tests/nodes/tlv/tlv_samples.h"

enum { MARKET_DATA, SIGNALS, EXECUTION, SYSTEM, VENDOR, TOPICS };

static const char *const topics[] = {"market_data", "signals", "execution",
                                     "system", "vendor"};

/* This table is independent of the product's. */
static unsigned
topic_of(uint8_t type)
{
    static const unsigned by_twenty[] = {MARKET_DATA, SIGNALS, EXECUTION,
                                         SIGNALS,     SYSTEM,  SYSTEM};

    return type < 120 ? by_twenty[type / 20] : VENDOR;
}

static TlvHeader
next_header(void)
{
    static uint64_t sequence;

    return (TlvHeader){.source = TLV_SOURCE_KRAKEN,
                       .sequence = ++sequence,
                       .timestamp_ns = demand_wall_ns()};
}

/* Publishes to @named, which may be NULL. Returns the milliseconds until the
 * right consumer had the message. */
static double
route(SeedbedClient *producer, SeedbedClient **consumers, uint8_t type,
      const char *named)
{
    uint8_t bytes[TLV_SAMPLES_SIZE_MAX];
    size_t size = tlv_samples_build(type, next_header(), bytes);
    unsigned topic = topic_of(type);
    uint64_t start = demand_now_ns();

    if (topic == VENDOR) {
        DEMAND_EQUAL(demand_answer(producer, NULL, bytes, size),
                     SEEDBED_INVALID);
        named = topics[VENDOR];
    }
    DEMAND(demand_answer(producer, named, bytes, size) == SEEDBED_OK,
           "type %u: %s", type, seedbed_client_error());
    demand_message(consumers[topic], topics[topic], bytes, size);
    return demand_ms_since(start);
}

/* Each order must reach one of two consumers. Neither takes more than one. */
static void
share_queue(SeedbedClient *producer)
{
    SeedbedConsumerOptions own = {.size = sizeof own, .max_unacked = 1};
    SeedbedClient *workers[2];
    const SeedbedMessage *got[2];

    for (unsigned i = 0; i < 2; i++) {
        workers[i] = demand_consumer("worker", "execution", &own);
    }
    for (unsigned i = 0; i < 2; i++) {
        uint8_t bytes[TLV_SAMPLES_SIZE_MAX];
        size_t size =
            tlv_samples_build(TLV_TYPE_ORDER_REQUEST, next_header(), bytes);

        DEMAND_OK(demand_answer(producer, NULL, bytes, size));
    }
    for (unsigned i = 0; i < 2; i++) {
        DEMAND_OK(seedbed_consumer_receive(workers[i], &got[i], PATIENCE_MS));
    }
    DEMAND(got[0]->offset != got[1]->offset, "two workers got the same order");
    for (unsigned i = 0; i < 2; i++) {
        DEMAND_OK(seedbed_consumer_ack(workers[i], got[i]->id));
        demand_silence(workers[i]);
        demand_close(workers[i]);
    }
}

void
trial_routing(Site *site)
{
    static const uint8_t types[] = {TLV_TYPE_TRADE, TLV_TYPE_ARBITRAGE_SIGNAL,
                                    TLV_TYPE_ORDER_REQUEST};
    static const unsigned counts[] = {1 + 19, 1 + 40, 1 + 20, 40, 135};
    SeedbedClient *producer, *consumers[TOPICS];
    double slowest = 0;

    site_start(site);
    producer = demand_producer("producer");
    for (unsigned i = 0; i < TOPICS; i++) {
        consumers[i] = demand_consumer(topics[i], topics[i], NULL);
    }
    for (unsigned i = 0; i < 3; i++) {
        double ms = route(producer, consumers, types[i], topics[i]);

        slowest = MAX(slowest, ms);
        demand_silence(consumers[(i + 1) % 3]);
        demand_silence(consumers[(i + 2) % 3]);
    }
    for (uint8_t type = 1; type < 255; type++) {
        double ms = route(producer, consumers, type, NULL);

        slowest = MAX(slowest, ms);
    }
    site_figure(site, "slowest message", slowest, '<', 1000, "ms");
    for (unsigned i = 0; i < TOPICS; i++) {
        demand_silence(consumers[i]);
        DEMAND_EQUAL(site_metric("topic_published_total", topics[i]),
                     counts[i]);
        DEMAND_EQUAL(site_metric("connection_delivered_total", topics[i]),
                     counts[i]);
        demand_close(consumers[i]);
    }
    DEMAND_SOON(site_metric("clients", NULL) == 1);
    share_queue(producer);
    demand_close(producer);
}

static void
pass_sample(SeedbedClient *producer, SeedbedClient *consumer,
            const TlvSample *sample)
{
    const char *named = sample->topic == NULL ? topics[VENDOR] : NULL;
    const SeedbedMessage *message;
    char *problem;

    DEMAND(demand_answer(producer, named, sample->bytes, sample->size) ==
                   SEEDBED_OK &&
               seedbed_consumer_receive(consumer, &message, PATIENCE_MS) ==
                   SEEDBED_OK,
           "%s: %s", sample->description, seedbed_client_error());
    problem = tlv_samples_check(sample, message->data, message->size);
    DEMAND(problem == NULL, "%s", problem);
    DEMAND(strcmp(message->topic, topics[topic_of(sample->type)]) == 0,
           "%s: arrived at %s", sample->description, message->topic);
    DEMAND_OK(seedbed_consumer_ack(consumer, message->id));
    printf("  compatible: %s\n", sample->description);
}

void
trial_format(Site *site)
{
    uint8_t bytes[TLV_SAMPLES_SIZE_MAX];
    size_t size =
        tlv_samples_build(TLV_TYPE_ARBITRAGE_SIGNAL, next_header(), bytes);
    SeedbedClient *producer, *consumer;

    /* The security policy would refuse the old timestamps of the samples. */
    g_setenv("MYCELIUM_TOPICS__EXECUTION__VALIDATION", "reliability", true);
    site_start(site);
    producer = demand_producer("relay");
    consumer = demand_consumer("parser", ">", NULL);
    for (size_t i = 0; i < tlv_samples_count; i++) {
        pass_sample(producer, consumer, &tlv_samples[i]);
    }
    DEMAND_EQUAL(demand_answer(producer, "signals", bytes, size - 1),
                 SEEDBED_INVALID);
    bytes[size - 1] ^= 1;
    DEMAND_EQUAL(demand_answer(producer, "signals", bytes, size),
                 SEEDBED_INVALID);
    demand_silence(consumer);
    demand_close(producer);
    demand_close(consumer);
}

/* Returns a message of @size bytes, which is valid until the next call. */
static const void *
sized(uint8_t type, size_t size)
{
    static uint8_t bytes[65537];
    TlvBuilder builder = tlv_begin(bytes, sizeof bytes);
    TlvHeader header = next_header();
    size_t value = size - TLV_HEADER_SIZE - (size < 256 ? 2 : 5);

    memset(tlv_reserve(&builder, type, value), type, value);
    DEMAND_EQUAL(tlv_finish(&builder, &header), TLV_OK);
    DEMAND_EQUAL(builder.size, size);
    return bytes;
}

static void
reach_limits(uint8_t type, unsigned buffer_size, size_t largest)
{
    const char *topic = topics[topic_of(type)];
    SeedbedClient *producer = demand_producer("producer");
    SeedbedClient *consumer = demand_consumer("consumer", topic, NULL);
    const void *bytes = sized(type, largest);

    DEMAND_OK(demand_answer(producer, NULL, bytes, largest));
    demand_message(consumer, topic, bytes, largest);
    DEMAND_OK(seedbed_client_flush(consumer, PATIENCE_MS));
    DEMAND_EQUAL(
        demand_answer(producer, NULL, sized(type, largest + 1), largest + 1),
        SEEDBED_TOO_LARGE);
    /* The buffer takes all messages but the last, which has to wait. */
    for (unsigned i = 0; i <= buffer_size; i++) {
        if (i == buffer_size) {
            DEMAND_OK(seedbed_client_flush(producer, PATIENCE_MS));
        }
        DEMAND_OK(seedbed_producer_publish(producer, NULL, sized(type, 64), 64,
                                           NULL, PATIENCE_MS));
    }
    DEMAND_SOON(site_metric("topic_blocked_clients", topic) == 1);
    DEMAND_EQUAL(site_metric("topic_published_total", topic), 1 + buffer_size);
    for (unsigned i = 0; i <= buffer_size; i++) {
        const SeedbedMessage *message;

        DEMAND_OK(seedbed_consumer_receive(consumer, &message, PATIENCE_MS));
        DEMAND_EQUAL(message->offset, 1 + i);
        DEMAND_OK(seedbed_consumer_ack(consumer, message->id));
    }
    demand_close(producer);
    demand_close(consumer);
}

/* The broker refuses client 1001 until the others time out. They are silent,
 * because nothing runs their event loops. */
static void
reach_connections(Site *site)
{
    SeedbedOptions options = {
        .size = sizeof options, .servers = SERVERS, .event_loop = true};
    SeedbedClient *clients[1001];
    uint64_t start = demand_now_ns();
    struct rlimit files;

    getrlimit(RLIMIT_NOFILE, &files);
    files.rlim_cur = files.rlim_max;
    setrlimit(RLIMIT_NOFILE, &files);
    DEMAND_SOON(site_metric("clients", NULL) == 0);
    for (unsigned i = 0; i < G_N_ELEMENTS(clients); i++) {
        DEMAND_OK(seedbed_producer_open(&clients[i], &options, NULL));
        if (i == 1000) {
            DEMAND_EQUAL(site_metric("refused_clients_total", NULL), 0);
        }
        DEMAND_SOON(seedbed_client_wait_ready(clients[i], 1000) == SEEDBED_OK);
    }
    DEMAND(site_metric("refused_clients_total", NULL) > 0,
           "the broker has not refused client 1001");
    site_figure(site, "silent clients dropped", demand_ms_since(start), '>',
                5000, "ms");
    DEMAND(demand_ms_since(start) < 15000, "silent clients stay too long");
    for (unsigned i = 0; i < G_N_ELEMENTS(clients); i++) {
        demand_close(clients[i]);
    }
}

void
trial_limits(Site *site)
{
    site_start(site);
    reach_limits(TLV_TYPE_L2_SNAPSHOT, 100000, 65536);
    reach_limits(TLV_TYPE_RISK_PARAMETERS, 50000, 32768);
    reach_limits(TLV_TYPE_PORTFOLIO, 25000, 16384);
    if (site->full) {
        reach_connections(site);
    }
}
