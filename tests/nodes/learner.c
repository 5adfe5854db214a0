/* SPDX-License-Identifier: Apache-2.0 */
/* Node 1 prints all that its host tells it. After each start it asks for one
 * thing after another, most of which go wrong. The setting `fills` adds a write
 * that is too large for the disk. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/effects.h"

#define LARGE_SIZE ((size_t)8 << 20)

typedef struct Learner {
    NodeId self;
    bool fills;
    Token asked;
    SimTime now;
} Learner;

static void
print_input(const Learner *learner, const Input *input)
{
    printf("told %d: ", (int)learner->asked);
    switch (input->kind) {
    case INPUT_START:
        printf("start %d at %llu", (int)input->start.incarnation,
               (unsigned long long)input->now);
        for (unsigned i = 0; i < input->start.file_count; i++) {
            printf(", %s of %d", input->start.files[i].name,
                   (int)input->start.files[i].size);
        }
        break;
    case INPUT_TIMER:
        printf("timer %d", (int)input->timer.id);
        break;
    case INPUT_SYNCED:
        printf("synced %d, error %d", (int)input->synced.token,
               input->synced.error);
        break;
    case INPUT_READ:
        printf("read %d, error %d, %zu bytes", (int)input->read.token,
               input->read.error, input->read.bytes.size);
        break;
    case INPUT_LINK:
        printf("link %llx, state %d", (unsigned long long)input->link.link,
               input->link.state);
        break;
    case INPUT_MESSAGE:
        printf("message on %llx, channel %u, %zu bytes",
               (unsigned long long)input->message.link, input->message.channel,
               input->message.bytes.size);
        break;
    case INPUT_CHILD:
        printf("child, exited %d, status %d, %zu bytes", input->child.exited,
               input->child.status, input->child.bytes.size);
        break;
    default:
        printf("input of kind %d", input->kind);
        break;
    }
    printf("%s%s\n", input->now < learner->now ? "; time goes back" : "",
           input->wall < 1000 * SIM_S ? "; the wall clock is near 0" : "");
}

static void
sync_file(Effects *fx, Token token, const char *file)
{
    effects_sync(fx, token, &file, 1);
}

/* Each request has one answer. */
static void
ask(Learner *learner, Effects *fx)
{
    Token token = ++learner->asked;
    Slice text = slice_text("hello");
    const Slice sleeper[] = {slice_text("sleep"), slice_text("100")};
    const Slice failing = slice_text("false");

    switch (token) {
    case 1:
        effects_read(fx, token, "missing", 0, 1);
        break;
    case 2:
        effects_remove(fx, "missing");
        effects_rename(fx, "missing", "moved");
        sync_file(fx, token, "missing");
        break;
    case 3:
        effects_write(fx, "with-hole", 10, &text, 1);
        effects_read(fx, token, "with-hole", 12, 100);
        break;
    case 4:
        effects_read(fx, token, "with-hole", 1000, 1);
        break;
    case 5:
        effects_write(fx, "empty", 7, NULL, 0);
        effects_allocate(fx, "with-hole", 3);
        effects_read(fx, token, "empty", 0, 100);
        break;
    case 6:
        effects_sync(fx, token, (const char *[]){"with-hole", "empty"}, 2);
        break;
    case 7:
        effects_timer(fx, 1, 1);
        effects_timer(fx, 2, 0);
        break;
    case 8:
        effects_timer(fx, 2, SIM_NEVER);
        effects_send(fx, link_datagram(learner->self), 32, &text, 1);
        break;
    case 9: /* node 2 does not run */
        effects_send(fx, link_datagram(2), 32, &text, 1);
        effects_open(fx, link_stream(2, 32, 1));
        break;
    case 10:
        effects_spawn(fx, token, &failing, 1);
        break;
    case 11:
        effects_spawn(fx, token, sleeper, 2);
        effects_signal(fx, token, 9);
        break;
    case 12:
        effects_allocate(fx, "large", learner->fills ? LARGE_SIZE : 1);
        sync_file(fx, token, "large");
        effects_timer(fx, 3, 1000 * SIM_S)->after = token;
        break;
    case 13:
        effects_write(fx, "large", 0, &text, 1);
        sync_file(fx, token, "large");
        break;
    case 14:
        effects_remove(fx, "large");
        sync_file(fx, token, "with-hole");
        break;
    default:
        printf("told all\n");
        break;
    }
}

static void
step(void *node, const Input *input, Effects *fx)
{
    Learner *learner = node;

    if (learner->self != 1) {
        return;
    }
    print_input(learner, input);
    effects_sometimes(fx, "is told to stop", input->kind == INPUT_STOP);
    learner->now = input->now;
    if (input->kind == INPUT_STOP) {
        effects_halt(fx, "stopped");
    } else {
        ask(learner, fx);
    }
    (void)fflush(stdout);
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    Learner *learner = calloc(1, sizeof(Learner));

    if (learner == NULL) {
        (void)snprintf(error, error_size, "no memory");
        return NULL;
    }
    learner->self = setup->self;
    learner->fills = strstr(setup->config, "fills") != NULL;
    return learner;
}

NODE_EXPORT const NodeProgram *
seedbed_node_program(void)
{
    static const NodeProgram program = {
        NODE_ABI, "learner", "prints what it is told", make, step, free};

    return &program;
}
