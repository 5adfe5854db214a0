/* SPDX-License-Identifier: Apache-2.0 */
/* A node program that starts children after a SYNC, as a protocol of a member.
 * It prints their output, and "exit N" for each, and halts after the last exit.
 * Settings: arg1, arg2, ... are the arguments, `copies` is the number of
 * children, and INPUT_STOP sends them `signal`. */
#include <glib.h>
#include <stdio.h>

#include "nodes/member.h"

typedef struct Spawner {
    char **settings;
    unsigned ended;
} Spawner;

static unsigned
setting(const Spawner *spawner, const char *name)
{
    const char *text = g_environ_getenv(spawner->settings, name);

    return text != NULL ? (unsigned)strtoul(text, NULL, 10) : 0;
}

static void
spawn(const Spawner *spawner, Effects *fx, Token token)
{
    Slice words[8];
    unsigned count = 0;

    for (char name[] = "arg1";
         count < 8 && g_environ_getenv(spawner->settings, name) != NULL;
         name[3]++) {
        words[count++] = slice_text(g_environ_getenv(spawner->settings, name));
    }
    effects_spawn(fx, token, words, count)->after = 1;
}

static void
protocol_step(void *self, const Input *input, Effects *fx)
{
    Spawner *spawner = self;
    unsigned copies = setting(spawner, "copies");

    if (input->kind == INPUT_START) {
        effects_sync(fx, 1, NULL, 0);
        for (Token token = 1; token <= copies; token++) {
            spawn(spawner, fx, token);
        }
    } else if (input->kind == INPUT_STOP) {
        for (Token token = 1; token <= copies; token++) {
            effects_signal(fx, token, (int)setting(spawner, "signal"));
        }
    } else if (input->kind == INPUT_CHILD && input->child.exited) {
        printf("exit %d\n", input->child.status);
        effects_signal(fx, input->child.token, 9); /* must be ignored */
        if (++spawner->ended == copies) {
            effects_halt(fx, "stopped");
        }
    } else if (input->kind == INPUT_CHILD) {
        fwrite(input->child.bytes.data, 1, input->child.bytes.size,
               input->child.status == 1 ? stdout : stderr);
    }
    fflush(stdout);
}

static void
protocol_free(void *self)
{
    g_strfreev(((Spawner *)self)->settings);
    g_free(self);
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    Spawner *spawner = g_new0(Spawner, 1);
    MemberProtocol protocol = {"spawner",     32,           0, spawner,
                               protocol_step, protocol_free};

    spawner->settings = g_strsplit(setup->config, "\n", -1);
    (void)error;
    (void)error_size;
    return member_new(&protocol, 1);
}

static void
step(void *node, const Input *input, Effects *fx)
{
    member_step(node, input, fx);
}

static void
free_node(void *node)
{
    member_free(node);
}

const NodeProgram *
seedbed_node_program(void)
{
    static const NodeProgram program = {NODE_ABI, "spawner", "starts children",
                                        make,     step,      free_node};

    return &program;
}
