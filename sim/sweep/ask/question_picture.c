/* SPDX-License-Identifier: Apache-2.0 */
/* The title is the answer. Below it, the goal and the limits have panels. A
 * scale of values runs from left to right. Other values are rows, so that their
 * names have room. Both layouts share the code, in terms of a place along the
 * values and one along the measure, each from 0 to 1. */
#include "sim/sweep/ask/question_picture.h"

#include <math.h>
#include <string.h>

#include "sim/scenario/scenario_read.h"
#include "sim/report/canvas.h"
#include "sim/sweep/ask/question_panels.h"
#include "sim/sweep/ask/question_words.h"

#define MARGIN   22.0
#define FAINT    0x98000000u
#define NEVER_AT 1.0  /* the place of "never" along a measure */
#define TOP_AT   0.88 /* the end of the scale beside it */

static const unsigned colours[QUESTION_EACH_MAX] = {
    0x0072B2, 0xD55E00, 0x009E73, 0xCC79A7, 0xE69F00, 0x222222};

typedef struct Picture {
    const QuestionAnswer *answer;
    GString *canvas;
    Panels panels;
    unsigned choice_lines; /* of labels above the panels */
    double top, bottom;    /* of the panels */
    /* The picture has such a mark. */
    bool at_least, dashes, band, failed, unknown, intervals;
} Picture;

static double
along_measure(const Panel *panel, double value)
{
    double share = panel->logarithmic
                       ? log(value / panel->low) / log(panel->high / panel->low)
                       : (value - panel->low) / (panel->high - panel->low);

    if (isinf(value)) {
        return NEVER_AT - 0.03;
    }
    return CLAMP(share, 0, 1) * (panel->never ? TOP_AT : 1);
}

static bool
has_log_values(const QuestionAnswer *answer)
{
    double low = answer->points[0].value->number;

    return low > 0 &&
           answer->points[answer->value_count - 1].value->number >= 8 * low;
}

/* In a row, the cases stand below each other. On a scale, they stand a little
 * apart, so that equal lines don't hide each other. */
static double
along_values(const Picture *picture, unsigned value, unsigned in_case)
{
    const QuestionAnswer *answer = picture->answer;
    double low = answer->points[0].value->number;
    double high = answer->points[answer->value_count - 1].value->number;
    double at = answer->points[value].value->number;
    double start = 0.04 + 0.003 * (in_case - (answer->case_count - 1) / 2.0);

    if (picture->panels.rows) {
        return (value + 0.1 + 0.8 * (in_case + 0.5) / answer->case_count) /
               answer->value_count;
    }
    if (has_log_values(answer)) {
        return start + 0.92 * log(at / low) / log(high / low);
    }
    return start + 0.92 * (at - low) / (high - low);
}

static double
x_of(const Picture *picture, const Panel *panel, double value, double measure)
{
    return panel->left + (picture->panels.rows ? measure : value) *
                             (panel->right - panel->left);
}

static double
y_of(const Picture *picture, double value, double measure)
{
    return picture->top + (picture->panels.rows ? value : 1 - measure) *
                              (picture->bottom - picture->top);
}

/* Draws from one place along the values and the measure to another. */
static void
draw(const Picture *picture, const Panel *panel, CanvasShape shape,
     unsigned colour, const double from[2], const double to[2])
{
    canvas_shape(
        picture->canvas, shape, colour, x_of(picture, panel, from[0], from[1]),
        y_of(picture, from[0], from[1]), x_of(picture, panel, to[0], to[1]),
        y_of(picture, to[0], to[1]));
}

#define AT(value, measure) ((const double[2]){value, measure})

/* Writes @text centred at @x, unless it would touch one of the @taken spans.
 * Returns true if it was written. */
static bool
write_apart(const Picture *picture, GArray *taken, CanvasFont font,
            unsigned colour, double x, double y, const char *text)
{
    double half = canvas_width(font, text) / 2 + 5;
    double middle = CLAMP(x, half, CANVAS_WIDTH - half);
    StatisticsInterval span = {middle - half, middle + half};

    for (unsigned i = 0; i < taken->len; i++) {
        StatisticsInterval other = g_array_index(taken, StatisticsInterval, i);

        if (span.low < other.high && other.low < span.high) {
            return false;
        }
    }
    g_array_append_val(taken, span);
    canvas_text(picture->canvas, font, CANVAS_CENTRE, colour, middle, y, text);
    return true;
}

static GArray *
new_spans(void)
{
    return g_array_new(FALSE, FALSE, sizeof(StatisticsInterval));
}

/* Returns the text of @value, with its sign if it is a change. It differs from
 * that of @apart, which may be NAN. */
static char *
text_of(const Picture *picture, const Panel *panel, double value, double apart)
{
    const Criterion *limit =
        &picture->answer->measures[panel->measure].criterion;
    g_autofree char *text =
        question_words_value(panel->unit, fabs(value), fabs(apart));

    if (isinf(value) && limit->event != CRITERION_WHOLE_RUN) {
        return g_strdup("too late");
    }
    if (panel->kind != PANEL_CHANGE || value == 0) {
        return g_steal_pointer(&text);
    }
    return g_strconcat(value > 0 ? "+" : "−", text, NULL);
}

/* Returns the power of ten below @value, in the unit that suits it. */
static double
decade_of(const Panel *panel, double value)
{
    double unit = 1;

    while (panel->unit == CRITERION_SIZE && value >= 1000 * unit) {
        unit *= 1024;
    }
    return unit * pow(10, floor(log10(MAX(value / unit, unit > 1)) + 1e-9));
}

/* Returns the next of 1, 2, 5, 10 and so on. */
static double
round_up(const Panel *panel, double value)
{
    double unit = decade_of(panel, value), digit = value / unit - 1e-9;

    if (digit > 5) {
        return decade_of(panel, 11 * unit);
    }
    return unit * (digit <= 1 ? 1 : digit <= 2 ? 2 : 5);
}

/* Draws the line of the grid at @value, and its text if there is room. */
static void
draw_tic(const Picture *picture, const Panel *panel, GArray *taken,
         double value, double step)
{
    double place = along_measure(panel, value), y = y_of(picture, 0, place);
    double limit_y = y_of(picture, 0, along_measure(panel, panel->limit));
    g_autofree char *text = text_of(picture, panel, value, value + step / 2);

    draw(picture, panel, CANVAS_THIN, value == 0 ? CANVAS_GREY : CANVAS_GRID,
         AT(0, place), AT(1, place));
    if (picture->panels.rows) {
        write_apart(picture, taken, CANVAS_SMALL, CANVAS_INK,
                    x_of(picture, panel, 0, place), picture->bottom + 13, text);
    } else if (isnan(panel->limit) || y < limit_y - 27 || y > limit_y + 13) {
        canvas_text(picture->canvas, CANVAS_SMALL, CANVAS_RIGHT, CANVAS_INK,
                    panel->left - 6, y, text);
    }
}

static void
draw_scale(const Picture *picture, const Panel *panel, GArray *taken)
{
    double room = picture->panels.rows ? (panel->right - panel->left) / 55
                                       : (picture->bottom - picture->top) / 20;
    double step = round_up(panel, (panel->high - panel->low) / MIN(room, 7));
    bool change = panel->kind == PANEL_CHANGE;
    double low = change ? panel->low : MAX(panel->low, 0);
    double high =
        panel->unit == CRITERION_FRACTION ? MIN(panel->high, 1e9) : panel->high;

    if (panel->unit == CRITERION_COUNT && high - low >= 2) {
        step = MAX(step, 1);
    }
    if (panel->never) {
        draw_tic(picture, panel, taken, INFINITY, 0);
    }
    for (int64_t i = (int64_t)ceil(low / step);
         !panel->logarithmic && (double)i * step <= high; i++) {
        draw_tic(picture, panel, taken, (double)i * step, step);
    }
    while (panel->logarithmic && (low = round_up(panel, low)) <= high) {
        /* Without room for 1, 2 and 5, only the decades have a line. */
        if (3.3 * log10(panel->high / panel->low) < room + 2 ||
            low < 1.5 * decade_of(panel, low)) {
            draw_tic(picture, panel, taken, low, low);
        }
        low *= 1.5;
    }
    draw(picture, panel, CANVAS_THIN, CANVAS_GREY, AT(picture->panels.rows, 0),
         AT(1, picture->panels.rows));
}

/* Returns how round the value of @point is, from 0 for a power of ten. The ends
 * of the scale come after 1, 2 and 5. */
static unsigned
roundness(const QuestionAnswer *answer, const QuestionPoint *point)
{
    double number = point->value->number;
    double digit =
        number > 0 ? number / pow(10, floor(log10(number) + 1e-9)) : 1;

    if (fabs(digit - 1) < 1e-6) {
        return 0;
    }
    if (fabs(digit - 2) < 1e-6 || fabs(digit - 5) < 1e-6) {
        return 1;
    }
    if (point->index == 0 || point->index + 1 == answer->value_count) {
        return 2;
    }
    return fabs(digit - rint(digit)) < 1e-6 ? 3 : 4;
}

/* Names the values of a scale, the roundest first. */
static void
draw_value_tics(const Picture *picture, const Panel *panel, GArray *taken)
{
    const QuestionAnswer *answer = picture->answer;
    unsigned named = 0;

    for (unsigned rank = 0; rank <= 4; rank++) {
        if (rank > 2 && named > 4 && answer->value_count > QUESTION_LIST_MAX) {
            return;
        }
        for (unsigned i = 0; i < answer->value_count; i++) {
            const QuestionPoint *point = &answer->points[i];
            double x = x_of(picture, panel, along_values(picture, i, 0), 0);

            if (roundness(answer, point) == rank &&
                write_apart(picture, taken, CANVAS_SMALL, CANVAS_INK, x,
                            picture->bottom + 14, point->label)) {
                canvas_shape(picture->canvas, CANVAS_THIN, CANVAS_GREY, x,
                             picture->bottom, x, picture->bottom + 5);
                named++;
            }
        }
    }
}

/* Shades the side on which runs miss. The label stands outside of the panel,
 * where it covers nothing. */
static void
draw_limit(const Picture *picture, const Panel *panel)
{
    double place = along_measure(panel, panel->limit);
    double y = y_of(picture, 0, place);
    g_autofree char *value = question_words_exact(panel->unit, panel->limit);
    g_autofree char *text = g_strconcat("limit ", value, NULL);
    double half = canvas_width(CANVAS_BOLD, text) / 2;

    draw(picture, panel, CANVAS_BOX, 0xFCF1F2, AT(0, place),
         AT(1, !panel->at_least));
    draw(picture, panel, CANVAS_DASHED, CANVAS_RED, AT(0, place), AT(1, place));
    if (picture->panels.rows) {
        canvas_text(picture->canvas, CANVAS_BOLD, CANVAS_CENTRE, CANVAS_RED,
                    CLAMP(x_of(picture, panel, 0, place), panel->left + half,
                          panel->right - half),
                    picture->top - 10, text);
        return;
    }
    canvas_text(picture->canvas, CANVAS_SMALL, CANVAS_RIGHT, CANVAS_RED,
                panel->left - 6, y - 14, "limit");
    canvas_text(picture->canvas, CANVAS_SMALL, CANVAS_RIGHT, CANVAS_RED,
                panel->left - 6, y, value);
}

/* Writes the number of a row above its mark, if there is room. */
static void
write_middle(const Picture *picture, const Panel *panel, const Marks *marks,
             double at, bool at_least)
{
    const QuestionAnswer *answer = picture->answer;
    double height = (picture->bottom - picture->top) / answer->value_count /
                    answer->case_count;
    double x =
        x_of(picture, panel, at,
             along_measure(panel, isnan(marks->middle) ? 0 : marks->middle));
    double y = y_of(picture, at, 0) - MIN(height * 0.3 + 4, 22), half;
    g_autofree char *number = text_of(picture, panel, marks->middle, NAN);
    g_autoptr(GString) text = g_string_new(at_least       ? "≥ "
                                           : marks->rough ? "≈ "
                                                          : "");

    if (isnan(marks->middle)) {
        g_string_assign(text, "baseline");
    } else if (panel->kind == PANEL_SHARE) {
        g_string_printf(text, "%u of %u", marks->hits, marks->seeds);
    } else {
        g_string_append(text, number);
    }
    if (fabs(marks->relative) >= 0.005 && fabs(marks->relative) < 0.995 &&
        panel->unit != CRITERION_FRACTION) {
        g_string_append_printf(text, " (%s%.0f %%)",
                               marks->relative < 0 ? "−" : "+",
                               100 * fabs(marks->relative));
    }
    half = canvas_width(CANVAS_BOLD, text->str) / 2;
    x = CLAMP(x, panel->left + half, panel->right - half);
    if (height >= 34) {
        canvas_shape(picture->canvas, CANVAS_PATCH, 0xFFFFFF, x - half - 2,
                     y - 8, x + half + 2, y + 8);
        canvas_text(picture->canvas, CANVAS_BOLD, CANVAS_CENTRE, CANVAS_INK, x,
                    y, text->str);
    }
}

static void
draw_case(Picture *picture, const Panel *panel, unsigned number)
{
    const QuestionAnswer *answer = picture->answer;
    const QuestionCase *one = &answer->cases[number];
    double pixels = picture->panels.rows ? picture->bottom - picture->top
                                         : panel->right - panel->left;
    double spread =
        picture->panels.rows
            ? MIN(22 / pixels, 0.25 / answer->value_count / answer->case_count)
            : 4 / pixels;
    double before[2] = {NAN, NAN};
    unsigned colour = colours[number];

    for (unsigned i = 0; i < answer->value_count; i++) {
        const QuestionPoint *point = &one->points[i];
        g_auto(Marks) marks =
            question_panels_marks(&picture->panels, panel, point);
        double at = along_values(picture, i, number);
        double middle[2] = {at, along_measure(panel, marks.middle)};
        QuestionTally tally = question_answer_total(point);
        unsigned lower_bounds = 0;
        double hollow = 0;

        for (unsigned k = 0; k < marks.dots->len; k++) {
            QuestionReading dot = g_array_index(marks.dots, QuestionReading, k);
            double place[2] = {at + spread * (fmod(k * 0.618, 1) - 0.5),
                               along_measure(panel, dot.value)};

            /* Time-outs are all alike, and their triangles must stay hollow. */
            if (dot.at_least && lower_bounds++ > 0 &&
                fabs(place[1] - hollow) < 0.02) {
                continue;
            }
            hollow = dot.at_least ? place[1] : hollow;
            draw(picture, panel, dot.at_least ? CANVAS_TRIANGLE : CANVAS_DOT,
                 dot.at_least ? colour : colour | FAINT, place, place);
        }
        picture->at_least |= lower_bounds > 0;
        if (tally.failed + tally.unknown > 0) {
            picture->failed |= tally.failed > 0;
            picture->unknown |= tally.failed == 0;
            draw(picture, panel, CANVAS_CROSS,
                 tally.failed > 0 ? CANVAS_RED : CANVAS_GREY, AT(at, 0.97),
                 AT(at, 0.97));
        }
        if (panel->kind == PANEL_CHANGE && i == picture->panels.base) {
            write_middle(picture, panel, &marks, at, false);
        }
        if (isnan(marks.middle)) {
            continue;
        }
        if (!isnan(marks.interval.low)) {
            picture->intervals = true;
            draw(picture, panel,
                 panel->kind == PANEL_SHARE ? CANVAS_THIN : CANVAS_THICK,
                 panel->kind == PANEL_SHARE ? colour : CANVAS_INK,
                 AT(at, along_measure(panel, marks.interval.low)),
                 AT(at, along_measure(panel, marks.interval.high)));
        }
        if (picture->panels.rows) {
            write_middle(picture, panel, &marks, at,
                         lower_bounds > 0 && panel->kind == PANEL_VALUES);
        } else if (!isnan(before[0])) {
            bool dashed = 2 * lower_bounds > marks.dots->len;

            picture->dashes |= dashed;
            draw(picture, panel, dashed ? CANVAS_DASHED : CANVAS_THICK, colour,
                 before, middle);
        }
        if (picture->panels.rows || point->chosen ||
            panel->kind == PANEL_SHARE) {
            draw(picture, panel, CANVAS_MARK, colour, middle, middle);
        }
        memcpy(before, middle, sizeof(before));
    }
}

/* Marks the answer of a case: its rows, or its part of the scale. */
static void
draw_choice(Picture *picture, const Panel *panel, unsigned number,
            GArray **taken)
{
    const QuestionAnswer *answer = picture->answer;
    const QuestionCase *one = &answer->cases[number];
    const QuestionPoint *first = NULL, *last = NULL;
    double half = 0.4 / answer->value_count / answer->case_count, from, to,
           middle;
    unsigned colour = answer->case_count > 1 ? colours[number] : CANVAS_GREEN;
    const char *text;

    for (unsigned i = 0; i < answer->value_count; i++) {
        const QuestionPoint *point = &one->points[i];
        double at = along_values(picture, i, number);

        if (!point->chosen) {
            continue;
        }
        if (picture->panels.rows) {
            draw(picture, panel, CANVAS_BOX, 0xD8000000 | CANVAS_GREEN,
                 AT(at - half, 0), AT(at + half, 1));
        }
        first = first ?: point;
        last = point;
    }
    if (picture->panels.rows || first == NULL) {
        return;
    }
    picture->band |= first != last;
    from = along_values(picture, first->index, number);
    to = along_values(picture, last->index, number);
    middle = along_values(picture, one->best->index, number);
    draw(picture, panel, CANVAS_BOX, 0xD8000000 | colour, AT(from - 0.008, 0),
         AT(to + 0.008, 1));
    draw(picture, panel, CANVAS_THIN, colour, AT(middle, 0), AT(middle, 1));
    text = one->best->label;
    half = canvas_width(CANVAS_BOLD, text) / 2;
    middle = MAX(x_of(picture, panel, middle, 0), panel->left + half);
    for (unsigned line = 0; line < answer->case_count; line++) {
        if (write_apart(picture, taken[line], CANVAS_BOLD, colour, middle,
                        picture->top - 10 - 16 * line, text)) {
            picture->choice_lines = MAX(picture->choice_lines, line + 1);
            break;
        }
    }
}

static char *
heading_of(const Picture *picture, const Panel *panel)
{
    const QuestionAnswer *answer = picture->answer;
    const QuestionMeasure *measure = &answer->measures[panel->measure];
    g_autofree char *limit = NULL;

    if (panel->kind == PANEL_CHANGE) {
        return g_strconcat("change against ",
                           answer->points[picture->panels.base].label, NULL);
    }
    if (panel->kind == PANEL_VALUES || measure->yes_or_no) {
        return g_strconcat(measure->title,
                           panel->logarithmic ? " (log scale)" : "", NULL);
    }
    if (panel->measure == QUESTION_GOAL ||
        (measure->bound == 0 && measure->metric != NULL)) {
        return g_strconcat("seeds with ", measure->title, NULL);
    }
    limit = question_words_limit(answer, panel->measure);
    return g_strconcat("seeds that break the limit “", limit, "”", NULL);
}

/* Writes @text from @y down, and returns the height after it. */
static double
write_folded(const Picture *picture, CanvasFont font, unsigned colour, double x,
             double y, double width, const char *text)
{
    g_auto(GStrv) lines = canvas_fold(font, text, width);
    double height = canvas_line_height(font);

    for (char **line = lines; *line != NULL; line++) {
        canvas_text(picture->canvas, font, CANVAS_LEFT, colour, x,
                    y + height / 2, *line);
        y += height;
    }
    return y;
}

/* Writes a line for each limit without a panel. Returns the height after it. */
static double
write_undrawn(const Picture *picture, double y)
{
    const QuestionAnswer *answer = picture->answer;

    for (unsigned i = 0; i < answer->question->limit_count; i++) {
        g_autofree char *limit = question_words_limit(answer, i);
        g_autofree char *text = NULL;
        unsigned missed = 0, judged = 0;

        if (picture->panels.drawn[i]) {
            continue;
        }
        for (const QuestionPoint *point = answer->points;
             point < answer->points_end; point++) {
            QuestionTally tally = question_answer_tally(point, 0, i);

            missed += tally.missed;
            judged += tally.judged;
        }
        text = g_strdup_printf(
            "The limit “%s” holds in %u of %u runs of all values.", limit,
            judged - missed, judged);
        y = write_folded(picture, CANVAS_PLAIN, CANVAS_GREY, MARGIN, y,
                         CANVAS_WIDTH - 2 * MARGIN, text);
    }
    return y;
}

/* Writes the title and the legend. Returns the height at which they end. */
static double
write_head(const Picture *picture)
{
    const QuestionAnswer *answer = picture->answer;
    const YamlNode *asked = scenario_read_given(
        yaml_tree_root(answer->question->keys->tree), "title");
    g_autofree char *violations = question_words_violations(answer);
    g_autofree char *title = question_words_title(answer);
    double width = CANVAS_WIDTH - 2 * MARGIN, x = MARGIN, y = 14;
    bool brief = canvas_width(CANVAS_TITLE, title) < 3.7 * width;

    y = write_folded(picture, CANVAS_BOLD, CANVAS_RED, x, y, width,
                     violations ?: "");
    y = write_folded(picture, brief ? CANVAS_TITLE : CANVAS_BOLD, CANVAS_INK, x,
                     y, width, title);
    if (asked != NULL && asked->text != NULL && strlen(asked->text) < 250) {
        y = write_folded(picture, CANVAS_PLAIN, CANVAS_GREY, x, y + 2, width,
                         asked->text);
    }
    y = write_undrawn(picture, y);
    for (unsigned i = 0; i < answer->case_count; i++) {
        g_autofree char *pile_up =
            question_words_pile_up(answer, &answer->cases[i]);

        y = write_folded(picture, CANVAS_PLAIN, CANVAS_GREY, x, y, width,
                         pile_up ?: "");
    }
    for (unsigned i = 0; answer->case_count > 1 && i < answer->case_count;
         i++) {
        const char *name = answer->cases[i].words;
        double own = canvas_width(CANVAS_PLAIN, name) + 40;

        if (i == 0 || x + own > CANVAS_WIDTH) {
            x = MARGIN;
            y += 19;
        }
        canvas_shape(picture->canvas, CANVAS_THICK, colours[i], x, y - 6,
                     x + 18, y - 6);
        canvas_text(picture->canvas, CANVAS_PLAIN, CANVAS_LEFT, CANVAS_INK,
                    x + 24, y - 6, name);
        x += own;
    }
    return y + 10;
}

/* Writes the names of the rows if @write is set. Returns their width. */
static double
write_rows(const Picture *picture, bool write)
{
    const QuestionAnswer *answer = picture->answer;
    double width =
        MIN(canvas_width(CANVAS_SMALL, answer->key_words ?: ""), 180);

    if (write) {
        write_folded(picture, CANVAS_SMALL, CANVAS_GREY, MARGIN,
                     picture->top - (width < 180 ? 18 : 34), 181,
                     answer->key_words ?: "");
    }
    for (unsigned i = 0; i < answer->value_count; i++) {
        const QuestionPoint *point = &answer->cases->points[i];
        bool chosen = answer->case_count == 1 && point->chosen;
        CanvasFont font = chosen ? CANVAS_BOLD : CANVAS_PLAIN;
        g_auto(GStrv) lines = canvas_fold(font, point->label,
                                          answer->value_count > 8 ? 300 : 180);
        double height = canvas_line_height(font);
        double y = y_of(picture, (i + 0.5) / answer->value_count, 0) -
                   height * (g_strv_length(lines) - 1) / 2;

        for (unsigned k = 0; lines[k] != NULL; k++) {
            width = MAX(width, canvas_width(font, lines[k]));
            if (write) {
                canvas_text(picture->canvas, font, CANVAS_RIGHT,
                            chosen ? CANVAS_GREEN : CANVAS_INK,
                            picture->panels.all->left - 10, y + k * height,
                            lines[k]);
            }
        }
    }
    return width;
}

/* Returns the length of all runs, or NULL if it is not fixed. */
static const char *
duration_of(const Question *question)
{
    const YamlNode *root = yaml_tree_root(question->keys->tree);
    const YamlNode *duration = scenario_read_given(root, "duration");

    for (unsigned i = 0; i < question->variants->len; i++) {
        char **set = g_array_index(question->variants, SweepVariant, i).sets;

        for (; *set != NULL; set++) {
            duration = g_str_has_prefix(*set, "duration=") ? NULL : duration;
        }
    }
    return duration != NULL && scenario_read_given(root, "end_when") == NULL
               ? duration->text
               : NULL;
}

/* Explains the marks that the picture has. */
static void
write_caption(const Picture *picture)
{
    const QuestionAnswer *answer = picture->answer;
    g_autoptr(GString) text = g_string_new(NULL);
    const char *duration = duration_of(answer->question);
    unsigned least = G_MAXUINT, most = 0;
    bool means = false, limits = false, allows = false;
    double width = CANVAS_WIDTH - 2 * MARGIN;

    for (const Panel *panel = picture->panels.all;
         panel < picture->panels.all + picture->panels.count; panel++) {
        allows |= panel->kind == PANEL_SHARE && panel->limit > 0;
        means |= panel->kind == PANEL_VALUES && panel->measure == QUESTION_GOAL;
        limits |=
            panel->kind == PANEL_VALUES && panel->measure != QUESTION_GOAL;
    }
    for (const QuestionPoint *point = answer->points;
         point < answer->points_end; point++) {
        for (unsigned i = 0; i < picture->panels.count; i++) {
            unsigned from =
                question_answer_shown(point, picture->panels.all[i].measure);
            unsigned runs =
                question_answer_tally(point, from, QUESTION_ANY).runs;

            least = runs > 0 ? MIN(least, runs) : least;
            most = MAX(most, runs);
        }
    }
    g_string_assign(text, "Simulated with ");
    if (least < most) {
        g_string_append_printf(text, "%u to ", least);
    }
    g_string_append_printf(text, "%u seeds for each value%s%s.", most,
                           duration != NULL ? ", in runs of " : "",
                           duration ?: "");
    if (allows) {
        g_string_append_printf(text, " A choice must prove a share of %g %%.",
                               100 * answer->question->share);
    }
    if (means || limits) {
        g_string_append_printf(
            text, " Small dots are seeds; %s %s%s",
            picture->panels.rows ? "large ones are" : "lines join",
            means ? "means" : "", means && limits ? " (left) and " : "");
        if (limits) {
            g_string_append_printf(text, "the values that %g %% of them keep",
                                   100 * answer->question->share);
        }
        g_string_append_c(text, '.');
    }
    g_string_append(text,
                    picture->intervals ? " Bars are 95 % intervals." : "");
    if (picture->at_least) {
        g_string_append(text, picture->dashes ? " △ and dashes: lower bounds."
                                              : " △ is only a lower bound.");
    }
    g_string_append(
        text, picture->band ? " The band spans values that are as good." : "");
    g_string_append(text, picture->failed ? " Red ×: violated." : "");
    g_string_append(text,
                    picture->unknown ? " Grey ×: runs without a verdict." : "");
    write_folded(picture, CANVAS_SMALL, CANVAS_GREY, MARGIN,
                 CANVAS_HEIGHT -
                     (canvas_width(CANVAS_SMALL, text->str) > width ? 35 : 25),
                 width, text->str);
}

/* Places the panels below @y, and writes their headings. */
static void
place_panels(Picture *picture, double y)
{
    double left =
        MARGIN + (picture->panels.rows ? write_rows(picture, false) + 10 : 0);
    double gap = picture->panels.rows ? 26 : 16,
           tics = picture->panels.rows ? 0 : 52;
    double width = (CANVAS_WIDTH - MARGIN - left + gap) / picture->panels.count;

    picture->top = y;
    for (unsigned i = 0; i < picture->panels.count; i++) {
        Panel *panel = &picture->panels.all[i];
        g_autofree char *heading = heading_of(picture, panel);

        panel->left = left + i * width + tics;
        panel->right = left + (i + 1) * width - gap;
        picture->top =
            fmax(picture->top,
                 write_folded(picture, CANVAS_PLAIN, CANVAS_INK,
                              panel->left - tics, y, width - gap, heading));
    }
    picture->top += 5 + 16 * picture->choice_lines;
    picture->bottom = CANVAS_HEIGHT - (picture->panels.rows ? 60 : 78);
}

static void
draw_all(Picture *picture)
{
    const QuestionAnswer *answer = picture->answer;
    g_autoptr(GPtrArray) lines =
        g_ptr_array_new_with_free_func((GDestroyNotify)g_array_unref);
    g_autoptr(GArray) tics = new_spans();

    for (unsigned i = 0; i < answer->case_count; i++) {
        g_ptr_array_add(lines, new_spans());
    }
    g_string_truncate(picture->canvas, 0);
    place_panels(picture, write_head(picture));
    if (picture->panels.rows) {
        write_rows(picture, true);
    } else {
        g_autofree char *key =
            g_strconcat(answer->key_words,
                        has_log_values(answer) ? " (log scale)" : "", NULL);

        canvas_text(picture->canvas, CANVAS_PLAIN, CANVAS_CENTRE, CANVAS_INK,
                    (picture->panels.all->left + CANVAS_WIDTH - MARGIN) / 2,
                    picture->bottom + 34, key);
    }
    for (const Panel *panel = picture->panels.all;
         panel < picture->panels.all + picture->panels.count; panel++) {
        if (!isnan(panel->limit)) {
            draw_limit(picture, panel);
        }
        draw_scale(picture, panel, tics);
        if (!picture->panels.rows) {
            draw_value_tics(picture, panel, tics);
        }
        for (unsigned i = 0; i < answer->case_count; i++) {
            draw_choice(picture, panel, i, (GArray **)lines->pdata);
            draw_case(picture, panel, i);
        }
    }
    write_caption(picture);
}

bool
question_picture(const QuestionAnswer *answer, const char *folder,
                 GError **error)
{
    g_autoptr(GString) canvas = g_string_new(NULL);
    Picture picture = {.answer = answer,
                       .canvas = canvas,
                       .panels = question_panels_choose(answer),
                       .choice_lines = 1};

    /* The first pass finds the room that the labels of the choices need. */
    draw_all(&picture);
    draw_all(&picture);
    return canvas_draw(canvas, folder, error);
}
