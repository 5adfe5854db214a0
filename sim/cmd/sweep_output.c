/* SPDX-License-Identifier: Apache-2.0 */
/* The files are checked first, so that a wrong path does not cost a night. */
#include "sim/cmd/sweep_output.h"

#include <string.h>
#include <unistd.h>

#include "sim/cmd/command.h"
#include "sim/sweep/sweep_export.h"
#include "sim/util/whole_file.h"

static bool is_writable(const char *verb, const char *option, const char *path);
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
sweep_output_prepare(SweepOutput *output, const char *scenario)
{
    g_autoptr(GError) error = NULL;

    if (!is_writable(output->verb, "--junit", output->junit) ||
        !is_writable(output->verb, "--csv", output->csv)) {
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
is_writable(const char *verb, const char *option, const char *path)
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
    return true;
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
