/* SPDX-License-Identifier: Apache-2.0 */
/* A node that runs only SWIM, so it refuses all other settings. */
#include "nodes/membership/swim/swim_program.h"

#include <string.h>

#include "nodes/membership/swim/swim.h"

typedef struct SwimNode {
    Member *member;
    SwimSettings settings;
    ConfigKey keys[SWIM_SETTINGS_KEYS]; /* of `settings` */
} SwimNode;

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    g_autofree SwimNode *node = g_new0(SwimNode, 1);
    MemberProtocol protocol;

    if (setup->node_count > SWIM_NODES_MAX) {
        g_snprintf(error, error_size, "swim: %u nodes, expected 1 to %u",
                   setup->node_count, SWIM_NODES_MAX);
        return NULL;
    }
    swim_settings_keys(&node->settings, node->keys);
    if (!swim_settings_read(&node->settings, setup->config, NULL, error,
                            error_size)) {
        return NULL;
    }
    protocol = swim_protocol(swim_new(setup, &node->settings));
    node->member = member_new(&protocol, 1);
    return g_steal_pointer(&node);
}

/* States what becomes of new settings. Returns false if they are wrong. */
static bool
on_config(SwimNode *node, Slice bytes, Effects *fx)
{
    enum { TOLD_SIZE = 1024 };
    g_autofree char *text =
        g_strndup(bytes.size > 0 ? (const char *)bytes.data : "", bytes.size);
    char *told = effects_alloc(fx, TOLD_SIZE);
    uint64_t counts[2] = {0, 0};
    ConfigKey keys[SWIM_SETTINGS_KEYS];
    SwimSettings fresh;
    bool good;

    swim_settings_keys(&fresh, keys);
    good = swim_settings_read(&fresh, text, NULL, told, TOLD_SIZE);
    if (good) {
        g_autoptr(GString) kept = g_string_new(NULL);

        config_change(node->keys, keys, SWIM_SETTINGS_KEYS,
                      swim_settings_may_change, counts, kept);
        g_strlcpy(told, kept->str, TOLD_SIZE);
    }
    effects_probe(fx, PROBE_CONFIG, counts, 2, slice_of(told, strlen(told)));
    return good;
}

static void
step(void *self, const Input *input, Effects *fx)
{
    SwimNode *node = self;

    if (input->kind != INPUT_CONFIG ||
        on_config(node, input->config.bytes, fx)) {
        member_step(node->member, input, fx);
    }
}

static void
destroy(void *self)
{
    member_free(((SwimNode *)self)->member);
    g_free(self);
}

const NodeProgram swim_program = {
    .abi = NODE_ABI,
    .name = "swim",
    .summary = "finds out which members are alive: SWIM with Lifeguard",
    .make = make,
    .step = step,
    .free = destroy,
};
