/* SPDX-License-Identifier: Apache-2.0 */
/* The kernel lists only how a bind mount differs from its first files. */
#include "sim/seedbed_test/stores/store_files.h"

#include "nodes/ports.h"
#include "sim/linux/containers/exchange_log.h"
#include "sim/scenario/scenario_mounts.h"
#include "sim/util/command_words.h"

/* Logs, temporary data, packages, compiled files, reports, search indexes. */
#define FOLDERS                                                                \
    "/(logs?|\\.?te?mp|([^/]*[-_.])?caches?|sessions?|__pycache__|"            \
    "node_modules|\\.?venv|\\.(git|next|nuxt)|framework/views|"                \
    "test-results|coverage|translog|_state)"
#define FILES                                                                  \
    "(\\.(log([-.]\\d[^/]*)?|te?mp|pid|lock|swp|cache|pyc|class|o|sst)|~|"     \
    "-(journal|wal|shm)|/(sess_|index/(segments)?_)[^/]*)$"

bool
store_files_are_opaque(const ScenarioGroup *group, bool runs,
                       const GPtrArray *exchanges)
{
    bool opaque = !runs;

    for (unsigned i = 0; i < exchanges->len; i++) {
        const Exchange *one = exchanges->pdata[i];
        bool serves = one->service - group->first < group->count;

        if (!runs ? serves
                  : !serves && one->caller - group->first < group->count) {
            return false;
        }
        /* With TLS, only a port such as 443 or 8443 tells HTTP. */
        opaque |= serves && one->end != EXCHANGE_REFUSED &&
                  !g_str_has_prefix(one->protocol, "http") &&
                  ports_target(one->link) % 1000 != 443;
    }
    return opaque;
}

static bool
has_data(const char *path)
{
    return !g_regex_match_simple("^/var/log/|" FOLDERS "$", path, G_REGEX_RAW,
                                 0);
}

char **
store_files_folders(const ScenarioCommand *command, GHashTable *seen)
{
    g_autoptr(GArray) mounts = scenario_mounts_parse(command->mounts, NULL);
    g_autoptr(GStrvBuilder) folders = g_strv_builder_new();
    g_autoptr(GHashTable) others = g_hash_table_new(g_str_hash, g_str_equal);

    for (unsigned i = 0; i < mounts->len; i++) {
        const ScenarioMount *mount = &g_array_index(mounts, ScenarioMount, i);
        unsigned kind = mount->flags & (MOUNT_SHARED | MOUNT_BIND |
                                        MOUNT_READ_ONLY | MOUNT_TMPFS);

        if (has_data(mount->path) &&
            (kind == MOUNT_BIND ||
             ((kind | MOUNT_BIND) == (MOUNT_SHARED | MOUNT_BIND) &&
              (!seen || g_hash_table_add(seen, g_strdup(mount->inner)))))) {
            g_strv_builder_add(folders, mount->path);
        }
        if (kind != 0) {
            g_hash_table_add(others, mount->path);
        }
    }
    for (char **at = command->volumes; at != NULL && *at != NULL; at++) {
        if (has_data(*at) && g_hash_table_add(others, *at)) {
            g_strv_builder_add(folders, *at);
        }
    }
    return g_strv_builder_end(folders);
}

char *
store_files_command(const char *folder)
{
    return command_words_join((char *[]){"", "list", (char *)folder, NULL});
}

void
store_files_add(const char *folder, char **folders, const GString *list,
                StoreRows *rows)
{
    g_autoptr(GRegex) noise =
        g_regex_new(FOLDERS "/|^-.*" FOLDERS "$|" FILES,
                    G_REGEX_RAW | G_REGEX_OPTIMIZE, 0, NULL);
    g_autoptr(GString) line = g_string_new(NULL);

    for (char *at = list->str; at < list->str + list->len;
         at += strlen(at) + 1) {
        bool own = *at != '\0';

        for (char **other = folders; own && *other != NULL; other++) {
            const char *inner = mount_path_below(*other, folder) ?: "";

            own = *inner == '\0' || !mount_path_below(strchr(at, '/'), inner);
        }
        if (own && !g_regex_match(noise, at, 0, NULL)) {
            g_string_printf(line, "files %s\t%s=%s", folder,
                            *at == '-' ? "removed" : "path",
                            g_strdelimit(strchr(at, '/') + 1, "\t\n", ' '));
            store_rows_add(rows, line->str);
        }
    }
}
