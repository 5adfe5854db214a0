/* SPDX-License-Identifier: Apache-2.0 */
/* Draws the times of all nights as small charts. They are SVG in the page, so
 * the trend needs no gnuplot. */
#include <math.h>

#include "sim/nights/trend.h"
#include "sim/util/html.h"

#define WIDTH  270.0
#define HEIGHT 56.0

/* The scale begins at 0, so that noise looks as small as it is. */
static void
add_chart(GString *out, const GPtrArray *records, unsigned time)
{
    const TrendRecord *first = records->pdata[0];
    const TrendRecord *last = records->pdata[records->len - 1];
    g_autoptr(GString) marks = g_string_new(NULL);
    double most = 0;

    for (unsigned i = 0; i < records->len; i++) {
        const TrendRecord *one = records->pdata[i];

        most = fmax(most, trend_history_typical(one->times[time]));
    }
    html_markup(out, "<figure><figcaption><b>%s</b>: %s<br>", first->scenario,
                trend_history_times[time].title);
    g_string_append_printf(
        out,
        "%.4g ms, at first %.4g ms; %u nights</figcaption>\n"
        "<svg viewBox=\"-4 -4 %.0f %.0f\"><polyline points=\"",
        trend_history_typical(last->times[time]),
        trend_history_typical(first->times[time]), records->len, WIDTH + 8,
        HEIGHT + 4);
    for (unsigned i = 0; i < records->len; i++) {
        const TrendRecord *one = records->pdata[i];
        double value = trend_history_typical(one->times[time]);
        double x = WIDTH * i / (records->len - 1),
               y = HEIGHT * (1 - value / most);

        g_string_append_printf(out, "%.1f,%.1f ", x, y);
        if (one->drifts[time]) {
            g_string_append_printf(
                marks, "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3.5\"><title>", x,
                y);
            html_printf(marks, "%s: %.4g ms %.12s", one->night, value,
                        one->commit);
            g_string_append(marks, "</title></circle>");
        }
    }
    g_string_append_printf(out, "\"/>%s</svg></figure>\n", marks->str);
}

void
trend_history_page(GString *out, const Trend *trend)
{
    g_autoptr(GString) charts = g_string_new(NULL);

    for (unsigned i = 0; i < trend->scenarios->len * TREND_HISTORY_TIMES; i++) {
        const TrendScenario *scenario =
            trend->scenarios->pdata[i / TREND_HISTORY_TIMES];
        g_autoptr(GPtrArray) records = g_ptr_array_new();
        unsigned time = i % TREND_HISTORY_TIMES;

        for (unsigned k = 0; k < trend->history->len; k++) {
            TrendRecord *one = &g_array_index(trend->history, TrendRecord, k);

            if (one->times[time].runs > 0 &&
                g_str_equal(one->scenario, scenario->name)) {
                g_ptr_array_add(records, one);
            }
        }
        if (records->len > 1) {
            add_chart(charts, records, time);
        }
    }
    if (charts->len > 0) {
        g_string_append_printf(
            out,
            "<section>\n<h2>Times over all nights</h2>\n<p>Each night has the "
            "geometric mean of its runs that passed. Scales begin at 0, and a "
            "dot marks a drift.</p>\n<div "
            "class=\"history\">\n%s</div>\n</section>\n",
            charts->str);
    }
}
