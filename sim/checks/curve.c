/* SPDX-License-Identifier: Apache-2.0 */
/* Columns begin a millisecond wide. */
#include "sim/checks/curve.h"

#include <inttypes.h>

#define LINES 5u /* the height of the lane */

static void
merge(CurveColumn *column, CurveColumn more)
{
    column->sum += more.sum;
    column->weight += more.weight;
    column->max = MAX(column->max, more.max);
}

/* Makes the columns reach beyond @end, and returns their width. */
static SimTime
widen(Curve *curve, SimTime end)
{
    for (; end / CURVE_COLUMNS >= SIM_MS << curve->doublings;
         curve->doublings++) {
        for (unsigned i = 1; i < CURVE_COLUMNS; i++) {
            merge(&curve->columns[i / 2], curve->columns[i]);
            curve->columns[i] = (CurveColumn){0};
        }
    }
    return SIM_MS << curve->doublings;
}

void
curve_add(Curve *curve, SimTime start, SimTime end, uint64_t value,
          uint64_t weight)
{
    SimTime width = widen(curve, end);

    while (start < end) {
        SimTime stop = MIN(end, (start / width + 1) * width);
        unsigned __int128 time = stop - start;

        merge(&curve->columns[start / width],
              (CurveColumn){time * value, time * weight, value});
        start = stop;
    }
}

/* Returns @value, rounded up to one digit and zeros. */
static uint64_t
round_up(uint64_t value)
{
    uint64_t step = 1;

    while (value / step >= 10) {
        step *= 10;
    }
    return (value + step - 1) / step * step;
}

static void
add_row(Charts *charts, ChartRow row, uint64_t value, uint64_t top)
{
    g_autofree char *text = g_strdup_printf("%" PRIu64, value);

    row.high = (unsigned)((value * 100 + top - 1) / top);
    row.text = text;
    charts_add(charts, row);
}

void
curve_draw(Curve *curve, Charts *charts, const char *name, CurveFigure figure,
           uint64_t unit, SimTime end)
{
    const ChartRow scale = {.look = CHART_SCALE, .end = end};
    SimTime width = widen(curve, end);
    uint64_t values[CURVE_COLUMNS], top = figure == CURVE_PERCENT ? 100 : 1;

    for (unsigned i = 0; i < CURVE_COLUMNS; i++) {
        const CurveColumn *column = &curve->columns[i];
        uint64_t mean = (uint64_t)(column->sum / MAX(column->weight, 1));

        values[i] =
            ((figure == CURVE_MAX ? column->max : mean) + unit / 2) / unit;
        top = MAX(top, values[i]);
    }
    top = round_up(top);
    charts_add(charts,
               (ChartRow){.look = CHART_LANE, .high = LINES, .text = name});
    add_row(charts, scale, 0, top);
    add_row(charts, scale, top, top);
    for (unsigned first = 0, i = 0; i <= end / width; i++) {
        if (i == end / width || values[i + 1] != values[i]) {
            add_row(charts,
                    (ChartRow){.look = CHART_LEVEL,
                               .start = first * width,
                               .end = MIN(end, (i + 1) * width)},
                    values[i], top);
            first = i + 1;
        }
    }
}
