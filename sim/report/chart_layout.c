/* SPDX-License-Identifier: Apache-2.0 */
/* Places the parts of a chart from top to bottom. Each group has an axis of its
 * own, because a chart may be higher than a screen. */
#include "sim/report/chart_layout.h"

#include <string.h>

#define MARGIN    12
#define LEFT_MIN  104u /* room for the names of lanes */
#define LEFT_MAX  300u
#define RIGHT     884u
#define LINE      15  /* the height of a line of text, and of a lane */
#define TALL      36  /* that of a lane with shares */
#define LANE_GAP  5   /* below a lane with bars */
#define LETTER    6.1 /* the average width of a letter */
#define TICKS_MAX 9u
#define INK       0x222222u
#define FAILURE   0xC00000u

static const unsigned colours[CHART_LOOKS] = {[CHART_CALM] = 0xE1EEF7,
                                              [CHART_SHADE] = 0xFBE3CF,
                                              [CHART_SCALE] = 0xC8C8C8,
                                              [CHART_LEVEL] = 0x3C8DC0,
                                              [CHART_GOOD] = 0x9AD9C2,
                                              [CHART_IDLE] = 0xA0A0A0,
                                              [CHART_DISTURBED] = 0x005A94,
                                              [CHART_OFF] = 0x1A1A1A,
                                              [CHART_WARNING] = 0xF2C230,
                                              [CHART_SEVERE] = 0xD55E00,
                                              [CHART_WARNING_HATCHED] =
                                                  0xF2C230,
                                              [CHART_SEVERE_HATCHED] = 0xEE7030,
                                              [CHART_TRIANGLE] = INK,
                                              [CHART_CIRCLE] = 0xFFFFFF};

static void
add(ChartLayout *layout, Shape shape)
{
    g_array_append_val(layout->shapes, shape);
}

/* Adds @text, which is taken, to the current line. */
static void
add_text(ChartLayout *layout, ShapeKind kind, double x, char *text)
{
    add(layout, (Shape){.kind = kind,
                        .x = x,
                        .y = layout->height + LINE / 2.0,
                        .colour = kind == SHAPE_TICK ? 0x666666 : INK,
                        .text = text});
}

static double
place(const ChartLayout *layout, SimTime at)
{
    return layout->left +
           (double)MIN(at, layout->end) / (double)layout->end * layout->span;
}

static Shape
shape_of(ChartLook look)
{
    return (Shape){.kind = look == CHART_CIRCLE            ? SHAPE_CIRCLE
                           : look == CHART_TRIANGLE        ? SHAPE_TRIANGLE
                           : look >= CHART_WARNING_HATCHED ? SHAPE_HATCHED
                                                           : SHAPE_BOX,
                   .colour = colours[look]};
}

/* Adds an entry to the legend at *@x, and moves that on. */
static void
add_key(ChartLayout *layout, Shape shape, const char *meaning, double *x)
{
    double width = 40 + (double)strlen(meaning) * LETTER;

    if (*x + width > CHART_LAYOUT_WIDTH) {
        *x = MARGIN;
        layout->height += LINE + 3;
    }
    shape.x = *x + (shape.width > 2 ? 0 : 14);
    shape.y = layout->height + LINE / 2.0;
    shape.height = LINE - 2;
    add(layout, shape);
    add_text(layout, SHAPE_TEXT, *x + 27, g_strdup(meaning));
    *x += width;
}

static void
add_legend(ChartLayout *layout, const ChartRow *first, const ChartRow *end)
{
    double x = MARGIN;

    for (const ChartRow *row = first; row < end; row++) {
        end = row->look == CHART_LEGEND ? row : end;
    }
    for (ChartLook look = CHART_CALM; look < CHART_LOOKS; look++) {
        g_autoptr(GHashTable) told = g_hash_table_new(g_str_hash, g_str_equal);
        Shape shape = shape_of(look);

        shape.width = look < CHART_TRIANGLE ? 22 : 0;
        for (const ChartRow *row = first; row < end; row++) {
            if (row->look == look && row->meaning[0] != '\0' &&
                g_hash_table_add(told, (gpointer)row->meaning)) {
                add_key(layout, shape, row->meaning, &x);
            }
        }
    }
    if (layout->failure[0].start != SIM_NEVER &&
        first[-1].look == CHART_TITLE) {
        add_key(layout, (Shape){.width = 2, .colour = FAILURE},
                layout->failure[1].start < layout->failure[0].start
                    ? "the failure began; the run failed"
                    : "the run failed",
                &x);
    }
    layout->height += x > MARGIN ? LINE + 8 : 0;
}

static void
add_note(ChartLayout *layout, double x, const char *text)
{
    while (*text != '\0') {
        size_t size = strcspn(text, " ");

        while (text[size] != '\0') {
            size_t more = size + 1 + strcspn(text + size + 1, " ");

            /* A unit of one letter stays with its number. */
            if (more > (size_t)(layout->span / LETTER) + 1 &&
                !(g_ascii_isdigit(text[size - (size > 0)]) &&
                  more - size <= 3)) {
                break;
            }
            size = more;
        }
        add_text(layout, SHAPE_TEXT, x, g_strndup(text, size));
        layout->height += LINE;
        text += size + (text[size] != '\0');
    }
}

static bool
has_room(const Shape *label, double indent)
{
    return label->width >= (double)strlen(label->text) * LETTER + 1.5 * indent;
}

/* Adds the label of @shape. A label without room is cut at its colon. */
static void
add_label(ChartLayout *layout, Shape shape, bool bar)
{
    const ChartRow *row = shape.row;
    const char *label = row->text[0] != '\0' ? row->text : row->meaning;
    double indent = bar ? 2 : 8;

    shape.kind = SHAPE_LABEL;
    shape.colour = row->look == CHART_OFF || row->look == CHART_DISTURBED ||
                           row->look == CHART_SEVERE
                       ? 0xFFFFFF
                       : INK;
    shape.text = row->high > 0 && label == row->text && !bar
                     ? g_strconcat(label, " ", row->meaning, NULL)
                     : g_strdup(label);
    shape.x += indent;
    if (!has_room(&shape, indent)) {
        shape.text[strcspn(shape.text, ":")] = '\0';
    }
    if (!has_room(&shape, indent)) {
        shape.width = 0;
    }
    add(layout, shape);
}

/* Adds a span or a mark to a lane of @height. Bars have gaps between them. */
static void
add_span(ChartLayout *layout, const ChartRow *row, double height, bool bar)
{
    bool level = row->look == CHART_LEVEL;
    unsigned high = row->high > 0 || level ? row->high : 100;
    double gap = bar && !level ? 1 : 0;
    Shape shape = shape_of(row->look);

    shape.row = row;
    shape.x = place(layout, row->start);
    shape.width =
        MAX(place(layout, row->end) - shape.x - gap, gap > 0 ? 0.7 : 2);
    shape.y = layout->height + 1 + (height - 2) * (200 - high - row->low) / 200;
    shape.height = (height - 2) * (high - row->low) / 100;
    shape.height -= MIN(gap, shape.height / 4);
    add(layout, shape);
    if (shape.kind == SHAPE_BOX && shape.height >= 11 && !level &&
        row->look != CHART_SHADE &&
        (row->look != CHART_CALM || row->text[0] != '\0')) {
        add_label(layout, shape, bar);
    }
}

static void
add_scale(ChartLayout *layout, const ChartRow *row, double height)
{
    double y = layout->height + 1 + (height - 2) * (100 - row->high) / 100;

    add(layout, (Shape){.x = layout->left,
                        .y = y,
                        .width = layout->span,
                        .height = 0.6,
                        .colour = colours[CHART_SCALE]});
    add(layout, (Shape){.kind = SHAPE_NAME,
                        .x = layout->left - 8,
                        .y = y + (row->high > 0 ? 3 : -3),
                        .colour = 0x666666,
                        .text = g_strdup(row->text)});
}

/* Adds the lane that begins at @lane. Returns the row after it. */
static const ChartRow *
add_lane(ChartLayout *layout, const ChartRow *lane, const ChartRow *end)
{
    const ChartRow *after = lane + 1;
    double height = LINE;

    for (; after < end && after->look >= CHART_CALM; after++) {
        height = after->high > 0 ? TALL : height;
    }
    height = lane->high > 0 ? lane->high * LINE + 2 : height;
    for (const ChartRow *row = lane + 1; row < after; row++) {
        if (row->look == CHART_SHADE) {
            add_span(layout, row, height, false);
        }
    }
    for (const ChartRow *row = lane + 1; row < after; row++) {
        if (row->look == CHART_SCALE) {
            add_scale(layout, row, height);
        }
    }
    add(layout, (Shape){.kind = SHAPE_NAME,
                        .x = layout->left - 8,
                        .y = layout->height + height / 2,
                        .colour = INK,
                        .text = g_strdup(lane->text)});
    /* Short spans are widened. Calm ones must not cover the others. */
    for (ChartLook look = CHART_CALM; look < CHART_LOOKS; look++) {
        for (const ChartRow *row = lane + 1; row < after; row++) {
            if (row->look == look && look != CHART_SCALE &&
                look != CHART_SHADE) {
                add_span(layout, row, height, lane->high > 0);
            }
        }
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(layout->failure); i++) {
        const ChartRow *row = &layout->failure[i];

        if (row->start != SIM_NEVER) {
            add(layout, (Shape){.x = place(layout, row->start),
                                .y = layout->height + height / 2,
                                .width = 2,
                                .height = height,
                                .colour = FAILURE,
                                .row = row});
        }
    }
    layout->height += height + (lane->high > 0 ? LANE_GAP : 0);
    return after;
}

/* The steps are 1, 2 or 5 times a power of ten. */
static void
add_axis(ChartLayout *layout)
{
    ChartUnit unit = charts_axis_unit(layout->end);
    uint64_t step = unit.size > SIM_S ? unit.size : 1;

    for (unsigned turn = 0; layout->end / step > TICKS_MAX; turn++) {
        step = turn % 3 == 1 ? step / 2 * 5 : step * 2;
    }
    layout->height += 3;
    for (uint64_t i = 0; i <= layout->end / step; i++) {
        add_text(layout, SHAPE_TICK, place(layout, i * step),
                 g_strdup_printf("%g %s",
                                 (double)(i * step) / (double)unit.size,
                                 unit.name));
    }
    layout->height += LINE + 1;
}

static void
clear_shape(void *shape)
{
    g_free(((Shape *)shape)->text);
}

/* All charts of a run have one margin, so that their times line up. */
static unsigned
left_of(const Charts *charts)
{
    unsigned left = LEFT_MIN;

    for (unsigned i = 0; i < charts->rows->len; i++) {
        const ChartRow *row = charts_row(charts, i);

        if (row->look == CHART_LANE) {
            left = MAX(left,
                       MARGIN + (unsigned)((double)strlen(row->text) * LETTER));
        }
    }
    return MIN(left, LEFT_MAX);
}

ChartLayout *
chart_layout_new(const Charts *charts, unsigned first, const ChartRun *run)
{
    ChartLayout *layout = g_new0(ChartLayout, 1);
    const ChartRow *row = charts_row(charts, first) + 1;
    const ChartRow *end = charts_row(charts, charts_next(charts, first));
    double indent = MARGIN;

    layout->shapes = g_array_new(FALSE, FALSE, sizeof(Shape));
    g_array_set_clear_func(layout->shapes, clear_shape);
    layout->end = MAX(run->end, 1);
    layout->height = 8;
    layout->left = left_of(charts);
    layout->span = RIGHT - layout->left;
    layout->failure[0] = (ChartRow){.start = run->failed,
                                    .end = run->failed,
                                    .meaning = "the run failed",
                                    .text = ""};
    layout->failure[1] = (ChartRow){.start = run->began,
                                    .end = run->began,
                                    .meaning = "the failure began",
                                    .text = ""};
    add_legend(layout, row, end);
    while (row < end) {
        if (row->look == CHART_GROUP) {
            layout->height += 8;
            add_text(layout, SHAPE_HEADING, MARGIN, g_strdup(row++->text));
            layout->height += LINE + 2;
            indent = layout->left;
        } else if (row->look == CHART_LEGEND) {
            add_legend(layout, ++row, end);
        } else if (row->look == CHART_NOTE) {
            add_note(layout, indent, row++->text);
        } else {
            row = add_lane(layout, row, end);
            if (row == end || row->look != CHART_LANE) {
                add_axis(layout);
            }
        }
    }
    layout->height += MARGIN;
    return layout;
}

void
chart_layout_free(ChartLayout *layout)
{
    g_array_unref(layout->shapes);
    g_free(layout);
}
