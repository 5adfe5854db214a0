/* SPDX-License-Identifier: Apache-2.0 */
/* Of the patterns that match, the last one in the nearest folder decides. */
#include "sim/util/git_ignore.h"

#include <fnmatch.h>
#include <glib.h>
#include <stdio.h>
#include <sys/stat.h>

#define HEADING "# Results of Seedbed, which may hold secrets.\n"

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

bool
git_ignore_is_own(const char *folder, const char *part)
{
    g_autofree char *path = g_build_filename(folder, GIT_IGNORE_FILE, NULL);
    g_autofree char *text = NULL;

    return g_file_get_contents(path, &text, NULL, NULL) &&
           g_str_has_prefix(text, HEADING) && strstr(text, part) != NULL;
}

bool
git_ignore_is_unedited(const char *folder, const char *name)
{
    g_autofree char *path = g_build_filename(folder, name, NULL), *text = NULL;

    return g_str_equal(name, GIT_IGNORE_FILE) &&
           g_file_get_contents(path, &text, NULL, NULL) &&
           g_regex_match_simple("\\A" HEADING "(\\*\n|" GIT_IGNORE_MADE
                                "|/(\\\\.|[^.*\n])+\n)*+\\z",
                                text, G_REGEX_RAW, 0);
}

/* The writer of the results reports a folder that cannot be written. */
static void
add_line(const char *folder, const char *line)
{
    g_autofree char *path = g_build_filename(folder, GIT_IGNORE_FILE, NULL);
    bool own = git_ignore_is_own(folder, "");
    FILE *file = git_ignore_is_own(folder, line)
                     ? NULL
                     : fopen(path, own ? "ae" : "wxe");

    if (file != NULL) {
        fprintf(file, "%s%s", own ? "" : HEADING "/\\.gitignore\n", line);
        fclose(file);
    }
}

void
git_ignore_folder(const char *folder)
{
    add_line(folder, "*\n");
}

int
git_ignore_mkdir(const char *folder)
{
    g_autofree char *above = g_path_get_dirname(folder);

    if (!g_file_test(above, G_FILE_TEST_EXISTS) && strcmp(above, folder) != 0) {
        (void)git_ignore_mkdir(above);
    } else if (!git_ignore_is_own(above, "\n*\n") && mkdir(folder, 0777) == 0) {
        add_line(folder, GIT_IGNORE_MADE);
    }
    return g_mkdir_with_parents(folder, 0777);
}

static char *
line_for(const char *path)
{
    g_autofree char *escaped = g_regex_escape_string(strrchr(path, '/'), -1);

    return g_strconcat(escaped, "\n", NULL);
}

bool
git_ignore_names(const char *path)
{
    g_autofree char *folder = g_path_get_dirname(path), *line = line_for(path);

    return git_ignore_is_own(folder, line);
}

bool
git_ignore_file(const char *path)
{
    g_autofree char *whole = g_canonicalize_filename(path, NULL);
    g_autofree char *folder = g_path_get_dirname(whole);
    const char *name = strrchr(whole, '/') + 1, *other;
    g_autofree char *line = line_for(whole);
    g_autoptr(GDir) entries = g_dir_open(folder, 0, NULL);
    const Folder *top = folder_of(whole);

    if (entries == NULL || !g_file_test(path, G_FILE_TEST_IS_REGULAR) ||
        git_ignore_has(whole, false)) {
        return true;
    }
    while ((other = g_dir_read_name(entries)) != NULL) {
        g_autofree char *inner = g_build_filename(folder, other, NULL);

        if (!g_str_equal(other, name) && !git_ignore_is_own(inner, "")) {
            break;
        }
    }
    if (other == NULL || git_ignore_is_own(folder, "")) {
        add_line(folder, line);
        return true;
    }
    while (top->above != NULL) {
        top = top->above;
    }
    return top->length == 0;
}
