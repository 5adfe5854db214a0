/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the conditions of a run from its folder. */
#include <inttypes.h>
#include <string.h>

#include "sim/run/conditions/conditions.h"
#include "sim/run/run_host_files.h"
#include "sim/util/build_id.h"
#include "sim/util/compare.h"

static void add_options(Conditions *conditions, const RunFolder *folder);
static void add_files(Conditions *conditions, const RunFolder *folder,
                      const char *inner);

Conditions *
conditions_of_run(const RunFolder *folder)
{
    Conditions *conditions = conditions_new();
    g_autoptr(GError) error = NULL;
    YamlTree *tree = yaml_tree_load(folder->scenario_path, &error);
    g_autofree char *plan = NULL;

    add_options(conditions, folder);
    if (tree != NULL) {
        conditions_add_scenario(conditions, tree);
        yaml_tree_free(tree);
    } else {
        conditions_add(conditions, CONDITION_GIVEN, "scenario", error->message);
    }
    conditions_add_hash(conditions, "nodes.program",
                        folder->hashes[STORED_CODE_PROGRAM]);
    conditions_add_hash(conditions, "nodes.companion",
                        folder->hashes[STORED_CODE_COMPANION]);
    add_files(conditions, folder, "");
    if (g_file_get_contents(folder->plan_path, &plan, NULL, NULL)) {
        conditions_add_plan(conditions, plan);
    }
    return conditions;
}

static void
add_options(Conditions *conditions, const RunFolder *folder)
{
    g_autofree char *seed = g_strdup_printf("%" PRIu64, folder->seed);
    g_autofree char *order = g_strdup_printf("%" PRIu64, folder->explore);
    g_autofree char *workers = g_strdup_printf("%u", folder->workers);
    g_autofree char *bugs = g_strjoinv(" ", folder->bugs);
    const char *const options[][2] = {
        {CONDITIONS_BUILD, folder->build},
        {CONDITIONS_COMMIT, folder->commit},
        {"seed", seed},
        {"--bug", bugs},
        {"--explore-order", order},
        {"--isolation",
         folder->isolation == ENGINE_PROCESS ? "process" : "inline"},
        {"--workers", workers},
        {"keep_going", folder->keep_going ? "yes" : "no"},
        {"scenario.yaml was edited after the run",
         folder->scenario_edited ? "yes" : "no"},
        {"plan.yaml was edited after the run",
         folder->plan_edited ? "yes" : "no"}};

    for (unsigned i = 0; i < G_N_ELEMENTS(options); i++) {
        conditions_add(conditions, CONDITION_GIVEN, options[i][0],
                       options[i][1]);
    }
}

/* Adds the copies of the user's files in the subfolder @inner, also the
 * programs of further groups of nodes. The copy of a client's input is left
 * out, because the scenario has its hash in its name. */
static void
add_files(Conditions *conditions, const RunFolder *folder, const char *inner)
{
    g_autofree char *place = g_build_filename(folder->path, inner, NULL);
    g_autoptr(GDir) entries = g_dir_open(place, 0, NULL);
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    const char *entry;

    while (entries != NULL && (entry = g_dir_read_name(entries)) != NULL) {
        if (inner[0] != '\0' ? strcmp(entry, "__pycache__") != 0
                             : stored_code_is_part(entry) ||
                                   strcmp(entry, HOST_FILES_FOLDER) == 0 ||
                                   g_str_has_suffix(entry, ".dist")) {
            g_ptr_array_add(names, g_build_filename(inner, entry, NULL));
        }
    }
    g_ptr_array_sort(names, compare_texts);
    for (unsigned i = 0; i < names->len; i++) {
        const char *name = names->pdata[i];
        g_autofree char *path = g_build_filename(folder->path, name, NULL);

        if (g_file_test(path, G_FILE_TEST_IS_REGULAR)) {
            uint64_t hash = build_id_file(path);

            if (hash != folder->hashes[STORED_CODE_PROGRAM] &&
                hash != folder->hashes[STORED_CODE_COMPANION]) {
                conditions_add_hash(conditions, name, hash);
            }
        } else if (!g_file_test(path, G_FILE_TEST_IS_SYMLINK)) {
            add_files(conditions, folder, name);
        }
    }
}
