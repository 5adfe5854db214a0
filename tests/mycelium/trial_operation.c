/* SPDX-License-Identifier: Apache-2.0 */
/* The tests of failures, and of an operator's actions. */
#include "tests/mycelium/trial.h"

static void
pass_text(SeedbedClient *producer, SeedbedClient *consumer, const char *topic,
          const char *text)
{
    DEMAND_OK(demand_answer(producer, topic, text, strlen(text)));
    demand_message(consumer, topic, text, strlen(text));
}

/* Publishes 100 messages, and then receives them. Returns the milliseconds. */
static double
pass_hundred(SeedbedClient *producer, SeedbedClient *consumer, unsigned first)
{
    uint64_t start = demand_now_ns();
    char texts[100][32];

    for (unsigned i = 0; i < 100; i++) {
        g_snprintf(texts[i], sizeof texts[i], "message_%u", first + i);
        DEMAND_OK(seedbed_producer_publish(producer, "recovery_test", texts[i],
                                           strlen(texts[i]), NULL,
                                           PATIENCE_MS));
    }
    for (unsigned i = 0; i < 100; i++) {
        demand_message(consumer, "recovery_test", texts[i], strlen(texts[i]));
    }
    DEMAND_OK(seedbed_client_flush(producer, PATIENCE_MS));
    DEMAND_OK(seedbed_client_flush(consumer, PATIENCE_MS));
    return demand_ms_since(start);
}

static bool
is_back(SeedbedClient *client)
{
    return demand_metrics(client).connections >= 2 &&
           seedbed_client_health(client) == SEEDBED_HEALTH_READY;
}

/* Waits until 1000 more messages are acknowledged. */
static void
await_traffic(const char *topic)
{
    uint64_t goal = site_metric("topic_acknowledged_total", topic) + 1000;

    DEMAND_SOON(site_metric("topic_acknowledged_total", topic) >= goal);
}

void
trial_restart(Site *site)
{
    SeedbedClient *producer, *consumer;
    uint64_t start;

    site_start(site);
    producer = demand_producer("producer");
    consumer = demand_consumer("consumer", "recovery_test", NULL);
    site_figure(site, "messages 0 to 99", pass_hundred(producer, consumer, 0),
                '<', 1000, "ms");
    site_stop(site);
    start = demand_now_ns();
    site_start(site);
    DEMAND_SOON(is_back(producer) && is_back(consumer));
    site_figure(site, "reconnection", demand_ms_since(start), '<', 2000, "ms");
    site_figure(site, "messages 100 to 199",
                pass_hundred(producer, consumer, 100), '<', 5000, "ms");
    demand_silence(consumer);
    demand_close(producer);
    demand_close(consumer);
}

void
trial_isolation(Site *site)
{
    const char *topic = "isolation_test";
    SeedbedClient *first, *second, *consumer;
    Pair victims;

    site_start(site);
    first = demand_producer("producer_1");
    second = demand_producer("producer_2");
    consumer = demand_consumer("consumer", topic, NULL);
    pass_text(first, consumer, topic, "from_producer_1");
    pass_text(second, consumer, topic, "from_producer_2");
    demand_close(first);
    DEMAND_SOON(site_metric("clients", NULL) == 2);
    pass_text(second, consumer, topic, "after_failure");

    /* Two other services fill their topic, and are then killed. */
    victims = pair_start("flood", 64);
    pair_send(&victims, PAIR_ENDLESS, 1000000);
    DEMAND_SOON(site_metric("topic_blocked_clients", "flood") == 1);
    pass_text(second, consumer, topic, "during_flood");
    actor_kill(&victims.sender);
    actor_kill(&victims.receiver);
    DEMAND_SOON(site_metric("clients", NULL) == 2);
    pass_text(second, consumer, topic, "after_kill");
    demand_silence(consumer);
    DEMAND_EQUAL(demand_metrics(second).connections, 1);
    DEMAND_EQUAL(demand_metrics(consumer).connections, 1);
    demand_close(second);
    demand_close(consumer);
}

static void
reload(Site *site, const char *settings, const char *logged)
{
    unsigned before = site_logged(logged);

    site_configure(settings);
    kill(site->broker.pid, SIGHUP);
    DEMAND_SOON(site_logged(logged) > before);
    await_traffic("reload_test");
}

void
trial_reload(Site *site)
{
    static const char large[513];
    SeedbedClient *probe;
    Pair pair;

    site_start(site);
    probe = demand_producer("probe");
    pair = pair_start("reload_test", 512);
    pair_begin(&pair, PAIR_ENDLESS, site->full ? 500000 : 50000);
    await_traffic("reload_test");
    for (unsigned i = 0; i < 3; i++) {
        reload(site, "[broker]\nmax_message_size = 512\nbuffer_size = 100\n",
               "read broker.toml again");
        DEMAND_EQUAL(demand_answer(probe, "probe", large, 513),
                     SEEDBED_TOO_LARGE);
        reload(site, "[broken\n", "kept all settings");
        DEMAND_EQUAL(demand_answer(probe, "probe", large, 513),
                     SEEDBED_TOO_LARGE);
        reload(site, "", "read broker.toml again");
        DEMAND_OK(demand_answer(probe, "probe", large, 513));
    }
    printf("  %" PRIu64 " messages during 9 reloads\n",
           pair_wait(&pair, PAIR_ENDLESS));
    pair_finish(&pair);
    demand_close(probe);
}

/* The backlog is larger than the consumer's window, so the broker must stay. */
void
trial_shutdown(Site *site)
{
    Pair pair;

    site_configure("[broker]\ndrain_timeout = \"60 s\"\n");
    site_start(site);
    pair = pair_start("shutdown_test", 1024);
    pair_send(&pair, 10000, 0);
    DEMAND_SOON(site_metric("topic_published_total", NULL) == 10000);
    kill(site->broker.pid, SIGTERM);
    DEMAND_SOON(!site_healthy());
    actor_tell(&pair.receiver, "go");
    pair_wait(&pair, 10000);
    actor_finish(&site->broker);
    pair_finish(&pair);
}

void
trial_crash(Site *site)
{
    double count;
    Pair pair;

    site_configure("[[topics]]\nname = \"crash_test\"\nrouting = \"Queue\"\n"
                   "durable = true\n[node]\ndata = \"data\"\n");
    site_start(site);
    pair = pair_start("crash_test", 64);
    pair_begin(&pair, PAIR_ENDLESS, 20000);
    await_traffic("crash_test");
    for (unsigned i = 0; i < 3; i++) {
        actor_kill(&site->broker);
        site_start(site);
        await_traffic("crash_test");
    }
    actor_ask(&pair.sender, "stop");
    actor_listen(&pair.receiver);
    count = actor_value(&pair.sender, "count");
    DEMAND_EQUAL(actor_value(&pair.receiver, "count"), count);
    DEMAND_EQUAL(site_metric("topic_next_offset", "crash_test"), count);
    printf("  %.0f messages during 3 crashes, %.0f delivered again\n", count,
           actor_value(&pair.receiver, "repeated"));
    pair_finish(&pair);
}

void
trial_slow(Site *site)
{
    uint64_t next = 0, missed = 0;
    SeedbedClient *slow;
    Pair pair;

    site_start(site);
    slow = demand_consumer("slow", "slow_test", NULL);
    pair = pair_start("slow_test", 64);
    for (unsigned round = 0; round < 2; round++) {
        printf("  one consumer lags by %s than the buffer:\n",
               round == 0 ? "less" : "more");
        pair_begin(&pair, 90000, 0);
        pair_wait(&pair, 90000);
        pair_print(&pair);
        DEMAND_EQUAL(site_metric("topic_missed_total", "slow_test") > 0, round);
    }
    pair_finish(&pair);
    /* The slow consumer is told about its gaps. */
    while (next < 180000) {
        const SeedbedMessage *message;

        DEMAND_OK(seedbed_consumer_receive(slow, &message, PATIENCE_MS));
        DEMAND_EQUAL(message->offset, next + message->missed);
        next = message->offset + 1;
        missed += message->missed;
        DEMAND_OK(seedbed_consumer_ack(slow, message->id));
    }
    DEMAND_EQUAL(site_metric("topic_missed_total", "slow_test"), missed);
    demand_close(slow);
}

void
trial_circuit(Site *site)
{
    SeedbedOptions options = {.size = sizeof options,
                              .servers = SERVERS,
                              .circuit_after_ms = site->full ? 0 : 200};
    SeedbedClient *producer, *consumer;

    site_configure("[broker]\nrouting = \"queue\"\ndurable = false\n");
    site_start(site);
    DEMAND_OK(seedbed_producer_open(&producer, &options, NULL));
    DEMAND_SOON(seedbed_client_health(producer) == SEEDBED_HEALTH_READY);
    /* The library accepts a message that the broker never reads. */
    actor_pause(&site->broker);
    DEMAND_OK(
        seedbed_producer_publish(producer, "circuit", "kept", 4, NULL, 0));
    actor_kill(&site->broker);
    DEMAND_SOON(seedbed_client_health(producer) == SEEDBED_HEALTH_CIRCUIT_OPEN);
    DEMAND_EQUAL(seedbed_producer_publish(producer, "circuit", "refused", 7,
                                          NULL, PATIENCE_MS),
                 SEEDBED_UNAVAILABLE);
    DEMAND(demand_metrics(producer).circuit_opens > 0,
           "the open circuit was not counted");
    site_start(site);
    DEMAND_SOON(is_back(producer));
    consumer = demand_consumer("consumer", "circuit", NULL);
    demand_message(consumer, "circuit", "kept", 4);
    pass_text(producer, consumer, "circuit", "closed");
    demand_close(producer);
    demand_close(consumer);
}

void
trial_monitoring(Site *site)
{
    static const char *const counters[] = {"topic_confirm_seconds_count",
                                           "topic_delivery_seconds_count",
                                           "topic_ack_seconds_count",
                                           "connection_confirm_seconds_count",
                                           "connection_delivery_seconds_count",
                                           "connection_ack_seconds_count",
                                           "group_offset"};
    g_autofree char *page = NULL;
    Actor promtool;
    uint64_t count;
    Pair pair;

    site_configure("[broker]\nrouting = \"queue\"\ndurable = false\n");
    site_start(site);
    pair = pair_start("watched", 512);
    pair_begin(&pair, PAIR_ENDLESS, 50000);
    await_traffic("watched");
    DEMAND(site_healthy(), "the broker is not healthy under load");
    page = site_get("/metrics");
    DEMAND(page != NULL, "GET /metrics has failed");
    count = pair_wait(&pair, PAIR_ENDLESS);
    for (size_t i = 0; i < G_N_ELEMENTS(counters); i++) {
        DEMAND(strstr(page, counters[i]), "/metrics had no %s", counters[i]);
        demand_equal(site_metric(counters[i], NULL), count, counters[i]);
    }
    DEMAND_EQUAL(site_metric("topic_published_bytes_total", NULL), count * 512);
    DEMAND_EQUAL(site_metric("topic_delivered_bytes_total", NULL), count * 512);
    pair_finish(&pair);
    promtool = actor_spawn("promtool check metrics", -1);
    actor_tell(&promtool, page);
    actor_finish(&promtool);
}
