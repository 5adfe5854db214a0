/* SPDX-License-Identifier: Apache-2.0 */
/* libseedbed-client against real brokers. */
#include <check.h>
#include <ftw.h>
#include <glib.h>
#include <poll.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "nodes/broker/library/seedbed_client.h"
#include "nodes/tlv/tlv_record.h"

#define WAIT 120000
/* Unlike ck_assert(), these write nothing when they pass. */
#define EQ(a, b) equal((uint64_t)(a), (uint64_t)(b), __LINE__)
#define OK(call) EQ(call, SEEDBED_OK)
#define UNTIL(condition)                                                       \
    for (int waited = 0; !(condition); waited++) {                             \
        EQ(waited < WAIT, true);                                               \
        g_usleep(1000);                                                        \
    }
#define PRODUCER(...)                                                          \
    producer((SeedbedProducerOptions){.size = sizeof(SeedbedProducerOptions),  \
                                      __VA_ARGS__})
#define CONSUMER(patterns, ...)                                                \
    consumer(patterns,                                                         \
             (SeedbedConsumerOptions){.size = sizeof(SeedbedConsumerOptions),  \
                                      __VA_ARGS__})

static char *program, *folder;
static pid_t pids[4];
static SeedbedOptions options;
static uint64_t outcomes;
static uint8_t pattern[SEEDBED_MESSAGE_MAX + 256];

static void
equal(uint64_t found, uint64_t expected, int line)
{
    if (found != expected) {
        ck_abort_msg("line %d: found %ju, expected %ju; last error: %s", line,
                     (uintmax_t)found, (uintmax_t)expected,
                     seedbed_client_error());
    }
}

static void
start(unsigned node, unsigned count, const char *extra)
{
    g_autofree char *name = g_strdup_printf("%u.conf", node);
    FILE *file = fopen(name, "w");

    g_assert(file != NULL);
    fprintf(file,
            "founding = auto\n"
            "self = %u\nprogram = broker\ndata = data%u\nlisten.clients = "
            "unix:%s/%u\n"
            "config.topic.jobs.durable = yes\nconfig.topic.jobs.routing = "
            "queue\n%s\n",
            node, node, folder, node, extra);
    for (unsigned i = 1; i <= count; i++) {
        fprintf(file, "peer.%u = unix:peer%u\n", i, i);
    }
    fclose(file);
    pids[node] = fork();
    if (pids[node] == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        execl(program, program, "--config", name, NULL);
        _exit(127);
    }
}

static void
crash(unsigned node)
{
    if (pids[node] > 0) {
        kill(pids[node], SIGKILL);
        waitpid(pids[node], NULL, 0);
        pids[node] = 0;
    }
}

static void
set_up(void)
{
    folder = g_dir_make_tmp("client-XXXXXX", NULL);
    EQ(chdir(folder), 0);
    options = (SeedbedOptions){
        .size = sizeof options, .servers = "unix:1", .circuit_after_ms = WAIT};
    outcomes = 0;
    for (size_t i = 0; i < sizeof pattern; i++) {
        pattern[i] = (uint8_t)(i % 251);
    }
}

static int
remove_one(const char *path, const struct stat *status G_GNUC_UNUSED,
           int kind G_GNUC_UNUSED, struct FTW *walk G_GNUC_UNUSED)
{
    return remove(path);
}

static void
tear_down(void)
{
    for (unsigned node = 1; node <= 3; node++) {
        crash(node);
    }
    nftw(folder, remove_one, 8, FTW_DEPTH | FTW_PHYS);
    g_free(folder);
}

static void
count_in_order(void *context G_GNUC_UNUSED, const SeedbedOutcome *outcome)
{
    EQ(outcome->sequence, outcomes + 1);
    outcomes += outcome->count;
}

static SeedbedClient *
producer(SeedbedProducerOptions own)
{
    SeedbedClient *client;

    OK(seedbed_producer_open(&client, &options, &own));
    OK(seedbed_client_wait_ready(client, WAIT));
    return client;
}

static SeedbedClient *
consumer(const char *patterns, SeedbedConsumerOptions own)
{
    SeedbedClient *client;

    OK(seedbed_consumer_open(&client, &options, patterns, &own));
    OK(seedbed_client_wait_ready(client, WAIT));
    return client;
}

static SeedbedMetrics
metrics(SeedbedClient *client)
{
    SeedbedMetrics all = {.size = sizeof all};

    OK(seedbed_client_metrics(client, &all));
    return all;
}

/* The content of a message depends on its number. */
static SeedbedStatus
put(SeedbedClient *client, const char *topic, uint64_t number, size_t size)
{
    SeedbedPublishOptions own = {.size = sizeof own, .sequence = number};

    return seedbed_producer_publish(client, topic, pattern + number % 251, size,
                                    &own, options.event_loop ? 0 : WAIT);
}

static void
put_range(SeedbedClient *client, const char *topic, uint64_t first,
          uint64_t last)
{
    for (uint64_t number = first; number <= last; number++) {
        OK(put(client, topic, number, 100));
    }
}

static const SeedbedMessage *
get(SeedbedClient *client, uint64_t number)
{
    const SeedbedMessage *message;

    OK(seedbed_consumer_receive(client, &message, WAIT));
    EQ(message->sequence, number);
    EQ(memcmp(message->data, pattern + number % 251, message->size), 0);
    return message;
}

/* Also checks that @in has no further message. */
static void
finish(SeedbedClient *out, SeedbedClient *in)
{
    const SeedbedMessage *message;

    OK(seedbed_client_close(out, WAIT));
    EQ(seedbed_consumer_receive(in, &message, 50), SEEDBED_TIMEOUT);
    OK(seedbed_client_close(in, WAIT));
}

START_TEST(all_sizes)
{
    SeedbedClient *in, *out;

    start(1, 1, "");
    in = CONSUMER("t.*", .no_ack = true);
    out = PRODUCER(.on_outcome = count_in_order);
    for (unsigned i = 1; i <= 220; i++) {
        OK(put(out, "t.a", i, SEEDBED_MESSAGE_MAX >> i % 22));
    }
    EQ(put(out, "t.a", 221, SEEDBED_MESSAGE_MAX + 1), SEEDBED_TOO_LARGE);
    for (unsigned i = 1; i <= 220; i++) {
        EQ(get(in, i)->size, SEEDBED_MESSAGE_MAX >> i % 22);
    }
    finish(out, in);
    EQ(outcomes, 220);
}
END_TEST

START_TEST(work_goes_on_between_calls)
{
    const SeedbedMessage *message;
    SeedbedClient *in, *out;

    start(1, 1, "config.connection_timeout = 1 s");
    in = CONSUMER("t");
    out = PRODUCER();
    put_range(out, "t", 1, 2);
    UNTIL(metrics(in).prefetched == 2);
    OK(seedbed_consumer_ack(in, get(in, 1)->id));
    UNTIL(metrics(in).acknowledged == 1);
    message = get(in, 2);
    put_range(out, "t", 3, 1000);
    UNTIL(metrics(out).confirmed == 1000);
    g_usleep(1600000);
    EQ(memcmp(message->data, pattern + 2, 100), 0);
    for (unsigned i = 3; i <= 1000; i++) {
        OK(seedbed_consumer_ack_through(in, get(in, i)->id));
    }
    OK(seedbed_client_flush(in, WAIT));
    EQ(metrics(in).acknowledged, 1000);
    EQ(metrics(in).connections + metrics(out).connections, 2);
    finish(out, in);
}
END_TEST

/* The pauses at a full socket end, even if the broker never reads. */
START_TEST(a_stopped_broker_blocks_no_call)
{
    SeedbedClient *in, *out;

    start(1, 1, "");
    in = CONSUMER("t", .no_ack = true);
    out = PRODUCER();
    kill(pids[1], SIGSTOP);
    for (unsigned i = 1; i <= 100; i++) {
        OK(put(out, "t", i, 60000));
    }
    EQ(metrics(out).bytes_sent < 5000000, true);
    kill(pids[1], SIGCONT);
    for (unsigned i = 1; i <= 100; i++) {
        get(in, i);
    }
    EQ(metrics(out).connections, 1);
    finish(out, in);
}
END_TEST

START_TEST(refusals)
{
    SeedbedClient *in, *out;

    start(1, 1, "config.max_message_size = 100");
    in = CONSUMER("t");
    out = PRODUCER(.on_outcome = count_in_order);
    for (unsigned i = 1; i <= 1000; i++) {
        OK(put(out, "t", i, 100 + i % 2));
    }
    EQ(seedbed_client_flush(out, WAIT), SEEDBED_TOO_LARGE);
    ck_assert(strstr(seedbed_client_error(), "message 1 and 499 more"));
    for (unsigned i = 2; i <= 1000; i += 2) {
        get(in, i);
    }
    finish(out, in);
    EQ(outcomes, 1000);
}
END_TEST

START_TEST(outage)
{
    SeedbedClient *in, *out;
    uint64_t old;

    options.circuit_after_ms = 500;
    start(1, 1, "");
    in = CONSUMER("jobs");
    out = PRODUCER(.on_outcome = count_in_order);
    put_range(out, "jobs", 1, 3);
    OK(seedbed_consumer_ack(in, get(in, 1)->id));
    OK(seedbed_client_flush(in, WAIT));
    old = get(in, 2)->id;
    crash(1);
    put_range(out, "jobs", 4, 5);
    UNTIL(seedbed_client_health(out) == SEEDBED_HEALTH_CIRCUIT_OPEN);
    EQ(put(out, "jobs", 6, 1), SEEDBED_UNAVAILABLE);
    start(1, 1, "");
    for (unsigned i = 2; i <= 5; i++) {
        OK(seedbed_consumer_ack(in, get(in, i)->id));
    }
    EQ(seedbed_consumer_ack(in, old), SEEDBED_STALE);
    EQ(seedbed_client_flush(in, WAIT), SEEDBED_UNCONFIRMED);
    finish(NULL, in);
    OK(seedbed_client_flush(out, WAIT));
    crash(1);
    put_range(out, "jobs", 6, 7);
    EQ(seedbed_client_close(out, 10), SEEDBED_UNCONFIRMED);
    ck_assert(strstr(seedbed_client_error(), "2 messages are unconfirmed"));
    EQ(outcomes, 7);
}
END_TEST

/* A private group, with and without acknowledgements and a log. */
START_TEST(prefetched_messages_survive_a_restart)
{
    const char *extra = _i / 2 ? "config.durable = yes" : "";
    SeedbedClient *in, *out;
    uint64_t id;

    start(1, 1, extra);
    in = CONSUMER("t", .no_ack = _i % 2);
    out = PRODUCER();
    put_range(out, "t", 1, 10);
    OK(seedbed_client_flush(out, WAIT));
    UNTIL(metrics(in).prefetched == 10);
    id = get(in, 1)->id;
    EQ(seedbed_consumer_ack(in, id), _i % 2 ? SEEDBED_INVALID : SEEDBED_OK);
    OK(seedbed_client_flush(in, WAIT));
    crash(1);
    start(1, 1, extra);
    put_range(out, "t", 11, 20);
    UNTIL(metrics(in).connections == 2);
    for (unsigned i = 2; i <= 20; i++) {
        get(in, i);
    }
    finish(out, in);
}
END_TEST

START_TEST(prefetched_messages_survive_retention)
{
    SeedbedClient *in, *out;

    start(1, 1, "config.connection_timeout = 1 s\nconfig.retention_size = 1");
    out = PRODUCER();
    options.event_loop = true; /* so that it can fall silent */
    in = CONSUMER("t");
    put_range(out, "t", 1, 10);
    UNTIL(!seedbed_client_process(in) && metrics(in).prefetched == 10);
    g_usleep(1600000);
    put_range(out, "t", 11, 13);
    OK(seedbed_client_flush(out, WAIT));
    UNTIL(!seedbed_client_process(in) && metrics(in).connections == 2);
    put_range(out, "t", 14, 14);
    for (unsigned i = 1; i <= 10; i++) {
        EQ(get(in, i)->missed, 0);
    }
    EQ(get(in, 14)->missed, 3);
    finish(out, in);
}
END_TEST

START_TEST(a_slow_job_harms_no_other)
{
    SeedbedClient *in, *out, *dead;
    uint64_t id;

    start(1, 1, "config.ack_timeout = 1 s\nconfig.max_deliveries = 1");
    out = PRODUCER();
    dead = CONSUMER("dead.>", .no_ack = true);
    put_range(out, "jobs", 1, 11);
    OK(seedbed_client_flush(out, WAIT));
    options.event_loop = _i > 0;
    in = CONSUMER("jobs");
    id = get(in, 1)->id;
    get(dead, 1);
    if (_i < 2) {
        EQ(seedbed_consumer_ack(in, id), SEEDBED_STALE);
        ck_assert(strstr(seedbed_client_error(), "ack_timeout"));
        EQ(seedbed_client_flush(in, WAIT), SEEDBED_UNCONFIRMED);
    }
    for (unsigned i = 2; i <= 11; i++) {
        OK(seedbed_consumer_ack(in, get(in, i)->id));
    }
    finish(out, in);
    finish(NULL, dead);
}
END_TEST

START_TEST(a_crash_buries_only_its_cause)
{
    SeedbedClient *out, *dead;
    pid_t worker;

    options.event_loop = true;
    start(1, 1, "config.routing = queue\nconfig.max_deliveries = 1");
    out = PRODUCER();
    dead = CONSUMER("dead.>", .no_ack = true);
    for (unsigned poison = 10; poison <= 500; poison += 10) {
        put_range(out, "t", poison - 9, poison);
        OK(seedbed_client_flush(out, WAIT));
        worker = fork();
        if (worker == 0) {
            SeedbedClient *in = CONSUMER("t");

            for (unsigned i = poison - 9; i < poison; i++) {
                OK(seedbed_consumer_ack(in, get(in, i)->id));
            }
            get(in, poison);
            _exit(0);
        }
        waitpid(worker, NULL, 0);
        get(dead, poison);
    }
    finish(out, dead);
}
END_TEST

START_TEST(blocked_producer)
{
    SeedbedClient *in, *out;

    start(1, 1, "config.buffer_size = 1");
    in = CONSUMER("t", .group = "lazy");
    out = PRODUCER();
    put_range(out, "t", 1, 2);
    UNTIL(seedbed_client_health(out) == SEEDBED_HEALTH_BLOCKED);
    ck_assert(strstr(seedbed_client_error(), "the group lazy"));
    OK(seedbed_consumer_ack(in, get(in, 1)->id));
    OK(seedbed_client_flush(out, WAIT));
    EQ(seedbed_client_health(out), SEEDBED_HEALTH_READY);
    get(in, 2);
    finish(out, in);
}
END_TEST

START_TEST(named_producers)
{
    SeedbedClient *first, *second;

    start(1, 1, "");
    first = PRODUCER(.name = "p");
    put_range(first, "jobs", 1, 3);
    OK(seedbed_client_flush(first, WAIT));
    second = PRODUCER(.name = "p");
    EQ(put(second, "jobs", 0, 1), SEEDBED_INVALID);
    put_range(second, "jobs", 2, 4);
    OK(seedbed_client_flush(second, WAIT));
    EQ(metrics(second).duplicates, 2);
    UNTIL(seedbed_client_health(first) == SEEDBED_HEALTH_FAILED);
    EQ(put(first, "jobs", 4, 1), SEEDBED_FENCED);
    OK(seedbed_client_close(first, WAIT));
    OK(seedbed_client_close(second, WAIT));
}
END_TEST

START_TEST(event_loop)
{
    const SeedbedMessage *message;
    SeedbedClient *in, *out;
    uint64_t sent = 0, got = 0;

    options.event_loop = true;
    OK(seedbed_producer_open(&out, &options, NULL));
    OK(seedbed_consumer_open(&in, &options, "jobs", NULL));
    /* No heartbeat may hide a missing event. */
    start(1, 1, "config.connection_timeout = 1 h");
    while (got < 3000) {
        struct pollfd fds[] = {{seedbed_client_fd(in), POLLIN, 0},
                               {seedbed_client_fd(out), POLLIN, 0}};
        int a = seedbed_client_timeout(in), b = seedbed_client_timeout(out);

        poll(fds, 2, MIN(a, b));
        OK(seedbed_client_process(in));
        OK(seedbed_client_process(out));
        while (sent < 3000 && put(out, "jobs", sent + 1, 4000) == SEEDBED_OK) {
            sent++;
        }
        if (seedbed_consumer_receive(in, &message, 0) == SEEDBED_OK) {
            EQ(message->sequence, ++got);
            OK(seedbed_consumer_touch(in, message->id));
            OK(seedbed_consumer_ack(in, message->id));
        }
    }
    finish(out, in);
}
END_TEST

START_TEST(filter)
{
    TlvInstrument wanted = tlv_instrument_named(2, 1, "AAPL");
    const SeedbedMessage *message;
    SeedbedClient *in, *out;

    start(1, 1, "");
    in = CONSUMER("market_data", .max_unacked = 1,
                  .types = &(uint8_t){TLV_TYPE_TRADE}, .type_count = 1,
                  .instruments = &wanted, .instrument_count = 1);
    out = PRODUCER();
    for (unsigned i = 0; i < 4; i++) {
        TlvInstrument own = i % 2 ? wanted : tlv_instrument_named(2, 1, "X");
        uint8_t bytes[128];
        TlvBuilder builder = tlv_begin(bytes, sizeof bytes);

        if (i < 2) {
            tlv_record_add_quote(&builder, &(TlvQuote){.instrument = own});
        } else {
            tlv_record_add_trade(&builder, &(TlvTrade){.instrument = own});
        }
        EQ(tlv_finish(&builder, &(TlvHeader){0}), TLV_OK);
        OK(seedbed_producer_publish(out, NULL, bytes, builder.size, NULL, 0));
    }
    OK(seedbed_consumer_receive(in, &message, WAIT));
    EQ(message->sequence, 4);
    EQ(metrics(in).filtered, 3);
    finish(out, in);
}
END_TEST

/* Kills each node in turn, until the producer has lost two leaders. */
START_TEST(leaders_die)
{
    /* Any other election would make acknowledgements stale. */
    const char *calm = "config.election_timeout = 1..2 s";
    SeedbedClient *in, *out;
    uint64_t sent = 0, redirects = 0;

    for (unsigned node = 1; node <= 3; node++) {
        start(node, 3, calm);
    }
    for (unsigned node = 1; node <= 2; node++) {
        options.servers = node == 1 ? "unix:1" : "unix:2";
        out = PRODUCER();
        redirects += metrics(out).redirects;
        OK(seedbed_client_close(out, WAIT));
    }
    ck_assert_uint_gt(redirects, 0);
    options.servers = "unix:1, unix:2,unix:3";
    in = CONSUMER("jobs", .max_unacked = 100);
    out = PRODUCER(.on_outcome = count_in_order);
    for (unsigned node = 1; metrics(out).connections < 3; node = node % 3 + 1) {
        put_range(out, "jobs", sent + 1, sent + 1000);
        crash(node);
        put_range(out, "jobs", sent + 1001, sent + 2000);
        sent += 2000;
        OK(seedbed_client_flush(out, WAIT));
        OK(seedbed_client_wait_ready(in, WAIT));
        start(node, 3, calm);
    }
    for (uint64_t i = 1; i <= sent; i++) {
        OK(seedbed_consumer_ack(in, get(in, i)->id));
    }
    finish(out, in);
    EQ(outcomes, sent);
}
END_TEST

START_TEST(options_of_other_versions)
{
    struct {
        SeedbedOptions known;
        uint64_t unknown;
    } newer = {{.size = sizeof newer, .servers = "unix:1"}, 1};
    SeedbedClient *client;

    EQ(seedbed_producer_open(&client, &newer.known, NULL), SEEDBED_INVALID);
    newer.unknown = 0;
    OK(seedbed_producer_open(&client, &newer.known, NULL));
    OK(seedbed_client_close(client, 0));
    options.tls_ca = "beyond the size";
    options.size = offsetof(SeedbedOptions, tls_ca);
    OK(seedbed_consumer_open(&client, &options, "t", NULL));
    EQ(put(client, "t", 1, 1), SEEDBED_INVALID);
    EQ(seedbed_consumer_ack(client, 1), SEEDBED_INVALID);
    OK(seedbed_client_close(client, 0));
    options.size = 0;
    EQ(seedbed_producer_open(&client, &options, NULL), SEEDBED_INVALID);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("seedbed_client");
    TCase *t = tcase_create("client");
    SRunner *runner = srunner_create(suite);
    int failed;

    program = g_canonicalize_filename("seedbed-node", NULL);
    tcase_add_checked_fixture(t, set_up, tear_down);
    tcase_add_test(t, all_sizes);
    tcase_add_test(t, work_goes_on_between_calls);
    tcase_add_test(t, refusals);
    tcase_add_test(t, outage);
    tcase_add_loop_test(t, prefetched_messages_survive_a_restart, 0, 4);
    tcase_add_test(t, prefetched_messages_survive_retention);
    tcase_add_test(t, named_producers);
    tcase_add_test(t, event_loop);
    tcase_add_test(t, filter);
    tcase_add_test(t, leaders_die);
    tcase_add_test(t, options_of_other_versions);
    tcase_add_loop_test(t, a_slow_job_harms_no_other, 0, 3);
    tcase_add_test(t, a_crash_buries_only_its_cause);
    tcase_add_test(t, blocked_producer);
    tcase_add_test(t, a_stopped_broker_blocks_no_call);
    suite_add_tcase(suite, t);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
