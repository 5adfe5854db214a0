/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses a run folder for each kind of failure by the rule of a sweep, and
 * copies it with everything in it, such as stored programs. */
#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "nodes/tables/json_tokens.h"
#include "sim/report/report.h"
#include "sim/sweep/database/results_symptoms.h"
#include "sim/sweep/merge/merge_private.h"
#include "sim/util/json_text.h"
#include "sim/util/own_files.h"
#include "sim/util/shell_word.h"
#include "sim/util/whole_dir.h"
#include "sim/util/whole_file.h"

static const char *broken_file(const char *folder);
static bool replace_folder(const char *from, const char *to, GError **error);
static bool rename_runs(const char *copy, const char *name, GError **error);
static bool rename_run(const char *copy, const char *name, GError **error);
static void set_member(GString *json, const char *name, const char *text);
static bool copy_entries(const char *from, const char *to, GError **error);
static bool copy_entry(const char *from, const char *to, GError **error);
static bool fail(const char *path, GError **error);

/* Like a sweep, the target keeps only the first run that cost too much. */
static bool
copy_storm(const Merge *merge, const char *into, GError **error)
{
    g_autofree char *to = g_build_filename(into, SWEEP_STORM_FOLDER, NULL);

    for (unsigned i = 0; i < merge->parts->len; i++) {
        const MergePart *part = merge->parts->pdata[i];
        g_autofree char *from =
            g_build_filename(part->folder, SWEEP_STORM_FOLDER, NULL);

        if (!g_file_test(to, G_FILE_TEST_EXISTS) && broken_file(from) == NULL) {
            return replace_folder(from, to, error);
        }
    }
    return true;
}

/* Returns "@below/SLUG", which the caller owns, and sets *@done to @kind.
 * Returns NULL if that kind is done, or if @part has no intact folder of it. */
static char *
usable_folder(Merge *merge, const MergePart *part, const char *below,
              const char *kind, char **done)
{
    g_autofree char *from = NULL;
    const char *broken;
    char slug[SIGNATURE_SLUG_SIZE];

    signature_slug(kind, slug);
    from = g_build_filename(part->folder, below, slug, NULL);
    if (g_strcmp0(kind, *done) == 0 || !g_file_test(from, G_FILE_TEST_IS_DIR)) {
        return NULL;
    }
    broken = broken_file(from);
    if (broken != NULL) {
        g_ptr_array_add(merge->damaged,
                        g_strdup_printf("%s (%s)", from, broken));
        return NULL;
    }
    g_free(*done);
    *done = g_strdup(kind);
    return g_build_filename(below, slug, NULL);
}

static bool
copy_folder(const MergePart *part, const char *name, const char *into,
            GError **error)
{
    g_autofree char *from = g_build_filename(part->folder, name, NULL);
    g_autofree char *to = g_build_filename(into, name, NULL);

    return part->is_target || replace_folder(from, to, error);
}

/* Prefers the folder of the try that is the example of the whole. The target is
 * the last part, unless the user has named it. */
static bool
copy_findings(Merge *merge, Results *all, const char *into, GError **error)
{
    sqlite3_stmt *rows = results_prepare(
        all,
        RESULTS_SYMPTOMS
        "SELECT kind, shown.part FROM shown JOIN examples USING(kind)"
        "  ORDER BY kind,"
        "  (shown.request, shown.fault) <> (examples.request, examples.fault),"
        "  shown.part DESC",
        error);
    g_autofree char *done = NULL;
    bool good = rows != NULL;

    while (good && sqlite3_step(rows) == SQLITE_ROW) {
        const MergePart *part =
            merge->parts->pdata[sqlite3_column_int(rows, 1)];
        g_autofree char *name = usable_folder(
            merge, part, SWEEP_FINDINGS_FOLDER, results_column(rows, 0), &done);

        good = name == NULL || copy_folder(part, name, into, error);
    }
    return results_end(all, rows, good ? error : NULL) && good;
}

/* If the target already has the best run, its folder stays as it is. */
bool
merge_failures(Merge *merge, Results *all, const char *into, GError **error)
{
    sqlite3_stmt *run_folders = results_prepare_failures(
        all,
        "SELECT signature, variant, seed, part FROM run_folders"
        "  JOIN failures USING(signature, variant, seed) ORDER BY signature,"
        "  events, virtual_ns, seed < 0, seed, variant, part <> ?, part",
        error);
    g_autofree char *done = NULL;
    bool good = run_folders != NULL;

    sqlite3_bind_int(run_folders, 1, -1);
    for (unsigned i = 0; i < merge->parts->len; i++) {
        if (((const MergePart *)merge->parts->pdata[i])->is_target) {
            sqlite3_bind_int64(run_folders, 1, i);
        }
    }
    while (good && sqlite3_step(run_folders) == SQLITE_ROW) {
        const char *signature = results_column(run_folders, 0);
        const MergePart *part =
            merge->parts->pdata[sqlite3_column_int(run_folders, 3)];
        g_autofree char *name =
            usable_folder(merge, part, "failures", signature, &done);

        good =
            name == NULL ||
            (copy_folder(part, name, into, error) &&
             results_set_capsule(
                 all, signature, (unsigned)sqlite3_column_int64(run_folders, 1),
                 (uint64_t)sqlite3_column_int64(run_folders, 2), error));
    }
    return results_end(all, run_folders, good ? error : NULL) && good &&
           copy_findings(merge, all, into, error) &&
           copy_storm(merge, into, error);
}

/* Returns the name of a file that a replay needs and cannot use, or NULL. */
static const char *
broken_file(const char *folder)
{
    static const char *const needed[] = {"scenario.yaml", "plan.yaml"};
    g_autoptr(JsonNode) run = json_text_load_in(folder, "run.json");

    for (unsigned i = 0; run != NULL && i < G_N_ELEMENTS(needed); i++) {
        g_autofree char *path = g_build_filename(folder, needed[i], NULL);
        struct stat status;

        if (stat(path, &status) != 0 || status.st_size == 0) {
            return needed[i];
        }
    }
    return run == NULL ? "run.json" : NULL;
}

/* An earlier folder in which somebody has worked is kept beside the new one.
 * So is one without run.json. */
static bool
replace_folder(const char *from, const char *to, GError **error)
{
    g_autofree char *mark = g_build_filename(to, "run.json", NULL);
    WholeDir *dir;

    if (g_file_test(to, G_FILE_TEST_IS_DIR) &&
        !g_file_test(mark, G_FILE_TEST_EXISTS)) {
        g_autofree char *kept = whole_dir_number(to, to);

        if (kept != NULL) {
            own_files_tell(kept);
        }
    }
    dir = whole_dir_new(to, "run.json", error);
    if (dir == NULL || !copy_entries(from, whole_dir_path(dir), error) ||
        !rename_runs(whole_dir_path(dir), to, error)) {
        whole_dir_free(dir);
        return false;
    }
    return whole_dir_finish_result(dir, false, error);
}

/* Makes the run folder @copy, which will be called @name, replay itself and not
 * its original. It may contain further run folders. */
static bool
rename_runs(const char *copy, const char *name, GError **error)
{
    g_autoptr(GDir) entries = g_dir_open(copy, 0, error);
    bool good = entries != NULL;
    const char *entry;

    while (good && (entry = g_dir_read_name(entries)) != NULL) {
        g_autofree char *path = g_build_filename(copy, entry, NULL);
        g_autofree char *inner = g_build_filename(name, entry, NULL);

        good = !g_file_test(path, G_FILE_TEST_IS_DIR) ||
               g_file_test(path, G_FILE_TEST_IS_SYMLINK) ||
               rename_runs(path, inner, error);
    }
    return good && rename_run(copy, name, error);
}

/* A damaged run folder stays as it is. */
static bool
rename_run(const char *copy, const char *name, GError **error)
{
    g_autofree char *path = g_build_filename(copy, "run.json", NULL);
    g_autofree char *page = g_build_filename(copy, REPORT_FILE, NULL);
    g_autofree char *command = shell_word_replay(name);
    g_autofree char *anywhere = shell_word_replay_anywhere(name);
    g_autofree char *old = NULL;
    g_autoptr(GString) text = NULL;
    g_autoptr(GError) wrong = NULL;

    if (!g_file_get_contents(path, &old, NULL, NULL)) {
        return true;
    }
    text = g_string_new(old);
    set_member(text, "out", name);
    set_member(text, "replay", command);
    if (!whole_file_write(path, text->str, text->len, error)) {
        return false;
    }
    if (g_file_test(page, G_FILE_TEST_EXISTS) &&
        !report_write(copy, anywhere, &wrong) &&
        wrong->domain == G_FILE_ERROR) {
        g_propagate_error(error, g_steal_pointer(&wrong));
        return false;
    }
    return true;
}

/* Edits the line of a member, because a run may round the numbers. */
static void
set_member(GString *json, const char *name, const char *text)
{
    g_autofree char *key = g_strdup_printf("\n  \"%s\" : ", name);
    g_autoptr(GString) value = g_string_new(NULL);
    const char *line = strstr(json->str, key);
    const char *end = line != NULL ? strchr(line + 1, '\n') : NULL;

    if (end != NULL) {
        gssize at = line + strlen(key) - json->str;

        json_tokens_quote(value, slice_text(text));
        g_string_erase(json, at, end - (end[-1] == ',') - json->str - at);
        g_string_insert(json, at, value->str);
    }
}

static bool
copy_entries(const char *from, const char *to, GError **error)
{
    g_autoptr(GDir) entries = g_dir_open(from, 0, error);
    bool good = entries != NULL;
    const char *name;

    while (good && (name = g_dir_read_name(entries)) != NULL) {
        g_autofree char *old = g_build_filename(from, name, NULL);
        g_autofree char *copy = g_build_filename(to, name, NULL);

        good = copy_entry(old, copy, error);
    }
    return good;
}

/* Keeps symbolic links and permissions. Leaves out pipes and devices. Stored
 * programs are large and read-only, so they are shared if possible. */
static bool
copy_entry(const char *from, const char *to, GError **error)
{
    g_autoptr(GMappedFile) file = NULL;
    struct stat status;

    if (lstat(from, &status) != 0) {
        return fail(from, error);
    }
    if (S_ISDIR(status.st_mode)) {
        return (mkdir(to, 0777) == 0 || fail(to, error)) &&
               copy_entries(from, to, error);
    }
    if (S_ISLNK(status.st_mode)) {
        g_autofree char *target = g_file_read_link(from, error);

        return target != NULL && (symlink(target, to) == 0 || fail(to, error));
    }
    if (!S_ISREG(status.st_mode) ||
        (!(status.st_mode & S_IWUSR) && link(from, to) == 0)) {
        return true;
    }
    file = g_mapped_file_new(from, FALSE, error);
    return file != NULL &&
           g_file_set_contents_full(to, g_mapped_file_get_contents(file),
                                    (gssize)g_mapped_file_get_length(file),
                                    G_FILE_SET_CONTENTS_DURABLE,
                                    (int)(status.st_mode & 0777), error);
}

static bool
fail(const char *path, GError **error)
{
    g_set_error(error, RESULTS_ERROR_DOMAIN, 0, "%s: cannot copy: %s", path,
                g_strerror(errno));
    return false;
}
