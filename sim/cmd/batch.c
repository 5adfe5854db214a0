/* SPDX-License-Identifier: Apache-2.0 */
/* Finds mistakes before the jobs wait in the queue for hours. Never removes an
 * earlier sweep, because it may have cost a cluster's night. */
#include "sim/cmd/batch.h"

#include <errno.h>
#include <fcntl.h>
#include <glib/gstdio.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "sim/cmd/command.h"
#include "sim/sweep/merge/merge_part.h"
#include "sim/sweep/sweep_folder.h"
#include "sim/util/own_files.h"
#include "sim/util/scratch.h"
#include "sim/util/whole_dir.h"
#include "sim/util/whole_file.h"

#define VERB         "sbatch"
#define BATCH_ERROR  (g_quark_from_static_string("seedbed-batch"))
#define CLUSTER_FILE "cluster"
#define NO_MERGE                                                               \
    "the merge job has not run: it still waits, or it was cancelled; see "     \
    "squeue and the logs of the jobs"

static const char *const verdict_files[] = {SWEEP_OUTPUT_REPORT,
                                            SWEEP_SUMMARY_FILE};

static bool check_folder(const Batch *batch, GError **error);
static char *find_jobs(const Batch *batch, GError **error);
static bool has_sweep(const Batch *batch);
static int check_sweep(const Batch *batch, GError **error);
static int check_part(const Batch *batch, char *folder, GError **error);
static int dry_run(const Batch *batch, char *folder);
static int test_only(const Batch *batch, GError **error);
static int submit_locked(Batch *batch, GError **error);
static void hide_verdict(const Batch *batch);
static void end_hiding(const Batch *batch, bool restore);
static int lock_folder(const Batch *batch, GError **error);
static bool set_aside(const Batch *batch, int *lock, GError **error);
static bool queue_parts(const Batch *batch, GHashTable *before, GError **error);
static void restore_part(gpointer path, gpointer state, gpointer unused);
static int submit_both(Batch *batch, bool *submitted, GError **error);
static char *submit_array(Batch *batch, GError **error);
static void cancel(const Batch *batch, const char *array, GError **error);
static void print_jobs(const Batch *batch, const char *array,
                       const char *merge);
static char *submit(GPtrArray *options, const char *folder, const char *name,
                    char *script, int *status, GError **error);
static int print_report(const Batch *batch, int status, GError **error);
static char *scripts_folder(const Batch *batch);

int
batch_submit(Batch *batch)
{
    g_autoptr(GError) error = NULL;
    int status = check_sweep(batch, &error);

    if (status == 0 && !check_folder(batch, &error)) {
        status = RUN_BAD_ARGUMENTS;
    } else if (status == 0 && batch->test_only) {
        status = test_only(batch, &error);
    } else if (status == 0) {
        status = submit_locked(batch, &error);
    }
    if (error != NULL) {
        command_complain(VERB, "%s", error->message);
    }
    return status;
}

/* With --resume, each task must fit its earlier part, and the merge must fit
 * the sweep in the folder itself. */
static int
check_sweep(const Batch *batch, GError **error)
{
    g_autofree char *parts =
        g_build_filename(batch->out, SWEEP_OUTPUT_PARTS, NULL);
    g_autoptr(GDir) names = batch->resume ? g_dir_open(parts, 0, NULL) : NULL;
    const char *name;
    int status = 0;

    while (status == 0 && names != NULL &&
           (name = g_dir_read_name(names)) != NULL) {
        g_autofree char *folder = g_build_filename(parts, name, NULL);

        status = check_part(batch, folder, error);
    }
    return status == 0 ? dry_run(batch, batch->out) : status;
}

/* The merge reports a part that cannot be read. */
static int
check_part(const Batch *batch, char *folder, GError **error)
{
    MergePart *part = merge_part_new(folder, false, NULL);
    int status = 0;

    if (part != NULL && part->options.shards != batch->array.count) {
        g_set_error(error, BATCH_ERROR, 0,
                    "--array: found %u tasks, expected %u as in %s",
                    batch->array.count, part->options.shards, batch->out);
        status = RUN_BAD_ARGUMENTS;
    } else if (part != NULL) {
        status = dry_run(batch, folder);
    }
    merge_part_free(part);
    return status;
}

/* Lets `seedbed sweep` check its options. It prints its own messages. */
static int
dry_run(const Batch *batch, char *folder)
{
    g_autoptr(GPtrArray) words = g_ptr_array_new();

    g_ptr_array_add(words, (gpointer) "sweep");
    g_ptr_array_extend(words, batch->sweep_words, NULL, NULL);
    g_ptr_array_extend(words, batch->merge_words, NULL, NULL);
    g_ptr_array_add(words, (gpointer) "--dry-run");
    if (batch->resume) {
        g_ptr_array_add(words, (gpointer) "--resume");
    }
    g_ptr_array_add(words, (gpointer) "--out");
    g_ptr_array_add(words, folder);
    g_ptr_array_add(words, NULL);
    return cmd_sweep((int)words->len - 1, (char **)words->pdata);
}

static bool
check_folder(const Batch *batch, GError **error)
{
    g_autofree char *jobs = NULL;

    if (sweep_folder_is_strange(batch->out)) {
        g_set_error(error, BATCH_ERROR, 0,
                    "--out %s: found a folder with other files, expected a new "
                    "one, an empty one or one with a sweep",
                    batch->out);
        return false;
    }
    jobs = find_jobs(batch, error);
    if (jobs == NULL) {
        return false;
    }
    if (jobs[0] != '\0') {
        g_autofree char *command = slurm_cancel_command(jobs);

        g_set_error(error, BATCH_ERROR, 0,
                    "%s: found jobs that still work on it; wait for them, or "
                    "end them with: %s",
                    batch->out, command);
        return false;
    }
    if (has_sweep(batch) && !batch->resume && !batch->restart) {
        g_set_error(error, BATCH_ERROR, 0,
                    "%s: found an earlier sweep, expected --resume to continue "
                    "it, --restart to set it aside, or --out DIR for another "
                    "folder",
                    batch->out);
        return false;
    }
    return true;
}

/* Earlier jobs may have gone to another cluster than today's. Folders of older
 * builds don't name it. */
static char *
find_jobs(const Batch *batch, GError **error)
{
    g_autofree char *scripts = scripts_folder(batch);
    g_autofree char *path = g_build_filename(scripts, CLUSTER_FILE, NULL);
    g_autofree char *asked = slurm_clusters(batch->array_options);
    g_autofree char *earlier = NULL, *clusters = NULL;

    (void)g_file_get_contents(path, &earlier, NULL, NULL);
    clusters = g_strjoin(",", earlier != NULL ? earlier : "", asked, NULL);
    return slurm_jobs_in(scripts, clusters, error);
}

static bool
has_sweep(const Batch *batch)
{
    g_autofree char *parts =
        g_build_filename(batch->out, SWEEP_OUTPUT_PARTS, NULL);
    g_autofree char *results = g_build_filename(batch->out, RESULTS_FILE, NULL);

    return g_file_test(parts, G_FILE_TEST_EXISTS) ||
           g_file_test(results, G_FILE_TEST_EXISTS);
}

/* sbatch says when the array would start. */
static int
test_only(const Batch *batch, GError **error)
{
    char *folder = scratch_new(error);
    g_autofree char *job = NULL;
    int status;

    if (folder != NULL) {
        g_ptr_array_add(batch->array_options, g_strdup("--test-only"));
        job = submit(batch->array_options, folder, "sweep.sbatch",
                     batch_script_array(batch), &status, error);
    }
    scratch_free(folder);
    return job != NULL ? 0 : RUN_BAD_ARGUMENTS;
}

/* Checks the folder again under the lock, because another process may have
 * submitted jobs since. The old verdict is removed here, because the merge job
 * may never start. If Slurm refuses a job, the folder gets it back. */
static int
submit_locked(Batch *batch, GError **error)
{
    g_autoptr(GHashTable) before =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    int lock = lock_folder(batch, error), status = RUN_BAD_ARGUMENTS;
    bool submitted = false;

    if (lock >= 0 && check_folder(batch, error) &&
        (!batch->restart || !has_sweep(batch) ||
         set_aside(batch, &lock, error)) &&
        queue_parts(batch, before, error) &&
        sweep_output_discard(&batch->output, NO_MERGE, false, error)) {
        hide_verdict(batch);
        status = submit_both(batch, &submitted, error);
        end_hiding(batch, !submitted);
        if (!submitted) {
            (void)sweep_output_discard(&batch->output, (*error)->message, false,
                                       NULL);
        }
    }
    if (!submitted) {
        g_hash_table_foreach(before, restore_part, NULL);
    }
    if (lock >= 0) {
        close(lock);
    }
    return status;
}

/* Gives each of verdict_files a name that ends with "~". First removes such a
 * file of a submission that was killed. */
static void
hide_verdict(const Batch *batch)
{
    end_hiding(batch, false);
    for (unsigned i = 0; i < G_N_ELEMENTS(verdict_files); i++) {
        g_autofree char *path =
            g_build_filename(batch->out, verdict_files[i], NULL);
        g_autofree char *hidden = g_strconcat(path, "~", NULL);

        (void)g_rename(path, hidden);
    }
}

static void
end_hiding(const Batch *batch, bool restore)
{
    for (unsigned i = 0; i < G_N_ELEMENTS(verdict_files); i++) {
        g_autofree char *path =
            g_build_filename(batch->out, verdict_files[i], NULL);
        g_autofree char *hidden = g_strconcat(path, "~", NULL);

        (void)(restore ? g_rename(hidden, path) : g_remove(hidden));
    }
}

/* Makes the folder. Returns a file that holds its lock, or -1. The lock of a
 * sweep only marks the folder here, because the merge job needs that one. */
static int
lock_folder(const Batch *batch, GError **error)
{
    g_autofree char *scripts = scripts_folder(batch);
    g_autofree char *out = g_path_get_dirname(scripts);
    g_autofree char *path = g_build_filename(scripts, "submit.lock", NULL);
    struct flock whole = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
    ResultsOwner *owner = results_owner_new(out, error);
    int file;

    if (owner == NULL) {
        return -1;
    }
    results_owner_free(owner);
    (void)g_mkdir(scripts, 0777);
    file = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0666);
    if (file >= 0 && fcntl(file, F_SETLK, &whole) == 0) {
        return file;
    }
    if (file >= 0 && (errno == EAGAIN || errno == EACCES)) {
        g_set_error(error, BATCH_ERROR, 0,
                    "%s: found another seedbed sbatch that works on it; use "
                    "--out DIR for another folder",
                    batch->out);
    } else {
        g_set_error(error, BATCH_ERROR, 0, "%s: cannot lock: %s", path,
                    g_strerror(errno));
    }
    if (file >= 0) {
        close(file);
    }
    return -1;
}

/* Renames the folder, and replaces *@lock with that of a new one. */
static bool
set_aside(const Batch *batch, int *lock, GError **error)
{
    g_autofree char *out = g_canonicalize_filename(batch->out, NULL);
    g_autofree char *kept = whole_dir_number(out, out);
    int old = *lock;

    if (kept == NULL) {
        g_set_error(error, BATCH_ERROR, 0, "%s: cannot rename it: %s",
                    batch->out, g_strerror(errno));
        return false;
    }
    own_files_tell(kept);
    *lock = lock_folder(batch, error);
    close(old);
    return *lock >= 0;
}

/* Marks the earlier parts until their tasks begin. Otherwise the merge would
 * take the old result of a task that never starts for the new one. Notes the
 * earlier state of each database in @before. */
static bool
queue_parts(const Batch *batch, GHashTable *before, GError **error)
{
    g_autofree char *parts =
        g_build_filename(batch->out, SWEEP_OUTPUT_PARTS, NULL);
    g_autoptr(GDir) names = g_dir_open(parts, 0, NULL);
    const char *name;
    bool good = true;

    while (good && names != NULL && (name = g_dir_read_name(names)) != NULL) {
        g_autofree char *path =
            g_build_filename(parts, name, RESULTS_FILE, NULL);
        Results *results = results_open(path, false, NULL);
        char *state = NULL;

        /* The merge reports a part that cannot be read. */
        if (results != NULL &&
            results_value(results, "shard_finished", &state, NULL) &&
            state != NULL) {
            g_hash_table_insert(before, g_strdup(path), state);
            good = results_set_value(results, "shard_finished",
                                     MERGE_PART_QUEUED, error);
        }
        results_close(results);
    }
    return good;
}

static void
restore_part(gpointer path, gpointer state, gpointer unused)
{
    Results *results = results_open(path, false, NULL);

    (void)unused;
    if (results != NULL) {
        (void)results_set_value(results, "shard_finished", state, NULL);
    }
    results_close(results);
}

/* The merge waits for the end of all tasks, whether they succeed or not. A job
 * can depend only on jobs of its own cluster. */
static int
submit_both(Batch *batch, bool *submitted, GError **error)
{
    g_autofree char *folder = scripts_folder(batch);
    g_autofree char *array = submit_array(batch, error), *merge = NULL;
    int status, digits;

    if (array == NULL) {
        return RUN_BAD_ARGUMENTS;
    }
    digits = (int)strcspn(array, ";");
    if (!batch->parsable && !batch->quiet) {
        fprintf(batch->output.json && batch->wait ? stderr : stdout,
                "Submitted batch job %.*s\n", digits, array);
        fflush(stdout);
    }
    g_ptr_array_insert(batch->merge_options, 0,
                       slurm_output_option(folder, "slurm-%j.out"));
    g_ptr_array_add(
        batch->merge_options,
        g_strdup_printf("--dependency=afterany:%.*s", digits, array));
    if (array[digits] == ';') {
        g_ptr_array_add(batch->merge_options,
                        g_strconcat("--clusters=", array + digits + 1, NULL));
    }
    merge = submit(batch->merge_options, folder, "merge.sbatch",
                   batch_script_merge(batch), &status, error);
    if (merge == NULL) {
        cancel(batch, array, error);
        return RUN_BAD_ARGUMENTS;
    }
    *submitted = true;
    if (batch->parsable) {
        puts(merge);
    } else if (!batch->wait && !batch->quiet) {
        print_jobs(batch, array, merge);
    }
    return batch->wait ? print_report(batch, status, error) : 0;
}

/* Returns the job, and notes its cluster in the folder. On an error, returns
 * NULL and sets @error. */
static char *
submit_array(Batch *batch, GError **error)
{
    g_autofree char *folder = scripts_folder(batch);
    g_autofree char *path = g_build_filename(folder, CLUSTER_FILE, NULL);
    g_autofree char *array = NULL;
    const char *cluster;
    int status;

    g_ptr_array_insert(batch->array_options, 0,
                       slurm_output_option(folder, "slurm-%A_%a.out"));
    array = submit(batch->array_options, folder, "sweep.sbatch",
                   batch_script_array(batch), &status, error);
    if (array == NULL) {
        return NULL;
    }
    cluster = strchr(array, ';');
    (void)g_remove(path);
    if (array[0] == '\0') {
        g_set_error(error, BATCH_ERROR, 0, "sbatch printed no job number");
    } else if (cluster == NULL ||
               whole_file_write(path, cluster + 1, strlen(cluster + 1),
                                error)) {
        return g_steal_pointer(&array);
    }
    cancel(batch, array, error);
    return NULL;
}

/* Cancels @array, which gets no merge, and adds the outcome to @error. If
 * @array is "", squeue has to find it. */
static void
cancel(const Batch *batch, const char *array, GError **error)
{
    g_autofree char *jobs =
        array[0] != '\0' ? g_strdup(array) : find_jobs(batch, NULL);

    if (jobs != NULL && jobs[0] != '\0' && slurm_cancel(jobs)) {
        g_prefix_error(error,
                       "the sweep is cancelled, as it cannot be merged: ");
    } else {
        g_prefix_error(error, "the sweep cannot be merged; if squeue lists "
                              "it, cancel it: ");
    }
}

static void
print_jobs(const Batch *batch, const char *array, const char *merge)
{
    g_autofree char *stop = slurm_cancel_command(array);
    int array_digits = (int)strcspn(array, ";");
    int merge_digits = (int)strcspn(merge, ";");

    printf("Submitted batch job %.*s\n\n"
           "  sweep       job %.*s, %u part%s; logs in %s/slurm\n"
           "  merge       job %.*s, writes %s/" SWEEP_OUTPUT_REPORT "\n"
           "  to stop     %s\n"
           "  to continue %s --resume\n",
           merge_digits, merge, array_digits, array, batch->array.count,
           batch->array.count == 1 ? "" : "s", batch->out, merge_digits, merge,
           batch->out, stop, batch->command);
}

/* Takes @script, writes it to the file @name, and submits that. */
static char *
submit(GPtrArray *options, const char *folder, const char *name, char *script,
       int *status, GError **error)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);
    bool written = whole_file_write(path, script, strlen(script), error);

    g_free(script);
    return written ? slurm_submit(options, path, status, error) : NULL;
}

/* A merge that was cancelled has no verdict, whatever sbatch returns. */
static int
print_report(const Batch *batch, int status, GError **error)
{
    g_autofree char *path =
        g_build_filename(batch->out, SWEEP_OUTPUT_REPORT, NULL);
    g_autofree char *report = NULL;

    if (!g_file_get_contents(path, &report, NULL, NULL) || report[0] == '\0') {
        g_set_error(
            error, BATCH_ERROR, 0,
            "the merge ended without a report; see the logs in %s/slurm",
            batch->out);
        return RUN_INTERNAL;
    }
    if (!batch->parsable) {
        printf("%s%s", batch->output.json ? "" : "\n", report);
    }
    return status;
}

/* Returns an absolute path. */
static char *
scripts_folder(const Batch *batch)
{
    g_autofree char *folder =
        g_build_filename(batch->out, SWEEP_OUTPUT_SCRIPTS, NULL);

    return g_canonicalize_filename(folder, NULL);
}

void
batch_clear(Batch *batch)
{
    g_free(batch->out);
    g_free(batch->name);
    sweep_output_clear(&batch->output);
    g_free(batch->command);
    g_ptr_array_unref(batch->sweep_words);
    g_ptr_array_unref(batch->merge_words);
    g_ptr_array_unref(batch->array_options);
    g_ptr_array_unref(batch->merge_options);
}
