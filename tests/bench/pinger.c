/* SPDX-License-Identifier: Apache-2.0 */
/* A node program that pings a random peer every 100 to 150 ms, and answers
 * pings. Both messages have 16 bytes. */
#include <glib.h>

#include "nodes/config.h"
#include "nodes/effects.h"

#define PERIOD (100 * SIM_MS)

enum { PING, PONG };

typedef struct Pinger {
    NodeId self;
    unsigned node_count;
    uint64_t streams;
    uint32_t opened;
} Pinger;

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    Pinger node = {.self = setup->self, .node_count = setup->node_count};
    ConfigKey key = {"streams",
                     CONFIG_COUNT,
                     &node.streams,
                     0,
                     1,
                     "1: a new stream for each ping"};

    return config_parse(setup->config, &key, 1, error, error_size)
               ? g_memdup2(&node, sizeof(node))
               : NULL;
}

static void
say(Effects *fx, LinkId link, unsigned word)
{
    static const uint8_t words[2][16] = {{PING}, {PONG}};
    Slice bytes = slice_of(words[word], sizeof words[word]);

    effects_send(fx, link, 32, &bytes, 1);
}

static void
ping(Pinger *node, const Input *input, Effects *fx)
{
    uint64_t skip = dice_below(dice_u64(&input->dice, 1), node->node_count - 1);
    NodeId peer = (NodeId)((node->self + skip) % node->node_count + 1);
    LinkId link = link_datagram(peer);

    if (node->streams) {
        link = link_stream(peer, 32, ++node->opened);
        effects_open(fx, link);
    }
    say(fx, link, PING);
}

static void
step(void *data, const Input *input, Effects *fx)
{
    if (input->kind == INPUT_START || input->kind == INPUT_TIMER) {
        effects_timer(fx, 1,
                      input->now + PERIOD +
                          dice_below(dice_u64(&input->dice, 0), PERIOD / 2));
    }
    if (input->kind == INPUT_TIMER) {
        ping(data, input, fx);
    } else if (input->kind == INPUT_MESSAGE) {
        LinkId link = input->message.link;

        if (link_is_stream(link) ? (link & LINK_ACCEPTED) != 0
                                 : input->message.bytes.data[0] == PING) {
            say(fx, link, PONG);
        }
        if (link_is_stream(link)) {
            effects_close(fx, link);
        }
    }
}

NODE_EXPORT const NodeProgram *
seedbed_node_program(void)
{
    static const NodeProgram program = {.abi = NODE_ABI,
                                        .name = "pinger",
                                        .summary = "pings random peers",
                                        .make = make,
                                        .step = step,
                                        .free = g_free};

    return &program;
}
