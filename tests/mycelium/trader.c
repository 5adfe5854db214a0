/* SPDX-License-Identifier: Apache-2.0 */
/* trader NAME: one of the five services of market.h.
 *
 * After the command "EVENT SEQUENCE TIMESTAMP", a producer publishes this
 * event, and a consumer demands it as its next message. After "silence", a
 * consumer demands that nothing arrives. Each answer has the metrics. */
#include "tests/mycelium/demand.h"
#include "tests/mycelium/market.h"

/* Each consumer has its own group, so that all get the queue "execution". */
static SeedbedClient *
open_consumer(MarketRole role)
{
    uint8_t types[23] = {TLV_TYPE_TRADE, TLV_TYPE_QUOTE,
                         TLV_TYPE_ARBITRAGE_SIGNAL};
    SeedbedConsumerOptions own = {.size = sizeof own,
                                  .group = market_names[role]};

    if (role == MARKET_ARBITRAGE) {
        own.types = types;
        own.type_count = 3;
        for (uint8_t execution = 40; execution < 60; execution++) {
            types[own.type_count++] = execution;
        }
    }
    return demand_consumer(market_names[role],
                           role == MARKET_PORTFOLIO
                               ? "market_data execution"
                               : "market_data signals execution",
                           &own);
}

static void
inject_event(SeedbedClient *client, const MarketEvent *event, TlvHeader header)
{
    uint8_t bytes[4096];
    TlvBuilder builder = tlv_begin(bytes, sizeof bytes);

    market_build(event, header, &builder);
    DEMAND_OK(demand_answer(client, NULL, bytes, builder.size));
}

static void
expect_event(SeedbedClient *client, const MarketEvent *event, TlvHeader header)
{
    const SeedbedMessage *message;

    DEMAND_OK(seedbed_consumer_receive(client, &message, PATIENCE_MS));
    DEMAND(strcmp(message->topic, event->topic) == 0,
           "found a message of %s, expected one of %s", message->topic,
           event->topic);
    market_compare(event, header, message->data, message->size);
    DEMAND_OK(seedbed_consumer_ack(client, message->id));
}

static void
obey(SeedbedClient *client, MarketRole role, char *command)
{
    TlvHeader header = {0};
    uint64_t index;

    if (strcmp(command, "silence\n") == 0) {
        demand_silence(client);
        return;
    }
    index = g_ascii_strtoull(command, &command, 10);
    header.sequence = g_ascii_strtoull(command, &command, 10);
    header.timestamp_ns = g_ascii_strtoull(command, &command, 10);
    DEMAND(index < market_event_count && *command == '\n',
           "expected EVENT SEQUENCE TIMESTAMP");
    if (role < MARKET_ARBITRAGE) {
        inject_event(client, &market_events[index], header);
    } else {
        expect_event(client, &market_events[index], header);
    }
}

static void
answer(SeedbedClient *client)
{
    SeedbedMetrics metrics;

    DEMAND_OK(seedbed_client_flush(client, PATIENCE_MS));
    metrics = demand_metrics(client);
#define SAY(field) printf(#field "=%" PRIu64 " ", metrics.field)
    SAY(connections);
    SAY(published);
    SAY(confirmed);
    SAY(refused);
    SAY(received);
    SAY(filtered);
    SAY(acknowledged);
    SAY(redelivered);
    SAY(missed);
    printf("health=%d\n", seedbed_client_health(client));
    fflush(stdout);
}

int
main(int argc, char **argv)
{
    MarketRole role = 0;
    SeedbedClient *client;
    char command[128];

    DEMAND(argc == 2, "usage: trader NAME");
    while (strcmp(argv[1], market_names[role]) != 0) {
        DEMAND(++role < MARKET_ROLES, "no service is called %s", argv[1]);
    }
    client = role < MARKET_ARBITRAGE ? demand_producer(argv[1])
                                     : open_consumer(role);
    answer(client);
    while (fgets(command, sizeof command, stdin) != NULL) {
        obey(client, role, command);
        answer(client);
    }
    demand_close(client);
    return 0;
}
