/* SPDX-License-Identifier: Apache-2.0 */
/* Any value may be missing, because older builds stored fewer, and a sweep may
 * be killed before it writes them. */
#include "sim/sweep/database/sweep_conditions.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/hash.h"
#include "sim/run/capsule.h"
#include "sim/run/run_host_files.h"
#include "sim/run/stored_files.h"
#include "sim/scenario/plan_draw.h"
#include "sim/scenario/scenario_read.h"
#include "sim/scenario/scenario_script.h"
#include "sim/scenario/scenario_secrets.h"
#include "sim/scenario/scenario_set.h"
#include "sim/sweep/database/results_private.h"
#include "sim/util/arguments.h"
#include "sim/util/pinned_file.h"

/* The most differences in the message of an error. */
#define EXPLAINED_MAX 20u

static void note_group(GString *files, const ScenarioGroup *group,
                       EngineIsolation isolation);
static void note_code(GString *files, const char *key, const char *path);
static bool note(GString *files, const char *name, uint64_t hash);
static const char *value_of(GHashTable *values, const char *name);
static void add_scenario(Conditions *conditions, GHashTable *values);
static char **sets_of(GHashTable *values, GPtrArray *words);
static void add_files(Conditions *conditions, const char *lines);
static bool add_seeds(Conditions *conditions, Results *results, GError **error);

void
sweep_conditions_note_files(GString *files, const Scenario *scenario,
                            EngineIsolation isolation)
{
    uint64_t declared = run_host_files ? run_host_files->hash(scenario) : 0;
    uint64_t images = run_host_files ? run_host_files->prepare(scenario) : 0;
    const Distribution *table;
    const ScenarioScript *script;

    for (unsigned i = 0; i < scenario->group_count; i++) {
        note_group(files, &scenario->groups[i], isolation);
    }
    for (unsigned i = 0; (script = scenario_script_at(scenario, i)) != NULL;
         i++) {
        for (char **path = script->sources; path != NULL && *path != NULL;
             path++) {
            g_autofree char *name = g_path_get_basename(*path);

            note(files, name, capsule_hash(*path));
        }
    }
    if (declared != 0) {
        note(files, "share and copy", declared);
    }
    if (images != 0) {
        note(files, "images", images);
    }
    for (unsigned i = 0;
         (table = distribution_files_at(scenario->files, i)) != NULL; i++) {
        note(files, table->name,
             hash_bytes(table->values, table->count * sizeof(*table->values),
                        0));
    }
    for (unsigned i = 0; i < scenario->client_group_count; i++) {
        g_autofree char *key = g_strdup_printf("clients.%u.input_file", i);

        if (scenario->clients[i].input.file != NULL) {
            note(files, key, scenario->clients[i].input.hash);
        }
    }
}

static void
note_group(GString *files, const ScenarioGroup *group,
           EngineIsolation isolation)
{
    g_auto(GStrv) names = stored_files_list(group, group->program, NULL);
    g_autofree char *base = g_path_get_dirname(group->program);
    g_autofree char *program = g_strconcat(group->path, "program", NULL);
    g_autofree char *companion = g_strconcat(group->path, "companion", NULL);

    note_code(files, program, capsule_program(group, isolation));
    note_code(files, companion, group->companion);
    for (char **name = names; *name != NULL; name++) {
        g_autofree char *path = g_build_filename(base, *name, NULL);

        note(files, *name, capsule_hash(path));
    }
}

/* Notes the file @path, which may be NULL, and its libraries. Finding these
 * takes a process, so it is not repeated for each variant. */
static void
note_code(GString *files, const char *key, const char *path)
{
    g_auto(GStrv) libraries = NULL;

    if (path == NULL || !note(files, key, capsule_hash(path))) {
        return;
    }
    libraries = pinned_file_needs(path);
    for (char **library = libraries; *library != NULL; library++) {
        g_autofree char *name = g_path_get_basename(*library);

        note(files, name, capsule_hash(*library));
    }
}

/* Returns false if @files already has the line. */
static bool
note(GString *files, const char *name, uint64_t hash)
{
    g_autofree char *plain = g_strdelimit(g_strdup(name), "\n", ' ');
    g_autofree char *line = g_strdup_printf("%016" PRIx64 " %s\n", hash, plain);
    bool is_new = strstr(files->str, line) == NULL;

    g_string_append(files, is_new ? line : "");
    return is_new;
}

Conditions *
sweep_conditions_new(GHashTable *values)
{
    static const struct {
        const char *name, *key, *usual;
        ConditionKind kind;
    } rows[] = {{"build", CONDITIONS_BUILD, NULL, CONDITION_GIVEN},
                {"commit", CONDITIONS_COMMIT, NULL, CONDITION_DETAIL},
                {"against", "--against", "", CONDITION_GIVEN},
                {"bugs", "--bug", "", CONDITION_GIVEN},
                {"explore_order", "--explore-order", "0", CONDITION_GIVEN},
                {"isolation", "--isolation", "inline", CONDITION_GIVEN},
                {"workers", "--workers", "1", CONDITION_GIVEN},
                {"plan_hash", CONDITIONS_CONTENT "--plan", "", CONDITION_GIVEN},
                {"files_hash", CONDITIONS_CONTENT "the program and all files",
                 NULL, CONDITION_SUM}};
    Conditions *conditions = conditions_new();

    /* A merge of several builds has the details of only one. */
    conditions->detailed =
        g_hash_table_contains(values, SWEEP_CONDITIONS_FILES) &&
        strstr(value_of(values, "build"), SWEEP_CONDITIONS_BUILDS) == NULL &&
        strstr(value_of(values, "files_hash"), SWEEP_CONDITIONS_BUILDS) == NULL;
    for (unsigned i = 0; i < G_N_ELEMENTS(rows); i++) {
        const char *value = g_hash_table_lookup(values, rows[i].name);

        conditions_add(conditions,
                       g_strcmp0(value, rows[i].usual) == 0 ? CONDITION_DEFAULT
                                                            : rows[i].kind,
                       rows[i].key, value);
    }
    add_scenario(conditions, values);
    add_files(conditions, value_of(values, SWEEP_CONDITIONS_FILES));
    conditions_add_plan(conditions, value_of(values, "plan_text"));
    return conditions;
}

static const char *
value_of(GHashTable *values, const char *name)
{
    const char *value = g_hash_table_lookup(values, name);

    return value != NULL ? value : "";
}

/* Marks the key of the question's @axis as varied, or those of its designs. */
static void
mark_varied(YamlTree *tree, const char *axis)
{
    const YamlNode *node = scenario_read_given(yaml_tree_root(tree), axis);

    for (unsigned i = 0; node != NULL && i < node->count; i++) {
        const YamlNode *keys = node->count > 1 ? node->items[i] : node;

        for (unsigned k = 0; keys->kind == YAML_KIND_MAP && k < keys->count;
             k++) {
            g_autofree char *set = g_strconcat(
                keys->items[k]->key, "=" SWEEP_CONDITIONS_VARIED, NULL);

            if (!g_str_has_prefix(set, "question")) {
                (void)scenario_set(tree, set, NULL);
            }
        }
    }
}

/* Adds the scenario after --set, and the values of --vary. */
static void
add_scenario(Conditions *conditions, GHashTable *values)
{
    const char *text = value_of(values, "scenario_text");
    YamlTree *tree = yaml_tree_parse(text, strlen(text), "", NULL);
    g_auto(GStrv) command = NULL, sets = NULL, axes = NULL;
    g_autoptr(GPtrArray) words =
        g_shell_parse_argv(value_of(values, "command"), NULL, &command, NULL)
            ? arguments_new(command)
            : g_ptr_array_new();

    scenario_secrets_mask(tree, value_of(values, "scenario_path"));
    sets = sets_of(values, words);
    axes = arguments_take_all(words, "vary", 0);
    for (char **set = sets; *set != NULL; set++) {
        if (tree == NULL || !scenario_set(tree, *set, NULL)) {
            conditions_add(conditions, CONDITION_GIVEN, "--set", *set);
        }
    }
    for (char **axis = axes; *axis != NULL; axis++) {
        int length = (int)strcspn(*axis, "=");
        g_autofree char *key = g_strdup_printf("--vary %.*s", length, *axis);
        g_autofree char *set =
            g_strdup_printf("%.*s=" SWEEP_CONDITIONS_VARIED, length, *axis);

        conditions_add(conditions, CONDITION_GIVEN, key,
                       *axis + length + ((*axis)[length] == '='));
        if (tree != NULL) {
            (void)scenario_set(tree, set, NULL);
        }
    }
    if (tree != NULL && value_of(values, RESULTS_ASKED)[0] != '\0') {
        mark_varied(tree, "question.vary");
        mark_varied(tree, "question.each");
    }
    if (tree != NULL) {
        /* --set may have replaced secrets. */
        scenario_secrets_mask(tree, value_of(values, "scenario_path"));
        conditions_add_scenario(conditions, tree);
        yaml_tree_free(tree);
    } else {
        conditions_add(conditions, CONDITION_GIVEN, "scenario", text);
    }
}

/* The value `sets` has blanks between the options, and they may contain blanks
 * themselves. So the command's @words are preferred if they say the same. */
static char **
sets_of(GHashTable *values, GPtrArray *words)
{
    g_auto(GStrv) typed = arguments_take_all(words, "set", 0);
    g_autofree char *joined = g_strjoinv(" ", typed);
    const char *stored = value_of(values, "sets");

    return strcmp(joined, stored) == 0
               ? g_steal_pointer(&typed)
               : g_regex_split_simple(" (?=[\\w.-]+=)", stored, G_REGEX_RAW, 0);
}

static void
add_files(Conditions *conditions, const char *text)
{
    g_auto(GStrv) lines = g_strsplit(text, "\n", 0);

    for (char **line = lines; *line != NULL; line++) {
        char *name;
        uint64_t hash = g_ascii_strtoull(*line, &name, 16);

        if (*name == ' ') {
            conditions_add_hash(conditions, name + 1, hash);
        }
    }
}

Conditions *
sweep_conditions_read(Results *results, GError **error)
{
    g_autoptr(GHashTable) values = results_values(results, error);
    g_autoptr(Conditions) conditions =
        values != NULL ? sweep_conditions_new(values) : NULL;
    g_autofree char *folder = g_path_get_dirname(results->path);

    /* Kinds of failures may have secrets, which only run folders tell. */
    for (unsigned i = 0; i < 2; i++) {
        g_autofree char *place =
            g_build_filename(folder, i ? "findings" : "failures", NULL);
        g_autoptr(GDir) runs = g_dir_open(place, 0, NULL);

        for (const char *name; runs && (name = g_dir_read_name(runs));) {
            g_autofree char *run = g_build_filename(place, name, NULL);

            scenario_secrets_mask_run(run);
        }
    }
    return conditions != NULL && add_seeds(conditions, results, error)
               ? g_steal_pointer(&conditions)
               : NULL;
}

/* Seeds from 2^63 on are negative in the database. */
static bool
add_seeds(Conditions *conditions, Results *results, GError **error)
{
    enum { SEEDS, FIRST, LAST, COUNT };
    uint64_t found[COUNT];
    g_autoptr(GString) text = g_string_new(NULL);

    if (!results_numbers(
            results,
            "SELECT count(DISTINCT seed),"
            "  coalesce(min(iif(seed >= 0, seed, NULL)), min(seed)),"
            "  coalesce(max(iif(seed < 0, seed, NULL)), max(seed)) FROM runs",
            found, COUNT, error)) {
        return false;
    }
    if (found[SEEDS] > 0 && found[SEEDS] - 1 != found[LAST] - found[FIRST]) {
        g_string_printf(text, "%" PRIu64 " of ", found[SEEDS]);
    }
    if (found[SEEDS] > 0) {
        g_string_append_printf(text, "%" PRIu64, found[FIRST]);
    }
    if (found[SEEDS] > 1) {
        g_string_append_printf(text, "..%" PRIu64, found[LAST]);
    }
    conditions_add(conditions, CONDITION_GIVEN, CONDITIONS_SEEDS, text->str);
    return true;
}

/* Both builds get the same scenario, files, seeds and options. */
GArray *
sweep_conditions_builds(const Conditions *conditions)
{
    g_autoptr(Conditions) a = conditions_new();
    g_autoptr(Conditions) b = conditions_new();

    conditions_add(a, CONDITION_GIVEN, CONDITIONS_BUILD,
                   conditions_value(conditions, CONDITIONS_BUILD));
    conditions_add(b, CONDITION_GIVEN, CONDITIONS_BUILD,
                   conditions_value(conditions, "--against"));
    return conditions_compare(a, b);
}

void
sweep_conditions_explain(GError **error, const char *name, GHashTable *found,
                         GHashTable *expected)
{
    g_autoptr(Conditions) first = NULL;
    g_autoptr(Conditions) second = NULL;
    g_autoptr(GArray) differences = NULL;

    /* Two scenarios may have nothing in common. */
    if (error == NULL || strcmp(name, "scenario") == 0) {
        return;
    }
    g_assert(*error != NULL);
    if (strstr((*error)->message, PLAN_DRAW_GUIDED_SET) != NULL) {
        GString *typed = g_string_new((*error)->message);

        g_string_replace(typed, PLAN_DRAW_GUIDED_SET, "--guided", 0);
        g_free((*error)->message);
        (*error)->message = g_string_free(typed, FALSE);
    }
    first = sweep_conditions_new(found);
    second = sweep_conditions_new(expected);
    differences = conditions_compare(first, second);
    if (differences->len > (g_str_has_suffix(name, "_hash") ? 0 : 1)) {
        g_autofree char *text =
            conditions_text(differences, "; ", EXPLAINED_MAX);
        g_autofree char *message = (*error)->message;

        (*error)->message = g_strdup_printf(
            "%s. Differences (found -> expected): %s", message, text);
    }
}
