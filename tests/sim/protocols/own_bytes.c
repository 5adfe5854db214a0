/* SPDX-License-Identifier: Apache-2.0 */
/* Node 1 sends node 2 a text on the broker's channel, as a datagram and on a
 * stream. */
#include "nodes/effects.h"

#include <glib.h>

static void *
make(const NodeSetup *setup, G_GNUC_UNUSED char *error,
     G_GNUC_UNUSED size_t error_size)
{
    return g_memdup2(&setup->self, sizeof setup->self);
}

static void
step(void *self, const Input *input, Effects *fx)
{
    Slice text = slice_text("good morning");

    if (*(NodeId *)self != 1) {
        return;
    }
    if (input->kind == INPUT_START) {
        effects_open(fx, link_stream(2, CHANNEL_BROKER, 1));
    } else if (input->kind == INPUT_LINK && input->link.state == LINK_UP) {
        effects_send(fx, link_datagram(2), CHANNEL_BROKER, &text, 1);
        effects_send(fx, input->link.link, CHANNEL_BROKER, &text, 1);
    }
}

NODE_EXPORT const NodeProgram *
seedbed_node_program(void)
{
    static const NodeProgram program = {.abi = NODE_ABI,
                                        .name = "own-bytes",
                                        .summary = "sends a text",
                                        .make = make,
                                        .step = step,
                                        .free = g_free};

    return &program;
}
