/* SPDX-License-Identifier: Apache-2.0 */
/* Tests a client loop with nodes that answer, refuse, are silent or break
 * streams: how many operations end in which way, and which nodes are asked. */
#include <check.h>
#include <glib.h>
#include <string.h>

#include "nodes/client_loop.h"
#include "nodes/probes.h"

#define NODES 3u
#define SELF  (NODES + 1)
#define DELAY SIM_MS /* in each direction */
#define FAR   (50 * SIM_MS)

/* A node by a letter:
 *   a  answers                    f  answers that the operation failed
 *   l  leads: answers             r  refuses and names the leader, node 3
 *   s  is silent                  b  breaks the stream when asked
 *   d  is down: no stream opens
 *   c  is cut off: a stream neither opens nor breaks
 *   h  is far away, is silent for 4 s, and then answers
 *   g  is 150 ms away, and answers after two round trips
 *   w  answers after 600 ms       v  does so only for every tenth request
 *   o  is busy at first, and then loses one request
 *   m  answers that a condition did not hold, which counts as a failure
 *   u  does not know whether it happened
 *   e  refuses, but an earlier node may have done it */
typedef struct Row {
    const char *config;
    const char *nodes;
    const char *how;  /* d: by datagrams; r: requests can be repeated;
                       * x: answers are exact then, too;
                       * p: the next call is due at the next full second;
                       * n: no call is due until an answer has come */
    const char *want; /* in 10 s: operations begun, ended ok, fail and info */
} Row;

static const Row rows[] = {
    /* Closed loops: 2 ms for the messages and 8 ms between operations. */
    {"think=8 ms", "aaa", "", "1000: 1000 0 0"},
    {"think=8 ms", "aaa", "d", "1000: 1000 0 0"},
    {"think=8 ms, outstanding=4", "aaa", "", "4000: 4000 0 0"},
    {"think=8 ms, start=2 s, stop=4 s", "aaa", "", "200: 200 0 0"},
    /* Open loops: 1000 operations on average, with a deviation of 32. They do
     * not wait for answers. */
    {"interval=10 ms", "aaa", "", "992: 992 0 0"},
    {"interval=10 ms, timeout=2 s", "sss", "d", "975: 0 0 800"},
    {"interval=10 ms, timeout=5 s", "sss", "dr", "963: 0 0 490"},
    /* The program says when calls are due. */
    {"think=8 ms, outstanding=4", "aaa", "p", "10: 10 0 0"},
    {"think=3 s", "aaa", "p", "4: 4 0 0"},
    {"interval=10 ms", "aaa", "p", "10: 10 0 0"},
    {"think=8 ms", "aaa", "n", "1000: 1000 0 0"},
    {"think=8 ms", "sss", "n", "1: 0 0 1"},
    {"interval=10 ms", "sss", "n", "1: 0 0 1"},
    /* All nodes are silent, or all are down. In the second case, nothing was
     * sent. */
    {"timeout=1 s", "sss", "", "10: 0 0 9"},
    {"timeout=1 s", "ddd", "", "10: 0 9 0"},
    /* One node answers. Requests that can be repeated succeed there, and the
     * client stays with it. */
    {"think=10 ms, retry=100 ms", "ass", "r", "823: 823 0 0"},
    {"think=10 ms, retry=100 ms", "sas", "dr", "834: 834 0 0"},
    {"think=10 ms", "bba", "r", "828: 827 0 0"},
    {"think=10 ms", "bba", "", "831: 827 0 3"},
    {"think=10 ms", "dda", "", "832: 832 0 0"},
    /* Two nodes are cut off. The client gives up connecting to them. */
    {"think=10 ms, retry=100 ms", "cca", "r", "824: 823 0 0"},
    {"think=10 ms, timeout=1 s", "cca", "", "811: 811 0 0"},
    {"interval=10 ms, timeout=1 s", "cca", "", "986: 986 0 0"},
    {"timeout=1 s", "ccc", "r", "10: 0 9 0"},
    /* All are silent for 4 s. Operations that begin meanwhile end too late,
     * which is not the fault of the nodes. */
    {"interval=10 ms, timeout=1 s", "hhh", "", "964: 581 0 376"},
    {"interval=10 ms, timeout=1 s", "hhh", "r", "911: 586 0 312"},
    {"interval=10 ms, timeout=1 s", "hhh", "dr", "979: 635 0 335"},
    /* Refused: the operation had no effect, and the leader is asked. */
    {"think=10 ms", "rrl", "", "833: 833 0 0"},
    {"think=10 ms", "rrl", "d", "834: 833 0 0"},
    {"timeout=1 s", "rrr", "", "10: 0 9 0"},
    /* It failed at node 3, but may have happened at an earlier node that was
     * silent. */
    {"think=1 s", "fff", "r", "10: 0 10 0"},
    {"think=20 s, retry=100 ms", "ssf", "r", "1: 0 0 1"},
    {"think=20 s, retry=100 ms", "ssm", "r", "1: 0 0 1"},
    /* It did not happen there either if nodes recognise the request. */
    {"think=20 s, retry=100 ms", "ssf", "rx", "1: 0 1 0"},
    {"think=20 s, retry=100 ms", "ssm", "rx", "1: 0 1 0"},
    {"timeout=1 s", "sss", "rx", "10: 0 0 9"},
    /* Nodes that don't know are believed, unless requests can be repeated. */
    {"think=1 s", "uuu", "r", "10: 0 0 10"},
    {"think=1 s", "uua", "rx", "10: 10 0 0"},
    {"think=1 s", "eee", "rx", "10: 0 10 0"},
    {"think=20 s, retry=100 ms", "sse", "rx", "1: 0 0 1"},
    {"think=20 s, retry=100 ms", "uue", "rx", "1: 0 0 1"},
    /* Distant or slow leaders are reached, although followers answer soon. */
    {"interval=10 ms", "ggg", "", "931: 856 0 17"},
    {"interval=10 ms", "rrg", "r", "989: 791 67 70"},
    {"think=10 ms", "rrw", "r", "15: 11 0 3"},
    {"interval=10 ms", "rrv", "r", "951: 943 0 1"},
    /* The same with the other policies. */
    {"interval=10 ms, retry_policy=fixed", "ggg", "", "937: 0 850 0"},
    {"think=10 ms, retry_policy=fixed", "rrw", "r", "10: 0 0 9"},
    {"think=10 ms, retry_policy=fixed, retry=700 ms", "rrw", "r", "17: 16 0 0"},
    {"think=10 ms, retry_policy=none", "rrw", "r", "17: 16 0 0"},
    {"think=10 ms, retry_policy=none", "bba", "r", "831: 827 0 3"},
    {"think=1 s, retry_policy=none", "uua", "rx", "10: 0 0 10"},
    /* A lost datagram does not keep the window of one request closed. */
    {"interval=10 ms", "ooo", "dr", "944: 943 0 0"},
    {"interval=10 ms", "ooo", "d", "973: 970 1 1"},
    /* No request is sent with enough time left to outlast the patience. */
    {"interval=400 us, stop=5 s, retry=1 s, retry_policy=fixed", "ass", "",
     "12330: 4731 2476 5123"},
    /* A stream has half of the time-out to open. */
    {"think=10 ms, retry=900 ms, retry_policy=fixed", "cca", "",
     "790: 790 0 0"},
};

/* An event that will reach the client. */
typedef struct Coming {
    SimTime at;
    LinkId link;
    LinkState state; /* 0: an answer */
    uint8_t answer[9];
} Coming;

typedef struct Client {
    ClientLoop *loop;
    uint8_t request[8];
    bool repeat, exact, paced, waits;
    unsigned calls;
    unsigned overlaps; /* operations that began while others were under way */
} Client;

typedef struct World {
    const char *nodes;
    bool datagrams;
    GArray *coming;
    SimTime now, timer;
    unsigned counts[4]; /* operations begun, and by ClientOutcome */
    unsigned requests;
    bool busy[5000];
} World;

static void
next(void *user, ClientCall *call, Stream *dice)
{
    Client *client = user;
    uint64_t oldest = client_loop_oldest(client->loop);

    (void)dice;
    ck_assert(oldest == UINT64_MAX || oldest < call->id);
    client->overlaps += oldest != UINT64_MAX;
    memcpy(client->request, &call->id, 8);
    call->operation = CLIENT_READ;
    call->key = slice_text("k");
    call->request = slice_of(client->request, 8);
    call->repeat = client->repeat;
    call->exact = client->exact;
    if (client->paced || client->waits) {
        client_loop_due(client->loop,
                        client->waits ? SIM_NEVER : ++client->calls * SIM_S);
    }
}

static void
answer(void *user, Slice bytes, Effects *fx)
{
    Client *client = user;
    Slice value = slice_text("v");
    uint64_t id;

    ck_assert_uint_eq(bytes.size, 9);
    memcpy(&id, bytes.data, 8);
    if (bytes.data[8] == 'r') {
        client_loop_retry(client->loop, id, 3);
    } else if (bytes.data[8] == 'o') {
        client_loop_retry(client->loop, id, client_loop_node(client->loop));
    } else if (bytes.data[8] == 'u') {
        client_loop_doubt(client->loop, id, fx);
    } else if (bytes.data[8] == 'e') {
        client_loop_refuse(client->loop, id, fx);
    } else {
        client_loop_end(client->loop, id,
                        bytes.data[8] == 'f'   ? CLIENT_FAIL
                        : bytes.data[8] == 'm' ? CLIENT_MISMATCH
                                               : CLIENT_OK,
                        &value, fx);
    }
    if (client->waits) {
        client_loop_due(client->loop, 0);
    }
}

static void
come(World *world, LinkId link, LinkState state, uint64_t id, char word)
{
    bool slow = state == 0 && (word == 'g' || word == 'w');
    SimTime took = slow          ? 600 * SIM_MS
                   : word == 'g' ? 300 * SIM_MS
                   : word == 'h' ? 2 * FAR
                                 : 2 * DELAY;
    Coming coming = {.at = world->now + took, .link = link, .state = state};
    unsigned place = world->coming->len;

    while (place > 0 &&
           g_array_index(world->coming, Coming, place - 1).at > coming.at) {
        place--;
    }
    memcpy(coming.answer, &id, 8);
    coming.answer[8] = (uint8_t)word;
    g_array_insert_val(world->coming, place, coming);
}

/* Returns how @node treats the request with this @number, from 1. */
static char
word_of(char node, unsigned number)
{
    if (node == 'o') {
        return "osa"[MIN(number, 3) - 1];
    }
    if (node == 'v') {
        return number % 10 == 0 ? 'w' : 'a';
    }
    return node;
}

static void
carry(World *world, const Effect *effect)
{
    const uint64_t *values = effect->probe.values;
    LinkId link =
        effect->kind == EFFECT_SEND ? effect->send.link : effect->stream.link;
    char node;

    if (effect->kind == EFFECT_TIMER) {
        ck_assert_uint_eq(effect->timer.id, CLIENT_LOOP_TIMER);
        world->timer = effect->timer.at;
    } else if (effect->kind == EFFECT_PROBE) {
        bool begins = effect->probe.id == PROBE_CLIENT_INVOKE;

        ck_assert_uint_eq(values[0] % 2, 1); /* the second of two clients */
        ck_assert(world->busy[values[0]] != begins);
        world->busy[values[0]] = begins;
        world->counts[begins                         ? 0
                      : values[1] == CLIENT_MISMATCH ? CLIENT_FAIL
                                                     : values[1]]++;
    } else if (effect->kind == EFFECT_OPEN || effect->kind == EFFECT_SEND) {
        uint64_t id = 0;

        ck_assert_uint_ge(link_peer(link), 1);
        ck_assert_uint_le(link_peer(link), NODES);
        ck_assert_int_ne(link_is_stream(link), world->datagrams);
        node = world->nodes[link_peer(link) - 1];
        if (effect->kind == EFFECT_OPEN) {
            if (node != 'c') {
                come(world, link, node == 'd' ? LINK_RESET : LINK_UP, 0, node);
            }
            return;
        }
        if (node == 'b') {
            come(world, link, LINK_RESET, 0, node);
            return;
        }
        for (unsigned i = 0; i < effect->part_count; i++) {
            char word = word_of(node, ++world->requests);

            memcpy(&id, effect->parts[i].data, 8);
            if (word != 's' && (word != 'h' || world->now >= 4 * SIM_S)) {
                come(world, link, 0, id, word);
            }
        }
    }
}

/* Returns the next event, in the order of time, or false if there is
 * none. */
static bool
happen(World *world, Input *input, Coming *coming)
{
    if (world->coming->len > 0) {
        *coming = g_array_index(world->coming, Coming, 0);
    }
    if (world->coming->len == 0 || world->timer < coming->at) {
        world->now = MAX(world->timer, world->now);
        world->timer = SIM_NEVER;
        *input = (Input){.kind = INPUT_TIMER, .timer = {CLIENT_LOOP_TIMER}};
    } else {
        g_array_remove_index(world->coming, 0);
        world->now = coming->at;
        *input =
            (Input){.kind = INPUT_LINK, .link = {coming->link, coming->state}};
        if (coming->state == 0) {
            *input = (Input){.kind = INPUT_MESSAGE,
                             .message = {coming->link, CHANNEL_ECHO,
                                         slice_of(coming->answer, 9)}};
        }
    }
    return world->now < 10 * SIM_S;
}

static void
run(World *world, const Row *row)
{
    const ClientProtocol protocol = {.channel = CHANNEL_ECHO,
                                     .datagrams = strchr(row->how, 'd') != NULL,
                                     .next = next,
                                     .answer = answer};
    g_autofree char *config = g_strdup_printf("clients=2\n%s\n", row->config);
    NodeSetup setup = {.self = SELF + 1, .node_count = NODES, .config = config};
    Client client = {.repeat = strchr(row->how, 'r') != NULL,
                     .paced = strchr(row->how, 'p') != NULL,
                     .waits = strchr(row->how, 'n') != NULL,
                     .exact = strchr(row->how, 'x') != NULL};
    char error[100] = "";
    Input input = {.kind = INPUT_START, .start = {.incarnation = 1}};
    Coming coming;
    Effects fx;

    g_strdelimit(config, ",", '\n');
    *world = (World){.nodes = row->nodes,
                     .datagrams = protocol.datagrams,
                     .timer = SIM_NEVER,
                     .coming = g_array_new(FALSE, FALSE, sizeof(Coming))};
    client.loop = client_loop_new(&setup, &protocol, &client, NULL, 0, error,
                                  sizeof(error));
    ck_assert_msg(client.loop != NULL, "%s", error);
    effects_init(&fx);
    for (uint64_t step = 0;; step++) {
        ck_assert_uint_lt(step, 100000); /* the loop must not spin */
        input.now = world->now;
        input.dice = (Dice){77, step};
        client_loop_step(client.loop, &input, &fx);
        for (unsigned i = 0; i < fx.count; i++) {
            carry(world, &fx.items[i]);
        }
        effects_reset(&fx);
        if (!happen(world, &input, &coming)) {
            break;
        }
    }
    if (strstr(row->config, "interval") == NULL && !client.paced) {
        ck_assert_int_eq(client.overlaps > 0,
                         strstr(row->config, "outstanding") != NULL);
    }
    effects_clear(&fx);
    client_loop_free(client.loop);
    g_array_free(world->coming, TRUE);
}

START_TEST(operations_begin_and_end)
{
    static World world;
    const unsigned *counts = world.counts;
    g_autofree char *said = NULL;

    run(&world, &rows[_i]);
    said = g_strdup_printf("%u: %u %u %u", counts[0], counts[CLIENT_OK],
                           counts[CLIENT_FAIL], counts[CLIENT_INFO]);
    ck_assert_msg(strcmp(said, rows[_i].want) == 0, "\"%s\", %s: %s, not %s",
                  rows[_i].config, rows[_i].nodes, said, rows[_i].want);
}
END_TEST

START_TEST(a_wrong_setting_is_told)
{
    static const ClientProtocol protocol = {.next = next, .answer = answer};
    NodeSetup setup = {
        .self = SELF, .node_count = NODES, .config = "retry=soon\n"};
    uint64_t size = 0;
    const ConfigKey key = {"size", CONFIG_SIZE, &size, 1, 9, ""};
    char error[100];

    ck_assert_ptr_null(client_loop_new(&setup, &protocol, NULL, &key, 1, error,
                                       sizeof(error)));
    ck_assert_ptr_nonnull(strstr(error, "retry: found \"soon\""));
    setup.config = "size=12\n";
    ck_assert_ptr_null(client_loop_new(&setup, &protocol, NULL, &key, 1, error,
                                       sizeof(error)));
    ck_assert_str_eq(error, "size: found \"12\", expected 1 to 9 bytes");
}
END_TEST

static Suite *
client_loop_suite(void)
{
    Suite *suite = suite_create("client_loop");
    TCase *tcase = tcase_create("client_loop");

    tcase_add_loop_test(tcase, operations_begin_and_end, 0, G_N_ELEMENTS(rows));
    tcase_add_test(tcase, a_wrong_setting_is_told);
    suite_add_tcase(suite, tcase);
    return suite;
}

int
main(void)
{
    SRunner *runner = srunner_create(client_loop_suite());
    int failed;

    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? 0 : 1;
}
