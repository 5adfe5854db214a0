/* SPDX-License-Identifier: Apache-2.0 */
/* The items of nodes.files are relative to the program, so they also name the
 * files beside a copy of it. */
#include "sim/run/stored_files.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <xxhash.h>

#include "sim/util/build_id.h"
#include "sim/util/compare.h"
#include "sim/util/pinned_file.h"

#define STORED_FILES_ERROR (g_quark_from_static_string("seedbed-stored-files"))
#define LIBRARY_PATH       "LD_LIBRARY_PATH"

static void add_item(GPtrArray *names, const char *base, const char *item);
static void add_folder(GPtrArray *names, const char *base, const char *folder,
                       const char *pattern);
static bool check_group(const Scenario *scenario, const ScenarioGroup *group,
                        GError **error);
static bool may_load_files(const ScenarioGroup *group);
static bool is_searched(const char *folder);
static void start_again(void);

char **
stored_files_list(const ScenarioGroup *group, const char *program,
                  const char **missing)
{
    GPtrArray *names = g_ptr_array_new();
    g_autofree char *base = g_path_get_dirname(program);
    char **item =
        strchr(group->program, '/') != NULL ? group->program_files : NULL;
    const char *empty = NULL;

    for (; item != NULL && *item != NULL; item++) {
        unsigned before = names->len;

        add_item(names, base, *item);
        empty = empty == NULL && names->len == before ? *item : empty;
    }
    if (missing != NULL) {
        *missing = empty;
    }
    g_ptr_array_sort(names, compare_texts);
    g_ptr_array_add(names, NULL);
    return (char **)g_ptr_array_free(names, FALSE);
}

static void
add_item(GPtrArray *names, const char *base, const char *item)
{
    g_autofree char *path = g_build_filename(base, item, NULL);
    g_autofree char *folder = g_path_get_dirname(item);
    g_autofree char *pattern = g_path_get_basename(item);

    if (g_file_test(path, G_FILE_TEST_IS_REGULAR)) {
        g_ptr_array_add(names, g_strdup(item));
    } else if (g_file_test(path, G_FILE_TEST_IS_DIR)) {
        add_folder(names, base, item, NULL);
    } else {
        add_folder(names, base, folder, pattern);
    }
}

/* Adds the files of @folder that match @pattern; without one, all files below
 * it. Leaves out hidden files, Python's cache, which every run may change, and
 * run folders, which would be stored in each other. */
static void
add_folder(GPtrArray *names, const char *base, const char *folder,
           const char *pattern)
{
    g_autofree char *place = g_build_filename(base, folder, NULL);
    g_autoptr(GDir) entries = g_dir_open(place, 0, NULL);
    const char *entry;

    while (entries != NULL && (entry = g_dir_read_name(entries)) != NULL) {
        g_autofree char *name = g_build_filename(folder, entry, NULL);
        g_autofree char *path = g_build_filename(place, entry, NULL);
        g_autofree char *mark = g_build_filename(path, "run.json", NULL);

        if (entry[0] == '.' || strcmp(entry, "__pycache__") == 0 ||
            (pattern != NULL && !g_pattern_match_simple(pattern, entry))) {
            continue;
        }
        if (g_file_test(path, G_FILE_TEST_IS_REGULAR)) {
            g_ptr_array_add(names, g_steal_pointer(&name));
        } else if (pattern == NULL &&
                   !g_file_test(path, G_FILE_TEST_IS_SYMLINK) &&
                   !g_file_test(mark, G_FILE_TEST_EXISTS)) {
            add_folder(names, base, name, NULL);
        }
    }
}

bool
stored_files_check(const Scenario *scenario, GError **error)
{
    bool good = true;

    for (unsigned i = 0; good && i < scenario->group_count; i++) {
        good = check_group(scenario, &scenario->groups[i], error);
    }
    return good;
}

static bool
check_group(const Scenario *scenario, const ScenarioGroup *group,
            GError **error)
{
    const char *missing = NULL;
    g_autofree char *place = NULL;

    if (group->program_files != NULL &&
        g_file_test(group->program, G_FILE_TEST_EXISTS)) {
        g_strfreev(stored_files_list(group, group->program, &missing));
    }
    if (missing != NULL) {
        place = scenario_group_place(scenario, group, "files", true);
        g_set_error(error, STORED_FILES_ERROR, 0,
                    "%s: found no file '%s', expected it relative to the "
                    "folder of %s",
                    place != NULL ? place : scenario->path, missing,
                    group->program);
    }
    return missing == NULL;
}

uint64_t
stored_files_hash(const ScenarioGroup *group, const char *program)
{
    g_auto(GStrv) names = stored_files_list(group, program, NULL);
    g_autofree char *base = g_path_get_dirname(program);
    uint64_t hash = 0;

    for (char **name = names; *name != NULL; name++) {
        g_autofree char *path = g_build_filename(base, *name, NULL);

        hash += XXH3_64bits_withSeed(*name, strlen(*name), build_id_file(path));
    }
    return hash;
}

/* The scenario's reader allows ".." only at the beginning of an item. */
unsigned
stored_files_depth(const ScenarioGroup *group)
{
    unsigned most = 0;

    for (char **item = group->program_files; item != NULL && *item != NULL;
         item++) {
        unsigned depth = 0;

        for (const char *at = *item; g_str_has_prefix(at, "../");
             at += strlen("../")) {
            depth++;
        }
        most = MAX(most, depth);
    }
    return most;
}

const char *
stored_files_unknown(const Scenario *scenario)
{
    for (unsigned i = 0; i < scenario->group_count; i++) {
        if (may_load_files(&scenario->groups[i])) {
            return scenario->groups[i].program;
        }
    }
    return NULL;
}

/* A sanitizer that is linked in has a dlopen() of its own. */
static bool
may_load_files(const ScenarioGroup *group)
{
    static const char loader[] = "\0dlopen";
    static const char sanitizer[] = "__interceptor_dlopen";
    g_autofree char *bytes = NULL;
    gsize size;

    return group->program_files == NULL &&
           strchr(group->program, '/') != NULL &&
           g_file_test(group->program, G_FILE_TEST_IS_REGULAR) &&
           g_file_get_contents(group->program, &bytes, &size, NULL) &&
           (g_str_has_prefix(bytes, "#!") ||
            (memmem(bytes, size, loader, sizeof loader) != NULL &&
             memmem(bytes, size, sanitizer, sizeof sanitizer) == NULL));
}

/* Seedbed's own libraries may be outside the system's folders. It could not
 * start on another machine with these. */
char **
stored_files_libraries(const char *file)
{
    g_autofree char *self = g_file_read_link("/proc/self/exe", NULL);
    g_auto(GStrv) all = pinned_file_needs(file);
    g_auto(GStrv) own =
        all[0] != NULL && self != NULL ? pinned_file_needs(self) : NULL;
    g_autoptr(GStrvBuilder) others = g_strv_builder_new();

    for (char **path = all; *path != NULL; path++) {
        if (own == NULL || !g_strv_contains((const char *const *)own, *path)) {
            g_strv_builder_add(others, *path);
        }
    }
    return g_strv_builder_end(others);
}

/* The loader reads its variable only when a process starts, and it does not
 * recognise a library without a soname that dlopen() has loaded before. The
 * variable names an open descriptor, because a path may contain colons. */
void
stored_files_use_libraries(const char *folder)
{
    g_autofree char *place =
        g_build_filename(folder, STORED_FILES_LIBRARIES, NULL);
    g_autofree char *link = NULL, *path = NULL;
    const char *before = g_getenv(LIBRARY_PATH);
    int file = is_searched(place) ? -1 : open(place, O_RDONLY | O_DIRECTORY);

    if (file < 0) {
        return;
    }
    fprintf(stderr,
            "seedbed: running the stored libraries in %s with your rights; use "
            "only folders that you trust\n",
            place);
    link = g_strdup_printf("/proc/%d/fd/%d", (int)getpid(), file);
    path = g_strjoin(":", link,
                     before != NULL && before[0] != '\0' ? before : NULL, NULL);
    g_setenv(LIBRARY_PATH, path, TRUE);
    start_again();
    fprintf(stderr, "seedbed: cannot start again with these libraries: %s\n",
            g_strerror(errno));
}

static bool
is_searched(const char *folder)
{
    const char *path = g_getenv(LIBRARY_PATH);
    g_auto(GStrv) places = g_strsplit(path != NULL ? path : "", ":", 0);
    struct stat one, other;

    for (char **place = places; *place != NULL; place++) {
        if (stat(*place, &one) == 0 && stat(folder, &other) == 0 &&
            one.st_dev == other.st_dev && one.st_ino == other.st_ino) {
            return true;
        }
    }
    return false;
}

/* Returns only after an error. */
static void
start_again(void)
{
    g_autofree char *self = g_file_read_link("/proc/self/exe", NULL);
    g_autoptr(GPtrArray) words = g_ptr_array_new();
    g_autofree char *line = NULL;
    gsize size;

    if (self != NULL &&
        g_file_get_contents("/proc/self/cmdline", &line, &size, NULL)) {
        for (gsize at = 0; at < size; at += strlen(line + at) + 1) {
            g_ptr_array_add(words, line + at);
        }
        g_ptr_array_add(words, NULL);
        execv(self, (char **)words->pdata);
    }
}
