/* SPDX-License-Identifier: Apache-2.0 */
/* A volume that begins with files of this machine counts as source code. */
#include "sim/stores/store_files.h"

#include "sim/scenario/scenario_command.h"
#include "sim/scenario/scenario_mounts.h"
#include "sim/util/command_words.h"

/* Folders and files of logs, temporary data and installed packages. */
#define FOLDERS "/(logs?|\\.?te?mp|\\.?cache|__pycache__|node_modules|\\.?venv)"
#define FILES                                                                  \
    "(\\.(log([-.]\\d[^/]*)?|te?mp|pid|lock|swp)|~|-(journal|wal|shm))$"

/* Returns true if one of @files is at @path, above it, or directly in it. Only
 * shared volumes, whose paths begin with @, show the files from above. */
static bool
has_source(char **files, const char *path)
{
    for (; files != NULL && *files != NULL; files++) {
        g_autofree char *target = g_strndup(*files, strcspn(*files, "\n"));
        const char *rest = mount_path_below(target, path);
        const char *inner = mount_path_below(path, target);
        g_autofree char *source =
            g_strconcat(*files + strlen(target) + 1, inner, NULL);

        if (rest != NULL ? *rest == '\0' || strchr(rest + 1, '/') == NULL
                         : *path == '@' && inner != NULL &&
                               g_file_test(source, G_FILE_TEST_EXISTS)) {
            return true;
        }
    }
    return false;
}

static bool
has_data(const ScenarioCommand *command, const char *path)
{
    return !has_source(command->share, path) &&
           !has_source(command->copy, path) &&
           !g_regex_match_simple("^/var/log/|" FOLDERS "$", path, G_REGEX_RAW,
                                 0);
}

char **
store_files_folders(const Scenario *scenario, const ScenarioCommand *command,
                    GHashTable *seen)
{
    g_autoptr(GArray) mounts = scenario_mounts_parse(command->mounts, NULL);
    g_autoptr(GStrvBuilder) folders = g_strv_builder_new();
    g_autoptr(GHashTable) others = g_hash_table_new(g_str_hash, g_str_equal);

    for (unsigned i = 0; i < mounts->len; i++) {
        const ScenarioMount *mount = &g_array_index(mounts, ScenarioMount, i);
        g_autofree char *name = g_strconcat("@", mount->inner, NULL);
        bool wanted =
            (mount->flags & (MOUNT_SHARED | MOUNT_READ_ONLY)) == MOUNT_SHARED &&
            has_data(command, mount->path);

        for (unsigned k = 0; wanted && scenario_command_at(scenario, k); k++) {
            wanted = !has_source(scenario_command_at(scenario, k)->share, name);
        }
        if (wanted && g_hash_table_add(seen, g_steal_pointer(&name))) {
            g_strv_builder_add(folders, mount->path);
        }
        if (mount->flags & (MOUNT_SHARED | MOUNT_READ_ONLY | MOUNT_TMPFS)) {
            g_hash_table_add(others, mount->path);
        }
    }
    for (char **at = command->volumes; at != NULL && *at != NULL; at++) {
        if (has_data(command, *at) && g_hash_table_add(others, *at)) {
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
store_files_add(const char *folder, const GString *list, StoreRows *rows)
{
    g_autoptr(GRegex) noise = g_regex_new(
        FOLDERS "/|" FILES, G_REGEX_RAW | G_REGEX_OPTIMIZE, 0, NULL);
    g_autoptr(GString) line = g_string_new(NULL);

    g_string_printf(line, "\tfiles %s\tfiles", folder);
    store_rows_add(rows, line->str);
    for (char *at = list->str; at < list->str + list->len;
         at += strlen(at) + 1) {
        if (*at == '/' && !g_regex_match(noise, at, 0, NULL)) {
            g_string_printf(line, "files %s\tpath=%s", folder,
                            g_strdelimit(at + 1, "\t\n", ' '));
            store_rows_add(rows, line->str);
        }
    }
}
