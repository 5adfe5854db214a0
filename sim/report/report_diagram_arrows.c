/* SPDX-License-Identifier: Apache-2.0 */
/* Draws the messages of the diagram. */
#include "sim/report/report_diagram_private.h"
#include "sim/report/report_words.h"
#include "sim/util/html.h"

/* The most whole arrows side by side, and the most from one node to another.
 * More would merge into a black area. */
#define ARROWS_MAX  10u
#define BETWEEN_MAX 3u

static void draw_send(const Diagram *diagram, const Row *row,
                      const ReportLine *line);
static void draw_arrival(const Diagram *diagram, const Row *from,
                         const ReportLine *sent, const Row *to,
                         const ReportLine *arrived);
static bool take_room(const Diagram *diagram, const Row *from, const Row *to);
static bool is_said_before(const Diagram *diagram, const Row *row,
                           const ReportLine *line);
static void draw_stub(const Diagram *diagram, const Row *row,
                      const ReportLine *line);
static bool is_drawn_from(const Diagram *diagram, const Row *row,
                          const ReportEvent *event);
static bool same_message(const ReportEvent *left, const ReportEvent *right);
static void open_arrow(const Diagram *diagram, const char *class,
                       const ReportLine *line, const ReportLine *other);

void
report_diagram_arrows(const Diagram *diagram, const Row *row)
{
    for (unsigned i = 0; i < row->count; i++) {
        const ReportLine *line = line_of(diagram, row, i);

        if (line->event.kind == REPORT_SEND && line->event.peer != 0) {
            draw_send(diagram, row, line);
        } else if ((line->event.kind == REPORT_RECEIVE ||
                    line->event.kind == REPORT_DROP) &&
                   !is_drawn_from(diagram, row, &line->event)) {
            draw_stub(diagram, row, line);
        }
    }
}

static void
draw_send(const Diagram *diagram, const Row *row, const ReportLine *line)
{
    double x = lane_x(diagram, row->cell), y = row_y(row);
    double far = lane_x(diagram, line->event.peer);
    double end_x = x + (far - x) * 0.62, end_y = y + ROW_HEIGHT * 0.62;
    unsigned arrivals = 0;

    if (line->event.peer > diagram->data->node_count) {
        open_arrow(diagram, "client", line, NULL);
        g_string_append_printf(diagram->out,
                               "<path d=\"M%.1f %.1fL%.1f %.1f\"/></g>\n", x, y,
                               far - 3, y);
        return;
    }
    if (line->event.lost_size > 0) {
        open_arrow(diagram, "lost", line, NULL);
        g_string_append_printf(
            diagram->out,
            "<path d=\"M%.1f %.1fL%.1f %.1f\"/><path class=\"cross\" "
            "d=\"M%.1f %.1fl8 8m0 -8l-8 8\"/></g>\n",
            x, y, end_x, end_y, end_x - 4, end_y - 4);
        return;
    }
    for (unsigned i = row->place + 1; i < diagram->shown->len; i++) {
        const Row *later = row_shown(diagram, i);

        for (unsigned j = 0;
             later->cell == line->event.peer && j < later->count; j++) {
            const ReportLine *other = line_of(diagram, later, j);

            if ((other->event.kind == REPORT_DROP ||
                 other->event.kind == REPORT_RECEIVE) &&
                same_message(&line->event, &other->event)) {
                draw_arrival(diagram, row, line, later, other);
                arrivals++;
            }
        }
    }
    /* The trace does not tell when the handshake of a stream arrives. */
    if (arrivals == 0 && !is_said_before(diagram, row, line) &&
        g_strstr_len(line->text, (gssize)line->size, " of stream ") == NULL) {
        open_arrow(diagram, "flying", line, NULL);
        g_string_append_printf(diagram->out,
                               "<path d=\"M%.1f %.1fL%.1f %.1f\"/></g>\n", x, y,
                               end_x, end_y);
    }
}

static void
draw_arrival(const Diagram *diagram, const Row *from, const ReportLine *sent,
             const Row *to, const ReportLine *arrived)
{
    bool dropped = arrived->event.kind == REPORT_DROP;
    bool whole = take_room(diagram, from, to);
    double x = lane_x(diagram, from->cell), y = row_y(to);
    double side = lane_x(diagram, to->cell) > x ? -1 : 1;
    double tip = lane_x(diagram, to->cell) + side * 5;

    open_arrow(diagram, dropped ? "lost" : "arrived", sent, arrived);
    g_string_append_printf(diagram->out, "<path %sd=\"M%.1f %.1fL%.1f %.1f\"/>",
                           whole ? "" : "class=\"shaft\" ", x, row_y(from), tip,
                           y);
    if (!whole) {
        g_string_append_printf(
            diagram->out, "<path class=\"tip\" d=\"M%.1f %.1fL%.1f %.1f\"/>",
            tip + side * 14, y - 9, tip, y);
    }
    if (dropped) {
        g_string_append_printf(
            diagram->out,
            "<path class=\"cross\" d=\"M%.1f %.1fl8 8m0 -8l-8 8\"/>", tip - 4,
            y - 4);
    }
    g_string_append(diagram->out, "</g>\n");
}

/* Returns true if there is room for a whole arrow, and then notes it. Arrows
 * come in the order of their beginnings. */
static bool
take_room(const Diagram *diagram, const Row *from, const Row *to)
{
    const Arrow fresh = {from->cell, to->cell, to->place};
    unsigned all = 0, between = 0;

    for (unsigned i = 0; i < diagram->arrows->len; i++) {
        const Arrow *arrow = &g_array_index(diagram->arrows, Arrow, i);

        if (arrow->end > from->place) {
            all++;
            between += arrow->from == fresh.from && arrow->to == fresh.to;
        }
    }
    if (all >= ARROWS_MAX || between >= BETWEEN_MAX) {
        return false;
    }
    g_array_append_val(diagram->arrows, fresh);
    return true;
}

/* Returns true if a similar message to the same node at the same moment was
 * drawn. One line is enough for them. */
static bool
is_said_before(const Diagram *diagram, const Row *row, const ReportLine *line)
{
    const ReportLine *first = line_of(diagram, row, 0);

    return line > first && report_words_again(&line[-1].event, &line->event);
}

/* Draws the end of an arrow whose sender is not on the picture. */
static void
draw_stub(const Diagram *diagram, const Row *row, const ReportLine *line)
{
    double x = lane_x(diagram, row->cell), y = row_y(row);
    double far = lane_x(diagram, line->event.peer);
    double side = far > x ? 1 : -1;
    bool client = line->event.peer > diagram->data->node_count;

    open_arrow(diagram, client ? "client" : "arrived", line, NULL);
    if (client) {
        g_string_append_printf(diagram->out,
                               "<path d=\"M%.1f %.1fL%.1f %.1f\"/></g>\n", far,
                               y, x + 5, y);
    } else {
        g_string_append_printf(diagram->out,
                               "<path d=\"M%.1f %.1fL%.1f %.1f\"/></g>\n",
                               x + side * 24, y - 12, x + side * 5, y);
    }
}

static bool
is_drawn_from(const Diagram *diagram, const Row *row, const ReportEvent *event)
{
    for (unsigned i = 0; i < row->place; i++) {
        const Row *earlier = row_shown(diagram, i);

        for (unsigned j = 0; earlier->cell == event->peer && j < earlier->count;
             j++) {
            const ReportEvent *other = &line_of(diagram, earlier, j)->event;

            if (other->kind == REPORT_SEND && other->lost_size == 0 &&
                same_message(event, other)) {
                return true;
            }
        }
    }
    return false;
}

static bool
same_message(const ReportEvent *left, const ReportEvent *right)
{
    return left->message_number == right->message_number &&
           left->message_cell == right->message_cell;
}

/* Begins a group with the lines of the trace as its title. */
static void
open_arrow(const Diagram *diagram, const char *class, const ReportLine *line,
           const ReportLine *other)
{
    g_string_append_printf(diagram->out, "<g class=\"m %s\"><title>", class);
    html_text_size(diagram->out, line->text, line->size);
    if (other != NULL) {
        g_string_append_c(diagram->out, '\n');
        html_text_size(diagram->out, other->text, other->size);
    }
    g_string_append(diagram->out, "</title>");
}
