/* SPDX-License-Identifier: Apache-2.0 */
/* A client program with an input, for test_input.sh. Each line is a time in
 * milliseconds at which it greets a node that runs echo. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/client_loop.h"
#include "nodes/node_companion.h"

typedef struct Timetable {
    ClientLoop *loop;
    const char *rest;
    uint8_t greeting[17];
} Timetable;

static void
read_time(Timetable *table)
{
    char *end;
    SimTime at = strtoull(table->rest, &end, 10) * SIM_MS;

    client_loop_due(table->loop, end != table->rest ? at : SIM_NEVER);
    table->rest = end;
}

static void
next(void *node, ClientCall *call, Stream *dice)
{
    Timetable *table = node;

    (void)dice;
    table->greeting[0] = 'g';
    memcpy(table->greeting + 9, &call->id, 8);
    call->operation = CLIENT_GREET;
    call->request = slice_of(table->greeting, sizeof table->greeting);
    read_time(table);
}

static void
answer(void *node, Slice bytes, Effects *fx)
{
    uint64_t id;

    memcpy(&id, bytes.data + 9, 8);
    client_loop_end(((Timetable *)node)->loop, id, CLIENT_OK, NULL, fx);
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    static const ClientProtocol protocol = {.channel = CHANNEL_ECHO,
                                            .datagrams = true,
                                            .next = next,
                                            .answer = answer};
    Timetable *table;
    unsigned line = 1;

    if (setup->input == NULL) {
        snprintf(error, error_size, "input:0: expected times");
        return NULL;
    }
    for (const char *at = setup->input->text; *at != '\0'; at++) {
        line += *at == '\n';
        if (strchr("0123456789\n", *at) == NULL) {
            snprintf(error, error_size, "input:%u: expected a time", line);
            return NULL;
        }
    }
    setup->input->taken = true;
    table = calloc(1, sizeof *table);
    table->rest = setup->input->text;
    table->loop =
        client_loop_new(setup, &protocol, table, NULL, 0, error, error_size);
    read_time(table);
    return table;
}

static void
step(void *node, const Input *input, Effects *fx)
{
    client_loop_step(((Timetable *)node)->loop, input, fx);
}

static void
destroy(void *node)
{
    client_loop_free(((Timetable *)node)->loop);
    free(node);
}

NODE_EXPORT const NodeCompanion *
seedbed_companion(void)
{
    static const NodeProgram program = {
        NODE_ABI, "timetable", "greet at given times", make, step, destroy};
    static const NodeClient clients[] = {{"timetable", &program, NULL}, {0}};
    static const NodeCompanion companion = {.abi = COMPANION_ABI,
                                            .size = sizeof companion,
                                            .name = "timetable",
                                            .clients = clients};

    return &companion;
}
