/* SPDX-License-Identifier: Apache-2.0 */
/* `seedbed plot`: draws pictures of a run or of sweeps. */
#include <stdio.h>

#include "sim/cmd/command.h"
#include "sim/report/plot.h"
#include "sim/sweep/results.h"
#include "sim/sweep/sweep_plot.h"

static bool is_sweep(const char *path);
static bool plot_sweeps(const SweepPlotOptions *options, gboolean quiet,
                        GError **error);

int
cmd_plot(int argc, char **argv)
{
    SweepPlotOptions options = {0};
    gboolean quiet = FALSE;
    const GOptionEntry entries[] = {
        {"metric", 'm', 0, G_OPTION_ARG_STRING_ARRAY, &options.metrics,
         "of a sweep: the metric to draw, such as latency_p50_ns; may be "
         "repeated",
         "NAME"},
        {"out", 'o', 0, G_OPTION_ARG_FILENAME, &options.out,
         "of a sweep: the folder for the pictures (default: the sweep's)",
         "DIR"},
        {"quiet", 'q', 0, G_OPTION_ARG_NONE, &quiet, "print nothing but errors",
         NULL},
        {NULL, 0, 0, 0, NULL, NULL, NULL}};
    g_autoptr(GPtrArray) files = g_ptr_array_new_with_free_func(g_free);
    GError *error = NULL;
    char *operands[2];
    bool good;
    int status;

    if (!command_parse(&argc, &argv, "DIR [SWEEP2]",
                       "seedbed plot out/raft-partition/7\n"
                       "  seedbed plot before/ after/ --metric latency_p99_ns",
                       entries, NULL, 1, 2, operands, &status)) {
        return status;
    }
    if (is_sweep(operands[0]) || operands[1] != NULL) {
        options.folder = operands[0];
        options.other = operands[1];
        good = plot_sweeps(&options, quiet, &error);
    } else if (options.metrics != NULL || options.out != NULL) {
        command_complain(
            "plot", "--metric and --out: found %s, expected a sweep folder",
            operands[0]);
        return RUN_BAD_ARGUMENTS;
    } else {
        good = plot_run(operands[0], files, &error);
        for (unsigned i = 0; good && !quiet && i < files->len; i++) {
            g_autofree char *path =
                g_build_filename(operands[0], (char *)files->pdata[i], NULL);

            puts(path);
        }
    }
    if (!good) {
        status = g_error_matches(error, PLOT_ERROR, PLOT_ERROR_NO_RUN) ||
                         error->domain == RESULTS_ERROR_DOMAIN
                     ? RUN_BAD_ARGUMENTS
                     : RUN_INTERNAL;
        command_complain("plot", "%s", error->message);
        g_error_free(error);
        return status;
    }
    return 0;
}

static bool
is_sweep(const char *path)
{
    g_autofree char *results = g_build_filename(path, RESULTS_FILE, NULL);

    return g_file_test(results, G_FILE_TEST_EXISTS);
}

static bool
plot_sweeps(const SweepPlotOptions *options, gboolean quiet, GError **error)
{
    g_autoptr(GPtrArray) files = g_ptr_array_new_with_free_func(g_free);
    const char *folder = options->out != NULL ? options->out : options->folder;
    bool good = sweep_plot(options, files, error);

    for (unsigned i = 0; !quiet && i < files->len; i++) {
        g_autofree char *path =
            g_build_filename(folder, (char *)files->pdata[i], NULL);

        puts(path);
    }
    return good;
}
