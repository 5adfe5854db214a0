/* SPDX-License-Identifier: Apache-2.0 */
/* A failure detector that believes what it is told. Each of its settings is one
 * PROBE_VIEW: "x=SECOND NODE MEMBER INCARNATION ACCUSER STATE"; the state 9
 * stands for a PROBE_VIEW_PING. It sends 10 bytes in each second, and its
 * period is 2 s. */
#include <glib.h>
#include <string.h>

#include "nodes/effects.h"
#include "nodes/probes.h"

typedef struct Scripted {
    NodeSetup setup;
    char script[1000];
} Scripted;

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    Scripted node = {.setup = *setup};

    if (g_strlcpy(node.script, setup->config, sizeof(node.script)) >=
        sizeof(node.script)) {
        g_strlcpy(error, "the script is too long", error_size);
        return NULL;
    }
    return g_memdup2(&node, sizeof(node));
}

static void
step(void *self, const Input *input, Effects *fx)
{
    Scripted *node = self;
    NodeId id = node->setup.self;
    Slice none = slice_of(NULL, 0), bytes = slice_of("0123456789", 10);

    /* Node 20 watches nobody, and node 21 states nothing. */
    if (input->kind == INPUT_START && id != 21) {
        effects_probe(
            fx, PROBE_VIEW_START,
            (uint64_t[]){id,
                         id == 20 ? PROBE_VIEW_NOBODY : node->setup.node_count,
                         2 * SIM_S, 32},
            4, none);
        effects_timer(fx, 1, input->now + SIM_S);
    }
    if (input->kind != INPUT_TIMER) {
        return;
    }
    effects_timer(fx, input->timer.id + 1, input->now + SIM_S);
    effects_send(fx, link_datagram(id % node->setup.node_count + 1), 32, &bytes,
                 1);
    for (char *at = node->script; (at = strchr(at, '=')) != NULL;) {
        uint64_t v[6];

        for (unsigned i = 0; i < 6; i++) {
            v[i] = g_ascii_strtoull(at + 1, &at, 10);
        }
        if (v[0] == input->timer.id && v[1] == id) {
            effects_probe(fx, v[5] == 9 ? PROBE_VIEW_PING : PROBE_VIEW,
                          (uint64_t[]){v[2], v[2], v[3], 0, v[4], v[5]}, 6,
                          none);
        }
    }
}

const NodeProgram *
seedbed_node_program(void)
{
    static const NodeProgram program = {NODE_ABI, "scripted", "",
                                        make,     step,       g_free};

    return &program;
}
