/* SPDX-License-Identifier: Apache-2.0 */
/* Of the patterns that match, the last one in the nearest folder decides. */
#include "sim/util/git_ignore.h"

#include <fnmatch.h>
#include <glib.h>

typedef struct Folder {
    const struct Folder *above; /* NULL at the top of a repository */
    size_t length;              /* of its path */
    bool ignored;
    GSList *patterns; /* the last one first */
} Folder;

static void
read_patterns(Folder *self, const char *folder, const char *name)
{
    g_autofree char *path = g_strconcat(folder, name, NULL), *text = NULL;
    g_auto(GStrv) lines = g_strsplit(
        g_file_get_contents(path, &text, NULL, NULL) ? text : "", "\n", -1);

    for (char **line = lines; *line != NULL; line++) {
        char *pattern =
            *line + (g_str_has_prefix(*line, "\xef\xbb\xbf") ? 3 : 0);

        if (*g_strchomp(pattern) != '\0' && *pattern != '#') {
            self->patterns = g_slist_prepend(self->patterns, g_strdup(pattern));
        }
    }
}

/* Reads the file that Git's settings name as core.excludesFile. */
static void
read_excludes(Folder *self, const char *folder, const char *name)
{
    g_autofree char *path = g_strconcat(folder, name, NULL), *text = NULL;
    g_auto(GStrv) parts = g_regex_split_simple(
        "(?im)^\\s*excludesfile\\s*=\\s*\"?(~?)([^\"#;\\n]+)",
        g_file_get_contents(path, &text, NULL, NULL) ? text : "", G_REGEX_RAW,
        0);

    if (g_strv_length(parts) > 2) {
        read_patterns(self, *parts[1] ? g_get_home_dir() : "",
                      g_strchomp(parts[2]));
    }
}

static const Folder *
folder_of(const char *entry)
{
    static GHashTable *known;
    g_autofree char *path =
        g_strndup(entry, (size_t)(strrchr(entry, '/') - entry));
    g_autofree char *git = g_strconcat(path, "/.git", NULL);
    Folder *self;

    known = known ?: g_hash_table_new(g_str_hash, g_str_equal);
    if ((self = g_hash_table_lookup(known, path)) == NULL) {
        self = g_memdup2(&(Folder){.length = strlen(path)}, sizeof *self);
        if (*path != '\0' && !g_file_test(git, G_FILE_TEST_EXISTS)) {
            self->above = folder_of(path);
            self->ignored = git_ignore_has(path, true);
        } else {
            read_patterns(self, g_get_user_config_dir(), "/git/ignore");
            read_excludes(self, g_get_home_dir(), "/.gitconfig");
            read_excludes(self, git, "/config");
            read_patterns(self, git, "/info/exclude");
        }
        read_patterns(self, path, "/.gitignore");
        g_hash_table_insert(known, g_steal_pointer(&path), self);
    }
    return self;
}

/* @path begins with a slash. Beside two stars, one also matches slashes. */
static bool
matches(const char *line, const char *path, bool is_folder)
{
    bool of_folders = g_str_has_suffix(line, "/");
    g_autoptr(GString) pattern =
        g_string_new_len(line, (gssize)strlen(line) - of_folders);
    int flags = strstr(line, "**") != NULL ? 0 : FNM_PATHNAME;

    path = strchr(pattern->str, '/') != NULL ? path : strrchr(path, '/');
    g_string_replace(g_string_prepend(pattern, *line == '/' ? "" : "/"), "/**/",
                     "/?(*/)", 0);
    return (is_folder || !of_folders) &&
           fnmatch(pattern->str, path, flags | FNM_EXTMATCH) == 0;
}

bool
git_ignore_has(const char *path, bool is_folder)
{
    const Folder *folder;

    g_assert(path[0] == '/');
    for (folder = folder_of(path); folder && !folder->ignored;
         folder = folder->above) {
        for (const GSList *at = folder->patterns; at != NULL; at = at->next) {
            const char *line = at->data;

            if (matches(line + (*line == '!'), path + folder->length,
                        is_folder)) {
                return *line != '!';
            }
        }
    }
    return folder != NULL;
}
