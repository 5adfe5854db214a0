/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the programs of upgrades, and finds the files of programs. */
#include "sim/scenario/scenario_programs.h"

#include <string.h>

#include "sim/util/pinned_file.h"

static char *add_fault(Scenario *scenario, FaultKind kind, char **program);
static char *add(Scenario *scenario, const char *program);
static const char *listed(const Scenario *scenario, const char *program);
static const char *name_of(const char *program);

bool
scenario_programs_read(ScenarioReader *reader, const YamlNode *root,
                       Scenario *scenario)
{
    const YamlNode *list = scenario_read_find(root, "faults.programs");
    g_autofree char *wrong = NULL;

    if (list != NULL && !yaml_tree_is_null(list) &&
        list->kind != YAML_KIND_LIST) {
        return scenario_read_fail(reader, list, "faults.programs",
                                  "a list such as [./new.so]");
    }
    for (unsigned i = 0; wrong == NULL && list != NULL && i < list->count;
         i++) {
        if (list->items[i]->kind != YAML_KIND_SCALAR) {
            return scenario_read_fail(reader, list->items[i], "faults.programs",
                                      "a program such as ./new.so");
        }
        wrong = add(scenario, list->items[i]->text);
    }
    for (unsigned i = 0; wrong == NULL && i < scenario->timed->count; i++) {
        Fault *fault = &scenario->timed->faults[i];

        wrong = add_fault(scenario, fault->kind, &fault->program);
    }
    for (unsigned i = 0; wrong == NULL && i < scenario->rate_count; i++) {
        FaultRate *rate = &scenario->rates[i];

        wrong = add_fault(scenario, rate->kind, &rate->program);
    }
    return wrong == NULL ||
           scenario_read_refuse(reader, scenario_read_find(root, "faults"),
                                true, "faults", wrong);
}

/* Like add(). Leaves only the file name in *@program. */
static char *
add_fault(Scenario *scenario, FaultKind kind, char **program)
{
    char *wrong = NULL, *name;

    if (kind != FAULT_UPGRADE) {
        return NULL;
    }
    if (*program == NULL && scenario->programs == NULL) {
        return g_strdup("found an upgrade without a program, expected its key "
                        "program, or faults.programs");
    }
    if (*program != NULL &&
        (strchr(*program, '/') != NULL || listed(scenario, *program) == NULL)) {
        wrong = add(scenario, *program);
    }
    name = g_strdup(name_of(*program ?: scenario->programs[0]));
    g_free(*program);
    *program = name;
    return wrong;
}

/* Returns NULL, or else what is wrong, which the caller owns. */
static char *
add(Scenario *scenario, const char *program)
{
    g_autofree char *directory = g_path_get_dirname(scenario->path);
    g_autofree char *path = g_strdup(program);
    const char *twin = listed(scenario, program);
    unsigned count =
        scenario->programs != NULL ? g_strv_length(scenario->programs) : 0;

    if (strchr(path, '/') != NULL) {
        scenario_programs_place(&path, directory);
    }
    if (twin != NULL) {
        return strcmp(twin, path) == 0
                   ? NULL
                   : g_strdup("found two programs of upgrades with one file "
                              "name, expected different names");
    }
    if (count == SCENARIO_PROGRAMS_MAX) {
        return g_strdup(
            "found more than 8 programs of upgrades, expected fewer");
    }
    scenario->programs = g_renew(char *, scenario->programs, count + 2);
    scenario->programs[count] = g_steal_pointer(&path);
    scenario->programs[count + 1] = NULL;
    return NULL;
}

const char *
scenario_programs_at(const Scenario *scenario, unsigned index)
{
    return scenario->programs != NULL &&
                   index < g_strv_length(scenario->programs)
               ? scenario->programs[index]
               : NULL;
}

const char *
scenario_programs_find(const Scenario *scenario, const char *name)
{
    if (name == NULL) {
        return scenario_programs_at(scenario, 0);
    }
    return listed(scenario, name) ?: strpbrk(name, "/.") == NULL ? name : NULL;
}

/* Returns the program with the file name of @program, or NULL. */
static const char *
listed(const Scenario *scenario, const char *program)
{
    for (char **at = scenario->programs; at != NULL && *at != NULL; at++) {
        if (strcmp(name_of(*at), name_of(program)) == 0) {
            return *at;
        }
    }
    return NULL;
}

static const char *
name_of(const char *program)
{
    const char *slash = strrchr(program, '/');

    return slash != NULL ? slash + 1 : program;
}

void
scenario_programs_place(char **path, const char *directory)
{
    g_autofree char *name = g_path_is_absolute(*path)
                                ? g_path_get_basename(*path)
                                : g_strdup(*path);
    g_autofree char *beside = g_build_filename(directory, name, NULL);
    const char *const places[] = {*path, beside};

    for (unsigned i = 0; i < G_N_ELEMENTS(places); i++) {
        g_autofree char *whole = g_canonicalize_filename(places[i], NULL);

        /* A pinned file may be missing while it is rebuilt. */
        if (pinned_file_has(whole) ||
            g_file_test(places[i], G_FILE_TEST_IS_REGULAR)) {
            g_free(*path);
            *path = g_steal_pointer(&whole);
            return;
        }
    }
}
