/* SPDX-License-Identifier: Apache-2.0 */
/* Makes CSV files from the database, and pictures from them. */
#include "sim/sweep/pictures/sweep_plot.h"

#include <stdio.h>
#include <string.h>

#include "nodes/csv_guard.h"
#include "sim/report/gnuplot.h"
#include "sim/report/plot.h"
#include "sim/sweep/summary/sweep_choice.h"
#include "sim/sweep/pictures/sweep_plot_private.h"

#define SUBTITLE_MAX 115u /* letters */

static bool plot_metric(SweepPlotWork *work, const char *name, GError **error);
static bool draw_metric(SweepPlotWork *work, const SweepGrid *grid,
                        const SweepTableMetric *metric, GError **error);

static bool
plot_usual(SweepPlotWork *work, GError **error)
{
    g_autoptr(GArray) choices =
        sweep_choice_new(work->table, work->other, error);
    bool good = choices != NULL;

    for (unsigned i = 0; good && i < choices->len; i++) {
        const SweepChoice *choice = &g_array_index(choices, SweepChoice, i);

        if (choice->picture) {
            work->statistic = choice->statistic;
            work->doubtful = choice->doubtful;
            work->choices = choice->metric.family != NULL ? choices : NULL;
            good = plot_metric(work, choice->metric.name, error);
        }
    }
    work->choices = NULL;
    work->doubtful = false;
    return good;
}

bool
sweep_plot(const SweepPlotOptions *options, GPtrArray *files, GError **error)
{
    char **metrics = options->pictures == NULL ? options->metrics : NULL;
    g_autoptr(GPtrArray) caption = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GString) missing = g_string_new(NULL);
    SweepPlotWork work = {.options = options,
                          .out = options->out != NULL ? options->out
                                                      : options->folder,
                          .files = files,
                          .caption = caption,
                          .missing = missing,
                          .asked = metrics != NULL,
                          .statistic = SWEEP_STATISTIC_MEDIAN};
    GError *wrong = NULL;
    bool good;

    work.table = options->table ?: sweep_table_open(options->folder, &wrong);
    if (work.table != NULL && options->other != NULL) {
        work.other = sweep_table_open(options->other, &wrong);
    }
    if (work.other != NULL && work.table->scenario != NULL &&
        work.other->scenario != NULL &&
        strcmp(work.table->scenario, work.other->scenario) != 0) {
        g_set_error(&wrong, PLOT_ERROR, PLOT_ERROR_NO_RUN,
                    "%s: found a sweep of %s, expected one of %s as in %s",
                    options->other, work.other->scenario, work.table->scenario,
                    options->folder);
    }
    good = wrong == NULL;
    if (!good) {
        g_set_error_literal(error, PLOT_ERROR, PLOT_ERROR_NO_RUN,
                            wrong->message);
        g_error_free(wrong);
    }
    g_assert(!good || work.table != NULL);
    if (good && options->out != NULL) {
        /* If this fails, creating the first file reports the error. */
        (void)g_mkdir_with_parents(options->out, 0777);
    }
    good = good && (options->pictures != NULL
                        ? sweep_plot_profiles(&work, error)
                        : metrics != NULL || plot_usual(&work, error));
    for (unsigned i = 0; good && metrics != NULL && metrics[i] != NULL; i++) {
        good = plot_metric(&work, metrics[i], error);
    }
    work.asked = false;
    if (good && options->pictures == NULL &&
        (metrics == NULL ||
         !g_strv_contains((const char *const *)metrics, "failed"))) {
        good = plot_metric(&work, "failed", error);
    }
    if (good && missing->len > 0) {
        g_set_error_literal(error, PLOT_ERROR, PLOT_ERROR_NO_RUN, missing->str);
        good = false;
    }
    sweep_table_free(work.other);
    if (options->table == NULL) {
        sweep_table_free(work.table);
    }
    return good;
}

const char *
sweep_plot_key(const SweepTable *table, const char *pattern)
{
    for (unsigned i = 0; i < SWEEP_AXES_MAX && table->paths[i] != NULL; i++) {
        if (g_regex_match_simple(pattern, table->paths[i], G_REGEX_RAW, 0)) {
            return table->paths[i];
        }
    }
    return NULL;
}

static bool
plot_metric(SweepPlotWork *work, const char *name, GError **error)
{
    const char *const *by = (const char *const *)work->options->by;
    const char *const length[] = {sweep_plot_key(work->table, "\\.for$"), NULL};
    g_autoptr(SweepGrid) grid = NULL;
    SweepTableMetric metric;
    GError *wrong = NULL;
    uint64_t valued = 0;
    bool good;

    if (!sweep_table_common_metric(work->table, work->other, name, &metric,
                                   &wrong)) {
        g_set_error_literal(error, PLOT_ERROR, PLOT_ERROR_NO_RUN,
                            wrong->message);
        g_error_free(wrong);
        return false;
    }
    if (by == NULL && strcmp(name, METRIC(unrecovered)) == 0) {
        by = length;
    }
    grid = sweep_grid_new(work->table, work->other, by, error);
    if (grid != NULL && work->options->one_each) {
        sweep_grid_spread(grid);
    }
    good =
        grid != NULL && sweep_plot_caption(work, grid, &metric, &valued, error);
    if (good && valued == 0 && work->asked && metric.needs != NULL) {
        g_string_append_printf(
            work->missing,
            "%s--metric %s: no complete run has a value; it needs %s",
            work->missing->len > 0 ? ". " : "", name, metric.needs);
    } else if (good) {
        good = draw_metric(work, grid, &metric, error);
    }
    sweep_table_metric_clear(&metric);
    return good;
}

static bool
draw_metric(SweepPlotWork *work, const SweepGrid *grid,
            const SweepTableMetric *metric, GError **error)
{
    bool by_seed = work->asked || !metric->yes_or_no;
    bool one_each = work->options->one_each || work->options->metrics == NULL;
    bool keys = grid->key_count > 0;
    unsigned before = work->files->len;

    if (one_each && keys) {
        return sweep_plot_keys(work, grid, metric, error);
    }
    if (one_each) {
        return !by_seed || (sweep_plot_paired(work, metric, error) &&
                            (work->files->len > before ||
                             sweep_plot_cdf(work, grid, metric, error)));
    }
    return (!by_seed || sweep_plot_cdf(work, grid, metric, error)) &&
           (!keys || sweep_plot_keys(work, grid, metric, error)) &&
           (!by_seed || sweep_plot_paired(work, metric, error));
}

/* A lower bound comes after an exact value of the same size. */
static int
by_value(gconstpointer a, gconstpointer b)
{
    const SweepTableValue *left = a, *right = b;

    if (left->value != right->value) {
        return left->value < right->value ? -1 : 1;
    }
    return left->at_least - right->at_least;
}

GArray *
sweep_plot_values(const SweepGridCell *cell, const SweepTableMetric *metric,
                  uint64_t *runs, uint64_t *whole, GError **error)
{
    unsigned variant = cell->variant->number;
    g_autoptr(GArray) found =
        sweep_table_values(cell->table, metric, variant, error);

    if (found == NULL ||
        !sweep_table_runs(cell->table, variant, runs, whole, error)) {
        return NULL;
    }
    g_array_sort(found, by_value);
    return g_steal_pointer(&found);
}

SweepPlotWords
sweep_plot_words(void)
{
    return (SweepPlotWords){
        .panels = g_array_new(FALSE, FALSE, sizeof(SweepGridName)),
        .lines = g_array_new(FALSE, FALSE, sizeof(SweepGridName)),
        .extras = g_ptr_array_new_with_free_func(g_free),
        .more = g_ptr_array_new_with_free_func(g_free)};
}

void
sweep_plot_words_clear(SweepPlotWords *words)
{
    g_array_unref(words->panels);
    g_array_unref(words->lines);
    g_ptr_array_unref(words->extras);
    g_ptr_array_unref(words->more);
}

/* Returns @text as one line that XML allows. The result is interned. */
static const char *
one_line(const char *text)
{
    g_auto(GStrv) parts = g_regex_split_simple(
        "(?:[\\x01-\\x1f]|\\xef\\xbf[\\xbe\\xbf])+", text, G_REGEX_RAW, 0);
    g_autofree char *line = g_strjoinv(" ", parts);

    return g_intern_string(line);
}

static void
append_word(GString *words, const char *text)
{
    g_autoptr(GString) word = g_string_new(one_line(text));

    /* gnuplot would end the word at either kind of quote. */
    g_string_replace(word, "'", "\u2019", 0);
    g_string_replace(word, "\"", "\u201d", 0);
    g_string_append_printf(words, "'%s' ", word->str);
}

static void
append_all(GString *words, const GPtrArray *texts)
{
    for (unsigned i = 0; i < texts->len; i++) {
        append_word(words, texts->pdata[i]);
    }
}

/* Returns the line below the title. The caller owns it. */
static char *
subtitle_of(const SweepTable *table, const char *note)
{
    g_autofree char *title = sweep_table_title(table);
    bool ended;

    if (title == NULL || title[0] == '\0' ||
        strlen(title) + strlen(note) >= SUBTITLE_MAX) {
        return g_strdup(note);
    }
    ended = g_regex_match_simple("[.?!\u3002\uff1f\uff01]\\s*$", title, 0, 0);
    return g_strconcat(title, ended ? " " : ". ", note, NULL);
}

/* gnuplot takes at most nine arguments, so lists of quoted words are passed as
 * one (plots/sweep_numbers.gp). */
bool
sweep_plot_draw(SweepPlotWork *work, const char *picture, const char *metric,
                const SweepPlotWords *words, GError **error)
{
    static const char *const formats[] = {"svg", "png"};
    const SweepPlotOptions *options = work->options;
    g_autofree char *name = g_strdup_printf("%s-%s", picture, metric);
    g_autofree char *script =
        g_strconcat(words->script ?: picture, ".gp", NULL);
    g_autoptr(GString) given = g_string_new(NULL), more = g_string_new(" ");
    g_autoptr(GString) caption = g_string_new(" ");
    g_autoptr(GPtrArray) keys = g_ptr_array_new_with_free_func(g_free);
    g_autofree char *subtitle = subtitle_of(work->table, words->note);
    g_autofree char *legend = NULL;
    g_autofree char *texts =
        g_strjoin("\037", options->no_caption ? "0" : "1",
                  one_line(options->title ?: words->title),
                  one_line(options->x_label ?: words->x_label),
                  one_line(options->y_label ?: words->y_label),
                  one_line(subtitle), words->limits ?: "", "", NULL);

    if (words->panels->len > 0) {
        g_string_printf(given, "%u %u %u ", words->panels->len,
                        words->lines->len, words->period);
    }
    for (unsigned i = 0; i < words->panels->len; i++) {
        append_word(given, NAME_AT(words->panels, i).words);
    }
    for (unsigned i = 0; i < words->lines->len; i++) {
        SweepGridName line = NAME_AT(words->lines, i);

        append_word(given, line.words);
        append_word(more, line.values);
        if (line.keys[0] != '\0') {
            (void)sweep_grid_number(keys, line.keys);
        }
    }
    append_all(given, words->extras);
    g_ptr_array_add(keys, NULL);
    legend = g_strjoinv(", ", (char **)keys->pdata);
    append_word(more, legend);
    append_all(more, words->more);
    if (!options->no_caption) {
        append_all(caption, work->caption);
    }
    for (unsigned i = 0; i < (options->svg_only ? 1 : G_N_ELEMENTS(formats));
         i++) {
        const char *const all[] = {work->table->scenario ?: "sweep",
                                   words->label,
                                   given->str,
                                   caption->str,
                                   more->str,
                                   texts,
                                   NULL};

        if (!gnuplot_draw(work->out, script, name, formats[i], all, error)) {
            return false;
        }
        ADD_WORD(work->files, "%s.%s", name, formats[i]);
    }
    return true;
}

WholeFile *
sweep_plot_csv(const SweepPlotWork *work, const char *picture,
               const char *metric, GError **error)
{
    g_autofree char *path =
        g_strdup_printf("%s/%s-%s.csv", work->out, picture, metric);

    return whole_file_new(path, error);
}

const char *
sweep_plot_quoted(const char *text)
{
    g_autofree char *single = g_strdelimit(g_strdup(text), "\"", '\'');
    g_autofree char *field =
        g_strdup_printf("\"%s%s\"", csv_guard(single), single);

    return g_intern_string(field);
}
