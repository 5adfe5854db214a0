/* SPDX-License-Identifier: Apache-2.0 */
/* A node program for test_groups.sh. It prints its setup and states one fact.
 * Its companion counts these facts, and fails if a node of the group "fragile"
 * starts again. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/effects.h"
#include "nodes/node_companion.h"

#define FACT_PRESENT 2000u

typedef struct Node {
    NodeSetup setup;
    char config[64];
} Node;

typedef struct Watcher {
    const NodeWatch *run;
    uint64_t present;
} Watcher;

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    Node *node = calloc(1, sizeof *node);

    (void)error, (void)error_size;
    node->setup = *setup;
    snprintf(node->config, sizeof node->config, "%s", setup->config);
    for (char *end = node->config; (end = strchr(end, '\n')) != NULL;) {
        *end = ';';
    }
    return node;
}

static void
step(void *self, const Input *input, Effects *fx)
{
    const Node *node = self;

    if (input->kind != INPUT_START) {
        return;
    }
    printf("cluster %u, %s", node->setup.node_count, node->config);
    for (unsigned i = 0; i < node->setup.group_count; i++) {
        const NodeGroup *group = &node->setup.groups[i];

        printf(" %s=%u+%u%s%s", group->name, group->first, group->count,
               group->outside ? "o" : "", group->clients ? "c" : "");
    }
    printf("\n");
    effects_probe(fx, FACT_PRESENT, &input->start.incarnation, 1,
                  slice_of(NULL, 0));
}

const NodeProgram *
seedbed_node_program(void)
{
    static const NodeProgram program = {
        NODE_ABI, "roll-call", "print the groups", make, step, free};

    return &program;
}

static void *
watch(const NodeWatch *run)
{
    Watcher *watcher = calloc(1, sizeof *watcher);

    watcher->run = run;
    return watcher;
}

static void
on_event(void *self, const NodeEvent *event)
{
    Watcher *watcher = self;
    const NodeWatch *run = watcher->run;
    const NodeGroup *fragile =
        node_group_named(run->groups, run->group_count, "fragile");

    if (event->kind != NODE_EVENT_FACT || event->fact != FACT_PRESENT) {
        return;
    }
    run->measure(run, 0, ++watcher->present);
    if (event->values[0] > 1 && fragile != NULL &&
        node_group_of(run->groups, run->group_count, event->node) == fragile) {
        run->violate(run, "roll-call", event->node, "it started again");
    }
}

/* The environment makes it clash with the companion of echo. */
const NodeCompanion *
seedbed_companion(void)
{
    static const NodeFact facts[] = {{.name = "present", .id = FACT_PRESENT},
                                     {0}};
    static const char *metrics[] = {"present", NULL};
    static const NodeCompanion companion = {.abi = COMPANION_ABI,
                                            .size = sizeof companion,
                                            .name = "roll-call",
                                            .facts = facts,
                                            .watch = watch,
                                            .event = on_event,
                                            .free = free,
                                            .metrics = metrics};

    if (getenv("ROLL_CALL_METRIC") != NULL) {
        metrics[0] = getenv("ROLL_CALL_METRIC");
    }
    return &companion;
}
