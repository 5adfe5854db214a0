/* SPDX-License-Identifier: Apache-2.0 */
/* A record has a line for each file and each failure, and only grows. A folder
 * below it may have a record of its own. */
#include "sim/util/own_files.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "nodes/hash.h"
#include "sim/util/build_id.h"
#include "sim/util/compare.h"
#include "sim/util/git_ignore.h"
#include "sim/util/whole_dir.h"

#define FAILURE "failure "
/* A sweep's run folders lie this deep. Copies of a project are not searched. */
#define RECORD_DEPTH 2u

bool own_files_quiet;

static GHashTable *
set_new(void)
{
    return g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
}

/* Returns the line of the file @path under the name of @as. An empty file is
 * not opened, because closing it would release this process's locks on it. */
static char *
line_of(const char *path, const char *as)
{
    g_autofree char *base = g_path_get_basename(as);
    g_autofree char *name = g_strescape(base, NULL);
    struct stat status = {};
    uint64_t content = 0;

    if (lstat(path, &status) == 0 && S_ISREG(status.st_mode) &&
        status.st_size > 0) {
        content = build_id_file(path);
    }
    return g_strdup_printf("file %016" PRIx64 " %jd %s", content,
                           (intmax_t)status.st_size, name);
}

/* Adds the lines of the record in @folder to @lines. */
static void
read_record(const char *folder, GHashTable *lines)
{
    g_autofree char *path = g_build_filename(folder, OWN_FILES_RECORD, NULL);
    g_autofree char *text = NULL;

    (void)g_file_get_contents(path, &text, NULL, NULL);
    for (char *rest = text; rest != NULL && *rest != '\0';) {
        g_hash_table_add(lines, g_strdup(strsep(&rest, "\n")));
    }
}

/* Adds the records in and below @path to @recorded, and a line for each file to
 * @files. Each may be NULL. An unreadable folder counts as a file. A record
 * without files, as after `rm *`, does not count. */
static void
gather(const char *path, unsigned depth, GHashTable *recorded, GPtrArray *files)
{
    g_autoptr(GDir) entries = g_file_test(path, G_FILE_TEST_IS_SYMLINK)
                                  ? NULL
                                  : g_dir_open(path, 0, NULL);
    bool has_files = false;

    if (entries == NULL && files != NULL) {
        g_ptr_array_add(files, line_of(path, path));
    }
    for (const char *name; entries && (name = g_dir_read_name(entries));) {
        g_autofree char *inner = g_build_filename(path, name, NULL);

        if (g_str_equal(name, OWN_FILES_RECORD) ||
            git_ignore_is_unedited(path, name)) {
            continue;
        }
        has_files = true;
        if (depth > 0) {
            gather(inner, depth - 1, recorded, files);
        }
    }
    if (has_files && recorded != NULL) {
        read_record(path, recorded);
    }
}

/* Takes @lines, and appends the new ones to the record in @folder. Several
 * processes may do so at once, so it is one write. */
static void
append(const char *folder, GPtrArray *lines)
{
    g_autofree char *path = g_build_filename(folder, OWN_FILES_RECORD, NULL);
    g_autoptr(GHashTable) recorded = set_new();
    g_autoptr(GString) text = g_string_new(NULL);
    FILE *file = fopen(path, "ae");

    read_record(folder, recorded);
    g_ptr_array_sort(lines, compare_texts);
    for (unsigned i = 0; i < lines->len; i++) {
        if (!g_hash_table_contains(recorded, lines->pdata[i])) {
            g_string_append_printf(text, "%s\n", (char *)lines->pdata[i]);
        }
    }
    g_ptr_array_unref(lines);
    if (file != NULL) {
        (void)setvbuf(file, NULL, _IONBF, 0);
        (void)fputs(text->str, file);
        (void)fclose(file);
    }
}

void
own_files_add(const char *folder, const char *path, const char *const *failures)
{
    GPtrArray *lines = g_ptr_array_new_with_free_func(g_free);

    if (path != NULL) {
        gather(path, UINT_MAX, NULL, lines);
    }
    /* A hash, because the text may hold a secret. */
    for (; failures != NULL && *failures != NULL; failures++) {
        g_ptr_array_add(
            lines,
            g_strdup_printf(FAILURE "%016" PRIx64,
                            hash_bytes(*failures, strlen(*failures), 0)));
    }
    append(folder, lines);
}

bool
own_files_note(const char *from, const char *to)
{
    g_autofree char *folder = g_path_get_dirname(to);
    g_autofree char *record = g_build_filename(folder, OWN_FILES_RECORD, NULL);
    GPtrArray *lines;

    if (!g_file_test(record, G_FILE_TEST_EXISTS)) {
        return false;
    }
    lines = g_ptr_array_new_with_free_func(g_free);
    g_ptr_array_add(lines, line_of(from, to));
    append(folder, lines);
    return true;
}

bool
own_files_replace(const char *from, const char *to)
{
    g_autofree char *folder = g_path_get_dirname(to), *old = NULL, *kept = NULL;
    g_autoptr(GHashTable) recorded = set_new();

    if (!own_files_note(from, to) || !g_file_test(to, G_FILE_TEST_IS_REGULAR)) {
        return true;
    }
    /* In this order, because another process may replace the file meanwhile. */
    old = line_of(to, to);
    read_record(folder, recorded);
    if (g_hash_table_contains(recorded, old)) {
        return true;
    }
    if ((kept = whole_dir_number(to, to)) != NULL) {
        own_files_tell(kept);
    }
    return kept != NULL;
}

static gboolean
is_missing(void *line, void *value, void *elsewhere)
{
    (void)value;
    return g_str_has_prefix(line, FAILURE) &&
           !g_hash_table_contains(elsewhere, line);
}

bool
own_files_must_stay(const char *old, const char *fresh, const char *path)
{
    g_autoptr(GHashTable) recorded = set_new(), elsewhere = set_new();
    g_autoptr(GPtrArray) files = g_ptr_array_new_with_free_func(g_free);
    g_autofree char *parent = g_path_get_dirname(path);
    g_autofree char *numbered = g_strconcat(path, ".~", NULL);
    g_autoptr(GDir) entries = g_dir_open(parent, 0, NULL);
    const char *name;

    if (!g_file_test(old, G_FILE_TEST_EXISTS)) {
        return false;
    }
    gather(old, UINT_MAX, recorded, files);
    for (unsigned i = 0; i < files->len; i++) {
        if (!g_hash_table_contains(recorded, files->pdata[i])) {
            return true;
        }
    }
    gather(fresh, RECORD_DEPTH, elsewhere, NULL);
    while (entries != NULL && (name = g_dir_read_name(entries)) != NULL) {
        g_autofree char *other = g_build_filename(parent, name, NULL);

        if (g_str_has_prefix(other, numbered) && !g_str_equal(other, old)) {
            gather(other, RECORD_DEPTH, elsewhere, NULL);
        }
    }
    return g_hash_table_find(recorded, is_missing, elsewhere) != NULL;
}

void
own_files_tell(const char *path)
{
    if (!own_files_quiet) {
        fprintf(stderr, "%s: the earlier %s is kept as %s\n",
                g_get_prgname() ?: "seedbed",
                g_file_test(path, G_FILE_TEST_IS_DIR) ? "folder" : "file",
                path);
    }
}
