/* SPDX-License-Identifier: Apache-2.0 */
/* A node program that logs each line of its settings, at its start and when
 * they change. Some settings have a meaning:
 *
 *     flood=LEVEL  logs 5000 lines of this level
 *     odd=yes      logs bytes that are no text, and a long line
 *     ready=no     states PROBE_READY only when this has become "yes"
 *     bad.*.key=1  is refused */
#include <glib.h>
#include <string.h>

#include "nodes/effects.h"
#include "nodes/probes.h"

typedef struct Talker {
    char **lines;
    const NodePeers *peers;
    char long_line[5000];
} Talker;

static void
say(Effects *fx, uint64_t level, Slice text)
{
    effects_probe(fx, PROBE_LOG, &level, 1, text);
}

static void
obey(const Talker *talker, const char *line, Effects *fx)
{
    static const char odd[] = "a\nb\0\033\"\\\377\302\233\303\244";

    say(fx, PROBE_LOG_INFO, slice_text(line));
    for (unsigned i = 0; g_str_has_prefix(line, "flood=") && i < 5000; i++) {
        say(fx, (uint64_t)(line[6] - '0'), slice_text("again"));
    }
    if (strcmp(line, "odd=yes") == 0) {
        say(fx, PROBE_LOG_ERROR, slice_of(odd, sizeof odd - 1));
        say(fx, 77, slice_of(talker->long_line, sizeof talker->long_line));
    } else if (strcmp(line, "ready=yes") == 0) {
        if (talker->peers != NULL && talker->peers->may_found) {
            say(fx, PROBE_LOG_INFO, slice_text("may found"));
        }
        effects_probe(fx, PROBE_READY, NULL, 0, slice_text(""));
    }
}

static void
step(void *node, const Input *input, Effects *fx)
{
    Talker *talker = node;

    if (input->kind == INPUT_STOP) {
        effects_halt(fx, "stopped");
        return;
    }
    if (input->kind == INPUT_CONFIG) {
        g_autofree char *text = g_strndup(
            (const char *)input->config.bytes.data, input->config.bytes.size);

        g_strfreev(talker->lines);
        talker->lines = g_strsplit(text, "\n", -1);
    }
    for (char **line = talker->lines; *line != NULL && **line != '\0'; line++) {
        obey(talker, *line, fx);
    }
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    Talker *talker;

    if (strstr(setup->config, "bad.*.key=") != NULL) {
        g_strlcpy(error, "bad.*.key: is refused", error_size);
        return NULL;
    }
    if (setup->traits != NULL) {
        setup->traits->states_ready = strstr(setup->config, "ready=") != NULL;
    }
    talker = g_new0(Talker, 1);
    talker->lines = g_strsplit(setup->config, "\n", -1);
    talker->peers = setup->peers;
    memset(talker->long_line, 'x', sizeof talker->long_line);
    return talker;
}

static void
talker_free(void *node)
{
    Talker *talker = node;

    g_strfreev(talker->lines);
    g_free(talker);
}

const NodeProgram *
seedbed_node_program(void)
{
    static const NodeProgram program = {NODE_ABI, "talker", "logs its settings",
                                        make,     step,     talker_free};

    return &program;
}
