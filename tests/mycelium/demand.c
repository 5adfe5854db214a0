/* SPDX-License-Identifier: Apache-2.0 */
/* Calls of the client library that must succeed. */
#include "tests/mycelium/demand.h"

void
demand_equal(uint64_t found, uint64_t expected, const char *what)
{
    DEMAND(found == expected, "%s is %" PRIu64 ", expected %" PRIu64, what,
           found, expected);
}

uint64_t
demand_now_ns(void)
{
    struct timespec now;

    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000000000 + (uint64_t)now.tv_nsec;
}

uint64_t
demand_wall_ns(void)
{
    return (uint64_t)g_get_real_time() * 1000;
}

double
demand_ms_since(uint64_t start_ns)
{
    return (double)(demand_now_ns() - start_ns) / 1e6;
}

/* A busy machine must not open the circuit breaker. */
static SeedbedOptions
options_for(const char *label)
{
    return (SeedbedOptions){.size = sizeof(SeedbedOptions),
                            .servers = SERVERS,
                            .label = label,
                            .connect_timeout_ms = PATIENCE_MS,
                            .circuit_after_ms = PATIENCE_MS};
}

SeedbedClient *
demand_producer(const char *label)
{
    SeedbedOptions options = options_for(label);
    SeedbedClient *client;

    DEMAND_OK(seedbed_producer_open(&client, &options, NULL));
    DEMAND_OK(seedbed_client_wait_ready(client, PATIENCE_MS));
    return client;
}

SeedbedClient *
demand_consumer(const char *label, const char *patterns,
                const SeedbedConsumerOptions *own)
{
    SeedbedOptions options = options_for(label);
    SeedbedClient *client;

    DEMAND_OK(seedbed_consumer_open(&client, &options, patterns, own));
    DEMAND_OK(seedbed_client_wait_ready(client, PATIENCE_MS));
    return client;
}

void
demand_close(SeedbedClient *client)
{
    DEMAND_OK(seedbed_client_close(client, PATIENCE_MS));
}

SeedbedMetrics
demand_metrics(SeedbedClient *client)
{
    SeedbedMetrics metrics = {.size = sizeof metrics};

    DEMAND_OK(seedbed_client_metrics(client, &metrics));
    return metrics;
}

SeedbedStatus
demand_answer(SeedbedClient *producer, const char *topic, const void *data,
              size_t size)
{
    SeedbedStatus status = seedbed_producer_publish(producer, topic, data, size,
                                                    NULL, PATIENCE_MS);

    return status != SEEDBED_OK ? status
                                : seedbed_client_flush(producer, PATIENCE_MS);
}

void
demand_message(SeedbedClient *consumer, const char *topic, const void *data,
               size_t size)
{
    const SeedbedMessage *message;

    DEMAND(seedbed_consumer_receive(consumer, &message, PATIENCE_MS) ==
               SEEDBED_OK,
           "a message of %s is missing: %s", topic, seedbed_client_error());
    DEMAND(strcmp(message->topic, topic) == 0,
           "found a message of %s, expected one of %s", message->topic, topic);
    DEMAND(message->size == size && memcmp(message->data, data, size) == 0,
           "message %" PRIu64 " of %s has the wrong bytes", message->offset,
           topic);
    DEMAND_OK(seedbed_consumer_ack(consumer, message->id));
}

void
demand_silence(SeedbedClient *consumer)
{
    const SeedbedMessage *message;
    SeedbedStatus status = seedbed_consumer_receive(consumer, &message, 100);

    DEMAND(status != SEEDBED_OK,
           "found message %" PRIu64 " of %s, expected none", message->offset,
           message->topic);
    DEMAND_EQUAL(status, SEEDBED_TIMEOUT);
    DEMAND_EQUAL(seedbed_client_health(consumer), SEEDBED_HEALTH_READY);
}
