/* SPDX-License-Identifier: Apache-2.0 */
/* Hands the shapes to plots/chart.gp in a file, so that gnuplot never takes
 * their texts for commands. */
#include "sim/report/plot_chart.h"

#include <stdio.h>

#include "sim/report/gnuplot.h"

#define HATCH      7u /* pixels between two lines of a hatching */
#define HATCH_KIND 9u /* of such a line, in plots/chart.gp */

/* gnuplot's own patterns differ between formats and versions. These lines are
 * where x + y is a multiple of HATCH, so they continue in the next box. */
static void
put_hatching(GString *out, const Shape *box)
{
    double top = box->y - box->height / 2, bottom = top + box->height;
    double right = box->x + box->width;

    for (unsigned sum = ((unsigned)(box->x + top) / HATCH + 1) * HATCH;
         sum < right + bottom; sum += HATCH) {
        double from = MAX(box->x, sum - bottom), to = MIN(right, sum - top);

        g_string_append_printf(out, "%u,%.1f,%.1f,%.1f,%.1f,0,\"\"\n",
                               HATCH_KIND, from, sum - from, to - from,
                               from - to);
    }
}

bool
plot_chart(const char *folder, const char *name, const char *format,
           const char *title, const ChartLayout *layout, GError **error)
{
    g_autofree char *path =
        g_strdup_printf("%s/%s.shapes.partial", folder, name);
    g_autofree char *height = g_strdup_printf("%.0f", layout->height);
    const char *const arguments[] = {title, height, NULL};
    g_autoptr(GString) out = g_string_new(NULL);
    bool good;

    for (unsigned i = 0; i < layout->shapes->len; i++) {
        const Shape *shape = &g_array_index(layout->shapes, Shape, i);

        if (shape->kind != SHAPE_LABEL || shape->width > 0) {
            g_string_append_printf(out, "%u,%.1f,%.1f,%.1f,%.1f,%u,\"%s\"\n",
                                   (unsigned)shape->kind, shape->x, shape->y,
                                   shape->width, shape->height, shape->colour,
                                   shape->text != NULL ? shape->text : "");
        }
        if (shape->kind == SHAPE_HATCHED) {
            put_hatching(out, shape);
        }
    }
    good = g_file_set_contents(path, out->str, (gssize)out->len, error) &&
           gnuplot_draw(folder, "chart.gp", name, format, arguments, error);
    (void)remove(path);
    return good;
}
