/* SPDX-License-Identifier: Apache-2.0 */
/* A node program that states the facts 1 to 6, most of them after a sync. The
 * metric `told` of its companion has a digit for each fact that it was told.
 * With `mode: halt` the node halts after the sync. With `mode: unknown` a fact
 * waits for a token that no sync has. */
#include <stdlib.h>
#include <string.h>

#include "nodes/effects.h"
#include "nodes/node_companion.h"

enum { FACT = 1000, TOKEN = 1, UNKNOWN_TOKEN = 9 };

typedef struct Watcher {
    const NodeWatch *run;
    uint64_t told;
} Watcher;

static void
state(Effects *fx, uint64_t value, Token after)
{
    effects_probe(fx, FACT, &value, 1, slice_text("text"))->after = after;
}

static void
step(void *config, const Input *input, Effects *fx)
{
    Slice part = slice_text("x");

    if (input->kind == INPUT_START && input->start.incarnation == 1) {
        effects_write(fx, "f", 0, &part, 1);
        effects_sync(fx, TOKEN, (const char *[]){"f"}, 1);
        state(fx, 2,
              strstr(config, "mode=unknown") != NULL ? UNKNOWN_TOKEN : TOKEN);
        state(fx, 1, 0);
        state(fx, 3, TOKEN);
        if (strstr(config, "mode=halt") != NULL) {
            effects_halt(fx, "done")->after = TOKEN;
        }
        state(fx, 4, TOKEN);
    } else if (input->kind == INPUT_SYNCED) {
        state(fx, 5, TOKEN);
        state(fx, 6, 0);
    }
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    (void)error;
    (void)error_size;
    return strdup(setup->config);
}

static void *
watch(const NodeWatch *run)
{
    Watcher *watcher = calloc(1, sizeof *watcher);

    watcher->run = run;
    return watcher;
}

static void
on_event(void *data, const NodeEvent *event)
{
    Watcher *watcher = data;

    if (event->kind == NODE_EVENT_FACT && event->fact == FACT &&
        event->payload.size == 4 &&
        memcmp(event->payload.data, "text", 4) == 0) {
        watcher->told = watcher->told * 10 + event->values[0];
        watcher->run->measure(watcher->run, 0, watcher->told);
    }
}

NODE_EXPORT const NodeProgram *
seedbed_node_program(void)
{
    static const NodeProgram program = {.abi = NODE_ABI,
                                        .name = "waiting",
                                        .summary = "states facts after a sync",
                                        .make = make,
                                        .step = step,
                                        .free = free};

    return &program;
}

NODE_EXPORT const NodeCompanion *
seedbed_companion(void)
{
    static const char *const metrics[] = {"told", NULL};
    static const NodeFact facts[] = {{"waiting.fact", FACT, 0, "value"}, {0}};
    static const NodeCompanion companion = {.abi = COMPANION_ABI,
                                            .size = sizeof companion,
                                            .name = "waiting",
                                            .facts = facts,
                                            .watch = watch,
                                            .event = on_event,
                                            .free = free,
                                            .metrics = metrics};

    return &companion;
}
