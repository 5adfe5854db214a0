/* SPDX-License-Identifier: Apache-2.0 */
/* Finds scenarios by name. */
#include "sim/scenario/catalogue.h"

#include <string.h>

#include "sim/scenario/scenario_keys.h"
#include "sim/util/build_id.h"

#define SUFFIX       ".yaml"
#define FOLDER_COUNT 3
#define LOCAL        "tests/scenarios"

/* The folders before this one are the user's; see folder(). */
#define FIRST_SHIPPED_FOLDER 2u

/* The scenarios in these subfolders have names, too. */
static const char *const subfolders[] = {"linux/", "platform/"};

static char *find(const char *name, const char *skipped);
static char *nearest(const char *path);
static const char *folder(unsigned number);
static void add_folder(GArray *entries, const char *top, const char *below);
static int by_name(const void *left, const void *right);
static void clear(void *entry);

/* Returns true if @word may be the name of a scenario, and not a path. */
static bool
is_name(const char *word)
{
    for (size_t i = 0; i < G_N_ELEMENTS(subfolders); i++) {
        if (g_str_has_prefix(word, subfolders[i])) {
            return !g_file_test(word, G_FILE_TEST_IS_REGULAR);
        }
    }
    return strchr(word, '/') == NULL;
}

char *
catalogue_find(const char *name)
{
    if (!is_name(name) || g_str_has_suffix(name, SUFFIX)) {
        return g_strdup(name);
    }
    return find(name, "");
}

char *
catalogue_find_shipped(const char *name)
{
    return find(name, LOCAL);
}

static char *
find(const char *name, const char *skipped)
{
    for (unsigned i = 0; i < FOLDER_COUNT; i++) {
        char *path = g_strdup_printf("%s/%s" SUFFIX, folder(i), name);

        if (strcmp(folder(i), skipped) != 0 &&
            g_file_test(path, G_FILE_TEST_IS_REGULAR)) {
            return path;
        }
        g_free(path);
    }
    return g_strdup(name);
}

GArray *
catalogue_scenarios(void)
{
    GArray *entries = g_array_new(FALSE, FALSE, sizeof(CatalogueEntry));

    g_array_set_clear_func(entries, clear);
    for (unsigned i = 0; i < FOLDER_COUNT; i++) {
        add_folder(entries, folder(i), "");
        for (size_t below = 0; below < G_N_ELEMENTS(subfolders); below++) {
            add_folder(entries, folder(i), subfolders[below]);
        }
    }
    g_array_sort(entries, by_name);
    return entries;
}

bool
catalogue_is_self_test(const char *name, const char *title)
{
    g_assert(name != NULL && title != NULL);
    if (!g_regex_match_simple("-(tour|cost)(-|$)", name, 0, 0) &&
        strstr(title, " cost") == NULL) {
        return false;
    }
    for (unsigned i = FIRST_SHIPPED_FOLDER; i < FOLDER_COUNT; i++) {
        g_autofree char *path =
            g_strdup_printf("%s/%s" SUFFIX, folder(i), name);

        if (g_file_test(path, G_FILE_TEST_IS_REGULAR)) {
            return true;
        }
    }
    return false;
}

bool
catalogue_is_installed(const char *path)
{
    return g_str_has_prefix(path, folder(2)) && path[strlen(folder(2))] == '/';
}

YamlTree *
catalogue_load(const char *path, GError **error)
{
    g_autoptr(GError) reason = NULL;
    YamlTree *tree = yaml_tree_load(path, &reason);
    g_autofree char *near = NULL;

    if (tree != NULL) {
        return tree;
    }
    if (!g_error_matches(reason, G_FILE_ERROR, G_FILE_ERROR_NOENT) ||
        !is_name(path)) {
        g_propagate_error(error, g_steal_pointer(&reason));
    } else if ((near = nearest(path)) != NULL) {
        g_set_error(error, reason->domain, reason->code,
                    "%s; did you mean the scenario \"%s\"?", reason->message,
                    near);
    } else {
        g_set_error(error, reason->domain, reason->code,
                    "%s or scenario; see `seedbed list scenarios`",
                    reason->message);
    }
    return NULL;
}

/* Returns the scenario whose name is similar to @path, or NULL. The caller owns
 * it. */
static char *
nearest(const char *path)
{
    g_autofree char *word = g_strdup(path);
    g_autofree const char **names = NULL;
    GArray *entries;
    char *near;

    if (g_str_has_suffix(word, SUFFIX)) {
        word[strlen(word) - strlen(SUFFIX)] = '\0';
    }
    entries = catalogue_scenarios();
    names = g_new(const char *, entries->len + 1);
    for (unsigned i = 0; i < entries->len; i++) {
        names[i] = g_array_index(entries, CatalogueEntry, i).name;
    }
    near = g_strdup(scenario_keys_nearest(word, names, entries->len));
    g_array_unref(entries);
    return near;
}

/* Returns the folders to search, in order. */
static const char *
folder(unsigned number)
{
    const char *asked = g_getenv("SEEDBED_SCENARIOS");
    static char *own;

    own = own ?: build_id_data("scenarios", "tests/scenarios");
    return number == 0 ? asked ?: LOCAL : number == 1 ? LOCAL : own;
}

static void
add_folder(GArray *entries, const char *top, const char *below)
{
    g_autofree char *path = g_build_filename(top, below, NULL);
    g_autoptr(GDir) dir = g_dir_open(path, 0, NULL);
    const char *file;

    while (dir != NULL && (file = g_dir_read_name(dir)) != NULL) {
        bool known = false;
        CatalogueEntry entry;

        if (!g_str_has_suffix(file, SUFFIX)) {
            continue;
        }
        entry.name = g_strdup_printf(
            "%s%.*s", below, (int)(strlen(file) - strlen(SUFFIX)), file);
        entry.path = g_build_filename(path, file, NULL);
        for (unsigned i = 0; i < entries->len && !known; i++) {
            known = strcmp(g_array_index(entries, CatalogueEntry, i).name,
                           entry.name) == 0;
        }
        if (known) {
            clear(&entry);
        } else {
            g_array_append_val(entries, entry);
        }
    }
}

/* All names are different, so this is a total order. */
static int
by_name(const void *left, const void *right)
{
    return strcmp(((const CatalogueEntry *)left)->name,
                  ((const CatalogueEntry *)right)->name);
}

static void
clear(void *data)
{
    CatalogueEntry *entry = data;

    g_free(entry->name);
    g_free(entry->path);
}
