/* SPDX-License-Identifier: Apache-2.0 */
/* Echo: a small example of a node program, with timers, messages and a disk.
 *
 * The nodes form a ring. About every 125 ms a node sends a greeting to the next
 * one. A node that gets a greeting counts it in a file, and answers with the
 * count as soon as that is safely on disk. When it starts again, it reads the
 * count and goes on from there. If the greeting is longer than that
 * of a node, the answer repeats the rest, so that clients know which greeting
 * it belongs to.
 *
 * Seedbed has this program built in, as `echo`. To build it yourself, copy this
 * folder and type one of these:
 *
 *     gcc -shared -fPIC -o echo.so echo.c echo_module.c echo_companion.c \
 *         echo_client.c $(pkg-config --cflags --libs seedbed)
 *     gcc -o echo echo.c echo_process.c $(pkg-config --cflags --libs seedbed)
 */
#include "echo.h"

#include <stdlib.h>
#include <string.h>

#include "nodes/effects.h"
#include "nodes/node_inspect.h"
#include "nodes/probes.h"

enum { TIMER_GREET = 1 };
enum { READ_COUNT = 1 };

typedef struct Echo {
    NodeId next;    /* the next node in the ring */
    bool ready;     /* false: it has not read its count yet */
    uint64_t count; /* greetings received; also the token of the last SYNC */
} Echo;

/* Sends @word, @count and @rest to @peer, when the SYNC of token @after is
 * durable, or at once if @after is 0. */
static void
say(Effects *fx, NodeId peer, uint8_t word, uint64_t count, Slice rest,
    Token after)
{
    uint8_t *text = effects_alloc(fx, 9); /* valid until it is sent */
    Slice parts[] = {slice_of(text, 9), rest};

    text[0] = word;
    memcpy(text + 1, &count, 8);
    effects_send(fx, link_datagram(peer), CHANNEL_ECHO, parts, 2)->after =
        after;
}

/* Reads the count if there is a file from an earlier life. */
static void
on_start(Echo *echo, unsigned file_count, Effects *fx)
{
    echo->ready = file_count == 0;
    if (!echo->ready) {
        effects_read(fx, READ_COUNT, "count", 0, 8);
    }
}

static void
on_read(Echo *echo, int problem, Slice bytes, Effects *fx)
{
    if (problem != 0) {
        effects_halt(fx, "cannot read the count");
        return;
    }
    if (bytes.size == 8) { /* otherwise the first write was lost */
        memcpy(&echo->count, bytes.data, 8);
    }
    echo->ready = true;
}

/* Greetings that come too early are not counted. They could have been lost as
 * well. */
static void
on_message(Echo *echo, LinkId from, Slice text, Effects *fx)
{
    if (text.size >= 9 && text.data[0] == ECHO_GREETING && echo->ready) {
        Slice part = slice_of(&echo->count, 8);

        echo->count++;
        effects_write(fx, "count", 0, &part, 1);
        effects_sync(fx, echo->count, (const char *[]){"count"}, 1);
        /* The answer waits until the count is durable. */
        say(fx, link_peer(from), ECHO_ANSWER, echo->count,
            slice_sub(text, 9, text.size), echo->count);
    } else if (text.size == 9 && text.data[0] == ECHO_ANSWER) {
        uint64_t count;

        memcpy(&count, text.data + 1, 8);
        effects_probe(fx, PROBE_ECHO_SAID, &count, 1, slice_of(NULL, 0));
    }
}

static void
step(void *node, const Input *input, Effects *fx)
{
    Echo *echo = node;

    if (input->kind == INPUT_START) {
        on_start(echo, input->start.file_count, fx);
    }
    if (input->kind == INPUT_MESSAGE) {
        on_message(echo, input->message.link, input->message.bytes, fx);
    } else if (input->kind == INPUT_READ) {
        on_read(echo, input->read.error, input->read.bytes, fx);
    } else if (input->kind == INPUT_START || input->kind == INPUT_TIMER) {
        uint64_t jitter = dice_below(dice_u64(&input->dice, 0), 50 * SIM_MS);

        effects_timer(fx, TIMER_GREET, input->now + 100 * SIM_MS + jitter);
        say(fx, echo->next, ECHO_GREETING, echo->count, slice_of(NULL, 0), 0);
    } else if (input->kind == INPUT_STOP) {
        effects_halt(fx, "told to stop");
    }
}

/* The page of a failed run shows these fields after each step. */
static void
inspect(const void *data, NodeInspector *out)
{
    const Echo *echo = data;

    inspect_field(out, "ready", "%s", echo->ready ? "yes" : "no");
    inspect_field(out, "count", "%llu", (unsigned long long)echo->count);
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    Echo *echo = calloc(1, sizeof *echo);

    (void)error, (void)error_size; /* echo has no configuration */
    echo->next = setup->self % setup->node_count + 1;
    inspect_add(setup, inspect, echo);
    return echo;
}

const NodeProgram echo_program = {
    NODE_ABI, "echo", "greet, count durably, answer", make, step, free};
