/* SPDX-License-Identifier: Apache-2.0 */
/* Writes and checks the file WITNESSES. */
#include "nodes/live/identity/live_witnesses.h"

#include "nodes/live/util/live_text_file.h"
#include "nodes/probes.h"

static char *
file_path(const LiveConfig *config)
{
    return g_build_filename(config->data, "WITNESSES", NULL);
}

static bool
store(const NodeSet *members, const LiveConfig *config, GError **error)
{
    g_autofree char *path = file_path(config);
    g_autoptr(GString) text = g_string_new(NULL);

    for (NodeId id = 1; id <= NODE_SET_MAX; id++) {
        if (node_set_has(&config->witnesses, id) &&
            (id == config->self || node_set_has(members, id))) {
            g_string_append_printf(text, "%u\n", id);
        }
    }
    return text->len == 0 ? live_lines_remove(path, error)
                          : live_lines_store(path, false, text, error);
}

bool
live_witnesses_note(NodeSet *members, const LiveConfig *config,
                    const Effect *probe, bool has_leader, GError **error)
{
    const uint64_t *values = probe->probe.values;
    unsigned id = probe->probe.id;

    if ((id == PROBE_RAFT_MEMBERS || id == PROBE_RAFT_MORE_MEMBERS) &&
        probe->probe.count >= 4) {
        uint64_t word = id == PROBE_RAFT_MEMBERS ? 0 : values[0] / 64;

        if (word < NODE_SET_WORDS) {
            members->words[word] = values[1] | values[2] | values[3];
        }
    }
    if (has_leader && (id == PROBE_RAFT_MEMBERS || id == PROBE_RAFT_ROLE ||
                       id == PROBE_ROLE)) {
        return store(members, config, error);
    }
    return true;
}

bool
live_witnesses_allow_change(const LiveConfig *config, GError **error)
{
    g_autofree char *path = file_path(config);
    g_autofree char *text = live_lines_load(path, false, error);

    if (text == NULL || text[0] == '\0') {
        return text != NULL;
    }
    g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                "cannot change the program of %s: node %s is a witness; "
                "replace or remove it first, and change only the other nodes "
                "(see OTHER PROGRAMS in seedbed-node(1))",
                config->data, g_strdelimit(text, "\n", '\0'));
    return false;
}
