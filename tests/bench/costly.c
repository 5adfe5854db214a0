/* SPDX-License-Identifier: Apache-2.0 */
/* A node program whose steps cost real CPU time. Each node starts four
 * messages. The receiver of one computes, and sends it on to a random node. */
#include "tests/bench/costly.h"

#include <glib.h>

#include "nodes/config.h"
#include "nodes/effects.h"

typedef struct Costly {
    NodeId self;
    unsigned node_count;
    uint64_t rounds;
} Costly;

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    Costly node = {setup->self, setup->node_count, 0};
    ConfigKey key = {"rounds", CONFIG_COUNT, &node.rounds,
                     0,        1000000,      "the work of a step"};

    return config_parse(setup->config, &key, 1, error, error_size)
               ? g_memdup2(&node, sizeof(node))
               : NULL;
}

static void
step(void *data, const Input *input, Effects *fx)
{
    const Costly *node = data;
    unsigned count =
        input->kind == INPUT_START ? 4 : input->kind == INPUT_MESSAGE;
    Slice text = slice_text("work");

    for (unsigned i = 0; i < count; i++) {
        uint64_t word = costly_work(dice_u64(&input->dice, i), node->rounds);
        NodeId skip = (NodeId)dice_below(word, node->node_count - 1);
        NodeId peer = (node->self + skip) % node->node_count + 1;

        effects_send(fx, link_datagram(peer), CHANNEL_ECHO, &text, 1);
    }
}

NODE_EXPORT const NodeProgram *
seedbed_node_program(void)
{
    static const NodeProgram program = {.abi = NODE_ABI,
                                        .name = "costly",
                                        .summary = "computes in each step",
                                        .make = make,
                                        .step = step,
                                        .free = g_free};

    return &program;
}
