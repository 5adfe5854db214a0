/* SPDX-License-Identifier: Apache-2.0 */
/* A client program for tests, which orders the faults of its input. A line is
 * "MILLISECONDS HANDLE FAULT"; without a fault it heals. The program waits for
 * each order to take effect, and then prints "obeyed". */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/effects.h"
#include "nodes/node_companion.h"
#include "nodes/probes.h"

enum { TIMER_DUE = 1, TIMER_OBEYED };

typedef struct Orderer {
    char *rest;
    uint64_t line;
} Orderer;

static void
step(void *node, const Input *input, Effects *fx)
{
    Orderer *orderer = node;

    if (input->kind == INPUT_TIMER && input->timer.id == TIMER_DUE) {
        uint64_t handle = strtoull(orderer->rest, &orderer->rest, 10);
        uint64_t values[] = {0, handle, ++orderer->line, TIMER_OBEYED};
        size_t size = strcspn(orderer->rest, "\n");

        effects_probe(fx, PROBE_FAULT, values, 4,
                      slice_of(orderer->rest, size));
        orderer->rest += size + (orderer->rest[size] != '\0');
        return;
    }
    if (input->kind == INPUT_TIMER) {
        printf("obeyed %u\n", (unsigned)orderer->line);
    }
    if (*orderer->rest != '\0') {
        effects_timer(fx, TIMER_DUE,
                      strtoull(orderer->rest, &orderer->rest, 10) * SIM_MS);
    }
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    Orderer *orderer;

    if (setup->input == NULL) {
        snprintf(error, error_size, "input:0: expected orders");
        return NULL;
    }
    setup->input->taken = true;
    orderer = calloc(1, sizeof *orderer);
    orderer->rest = (char *)setup->input->text;
    return orderer;
}

NODE_EXPORT const NodeCompanion *
seedbed_companion(void)
{
    static const NodeProgram program = {NODE_ABI, "orderer", "orders faults",
                                        make,     step,      free};
    static const NodeClient clients[] = {{"orderer", &program, NULL}, {0}};
    static const NodeCompanion companion = {.abi = COMPANION_ABI,
                                            .size = sizeof companion,
                                            .name = "orderer",
                                            .clients = clients};

    return &companion;
}
