/* SPDX-License-Identifier: Apache-2.0 */
/* The options come from the stored command, because the table `sweep` has only
 * hashes of some of them. */
#include "sim/sweep/merge/merge_part.h"

#include <string.h>

#include "nodes/hash.h"
#include "sim/scenario/scenario_source.h"
#include "sim/sweep/database/results_known.h"
#include "sim/sweep/database/results_private.h"
#include "sim/sweep/database/sweep_conditions.h"
#include "sim/sweep/question.h"
#include "sim/sweep/sweep_vary.h"
#include "sim/util/arguments.h"
#include "sim/scenario/plan_draw.h"
#include "sim/util/whole_dir.h"

const char *const merge_part_build_values[] = {"build", "files_hash", "against",
                                               NULL};

static bool is_sound(Results *results, GError **error);
static bool read_values(MergePart *part, Results *results, GError **error);
static bool read_counts(MergePart *part, Results *results, GError **error);
static bool read_command(MergePart *part, GError **error);
static void read_run_options(MergePart *part, char **command);
static uint64_t number(const char *text, uint64_t otherwise);

static bool
read_requests(MergePart *part, Results *results, GError **error)
{
    sqlite3_stmt *rows = results_prepare(
        results,
        "SELECT request || test_request || caller || service || statement"
        "  FROM requests ORDER BY request",
        error);

    while (rows != NULL && sqlite3_step(rows) == SQLITE_ROW) {
        const char *name = results_column(rows, 0);

        part->requests = hash_bytes(name, strlen(name), part->requests);
    }
    return results_end(results, rows, error);
}

MergePart *
merge_part_new(const char *folder, bool check, GError **error)
{
    MergePart *part = g_new0(MergePart, 1);
    Results *results;
    bool good;

    part->folder = g_strdup(folder);
    results = merge_part_open(part, error);
    good = results != NULL && (!check || is_sound(results, error)) &&
           read_values(part, results, error) && read_command(part, error) &&
           read_counts(part, results, error) &&
           (!part->is_test || read_requests(part, results, error));
    results_close(results);
    if (!good) {
        merge_part_free(g_steal_pointer(&part));
    }
    return part;
}

Results *
merge_part_open(const MergePart *part, GError **error)
{
    g_autofree char *path = g_build_filename(part->folder, RESULTS_FILE, NULL);

    if (!g_file_test(path, G_FILE_TEST_EXISTS)) {
        g_set_error(error, RESULTS_ERROR_DOMAIN, 0,
                    "%s: found no " RESULTS_FILE ", expected the folder of a "
                    "sweep",
                    part->folder);
        return NULL;
    }
    whole_dir_note_source(part->folder);
    return results_open(path, false, error);
}

static bool
is_sound(Results *results, GError **error)
{
    uint64_t sound;

    if (!results_numbers(results,
                         "SELECT quick_check = 'ok' FROM pragma_quick_check(1)",
                         &sound, 1, error)) {
        return false;
    }
    if (!sound) {
        g_set_error(error, RESULTS_ERROR_DOMAIN, 0,
                    "%s: the database is damaged", results->path);
    }
    return sound;
}

static bool
read_values(MergePart *part, Results *results, GError **error)
{
    const char *against;

    part->values = results_values(results, error);
    if (part->values == NULL) {
        return false;
    }
    part->is_test = merge_part_value(part, RESULTS_TEST_SEED)[0] != '\0';
    against = merge_part_value(part, "against");
    part->build =
        g_strconcat(merge_part_value(part, "build"), ", files ",
                    merge_part_value(part, "files_hash"),
                    against[0] != '\0' ? ", against " : "", against, NULL);
    return true;
}

static bool
read_counts(MergePart *part, Results *results, GError **error)
{
    enum { RUNS, VIOLATED, WALL, CPU, LOW, HIGH, CLAIMS, COUNT };
    const char *shard = merge_part_value(part, "shard_finished");
    uint64_t numbers[COUNT];

    if (!results_numbers(results,
                         "SELECT count(*), sum(verdict = 'violated'),"
                         "  sum(wall_ns), sum(cpu_ns),"
                         "  min(variant), max(variant),"
                         "  (SELECT count(*) FROM claims) FROM runs",
                         numbers, COUNT, error)) {
        return false;
    }
    part->runs = numbers[RUNS];
    part->violated = numbers[VIOLATED];
    part->wall_ns = numbers[WALL];
    part->cpu_ns = numbers[CPU];
    /* The first release did not note the end of a shard. */
    part->finished =
        shard[0] != '\0' ? strcmp(shard, "yes") == 0
        : part->options.shards > 1
            ? numbers[CLAIMS] == 0
            : strcmp(merge_part_value(part, "finished"), "yes") == 0;
    if (part->runs > 0 && (numbers[LOW] < 1 || numbers[LOW] > numbers[HIGH] ||
                           numbers[HIGH] > part->options.variant_count)) {
        g_set_error(error, RESULTS_ERROR_DOMAIN, 0,
                    "%s: found runs of a variant that the sweep does not have",
                    results->path);
        return false;
    }
    return true;
}

/* The variants of `seedbed ask` follow from its stored scenario. */
static bool
read_question(MergePart *part, GError **error)
{
    const char *text = merge_part_value(part, "scenario_text");
    char **sets = part->run.sets;
    YamlTree *tree = yaml_tree_parse(text, strlen(text), part->folder, error);

    if (tree == NULL ||
        !scenario_source_apply(tree, (const char *const *)sets,
                               sets != NULL ? g_strv_length(sets) : 0, error)) {
        yaml_tree_free(tree);
        return false;
    }
    part->question = question_new(tree, part->against != NULL, error);
    part->options.question = part->question;
    if (part->question != NULL) {
        g_clear_pointer(&part->variants, g_array_unref);
        part->variants = g_array_ref(part->question->variants);
    }
    return part->question != NULL;
}

static bool
read_command(MergePart *part, GError **error)
{
    static const struct {
        const char *name;
        char letter;
    } dropped[] = {{"seeds", 0}, {"seed", 's'}, {"out", 'o'}, {"junit", 0},
                   {"csv", 0},   {"since", 0},  {"jobs", 'j'}};
    const char *command = merge_part_value(part, "command");
    g_auto(GStrv) words = NULL;
    g_autofree char *shard = NULL;
    const char *slash;

    if (!g_shell_parse_argv(command, NULL, &words, NULL)) {
        g_set_error(error, RESULTS_ERROR_DOMAIN, 0,
                    "%s: the sweep ended before it began to run seeds",
                    part->folder);
        return false;
    }
    if (scenario_source_translator == NULL && !part->is_test &&
        g_regex_match_simple("(^|\\s)compose\\.",
                             merge_part_value(part, "sets"), G_REGEX_RAW, 0)) {
        g_set_error(error, RESULTS_ERROR_DOMAIN, 0,
                    "%s: found a Compose project, " SCENARIO_NEEDS_LINUX,
                    part->folder);
        return false;
    }
    read_run_options(part, words);
    part->words = arguments_new(words);
    for (unsigned i = 0; i < G_N_ELEMENTS(dropped); i++) {
        g_free(arguments_take(part->words, dropped[i].name, dropped[i].letter));
    }
    /* A test has no seeds that it must run: --repeat is only a bound. */
    if (!part->is_test) {
        g_free(arguments_take(part->words, "repeat", 0));
    }
    arguments_take_flag(part->words, "--json");
    arguments_take_flag(part->words, "--quiet");
    arguments_take_flag(part->words, "-q");
    part->duration = arguments_take(part->words, "for", 0);
    shard = arguments_take(part->words, "shard", 0);
    slash = shard != NULL ? strchr(shard, '/') : NULL;
    part->own_shard = part->own_shards = 1;
    if (slash != NULL) {
        part->own_shards =
            (unsigned)MIN(number(slash + 1, 1), SWEEP_SHARDS_MAX);
        part->own_shard = (unsigned)g_ascii_strtoull(shard, NULL, 10);
    }
    part->options = (SweepOptions){
        .run = &part->run,
        .out = part->folder,
        .seed_count =
            part->is_test
                ? UINT64_MAX
                : number(merge_part_value(part, "seed_count"), UINT64_MAX),
        .shard = 1,
        .shards = (unsigned)MIN(
            number(slash != NULL ? slash + 1 : merge_part_value(part, "shards"),
                   1),
            SWEEP_SHARDS_MAX),
        .against = part->against,
        .command = command};
    if (merge_part_value(part, RESULTS_ASKED)[0] != '\0' &&
        !read_question(part, error)) {
        return false;
    }
    if (part->variants == NULL) {
        g_set_error(error, RESULTS_ERROR_DOMAIN, 0,
                    "%s: cannot read --vary of its command", part->folder);
        return false;
    }
    part->options.variants =
        (const SweepVariant *)(gconstpointer)part->variants->data;
    part->options.variant_count = part->variants->len;
    return true;
}

static void
read_run_options(MergePart *part, char **command)
{
    g_autoptr(GPtrArray) words = arguments_new(command);
    g_auto(GStrv) axes = arguments_take_all(words, "vary", 0);
    RunOptions *run = &part->run;

    if (scenario_source_translator != NULL) {
        g_free(scenario_source_translator->take_options(
            words, g_strcmp0(command[1], "test") != 0));
    }
    if (arguments_take_flag(words, "--beyond-budget")) {
        g_ptr_array_add(words, g_strdup("--set=faults.beyond_budget=true"));
    }
    if (arguments_take_flag(words, "--guided")) {
        g_ptr_array_add(words, g_strdup("--set=" PLAN_DRAW_GUIDED_SET));
    }
    run_options_init(run);
    run->scenario = merge_part_value(part, "scenario_path");
    run->seed = number(merge_part_value(part, "first_seed"), 0);
    run->explore = number(merge_part_value(part, "explore_order"), 0);
    if (strcmp(merge_part_value(part, "isolation"), "process") == 0) {
        run->isolation = ENGINE_PROCESS;
    }
    run->sets = arguments_take_all(words, "set", 0);
    run->bugs = arguments_take_all(words, "bug", 0);
    run->plan = part->plan = arguments_take(words, "plan", 'p');
    run->known_path = part->known = arguments_take(words, "known", 0);
    part->against = arguments_take(words, "against", 0);
    part->variants = sweep_vary(axes, part->against != NULL, NULL);
}

/* Returns @otherwise unless @text is a number of 1 or more. */
static uint64_t
number(const char *text, uint64_t otherwise)
{
    g_ascii_string_to_unsigned(text, 10, 1, UINT64_MAX, &otherwise, NULL);
    return otherwise;
}

const char *
merge_part_value(const MergePart *part, const char *name)
{
    const char *value = g_hash_table_lookup(part->values, name);

    return value != NULL ? value : "";
}

/* Isolation and workers may differ, because they never change a digest. */
static const struct {
    const char *name, *words;
} settings[] = {{"scenario", "scenario"},
                {"scenario_hash", "scenario file, by its hash"},
                {RESULTS_TEST_SEED, "--seed of `seedbed test`"},
                {"sets", "--set"},
                {"sets_hash", "secret in --set or --vary, by its hash"},
                {"bugs", "--bug"},
                {"plan_hash", "--plan, by its hash"},
                {RESULTS_KNOWN_HASH, "list of known failures, by its hash"},
                {"explore_order", "--explore-order"},
                {"variants", "--vary or --against"}};

uint64_t
merge_part_hash(const MergePart *part)
{
    uint64_t hash = hash_bytes(part->build, strlen(part->build), 0);

    for (unsigned i = 0; i < G_N_ELEMENTS(settings); i++) {
        const char *value = merge_part_value(part, settings[i].name);

        hash = hash_bytes(value, strlen(value), hash);
    }
    return hash;
}

bool
merge_part_fits(const MergePart *part, const MergePart *other, GError **error)
{
    if (part->is_test != other->is_test) {
        g_set_error(
            error, RESULTS_ERROR_DOMAIN, 0,
            "%s and %s: found a test and a sweep, expected folders of one verb",
            other->folder, part->folder);
        return false;
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(settings); i++) {
        const char *found = merge_part_value(part, settings[i].name);
        const char *expected = merge_part_value(other, settings[i].name);

        if (strcmp(found, expected) != 0) {
            g_set_error(error, RESULTS_ERROR_DOMAIN, 0,
                        "%s: found a sweep with another %s (%s), expected %s "
                        "as in %s",
                        part->folder, settings[i].words,
                        found[0] != '\0' ? found : "none",
                        expected[0] != '\0' ? expected : "none", other->folder);
            sweep_conditions_explain(error, settings[i].name, part->values,
                                     other->values);
            return false;
        }
    }
    if (part->requests && other->requests &&
        part->requests != other->requests) {
        g_set_error(error, RESULTS_ERROR_DOMAIN, 0,
                    "%s: found other requests than in %s, expected the same "
                    "programs and files in all shards",
                    part->folder, other->folder);
        return false;
    }
    return true;
}

bool
merge_part_has_build(const MergePart *part, const MergePart *other)
{
    for (const char *const *name = merge_part_build_values; *name != NULL;
         name++) {
        if (strstr(merge_part_value(part, *name),
                   merge_part_value(other, *name)) == NULL) {
            return false;
        }
    }
    return true;
}

bool
merge_part_is_unfinished(const MergePart *part)
{
    return !part->finished && !(part->is_unnamed_target && part->is_redundant);
}

bool
merge_part_is_queued(const MergePart *part)
{
    return merge_part_is_unfinished(part) &&
           strcmp(merge_part_value(part, "shard_finished"),
                  MERGE_PART_QUEUED) == 0;
}

void
merge_part_free(void *data)
{
    MergePart *part = data;

    if (part == NULL) {
        return;
    }
    g_clear_pointer(&part->words, g_ptr_array_unref);
    g_clear_pointer(&part->variants, g_array_unref);
    question_free(part->question);
    g_clear_pointer(&part->values, g_hash_table_unref);
    g_strfreev(part->run.sets);
    g_strfreev(part->run.bugs);
    g_free(part->plan);
    g_free(part->known);
    g_free(part->against);
    g_free(part->duration);
    g_free(part->build);
    g_free(part->folder);
    g_free(part);
}

bool
merge_part_is_merge(const MergePart *part)
{
    return merge_part_value(part, "shards")[0] != '\0';
}
