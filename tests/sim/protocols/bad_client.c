/* SPDX-License-Identifier: Apache-2.0 */
/* A companion with two client programs that are those of the example, but for
 * one thing: the model of the first ends the process at the first answer, and
 * the second crashes. */
#include <stdlib.h>

#include "nodes/examples/echo/echo_client.h"
#include "nodes/effects.h"
#include "nodes/node_companion.h"
#include "sim/linear_model.h"

static uint64_t
begin(LinearTools *tools)
{
    (void)tools;
    return 1;
}

static bool
asked(LinearTools *tools, const char *function, uint64_t key,
      LinearValues values, LinearCall *call, const char **expected)
{
    (void)tools;
    (void)function;
    (void)key;
    (void)values;
    (void)call;
    (void)expected;
    return true;
}

static bool
told(LinearTools *tools, LinearCall *call, const LinearValues *values,
     const char **expected)
{
    (void)tools;
    (void)call;
    (void)values;
    (void)expected;
    exit(0);
}

static bool
step(LinearTools *tools, uint64_t state, const LinearCall *call, uint64_t *next)
{
    (void)tools;
    (void)call;
    *next = state;
    return true;
}

static const LinearModel model = {.abi = LINEAR_MODEL_ABI,
                                  .name = "bad",
                                  .summary = "ends the process",
                                  .begin = begin,
                                  .asked = asked,
                                  .told = told,
                                  .step = step};

static void
crash(void *client, const Input *input, Effects *fx)
{
    (void)client;
    (void)input;
    (void)fx;
    abort();
}

static NodeProgram crashing;

static const NodeClient clients[] = {{"judged", &echo_client_program, &model},
                                     {"crashing", &crashing, NULL},
                                     {0}};

static const NodeCompanion companion = {.abi = COMPANION_ABI,
                                        .size = sizeof companion,
                                        .name = "bad-model",
                                        .clients = clients};

const NodeCompanion *
seedbed_companion(void)
{
    crashing = echo_client_program;
    crashing.step = crash;
    return &companion;
}
