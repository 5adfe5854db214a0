/* SPDX-License-Identifier: Apache-2.0 */
/* `seedbed plot`: draws pictures of a run or of sweeps. */
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/cmd/command.h"
#include "sim/report/plot.h"
#include "sim/sweep/database/results.h"
#include "sim/sweep/pictures/sweep_plot.h"

static bool is_sweep(const char *path);
static const char *sweep_option(const SweepPlotOptions *options);
static bool read_quantile(const char *text, SweepPlotOptions *options);
static bool read_scale(const char *text, SweepPlotOptions *options);
static bool check_texts(const SweepPlotOptions *options);
static bool plot(const SweepPlotOptions *options, bool sweep, gboolean quiet,
                 GError **error);

int
cmd_plot(int argc, char **argv)
{
    SweepPlotOptions options;
    g_autofree char *quantile = NULL, *scale = NULL, *out = NULL;
    g_autofree char *title = NULL, *x_label = NULL, *y_label = NULL;
    g_auto(GStrv) metrics = NULL, by = NULL, pictures = NULL;
    gboolean quiet = FALSE, logarithmic = FALSE, no_caption = FALSE;
    const GOptionEntry entries[] = {
        {"metric", 'm', 0, G_OPTION_ARG_STRING_ARRAY, &metrics,
         "of a sweep: the metric to draw, such as latency_p50_ns; may be "
         "repeated. One of `seedbed list metrics`, or also availability, "
         "failed, messages_sent, messages_delivered, messages_dropped, "
         "throughput, with_outage, virtual_ns, wall_ns, cpu_ns",
         "NAME"},
        {"picture", 0, 0, G_OPTION_ARG_STRING_ARRAY, &pictures,
         "of a sweep: percentiles, throughput or timeline; may be repeated",
         "NAME"},
        {"by", 0, 0, G_OPTION_ARG_STRING_ARRAY, &by,
         "of a sweep: the varied key on the x axis; repeated, the key of the "
         "lines",
         "KEY"},
        {"quantile", 0, 0, G_OPTION_ARG_STRING, &quantile,
         "of a sweep: the quantile of the seeds to draw, such as 95, or mean "
         "or max (default: 50)",
         "PERCENT"},
        {"scale", 0, 0, G_OPTION_ARG_STRING, &scale,
         "of a sweep: the ends of the scale for --metric, such as 0..2000",
         "LOW..HIGH"},
        {"log", 0, 0, G_OPTION_ARG_NONE, &logarithmic,
         "of a sweep: make the scale logarithmic", NULL},
        {"title", 0, 0, G_OPTION_ARG_FILENAME, &title,
         "of a sweep: the title of the pictures", "TEXT"},
        {"x-label", 0, 0, G_OPTION_ARG_FILENAME, &x_label,
         "of a sweep: the label of the x axis", "TEXT"},
        {"y-label", 0, 0, G_OPTION_ARG_FILENAME, &y_label,
         "of a sweep: the label of the y axis", "TEXT"},
        {"no-caption", 0, 0, G_OPTION_ARG_NONE, &no_caption,
         "of a sweep: leave out the small text below the pictures", NULL},
        {"out", 'o', 0, G_OPTION_ARG_FILENAME, &out,
         "of a sweep: the folder for the pictures (default: the sweep's)",
         "DIR"},
        COMMAND_QUIET(&quiet),
        {NULL, 0, 0, 0, NULL, NULL, NULL}};
    g_autoptr(GError) error = NULL;
    char *operands[2];
    bool good;
    int status;

    if (!command_parse(&argc, &argv, "DIR [SWEEP2]",
                       "seedbed plot out/raft-partition/7\n"
                       "  seedbed plot before/ after/ --metric latency_p99_ns",
                       entries, NULL, 1, 2, operands, &status)) {
        return status;
    }
    options = (SweepPlotOptions){.out = out,
                                 .metrics = metrics,
                                 .by = by,
                                 .no_caption = no_caption,
                                 .logarithmic = logarithmic,
                                 .title = title,
                                 .x_label = x_label,
                                 .y_label = y_label,
                                 .pictures = (const char *const *)pictures};
    if (!read_quantile(quantile, &options) || !read_scale(scale, &options) ||
        !check_texts(&options)) {
        return RUN_BAD_ARGUMENTS;
    }
    options.folder = operands[0];
    options.other = operands[1];
    if (is_sweep(operands[0]) || operands[1] != NULL) {
        good = plot(&options, true, quiet, &error);
    } else if (!g_file_test(operands[0], G_FILE_TEST_EXISTS) &&
               sweep_option(&options) != NULL) {
        command_complain("plot",
                         "%s: found no such folder, expected a sweep folder",
                         operands[0]);
        return RUN_BAD_ARGUMENTS;
    } else if (sweep_option(&options) != NULL) {
        command_complain("plot",
                         "%s: found no " RESULTS_FILE
                         " in %s, expected a sweep folder",
                         sweep_option(&options), operands[0]);
        return RUN_BAD_ARGUMENTS;
    } else {
        good = plot(&options, false, quiet, &error);
    }
    if (!good) {
        status = g_error_matches(error, PLOT_ERROR, PLOT_ERROR_NO_RUN) ||
                         error->domain == RESULTS_ERROR_DOMAIN
                     ? RUN_BAD_ARGUMENTS
                     : RUN_INTERNAL;
        command_complain("plot", "%s", error->message);
        return status;
    }
    return 0;
}

/* Returns NAN unless all of @text is a finite number. */
static double
number_of(const char *text)
{
    char *end;
    double number = g_ascii_strtod(text, &end);

    return end > text && *end == '\0' && isfinite(number) ? number
                                                          : (double)NAN;
}

static bool
read_quantile(const char *text, SweepPlotOptions *options)
{
    if (text == NULL) {
        return true;
    }
    if (strcmp(text, "mean") == 0) {
        options->mean = true;
        return true;
    }
    options->quantile = strcmp(text, "max") == 0 ? 100 : number_of(text);
    if (options->quantile >= 1 && options->quantile <= 100) {
        return true;
    }
    command_complain("plot",
                     "--quantile: found '%s', expected a percentage from 1 to "
                     "100, mean or max",
                     text);
    return false;
}

static bool
read_scale(const char *text, SweepPlotOptions *options)
{
    g_auto(GStrv) ends = NULL;

    if (text == NULL) {
        return true;
    }
    if (options->metrics == NULL) {
        command_complain(
            "plot",
            "--scale: found no --metric, expected the metric that it is for");
        return false;
    }
    ends = g_strsplit(text, "..", 2);
    if (g_strv_length(ends) == 2) {
        options->low = number_of(ends[0]);
        options->high = number_of(ends[1]);
    }
    if (options->logarithmic && options->low <= 0) {
        command_complain(
            "plot", "--scale: found '%s', expected numbers above 0 for --log",
            text);
        return false;
    }
    if (options->low < options->high) {
        return true;
    }
    command_complain("plot",
                     "--scale: found '%s', expected two rising numbers in the "
                     "unit of the CSV file, such as 0..2000",
                     text);
    return false;
}

/* The user's texts are taken as bytes, because the locale may be C. */
static bool
check_texts(const SweepPlotOptions *options)
{
    if (!g_utf8_validate(options->title ?: "", -1, NULL) ||
        !g_utf8_validate(options->x_label ?: "", -1, NULL) ||
        !g_utf8_validate(options->y_label ?: "", -1, NULL)) {
        command_complain("plot", "found a title or label that is not UTF-8");
        return false;
    }
    for (const char *const *at = options->pictures; at != NULL && *at != NULL;
         at++) {
        if (!g_strv_contains((const char *[]){SWEEP_PLOT_PICTURES, NULL},
                             *at)) {
            command_complain("plot",
                             "--picture: found '%s', expected percentiles, "
                             "throughput or timeline",
                             *at);
            return false;
        }
    }
    return true;
}

static bool
is_sweep(const char *path)
{
    g_autofree char *results = g_build_filename(path, RESULTS_FILE, NULL);

    return g_file_test(results, G_FILE_TEST_EXISTS);
}

/* Returns the first option that was given and needs a sweep, or NULL. */
static const char *
sweep_option(const SweepPlotOptions *options)
{
    return options->metrics != NULL                 ? "--metric"
           : options->pictures != NULL              ? "--picture"
           : options->title != NULL                 ? "--title"
           : options->x_label != NULL               ? "--x-label"
           : options->y_label != NULL               ? "--y-label"
           : options->logarithmic                   ? "--log"
           : options->no_caption                    ? "--no-caption"
           : options->out != NULL                   ? "--out"
           : options->by != NULL                    ? "--by"
           : options->quantile > 0 || options->mean ? "--quantile"
                                                    : NULL;
}

/* Draws the metrics and the pictures that are named, or else the usual ones. */
static bool
plot_sweep(SweepPlotOptions options, GPtrArray *files, GError **error)
{
    const char *const *pictures = options.pictures, *const usual[] = {NULL};

    options.pictures = NULL;
    if ((pictures == NULL || options.metrics != NULL) &&
        !sweep_plot(&options, files, error)) {
        return false;
    }
    options.pictures = pictures != NULL ? pictures : usual;
    return (pictures == NULL && options.metrics != NULL) ||
           sweep_plot(&options, files, error);
}

static bool
plot(const SweepPlotOptions *options, bool sweep, gboolean quiet,
     GError **error)
{
    g_autoptr(GPtrArray) files = g_ptr_array_new_with_free_func(g_free);
    const char *folder = options->out != NULL ? options->out : options->folder;
    bool good = sweep ? plot_sweep(*options, files, error)
                      : plot_run(folder, files, error);

    for (unsigned i = 0; (good || sweep) && !quiet && i < files->len; i++) {
        g_autofree char *path =
            g_build_filename(folder, (char *)files->pdata[i], NULL);

        puts(path);
    }
    if (good && sweep && !quiet && files->len == 0) {
        command_complain("plot",
                         "%s: no picture, because no default metric varies; "
                         "name one with --metric",
                         options->folder);
    }
    return good;
}
