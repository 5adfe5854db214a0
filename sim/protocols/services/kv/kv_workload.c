/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses operations of the key-value service and reads the answers. The client
 * loop does the rest. */
#include "sim/protocols/services/kv/kv_workload.h"

#include <glib.h>
#include <inttypes.h>
#include <string.h>

#include "netmodel/distribution.h"
#include "netmodel/zipf.h"
#include "nodes/client_loop.h"
#include "nodes/cold.h"
#include "nodes/services/kv/kv_wire.h"
#include "nodes/service/service_client.h"

#define REPLY_MAX ((size_t)2 << 20)
#define VERBS     5u

typedef struct Client {
    ServiceClient service;
    NodeId self;
    uint64_t incarnation, next_value;
    /* Settings. */
    uint64_t keys, zipf_milli, value_size;
    uint64_t values; /* number of different ones; 0: each is new */
    uint64_t weight[VERBS], weight_sum;

    Zipf zipf;    /* of the keys, if they are not uniform */
    char key[24]; /* from here on: about the last operation */
    Bytes *value, *expected, *request;
} Client;

static Bytes *encode(Client *client, ClientCall *call, KvRequest *request);
static KvVerb draw_verb(const Client *client, Stream *dice);
static Bytes *draw_value(Client *client, Stream *dice);
static char *put_number(char *out, uint64_t number);

static void
client_step(void *node, const Input *input, Effects *fx)
{
    Client *client = node;

    if (input->kind == INPUT_START) {
        client->incarnation = input->start.incarnation;
        client->next_value = 1;
    }
    client_loop_step(client->service.loop, input, fx);
}

static void
next(void *node, ClientCall *call, Stream *dice)
{
    Client *client = node;
    uint64_t key = client->zipf_milli > 0 ? zipf_draw(&client->zipf, dice)
                                          : stream_below(dice, client->keys);
    KvRequest request = {.id = call->id, .verb = draw_verb(client, dice)};

    g_clear_pointer(&client->value, bytes_unref);
    g_clear_pointer(&client->expected, bytes_unref);
    g_clear_pointer(&client->request, bytes_unref);
    client->key[0] = 'k';
    request.key = slice_of(
        client->key, (size_t)(put_number(client->key + 1, key) - client->key));
    if (request.verb != KV_VERB_READ && request.verb != KV_VERB_DELETE) {
        client->value = draw_value(client, dice);
        request.value = slice_bytes(client->value);
    }
    if (request.verb == KV_VERB_CAS) {
        /* Half of them expect that the key is missing, which is true at the
         * beginning and after deletes. The others expect a recent value. */
        request.expect_absent =
            stream_below(dice, 2) == 0 ||
            (client->values == 0 && client->next_value <= 2);
        if (!request.expect_absent) {
            uint64_t keep = client->next_value;

            client->next_value -= 2;
            client->expected = draw_value(client, dice);
            client->next_value = keep;
            request.expected = slice_bytes(client->expected);
        }
    }
    client->request = encode(client, call, &request);
    call->operation = request.verb;
    call->key = request.key;
    call->value = request.value;
    call->expected = request.expected;
    call->expects_absent = request.expect_absent;
    call->request = slice_bytes(client->request);
}

/* Packs @request with what belongs to the session. If the client needs one,
 * another request comes before it. */
static Bytes *
encode(Client *client, ClientCall *call, KvRequest *request)
{
    const KvRequest open = {.verb = KV_VERB_OPEN};
    ServiceSession *session = &client->service.session;
    size_t before;
    Bytes *bytes;

    service_client_number(session, client->service.loop, call);
    request->session = session->id;
    request->serial = session->serial;
    request->acknowledged = session->acknowledged;
    before = session->opens ? kv_wire_request_size(&open) : 0;
    bytes = bytes_new(before + kv_wire_request_size(request));
    if (session->opens) {
        kv_wire_put_request(&open, bytes->data);
    }
    kv_wire_put_request(request, bytes->data + before);
    return bytes;
}

static KvVerb
draw_verb(const Client *client, Stream *dice)
{
    uint64_t draw = stream_below(dice, client->weight_sum);
    unsigned verb = 0;

    while (draw >= client->weight[verb]) {
        draw -= client->weight[verb];
        verb++;
    }
    return (KvVerb)verb;
}

/* Draws one of a few values, or makes one that no other write has:
 * "<client>.<number>." filled up with 'x', and
 * "<client>-<incarnation>.<number>." after a restart. */
static Bytes *
draw_value(Client *client, Stream *dice)
{
    char text[80];
    char *end = put_number(text, client->self);
    size_t length, size;
    Bytes *value;

    if (client->values > 0) {
        uint64_t number = stream_below(dice, client->values);

        size = number > 0 ? (size_t)(put_number(text, number) - text) : 0;
        value = bytes_new(size);
        memcpy(value->data, text, size);
        return value;
    }
    if (client->incarnation > 1) {
        *end++ = '-';
        end = put_number(end, client->incarnation);
    }
    *end++ = '.';
    end = put_number(end, client->next_value++);
    *end++ = '.';
    length = (size_t)(end - text);
    size = MAX(length, client->value_size);
    value = bytes_new(size);
    memset(value->data, 'x', size);
    memcpy(value->data, text, length);
    return value;
}

/* Writes up to 20 decimal digits. With printf(), a client would need half as
 * much time again. */
static char *
put_number(char *out, uint64_t number)
{
    char digits[20];
    unsigned count = 0;

    do {
        digits[count++] = (char)('0' + number % 10);
        number /= 10;
    } while (number > 0);
    while (count > 0) {
        *out++ = digits[--count];
    }
    return out;
}

static void *
client_make(const NodeSetup *setup, char *error, size_t error_size)
{
    Client *client = g_new0(Client, 1);
    const uint64_t most = UINT32_MAX;
    uint64_t *weight = client->weight;
    const ConfigKey keys[] = {
        {"keys", CONFIG_COUNT, &client->keys, 1, most, ""},
        {"zipf_milli", CONFIG_COUNT, &client->zipf_milli, 0, most, ""},
        {"value_size", CONFIG_COUNT, &client->value_size, 1, KV_VALUE_MAX, ""},
        {"values", CONFIG_COUNT, &client->values, 0, UINT32_MAX, "0"},
        {"read", CONFIG_COUNT, &weight[KV_VERB_READ], 0, most, ""},
        {"write", CONFIG_COUNT, &weight[KV_VERB_WRITE], 0, most, ""},
        {"cas", CONFIG_COUNT, &weight[KV_VERB_CAS], 0, most, ""},
        {"append", CONFIG_COUNT, &weight[KV_VERB_APPEND], 0, most, ""},
        {"delete", CONFIG_COUNT, &weight[KV_VERB_DELETE], 0, most, ""},
        {"sessions", CONFIG_SWITCH, &client->service.session.used, 0, 0, ""}};

    client->service =
        (ServiceClient){.protocol = {.channel = CHANNEL_CLIENT, .next = next},
                        .reply_max = REPLY_MAX};
    if (!service_client_init(&client->service, setup, keys, G_N_ELEMENTS(keys),
                             error, error_size)) {
        g_free(client);
        return NULL;
    }
    client->self = setup->self;
    for (unsigned i = 0; i < VERBS; i++) {
        client->weight_sum += weight[i];
    }
    g_assert(client->weight_sum > 0 && client->keys > 0);
    if (client->zipf_milli > 0) {
        zipf_init(&client->zipf, (unsigned)MIN(client->keys, ZIPF_RANKS_MAX),
                  (unsigned)client->zipf_milli);
    }
    return client;
}

static void
client_free(void *node)
{
    Client *client = node;

    service_client_clear(&client->service);
    bytes_unref(client->value);
    bytes_unref(client->expected);
    bytes_unref(client->request);
    zipf_clear(&client->zipf);
    g_free(client);
}

char *
kv_workload_settings(const ClientGroup *group)
{
    const unsigned *weight = group->weight;

    return g_strdup_printf("keys=%u\nzipf_milli=%u\nvalue_size=%" PRIu64 "\n"
                           "values=%u\n"
                           "read=%u\nwrite=%u\ncas=%u\nappend=%u\ndelete=%u\n",
                           group->keys, group->zipf_milli, group->value_size,
                           group->values, weight[KV_VERB_READ],
                           weight[KV_VERB_WRITE], weight[KV_VERB_CAS],
                           weight[KV_VERB_APPEND], weight[KV_VERB_DELETE]);
}

const NodeProgram kv_workload_program = {
    .abi = NODE_ABI,
    .name = "client",
    .summary = "clients of the key-value service",
    .make = client_make,
    .step = client_step,
    .free = client_free,
};
