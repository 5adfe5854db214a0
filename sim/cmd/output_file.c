/* SPDX-License-Identifier: Apache-2.0 */
/* Knows results by their names, and programs and databases by their content. */
#include "sim/cmd/output_file.h"

#include <elf.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/cmd/command.h"
#include "sim/cmd/sweep_output.h"
#include "sim/nights/retest.h"
#include "sim/scenario/scenario_source.h"
#include "sim/sweep/database/results_owner.h"
#include "sim/scenario/scenario_script.h"
#include "sim/util/git_ignore.h"

static bool has_folder(const char *path);
static const char *describe_loss(const OutputGuard *guard, const char *path);
static bool is_input(const OutputGuard *guard, const char *path);
static bool is_entry(const OutputGuard *guard, const char *path,
                     const char *own);
static bool has(const char *folder, const char *name);
static bool is_special(const char *path);
static bool begins_like(const char *path, const char *pattern);
static char *real_name(const char *path);

bool
output_file_check(const OutputGuard *guard, const char *option,
                  const char *path)
{
    const char *loss;

    if (path == NULL) {
        return true;
    }
    if (path[0] == '\0' || g_str_has_suffix(path, "/") || !has_folder(path) ||
        g_file_test(path, G_FILE_TEST_IS_DIR)) {
        command_complain(guard->verb,
                         "%s: found '%s', expected a file in a writable folder",
                         option, path);
        return false;
    }
    loss = describe_loss(guard, path);
    if (loss != NULL) {
        command_complain(guard->verb,
                         "%s: found '%s', which is %s; expected another name",
                         option, path, loss);
    } else if (guard->folder == NULL) {
        output_file_make_folder(path);
    }
    return loss == NULL;
}

void
output_file_make_folder(const char *path)
{
    g_autofree char *folder = g_path_get_dirname(path ?: "");

    (void)git_ignore_mkdir(folder);
}

void
output_file_warn_build(const char *verb, const char *folder, bool chosen)
{
    g_autofree char *above = g_path_get_dirname(folder);
    const ScenarioTranslator *source = scenario_source_translator;
    g_autofree char *own = source ? source->build_warning(folder) : NULL;
    /* One line then covers all results of the scenario. */
    g_autofree char *all =
        chosen || own == NULL ? NULL : source->build_warning(above);

    if (own != NULL) {
        command_complain(verb, "%s", all ?: own);
    }
}

/* Returns true if the folder of @path is writable, or can be made. */
static bool
has_folder(const char *path)
{
    g_autofree char *folder = g_path_get_dirname(path);

    if (g_file_test(folder, G_FILE_TEST_EXISTS | G_FILE_TEST_IS_SYMLINK)) {
        return g_file_test(folder, G_FILE_TEST_IS_DIR) &&
               access(folder, W_OK | X_OK) == 0;
    }
    return strcmp(folder, path) != 0 && has_folder(folder);
}

/* Returns what writing @path would destroy, or NULL. */
static const char *
describe_loss(const OutputGuard *guard, const char *path)
{
    g_autofree char *real = real_name(path);
    g_autofree char *name = g_path_get_basename(real);
    g_autofree char *folder = g_path_get_dirname(real);

    if (is_input(guard, path)) {
        return "an input";
    }
    if (output_file_is_of_sweep(guard, path)) {
        return "a file of a sweep";
    }
    if (strcmp(name, RETEST_FILE) == 0) {
        return "a file of a retest";
    }
    if (!g_file_test(real, G_FILE_TEST_IS_REGULAR)) {
        return NULL;
    }
    if (g_regex_match_simple("\\.ya?ml$", name, 0, 0)) {
        return "a scenario or a plan";
    }
    if (has(folder, "run.json") &&
        !g_regex_match_simple("\\.(svg|xml)$", name, 0, 0)) {
        return "a file of a run";
    }
    return begins_like(real, "^" ELFMAG)         ? "a program"
           : begins_like(real, "^SQLite format") ? "a database"
                                                 : NULL;
}

static bool
is_input(const OutputGuard *guard, const char *path)
{
    g_autofree char *real = real_name(path);
    const ScenarioScript *script;
    bool found = false;

    for (unsigned i = 0; i < G_N_ELEMENTS(guard->inputs); i++) {
        g_autofree char *input =
            guard->inputs[i] != NULL ? real_name(guard->inputs[i]) : NULL;

        found = found || g_strcmp0(real, input) == 0;
    }
    for (unsigned i = 0;
         guard->scenario != NULL && i < guard->scenario->client_group_count;
         i++) {
        const char *source = guard->scenario->clients[i].input.source;
        g_autofree char *input = source != NULL ? real_name(source) : NULL;

        found = found || g_strcmp0(real, input) == 0;
    }
    for (unsigned i = 0;
         guard->scenario != NULL &&
         (script = scenario_script_at(guard->scenario, i)) != NULL;
         i++) {
        for (char **source = script->sources; *source != NULL; source++) {
            g_autofree char *input = real_name(*source);

            found = found || g_strcmp0(real, input) == 0;
        }
    }
    return found;
}

/* SQLite has further files whose names begin with that of the database. */
bool
output_file_is_of_sweep(const OutputGuard *guard, const char *path)
{
    g_autofree char *own =
        guard->folder != NULL ? real_name(guard->folder) : g_strdup("");
    g_autofree char *real = real_name(path);
    g_autofree char *name = g_path_get_basename(real);
    bool taken = strcmp(real, own) == 0 || strcmp(name, RESULTS_FILE) == 0 ||
                 g_str_has_prefix(name, RESULTS_FILE "-") ||
                 strcmp(name, RESULTS_OWNER_FILE) == 0;

    for (char *end = real + strlen(real); !taken && end != NULL && end > real;
         end = strrchr(real, '/')) {
        *end = '\0';
        taken = is_entry(guard, real, own);
    }
    return taken;
}

/* Returns true if @path is a file or a folder that a sweep writes into its own
 * folder. The folder @own need not have a sweep yet. */
static bool
is_entry(const OutputGuard *guard, const char *path, const char *own)
{
    static const char *const of_sweep[] = {SWEEP_SUMMARY_FILE, "failures",
                                           SWEEP_STORM_FOLDER,
                                           SWEEP_FINDINGS_FOLDER, NULL};
    static const char *const of_batch[] = {
        SWEEP_OUTPUT_REPORT, SWEEP_OUTPUT_REPORT "~", SWEEP_SUMMARY_FILE "~",
        SWEEP_OUTPUT_PARTS,  SWEEP_OUTPUT_SCRIPTS,    NULL};
    g_autofree char *name = g_path_get_basename(path);
    g_autofree char *folder = g_path_get_dirname(path);
    bool is_own = strcmp(folder, own) == 0;

    if (g_strv_contains(of_batch, name)) {
        return (is_own && guard->on_slurm) ||
               has(folder, SWEEP_OUTPUT_SCRIPTS "/merge.sbatch");
    }
    return g_strv_contains(of_sweep, name) &&
           (is_own || has(folder, RESULTS_FILE));
}

static bool
has(const char *folder, const char *name)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);

    return g_file_test(path, G_FILE_TEST_EXISTS);
}

bool
output_file_clashes(const char *one, const char *other)
{
    g_autofree char *first = real_name(one), *second = real_name(other);

    return strcmp(first, second) == 0 && !is_special(one);
}

/* /dev/stdout may lead to a log. */
bool
output_file_is_stream(const char *path)
{
    return is_special(path) ||
           g_regex_match_simple("^/(dev/(std|fd/)|proc/)", path, 0, 0);
}

bool
output_file_is_junit(const char *path)
{
    return !output_file_is_stream(path) &&
           begins_like(path, "^<\\?xml[^>]*>\\s*<testsuite");
}

/* Returns true for a device or a pipe. */
static bool
is_special(const char *path)
{
    return g_file_test(path, G_FILE_TEST_EXISTS) &&
           !g_file_test(path, G_FILE_TEST_IS_REGULAR);
}

static bool
begins_like(const char *path, const char *pattern)
{
    FILE *file = fopen(path, "rbe");
    char head[128] = "";
    bool found = file != NULL && fread(head, 1, sizeof head - 1, file) > 0 &&
                 g_regex_match_simple(pattern, head, G_REGEX_RAW, 0);

    if (file != NULL) {
        fclose(file);
    }
    return found;
}

/* Resolves the links in @path. Its last parts need not exist. */
static char *
real_name(const char *path)
{
    g_autofree char *whole = NULL, *folder = NULL, *name = NULL, *above = NULL;
    char real[PATH_MAX];

    if (realpath(path, real) != NULL) {
        return g_strdup(real);
    }
    folder = g_path_get_dirname(path);
    name = g_path_get_basename(path);
    if (strcmp(folder, path) == 0) {
        return g_strdup(path);
    }
    above = real_name(folder);
    whole = g_build_filename(above, name, NULL);
    return g_canonicalize_filename(whole, NULL);
}
