/* SPDX-License-Identifier: Apache-2.0 */
/* The clients of the steady load. */
#include "tests/reliability/steady.h"

#include <sys/mman.h>

#include "nodes/services/kv/tool/kv_client.h"

#define WORDS        32u /* of a message */
#define WRITERS      32u
#define SETTLE_EVERY 1000u
#define LEAD_MOST    30000u

static void
make_message(uint64_t number, uint64_t words[WORDS])
{
    for (unsigned i = 0; i < WORDS; i++) {
        words[i] = number * (1 + i * UINT64_C(0x9e3779b97f4a7c15));
    }
}

uint64_t
steady_check(const SeedbedMessage *message)
{
    uint64_t words[WORDS], number;

    DEMAND_EQUAL(message->size, sizeof words);
    memcpy(&number, message->data, sizeof number);
    make_message(number, words);
    DEMAND(memcmp(message->data, words, sizeof words) == 0,
           "message %" PRIu64 " has the wrong bytes", number);
    DEMAND(message->offset == number && message->missed == 0,
           "message %" PRIu64 " has the offset %" PRIu64 ", after %" PRIu64
           " missed ones",
           number, message->offset, message->missed);
    return number;
}

uint64_t
steady_due(const Steady *steady)
{
    return (uint64_t)(demand_ms_since(steady->start_ns) * steady->rate / 1000);
}

/* Returns a negative time if operation @number is not yet due. */
static double
ms_since_due(const Steady *steady, uint64_t number)
{
    return demand_ms_since(steady->start_ns) -
           (double)number * 1000 / steady->rate;
}

static void
await_due(const Steady *steady, uint64_t number)
{
    double early_ms = -ms_since_due(steady, number);

    if (early_ms > 0) {
        g_usleep((gulong)(early_ms * 1000) + 100);
    }
}

static void
note_latency(Steady *steady, uint64_t number)
{
    steady->latencies_ms[number % STEADY_KEPT] =
        (float)ms_since_due(steady, number);
}

/* ---- the broker ---- */

static void
on_outcome(void *context, const SeedbedOutcome *outcome)
{
    Steady *steady = context;

    DEMAND(outcome->status == SEEDBED_OK, "a message has failed: %s",
           outcome->text);
    DEMAND_EQUAL(outcome->level, steady->fleet.count > 1
                                     ? SEEDBED_LEVEL_MAJORITY
                                     : SEEDBED_LEVEL_SYNCED);
    DEMAND_EQUAL(outcome->sequence, steady->confirmed + 1);
    if (outcome->duplicate) {
        steady->duplicates += outcome->count;
    } else {
        DEMAND_EQUAL(outcome->offset, steady->confirmed);
    }
    steady->confirmed += outcome->count;
}

/* A long outage opens the circuit. That is no mistake. */
static bool
has_worked(SeedbedStatus status)
{
    DEMAND(status == SEEDBED_OK || status == SEEDBED_TIMEOUT ||
               status == SEEDBED_UNAVAILABLE,
           "%s", seedbed_client_error());
    return status == SEEDBED_OK;
}

static void
produce(void *context)
{
    Steady *steady = context;
    SeedbedOptions options = {.size = sizeof options,
                              .servers = steady->fleet.servers};
    SeedbedProducerOptions own = {
        .size = sizeof own, .on_outcome = on_outcome, .context = steady};
    SeedbedClient *client;
    uint64_t words[WORDS];

    DEMAND_OK(seedbed_producer_open(&client, &options, &own));
    while (!steady->stopping) {
        bool held = steady->settles && steady->begun > steady->done + LEAD_MOST;

        await_due(steady, steady->begun);
        make_message(steady->begun, words);
        if (!held &&
            has_worked(seedbed_producer_publish(client, FLEET_TOPIC, words,
                                                sizeof words, NULL, 100))) {
            steady->begun++;
        } else {
            g_usleep(1000);
        }
    }
    DEMAND_SOON(steady->confirmed == steady->begun);
    demand_close(client);
}

SeedbedClient *
steady_consumer(const Fleet *fleet, const char *group)
{
    SeedbedOptions options = {.size = sizeof options,
                              .servers = fleet->servers,
                              .circuit_after_ms = PATIENCE_MS};
    SeedbedConsumerOptions own = {.size = sizeof own, .group = group};
    SeedbedClient *client;

    DEMAND_OK(seedbed_consumer_open(&client, &options, FLEET_TOPIC, &own));
    DEMAND_SOON(has_worked(seedbed_client_wait_ready(client, 100)));
    return client;
}

static void
take(Steady *steady, SeedbedClient *client, const SeedbedMessage *message)
{
    uint64_t number = steady_check(message);
    SeedbedStatus status = seedbed_consumer_ack(client, message->id);

    DEMAND(status == SEEDBED_OK || status == SEEDBED_STALE, "%s",
           seedbed_client_error());
    DEMAND(number <= steady->done,
           "found message %" PRIu64 ", expected %" PRIu64, number,
           (uint64_t)steady->done);
    DEMAND(number >= steady->settled,
           "message %" PRIu64 " came again after a durable acknowledgement",
           number);
    if (number < steady->done) {
        steady->repeated++;
    } else {
        note_latency(steady, number);
        steady->done++;
    }
    if (steady->settles && number % SETTLE_EVERY == 0 && status == SEEDBED_OK &&
        seedbed_client_flush(client, PATIENCE_MS) == SEEDBED_OK) {
        steady->settled = number + 1;
    }
}

static void
consume(void *context)
{
    Steady *steady = context;
    SeedbedClient *client = steady_consumer(&steady->fleet, "work");

    while (!steady->stopped) {
        const SeedbedMessage *message;

        if (has_worked(seedbed_consumer_receive(client, &message, 20))) {
            take(steady, client, message);
        } else {
            g_usleep(1000);
        }
    }
    seedbed_client_close(client, 0);
}

/* ---- the key-value store ---- */

typedef struct Writer {
    Steady *steady;
    GThread *thread;
    _Atomic uint64_t number; /* its earlier operations are done */
} Writer;

static Writer writers[WRITERS];

static void
note_done(Steady *steady)
{
    static GMutex mutex;
    uint64_t done;

    g_mutex_lock(&mutex);
    done = steady->begun;
    for (unsigned i = 0; i < WRITERS; i++) {
        uint64_t number = writers[i].number;

        done = MIN(done, number);
    }
    steady->done = done;
    g_mutex_unlock(&mutex);
}

static void *
write_values(void *context)
{
    Writer *writer = context;
    Steady *steady = writer->steady;
    KvClient *client = kv_client_new(steady->fleet.servers, PATIENCE_MS, NULL);
    uint64_t words[WORDS];
    uint8_t key;
    KvQuestion question = {.operation = KV_PUT,
                           .key = &key,
                           .key_size = 1,
                           .value = words,
                           .value_size = sizeof words};
    KvAnswer answer;

    kv_client_use_session(client);
    while (!steady->stopping) {
        writer->number = steady->begun++;
        note_done(steady);
        await_due(steady, writer->number);
        key = (uint8_t)(128 + writer->number % 128);
        make_message(writer->number, words);
        kv_client_ask(client, &question, &answer);
        DEMAND(answer.outcome == KV_OK, "a write has failed: %s",
               answer.why ?: kv_outcome_text(answer.outcome));
        note_latency(steady, writer->number);
        steady->confirmed++;
    }
    writer->number = UINT64_MAX;
    note_done(steady);
    kv_client_free(client);
    return NULL;
}

static void
run_writers(void *steady)
{
    for (unsigned i = 0; i < WRITERS; i++) {
        writers[i].steady = steady;
        writers[i].thread = g_thread_new("writer", write_values, &writers[i]);
    }
    for (unsigned i = 0; i < WRITERS; i++) {
        g_thread_join(writers[i].thread);
    }
}

/* ---- the test's side ---- */

Steady *
steady_start(const Fleet *fleet, unsigned rate, bool settles)
{
    Steady *steady = mmap(NULL, sizeof *steady, PROT_READ | PROT_WRITE,
                          MAP_SHARED | MAP_ANONYMOUS, -1, 0);

    DEMAND(steady != MAP_FAILED, "cannot map memory");
    steady->fleet = *fleet;
    steady->rate = rate;
    steady->settles = settles;
    steady->start_ns = demand_now_ns();
    steady->sender =
        actor_fork("the sender", fleet->kv ? run_writers : produce, steady);
    if (!fleet->kv) {
        steady->receiver = actor_fork("the receiver", consume, steady);
    }
    return steady;
}

static bool
has_done(const Steady *steady, uint64_t count)
{
    if (steady->sender.pid != 0) {
        actor_check(&steady->sender);
    }
    if (steady->receiver.pid != 0) {
        actor_check(&steady->receiver);
    }
    return steady->done >= count;
}

void
steady_await(Steady *steady, uint64_t count)
{
    DEMAND_SOON(has_done(steady, count));
}

void
steady_stop(Steady *steady)
{
    steady->stopping = true;
    actor_finish(&steady->sender);
    steady_await(steady, steady->begun);
    steady->stopped = true;
    if (steady->receiver.pid != 0) {
        actor_finish(&steady->receiver);
    }
    DEMAND_EQUAL(steady->confirmed, steady->begun);
    DEMAND_EQUAL(steady->done, steady->begun);
}

void
steady_free(Steady *steady)
{
    munmap(steady, sizeof *steady);
}
