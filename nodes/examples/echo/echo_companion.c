/* SPDX-License-Identifier: Apache-2.0 */
/* The companion of echo: what the simulator cannot know by itself. It names
 * messages and a fact, and checks that the counts in a node's answers grow. It
 * has a metric, a situation for sweeps, a line for the story of the run, and
 * clients. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "echo.h"
#include "echo_client.h"
#include "nodes/effects.h"
#include "nodes/node_companion.h"

static const NodeChannel channels[] = {
    {.name = "echo", .channel = CHANNEL_ECHO}, {0}};

/* What the clients below were told. */
enum { FACT_HEARD = 1000 };
static const NodeFact facts[] = {
    {.name = "echo.heard", .id = FACT_HEARD, .values = "count"}, {0}};

/* Reads a message of echo. Returns false if it is none. */
static bool
read_message(const NodeMessage *message, uint8_t *word, uint64_t *count)
{
    if (message->channel != CHANNEL_ECHO || message->bytes.size < 9) {
        return false;
    }
    *word = message->bytes.data[0];
    memcpy(count, message->bytes.data + 1, 8);
    return *word == ECHO_GREETING || *word == ECHO_ANSWER;
}

static bool
name_message(const NodeMessage *message, char *name, size_t name_size,
             char *says, size_t says_size)
{
    uint8_t word;
    uint64_t count;

    if (!read_message(message, &word, &count)) {
        return false;
    }
    snprintf(name, name_size, word == ECHO_GREETING ? "greeting" : "answer");
    snprintf(says, says_size, "count %" PRIu64, count);
    return true;
}

static const NodeCheck checks[] = {
    {.name = "echo-count", .text = "the counts in the answers of a node grow"},
    {0}};

enum { METRIC_ANSWERS };
static const char *const metrics[] = {"echo_answers", NULL};
static const NodeMetric meanings[] = {
    {.name = "echo_answers", .title = "answers", .sense = NODE_SENSE_MORE},
    {0}};

enum { COUNTS_AGAIN = 1 };
static const char *const situations[] = {"a node that counts again", NULL};

/* What the checks know of a node. */
typedef struct Known {
    unsigned starts;
    uint64_t answered; /* the last count; 0: none */
} Known;

typedef struct Watcher {
    const NodeWatch *run;
    uint64_t answers;
    Known nodes[NODE_ID_SIMULATED_MAX + 1];
} Watcher;

static void *
watch(const NodeWatch *run)
{
    Watcher *watcher = calloc(1, sizeof *watcher);

    watcher->run = run;
    return watcher;
}

/* What a node answered is durable, so it must not forget it when it starts
 * again. */
static void
on_start(Watcher *watcher, NodeId id)
{
    Known *node = &watcher->nodes[id];

    if (id <= watcher->run->node_count && node->starts++ > 0) {
        watcher->run->tell(watcher->run, "node %u counts on from %" PRIu64, id,
                           node->answered);
        watcher->run->situate(watcher->run, COUNTS_AGAIN);
    }
}

static void
on_answer(Watcher *watcher, NodeId id, uint64_t count)
{
    const NodeWatch *run = watcher->run;
    Known *node = &watcher->nodes[id];

    if (count <= node->answered) {
        run->violate(run, "echo-count", id,
                     "answered %" PRIu64 " after %" PRIu64, count,
                     node->answered);
    }
    if (node->answered == 0) {
        run->situate(run, 0);
    }
    node->answered = count;
    run->measure(run, METRIC_ANSWERS, ++watcher->answers);
}

static void
on_event(void *watcher, const NodeEvent *event)
{
    uint8_t word;
    uint64_t count;

    if (event->kind == NODE_EVENT_STARTED) {
        on_start(watcher, event->node);
    } else if (event->kind == NODE_EVENT_SENT &&
               read_message(event->message, &word, &count) &&
               word == ECHO_ANSWER) {
        on_answer(watcher, event->node, count);
    }
}

/* For `clients: [{program: greeter}]`: the client program of the example, which
 * also states each count that it is told. */
static NodeProgram greeter;
static const NodeClient clients[] = {{.name = "greeter", .program = &greeter},
                                     {0}};

static void
greeter_step(void *client, const Input *input, Effects *fx)
{
    uint64_t count;

    echo_client_program.step(client, input, fx);
    if (input->kind == INPUT_MESSAGE && input->message.bytes.size >= 9) {
        memcpy(&count, input->message.bytes.data + 1, 8);
        effects_probe(fx, FACT_HEARD, &count, 1, slice_of(NULL, 0));
    }
}

static const NodeCompanion companion = {
    .abi = COMPANION_ABI,
    .size = sizeof companion,
    .name = "echo",
    .channels = channels,
    .message = name_message,
    .facts = facts,
    .watch = watch,
    .event = on_event,
    .free = free,
    .checks = checks,
    .metrics = metrics,
    .situations = situations,
    .clients = clients,
    .metric_meanings = meanings,
};

NODE_EXPORT const NodeCompanion *
seedbed_companion(void)
{
    greeter = echo_client_program;
    greeter.step = greeter_step;
    return &companion;
}
