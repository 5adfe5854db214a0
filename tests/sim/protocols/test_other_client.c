/* SPDX-License-Identifier: Apache-2.0 */
/* A client program that somebody adds: it talks to the key-value service with
 * streams and a client loop. Its operations succeed while leaders crash, and
 * its history is judged by the model that it brings. */
#include <check.h>
#include <string.h>

#include "nodes/client_loop.h"
#include "nodes/frame.h"
#include "nodes/services/kv/kv_wire.h"
#include "nodes/service/service_wire.h"
#include "sim/companion/companion.h"
#include "sim/linearizability/linear_models.h"
#include "sim/run/run.h"

#define REPLY_MAX 4096u

typedef struct Client {
    ClientLoop *loop;
    Frame frame;
    bool lies; /* reads are said to find another value */
    char value[24];
    uint8_t request[200];
} Client;

/* Writes numbers and reads them, in turn. */
static void
next(void *node, ClientCall *call, Stream *dice)
{
    Client *client = node;
    bool reads = stream_below(dice, 2) == 0;
    KvRequest request = {.id = call->id,
                         .verb = reads ? KV_VERB_READ : KV_VERB_WRITE,
                         .key = slice_text("k")};

    if (!reads) {
        g_snprintf(client->value, sizeof(client->value), "%" G_GUINT64_FORMAT,
                   stream_u64(dice));
        request.value = slice_text(client->value);
    }
    g_assert(kv_wire_request_size(&request) <= sizeof(client->request));
    kv_wire_put_request(&request, client->request);
    call->operation = reads ? CLIENT_READ : CLIENT_WRITE;
    call->key = request.key;
    call->value = request.value;
    call->request = slice_of(client->request, kv_wire_request_size(&request));
    call->repeat = reads;
}

static void
answer(void *node, Slice bytes, Effects *fx)
{
    Client *client = node;
    Slice message;

    frame_feed(&client->frame, bytes);
    while (frame_next(&client->frame, &message) == FRAME_READY) {
        ServiceReply reply;

        ck_assert(service_wire_decode(message, &reply));
        if (reply.status == SERVICE_NOT_LEADER ||
            reply.status == SERVICE_BUSY) {
            client_loop_retry(client->loop, reply.id, reply.leader);
            continue;
        }
        if (client->lies && !reply.absent) {
            reply.value = slice_text("a lie");
        }
        client_loop_end(client->loop, reply.id,
                        reply.status == SERVICE_OK ? CLIENT_OK : CLIENT_INFO,
                        reply.absent ? NULL : &reply.value, fx);
    }
}

static void
opened(void *node)
{
    Client *client = node;

    frame_clear(&client->frame);
    frame_init(&client->frame, REPLY_MAX);
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    static const ClientProtocol protocol = {.channel = CHANNEL_CLIENT,
                                            .next = next,
                                            .answer = answer,
                                            .opened = opened};
    Client *client = g_new0(Client, 1);
    const ConfigKey keys[] = {{"lies", CONFIG_SWITCH, &client->lies, 0, 0, ""}};

    client->loop =
        client_loop_new(setup, &protocol, client, keys, 1, error, error_size);
    frame_init(&client->frame, REPLY_MAX);
    return client;
}

static void
step(void *node, const Input *input, Effects *fx)
{
    client_loop_step(((Client *)node)->loop, input, fx);
}

static void
destroy(void *node)
{
    Client *client = node;

    client_loop_free(client->loop);
    frame_clear(&client->frame);
    g_free(client);
}

static const NodeProgram program = {.abi = NODE_ABI,
                                    .name = "other",
                                    .summary = "a client for tests",
                                    .make = make,
                                    .step = step,
                                    .free = destroy};
static const CompanionClient clients[] = {
    {.name = "other", .program = &program, .model = &linear_models_kv}, {0}};
static const Companion companion = {.name = "other", .clients = clients};

static void
run(const char *set, uint64_t seed, RunResult *result)
{
    static const char text[] =
        "duration: 10 s\n"
        "nodes: {count: 3}\n"
        "network: {links: delay 1ms 1ms loss 1%}\n"
        "clients:\n"
        "  - {program: other, count: 3, think: 5 ms, timeout: 2 s}\n"
        "  - {program: other, rate: 20/s, timeout: 1 s}\n"
        "faults: {random: [{kind: crash, nodes: leader, every: 2 s, for: 1 "
        "s}]}\n";
    GError *error = NULL;
    RunOptions options;

    run_options_init(&options);
    options.seed = seed;
    options.no_folder = options.no_fork = true;
    options.scenario_given = scenario_parse(text, strlen(text), "x.yaml", &set,
                                            set != NULL, seed, &error);
    ck_assert_msg(error == NULL, "%s", error != NULL ? error->message : "");
    run_scenario(&options, result, &error);
    ck_assert_msg(error == NULL, "%s", error != NULL ? error->message : "");
    scenario_free((Scenario *)options.scenario_given);
}

START_TEST(operations_succeed_beside_crashes)
{
    static RunResult result, again;
    uint64_t seed = (uint64_t)_i;

    run(NULL, seed, &result);
    run(NULL, seed, &again);
    ck_assert_msg(result.verdict == RUN_PASS, "%s: %s",
                  result.violations[0].check, result.violations[0].message);
    ck_assert(digest_equal(result.digest, again.digest));
    ck_assert_uint_gt(result.faults[FAULT_CRASH].applied, 0);
    ck_assert_uint_gt(run_metric(&result, "operations_ok"), 500);
}
END_TEST

START_TEST(its_history_is_judged)
{
    static RunResult result;

    run("clients.1.config.lies=on", 1, &result);
    ck_assert_int_eq(result.verdict, RUN_VIOLATED);
    ck_assert_str_eq(result.violations[0].check, "linearizability");
}
END_TEST

static Suite *
other_client_suite(void)
{
    Suite *suite = suite_create("other_client");
    TCase *tcase = tcase_create("other_client");

    tcase_add_loop_test(tcase, operations_succeed_beside_crashes, 1, 21);
    tcase_add_test(tcase, its_history_is_judged);
    suite_add_tcase(suite, tcase);
    return suite;
}

int
main(void)
{
    SRunner *runner = srunner_create(other_client_suite());
    int failed;

    companion_add(&companion);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? 0 : 1;
}
