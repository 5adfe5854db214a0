/* SPDX-License-Identifier: Apache-2.0 */
/* A small example of a client program. The clients greet nodes that run echo
 * (echo.c), and are told how many greetings that node has counted.
 *
 * A scenario runs it with
 *
 *     nodes: {program: echo}
 *     clients: [{program: echo, think: 5 ms, config: {size: 64 B}}]
 *
 * Greetings are datagrams, so they can be lost, and so can answers. A greeting
 * that is counted twice does no harm. So the loop may send it again, to another
 * node. */
#include "echo_client.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/client_loop.h"

enum { GREETING = 'g', ANSWER = 'a' };

/* Both messages are a word, a count and the id of the call, 17 bytes. Behind
 * them a greeting has zeros, up to its size. The answer repeats all but the
 * count. */
enum { GREETING_MIN = 17, GREETING_MAX = 1024 };

typedef struct EchoClient {
    ClientLoop *loop;
    uint64_t size; /* of a greeting */
    uint8_t greeting[GREETING_MAX];
} EchoClient;

static void
next(void *node, ClientCall *call, Stream *dice)
{
    EchoClient *client = node;

    (void)dice; /* all greetings are alike */
    client->greeting[0] = GREETING;
    memcpy(client->greeting + 9, &call->id, 8);
    call->operation = CLIENT_GREET;
    call->request = slice_of(client->greeting, client->size);
    call->repeat = true;
}

static void
answer(void *node, Slice bytes, Effects *fx)
{
    EchoClient *client = node;
    uint64_t count, id;
    char text[24];
    Slice value;

    if (bytes.size != client->size || bytes.data[0] != ANSWER) {
        return;
    }
    memcpy(&count, bytes.data + 1, 8);
    memcpy(&id, bytes.data + 9, 8);
    snprintf(text, sizeof text, "%llu", (unsigned long long)count);
    value = slice_text(text);
    client_loop_end(client->loop, id, CLIENT_OK, &value, fx);
}

static const ClientProtocol protocol = {
    .channel = CHANNEL_ECHO, .datagrams = true, .next = next, .answer = answer};

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    EchoClient *client = calloc(1, sizeof *client);
    const ConfigKey keys[] = {{"size", CONFIG_SIZE, &client->size, GREETING_MIN,
                               GREETING_MAX, "bytes of a greeting"}};

    client->size = GREETING_MIN;
    client->loop =
        client_loop_new(setup, &protocol, client, keys, 1, error, error_size);
    if (client->loop == NULL) {
        free(client);
        return NULL;
    }
    return client;
}

static void
step(void *node, const Input *input, Effects *fx)
{
    EchoClient *client = node;

    client_loop_step(client->loop, input, fx);
}

static void
destroy(void *node)
{
    EchoClient *client = node;

    client_loop_free(client->loop);
    free(client);
}

const NodeProgram echo_client_program = {
    NODE_ABI, "echo-client", "greet nodes that run echo", make, step, destroy};
