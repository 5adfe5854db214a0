/* SPDX-License-Identifier: Apache-2.0 */
/* A node that prints. Its configuration says how: in "words", at each step, in
 * all ways there are; in a "flood"; as "last" words before it dies; or with a
 * "zero" before each word. With
 * "damage", it says nothing and damages the simulator's memory. With "leak", it
 * complains when it is freed, as a sanitizer does. With "kill", it sends itself
 * SIGKILL. */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "nodes/effects.h"

typedef struct Talker {
    NodeId self;
    unsigned ticks;
    bool words, flood, last, zero, damage, leak, kill;
} Talker;

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    Talker *talker = calloc(1, sizeof *talker);

    (void)error;
    (void)error_size;
    talker->self = setup->self;
    talker->words = strstr(setup->config, "words") != NULL;
    talker->flood = strstr(setup->config, "flood") != NULL;
    talker->last = strstr(setup->config, "last") != NULL;
    talker->zero = strstr(setup->config, "zero") != NULL;
    talker->damage = strstr(setup->config, "damage") != NULL;
    talker->kill = strstr(setup->config, "kill") != NULL;
    talker->leak = strstr(setup->config, "leak") != NULL;
    if (talker->words) {
        printf("made %u\n", talker->self);
    }
    return talker;
}

static void
step(void *node, const Input *input, Effects *fx)
{
    Talker *talker = node;

    effects_timer(fx, 1, input->now + 100 * SIM_MS);
    talker->ticks++;
    if (talker->kill) {
        raise(SIGKILL);
    }
    if (talker->words) {
        printf("tick %u of %u\nno end", talker->ticks, talker->self);
        fprintf(stderr, ", \xc3\xa9t\xc3\xa9\n");
    }
    if (talker->flood && talker->self == 2) {
        for (unsigned i = 0; i < 20000; i++) {
            printf("%u of 20000 lines\n", i + 1);
        }
    }
    if (talker->zero) {
        fwrite("\0binary\n", 1, 8, stdout);
    }
    if (talker->last && talker->ticks == 5 && talker->self == 3) {
        printf("I can't go on");
        abort();
    }
    if (talker->damage && talker->ticks == 5) {
        fx->items = (Effect *)(uintptr_t)64;
    }
}

static void
release(void *node)
{
    const Talker *talker = node;

    if (talker->words) {
        puts("released");
    }
    if (talker->leak && talker->ticks > 0) {
        fprintf(stderr, "leak found in node %u\n", talker->self);
        _exit(23);
    }
    free(node);
}

static const NodeProgram program = {
    .abi = NODE_ABI,
    .name = "talker",
    .summary = "prints",
    .make = make,
    .step = step,
    .free = release,
};

const NodeProgram *
seedbed_node_program(void)
{
    return &program;
}
