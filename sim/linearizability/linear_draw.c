/* SPDX-License-Identifier: Apache-2.0 */
/* The timeline of an explanation. Every begin and end gets a place of its own
 * on the axis, at least LEAST apart, so that what is before what can be seen
 * whatever the times are. */
#include "sim/linearizability/linear_draw.h"

#include <inttypes.h>
#include <string.h>

#include "sim/anomalies/anomaly_draw.h"
#include "sim/util/compare.h"

#define WIDTH  900
#define LEFT   104
#define RIGHT  24
#define TOP    96
#define ROW    26 /* and as many lanes of labels as it takes */
#define LANE   13
#define BAR    12
#define LEAST  4u /* weight of any gap, to that of the longest: */
#define MOST   20u
#define LETTER 7 /* width of one in a label, at most */
#define BOLD   8
#define DRAWN  40u /* bars, beside the one that no order explains */
#define LONG   48  /* letters of a label */

/* What a bar says stands above it, where it does not touch its neighbours'. */
typedef struct Label {
    int x;
    int lane; /* 0 is next to the bar */
} Label;

/* A unit of time, and how many of its decimals are nanoseconds. */
typedef struct Scale {
    const char *name;
    SimTime unit;
    int decimals;
} Scale;

static const Scale scales[] = {
    {"ns", 1, 0}, {"\302\265s", 1000, 3}, {"ms", SIM_MS, 6}, {"s", SIM_S, 9}};

typedef struct Draw {
    const LinearFailure *failure;
    GString *out;
    GArray *times;     /* SimTime, ascending, each once */
    GArray *xs;        /* int, of each */
    GArray *processes; /* uint64_t, ascending */
    int *tops;         /* y of each row, and of the end */
    Label *labels;     /* by bar */
    const Scale *scale;
    int decimals;
} Draw;

static void find_rows_and_times(Draw *draw);
static bool has_odd(const Draw *draw, uint64_t process);
static void place_times(Draw *draw);
static void choose_scale(Draw *draw);
static void place_labels(Draw *draw);
static int label_width(const LinearBar *bar);
static int x_of(const Draw *draw, SimTime time);
static int row_of(const Draw *draw, uint64_t process);
static void draw_head(Draw *draw, int height);
static uint64_t line_at(const Draw *draw, SimTime time);
static void draw_axis(Draw *draw, int bottom);
static void draw_row(Draw *draw, unsigned row);
static void draw_label(Draw *draw, const LinearBar *bar, const Label *label,
                       int y);
static void draw_bar(Draw *draw, const LinearBar *bar, int y);
static void draw_foot(Draw *draw, int y);
static void add_text(Draw *draw, int x, int y, const char *class,
                     const char *text, int letters);
static void add_once(GArray *array, uint64_t number);

char *
linear_draw_first(const Linear *linear)
{
    const GPtrArray *failures = linear_failures(linear);
    const Anomalies *anomalies = linear_anomalies(linear);
    const Anomaly *first =
        anomalies != NULL ? anomalies_next(anomalies, NULL) : NULL;

    return first != NULL       ? anomaly_draw(anomalies, first)
           : failures->len > 0 ? linear_draw(failures->pdata[0])
                               : NULL;
}

char *
linear_draw(const LinearFailure *failure)
{
    g_autoptr(GArray) bars = g_array_new(FALSE, FALSE, sizeof(LinearBar));
    LinearFailure drawn = *failure;
    Draw draw = {.failure = &drawn, .out = g_string_new(NULL)};
    int bottom;

    for (unsigned i = 0; i < failure->bars->len; i++) {
        const LinearBar *bar = &g_array_index(failure->bars, LinearBar, i);

        if (bar->last || i + DRAWN >= failure->bars->len) {
            g_array_append_val(bars, *bar);
        }
    }
    drawn.bars = bars;
    drawn.left_out += failure->bars->len - bars->len;
    draw.times = g_array_new(FALSE, FALSE, sizeof(SimTime));
    draw.xs = g_array_new(FALSE, FALSE, sizeof(int));
    draw.processes = g_array_new(FALSE, FALSE, sizeof(uint64_t));
    find_rows_and_times(&draw);
    place_times(&draw);
    choose_scale(&draw);
    place_labels(&draw);
    bottom = draw.tops[draw.processes->len];
    draw_head(&draw, bottom + 76);
    draw_axis(&draw, bottom);
    for (unsigned i = 0; i < draw.processes->len; i++) {
        draw_row(&draw, i);
    }
    draw_foot(&draw, bottom);
    g_string_append(draw.out, "</svg>\n");
    g_array_free(draw.times, TRUE);
    g_array_free(draw.xs, TRUE);
    g_array_free(draw.processes, TRUE);
    g_free(draw.tops);
    g_free(draw.labels);
    return g_string_free(draw.out, FALSE);
}

static void
find_rows_and_times(Draw *draw)
{
    const GArray *bars = draw->failure->bars;
    unsigned odd_rows = 0;

    for (unsigned i = 0; i < bars->len; i++) {
        const LinearBar *bar = &g_array_index(bars, LinearBar, i);

        add_once(draw->times, bar->from);
        add_once(draw->times, bar->to);
        add_once(draw->processes, bar->process);
    }
    add_once(draw->times, draw->failure->at);
    g_array_sort(draw->times, compare_u64);
    g_array_sort(draw->processes, compare_u64);
    /* Rows with what cannot be ordered come first. */
    for (unsigned i = 0; i < draw->processes->len; i++) {
        uint64_t process = g_array_index(draw->processes, uint64_t, i);

        if (has_odd(draw, process)) {
            g_array_remove_index(draw->processes, i);
            g_array_insert_val(draw->processes, odd_rows, process);
            odd_rows++;
        }
    }
}

static bool
has_odd(const Draw *draw, uint64_t process)
{
    const GArray *bars = draw->failure->bars;
    bool odd = false;

    for (unsigned i = 0; i < bars->len; i++) {
        const LinearBar *bar = &g_array_index(bars, LinearBar, i);

        odd = odd || (bar->odd && bar->process == process);
    }
    return odd;
}

static void
place_times(Draw *draw)
{
    uint64_t longest = 1, sum = 0, upto = 0;
    const SimTime *times = (const SimTime *)(const void *)draw->times->data;

    for (unsigned i = 1; i < draw->times->len; i++) {
        longest = MAX(longest, times[i] - times[i - 1]);
    }
    for (unsigned pass = 0; pass < 2; pass++) {
        upto = 0;
        for (unsigned i = 0; i < draw->times->len; i++) {
            int x;

            if (i > 0) {
                upto += LEAST + (uint64_t)((double)(times[i] - times[i - 1]) /
                                           (double)longest * (MOST - LEAST));
            }
            if (pass == 1) {
                x = LEFT + (int)(upto * (WIDTH - LEFT - RIGHT) / MAX(sum, 1));
                g_array_append_val(draw->xs, x);
            }
        }
        sum = upto;
    }
}

/* The unit that the last time has more than one of, with as many decimals as
 * tell the nearest two apart. */
static void
choose_scale(Draw *draw)
{
    const SimTime *times = (const SimTime *)(const void *)draw->times->data;
    SimTime last = times[draw->times->len - 1], least = SIM_S, step;

    draw->scale = &scales[0];
    for (unsigned i = 1; i < G_N_ELEMENTS(scales); i++) {
        draw->scale = last >= scales[i].unit ? &scales[i] : draw->scale;
    }
    for (unsigned i = 1; i < draw->times->len; i++) {
        least = MIN(least, times[i] - times[i - 1]);
    }
    step = draw->scale->unit;
    while (step > least && draw->decimals < draw->scale->decimals) {
        step /= 10;
        draw->decimals++;
    }
}

/* Each in the lowest lane of its row that is free there, the last one first:
 * then no line from a bar to its label crosses another label. */
static void
place_labels(Draw *draw)
{
    const GArray *bars = draw->failure->bars;
    unsigned rows = draw->processes->len;
    g_autofree int *free_to = g_new0(int, bars->len + 1); /* by lane */

    draw->tops = g_new0(int, rows + 1);
    draw->labels = g_new0(Label, bars->len);
    draw->tops[0] = TOP;
    for (unsigned row = 0; row < rows; row++) {
        int lanes = 1;

        free_to[0] = WIDTH;
        for (unsigned i = bars->len; i-- > 0;) {
            const LinearBar *bar = &g_array_index(bars, LinearBar, i);
            Label *label = &draw->labels[i];

            if (row_of(draw, bar->process) != (int)row) {
                continue;
            }
            label->x = MIN(x_of(draw, bar->from), WIDTH - 6 - label_width(bar));
            while (label->lane < lanes &&
                   free_to[label->lane] < label->x + label_width(bar)) {
                label->lane++;
            }
            for (int lane = 0; lane <= label->lane; lane++) {
                free_to[lane] = label->x;
            }
            lanes = MAX(lanes, label->lane + 1);
        }
        draw->tops[row + 1] = draw->tops[row] + ROW + lanes * LANE;
    }
}

static int
label_width(const LinearBar *bar)
{
    g_autofree char *valid = g_utf8_make_valid(bar->text, -1);
    int letters = (int)MIN(g_utf8_strlen(valid, -1), LONG);

    return (letters + 1) * (bar->odd ? BOLD : LETTER);
}

static int
x_of(const Draw *draw, SimTime time)
{
    for (unsigned i = 0; i < draw->times->len; i++) {
        if (g_array_index(draw->times, SimTime, i) == time) {
            return g_array_index(draw->xs, int, i);
        }
    }
    g_assert_not_reached();
}

static int
row_of(const Draw *draw, uint64_t process)
{
    int row = 0;

    while (g_array_index(draw->processes, uint64_t, row) != process) {
        row++;
    }
    return row;
}

static void
draw_head(Draw *draw, int height)
{
    const LinearFailure *failure = draw->failure;
    char text[256];

    g_string_append_printf(
        draw->out,
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" "
        "height=\"%d\" viewBox=\"0 0 %d %d\" font-family=\"sans-serif\" "
        "font-size=\"11\">\n<style>\n"
        "text{fill:#333}.h{font-size:15px;font-weight:bold}.s{fill:#666}"
        ".o{fill:#b3261e;font-weight:bold}.n{font-size:9px;fill:#fff}\n"
        "</style>\n<rect width=\"%d\" height=\"%d\" fill=\"#fff\"/>\n",
        WIDTH, height, WIDTH, height, WIDTH, height);
    g_snprintf(text, sizeof(text), "%s%s is not linearizable",
               failure->key != NULL ? "key " : "The history",
               failure->key != NULL ? failure->key : "");
    add_text(draw, 12, 24, "h", text, 90);
    g_snprintf(text, sizeof(text),
               "%u operation%s cannot be ordered (red). Line %" PRIu64
               " of the history is the first that shows it; %u earlier "
               "operations are not drawn.",
               failure->odd_count, failure->odd_count == 1 ? "" : "s",
               failure->prefix_lines, failure->left_out);
    add_text(draw, 12, 44, "s", text, 140);
}

/* Writes times where there is room for them, and marks the return that no order
 * explains. */
static void
draw_axis(Draw *draw, int bottom)
{
    int free_from = 0, x;
    char text[48];

    for (unsigned i = 0; i < draw->times->len; i++) {
        x = g_array_index(draw->xs, int, i);
        g_string_append_printf(
            draw->out,
            "<path d=\"M%d %dV%d\" stroke=\"#e4e4e4\" fill=\"none\"/>\n", x,
            TOP - 18, bottom);
        if (draw->failure->untimed) {
            g_snprintf(text, sizeof(text), "line %" PRIu64,
                       line_at(draw, g_array_index(draw->times, SimTime, i)));
        } else {
            g_snprintf(text, sizeof(text), "%.*f %s", draw->decimals,
                       (double)g_array_index(draw->times, SimTime, i) /
                           (double)draw->scale->unit,
                       draw->scale->name);
        }
        if (x >= free_from && x < WIDTH - RIGHT - 30) {
            add_text(draw, x, TOP - 22, "s", text, 20);
            free_from = x + (int)strlen(text) * LETTER + 12;
        }
    }
    x = x_of(draw, draw->failure->at);
    g_string_append_printf(draw->out,
                           "<path d=\"M%d %dV%d\" stroke=\"#b3261e\" "
                           "stroke-dasharray=\"4 3\" fill=\"none\"/>\n",
                           x, TOP - 18, bottom + 4);
}

/* Returns the line of the event at @time. */
static uint64_t
line_at(const Draw *draw, SimTime time)
{
    const GArray *bars = draw->failure->bars;

    for (unsigned i = 0; i < bars->len; i++) {
        const LinearBar *bar = &g_array_index(bars, LinearBar, i);

        if (bar->from == time) {
            return bar->line;
        }
        if (bar->ended && bar->to == time) {
            return bar->end_line;
        }
    }
    return draw->failure->line;
}

/* Returns a bar of the process in @row. */
static const LinearBar *
bar_of(const Draw *draw, unsigned row)
{
    const LinearBar *bar =
        (const LinearBar *)(const void *)draw->failure->bars->data;

    while (bar->process != g_array_index(draw->processes, uint64_t, row)) {
        bar++;
    }
    return bar;
}

static void
draw_row(Draw *draw, unsigned row)
{
    const LinearBar *first = bar_of(draw, row);
    g_autofree char *process =
        history_process_text(first->process, first->process_name);
    const GArray *bars = draw->failure->bars;
    int end = draw->tops[row + 1], y = end - ROW;
    char text[48];

    g_snprintf(text, sizeof(text), "%s%s",
               first->process_name != NULL ? "" : "process ", process);
    add_text(draw, 12, y + 14, "s", text, 14);
    g_string_append_printf(draw->out,
                           "<path d=\"M12 %dH%d\" stroke=\"#f0f0f0\"/>\n", end,
                           WIDTH - 12);
    for (unsigned i = 0; i < bars->len; i++) {
        const LinearBar *bar = &g_array_index(bars, LinearBar, i);

        if (row_of(draw, bar->process) == (int)row) {
            draw_label(draw, bar, &draw->labels[i], y);
            draw_bar(draw, bar, y);
        }
    }
}

/* Writes the label of a bar, with a thin line to it if other labels are in
 * between. */
static void
draw_label(Draw *draw, const LinearBar *bar, const Label *label, int y)
{
    int x = x_of(draw, bar->from), up = y + 2 - label->lane * LANE;

    if (label->lane > 0) {
        g_string_append_printf(draw->out,
                               "<path d=\"M%d %dV%d\" stroke=\"#999\"/>\n", x,
                               y + 6, up - 8);
    }
    add_text(draw, label->x + (label->lane > 0 && label->x == x ? 3 : 0), up,
             bar->odd ? "o" : "b", bar->text, LONG);
}

static void
draw_bar(Draw *draw, const LinearBar *bar, int y)
{
    int x = x_of(draw, bar->from), width = MAX(x_of(draw, bar->to) - x, 3);
    const char *fill = bar->odd ? "#c8463c" : bar->ended ? "#5b86b5" : "#fff";
    const char *edge = bar->odd ? "#8c1d18" : bar->ended ? "#3d648f" : "#999";
    g_autofree char *valid = g_utf8_make_valid(bar->text, -1);
    g_autofree char *escaped = g_markup_escape_text(valid, -1);
    g_autofree char *process =
        history_process_text(bar->process, bar->process_name);
    g_autofree char *shown = g_markup_escape_text(process, -1);
    char place[16];

    g_string_append_printf(
        draw->out,
        "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" rx=\"2\" "
        "fill=\"%s\" stroke=\"%s\"%s><title>",
        x, y + 6, width, BAR, fill, edge,
        bar->ended ? "" : " stroke-dasharray=\"3 2\"");
    for (const char *at = escaped; *at != '\0'; at++) {
        g_string_append_c(draw->out, (unsigned char)*at < 0x20 ? '?' : *at);
    }
    g_string_append_printf(draw->out,
                           ", process %s, line %" PRIu64 "</title></rect>\n",
                           shown, bar->line);
    if (!bar->ended) {
        /* The bar is open to the right: the operation may happen later. */
        g_string_append_printf(draw->out,
                               "<path d=\"M%d %dl6 %dl-6 %d\" fill=\"none\" "
                               "stroke=\"#999\"/>\n",
                               x + width + 2, y + 6, BAR / 2, BAR / 2);
    }
    g_snprintf(place, sizeof(place), "%u", bar->place);
    if (bar->place > 0 && bar->ended &&
        width >= 6 + (int)strlen(place) * LETTER) {
        add_text(draw, x + 3, y + 15, "n", place, 12);
    }
}

static void
draw_foot(Draw *draw, int y)
{
    const GPtrArray *states = draw->failure->states;
    GString *text = g_string_new("before the dashed line the state could be ");
    int x = MIN(x_of(draw, draw->failure->at), WIDTH - 260);

    add_text(draw, x, y + 16, "o", "no order explains this answer", 60);
    for (unsigned i = 0; i < states->len; i++) {
        g_string_append_printf(text, "%s%s", i > 0 ? " or " : "",
                               (const char *)states->pdata[i]);
    }
    if (draw->failure->under_way) {
        g_string_append(text, ", or what unfinished operations made of it");
    }
    if (states->len > 0) {
        add_text(draw, 12, y + 40, "b", text->str, 140);
    }
    add_text(
        draw, 12, y + 60, "s",
        "Numbers in bars: the order that explains the most operations. Dashed "
        "bars: may or may not have happened. Gaps are shortened.",
        160);
    g_string_free(text, TRUE);
}

/* Writes at most @letters of @text, without control characters. */
static void
add_text(Draw *draw, int x, int y, const char *class, const char *text,
         int letters)
{
    g_autofree char *valid = g_utf8_make_valid(text, -1);
    g_autofree char *escaped = NULL;
    char *shown = valid;
    glong length = g_utf8_strlen(valid, -1);

    for (char *at = valid; *at != '\0'; at++) {
        if ((unsigned char)*at < 0x20) {
            *at = '?';
        }
    }
    if (length > letters) {
        shown = g_utf8_substring(valid, 0, MAX(letters - 1, 1));
    }
    escaped = g_markup_escape_text(shown, -1);
    g_string_append_printf(draw->out,
                           "<text x=\"%d\" y=\"%d\" class=\"%s\">%s%s</text>\n",
                           x, y, class, escaped, shown != valid ? "…" : "");
    if (shown != valid) {
        g_free(shown);
    }
}

static void
add_once(GArray *array, uint64_t number)
{
    for (unsigned i = 0; i < array->len; i++) {
        if (g_array_index(array, uint64_t, i) == number) {
            return;
        }
    }
    g_array_append_val(array, number);
}
