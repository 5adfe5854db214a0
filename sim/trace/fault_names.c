/* SPDX-License-Identifier: Apache-2.0 */
/* The text of a fault is part of the digest, so names are added only when it is
 * shown. */
#include "sim/trace/fault_names.h"

#include <string.h>

/* Returns the host at *@text, such as " n3", and moves past it. Returns 0 if
 * there is none. */
static NodeId
read_host(const char **text)
{
    const char *at = *text;
    char *end;
    guint64 id;

    if (at[0] != ' ' || (at[1] != 'n' && at[1] != 'c') ||
        !g_ascii_isdigit(at[2])) {
        return 0;
    }
    id = g_ascii_strtoull(at + 2, &end, 10);
    *text = end;
    return (NodeId)id;
}

/* Copies the hosts of @group at @text to @out, with their names. Returns the
 * rest of @text. */
static const char *
add_series(GString *out, const NodeGroup *group, const char *text)
{
    g_autoptr(GString) members = g_string_new(NULL);
    const char *end = text, *next = text;
    unsigned count = 0;

    for (NodeId id = read_host(&next);
         id >= group->first && id < group->first + group->count;
         id = read_host(&next)) {
        g_string_append_printf(members, "%s%s:%u", count++ > 0 ? ", " : "",
                               group->name, id - group->first + 1);
        end = next;
    }
    g_assert(count > 0);
    g_string_append_len(out, text, end - text);
    if (group->name[0] != '\0') {
        g_string_append_printf(
            out, " (%s)", count == group->count ? group->name : members->str);
    }
    return end;
}

char *
fault_names_add(TraceGroups groups, const char *text)
{
    const char *rest = text + strcspn(text, " ");
    GString *out = g_string_new_len(text, rest - text);

    for (;;) {
        const char *next = rest;
        const NodeGroup *group =
            node_group_of(groups.items, groups.count, read_host(&next));

        if (group != NULL) {
            rest = add_series(out, group, rest);
        } else if (g_str_has_prefix(rest, " |")) {
            g_string_append(out, " |");
            rest += 2;
        } else {
            return g_string_free(g_string_append(out, rest), FALSE);
        }
    }
}
