/* SPDX-License-Identifier: Apache-2.0 */
/* Node 2 sends tickets to node 1, which counts them. It syncs only each fourth
 * count, so a power loss makes it forget some. With the setting `trap`, the
 * function that shows its state crashes or changes that state. */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/effects.h"
#include "nodes/node_inspect.h"

typedef struct Counter {
    NodeId self;
    uint64_t count, sent;
    bool ready, crashes, changes;
} Counter;

static void
on_ticket(Counter *counter, Slice bytes, Effects *fx)
{
    Slice count = slice_of(&counter->count, sizeof counter->count);
    uint64_t ticket;

    memcpy(&ticket, bytes.data, sizeof ticket);
    counter->count++;
    /* The mistake is old by then. */
    assert(ticket < 20 || counter->count == ticket);
    effects_write(fx, "count", 0, &count, 1);
    if (counter->count % 4 == 0) {
        effects_sync(fx, counter->count, (const char *[]){"count"}, 1);
    }
}

static void
step(void *node, const Input *input, Effects *fx)
{
    Counter *counter = node;
    Slice ticket = slice_of(&counter->sent, sizeof counter->sent);

    if (input->kind == INPUT_START && counter->self == 1) {
        effects_read(fx, 1, "count", 0, sizeof counter->count);
    } else if (input->kind == INPUT_READ) {
        if (input->read.bytes.size == sizeof counter->count) {
            memcpy(&counter->count, input->read.bytes.data,
                   sizeof counter->count);
        }
        counter->ready = true;
    } else if (input->kind == INPUT_MESSAGE) {
        on_ticket(counter, input->message.bytes, fx);
    } else if (input->kind == INPUT_START || input->kind == INPUT_TIMER) {
        if (input->kind == INPUT_TIMER) {
            counter->sent++;
            effects_send(fx, link_datagram(1), 32, &ticket, 1);
        }
        effects_timer(fx, 7, input->now + 100 * SIM_MS);
    }
}

static void
inspect(const void *data, NodeInspector *out)
{
    Counter *counter = (Counter *)data;

    assert(!counter->crashes || counter->count < 3);
    counter->sent += counter->changes;
    inspect_field(out, "same everywhere", "yes");
    inspect_field(out, "same everywhere", "twice");
    inspect_field(out, "<b>odd</b>", "</script><img src=x onerror=ran=%u>\n#9",
                  counter->self);
    if (counter->ready) {
        inspect_field(out, "count", "%u", (unsigned)counter->count);
    }
    if (counter->sent > 0) {
        inspect_row(out, "ticket", counter->sent, "sent");
    }
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    Counter *counter = calloc(1, sizeof *counter);

    (void)error, (void)error_size;
    counter->self = setup->self;
    counter->crashes = strstr(setup->config, "trap=crash") != NULL;
    counter->changes = strstr(setup->config, "trap=change") != NULL;
    inspect_add(setup, inspect, counter);
    return counter;
}

static const NodeProgram program = {NODE_ABI, "forgetful", "counts tickets",
                                    make,     step,        free};

const NodeProgram *
seedbed_node_program(void)
{
    return &program;
}
