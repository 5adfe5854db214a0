/* SPDX-License-Identifier: Apache-2.0 */
/* A node program with mistakes, for tests. On its third timer, node 2 does
 * something that no node may do. The setting `mode` chooses the mistake:
 * - address: sends the address of a variable
 * - rubbish: sends memory that was never written
 * - day: sends the date
 * - thread: on every timer, sends a count from a thread-local variable
 * - core: sends 0 after it has moved to another core MOVES_MANY times
 * - assert: fails; perhaps: fails with a chance of one half; seldom: fails on
 *   one of 500 timers
 * - order: orders the next node to fail, with the chance `percent`
 * - fresh: fails if fresh memory is full of 'Z' (malloc fill 165)
 * - ahead: fails if its wall clock is more than 20 ms ahead
 * - abort, exit, parent: ends the engine's process, or its parent, when a node
 *   is made; unborn: only for node 2
 * - damage: ends it when a node is freed, with a message as from the C library
 *
 * Two environment variables: UNSTEADY_LOAD ends the process that loads this
 * program. UNSTEADY_ONCE names a file; if it exists, the program fails once. */
#include <assert.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "nodes/effects.h"

enum { ORDER = 66, MOVES_MANY = 4 };
enum { TIMER_BEAT = 1, BEAT_NODE = 2, BEAT_COUNT = 3 };

typedef struct Unsteady {
    NodeId self, next;
    uint64_t count;
    bool address, day, fail, perhaps, fresh, ahead, seldom, order, damage;
    bool thread, core;
    int last_core;
    unsigned moves;
    uint64_t percent;
    uint64_t *rubbish;
} Unsteady;

/* Returns the number of beats, unless the mode depends on where they ran. */
static uint64_t
count_beat(Unsteady *unsteady)
{
    static _Thread_local uint64_t thread_count;

    unsteady->count++;
    if (unsteady->self == BEAT_NODE && unsteady->thread) {
        return ++thread_count;
    }
    if (unsteady->self == BEAT_NODE && unsteady->core) {
        int core = sched_getcpu();

        unsteady->moves += unsteady->count > 1 && core != unsteady->last_core;
        unsteady->last_core = core;
    }
    return unsteady->moves < MOVES_MANY ? unsteady->count : 0;
}

static void
beat(Unsteady *unsteady, const Input *input, Effects *fx)
{
    uint64_t *text = effects_alloc(fx, sizeof(*text));
    Slice part = slice_of(text, sizeof(*text));

    *text = count_beat(unsteady);
    assert(!unsteady->seldom || unsteady->self != BEAT_NODE ||
           dice_u64(&input->dice, 0) % 500 != 0);
    if (unsteady->self == BEAT_NODE && unsteady->count == BEAT_COUNT) {
        const char *once = getenv("UNSTEADY_ONCE");

        assert(once == NULL || unlink(once) != 0);
        assert(!unsteady->fail);
        assert(!unsteady->perhaps || dice_u64(&input->dice, 0) % 2 == 0);
        assert(!unsteady->ahead ||
               input->wall - input->now < 1000000 * SIM_S + 20 * SIM_MS);
        if (unsteady->address) {
            *text = (uintptr_t)&part ^ (uintptr_t)unsteady << 20;
        } else if (unsteady->order &&
                   dice_u64(&input->dice, 0) % 100 < unsteady->percent) {
            *text = ORDER;
        } else if (unsteady->day) {
            *text = (uint64_t)time(NULL) / 86400;
        } else if (unsteady->fresh) {
            assert(memcmp(unsteady->rubbish + 512, "ZZZZZZZZ", 8) != 0);
        } else if (unsteady->rubbish != NULL) {
            *text = *unsteady->rubbish;
        }
    }
    effects_send(fx, link_datagram(unsteady->next), CHANNEL_ECHO, &part, 1);
    effects_timer(fx, TIMER_BEAT, input->now + 10 * SIM_MS);
}

static void
step(void *node, const Input *input, Effects *fx)
{
    if (input->kind == INPUT_START || input->kind == INPUT_TIMER) {
        beat(node, input, fx);
    } else if (input->kind == INPUT_MESSAGE) {
        const Unsteady *unsteady = node;

        assert(!unsteady->order || input->message.bytes.data[0] != ORDER);
    }
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    Unsteady *unsteady = calloc(1, sizeof(*unsteady));

    (void)error;
    (void)error_size;
    unsteady->self = setup->self;
    unsteady->next = setup->self % setup->node_count + 1;
    unsteady->address = strstr(setup->config, "mode=address") != NULL;
    unsteady->day = strstr(setup->config, "mode=day") != NULL;
    unsteady->thread = strstr(setup->config, "mode=thread") != NULL;
    unsteady->core = strstr(setup->config, "mode=core") != NULL;
    unsteady->fail = strstr(setup->config, "mode=assert") != NULL;
    unsteady->perhaps = strstr(setup->config, "mode=perhaps") != NULL;
    unsteady->ahead = strstr(setup->config, "mode=ahead") != NULL;
    unsteady->seldom = strstr(setup->config, "mode=seldom") != NULL;
    unsteady->fresh = strstr(setup->config, "mode=fresh") != NULL;
    unsteady->damage = strstr(setup->config, "mode=damage") != NULL;
    unsteady->order = strstr(setup->config, "mode=order") != NULL;
    if (unsteady->order) {
        unsteady->percent =
            strtoul(strstr(setup->config, "percent=") + 8, NULL, 10);
    }
    if (unsteady->fresh) {
        /* Small blocks are not filled. */
        unsteady->rubbish = malloc(8192);
    } else if (strstr(setup->config, "mode=rubbish") != NULL) {
        unsteady->rubbish = malloc(sizeof(*unsteady->rubbish));
    } else if (strstr(setup->config, "mode=abort") != NULL) {
        abort();
    } else if (strstr(setup->config, "mode=exit") != NULL ||
               (strstr(setup->config, "mode=unborn") != NULL &&
                setup->self == BEAT_NODE)) {
        _exit(0);
    } else if (strstr(setup->config, "mode=parent") != NULL) {
        kill(getppid(), SIGKILL);
    }
    return unsteady;
}

static void
release(void *node)
{
    Unsteady *unsteady = node;

    if (unsteady->damage) {
        fputs("free(): damaged\n", stderr);
        abort();
    }
    free(unsteady->rubbish);
    free(unsteady);
}

static __attribute__((constructor)) void
on_load(void)
{
    if (getenv("UNSTEADY_LOAD") != NULL) {
        _exit(0);
    }
}

static const NodeProgram program = {.abi = NODE_ABI,
                                    .name = "unsteady",
                                    .summary = "a fault to be found",
                                    .make = make,
                                    .step = step,
                                    .free = release};

NODE_EXPORT const NodeProgram *
seedbed_node_program(void)
{
    return &program;
}
