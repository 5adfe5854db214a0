/* SPDX-License-Identifier: Apache-2.0 */
/* The tests of speed and of resources. */
#include "nodes/tlv/tlv_record.h"
#include "tests/mycelium/trial.h"

#define CONSUMERS 50

/* Builds and parses trades, with their checksums. */
static void
measure_codec(const Site *site, unsigned count)
{
    enum { SIZE = TLV_HEADER_SIZE + 2 + 40 };
    g_autofree uint8_t *bytes = g_malloc_n(count, SIZE);
    uint64_t start = demand_now_ns();

    for (size_t i = 0; i < count; i++) {
        TlvBuilder builder = tlv_begin(bytes + i * SIZE, SIZE);

        tlv_record_add_trade(&builder, &(TlvTrade){.price = (int64_t)i});
        DEMAND_EQUAL(tlv_finish(&builder, &(TlvHeader){.sequence = i}), TLV_OK);
    }
    site_speed(site, "construction", count * 1e3 / demand_ms_since(start),
               "msg/s");
    start = demand_now_ns();
    for (size_t i = 0; i < count; i++) {
        TlvMessage message;
        TlvItem item;
        TlvTrade trade;

        DEMAND_EQUAL(tlv_parse(bytes + i * SIZE, SIZE, &message), TLV_OK);
        DEMAND(tlv_find(&message, TLV_TYPE_TRADE, &item), "found no trade");
        DEMAND_EQUAL(tlv_record_read_trade(&item, &trade), TLV_OK);
        DEMAND_EQUAL(trade.price, i);
    }
    site_speed(site, "parsing", count * 1e3 / demand_ms_since(start), "msg/s");
}

/* Sends one message each millisecond. The receiver gets @command. */
static Pair
send_singly(const Site *site, unsigned size, const char *command)
{
    unsigned count = site->full ? 3000 : 50;
    Pair pair = pair_start("perf_test", size);

    actor_tell(&pair.receiver, command);
    pair_send(&pair, count, 1000);
    pair_wait(&pair, count);
    pair_print(&pair);
    return pair;
}

/* This is mostly the time in which the machine wakes two idle cores. */
static void
show_latency_asleep(const Site *site)
{
    Pair pair;

    printf("  single messages of 1024 bytes, without polling:\n");
    pair = send_singly(site, 1024, "go");
    pair_finish(&pair);
}

static void
measure_latency(Site *site, unsigned size)
{
    Pair pair;

    printf("  single messages of %u bytes:\n", size);
    pair = send_singly(site, size, "poll");
    site_speed(site, "end-to-end latency, P50",
               actor_value(&pair.receiver, "p50"), "us");
    site_speed(site, "end-to-end latency, P99",
               actor_value(&pair.receiver, "p99"), "us");
    pair_finish(&pair);
}

/* In a stream, the consumer cannot be faster than the producer. Here it takes
 * backlogs while nothing is sent. */
static void
measure_drain(Site *site, unsigned count)
{
    enum { ROUNDS = 20 };
    uint64_t backlog = count / ROUNDS;
    Pair pair = pair_start("drain_test", 1024);
    double seconds = 0;

    for (unsigned round = 1; round <= ROUNDS; round++) {
        pair_send(&pair, backlog, 0);
        DEMAND_SOON(site_metric("topic_published_total", "drain_test") ==
                    round * backlog);
        actor_tell(&pair.receiver, "drain");
        pair_wait(&pair, backlog);
        seconds += actor_value(&pair.receiver, "seconds");
    }
    site_speed(site, "receive rate from a backlog", count / seconds, "msg/s");
    pair_finish(&pair);
}

void
trial_throughput(Site *site)
{
    unsigned count = site->full ? 2000000 : 50000;
    Pair pair;

    /* The profile for speed: the largest window, and a short backlog. */
    site_configure(
        "[broker]\nconsumer_window = \"4 MiB\"\nbuffer_size = 8192\n");
    site_start(site);
    pair = pair_start("perf_test", 1024);
    pair_begin(&pair, count, 0);
    pair_wait(&pair, count);
    pair_print(&pair);
    DEMAND_EQUAL(site_metric("topic_acknowledged_total", "perf_test"), count);
    site_speed(site, "send rate", actor_value(&pair.sender, "rate"), "msg/s");
    site_speed(site, "receive rate", actor_value(&pair.receiver, "rate"),
               "msg/s");
    pair_finish(&pair);
    show_latency_asleep(site);
    site_stop(site);
    site_configure("[broker]\nconsumer_window = \"4 MiB\"\n");
    site_start(site);
    measure_drain(site, count);
    site_stop(site);
    /* The profile for latency. */
    site_configure("[node]\nbusy_poll = \"2 ms\"\n");
    site_start(site);
    measure_latency(site, 74); /* the size of a trade */
    measure_latency(site, 1024);
    measure_codec(site, count);
}

void
trial_scaling(Site *site)
{
    Actor sender, receivers[CONSUMERS];
    double total = 0, slowest = G_MAXDOUBLE, fastest = 0;

    site_start(site);
    for (unsigned i = 0; i < CONSUMERS; i++) {
        receivers[i] = actor_start("traffic receive scaling_test 64");
        actor_tell(&receivers[i], "go");
    }
    sender = actor_start("traffic send scaling_test 64");
    actor_ask(&sender, "10000 0");
    for (unsigned i = 0; i < CONSUMERS; i++) {
        double count, rate;

        actor_listen(&receivers[i]);
        count = actor_value(&receivers[i], "count");
        rate = actor_value(&receivers[i], "rate");
        printf("  consumer %2u: %.0f messages, %.0f msg/s\n", i, count, rate);
        DEMAND_EQUAL(count, 10000);
        DEMAND_EQUAL(actor_value(&receivers[i], "repeated"), 0);
        total += count;
        slowest = MIN(slowest, rate);
        fastest = MAX(fastest, rate);
        actor_finish(&receivers[i]);
    }
    actor_finish(&sender);
    DEMAND_EQUAL(site_metric("topic_delivered_total", "scaling_test"), total);
    printf("  %.0f deliveries, %.0f to %.0f msg/s\n", total, slowest, fastest);
    site_speed(site, "slowest consumer", slowest, "msg/s");
}

/* Prints the broker's use of the machine 30 times. Returns the growth of its
 * mean memory from the first ten samples to the last ten. */
static double
watch(const Site *site, double seconds)
{
    uint64_t start = demand_now_ns();
    double thirds[3] = {0};

    for (unsigned i = 0; i < 30; i++) {
        SiteUsage usage;

        g_usleep((gulong)(seconds * 1e6 / 30));
        usage = site_usage(site);
        thirds[i / 10] += usage.memory / 10;
        if (site->full) {
            printf("  %3.0f s: %" PRIu64
                   " delivered, %.1f MB, %.1f s of CPU, %u descriptors\n",
                   demand_ms_since(start) / 1000,
                   site_metric("topic_delivered_total", NULL),
                   usage.memory / 1e6, usage.cpu_s, usage.descriptors);
        }
    }
    return thirds[2] - thirds[0];
}

void
trial_sustained(Site *site)
{
    double seconds = site->full ? 300 : 0.5, growth;
    uint64_t count = (uint64_t)(seconds * 500000);
    Pair pair;

    site_start(site);
    pair = pair_start("stress_test", 512);
    pair_begin(&pair, count, 500000);
    growth = watch(site, seconds);
    pair_wait(&pair, count);
    pair_print(&pair);
    DEMAND_EQUAL(site_metric("topic_acknowledged_total", "stress_test"), count);
    site_speed(site, "send rate", actor_value(&pair.sender, "rate"), "msg/s");
    site_speed(site, "broker's share of a core",
               100 * site_usage(site).cpu_s / seconds, "%");
    site_figure(site, "memory growth", growth / 1e6, '<', 100, "MB");
    DEMAND(!site->full || growth < 1e8, "the broker's memory keeps growing");
    pair_finish(&pair);
}

void
trial_memory(Site *site)
{
    /* Even the short form sends more than the broker may keep. */
    uint64_t count = site->full ? 100000 : 12000;
    double before, worst = 0;
    Pair pair;

    site_start(site);
    before = site_usage(site).memory;
    pair = pair_start("memory_test", 1024);
    for (unsigned round = 1; round <= 10; round++) {
        double filled, growth;

        pair_send(&pair, count, 0);
        DEMAND_SOON(site_metric("topic_published_total", NULL) ==
                    round * count);
        DEMAND(site_metric("memory_bytes", NULL) >= count * 1024,
               "the memory gauge does not count the backlog");
        filled = site_usage(site).memory - before;
        actor_tell(&pair.receiver, "go");
        pair_wait(&pair, count);
        g_usleep(site->full ? G_USEC_PER_SEC : 0);
        growth = site_usage(site).memory - before;
        worst = MAX(worst, growth);
        printf("  round %2u: %+.1f MB when full, %+.1f MB afterwards\n", round,
               filled / 1e6, growth / 1e6);
    }
    site_figure(site, "memory growth", worst / 1e6, '<', 100, "MB");
    DEMAND(worst < 1e8, "the broker has grown by %.0f bytes", worst);
    DEMAND_SOON(site_metric("memory_bytes", NULL) < 2000000);
    pair_finish(&pair);
}
