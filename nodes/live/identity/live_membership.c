/* SPDX-License-Identifier: Apache-2.0 */
/* The file CLUSTER of a data folder. */
#include "nodes/live/identity/live_membership.h"

#include <string.h>

#include "nodes/live/util/live_text_file.h"

/* Returns the number behind @key in @text, or 0 if there is none. */
static uint64_t
find(const char *text, const char *key, uint64_t most)
{
    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);
    size_t size = strlen(key);
    uint64_t number = 0;

    for (unsigned i = 0; lines[i] != NULL; i++) {
        if (g_str_has_prefix(lines[i], key) && lines[i][size] == ' ' &&
            !g_ascii_string_to_unsigned(lines[i] + size + 1, 10, 1, most,
                                        &number, NULL)) {
            return 0;
        }
    }
    return number;
}

/* Leaves @known as it is if there is no file. */
static bool
load(const char *directory, LiveMembership *known, GError **error)
{
    g_autofree char *path = g_build_filename(directory, "CLUSTER", NULL);
    g_autofree char *text = live_lines_load(path, false, error);

    if (text == NULL || text[0] == '\0') {
        return text != NULL;
    }
    known->self = (NodeId)find(text, "self", NODE_ID_MAX);
    known->node_count = (unsigned)find(text, "nodes", NODE_ID_MAX);
    known->founders = (unsigned)find(text, "founders", NODE_ID_MAX);
    known->cluster = find(text, "cluster", UINT64_MAX);
    known->origin.cluster =
        known->cluster != 0 ? known->cluster : find(text, "joins", UINT64_MAX);
    known->origin.recoveries = find(text, "recoveries", UINT64_MAX);
    known->origin.word = find(text, "word", UINT64_MAX);
    known->recovering = find(text, "recovering", 1) != 0;
    known->excluded = find(text, "excluded", UINT64_MAX);
    if (known->self == 0 || known->node_count == 0) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "%s: expected 'self' and 'nodes' with a number each", path);
        return false;
    }
    return true;
}

static unsigned
founders_of(const LiveMembership *membership)
{
    return membership->founders != 0 ? membership->founders
                                     : membership->node_count;
}

bool
live_membership_check(const char *directory, LiveMembership *wanted,
                      NodeId largest, GError **error)
{
    LiveMembership known = *wanted;

    known.node_count = MAX(known.node_count, largest);
    if (!load(directory, &known, error)) {
        return false;
    }
    known.founders = founders_of(&known);
    if (known.cluster != 0 && wanted->founders == 0) {
        wanted->founders = known.founders;
    }
    if (known.self != wanted->self || wanted->node_count < known.node_count ||
        (wanted->node_count > known.node_count && wanted->founders == 0)) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                    "found node %u of %u, but the folder %s belongs to node "
                    "%u of %u; compare self and the peer lines",
                    wanted->self, wanted->node_count, directory, known.self,
                    known.node_count);
        return false;
    }
    if (founders_of(wanted) != known.founders) {
        g_set_error(
            error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
            "found %u founders, but the folder %s was made "
            "with %u; it can never change, so correct config.founders%s",
            founders_of(wanted), directory, known.founders,
            known.cluster != 0 ? ""
                               : ", or empty the folder if this node is new");
        return false;
    }
    /* Without an identity, the operator can still take further peer lines back:
     * nodes of the first release refuse them. */
    if (known.cluster != 0) {
        known.node_count = wanted->node_count;
    }
    *wanted = known;
    return true;
}

bool
live_membership_of(const LiveConfig *config, LiveMembership *membership,
                   GError **error)
{
    *membership = (LiveMembership){.self = config->self,
                                   .node_count = config->node_count,
                                   .founders = config->founders};
    return live_membership_check(config->data, membership, 0, error);
}

bool
live_membership_known(const char *directory)
{
    g_autofree char *path = g_build_filename(directory, "CLUSTER", NULL);

    return g_file_test(path, G_FILE_TEST_EXISTS);
}

static void
print_unless_zero(GString *out, const char *key, uint64_t value)
{
    if (value != 0) {
        g_string_append_printf(out, "%s %" G_GUINT64_FORMAT "\n", key, value);
    }
}

bool
live_membership_store(const char *directory, const LiveMembership *membership,
                      GError **error)
{
    g_autofree char *path = g_build_filename(directory, "CLUSTER", NULL);
    g_autoptr(GString) fresh = g_string_new(NULL);

    g_string_printf(fresh, "self %u\nnodes %u\n", membership->self,
                    membership->node_count);
    if (membership->founders != membership->node_count) {
        g_string_append_printf(fresh, "founders %u\n", membership->founders);
    }
    print_unless_zero(fresh, membership->cluster != 0 ? "cluster" : "joins",
                      membership->origin.cluster);
    print_unless_zero(fresh, "recoveries", membership->origin.recoveries);
    print_unless_zero(fresh, "word", membership->origin.word);
    print_unless_zero(fresh, "recovering", membership->recovering);
    print_unless_zero(fresh, "excluded", membership->excluded);
    return live_lines_store(path, false, fresh, error);
}
