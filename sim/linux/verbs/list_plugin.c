/* SPDX-License-Identifier: Apache-2.0 */
/* `seedbed list calls` and `seedbed list compose`. */
#include "sim/cmd/command.h"
#include "sim/linux/compose/compose_keys.h"
#include "sim/util/list_table.h"

static void
add_calls(Table *table)
{
#define CALL_REFUSED(error)    "refused", error
#define CALL_OPTIONAL(error)   "refused", error "; programs do without it"
#define CALL_PRIVILEGED(error) "refused", error ", also for root"
#define CALL_OBSOLETE(error)   "refused", error ", as on Linux"
#define ANSWERED(name, note, ...)                                              \
    {#name, sizeof(note) > 1 ? "partly" : "answered", note},
#define UNANSWERED(name, kind, error, text) {#name, kind(text)},
    static const char *const rows[][3] = {
#include "sim/linux/kernel/base/calls.def"
    };

    for (unsigned i = 0; i < G_N_ELEMENTS(rows); i++) {
        list_table_add(table, rows[i][0], rows[i][1], rows[i][2], NULL);
    }
}

static void
add_compose(Table *table)
{
    const ComposeKeys *row;

    for (unsigned i = 0; (row = compose_keys_at(i)) != NULL; i++) {
        g_auto(GStrv) keys = g_strsplit(row->keys, " ", -1);

        for (char **key = keys; *key != NULL; key++) {
            g_autofree char *path = g_strconcat(
                row->map, row->map[0] != '\0' ? "." : "", *key, NULL);

            list_table_add(table, path, row->handling, row->why, NULL);
        }
    }
}

__attribute__((constructor)) static void
plug_in(void)
{
    cmd_list_provide("calls", add_calls);
    cmd_list_provide("compose", add_compose);
}
