/* SPDX-License-Identifier: Apache-2.0 */
/* A command gets the executables that it names as ./NAME. A Maelstrom node gets
 * all files that it names, and the modules beside them. */
#include "sim/scenario/scenario_share.h"

#include <string.h>

#include "sim/util/command_words.h"
#include "sim/util/pinned_file.h"

bool
scenario_share_is_path(const char *path, bool may_be_absolute)
{
    return g_regex_match_simple(
        "^((?!\\.\\.?(/|\\z))[^/\\n]{1,255}(/(?!\\z)|\\z))+\\z",
        path + (may_be_absolute && path[0] == '/'), G_REGEX_RAW, 0);
}

/* Returns true if @command gets @path, or a folder above it. */
static bool
is_declared(const ScenarioCommand *command, const char *path)
{
    char **const lists[] = {command->share, command->copy, command->texts};

    for (unsigned i = 0; i < G_N_ELEMENTS(lists); i++) {
        for (char **at = lists[i]; at != NULL && *at != NULL; at++) {
            size_t size = strcspn(*at, "\n");

            if (strncmp(path, *at, size) == 0 &&
                (path[size] == '\0' || path[size] == '/')) {
                return true;
            }
        }
    }
    return false;
}

static const char *
name_of(const char *word)
{
    return word + (g_str_has_prefix(word, "./") ? 2 : 0);
}

static char *
host_path(const char *beside, const char *word)
{
    g_autofree char *folder = g_path_get_dirname(beside);
    g_autofree char *base = g_canonicalize_filename(folder, NULL);

    return g_canonicalize_filename(word, base);
}

char **
scenario_share_missing(const char *beside, const ScenarioCommand *command)
{
    g_autofree char *versions =
        command->versions != NULL ? g_strjoinv("\n", command->versions) : NULL;
    g_autofree char *text = g_strconcat(command->text, "\n", versions, NULL);
    g_auto(GStrv) words =
        g_strsplit_set(text, " \t\n;&|()<>\"'`=" COMMAND_WORDS_MARK, -1);
    GPtrArray *found = g_ptr_array_new();

    for (char **word = words; *word != NULL; word++) {
        g_autofree char *path = host_path(beside, *word);
        /* A node has its own version of these folders. */
        bool may_be_absolute =
            command->maelstrom != NULL &&
            !g_regex_match_simple("^/(usr|s?bin|lib\\w*|etc|proc|sys|dev)/",
                                  *word, G_REGEX_RAW, 0);

        if (scenario_share_is_path(name_of(*word), may_be_absolute) &&
            !is_declared(command, name_of(*word)) &&
            (pinned_file_has(path) ||
             g_file_test(path, G_FILE_TEST_IS_REGULAR)) &&
            !g_ptr_array_find_with_equal_func(found, *word, g_str_equal,
                                              NULL)) {
            g_ptr_array_add(found, g_strdup(*word));
        }
    }
    g_ptr_array_add(found, NULL);
    return (char **)g_ptr_array_free(found, FALSE);
}

static unsigned
shared_count(const ScenarioCommand *command)
{
    return command->share != NULL ? g_strv_length(command->share) : 0;
}

static void
share(ScenarioCommand *command, const char *name, const char *path)
{
    unsigned count = shared_count(command);

    if (!is_declared(command, name)) {
        command->share = g_renew(char *, command->share, count + 2);
        command->share[count] = g_strconcat(name, "\n", path, NULL);
        command->share[count + 1] = NULL;
    }
}

/* Shares the files beside @path, the node's @name, that have its ending. */
static void
share_modules(ScenarioCommand *command, const char *name, const char *path)
{
    const char *base =
        strrchr(name, '/') != NULL ? strrchr(name, '/') + 1 : name;
    const char *ending = strrchr(base, '.');
    g_autofree char *folder = g_path_get_dirname(path);
    g_autoptr(GDir) entries =
        ending != NULL ? g_dir_open(folder, 0, NULL) : NULL;
    GSList *found = NULL;
    const char *entry;

    while (entries != NULL && (entry = g_dir_read_name(entries)) != NULL) {
        if (entry[0] != '.' && g_str_has_suffix(entry, ending) &&
            g_utf8_validate(entry, -1, NULL) && strchr(entry, '\n') == NULL) {
            found = g_slist_insert_sorted(found, g_strdup(entry),
                                          (GCompareFunc)strcmp);
        }
    }
    for (const GSList *at = found; at != NULL; at = at->next) {
        g_autofree char *inside = g_strdup_printf("%.*s%s", (int)(base - name),
                                                  name, (char *)at->data);
        g_autofree char *file = g_build_filename(folder, at->data, NULL);

        if (g_file_test(file, G_FILE_TEST_IS_REGULAR)) {
            share(command, inside, file);
        }
    }
    g_slist_free_full(found, g_free);
}

void
scenario_share_named(const char *beside, ScenarioCommand *command)
{
    g_auto(GStrv) words = scenario_share_missing(beside, command);

    for (char **word = words; *word != NULL; word++) {
        g_autofree char *path = host_path(beside, *word);

        if (command->maelstrom != NULL ||
            (g_str_has_prefix(*word, "./") &&
             (pinned_file_has(path) ||
              g_file_test(path, G_FILE_TEST_IS_EXECUTABLE)))) {
            share(command, name_of(*word), path);
        }
    }
    for (unsigned i = 0, count = shared_count(command);
         command->maelstrom != NULL && i < count; i++) {
        g_auto(GStrv) file = g_strsplit(command->share[i], "\n", 2);

        if (strstr(command->text, file[0]) != NULL) {
            share_modules(command, file[0], file[1]);
        }
    }
}

void
scenario_share_anew(ScenarioCommand *command)
{
    g_auto(GStrv) old = g_steal_pointer(&command->share);

    scenario_share_named("", command);
    for (char **at = old; at != NULL && *at != NULL; at++) {
        g_auto(GStrv) file = g_strsplit(*at, "\n", 2);

        share(command, file[0], file[1]);
    }
}
