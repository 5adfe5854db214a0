/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the caption that all pictures of a metric share. */
#include <string.h>

#include "sim/sweep/sweep_plot_private.h"

/* The letters that fit into a line of small text. */
#define LETTERS_MAX 125

static void add_options(GPtrArray *lines, const SweepTable *table, bool named);
static void add(GPtrArray *lines, const char *format, ...) G_GNUC_PRINTF(2, 3);

bool
sweep_plot_caption(SweepPlotWork *work, const SweepGrid *grid,
                   const SweepTableMetric *metric, uint64_t *valued,
                   GError **error)
{
    uint64_t all = 0, stopped = 0;

    *valued = 0;
    for (unsigned i = 0; i < grid->cells->len; i++) {
        uint64_t runs = 0, whole = 0;
        g_autoptr(GArray) values =
            sweep_plot_values(&g_array_index(grid->cells, SweepGridCell, i),
                              metric, &runs, &whole, error);

        if (values == NULL) {
            return false;
        }
        all += runs;
        stopped += runs - MIN(runs, MAX(whole, values->len));
        *valued += values->len;
    }
    g_ptr_array_set_size(work->caption, 0);
    if (metric->meaning != NULL) {
        add(work->caption, "%s", metric->meaning);
    }
    if (all > *valued + stopped) {
        add(work->caption,
            "Left out: %" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT
            " runs without a value%s%s.",
            all - *valued - stopped, all,
            metric->needs != NULL ? ". A value needs " : "",
            metric->needs != NULL ? metric->needs : "");
    }
    if (stopped > 0) {
        add(work->caption,
            "Left out: %" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT
            " runs that a failure stopped early.",
            stopped, all);
    }
    add_options(work->caption, work->table, work->other != NULL);
    if (work->other != NULL) {
        add_options(work->caption, work->other, true);
    }
    return true;
}

static void
add_options(GPtrArray *lines, const SweepTable *table, bool named)
{
    const char *const options[][2] = {{"Settings", table->sets},
                                      {"Planted bugs", table->bugs}};

    for (unsigned i = 0; i < G_N_ELEMENTS(options); i++) {
        if (options[i][1] != NULL && options[i][1][0] != '\0') {
            add(lines, "%s%s%s: %s", options[i][0], named ? " of " : "",
                named ? table->folder : "", options[i][1]);
        }
    }
}

/* Adds a paragraph, broken into lines at blanks. */
static void
add(GPtrArray *lines, const char *format, ...)
{
    g_autofree char *text = NULL;
    va_list arguments;

    va_start(arguments, format);
    text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    g_strdelimit(text, "\n\t", ' ');
    for (const char *rest = text; *rest != '\0'; rest += strspn(rest, " ")) {
        const char *blank = strlen(rest) > LETTERS_MAX
                                ? g_strrstr_len(rest, LETTERS_MAX, " ")
                                : rest + strlen(rest);
        size_t length =
            blank != NULL ? (size_t)(blank - rest) : strcspn(rest, " ");

        g_ptr_array_add(lines, g_strndup(rest, length));
        rest += length;
    }
}
