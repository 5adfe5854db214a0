/* SPDX-License-Identifier: Apache-2.0 */
/* Finds old failures, and today's program for each. The copy of the program in
 * a run folder is never chosen, because it has the old bug. */
#include <stdlib.h>
#include <string.h>

#include "sim/nights/retest.h"
#include "sim/nights/subfolders.h"
#include "sim/run/capsule.h"
#include "sim/scenario/scenario_source.h"
#include "sim/util/json_read.h"
#include "sim/util/json_text.h"

/* The names of run folders, as signature_slug() makes them. A retest puts a
 * number before them, and copies may have a suffix. In folders of older
 * builds, only the name tells a failure of determinism. */
#define UNSTEADY_NAME "/determinism-[0-9a-f]{8}[^/]*$"
#define REPEATED_NAME "/[0-9]+-[^/]*-[0-9a-f]{8}(\\.~[0-9]+~)?$"

static GArray *find_all(const char *const *paths, bool is_out);
static void find(GArray *plans, GHashTable *seen, const char *path, bool is_out,
                 bool in_run);
static void add_plan(GArray *plans, const char *path);
static bool is_unsteady(const RunFolder *folder);
static void clear_plan(void *plan);
static void tell_missing(RetestPlan *plan, bool chosen);
static Scenario *load(const RetestPlan *plan, GError **error);

GArray *
retest_find(char *const *paths)
{
    GArray *plans = find_all((const char *const *)paths, false);

    for (unsigned i = 0; i < plans->len; i++) {
        RetestPlan *one = &g_array_index(plans, RetestPlan, i);

        one->named = g_strv_contains((const char *const *)paths, one->path);
    }
    return plans;
}

static GArray *
find_all(const char *const *paths, bool is_out)
{
    GArray *plans = g_array_new(FALSE, TRUE, sizeof(RetestPlan));
    g_autoptr(GHashTable) seen =
        g_hash_table_new_full(g_str_hash, g_str_equal, free, NULL);

    g_array_set_clear_func(plans, clear_plan);
    for (; *paths != NULL; paths++) {
        find(plans, seen, *paths, is_out, false);
    }
    return plans;
}

/* Also looks into run folders, where `seedbed shrink` leaves its result. If a
 * retest writes to @path (@is_out), its failures repeat other plans. @seen has
 * the folders so far, because links may lead to one again. Within a run folder
 * (@in_run), a link that leads nowhere is a file of a node. */
static void
find(GArray *plans, GHashTable *seen, const char *path, bool is_out,
     bool in_run)
{
    g_autoptr(GPtrArray) below = subfolders_list_linked(path);
    char *real = realpath(path, NULL);
    bool dangles = real == NULL && g_file_test(path, G_FILE_TEST_IS_SYMLINK);
    /* A damaged folder may lack any one file. */
    bool is_run =
        subfolders_has(path, "run.json") || subfolders_has(path, "digest.ckpt");

    if (real != NULL && !g_hash_table_add(seen, real)) {
        return;
    }
    if (is_run || (dangles && !is_out && !in_run)) {
        add_plan(plans, path);
    }
    for (unsigned i = 0; i < below->len; i++) {
        const char *next = below->pdata[i];

        if (!is_out ||
            !g_regex_match_simple(REPEATED_NAME, next, G_REGEX_RAW, 0)) {
            find(plans, seen, next, subfolders_has(next, RETEST_FILE),
                 in_run || is_run);
        }
    }
}

static void
add_plan(GArray *plans, const char *path)
{
    g_autoptr(GError) error = NULL;
    RetestPlan plan = {.folder = run_folder_read(path, &error)};

    if (plan.folder == NULL) {
        plan.result.outcome = RETEST_ERROR;
        g_strlcpy(plan.result.message,
                  g_file_test(path, G_FILE_TEST_EXISTS)
                      ? error->message
                      : "this link leads nowhere, so plans may be missing; "
                        "restore its target, or delete the link",
                  sizeof(plan.result.message));
    } else if (subfolders_has(path, CAPSULE_FINDING)) {
        plan.finding = json_text_load_in(path, CAPSULE_FINDING)
                           ?: json_node_new(JSON_NODE_NULL);
        g_free(plan.folder->signature);
        plan.folder->signature = g_strdup(json_read_text(plan.finding, "kind"));
    } else if (is_unsteady(plan.folder)) {
        plan.unsteady = true;
        g_free(plan.folder->signature);
        plan.folder->signature =
            g_strdup("determinism: two runs of one seed differ");
    } else if (plan.folder->verdict != RUN_VIOLATED) {
        run_folder_free(plan.folder);
        return;
    }
    plan.path = g_strdup(path);
    g_array_append_val(plans, plan);
}

static bool
is_unsteady(const RunFolder *folder)
{
    g_autofree char *whole = g_canonicalize_filename(folder->path, NULL);

    return folder->unsteady || g_strcmp0(folder->check, "determinism") == 0 ||
           g_regex_match_simple(UNSTEADY_NAME, whole, G_REGEX_RAW, 0);
}

static void
clear_plan(void *data)
{
    RetestPlan *plan = data;

    g_free(plan->path);
    g_free(plan->program);
    g_free(plan->checkout);
    g_free(plan->settings);
    scenario_free(plan->today);
    g_free(plan->gone);
    g_free(plan->moved);
    g_free(plan->project);
    g_clear_pointer(&plan->finding, json_node_unref);
    g_strfreev(plan->sets);
    run_folder_free(plan->folder);
}

bool
retest_endangers(const GArray *plans, const char *out)
{
    g_autoptr(GArray) others = find_all((const char *const[]){out, NULL}, true);
    g_autofree char *whole = g_canonicalize_filename(out, NULL);
    g_autofree char *prefix = g_strconcat(whole, "/", NULL);

    for (unsigned i = 0; i < plans->len; i++) {
        g_autofree char *path = g_canonicalize_filename(
            g_array_index(plans, RetestPlan, i).path, NULL);

        if (g_str_has_prefix(path, prefix)) {
            return true;
        }
    }
    return others->len > 0;
}

/* Notes a program of @scenario that is a file or differs from that of @old: a
 * missing one, or else the first. Returns true if it differs. */
static bool
note_program(RetestPlan *plan, const Scenario *old, const Scenario *scenario)
{
    bool chosen = false;

    for (unsigned i = 0; i < scenario->group_count; i++) {
        const char *program = scenario->groups[i].program;
        bool is_file = strchr(program, '/') != NULL;
        bool differs = old == NULL || i >= old->group_count ||
                       strcmp(program, old->groups[i].program) != 0;

        if (plan->program == NULL
                ? differs || is_file
                : is_file && !g_file_test(program, G_FILE_TEST_EXISTS)) {
            g_free(plan->program);
            plan->program = g_strdup(program);
            chosen = differs;
        }
    }
    return chosen;
}

/* If the old run used the stored copy in another run folder, its scenario names
 * that copy. The path of the original file then replaces it. */
bool
retest_choose_code(RetestPlan *plan, const RetestOptions *options)
{
    g_autoptr(GStrvBuilder) sets = g_strv_builder_new();
    g_autoptr(GError) error = NULL;
    Scenario *old = load(plan, NULL), *scenario;
    bool chosen = false;

    for (StoredCodePart part = 0; old != NULL && part < STORED_CODE_PARTS;
         part++) {
        g_autofree char *file = stored_code_original(old, part);
        g_autofree char *set =
            file != NULL ? stored_code_set(old, part, file) : NULL;

        if (set != NULL) {
            g_strv_builder_add(sets, set);
        }
    }
    for (char **set = options->sets; set != NULL && *set != NULL; set++) {
        g_strv_builder_add(sets, *set);
    }
    if (plan->finding != NULL && retest_findings == NULL) {
        g_set_error(&error, RUN_ERROR, 0, SCENARIO_FOUND_TEST, plan->path);
    } else if (options->today != NULL) {
        retest_today_sets(sets, old ?: options->today, options->today, &error);
    } else if (old != NULL && old->containers && retest_projects != NULL) {
        retest_projects->checkout(plan, old, options->sets);
    }
    plan->sets = g_strv_builder_end(sets);
    scenario = error == NULL ? load(plan, &error) : NULL;
    if (scenario != NULL && scenario->expect.commands && plan->today == NULL) {
        retest_projects->files(plan, scenario);
        scenario_free(scenario);
        scenario = load(plan, &error);
    }
    if (scenario != NULL && options->today == NULL && plan->today == NULL) {
        retest_today_scripts(plan, scenario, &error);
    }
    if (scenario != NULL) {
        plan->commands = scenario->expect.commands;
        plan->guided = scenario->guided;
        chosen = note_program(plan, old, scenario);
        stored_code_pin(plan->today ?: scenario, plan->folder->isolation);
    }
    scenario_free(scenario);
    scenario_free(old);
    if (error != NULL) {
        g_strlcpy(plan->result.message, error->message,
                  sizeof(plan->result.message));
    } else if (plan->program != NULL && strchr(plan->program, '/') != NULL &&
               !g_file_test(plan->program, G_FILE_TEST_EXISTS)) {
        tell_missing(plan, chosen);
    } else {
        return true;
    }
    plan->result.outcome = RETEST_ERROR;
    plan->result.seed = plan->folder->seed;
    return false;
}

/* @chosen tells that the user has named the program of today. */
static void
tell_missing(RetestPlan *plan, bool chosen)
{
    g_snprintf(
        plan->result.message, sizeof(plan->result.message),
        "cannot load %s: no such file; build it first%s", plan->program,
        chosen ? "" : ", or name today's build with --set nodes.program=FILE");
    g_clear_pointer(&plan->program, g_free);
}

static Scenario *
load(const RetestPlan *plan, GError **error)
{
    return scenario_load(plan->folder->scenario_path,
                         (const char *const *)plan->sets,
                         plan->sets != NULL ? g_strv_length(plan->sets) : 0,
                         plan->folder->seed, error);
}
