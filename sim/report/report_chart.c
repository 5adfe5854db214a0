/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the shapes of a chart as SVG. The page's script zooms it like the
 * timeline. */
#include "sim/report/report_chart.h"

#include "sim/util/html.h"

/* Begins the element of @shape, and leaves its tag open. */
static void
put_tag(GString *out, const char *tag, const Shape *shape, SimTime end)
{
    g_string_append_printf(out, "<%s", tag);
    if (shape->row != NULL) {
        g_string_append_printf(out,
                               " class=\"z\" data-a=\"%.9f\" data-b=\"%.9f\"",
                               (double)shape->row->start / (double)end,
                               (double)shape->row->end / (double)end);
    }
}

static void
put_title(GString *out, const ChartRow *row, const char *lane)
{
    g_string_append(out, "<title>");
    html_printf(out, "%s: %s%s%s%s", lane, row->meaning,
                row->meaning[0] != '\0' ? ", " : "", row->text,
                row->text[0] != '\0' ? ", " : "");
    html_time(out, row->start, false);
    if (row->end > row->start) {
        g_string_append(out, " to ");
        html_time(out, row->end, false);
    }
    g_string_append(out, "</title>");
}

static void
put_box(GString *out, const Shape *shape, SimTime end, const char *fill)
{
    put_tag(out, "rect", shape, end);
    g_string_append_printf(
        out,
        " x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\" fill=\"%s\"/>",
        shape->x, shape->y - shape->height / 2, shape->width, shape->height,
        fill);
}

/* Writes a box or a mark. */
static void
put_figure(GString *out, const Shape *shape, SimTime end, const char *lane)
{
    char fill[8];

    g_snprintf(fill, sizeof(fill), "#%06x", shape->colour);
    g_string_append(out, "<g>");
    if (shape->row != NULL) {
        put_title(out, shape->row, lane);
    }
    if (shape->kind <= SHAPE_HATCHED) {
        put_box(out, shape, end, fill);
    } else {
        bool round = shape->kind == SHAPE_CIRCLE;

        put_tag(out, "path", shape, end);
        g_string_append_printf(out,
                               " transform=\"translate(%.1f 0)\" d=\"M0 "
                               "%.1f%s\" fill=\"%s\" stroke=\"%s\"/>",
                               shape->x, shape->y,
                               round ? "m-5 0a5 5 0 0 0 10 0a5 5 0 0 0-10 0"
                                     : "m-7-6h14l-7 13z",
                               fill, round ? "#222" : "#fff");
    }
    if (shape->kind == SHAPE_HATCHED) {
        put_box(out, shape, end, "url(#hatch)");
    }
    g_string_append(out, "</g>\n");
}

static void
put_text(GString *out, const Shape *shape, SimTime end)
{
    put_tag(out, "text", shape, end);
    g_string_append_printf(
        out, " x=\"%.1f\" y=\"%.1f\" style=\"fill:#%06x%s\"%s>", shape->x,
        shape->y + 4, shape->colour,
        shape->kind == SHAPE_HEADING ? ";font-weight:700"
        : shape->kind == SHAPE_NAME  ? ";text-anchor:end"
                                     : "",
        shape->kind == SHAPE_LABEL && shape->width < 1 ? " display=\"none\""
                                                       : "");
    html_text(out, shape->text);
    g_string_append(out, "</text>\n");
}

/* Writes the ticks from @shape on. Returns the shape after them. */
static const Shape *
put_axis(GString *out, const Shape *shape, const Shape *end, ChartUnit unit)
{
    double y = shape->y - 11;

    g_string_append_printf(out, "<g data-ticks=\"%.1f\" data-unit=\" %s\">", y,
                           unit.name);
    for (; shape < end && shape->kind == SHAPE_TICK; shape++) {
        g_string_append_printf(out,
                               "<path class=\"axis\" d=\"M%.1f %.1fv5\"/><text "
                               "class=\"tick\" x=\"%.1f\" y=\"%.1f\">%s</text>",
                               shape->x, y, shape->x, y + 18, shape->text);
    }
    g_string_append(out, "</g>\n");
    return shape;
}

void
report_chart(GString *out, const ReportData *data, unsigned first)
{
    ChartRun run = report_json_times(data->run);
    g_autoptr(ChartLayout) layout = chart_layout_new(data->charts, first, &run);
    const ChartRow *title = charts_row(data->charts, first);
    const Shape *shape = (const Shape *)(void *)layout->shapes->data;
    const Shape *end = shape != NULL ? shape + layout->shapes->len : NULL;
    ChartUnit unit = charts_axis_unit(layout->end);
    const char *lane = "";

    g_string_append(out, "<h2>");
    html_text(out, title->text);
    g_string_append_printf(
        out,
        "</h2>\n<div class=\"scroll\"><svg id=\"chart-%s\" class=\"wide "
        "chart\" viewBox=\"0 0 %u %.0f\" data-left=\"%u\" data-width=\"%u\" "
        "data-span=\"%.9f\" data-axis=\"%.0f\">\n",
        title->meaning, CHART_LAYOUT_WIDTH, layout->height, layout->left,
        layout->span, (double)layout->end / (double)unit.size, layout->height);
    if (first == 0) {
        g_string_append(out, "<defs><pattern id=\"hatch\" width=\"5\" "
                             "height=\"5\" patternUnits=\"userSpaceOnUse\" "
                             "patternTransform=\"rotate(45)\"><path d=\"M2 "
                             "0v5\" stroke=\"#222\"/></pattern></defs>\n");
    }
    while (shape != end) {
        lane = shape->kind == SHAPE_NAME ? shape->text : lane;
        if (shape->kind == SHAPE_TICK) {
            shape = put_axis(out, shape, end, unit);
        } else if (shape->kind >= SHAPE_TEXT) {
            put_text(out, shape++, layout->end);
        } else {
            put_figure(out, shape++, layout->end, lane);
        }
    }
    g_string_append_printf(
        out, "</svg></div>\n<p class=\"readout\" id=\"chart-%s-readout\"></p>",
        title->meaning);
}
