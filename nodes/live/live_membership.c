/* SPDX-License-Identifier: Apache-2.0 */
/* The file CLUSTER of a data folder. */
#include "nodes/live/live_membership.h"

#include <string.h>

#include "nodes/live/live_lines.h"

/* Returns the number behind @key in @text, or 0 if there is none. */
static uint64_t
find(const char *text, const char *key)
{
    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);
    size_t size = strlen(key);
    uint64_t number = 0;

    for (unsigned i = 0; lines[i] != NULL; i++) {
        if (g_str_has_prefix(lines[i], key) && lines[i][size] == ' ' &&
            !g_ascii_string_to_unsigned(lines[i] + size + 1, 10, 1, NODE_ID_MAX,
                                        &number, NULL)) {
            return 0;
        }
    }
    return number;
}

bool
live_membership_check(const char *directory, NodeId self, unsigned node_count,
                      unsigned founders, NodeId largest, GError **error)
{
    g_autofree char *path = g_build_filename(directory, "CLUSTER", NULL);
    g_autofree char *text = live_lines_load(path, false, error);
    uint64_t known_self = self, known_count = MAX(node_count, largest);

    if (text == NULL) {
        return false;
    }
    if (text[0] != '\0') {
        known_self = find(text, "self");
        known_count = find(text, "nodes");
    }
    if (known_self == 0 || known_count == 0) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "%s: expected 'self' and 'nodes' with a number each", path);
        return false;
    }
    if (known_self != self || known_count != node_count) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                    "found node %u of %u, but the folder %s belongs to node "
                    "%u of %u; compare self and the peer lines",
                    self, node_count, directory, (unsigned)known_self,
                    (unsigned)known_count);
        return false;
    }
    if (text[0] != '\0' && find(text, "founders") != founders) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                    "found config.founders = %u, but the folder %s was made "
                    "with %u; it can never change",
                    founders, directory, (unsigned)find(text, "founders"));
        return false;
    }
    return true;
}

bool
live_membership_known(const char *directory)
{
    g_autofree char *path = g_build_filename(directory, "CLUSTER", NULL);

    return g_file_test(path, G_FILE_TEST_EXISTS);
}

bool
live_membership_store(const char *directory, NodeId self, unsigned node_count,
                      unsigned founders, GError **error)
{
    g_autofree char *path = g_build_filename(directory, "CLUSTER", NULL);
    g_autoptr(GString) fresh = g_string_new(NULL);

    g_string_printf(fresh, "self %u\nnodes %u\n", self, node_count);
    if (founders != 0) {
        g_string_append_printf(fresh, "founders %u\n", founders);
    }
    return live_lines_store(path, false, fresh, error);
}
