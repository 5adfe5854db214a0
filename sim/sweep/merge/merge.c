/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the result in a temporary database, copies the run folders, and then
 * replaces the content of the target's database in one transaction. Other files
 * in the target stay, so it may contain the folders of its parts. */
#include "sim/sweep/merge/merge.h"

#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/sweep/merge/merge_private.h"
#include "sim/sweep/database/sweep_conditions.h"
#include "sim/sweep/sweep_folder.h"

static bool read_parts(Merge *merge, const char *into, char *const *folders,
                       GError **error);
static void inherit_left_out(Merge *merge, const MergePart *part,
                             const char *folder);
static bool check_parts(Merge *merge, bool leave_out, GError **error);
static const MergePart *oldest_part(const Merge *merge);
static bool is_same_file(const char *one, const char *other);
static bool read_target(Merge *merge, Results *target, const char *into,
                        GError **error);
static bool write_target(Merge *merge, Results *target, const char *into,
                         GError **error);
static bool write_builds(const Merge *merge, Results *all, GError **error);
static void add_once(GPtrArray *texts, const char *text);

Merge *
merge_new(const char *into, char *const *folders, bool leave_out,
          GError **error)
{
    g_autoptr(Merge) merge = g_new0(Merge, 1);

    merge->parts = g_ptr_array_new_with_free_func(merge_part_free);
    merge->left_out = g_ptr_array_new_with_free_func(g_free);
    merge->damaged = g_ptr_array_new_with_free_func(g_free);
    merge->builds = g_ptr_array_new_with_free_func(g_free);
    merge->gaps = g_array_new(FALSE, FALSE, sizeof(MergeRange));
    merge->missing_shards = g_array_new(FALSE, FALSE, sizeof(unsigned));
    if (into[0] == '\0') {
        g_set_error(error, RESULTS_ERROR_DOMAIN, 0,
                    "found an empty name, expected a folder to merge into");
        return NULL;
    }
    if (sweep_folder_is_strange(into)) {
        g_set_error(error, RESULTS_ERROR_DOMAIN, 0,
                    "%s: found a folder with other files, expected a new one, "
                    "an empty one or one with " RESULTS_FILE " to merge into",
                    into);
        return NULL;
    }
    return read_parts(merge, into, folders, error) &&
                   check_parts(merge, leave_out, error)
               ? g_steal_pointer(&merge)
               : NULL;
}

/* A machine that dies may leave a part that cannot be read. That must not cost
 * the results of the others. */
static bool
read_parts(Merge *merge, const char *into, char *const *folders, GError **error)
{
    for (; *folders != NULL; folders++) {
        g_autoptr(GError) reason = NULL;
        MergePart *part;

        if (!g_file_test(*folders, G_FILE_TEST_IS_DIR)) {
            g_set_error(error, RESULTS_ERROR_DOMAIN, 0,
                        "%s: found no such folder, expected the folder of a "
                        "sweep",
                        *folders);
            return false;
        }
        part = merge_part_new(*folders, true, &reason);
        if (part == NULL) {
            g_ptr_array_add(merge->left_out, g_strdup(reason->message));
            continue;
        }
        part->is_target = is_same_file(*folders, into);
        g_ptr_array_add(merge->parts, part);
        if (part->question != NULL) {
            g_set_error(error, RESULTS_ERROR_DOMAIN, 0,
                        "%s: found the folder of `seedbed ask`, expected one "
                        "of `seedbed sweep`",
                        *folders);
            return false;
        }
        inherit_left_out(merge, part, *folders);
    }
    if (merge->parts->len == 0) {
        g_set_error_literal(error, RESULTS_ERROR_DOMAIN, 0,
                            merge->left_out->pdata[0]);
    }
    return merge->parts->len > 0;
}

/* If @part is a merge, what it left out is missing from this one, too. */
static void
inherit_left_out(Merge *merge, const MergePart *part, const char *folder)
{
    g_auto(GStrv) lines =
        g_strsplit(merge_part_value(part, MERGE_LEFT_OUT), "\n", 0);

    for (char **line = lines; *line != NULL; line++) {
        g_ptr_array_add(merge->left_out,
                        part->is_target
                            ? g_strdup(*line)
                            : g_strdup_printf("from %s: %s", folder, *line));
    }
}

/* Keeps the parts with the same settings, and lists their builds. The runs of
 * the target are never left out, because they would be lost. */
static bool
check_parts(Merge *merge, bool leave_out, GError **error)
{
    const MergePart *model =
        leave_out ? oldest_part(merge) : merge->parts->pdata[0];

    for (unsigned i = 0; i < merge->parts->len;) {
        const MergePart *part = merge->parts->pdata[i];
        g_autoptr(GError) reason = NULL;

        if (merge_part_fits(part, model, &reason)) {
            add_once(merge->builds, part->build);
            model = model->requests == 0 && part->requests != 0 ? part : model;
            i++;
        } else if (leave_out && !part->is_target) {
            g_ptr_array_add(merge->left_out,
                            g_strdup_printf("%s; %" PRIu64 " of its %" PRIu64
                                            " runs are violated",
                                            reason->message, part->violated,
                                            part->runs));
            merge->has_odd_part = true;
            g_ptr_array_remove_index(merge->parts, i);
        } else {
            g_propagate_error(error, g_steal_pointer(&reason));
            return false;
        }
    }
    return true;
}

/* Of parts that began in the same second, returns the first. */
static const MergePart *
oldest_part(const Merge *merge)
{
    const MergePart *oldest = merge->parts->pdata[0];

    for (unsigned i = 1; i < merge->parts->len; i++) {
        const MergePart *part = merge->parts->pdata[i];

        if (strcmp(merge_part_value(part, "begun"),
                   merge_part_value(oldest, "begun")) < 0) {
            oldest = part;
        }
    }
    return oldest;
}

static bool
is_same_file(const char *one, const char *other)
{
    struct stat first, second;

    return stat(one, &first) == 0 && stat(other, &second) == 0 &&
           first.st_dev == second.st_dev && first.st_ino == second.st_ino;
}

/* Holds the gate of the folder until the end, so that no sweep and no other
 * merge can begin there. */
int
merge_run(Merge *merge, const char *into, GError **error)
{
    g_autofree char *path = g_build_filename(into, RESULTS_FILE, NULL);
    ResultsOwner *owner = results_owner_new(into, error);
    Results *target = NULL;
    int status = RUN_BAD_ARGUMENTS;

    if (owner != NULL && results_owner_others(owner)) {
        g_set_error(error, RESULTS_ERROR_DOMAIN, 0,
                    "%s: found a sweep that is running, expected another "
                    "folder to merge into",
                    into);
    } else if (owner != NULL) {
        target = results_open(path, true, error);
    }
    if (target != NULL && read_target(merge, target, into, error)) {
        status = write_target(merge, target, into, error) ? 0 : RUN_INTERNAL;
    }
    sweep_folder_close(into, target);
    results_owner_free(owner);
    return status;
}

/* Adds the sweep in the target to the parts, if there is one. It must have the
 * build of a part. Otherwise the failures of yesterday's build would stay in a
 * folder that is used every night. */
static bool
read_target(Merge *merge, Results *target, const char *into, GError **error)
{
    const MergePart *first = merge->parts->pdata[0];
    g_autofree char *build = NULL;
    bool same_build = false;
    MergePart *part;

    for (unsigned i = 0; i < merge->parts->len; i++) {
        if (((const MergePart *)merge->parts->pdata[i])->is_target) {
            return true;
        }
    }
    if (!results_value(target, "build", &build, error)) {
        return false;
    }
    if (build == NULL) {
        return true;
    }
    part = merge_part_new(into, true, error);
    if (part == NULL) {
        return false;
    }
    part->is_target = part->is_unnamed_target = true;
    for (unsigned i = 0; i < merge->parts->len; i++) {
        same_build =
            same_build || merge_part_has_build(part, merge->parts->pdata[i]);
    }
    g_ptr_array_add(merge->parts, part);
    add_once(merge->builds, part->build);
    if (!merge_part_fits(part, first, error)) {
        return false;
    }
    if (!same_build) {
        g_set_error(error, RESULTS_ERROR_DOMAIN, 0,
                    "%s: found a sweep of another build (%s), expected %s; "
                    "merge into another folder",
                    into, part->build, first->build);
        sweep_conditions_explain(error, "files_hash", part->values,
                                 first->values);
    }
    return same_build;
}

static bool
write_target(Merge *merge, Results *target, const char *into, GError **error)
{
    Results *all = results_open(RESULTS_TEMPORARY, true, error);
    bool good =
        all != NULL && results_begin(all, error) &&
        merge_tables(merge, all, error) && write_builds(merge, all, error) &&
        merge_seeds(merge, all, into, error) &&
        merge_failures(merge, all, into, error) && results_commit(all, error);
    g_autofree char *summary = g_build_filename(into, SWEEP_SUMMARY_FILE, NULL);

    /* If the merge is killed, the old summary must not describe new runs. */
    if (good) {
        (void)remove(summary);
        good = results_replace(target, all, error);
    }
    results_close(all);
    merge->whole = good ? merge_part_new(into, false, error) : NULL;
    if (merge->whole != NULL) {
        merge->outcome = (SweepOutcome){.done = merge->whole->runs,
                                        .wall_ns = merge->whole->wall_ns,
                                        .cpu_ns = merge->whole->cpu_ns,
                                        .jobs = 1,
                                        .merge = merge};
    }
    return merge->whole != NULL;
}

/* Lists all builds, so that no sweep continues in a folder with several. */
static bool
write_builds(const Merge *merge, Results *all, GError **error)
{
    bool good = true;

    for (const char *const *name = merge_part_build_values;
         good && *name != NULL; name++) {
        g_autoptr(GPtrArray) values = g_ptr_array_new_with_free_func(g_free);
        g_autofree char *text = NULL;

        for (unsigned i = 0; i < merge->parts->len; i++) {
            g_auto(GStrv) own =
                g_strsplit(merge_part_value(merge->parts->pdata[i], *name),
                           MERGE_PART_BUILDS, 0);

            for (char **value = own; *value != NULL; value++) {
                add_once(values, *value);
            }
        }
        g_ptr_array_add(values, NULL);
        text = g_strjoinv(MERGE_PART_BUILDS, (char **)values->pdata);
        good = results_set_value(all, *name, text, error);
    }
    return good;
}

static void
add_once(GPtrArray *texts, const char *text)
{
    if (!g_ptr_array_find_with_equal_func(texts, text, g_str_equal, NULL)) {
        g_ptr_array_add(texts, g_strdup(text));
    }
}

bool
merge_has_one_build(const Merge *merge)
{
    return merge->builds->len == 1 &&
           strstr(merge->builds->pdata[0], MERGE_PART_BUILDS) == NULL;
}

void
merge_free(Merge *merge)
{
    if (merge == NULL) {
        return;
    }
    g_ptr_array_unref(merge->parts);
    g_ptr_array_unref(merge->left_out);
    g_ptr_array_unref(merge->damaged);
    g_ptr_array_unref(merge->builds);
    g_array_unref(merge->gaps);
    g_array_unref(merge->missing_shards);
    g_free(merge->gap_command);
    g_free(merge->shard_command);
    merge_part_free(merge->whole);
    g_free(merge);
}
