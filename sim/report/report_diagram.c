/* SPDX-License-Identifier: Apache-2.0 */
/* A row has the events of one host at one moment, usually one step. The
 * distance between rows is always the same and does not show time, because only
 * the order matters: which node knew what before which other (Lamport, "Time,
 * clocks, and the ordering of events", 1978). All clients share one lifeline
 * without rows. */
#include "sim/report/report_diagram.h"

#include <inttypes.h>
#include <string.h>

#include "sim/report/report_diagram_private.h"
#include "sim/report/report_words.h"
#include "sim/util/html.h"

#define WIDTH      900u
#define ROWS_MAX   72u
#define ROWS_ONSET 18u /* how many come before the beginning of a failure */
#define LANES_ROOM 330.0
#define LANE_MAX   58.0
#define HEAD_WIDTH 30.0
#define LETTER     6.1 /* the average width of a letter */
#define BOLD       6.9

static void read_lines(Diagram *diagram);
static void group_rows(Diagram *diagram);
static bool is_major(const Diagram *diagram, const Row *row);
static void choose_rows(Diagram *diagram);
static unsigned find_end(const Diagram *diagram);
static bool talks_to_clients(const Diagram *diagram, const Row *row);
static void draw_heads(const Diagram *diagram);
static void draw_lifelines(const Diagram *diagram);
static void draw_lifeline(const Diagram *diagram, NodeId node);
static void draw_syncs(const Diagram *diagram);
static void draw_sync(const Diagram *diagram, const Row *row,
                      const ReportEvent *sync);
static void draw_row(const Diagram *diagram, const Row *row);
static void clip(GString *words, glong letters);
static void draw_dot(const Diagram *diagram, const Row *row);
static const char *violated(const Diagram *diagram, const Row *row);
static void draw_verdict(const Diagram *diagram);
static void draw_onset(const Diagram *diagram);
static double words_x(const Diagram *diagram);
static double bottom(const Diagram *diagram);

bool
report_diagram(GString *out, const ReportData *data)
{
    Diagram diagram = {.out = out, .data = data};
    bool any;

    diagram.lines = g_array_new(FALSE, TRUE, sizeof(ReportLine));
    diagram.rows = g_array_new(FALSE, TRUE, sizeof(Row));
    diagram.shown = g_array_new(FALSE, TRUE, sizeof(unsigned));
    diagram.arrows = g_array_new(FALSE, TRUE, sizeof(Arrow));
    diagram.lane_width = MIN(LANES_ROOM / (data->node_count + 1), LANE_MAX);
    read_lines(&diagram);
    group_rows(&diagram);
    choose_rows(&diagram);
    any = diagram.shown->len > 0;
    if (any) {
        g_string_append_printf(
            out,
            "<div class=\"scroll\"><svg id=\"diagram\" class=\"wide\" "
            "viewBox=\"0 0 %u %.0f\" style=\"--life:%.1f\" role=\"img\" "
            "aria-label=\"Messages "
            "between nodes, time downwards\">\n",
            WIDTH, bottom(&diagram) + 26, MIN(5, diagram.lane_width * 0.7));
        for (unsigned i = 0; i < diagram.shown->len; i++) {
            draw_row(&diagram, row_shown(&diagram, i));
        }
        draw_heads(&diagram);
        draw_lifelines(&diagram);
        draw_syncs(&diagram);
        for (unsigned i = 0; i < diagram.shown->len; i++) {
            report_diagram_arrows(&diagram, row_shown(&diagram, i));
        }
        for (unsigned i = 0; i < diagram.shown->len; i++) {
            draw_dot(&diagram, row_shown(&diagram, i));
        }
        draw_verdict(&diagram);
        draw_onset(&diagram);
        g_string_append(out, "</svg></div>\n<p class=\"note\">");
        g_string_append(out,
                        "Each row is an event. The distance between rows "
                        "does not show time. Where messages crowd, an arrow "
                        "has only its tip until you point at it.");
        if (diagram.left_out > 0) {
            g_string_append_printf(out, " %u %s left out.", diagram.left_out,
                                   diagram.left_out == 1
                                       ? "event of a client or timer is"
                                       : "events of clients and timers are");
        }
        g_string_append(out, "</p>\n");
    }
    g_array_unref(diagram.lines);
    g_array_unref(diagram.rows);
    g_array_unref(diagram.shown);
    g_array_unref(diagram.arrows);
    return any;
}

static void
read_lines(Diagram *diagram)
{
    const char *at = diagram->data->events;

    while (at != NULL && *at != '\0') {
        size_t size = strcspn(at, "\n");
        ReportLine line = {.text = at, .size = size};

        if (report_event_parse(at, size, &line.event)) {
            g_array_append_val(diagram->lines, line);
        }
        at += size + (at[size] == '\n');
    }
}

static void
group_rows(Diagram *diagram)
{
    Row row = {0};

    for (unsigned i = 0; i < diagram->lines->len; i++) {
        const ReportEvent *event =
            &g_array_index(diagram->lines, ReportLine, i).event;

        if (row.count == 0 || event->at != row.at || event->cell != row.cell) {
            if (row.count > 0) {
                g_array_append_val(diagram->rows, row);
            }
            row = (Row){.at = event->at, .cell = event->cell, .first = i};
        }
        row.count++;
    }
    if (row.count > 0) {
        g_array_append_val(diagram->rows, row);
    }
}

static bool
is_major(const Diagram *diagram, const Row *row)
{
    for (unsigned i = 0; i < row->count; i++) {
        const ReportEvent *event = &line_of(diagram, row, i)->event;

        switch (event->kind) {
        case REPORT_OTHER:
        case REPORT_TIMER:
            break;
        case REPORT_RECEIVE:
        case REPORT_SEND:
        case REPORT_WAIT:
        case REPORT_DROP:
            /* Without operations, only messages show what clients do. */
            if ((event->peer <= diagram->data->node_count ||
                 !report_data_has_operations(diagram->data)) &&
                event->cell <= diagram->data->node_count) {
                return true;
            }
            break;
        default:
            return event->cell <= diagram->data->node_count;
        }
    }
    return false;
}

/* Chooses the last important rows, and the very last one of any node. */
static void
choose_rows(Diagram *diagram)
{
    unsigned end = find_end(diagram);
    unsigned count = 0, from = end;
    bool last = true;

    while (from > 0 && count < ROWS_MAX) {
        Row *row = &g_array_index(diagram->rows, Row, from - 1);

        row->major = is_major(diagram, row) ||
                     (last && row->cell <= diagram->data->node_count);
        last = last && !row->major;
        count += row->major;
        diagram->left_out += !row->major;
        from--;
    }
    for (unsigned i = from; i < end; i++) {
        Row *row = &g_array_index(diagram->rows, Row, i);

        if (row->major) {
            row->shown = true;
            diagram->clients =
                diagram->clients || talks_to_clients(diagram, row);
            row->place = diagram->shown->len;
            g_array_append_val(diagram->shown, i);
        }
    }
}

/* Returns the number of the row after the last one to show. If the failure was
 * found long after it began, most rows are from its beginning. */
static unsigned
find_end(const Diagram *diagram)
{
    unsigned end = 0, count = 0;

    if (diagram->data->onset[0] == '\0') {
        return diagram->rows->len;
    }
    while (end < diagram->rows->len && count < ROWS_MAX - ROWS_ONSET) {
        const Row *row = &g_array_index(diagram->rows, Row, end++);

        count += row->at > diagram->data->since && is_major(diagram, row);
    }
    return end;
}

static bool
talks_to_clients(const Diagram *diagram, const Row *row)
{
    for (unsigned i = 0; i < row->count; i++) {
        if (line_of(diagram, row, i)->event.peer > diagram->data->node_count) {
            return true;
        }
    }
    return false;
}

/* If @first begins a group, writes its name once above all its lanes. */
static void
draw_group(const Diagram *diagram, NodeId first)
{
    const char *member = report_data_member(diagram->data, first) ?: "";
    size_t length = strcspn(member, ":");
    g_autoptr(GString) name = g_string_new_len(member, (gssize)length);
    NodeId last = first;
    double room;

    if (strcmp(member + length, ":1") != 0) {
        return;
    }
    while (last < diagram->data->node_count &&
           strncmp(report_data_member(diagram->data, last + 1) ?: "", member,
                   length + 1) == 0) {
        last++;
    }
    room = (last - first + 1) * diagram->lane_width - 4;
    clip(name, MAX((glong)(room / LETTER), 2));
    g_string_append_printf(
        diagram->out,
        "<path class=\"group\" d=\"M%.1f 10.5h%.1f\"/>"
        "<text class=\"group\" x=\"%.1f\" y=\"8\">",
        (lane_x(diagram, first) + lane_x(diagram, last) - room) / 2, room,
        (lane_x(diagram, first) + lane_x(diagram, last)) / 2);
    html_text(diagram->out, name->str);
    g_string_append(diagram->out, "</text>\n");
}

static void
draw_heads(const Diagram *diagram)
{
    unsigned count = diagram->data->node_count;
    unsigned step = 1 + (unsigned)(HEAD_WIDTH / diagram->lane_width);

    for (NodeId node = 1; node <= count; node++) {
        if (node % step == 1 % step &&
            (node + step <= count + 1 || step == 1 || !diagram->clients)) {
            g_string_append_printf(
                diagram->out,
                "<text class=\"head\" x=\"%.1f\" y=\"20\">n%u</text>\n",
                lane_x(diagram, node), node);
        }
        draw_group(diagram, node);
    }
    if (!diagram->clients) {
        return;
    }
    g_string_append_printf(
        diagram->out,
        "<text class=\"head faint\" x=\"%.1f\" y=\"20\">clients</text>\n"
        "<line class=\"life clients\" x1=\"%.1f\" x2=\"%.1f\" y1=\"24\" "
        "y2=\"%.0f\"/>\n",
        lane_x(diagram, count + 1), lane_x(diagram, count + 1),
        lane_x(diagram, count + 1), bottom(diagram));
}

static void
draw_lifelines(const Diagram *diagram)
{
    for (NodeId node = 1; node <= diagram->data->node_count; node++) {
        draw_lifeline(diagram, node);
    }
}

/* Draws a segment for each role, between the rows at which it changes. */
static void
draw_lifeline(const Diagram *diagram, NodeId node)
{
    const Row *first = row_shown(diagram, 0);
    const ReportRole *role =
        report_role_at(diagram->data, node, first->at > 0 ? first->at - 1 : 0);
    double from = 24;

    for (unsigned i = 0; i <= diagram->shown->len; i++) {
        bool end = i == diagram->shown->len;
        const Row *row = end ? NULL : row_shown(diagram, i);
        const ReportRole *now =
            end ? NULL : report_role_at(diagram->data, node, row->at);
        double to = end ? bottom(diagram) : row_y(row);
        unsigned was = role != NULL ? role->role : REPORT_ROLE_DOWN;

        if (!end && (now != NULL ? now->role : REPORT_ROLE_DOWN) == was) {
            continue;
        }
        g_string_append_printf(
            diagram->out,
            "<line class=\"life l%u\" x1=\"%.1f\" x2=\"%.1f\" y1=\"%.1f\" "
            "y2=\"%.1f\"><title>n%u: ",
            was, lane_x(diagram, node), lane_x(diagram, node), from, to, node);
        html_text(diagram->out, report_role_name(was));
        if (role != NULL && was < REPORT_ROLE_DOWN && role->term > 0) {
            html_printf(diagram->out, " of term %" PRIu64, role->term);
        }
        g_string_append(diagram->out, "</title></line>\n");
        from = to;
        role = now;
    }
}

static void
draw_syncs(const Diagram *diagram)
{
    for (unsigned i = 0; i < diagram->shown->len; i++) {
        const Row *row = row_shown(diagram, i);

        for (unsigned j = 0; j < row->count; j++) {
            const ReportLine *line = line_of(diagram, row, j);

            if (line->event.kind == REPORT_SYNC) {
                draw_sync(diagram, row, &line->event);
            }
        }
    }
}

/* Draws a bracket beside the lifeline for as long as the sync is not
 * durable. */
static void
draw_sync(const Diagram *diagram, const Row *row, const ReportEvent *sync)
{
    double x = lane_x(diagram, row->cell) - 8;
    double to = bottom(diagram);
    const char *class = "sync open";

    for (unsigned i = row->place + 1; i < diagram->shown->len; i++) {
        const Row *later = row_shown(diagram, i);

        for (unsigned j = 0; later->cell == row->cell && j < later->count;
             j++) {
            const ReportEvent *event = &line_of(diagram, later, j)->event;

            if (event->kind == REPORT_CRASH ||
                (event->kind == REPORT_DURABLE &&
                 event->number == sync->number)) {
                to = row_y(later);
                class = event->kind == REPORT_CRASH ? "sync gone" : "sync";
                i = diagram->shown->len;
                break;
            }
        }
    }
    g_string_append_printf(
        diagram->out,
        "<path class=\"%s\" d=\"M%.1f %.1fh-3V%.1fh3\"><title>n%u: sync "
        "#%" PRIu64 "%s</title></path>\n",
        class, x + 3, row_y(row), to, row->cell, sync->number,
        class[4] == '\0' ? "" : ", never durable");
}

/* Draws the time, the dot on the lifeline, and the description. */
static void
draw_row(const Diagram *diagram, const Row *row)
{
    GString *out = diagram->out;
    GString *words = g_string_new(NULL);
    double y = row_y(row);
    bool world = row->cell == 0;
    bool bad = violated(diagram, row) != NULL;
    const Row *before =
        row->place > 0 ? row_shown(diagram, row->place - 1) : NULL;

    report_words(words, line_of(diagram, row, 0), row->count,
                 diagram->data->node_count);
    clip(words,
         (glong)((WIDTH - words_x(diagram)) / (bad ? BOLD : LETTER)) - 3);
    g_string_append_printf(out, "<g class=\"row%s%s\"><title>",
                           world ? " world" : "", bad ? " bad" : "");
    for (unsigned i = 0; i < row->count; i++) {
        const ReportLine *line = line_of(diagram, row, i);

        html_text_size(out, line->text, line->size);
        g_string_append_c(out, '\n');
    }
    g_string_append_printf(
        out, "</title><rect x=\"0\" y=\"%.1f\" width=\"%u\" height=\"%u\"/>",
        y - ROW_HEIGHT / 2.0, WIDTH, ROW_HEIGHT);
    if (before == NULL || before->at != row->at) {
        g_string_append_printf(out,
                               "<text class=\"at\" x=\"78\" y=\"%.1f\">%.6f"
                               "</text>",
                               y + 4, (double)row->at / 1e9);
    }
    g_string_append_printf(out, "<text class=\"say\" x=\"%.1f\" y=\"%.1f\">",
                           words_x(diagram), y + 4);
    if (!world) {
        g_string_append_printf(out, "<tspan class=\"who\">n%u</tspan> ",
                               row->cell);
        if (report_data_member(diagram->data, row->cell) != NULL) {
            html_printf(out, "(%s) ",
                        report_data_member(diagram->data, row->cell));
        }
    }
    html_text(out, words->str);
    g_string_append(out, "</text></g>\n");
    g_string_free(words, TRUE);
}

/* Cuts off the text after @letters. Invalid UTF-8 is removed first, because its
 * letters cannot be counted. */
static void
clip(GString *words, glong letters)
{
    if (!g_utf8_validate(words->str, -1, NULL)) {
        g_autofree char *valid = g_utf8_make_valid(words->str, -1);

        g_string_assign(words, valid);
    }
    if (g_utf8_strlen(words->str, -1) > letters) {
        const char *end = g_utf8_offset_to_pointer(words->str, letters - 1);

        g_string_truncate(words, (gsize)(end - words->str));
        g_string_append(words, "…");
    }
}

/* Draws a dot above lifelines and arrows. A crash is a cross. */
static void
draw_dot(const Diagram *diagram, const Row *row)
{
    double x = lane_x(diagram, row->cell), y = row_y(row);
    bool crash = false;

    for (unsigned i = 0; i < row->count; i++) {
        ReportEventKind kind = line_of(diagram, row, i)->event.kind;

        crash = crash || kind == REPORT_CRASH || kind == REPORT_HALT;
    }
    if (row->cell == 0) {
        return;
    }
    if (crash) {
        g_string_append_printf(diagram->out,
                               "<path class=\"crash\" d=\"M%.1f %.1fl10 10m0 "
                               "-10l-10 10\"/>\n",
                               x - 5, y - 5);
    } else if (violated(diagram, row) != NULL) {
        g_string_append_printf(
            diagram->out,
            "<circle class=\"culprit\" cx=\"%.1f\" cy=\"%.1f\" r=\"7\"/>\n", x,
            y);
    } else {
        g_string_append_printf(
            diagram->out,
            "<circle class=\"dot\" cx=\"%.1f\" cy=\"%.1f\" r=\"3\"/>\n", x, y);
    }
}

/* Returns the check that this row violated, or NULL. */
static const char *
violated(const Diagram *diagram, const Row *row)
{
    JsonNode *array = json_read_member(diagram->data->run, "violations");

    for (unsigned i = 0; i < json_read_length(array); i++) {
        JsonNode *violation = json_read_item(array, i);

        if (JSON_NODE_HOLDS_OBJECT(violation) && row->cell != 0 &&
            json_read_count(violation, "at_ns") == row->at &&
            json_read_count(violation, "node") == row->cell) {
            return json_read_text_or(violation, "check", "?");
        }
    }
    return NULL;
}

/* Draws the violation below the last row, if the run stopped there. */
static void
draw_verdict(const Diagram *diagram)
{
    const Row *last = row_shown(diagram, diagram->shown->len - 1);
    const char *check = violated(diagram, last);

    if (check != NULL) {
        g_string_append_printf(
            diagram->out, "<text class=\"broken\" x=\"%.1f\" y=\"%.1f\">✗ ",
            words_x(diagram), row_y(last) + ROW_HEIGHT + 4);
        html_text(diagram->out, check);
        g_string_append(diagram->out, "</text>\n");
    }
}

/* Draws a line between the rows before and after the beginning of a failure. */
static void
draw_onset(const Diagram *diagram)
{
    unsigned place = 0;

    while (place < diagram->shown->len &&
           row_shown(diagram, place)->at <= diagram->data->since) {
        place++;
    }
    if (diagram->data->onset[0] != '\0' && place < diagram->shown->len) {
        double y = row_y(row_shown(diagram, place)) - ROW_HEIGHT / 2.0;

        g_string_append_printf(diagram->out,
                               "<path class=\"onset\" d=\"M0 %.1fH%u\">"
                               "<title>",
                               y, WIDTH);
        html_text(diagram->out, diagram->data->onset);
        g_string_append(diagram->out, "</title></path>\n");
    }
}

/* Returns the position beside the last lifeline. */
static double
words_x(const Diagram *diagram)
{
    return lane_x(diagram, diagram->data->node_count + diagram->clients) + 34;
}

static double
bottom(const Diagram *diagram)
{
    return TOP + (double)diagram->shown->len * ROW_HEIGHT;
}
