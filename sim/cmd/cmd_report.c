/* SPDX-License-Identifier: Apache-2.0 */
/* `seedbed report`: writes an HTML page about a run, a sweep or a test. */
#include <stdio.h>

#include "sim/cmd/command.h"
#include "sim/cmd/sweep_output.h"
#include "sim/report/report.h"
#include "sim/run/run_folder.h"
#include "sim/scenario/scenario_source.h"
#include "sim/sweep/database/results.h"
#include "sim/sweep/merge/merge_part.h"
#include "sim/sweep/report/sweep_report.h"
#include "sim/util/shell_word.h"

#define VERB "report"

static int report_sweep(const char *folder, char **metrics, const char *page);
static int report_run(const char *path);
static GPtrArray *warnings_about(const RunFolder *folder);

int
cmd_report(int argc, char **argv)
{
    gboolean quiet = FALSE;
    g_auto(GStrv) metrics = NULL;
    g_autofree char *out = NULL, *database = NULL, *page = NULL;
    const GOptionEntry entries[] = {
        {"metric", 'm', 0, G_OPTION_ARG_STRING_ARRAY, &metrics,
         "of a sweep: a metric to show instead of the usual ones, as for "
         "`seedbed plot`; may be repeated",
         "NAME"},
        {"out", 'o', 0, G_OPTION_ARG_FILENAME, &out,
         "of a sweep: the page (default DIR/" REPORT_FILE ")", "FILE"},
        COMMAND_QUIET(&quiet),
        {NULL, 0, 0, 0, NULL, NULL, NULL}};
    char *operands[1];
    int status;

    if (!command_parse(
            &argc, &argv, "DIR",
            "seedbed report out/compose/test\n"
            "  seedbed report out/raft-chaos/sweep --out review.html",
            entries, NULL, 1, 1, operands, &status)) {
        return status;
    }
    database = g_build_filename(operands[0], RESULTS_FILE, NULL);
    page = out != NULL ? g_strdup(out)
                       : g_build_filename(operands[0], REPORT_FILE, NULL);
    if (g_file_test(database, G_FILE_TEST_EXISTS)) {
        status = output_file_check(&(OutputGuard){.verb = VERB}, "--out", page)
                     ? report_sweep(operands[0], metrics, page)
                     : RUN_BAD_ARGUMENTS;
    } else if (metrics != NULL || out != NULL) {
        command_complain(VERB,
                         "%s: found no " RESULTS_FILE
                         " in %s, expected a sweep folder",
                         metrics != NULL ? "--metric" : "--out", operands[0]);
        status = RUN_BAD_ARGUMENTS;
    } else {
        status = report_run(operands[0]);
    }
    if (status == 0 && !quiet) {
        puts(page);
    }
    return status;
}

static int
report_sweep(const char *folder, char **metrics, const char *page)
{
    g_autoptr(GError) error = NULL;
    MergePart *part = merge_part_new(folder, false, NULL);
    bool is_test = part != NULL && part->is_test;

    merge_part_free(part);
    if (!is_test) {
        (void)sweep_report_write(folder, metrics, page, &error);
    } else if (metrics != NULL) {
        command_complain(VERB, "--metric: found a test in %s, expected a sweep",
                         folder);
        return RUN_BAD_ARGUMENTS;
    } else if (sweep_output_test == NULL) {
        g_set_error(&error, RUN_ERROR, 0, SCENARIO_FOUND_TEST, folder);
    } else {
        (void)sweep_output_test->write_page(folder, page, &error);
    }
    if (error == NULL) {
        return 0;
    }
    command_complain(VERB, "%s", error->message);
    return error->domain == G_FILE_ERROR ||
                   g_error_matches(error, RESULTS_ERROR_DOMAIN,
                                   RESULTS_ERROR_DISK)
               ? RUN_INTERNAL
               : RUN_BAD_ARGUMENTS;
}

static int
report_run(const char *path)
{
    /* Loads the companion, which has names for the page. */
    g_autoptr(RunFolder) folder = run_folder_load(path, NULL, NULL);
    g_autoptr(GPtrArray) warnings = warnings_about(folder);
    g_autofree char *replay = shell_word_replay_anywhere(path);
    g_autofree char *finding =
        sweep_output_test ? sweep_output_test->describe_run(path) : NULL;
    g_autoptr(GError) error = NULL;

    if (report_write_warned(path, replay, (const char *const *)warnings->pdata,
                            finding, &error)) {
        return 0;
    }
    command_complain(VERB, "%s", error->message);
    return g_error_matches(error, REPORT_ERROR, REPORT_ERROR_NO_RUN)
               ? RUN_BAD_ARGUMENTS
               : RUN_INTERNAL;
}

static void G_GNUC_PRINTF(2, 3)
    warn(GPtrArray *warnings, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    g_ptr_array_add(warnings, g_strdup_vprintf(format, arguments));
    va_end(arguments);
}

static void
warn_about_code(GPtrArray *warnings, const RunFolder *folder)
{
    for (StoredCodePart part = 0; part < STORED_CODE_PARTS; part++) {
        if (folder->code.copies[part] != NULL) {
            warn(warnings,
                 "A replay runs the stored copy %s, not the original.",
                 folder->code.copies[part]);
        }
    }
    if (folder->program != NULL) {
        warn(warnings,
             "%s, the program of the nodes, has changed since the run. A "
             "replay may differ from this page.",
             folder->program);
    }
    for (char **at = folder->host_changes; at != NULL && *at != NULL; at++) {
        warn(warnings, "%s.", *at);
    }
    if (folder->code.unused != NULL) {
        g_autofree char *copy =
            g_canonicalize_filename(folder->code.unused, NULL);
        g_autoptr(GString) option = g_string_new("--program");

        shell_word(option, copy);
        warn(warnings, "To run the stored copy instead, add %s", option->str);
    }
    if (folder->code.problem != NULL) {
        warn(warnings, "A replay is not possible: %s", folder->code.problem);
    }
}

/* Returns what a replay would warn about now, ended by NULL. @folder may be
 * NULL. */
static GPtrArray *
warnings_about(const RunFolder *folder)
{
    GPtrArray *warnings = g_ptr_array_new_with_free_func(g_free);

    if (folder != NULL) {
        warn_about_code(warnings, folder);
        if (folder->scenario_edited) {
            warn(warnings, "scenario.yaml was edited after the run.");
        }
        if (folder->plan_edited) {
            warn(warnings, "plan.yaml was edited after the run.");
        }
    }
    g_ptr_array_add(warnings, NULL);
    return warnings;
}
