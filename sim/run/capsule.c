/* SPDX-License-Identifier: Apache-2.0 */
/* A scenario may name other files. They are copied into the folder, under names
 * that are relative to it. */
#include "sim/run/capsule.h"

#include <glib/gstdio.h>
#include <inttypes.h>
#include <string.h>

#include "nodes/scripts/bundle.h"
#include "sim/metrics/charts/charts.h"
#include "sim/report/report.h"
#include "sim/run/run_files.h"
#include "sim/run/run_host_files.h"
#include "sim/run/stored_code.h"
#include "sim/scenario/hook_names.h"
#include "sim/scenario/scenario_input.h"
#include "sim/scenario/scenario_script.h"
#include "sim/scenario/scenario_source.h"
#include "sim/scenario/yaml/yaml_tree.h"
#include "sim/util/backtrace.h"
#include "sim/util/build_id.h"
#include "sim/util/git_ignore.h"
#include "sim/util/json_read.h"
#include "sim/util/json_text.h"
#include "sim/util/pinned_file.h"
#include "sim/util/shell_word.h"

static bool write_groups(const Scenario *scenario, const char *folder,
                         GError **error);
static bool write_crash(const char *folder, RunResult *result, GError **error);
static void remove_partial(const char *folder);
static char *write_inputs(const Scenario *scenario, const char *folder,
                          GError **error);
static char *lost_original(const Scenario *scenario, StoredCodePart part);
static bool write_files(DistributionFiles *files, const char *folder,
                        GString *scenario, GString *plan, GError **error);
static char *name_inside(const char *name, unsigned index);
static void rename_file(GString *text, const char *from, const char *to);
static bool write_text(const char *folder, const char *name, const char *text,
                       GError **error);

/* Returns the CAPSULE_SCRIPTS beside the scenario, or NULL. It no longer
 * applies if --set names another script; a bundle is only given by a retest. */
static char *
inherited_source(const RunOptions *options)
{
    g_autofree char *above = g_path_get_dirname(options->scenario);
    g_autofree char *path = g_build_filename(above, CAPSULE_SCRIPTS, NULL);
    g_autofree char *mark = g_build_filename(above, "run.json", NULL);
    g_autofree char *sets = g_strjoinv("\n", options->sets ?: (char *[]){NULL});
    char *text = NULL;

    if (g_file_test(mark, G_FILE_TEST_EXISTS) &&
        !g_regex_match_simple("^[\\w.-]*script(_file)?=(?!.?" BUNDLE_MARK ")",
                              sets, G_REGEX_RAW | G_REGEX_MULTILINE, 0)) {
        (void)g_file_get_contents(path, &text, NULL, NULL);
    }
    return text;
}

static bool
write_source(const RunOptions *options, const Scenario *scenario,
             const char *folder, GError **error)
{
    bool is_file = g_file_test(options->scenario, G_FILE_TEST_IS_REGULAR);
    YamlTree *tree = is_file && scenario->containers
                         ? yaml_tree_load(options->scenario, NULL)
                         : NULL;
    bool is_compose = tree != NULL && scenario_source_is_compose(tree);
    g_autofree char *here = g_get_current_dir(), *text = NULL;
    const ScenarioScript *script;
    bool has_work = false;
    JsonBuilder *json;

    yaml_tree_free(tree);
    for (unsigned i = 0; (script = scenario_script_at(scenario, i)); i++) {
        has_work |= scenario_script_has_work(script);
    }
    if (!is_compose && !(is_file && has_work)) {
        return true;
    }
    if (is_compose || (text = inherited_source(options)) == NULL) {
        json = json_builder_begin_object(json_builder_new());
        json_text_member(json, "folder", here);
        json_text_member(json, "file", options->scenario);
        json_builder_begin_array(json_builder_set_member_name(json, "sets"));
        for (char **set = options->sets; set != NULL && *set != NULL; set++) {
            json_builder_add_string_value(json, *set);
        }
        json_text_array(json_builder_end_array(json), "files");
        for (unsigned i = 0; (script = scenario_script_at(scenario, i)); i++) {
            for (char **file = script->sources; *file != NULL; file++) {
                json_builder_add_string_value(json, *file);
            }
        }
        text = json_text(json_builder_end_object(json_builder_end_array(json)));
    }
    return write_text(folder, is_compose ? CAPSULE_SOURCE : CAPSULE_SCRIPTS,
                      text, error);
}

bool
capsule_write(const RunOptions *options, const Scenario *scenario,
              const char *plan, const char *folder, RunResult *result,
              GError **error)
{
    g_autofree char *scenario_whole = write_inputs(scenario, folder, error);
    g_autoptr(GString) scenario_yaml = g_string_new(scenario_whole);
    g_autoptr(GString) plan_yaml = g_string_new(plan);
    g_autofree char *scenario_path =
        g_build_filename(folder, "scenario.yaml", NULL);
    g_autofree char *plan_path = g_build_filename(folder, "plan.yaml", NULL);
    const char *program = capsule_program(scenario->groups, options->isolation);
    g_autofree char *json = NULL;
    g_autofree char *known =
        options->known != NULL ? yaml_tree_text(options->known->tree) : NULL;
    bool good;

    for (unsigned i = 0; i < scenario->client_group_count; i++) {
        const char **set = (void *)scenario->clients[i].command.variables.lines;

        if (set != NULL && g_strv_contains(set, HOOK_NAMES_MARKS) &&
            !g_strv_contains(set, HOOK_NAMES_OFF)) {
            g_string_append_printf(plan_yaml, HOOK_NAMES_PLAN "%u\n", i);
        }
    }
    remove_partial(folder);
    if (scenario_whole == NULL ||
        !write_files(scenario->files, folder, scenario_yaml, plan_yaml,
                     error) ||
        !write_text(folder, "scenario.yaml", scenario_yaml->str, error) ||
        !write_text(folder, "plan.yaml", plan_yaml->str, error) ||
        (known != NULL &&
         !write_text(folder, KNOWN_FAILURES_FILE, known, error)) ||
        !write_source(options, scenario, folder, error) ||
        !write_groups(scenario, folder, error) ||
        !write_crash(folder, result, error)) {
        return false;
    }
    result->scenario_hash = capsule_hash(scenario_path);
    result->plan_hash = capsule_hash(plan_path);
    result->program_hash =
        stored_code_hash(scenario, folder, STORED_CODE_PROGRAM);
    if (result->program_hash == 0 && program != NULL) {
        result->program_hash = capsule_hash(program);
    }
    result->companion_hash =
        stored_code_hash(scenario, folder, STORED_CODE_COMPANION);
    result->files_hash =
        stored_code_files_hash(scenario, folder, STORED_CODE_PROGRAM);
    for (StoredCodePart part = STORED_CODE_KINDS; part < STORED_CODE_PARTS;
         part++) {
        result->code_sums[part] =
            stored_code_hash(scenario, folder, part) +
            stored_code_files_hash(scenario, folder, part);
    }
    json = run_json(options, result);
    good = write_text(folder, "run.json", json, error);
    if (good && result->verdict == RUN_VIOLATED) {
        g_autofree char *replay = shell_word_replay_anywhere(result->out);
        g_autoptr(GError) wrong = NULL;

        /* The folder is complete without the page, but not on a full disk. */
        good = report_write(folder, replay, &wrong) ||
               wrong->domain != G_FILE_ERROR;
        if (!good) {
            g_propagate_error(error, g_steal_pointer(&wrong));
        }
    }
    return good;
}

/* Writes the members of the groups that have a name, for pictures and
 * reports. */
static bool
write_groups(const Scenario *scenario, const char *folder, GError **error)
{
    g_autoptr(GString) rows = g_string_new("node,group,member\n");
    size_t empty = rows->len;

    for (unsigned i = 0; i < scenario->host_group_count; i++) {
        const NodeGroup *group = &scenario->hosts[i];

        for (unsigned k = 0; group->name[0] != '\0' && k < group->count; k++) {
            g_string_append_printf(rows, "%u,%s,%u\n", group->first + k,
                                   group->name, k + 1);
        }
    }
    return rows->len == empty ||
           write_text(folder, "groups.csv", rows->str, error);
}

/* Writes how a node crashed in one line, and then its backtrace. Function names
 * are looked up only here, because that takes longer than a run. */
static bool
write_crash(const char *folder, RunResult *result, GError **error)
{
    char *where = strchr(result->crash, '\n');

    if (where == NULL) {
        return true; /* no node crashed */
    }
    where++;
    backtrace_name(where,
                   sizeof(result->crash) - (size_t)(where - result->crash));
    return write_text(folder, "crash.txt", result->crash, error);
}

/* Removes incomplete files. They are there if a node crashed the engine's
 * process. The repeated run has written them again. */
static void
remove_partial(const char *folder)
{
    g_autoptr(GDir) entries = g_dir_open(folder, 0, NULL);
    const char *name;

    while (entries != NULL && (name = g_dir_read_name(entries)) != NULL) {
        if (g_str_has_suffix(name, ".partial")) {
            g_autofree char *path = g_build_filename(folder, name, NULL);

            (void)g_unlink(path);
        }
    }
}

/* Copies the input files and scripts. Returns the text of a scenario that
 * names the copies, or NULL after an error. The caller owns it. */
static char *
write_inputs(const Scenario *scenario, const char *folder, GError **error)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    g_autofree ClientGroup *groups = g_memdup2(
        scenario->clients, scenario->client_group_count * sizeof(*groups));
    g_autofree ScenarioGroup *nodes =
        g_memdup2(scenario->groups, scenario->group_count * sizeof(*nodes));
    g_auto(GStrv) programs = g_strdupv(scenario->programs);
    g_autoptr(GPtrArray) lists =
        g_ptr_array_new_with_free_func((GDestroyNotify)g_strfreev);
    Scenario inside = *scenario;
    ScenarioScript *script;

    inside.programs = programs;
    inside.clients = groups;
    inside.groups =
        scenario->groups == &scenario->plain ? &inside.plain : nodes;
    if (run_host_files != NULL) {
        run_host_files->rename(&inside, scenario, folder, lists);
    }
    for (StoredCodePart part = 0; part < STORED_CODE_PARTS; part++) {
        char *file = lost_original(scenario, part);

        if (file != NULL && part >= STORED_CODE_UPGRADE) {
            g_free(programs[part - STORED_CODE_UPGRADE]);
            programs[part - STORED_CODE_UPGRADE] = file;
        } else if (file != NULL) {
            ScenarioGroup *group = &inside.groups[part / STORED_CODE_KINDS];

            g_ptr_array_add(names, file);
            *(part % STORED_CODE_KINDS == STORED_CODE_PROGRAM
                  ? &group->program
                  : &group->companion) = file;
        }
    }
    for (unsigned i = 0; i < scenario->client_group_count; i++) {
        ScenarioInput *input = &groups[i].input;

        if (input->file != NULL) {
            input->file = scenario_input_copy_name(input);
            g_ptr_array_add(names, input->file);
            if (!write_text(folder, input->file, input->text, error)) {
                return NULL;
            }
        }
    }
    /* A script without a text is no longer counted, so the next one is 0. */
    while ((script = scenario_script_at(&inside, 0)) != NULL) {
        script->file = scenario_script_copy_name(script);
        g_ptr_array_add(names, script->file);
        if (!write_text(folder, script->file, g_steal_pointer(&script->text),
                        error)) {
            return NULL;
        }
    }
    return scenario_text(&inside);
}

/* If a stored copy has run in place of a missing file, returns that file, else
 * NULL. The new folder names it, so that its copy never runs unannounced. */
static char *
lost_original(const Scenario *scenario, StoredCodePart part)
{
    g_autofree char *file = stored_code_original(scenario, part);

    return file != NULL && !stored_code_exists(scenario, part, file)
               ? g_steal_pointer(&file)
               : NULL;
}

static bool
write_files(DistributionFiles *files, const char *folder, GString *scenario,
            GString *plan, GError **error)
{
    const Distribution *file;

    for (unsigned i = 0; (file = distribution_files_at(files, i)) != NULL;
         i++) {
        g_autofree char *name = name_inside(file->name, i);
        g_autofree char *text = distribution_text(file);

        rename_file(scenario, file->name, name);
        rename_file(plan, file->name, name);
        if (!write_text(folder, name, text, error)) {
            return false;
        }
    }
    return true;
}

/* The name has a number, because files of different folders may have the same
 * name. */
static char *
name_inside(const char *name, unsigned index)
{
    g_autofree char *base = g_path_get_basename(name);

    return strchr(name, '/') == NULL ? g_strdup(name)
                                     : g_strdup_printf("%u-%s", index, base);
}

static void
rename_file(GString *text, const char *from, const char *to)
{
    g_autofree char *said = g_strdup_printf("distribution %s", from);
    g_autofree char *say = g_strdup_printf("distribution %s", to);

    g_string_replace(text, said, say, 0);
}

static bool
write_text(const char *folder, const char *name, const char *text,
           GError **error)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);

    return g_file_set_contents(path, text, -1, error);
}

uint64_t
capsule_hash(const char *path)
{
    return build_id_file(pinned_file_copy(path));
}

const char *
capsule_program(const ScenarioGroup *group, EngineIsolation isolation)
{
    if (strchr(group->program, '/') != NULL) {
        return group->program;
    }
    return group->command.text == NULL &&
                   scenario_group_in_process(group, isolation == ENGINE_PROCESS)
               ? build_id_node_binary()
               : NULL;
}

bool
capsule_made(const char *name)
{
    static const char *const stems[] = {
        "run.json",         "scenario.yaml", "plan.yaml",       "history.jsonl",
        "digest.ckpt",      "metrics.csv",   "operations.csv",  "faults.csv",
        "roles.",           "latency.",      "rate.",           "report.html",
        "trace.",           "capture.",      "last_events.txt", "crash.txt",
        "linearizability.", "story.txt",     "clocks.csv",      "output.txt",
        "groups.csv",       CHARTS_FILE,     HOST_FILES_LIST,   "jobs.csv",
        "tests.jsonl",      "ties.json",     "finding.json",    "tries.json",
        CAPSULE_SOURCE,     CAPSULE_SCRIPTS};

    for (unsigned i = 0; i < G_N_ELEMENTS(stems); i++) {
        if (g_str_has_prefix(name, stems[i])) {
            return true;
        }
    }
    if (g_str_has_prefix(name, CHARTS_PICTURE) &&
        (g_str_has_suffix(name, ".svg") || g_str_has_suffix(name, ".png"))) {
        return true;
    }
    if (strcmp(name, REPORT_MESSAGES_FILE) == 0 ||
        strcmp(name, GIT_IGNORE_FILE) == 0 ||
        strcmp(name, RUN_FILES_REPLAYED) == 0 ||
        strcmp(name, HOST_FILES_NAMES) == 0 ||
        strcmp(name, HOST_FILES_CACHES) == 0 ||
        strcmp(name, KNOWN_FAILURES_FILE) == 0 ||
        strcmp(name, REPORT_NO_FAULTS_FILE) == 0) {
        return true;
    }
    /* These are copied from the scenario. */
    return g_str_has_suffix(name, ".dist") || scenario_input_is_copy(name) ||
           stored_code_is_part(name) || strcmp(name, HOST_FILES_FOLDER) == 0 ||
           strcmp(name, NODE_FILES_FOLDER) == 0;
}
