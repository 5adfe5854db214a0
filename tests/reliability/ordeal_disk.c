/* SPDX-License-Identifier: Apache-2.0 */
/* A broker whose disk fills up, again and again. */
#include <unistd.h>

#include "tests/reliability/ordeal.h"
#include "tests/reliability/sandbox.h"
#include "tests/reliability/steady.h"

#define DISK_MB 16u
#define BALLAST "data/BALLAST"
#define REASON  "the disk is full"

typedef struct Ledger {
    SeedbedClient *producer;
    uint64_t published;
    GMutex mutex;
    GArray *confirmed; /* uint64_t: the numbers of the messages, from 1 */
    uint64_t refused;
    guint received; /* of those in `confirmed` */
} Ledger;

static void
on_outcome(void *context, const SeedbedOutcome *outcome)
{
    Ledger *ledger = context;

    g_mutex_lock(&ledger->mutex);
    if (outcome->status == SEEDBED_OK) {
        DEMAND_EQUAL(outcome->level, SEEDBED_LEVEL_SYNCED);
        for (uint64_t i = 0; i < outcome->count; i++) {
            g_array_append_vals(ledger->confirmed,
                                &(uint64_t){outcome->sequence + i}, 1);
        }
    } else {
        DEMAND(outcome->status == SEEDBED_DISK && strstr(outcome->text, REASON),
               "a message has failed for another reason: %s", outcome->text);
        ledger->refused += outcome->count;
    }
    g_mutex_unlock(&ledger->mutex);
}

static void
publish(Ledger *ledger, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        uint64_t words[128] = {++ledger->published};

        DEMAND_OK(seedbed_producer_publish(ledger->producer, "orders", words,
                                           sizeof words, NULL, PATIENCE_MS));
    }
}

/* Returns true when the producer is told why it has to wait. */
static bool
publish_until_blocked(Ledger *ledger)
{
    if (demand_metrics(ledger->producer).unconfirmed < 500) {
        publish(ledger, 100);
    }
    return seedbed_client_health(ledger->producer) == SEEDBED_HEALTH_BLOCKED &&
           strstr(seedbed_client_error(), REASON) != NULL;
}

/* A new producer is refused with the reason, and topics in memory work. */
static void
check_full(void)
{
    SeedbedClient *producer = demand_producer("late");
    Pair pair = pair_start("memory", 256);

    DEMAND_SOON(!site_healthy());
    DEMAND_EQUAL(demand_answer(producer, "orders", "late", 4), SEEDBED_DISK);
    DEMAND(strstr(seedbed_client_error(), REASON) != NULL,
           "the refusal is unclear: %s", seedbed_client_error());
    demand_close(producer);
    pair_begin(&pair, 10000, 0);
    pair_wait(&pair, 10000);
    pair_finish(&pair);
}

/* The consumer must get exactly the confirmed messages, in order. */
static void
receive_all(Ledger *ledger)
{
    SeedbedClient *consumer = demand_consumer("consumer", "orders", NULL);

    for (; ledger->received < ledger->confirmed->len; ledger->received++) {
        uint64_t words[128] = {
            g_array_index(ledger->confirmed, uint64_t, ledger->received)};

        demand_message(consumer, "orders", words, sizeof words);
    }
    demand_silence(consumer);
    demand_close(consumer);
}

/* Returns the milliseconds from the first free space to the last outcome. */
static double
fill_and_free(Site *site, Ledger *ledger, unsigned round)
{
    uint64_t start;
    double ms;

    /* The broker itself takes the last megabytes. */
    sandbox_fill(BALLAST);
    DEMAND(truncate(BALLAST, (8 << 20) + round * 50000) == 0,
           "cannot shorten the ballast");
    DEMAND_SOON(publish_until_blocked(ledger));
    sandbox_fill(BALLAST);
    check_full();
    if (round % 2 == 1) {
        unsigned failures = site_logged("orders: cannot write");

        actor_kill(&site->broker);
        sandbox_fill(BALLAST);
        site->broker = site_spawn(site->command);
        DEMAND_SOON((actor_check(&site->broker),
                     site_logged("orders: cannot write") > failures));
        check_full();
    }
    start = demand_now_ns();
    unlink(BALLAST);
    DEMAND_SOON(site_healthy() &&
                demand_metrics(ledger->producer).unconfirmed == 0);
    ms = demand_ms_since(start);
    seedbed_client_flush(ledger->producer, PATIENCE_MS); /* past refusals */
    publish(ledger, 100);
    DEMAND_OK(seedbed_client_flush(ledger->producer, PATIENCE_MS));
    /* Only the files may remember the messages. */
    actor_kill(&site->broker);
    site_start(site);
    receive_all(ledger);
    return ms;
}

void
ordeal_full_disk(Site *site)
{
    Ledger ledger = {.confirmed = g_array_new(false, false, sizeof(uint64_t))};
    SeedbedOptions options = {.size = sizeof options,
                              .servers = SERVERS,
                              .circuit_after_ms = PATIENCE_MS};
    SeedbedProducerOptions own = {
        .size = sizeof own, .on_outcome = on_outcome, .context = &ledger};
    unsigned rounds = site->full ? 20 : 2;
    double worst_ms = 0;

    ordeal_mount("data", DISK_MB);
    site_use_node(site, "config.topic.orders.durable = yes\n"
                        "config.topic.orders.routing = queue\n"
                        "config.topic.orders.retention_size = 0\n"
                        "config.topic.orders.log_segment_size = 1 MiB\n");
    site_start(site);
    DEMAND_OK(seedbed_producer_open(&ledger.producer, &options, &own));
    for (unsigned round = 0; round < rounds; round++) {
        double ms = fill_and_free(site, &ledger, round);

        worst_ms = MAX(worst_ms, ms);
    }
    demand_close(ledger.producer);
    printf("  full %u times: %u messages confirmed and delivered, %" PRIu64
           " refused and not stored\n",
           rounds, ledger.received, ledger.refused);
    DEMAND_EQUAL(ledger.received + ledger.refused, ledger.published);
    site_figure(site, "worst time to recover", worst_ms, '<', 2000, "ms");
    g_array_unref(ledger.confirmed);
}
