/* SPDX-License-Identifier: Apache-2.0 */
/* The files are checked first, so that a wrong path does not cost a night. */
#include "sim/cmd/sweep_output.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/cmd/command.h"
#include "sim/sweep/results_owner.h"
#include "sim/sweep/sweep_export.h"
#include "sim/util/whole_file.h"

static bool is_writable(const char *verb, const char *option, const char *path,
                        const char *out);
static bool is_of_sweep(const char *path, const char *out);
static bool are_distinct(const SweepOutput *output);
static char *real_name(const char *path);
static bool write_files(const SweepOutput *output, const SweepSummary *summary,
                        const char *json, GError **error);

GOptionEntry *
sweep_output_entries(SweepOutput *output, const GOptionEntry *own)
{
    const GOptionEntry entries[] = {
        {"junit", 0, 0, G_OPTION_ARG_FILENAME, &output->junit,
         "also write the results as JUnit's XML", "FILE"},
        {"csv", 0, 0, G_OPTION_ARG_FILENAME, &output->csv,
         "also write the table of runs", "FILE"},
        {"since", 0, 0, G_OPTION_ARG_FILENAME, &output->since,
         "compare with an older sweep: mark failures as new, ongoing or "
         "resolved",
         "SWEEP"}};
    GArray *all = g_array_new(TRUE, FALSE, sizeof(GOptionEntry));

    for (; own->long_name != NULL; own++) {
        g_array_append_vals(all, own, 1);
    }
    g_array_append_vals(all, entries, G_N_ELEMENTS(entries));
    return (GOptionEntry *)(void *)g_array_free(all, FALSE);
}

bool
sweep_output_prepare(SweepOutput *output, const char *out, const char *scenario)
{
    g_autoptr(GError) error = NULL;

    if (!is_writable(output->verb, "--junit", output->junit, out) ||
        !is_writable(output->verb, "--csv", output->csv, out) ||
        !are_distinct(output)) {
        return false;
    }
    if (output->since == NULL) {
        return true;
    }
    output->older = sweep_summary_since(output->since, scenario, &error);
    if (output->older == NULL) {
        command_complain(output->verb, "--since: %s", error->message);
    }
    return output->older != NULL;
}

static bool
is_writable(const char *verb, const char *option, const char *path,
            const char *out)
{
    g_autofree char *folder = NULL;

    if (path == NULL) {
        return true;
    }
    folder = g_path_get_dirname(path);
    if (path[0] == '\0' || access(folder, W_OK | X_OK) != 0 ||
        g_file_test(path, G_FILE_TEST_IS_DIR)) {
        command_complain(verb,
                         "%s: found '%s', expected a file in a writable folder",
                         option, path);
        return false;
    }
    if (is_of_sweep(path, out)) {
        command_complain(verb,
                         "%s: found '%s', which is a file of a sweep; expected "
                         "another name",
                         option, path);
        return false;
    }
    return true;
}

/* SQLite has further files whose names begin with that of the database. */
static bool
is_of_sweep(const char *path, const char *out)
{
    g_autofree char *whole_out = g_canonicalize_filename(out, NULL);
    g_autofree char *own = real_name(whole_out);
    g_autofree char *real = real_name(path);
    g_autofree char *name = g_path_get_basename(real);
    g_autofree char *folder = g_path_get_dirname(real);
    g_autofree char *results = g_build_filename(folder, RESULTS_FILE, NULL);

    return strcmp(real, own) == 0 || strcmp(name, RESULTS_FILE) == 0 ||
           g_str_has_prefix(name, RESULTS_FILE "-") ||
           strcmp(name, RESULTS_OWNER_FILE) == 0 ||
           (strcmp(name, "summary.json") == 0 &&
            (strcmp(folder, own) == 0 ||
             g_file_test(results, G_FILE_TEST_EXISTS)));
}

/* Both may go to the same device or pipe. */
static bool
are_distinct(const SweepOutput *output)
{
    g_autofree char *junit = NULL, *csv = NULL;

    if (output->junit == NULL || output->csv == NULL ||
        (g_file_test(output->csv, G_FILE_TEST_EXISTS) &&
         !g_file_test(output->csv, G_FILE_TEST_IS_REGULAR))) {
        return true;
    }
    junit = real_name(output->junit);
    csv = real_name(output->csv);
    if (strcmp(junit, csv) == 0) {
        command_complain(output->verb,
                         "--junit and --csv: found '%s' twice, expected two "
                         "files",
                         output->csv);
        return false;
    }
    return true;
}

/* Resolves the links in @path. Its file need not exist. */
static char *
real_name(const char *path)
{
    g_autofree char *folder = g_path_get_dirname(path);
    g_autofree char *name = g_path_get_basename(path);
    char real[PATH_MAX];

    if (realpath(path, real) != NULL) {
        return g_strdup(real);
    }
    return g_build_filename(realpath(folder, real) != NULL ? real : folder,
                            name, NULL);
}

int
sweep_output_write(const SweepOutput *output, const SweepOptions *options,
                   const SweepOutcome *outcome)
{
    g_autoptr(GError) error = NULL;
    SweepSummary *summary =
        sweep_summary_new(options, outcome, output->older, &error);
    int status = RUN_INTERNAL;

    if (summary != NULL) {
        g_autofree char *json = sweep_summary_json(summary);

        if (write_files(output, summary, json, &error)) {
            status = sweep_summary_status(summary);
        }
        if (output->json) {
            puts(json);
        } else if (!output->quiet) {
            sweep_summary_print(stdout, summary);
        }
    }
    sweep_summary_free(summary);
    if (error != NULL) {
        command_complain(output->verb, "%s", error->message);
    }
    return status;
}

static bool
write_files(const SweepOutput *output, const SweepSummary *summary,
            const char *json, GError **error)
{
    g_autofree char *path =
        g_build_filename(summary->options->out, "summary.json", NULL);
    g_autofree char *text = g_strconcat(json, "\n", NULL);

    return (summary->options->no_capsules ||
            whole_file_write(path, text, strlen(text), error)) &&
           (output->junit == NULL ||
            sweep_export_junit(summary, output->junit, error)) &&
           (output->csv == NULL ||
            sweep_export_csv(summary, output->csv, error));
}

void
sweep_output_clear(SweepOutput *output)
{
    g_free(output->junit);
    g_free(output->csv);
    g_free(output->since);
    sweep_summary_since_free(output->older);
}
