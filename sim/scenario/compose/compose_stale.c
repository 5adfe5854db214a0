/* SPDX-License-Identifier: Apache-2.0 */
/* Real dates stay out of the scenario, so that each clone has the same one. */
#include "sim/scenario/compose/compose_stale.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/util/shell_word.h"

#define DEPTH_MAX 16u
#define CHECKOUT  500000000u /* nanoseconds; its files have any order */
#define GENERATED "/(target|_?build|obj|dist)/"

typedef struct Search {
    GTree *sources; /* the time of each, by its path */
    gsize built_at; /* of the oldest product, in nanoseconds */
    GString *script;
    size_t skip; /* the length of the top folder */
} Search;

static bool
is_elf(const char *path)
{
    FILE *file = fopen(path, "rbe");
    char start[4];
    bool found = file != NULL && fread(start, sizeof start, 1, file) == 1 &&
                 memcmp(start, "\177ELF", sizeof start) == 0;

    g_clear_pointer(&file, fclose);
    return found;
}

static void
walk(Search *search, const char *folder, unsigned depth)
{
    static const char *const skipped[] = {"node_modules", "site-packages",
                                          "declared", NULL};
    static const char *const products[] = {
        ".o", ".rlib", ".class", ".dll", ".beam", ".tsbuildinfo", NULL};
    static const char *const sources[] = {
        ".c",  ".h",   ".cc",   ".cpp",   ".cxx",   ".hpp",
        ".rs", ".go",  ".java", ".kt",    ".scala", ".cs",
        ".ex", ".erl", ".ts",   ".proto", NULL};
    g_autoptr(GDir) entries =
        depth < DEPTH_MAX ? g_dir_open(folder, 0, NULL) : NULL;

    for (const char *name; entries && (name = g_dir_read_name(entries));) {
        g_autofree char *path = g_build_filename(folder, name, NULL);
        const char *ending = strrchr(name, '.') ?: "";
        struct stat facts;
        gsize at;

        if (*name == '.' || g_strv_contains(skipped, name) ||
            lstat(path, &facts) != 0) {
            continue;
        }
        at = (gsize)facts.st_mtim.tv_sec * 1000000000 +
             (gsize)facts.st_mtim.tv_nsec;
        if (S_ISDIR(facts.st_mode)) {
            walk(search, path, depth + 1);
        } else if (g_strv_contains(sources, ending)) {
            g_tree_insert(search->sources, g_steal_pointer(&path),
                          GSIZE_TO_POINTER(at));
        } else if (S_ISREG(facts.st_mode) && at < search->built_at &&
                   (g_strv_contains(products, ending) ||
                    ((facts.st_mode & S_IXUSR) && is_elf(path)))) {
            search->built_at = at;
        }
    }
}

static int
by_path(gconstpointer one, gconstpointer other, G_GNUC_UNUSED gpointer unused)
{
    return strcmp(one, other);
}

static gboolean
add_if_newer(gpointer path, gpointer at, gpointer data)
{
    Search *search = data;

    if (GPOINTER_TO_SIZE(at) > search->built_at + CHECKOUT &&
        !g_regex_match_simple(GENERATED, (char *)path + search->skip,
                              G_REGEX_RAW, 0)) {
        shell_word(search->script, path);
    }
    return search->script->len > 100000; /* Linux allows 128 KiB in a word */
}

const YamlNode *
compose_stale_touch(Compose *compose, const char *folder,
                    const YamlNode *command)
{
    g_autoptr(GTree) sources = g_tree_new_full(by_path, NULL, g_free, NULL);
    g_autoptr(GString) script = g_string_new(NULL);
    Search search = {sources, G_MAXSSIZE, script, strlen(folder)};
    YamlNode *words = compose_tree_yaml(compose, command, "[/bin/sh, -c]");

    g_assert(folder[0] == '/');
    walk(&search, folder, 0);
    g_tree_foreach(sources, add_if_newer, &search);
    compose_tree_set(compose, words, NULL,
                     compose_tree_printf(compose,
                                         "touch -c %s; exec \"$0\" \"$@\"",
                                         script->str));
    return script->len > 0 ? compose_tree_merge(compose, words, command, true)
                           : command;
}
