/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether a sweep may write into a folder. Results of different
 * scenarios, options or builds must not get into one table, because their rows
 * could not be told apart. */
#include "sim/sweep/sweep_folder.h"

#include <errno.h>
#include <glib/gstdio.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/hash.h"
#include "nodes/host/stamp.h"
#include "sim/scenario/yaml/yaml_tree.h"
#include "sim/sweep/database/results_known.h"
#include "sim/sweep/database/results_private.h"
#include "sim/sweep/database/sweep_conditions.h"
#include "sim/util/build_id.h"
#include "sim/util/mask.h"
#include "sim/util/own_files.h"
#include "sim/util/scratch.h"
#include "sim/util/whole_dir.h"

/* Added to the name of a folder while it is being replaced. */
#define OLD ".old-XXXXXX"

#define FOLDER_ERROR (g_quark_from_static_string("seedbed-sweep"))

/* A setting that all sweeps in a folder must share: its name in the database,
 * and for messages. Without `words` it is only stored, and may differ. */
typedef struct Definition {
    const char *name, *words;
    char *value;
} Definition;

static int enter(SweepFolder *folder, const SweepWork *work, GError **error);
static void refuse_unfinished(Results *results, const char *out,
                              GError **error);
static int begin(SweepFolder *folder, const SweepWork *work, GError **error);
static int join(SweepFolder *folder, const SweepWork *work, bool live,
                GError **error);
static bool compare(Results *results, const SweepWork *work, bool live,
                    bool *defined, GError **error);
static bool is_finished(Results *results, bool *finished, GError **error);
static int set_aside(const char *folder, char **aside, GError **error);
static void let_go(SweepFolder *folder, char *aside);
static void settle_earlier(SweepFolder *folder);
static void put_back(SweepFolder *folder, char *aside);
static GArray *definitions(const SweepWork *work);
static void clear_definition(void *definition);
static char *variants_text(const SweepOptions *options);
static char *hash_scenario(const SweepWork *work);
static char *hash_text(const void *data, size_t size);
static bool write_definition(Results *results, const SweepWork *work,
                             GError **error);
static bool write_plan(Results *results, const SweepOptions *options,
                       GError **error);
static bool note_timed_shard(Results *results, const SweepOptions *options,
                             GError **error);

int
sweep_folder_enter(SweepFolder *folder, const SweepWork *work, GError **error)
{
    int status;

    folder->path = work->options->out;
    status = enter(folder, work, error);
    if (status == 0) {
        bool live = results_owner_others(folder->owner);

        if (!results_known_define(folder->results, work->options->run->known,
                                  work->scenario_name, live, error)) {
            status = live ? RUN_BAD_ARGUMENTS : RUN_INTERNAL;
        }
    }
    if (status == 0) {
        folder->number =
            results_owner_enter(folder->owner, folder->results, error);
        status = folder->number != 0 ? 0 : RUN_INTERNAL;
    }
    if (status != 0) {
        results_close(g_steal_pointer(&folder->results));
        results_owner_free(g_steal_pointer(&folder->owner));
        settle_earlier(folder);
    }
    return status;
}

/* A test and a plain sweep neither continue nor replace each other. */
static bool
has_same_verb(Results *results, const SweepOptions *options, GError **error)
{
    g_autoptr(GHashTable) values = results_values(results, error);
    const char *seed =
        values ? g_hash_table_lookup(values, RESULTS_TEST_SEED) : NULL;
    bool of_test = seed != NULL && seed[0] != '\0';

    if (values != NULL && g_hash_table_size(values) > 0 &&
        of_test != (options->test != NULL)) {
        g_set_error(error, FOLDER_ERROR, 0,
                    "%s: found the folder of `seedbed %s`, expected --out DIR "
                    "for another folder, or --restart to replace it",
                    options->out, of_test ? "test" : "sweep");
        return false;
    }
    return values != NULL;
}

/* Takes the lock of the folder and opens its database. */
static int
enter(SweepFolder *folder, const SweepWork *work, GError **error)
{
    const SweepOptions *options = work->options;
    g_autofree char *path = g_build_filename(options->out, RESULTS_FILE, NULL);
    char *aside = NULL;
    int status;

    for (;;) {
        bool live, finished;

        if (sweep_folder_is_strange(options->out)) {
            g_set_error(error, FOLDER_ERROR, 0,
                        "--out %s: found a folder with other files, expected a "
                        "new one, an empty one or one with " RESULTS_FILE,
                        options->out);
            return RUN_BAD_ARGUMENTS;
        }
        folder->owner = results_owner_new(options->out, error);
        if (folder->owner == NULL) {
            return RUN_BAD_ARGUMENTS;
        }
        live = results_owner_others(folder->owner);
        if (!g_file_test(path, G_FILE_TEST_EXISTS)) {
            status = begin(folder, work, error);
            if (status == 0) {
                let_go(folder, aside);
            } else {
                put_back(folder, aside);
            }
            return status;
        }
        /* A database that will be replaced need not be readable. */
        if (live || aside != NULL || !options->restart) {
            folder->results = results_open(path, true, error);
            if (folder->results == NULL ||
                !has_same_verb(folder->results, options, error)) {
                return RUN_BAD_ARGUMENTS;
            }
            if (live || options->resume || aside != NULL ||
                options->shards > 1) {
                let_go(folder, aside);
                return join(folder, work, live, error);
            }
            if (!is_finished(folder->results, &finished, error)) {
                return RUN_BAD_ARGUMENTS;
            }
            if (!finished) {
                refuse_unfinished(folder->results, options->out, error);
                return RUN_BAD_ARGUMENTS;
            }
        }
        results_close(g_steal_pointer(&folder->results));
        status = set_aside(options->out, &aside, error);
        results_owner_free(g_steal_pointer(&folder->owner));
        if (status != 0) {
            return status;
        }
    }
}

static void
refuse_unfinished(Results *results, const char *out, GError **error)
{
    uint64_t counts[RESULTS_VERDICT_COUNT], count;

    if (!results_count(results, counts, &count, error)) {
        return;
    }
    g_set_error(error, FOLDER_ERROR, 0,
                "%s: found an unfinished sweep with %" PRIu64
                " results, expected --resume to continue it, --restart to "
                "replace it, or --out DIR for another folder",
                out, count);
}

static int
begin(SweepFolder *folder, const SweepWork *work, GError **error)
{
    g_autofree char *path =
        g_build_filename(work->options->out, RESULTS_FILE, NULL);

    folder->results = results_open(path, true, error);
    return folder->results != NULL &&
                   write_definition(folder->results, work, error)
               ? 0
               : RUN_INTERNAL;
}

static int
join(SweepFolder *folder, const SweepWork *work, bool live, GError **error)
{
    bool defined;

    if (!compare(folder->results, work, live, &defined, error)) {
        return RUN_BAD_ARGUMENTS;
    }
    /* The words of a question may have changed. */
    if ((!defined || work->options->question != NULL) &&
        !write_definition(folder->results, work, error)) {
        return RUN_INTERNAL;
    }
    /* Memory or the disk may have been short for a while. */
    if (!live && work->options->resume &&
        !results_forget_errors(folder->results, error)) {
        return RUN_INTERNAL;
    }
    return write_plan(folder->results, work->options, error) ? 0 : RUN_INTERNAL;
}

bool
sweep_folder_fits(const SweepWork *work, GError **error)
{
    g_autofree char *path =
        g_build_filename(work->options->out, RESULTS_FILE, NULL);
    Results *results;
    bool good, defined;

    if (!g_file_test(path, G_FILE_TEST_EXISTS)) {
        return true;
    }
    results = results_open(path, false, error);
    good = results != NULL && has_same_verb(results, work->options, error) &&
           compare(results, work, false, &defined, error);
    results_close(results);
    return good;
}

/* Returns false if @results has other settings. *@defined is false if its sweep
 * was killed before it wrote them. */
static bool
compare(Results *results, const SweepWork *work, bool live, bool *defined,
        GError **error)
{
    g_autoptr(GArray) list = definitions(work);
    g_autoptr(GHashTable) found = results_values(results, error);
    g_autoptr(GHashTable) expected = g_hash_table_new(g_str_hash, g_str_equal);

    if (found == NULL) {
        return false;
    }
    g_hash_table_insert(expected, (char *)"command",
                        (char *)work->options->command);
    for (unsigned i = 0; i < list->len; i++) {
        const Definition *item = &g_array_index(list, Definition, i);

        g_hash_table_insert(expected, (char *)item->name, item->value);
    }
    *defined = true;
    for (unsigned i = 0; *defined && i < list->len; i++) {
        const Definition *item = &g_array_index(list, Definition, i);
        const char *there = g_hash_table_lookup(found, item->name);

        if (item->words == NULL) {
            continue;
        }
        *defined = there != NULL;
        if (there != NULL && strcmp(there, item->value) != 0) {
            g_set_error(error, FOLDER_ERROR, 0,
                        "%s: found a sweep %swith another %s (%s), expected "
                        "%s; use --out DIR for another folder",
                        work->options->out, live ? "that is running " : "",
                        item->words, there[0] != '\0' ? there : "none",
                        item->value[0] != '\0' ? item->value : "none");
            sweep_conditions_explain(error, item->name, found, expected);
            return false;
        }
    }
    return true;
}

static bool
is_finished(Results *results, bool *finished, GError **error)
{
    g_autofree char *value = NULL;
    bool good = results_value(results, "finished", &value, error);

    *finished = g_strcmp0(value, "yes") == 0;
    return good;
}

/* Renames the old folder until the new one is there. If @folder is a link, it
 * replaces the target and keeps the link. */
static int
set_aside(const char *folder, char **aside, GError **error)
{
    g_autofree char *cut = g_canonicalize_filename(folder, NULL);
    char *plain = realpath(cut, NULL);

    *aside = g_strconcat(plain != NULL ? plain : cut, OLD, NULL);
    if (plain == NULL || g_mkdtemp(*aside) == NULL ||
        rename(plain, *aside) != 0 || g_mkdir(plain, 0777) != 0) {
        g_set_error(error, FOLDER_ERROR, 0, "%s: cannot replace the folder: %s",
                    folder, g_strerror(errno));
        g_clear_pointer(aside, g_free);
        free(plain);
        return RUN_BAD_ARGUMENTS;
    }
    free(plain);
    return 0;
}

/* Takes @aside, which may be NULL. Removes that old folder if it has nothing
 * to lose, and otherwise gives it a number. */
static void
let_go(SweepFolder *folder, char *aside)
{
    g_autofree char *path =
        aside != NULL ? g_strndup(aside, strlen(aside) - strlen(OLD)) : NULL;

    if (aside != NULL && own_files_must_stay(aside, path, path)) {
        /* If it cannot get its numbered name, it keeps this one. */
        folder->earlier = whole_dir_number(aside, path) ?: g_strdup(aside);
        g_free(aside);
    } else {
        scratch_free(aside);
    }
}

/* Only at the end is it known whether the old failures have come again. */
static void
settle_earlier(SweepFolder *folder)
{
    g_autofree char *earlier = g_steal_pointer(&folder->earlier);
    g_autofree char *path =
        earlier != NULL
            ? g_strndup(earlier, (size_t)(strrchr(earlier, '.') - earlier))
            : NULL;

    if (earlier != NULL && own_files_must_stay(earlier, path, path)) {
        own_files_tell(earlier);
    } else {
        scratch_free(g_steal_pointer(&earlier));
    }
}

/* Gives the old folder its name back, because the new sweep could not begin.
 * This process holds the lock of the new folder, so no other sweep has results
 * there. */
static void
put_back(SweepFolder *folder, char *aside)
{
    if (aside != NULL) {
        char *plain = g_strndup(aside, strlen(aside) - strlen(OLD));

        results_close(g_steal_pointer(&folder->results));
        scratch_free(g_strdup(plain));
        (void)rename(aside, plain);
        g_free(plain);
        g_free(aside);
    }
}

void
sweep_folder_close(const char *folder, Results *results)
{
    g_autofree char *path = g_build_filename(folder, RESULTS_FILE, NULL);
    g_autoptr(GPtrArray) failures = g_ptr_array_new_with_free_func(g_free);
    sqlite3_stmt *rows;
    bool good;

    if (results == NULL) {
        return;
    }
    rows = results_prepare(
        results,
        "SELECT format('%d %d %s %s', variant, seed, digest, signature)"
        "  FROM runs WHERE verdict IN ('violated', 'error')"
        "  UNION SELECT kind FROM try_symptoms WHERE level = 'bug'",
        NULL);
    while (rows != NULL && sqlite3_step(rows) == SQLITE_ROW) {
        g_ptr_array_add(failures, g_strdup(results_column(rows, 0)));
    }
    g_ptr_array_add(failures, NULL);
    good = rows != NULL && results_end(results, rows, NULL);
    results_close(results);
    own_files_add(folder, good ? path : NULL, (const char **)failures->pdata);
}

bool
sweep_folder_is_strange(const char *folder)
{
    g_autofree char *results = g_build_filename(folder, RESULTS_FILE, NULL);
    g_autofree char *lock = g_build_filename(folder, RESULTS_OWNER_FILE, NULL);
    g_autoptr(GDir) dir = g_dir_open(folder, 0, NULL);

    return dir != NULL && g_dir_read_name(dir) != NULL &&
           !g_file_test(results, G_FILE_TEST_EXISTS) &&
           !g_file_test(lock, G_FILE_TEST_EXISTS);
}

static GArray *
definitions(const SweepWork *work)
{
    const SweepOptions *options = work->options;
    const RunOptions *run = options->run;
    GArray *list = g_array_new(FALSE, FALSE, sizeof(Definition));
    g_autofree char *plan = work->plan != NULL ? plan_text(work->plan) : NULL;
    g_autofree char *sets = g_strjoinv(" ", run->sets ?: (char *[]){NULL});
    char *masked = mask_text(g_strdup(sets));
    g_autofree char *variants = variants_text(options);
    char *varied = mask_text(g_strdup(variants));
    g_autofree char *hidden =
        g_strconcat(strcmp(masked, sets) ? sets : "",
                    strcmp(varied, variants) ? variants : "", NULL);
    g_autofree char *text =
        mask_text(g_strndup(work->scenario_text, work->scenario_size));
    /* In YAML, a value that begins with a star is an alias. */
    g_auto(GStrv) parts =
        g_regex_split_simple("(?<=[ ,[])\\*{3}", text, G_REGEX_RAW, 0);
    Definition items[] = {
        /* The build comes first, because another build may have other
         * settings. */
        {"build", "build", g_strdup(build_id_text())},
        {"scenario", "scenario", g_strdup(work->scenario_name)},
        {"scenario_hash", "scenario file, by its hash", hash_scenario(work)},
        {"files_hash",
         "step program, library, input or .dist file, by their hash",
         g_strdup_printf("%016" PRIx64, work->files_hash)},
        {"sets", "--set", masked},
        {"sets_hash", "secret in --set or --vary, by its hash",
         *hidden ? hash_text(hidden, strlen(hidden)) : g_strdup("")},
        {"bugs", "--bug",
         run->bugs != NULL ? g_strjoinv(" ", run->bugs) : g_strdup("")},
        {"plan_hash", "--plan, by its hash",
         plan != NULL ? hash_text(plan, strlen(plan)) : g_strdup("")},
        {"explore_order", "--explore-order",
         g_strdup_printf("%" PRIu64, run->explore)},
        {"isolation", "--isolation",
         g_strdup(run->isolation == ENGINE_PROCESS ? "process" : "inline")},
        {"workers", "--workers", g_strdup_printf("%u", run->workers)},
        {"variants", "--vary", varied},
        {"against", "--against", g_strdup(work->against_build)},
        {RESULTS_TEST_SEED, options->test ? "--seed" : NULL,
         options->test ? g_strdup_printf("%" PRIu64, run->seed) : g_strdup("")},
        {RESULTS_ASKED, options->question ? "question" : NULL,
         g_strdup(options->question ? "yes" : "")},
        {RESULTS_WITHOUT_FAULTS, NULL, g_strdup("")},
        {"commit", NULL, g_strdup(stamp_commit())},
        {"scenario_path", NULL, g_strdup(run->scenario)},
        {"scenario_text", NULL, g_strjoinv("(***)", parts)},
        {"plan_text", NULL, g_strdup(plan != NULL ? plan : "")},
        {SWEEP_CONDITIONS_FILES, NULL, g_strdup(work->files->str)},
    };

    g_array_append_vals(list, items, G_N_ELEMENTS(items));
    g_array_set_clear_func(list, clear_definition);
    return list;
}

static void
clear_definition(void *definition)
{
    g_free(((Definition *)definition)->value);
}

static char *
variants_text(const SweepOptions *options)
{
    GString *text = g_string_new(NULL);

    for (unsigned i = 0; i < options->variant_count; i++) {
        g_string_append_printf(text, "%s%c %s", i > 0 ? "; " : "",
                               options->variants[i].build,
                               options->variants[i].name);
    }
    return g_string_free(text, FALSE);
}

/* The hash ignores comments, so the user may edit them during a sweep. The same
 * holds for the words of a question. */
static char *
hash_scenario(const SweepWork *work)
{
    YamlTree *tree = yaml_tree_parse(work->scenario_text, work->scenario_size,
                                     work->options->run->scenario, NULL);
    uint64_t hash;

    g_assert(tree != NULL); /* it was loaded before */
    if (work->options->question != NULL) {
        (void)yaml_tree_set(tree, "question.names=null", NULL, NULL);
        (void)yaml_tree_set(tree, "title=null", NULL, NULL);
    }
    hash = yaml_tree_hash(tree);
    yaml_tree_free(tree);
    return g_strdup_printf("%016" PRIx64, hash);
}

static char *
hash_text(const void *data, size_t size)
{
    return g_strdup_printf("%016" PRIx64, hash_bytes(data, size, 0));
}

/* Returns @text without secrets; the caller owns it. Masked texts get their
 * number in @seen, so that tables and plots can tell them apart. */
static char *
numbered(GPtrArray *seen, const char *text)
{
    g_autofree char *masked = mask_text(g_strdup(text));
    unsigned index = seen->len;

    if (g_str_equal(masked, text)) {
        return g_steal_pointer(&masked);
    }
    if (!g_ptr_array_find_with_equal_func(seen, text, g_str_equal, &index)) {
        g_ptr_array_add(seen, (char *)text);
    }
    return g_strdup_printf("%s (%u)", masked, index + 1);
}

static bool
write_definition(Results *results, const SweepWork *work, GError **error)
{
    const SweepOptions *options = work->options;
    g_autoptr(GArray) list = definitions(work);
    g_autoptr(GDateTime) now = g_date_time_new_now_utc();
    g_autofree char *begun = g_date_time_format(now, "%Y-%m-%dT%H:%M:%SZ");
    g_autoptr(GPtrArray) names = g_ptr_array_new(), values = g_ptr_array_new();
    bool good = results_begin(results, error);

    for (unsigned i = 0; good && i < list->len; i++) {
        const Definition *item = &g_array_index(list, Definition, i);

        good = results_set_value(results, item->name, item->value, error);
    }
    for (unsigned i = 0; good && i < options->variant_count; i++) {
        const SweepVariant *variant = &options->variants[i];
        g_autofree char *name = numbered(names, variant->name);
        char **axes = variant->axes ?: variant->sets;
        g_auto(GStrv) sets = g_strdupv(axes);

        for (unsigned k = 0; sets != NULL && sets[k] != NULL; k++) {
            g_autofree char *set = sets[k];
            int start = (int)strcspn(set, "=") + 1;
            g_autofree char *value = numbered(values, axes[k] + start);

            g_assert(set[start - 1] == '=');
            sets[k] = g_strdup_printf("%.*s%s", start, set, value);
        }
        good = results_add_variant(results, i + 1, variant->build, name,
                                   (const char *const *)sets, error);
    }
    good = good && results_set_value(results, "begun", begun, error) &&
           write_plan(results, options, error);
    if (!good) {
        results_rollback(results);
        return false;
    }
    return results_commit(results, error);
}

/* Writes what this sweep will do. With several sweeps, the latest one
 * counts. */
static bool
write_plan(Results *results, const SweepOptions *options, GError **error)
{
    g_autofree char *command = mask_text(g_strdup(options->command));
    g_autofree char *first = g_strdup_printf("%" PRIu64, options->run->seed);
    g_autofree char *count =
        options->seed_count != UINT64_MAX
            ? g_strdup_printf("%" PRIu64, options->seed_count)
            : g_strdup("");

    return results_set_value(results, "first_seed", first, error) &&
           results_set_value(results, "seed_count", count, error) &&
           results_set_value(results, "command", command, error) &&
           results_set_value(results, "shard_finished", "no", error) &&
           results_set_value(results, "finished", "no", error) &&
           note_timed_shard(results, options, error);
}

/* Shards with --for may share a folder. A merge needs to know all of them. */
static bool
note_timed_shard(Results *results, const SweepOptions *options, GError **error)
{
    uint64_t first = options->run->seed, count = options->seed_count;
    g_autofree char *seeds = g_strdup_printf(
        "%" PRIu64 "-%" PRIu64 ":", first,
        count == UINT64_MAX ? UINT64_MAX
                            : first + MIN(count - 1, UINT64_MAX - first));
    g_autofree char *own =
        g_strdup_printf("%s%u/%u ", seeds, options->shard, options->shards);
    g_autofree char *old = NULL, *all = NULL;
    const char *kept;

    if (!results_value(results, "timed_seeds", &old, error)) {
        return false;
    }
    if (options->for_ns == 0 || options->shards == 1) {
        return old == NULL ||
               results_set_value(results, "timed_seeds", "", error);
    }
    kept = old != NULL && g_str_has_prefix(old, seeds) ? old : "";
    all = g_strconcat(strstr(kept, own) == NULL ? own : "", kept, NULL);
    return results_set_value(results, "timed_seeds", all, error);
}

bool
sweep_folder_leave(SweepFolder *folder, bool shard_finished, bool finished,
                   GError **error)
{
    bool good =
        (!shard_finished ||
         results_set_value(folder->results, "shard_finished", "yes", error)) &&
        (!finished ||
         results_set_value(folder->results, "finished", "yes", error));

    sweep_folder_close(folder->path, g_steal_pointer(&folder->results));
    results_owner_free(g_steal_pointer(&folder->owner));
    settle_earlier(folder);
    return good;
}
