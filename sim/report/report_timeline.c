/* SPDX-License-Identifier: Apache-2.0 */
/* Everything with a time has its position as a share of the run (data-a,
 * data-b), which the page's script uses to zoom. The first positions are
 * written out, so that the page needs no script. */
#include "sim/report/report_timeline.h"

#include <inttypes.h>
#include <string.h>

#include "sim/report/report_others.h"
#include "sim/report/report_tests.h"
#include "sim/scenario/nemesis.h"
#include "sim/util/html.h"

#define WIDTH        900u
#define LEFT         58u /* without names of services */
#define NAME_LETTERS 24
#define RIGHT        12u
#define FAULT_HEIGHT 17u
#define AXIS_HEIGHT  34u
#define LANES_ROOM   832u /* lanes of faults get thinner to fit into it */
#define LANE_LEAST   4u
#define LANE_NAMED   13u /* a thinner lane has no room for names */
#define LETTER       6.1 /* the average width of a letter */
#define TICKS_MAX    9u
#define CROWD        4000u /* with more bands, the shortest are left out */
#define TEST_LANES                                                             \
    6u /* further tests that overlap are drawn on top of others */

/* Nodes with the same roles at the same times. */
typedef struct Row {
    NodeId first; /* 0: the row has `shares` */
    unsigned count;
} Row;

typedef struct Timeline {
    GString *out;
    const ReportData *data;
    double span;          /* nanoseconds */
    unsigned fault_lanes; /* rows that faults need without overlap */
    unsigned *lane_of;    /* by fault */
    GArray *rows;         /* Row */
    unsigned *row_of;     /* by node */
    GArray *shares;       /* ReportShare, in the last row; or NULL */
    unsigned left, width; /* of the bars */
    unsigned fault_height, node_height, nodes_top, axis_top;
} Timeline;

static void pack_nodes(Timeline *timeline);
static void pack_faults(Timeline *timeline);
static bool continues(const GArray *faults, unsigned before,
                      const ReportFault *fault);
static void draw_faults(const Timeline *timeline);
static void draw_nodes(const Timeline *timeline);
static void draw_shares(const Timeline *timeline);
static void draw_hits(const Timeline *timeline);
static unsigned draw_tests(Timeline timeline, GString *out);
static void draw_axis(const Timeline *timeline);
static void draw_onset(const Timeline *timeline);
static void draw_violations(const Timeline *timeline);
static void put_bar(const Timeline *timeline, const char *class, SimTime start,
                    SimTime end, double y, double height);
static void put_label(const Timeline *timeline, const char *class,
                      SimTime start, SimTime end, double y, const char *text,
                      double unless);
static double room_of(const char *text);
static double share(const Timeline *timeline, SimTime at);
static double place(const Timeline *timeline, SimTime at);

void
report_timeline(GString *out, const ReportData *data)
{
    Timeline timeline = {.out = out,
                         .data = data,
                         .span = data->end > 0 ? (double)data->end : 1};
    g_autoptr(GString) tests = g_string_new(NULL);
    unsigned height;

    timeline.lane_of = g_new0(unsigned, data->faults->len + 1);
    pack_faults(&timeline);
    pack_nodes(&timeline);
    timeline.left = LEFT;
    for (NodeId node = 1; data->has_commands && node <= data->node_count;
         node++) {
        size_t letters = MIN(strlen(data->names[node]), NAME_LETTERS);

        timeline.left = MAX(timeline.left, 7 * (unsigned)letters + 10);
    }
    timeline.width = WIDTH - timeline.left - RIGHT;
    timeline.fault_height = CLAMP(LANES_ROOM / MAX(timeline.fault_lanes, 1),
                                  LANE_LEAST, FAULT_HEIGHT);
    timeline.nodes_top = 22 + timeline.fault_lanes * timeline.fault_height +
                         (timeline.fault_lanes > 0 ? 8 : 0);
    timeline.node_height = timeline.rows->len > REPORT_OTHERS_ABOVE ? 11
                           : timeline.rows->len > 12                ? 17
                                                                    : 26;
    timeline.axis_top =
        timeline.nodes_top + timeline.rows->len * timeline.node_height + 4;
    timeline.axis_top += draw_tests(timeline, tests);
    height = timeline.axis_top + AXIS_HEIGHT;
    g_string_append_printf(
        out,
        "<div class=\"scroll\"><svg id=\"timeline\" class=\"wide\" viewBox=\"0 "
        "0 %u %u\" data-left=\"%u\" data-width=\"%u\" data-span=\"%.9f\" "
        "data-axis=\"%u\" role=\"img\" aria-label=\"Roles of each node and "
        "faults over virtual time\">\n",
        WIDTH, height, timeline.left, timeline.width,
        timeline.span / (double)charts_axis_unit((SimTime)timeline.span).size,
        timeline.axis_top);
    draw_faults(&timeline);
    draw_nodes(&timeline);
    draw_shares(&timeline);
    draw_hits(&timeline);
    g_string_append(out, tests->str);
    draw_axis(&timeline);
    draw_onset(&timeline);
    draw_violations(&timeline);
    g_string_append(out, "</svg></div>\n");
    g_free(timeline.lane_of);
    g_free(timeline.row_of);
    g_array_unref(timeline.rows);
    g_clear_pointer(&timeline.shares, g_array_unref);
}

/* Replaces the rows by those of a few nodes, and one for all others. */
static void
choose_nodes(Timeline *timeline)
{
    const ReportData *data = timeline->data;
    g_autofree bool *shown = g_new0(bool, data->node_count + 1);
    const Row others = {0, data->node_count - REPORT_OTHERS_SHOWN};

    timeline->shares = report_others(data, shown);
    g_array_set_size(timeline->rows, 0);
    for (NodeId node = 1; node <= data->node_count; node++) {
        timeline->row_of[node] =
            shown[node] ? timeline->rows->len : REPORT_OTHERS_SHOWN;
        g_array_append_vals(timeline->rows, &((Row){node, 1}), shown[node]);
    }
    g_array_append_val(timeline->rows, others);
}

/* In a large cluster, nodes that did the same all the time share a row. */
static void
pack_nodes(Timeline *timeline)
{
    const ReportData *data = timeline->data;
    g_autoptr(GHashTable) known =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    GString **bands = g_new(GString *, data->node_count + 1);

    timeline->rows = g_array_new(FALSE, FALSE, sizeof(Row));
    timeline->row_of = g_new0(unsigned, data->node_count + 1);
    for (NodeId node = 0; node <= data->node_count; node++) {
        bands[node] = g_string_new(NULL);
    }
    for (unsigned i = 0; i < data->roles->len; i++) {
        const ReportRole *role = &g_array_index(data->roles, ReportRole, i);

        g_string_append_printf(bands[role->node],
                               "%u %" PRIu64 " %" PRIu64 " %" PRIu64 "\n",
                               role->role, role->term, role->start, role->end);
    }
    for (unsigned i = 0; i < data->hits->len; i++) {
        const ReportHit *hit = &g_array_index(data->hits, ReportHit, i);

        g_string_append_printf(bands[hit->node], "%" PRIu64 " %" PRIu64 "\n",
                               hit->start, hit->end);
    }
    for (NodeId node = 1; node <= data->node_count; node++) {
        char *text = g_string_free(g_steal_pointer(&bands[node]), FALSE);
        unsigned row = GPOINTER_TO_UINT(g_hash_table_lookup(known, text));

        if (row == 0 || data->node_count <= REPORT_OTHERS_ABOVE) {
            const Row fresh = {node, 0};

            g_array_append_val(timeline->rows, fresh);
            row = timeline->rows->len;
        }
        g_hash_table_replace(known, text, GUINT_TO_POINTER(row));
        g_array_index(timeline->rows, Row, row - 1).count++;
        timeline->row_of[node] = row - 1;
    }
    g_string_free(bands[0], TRUE);
    g_free(bands);
    if (timeline->rows->len > REPORT_OTHERS_ABOVE && !data->has_commands) {
        choose_nodes(timeline);
    }
}

/* Puts each fault into the first lane without an overlap. The rest that
 * heal-core left of a fault stays in its lane. */
static void
pack_faults(Timeline *timeline)
{
    g_autofree SimTime *free_from = g_new0(SimTime, CROWD);
    const GArray *faults = timeline->data->faults;
    double gap = timeline->span / 300;

    for (unsigned i = 0; i < MIN(faults->len, CROWD); i++) {
        const ReportFault *fault = &g_array_index(faults, ReportFault, i);
        unsigned before = i;
        unsigned lane = 0;

        while (before > 0 && !continues(faults, before - 1, fault)) {
            before--;
        }
        if (before > 0) {
            lane = timeline->lane_of[before - 1];
        }
        while (before == 0 && free_from[lane] > fault->start) {
            lane++;
        }
        free_from[lane] = fault->end + (SimTime)gap;
        timeline->lane_of[i] = lane;
        timeline->fault_lanes = MAX(timeline->fault_lanes, lane + 1);
    }
}

static bool
continues(const GArray *faults, unsigned before, const ReportFault *fault)
{
    const ReportFault *other = &g_array_index(faults, ReportFault, before);

    return other->line == fault->line && other->end == fault->start;
}

static void
draw_faults(const Timeline *timeline)
{
    const GArray *faults = timeline->data->faults;
    GString *out = timeline->out;

    if (faults->len > 0) {
        g_string_append_printf(out,
                               "<text class=\"who\" x=\"%u\" y=\"34\">faults"
                               "</text>\n",
                               timeline->left - 8);
    }
    for (unsigned i = 0; i < MIN(faults->len, CROWD); i++) {
        const ReportFault *fault = &g_array_index(faults, ReportFault, i);
        unsigned height = timeline->fault_height;
        double y = 22 + (double)timeline->lane_of[i] * height;
        char number[24];
        const char *package = nemesis_of(fault_kind_find(fault->kind));
        g_autofree char *class = g_strdup_printf("fault f-%s", package);
        g_autofree char *on = g_strdup_printf("faultname on-f-%s", package);
        g_autofree char *text = report_data_fault(timeline->data, fault);
        g_autofree char *label =
            g_strdup_printf("#%" PRIu64 " %s", fault->line, text);

        g_string_append(out, "<g><title>");
        html_printf(out, "fault %" PRIu64 " of the plan: %s, ", fault->line,
                    text);
        html_time(out, fault->start, false);
        if (fault->end > fault->start) {
            g_string_append(out, " to ");
            html_time(out, fault->end, false);
        }
        g_string_append(out, "</title>");
        put_bar(timeline, class, fault->start, fault->end, y,
                height >= LANE_NAMED ? height - 2 : height - 1);
        if (height >= LANE_NAMED) {
            y += height / 2.0 + 2.5;
            put_label(timeline, on, fault->start, fault->end, y, label, 0);
            g_snprintf(number, sizeof(number), "#%" PRIu64, fault->line);
            put_label(timeline, on, fault->start, fault->end, y, number,
                      room_of(label));
        }
        g_string_append(out, "</g>\n");
    }
}

static void
draw_nodes(const Timeline *timeline)
{
    const ReportData *data = timeline->data;
    bool tall = timeline->node_height > 15;
    GString *out = timeline->out;

    for (unsigned i = 0; i < timeline->rows->len; i++) {
        const Row *row = &g_array_index(timeline->rows, Row, i);
        double y = timeline->nodes_top + (double)i * timeline->node_height;

        g_string_append_printf(out, "<text class=\"who\" x=\"%u\" y=\"%.0f\">",
                               timeline->left - 8,
                               y + (double)timeline->node_height / 2 + 2);
        if (data->has_commands) {
            html_text(out, data->names[row->first]);
        } else if (row->first == 0) {
            g_string_append(out, "others");
        } else {
            g_string_append_printf(out, "n%u", row->first);
        }
        if (row->count > 1 && row->first != 0) {
            g_string_append_printf(out, " +%u", row->count - 1);
        }
        g_string_append(out, "</text>\n");
    }
    for (unsigned i = 0; i < data->roles->len; i++) {
        const ReportRole *role = &g_array_index(data->roles, ReportRole, i);
        unsigned at = timeline->row_of[role->node];
        const Row *row = &g_array_index(timeline->rows, Row, at);
        double y = timeline->nodes_top + (double)at * timeline->node_height;
        const char *member = report_data_member(data, role->node);
        char class[16], label[40] = "", named[80] = "";

        if (role->node != row->first ||
            (role->end == role->start && role->start == 0) ||
            (data->roles->len > CROWD &&
             share(timeline, role->end) - share(timeline, role->start) <
                 1.0 / CROWD)) {
            continue; /* before the first start, or too short to be seen */
        }
        g_snprintf(class, sizeof(class), "r%u", role->rest ? 6 : role->role);
        if (role->role < REPORT_ROLE_DOWN && tall && role->term > 0) {
            g_snprintf(label, sizeof(label), "%s%" PRIu64,
                       role->role == 3 ? "term " : "t", role->term);
        } else if (role->role == REPORT_ROLE_DOWN && tall &&
                   data->has_commands) {
            g_strlcpy(label, role->rest ?: "down", sizeof(label));
        }
        g_string_append(out, "<g><title>");
        html_printf(out, "n%u", role->node);
        if (member != NULL) {
            html_printf(out, " (%s)", member);
        }
        if (row->count > 1) {
            html_printf(out, " and %u more", row->count - 1);
        }
        html_printf(out, " %s", role->rest ?: report_role_name(role->role));
        if (role->role < REPORT_ROLE_DOWN && role->term > 0) {
            html_printf(out, ", term %" PRIu64, role->term);
        }
        g_string_append(out, ", ");
        html_time(out, role->start, false);
        g_string_append(out, " to ");
        html_time(out, role->end, false);
        g_string_append(out, "</title>");
        put_bar(timeline, class, role->start, role->end, y,
                (double)timeline->node_height - (tall ? 4 : 2));
        g_snprintf(class, sizeof(class), "on%u", role->rest ? 6 : role->role);
        y += (double)timeline->node_height / 2 + 2;
        if (member != NULL && !data->has_commands && tall && row->count == 1 &&
            role->role != REPORT_ROLE_DOWN) {
            g_snprintf(named, sizeof(named), "%s %s", member, label);
            put_label(timeline, class, role->start, role->end, y,
                      g_strchomp(named), 0);
        }
        put_label(timeline, class, role->start, role->end, y, label,
                  named[0] != '\0' ? room_of(named) : 0);
        g_string_append(out, "</g>\n");
    }
}

static void
draw_shares(const Timeline *timeline)
{
    double height = timeline->node_height - 4;
    double bottom = timeline->nodes_top +
                    REPORT_OTHERS_SHOWN * timeline->node_height + height;

    for (unsigned i = 0; timeline->shares != NULL && i < timeline->shares->len;
         i++) {
        const ReportShare *one =
            &g_array_index(timeline->shares, ReportShare, i);
        char class[16];

        g_snprintf(class, sizeof(class), "r%u", one->role);
        g_string_append_printf(timeline->out,
                               "<g><title>of %u other nodes: %s</title>",
                               timeline->data->node_count - REPORT_OTHERS_SHOWN,
                               report_role_name(one->role));
        put_bar(timeline, class, one->start, one->end,
                bottom - height * one->high / 100,
                height * (one->high - one->low) / 100);
        g_string_append(timeline->out, "</g>\n");
    }
}

/* Covers the roles of nodes that are paused or cut off. */
static void
draw_hits(const Timeline *timeline)
{
    const GArray *hits = timeline->data->hits;
    bool tall = timeline->node_height > 15;

    for (unsigned i = 0; i < MIN(hits->len, CROWD); i++) {
        const ReportHit *hit = &g_array_index(hits, ReportHit, i);
        const char *state = hit->paused ? "paused" : "cut off";
        double y = timeline->nodes_top +
                   (double)timeline->row_of[hit->node] * timeline->node_height;

        if (timeline->shares != NULL &&
            timeline->row_of[hit->node] == REPORT_OTHERS_SHOWN) {
            continue;
        }
        g_string_append(timeline->out, "<g><title>");
        html_printf(timeline->out, "%s %s, %.3f s to %.3f s",
                    timeline->data->names[hit->node], state,
                    (double)hit->start / 1e9, (double)hit->end / 1e9);
        g_string_append(timeline->out, "</title>");
        put_bar(timeline, hit->paused ? "hit f-pause" : "hit f-partition",
                hit->start, hit->end, y,
                (double)timeline->node_height - (tall ? 4 : 2));
        put_label(timeline, "faultname", hit->start, hit->end,
                  y + (double)timeline->node_height / 2 + 2, tall ? state : "",
                  0);
        g_string_append(timeline->out, "</g>\n");
    }
}

static void
draw_test(const Timeline *timeline, JsonNode *test, const char *outcome,
          unsigned lane)
{
    SimTime begin = json_read_count(test, "begin_ns");
    SimTime end = MAX(begin, json_read_count(test, "end_ns"));
    const char *name = json_read_text(test, "name");
    g_autofree char *class = g_strconcat("test t-", outcome, NULL);
    unsigned y = timeline->axis_top + lane * FAULT_HEIGHT;

    g_string_append(timeline->out, "<g><title>");
    html_printf(timeline->out, "%s: %s, %.3f s to %.3f s\n%s\n%s", name,
                outcome, (double)begin / 1e9, (double)end / 1e9,
                json_read_text(test, "message"),
                json_read_text(test, "reason"));
    g_string_append(timeline->out, "</title>");
    put_bar(timeline, class, begin, end, y, FAULT_HEIGHT - 2);
    put_label(timeline, "faultname", begin, end, y + 11, name, 0);
    if (strchr(name, '.') != NULL && strchr(name, ' ') == NULL) {
        put_label(timeline, "faultname", begin, end, y + 11,
                  strrchr(name, '.') + 1, room_of(name));
    }
    g_string_append(timeline->out, "</g>\n");
}

/* Draws the tests into @out, where the axis would be. Returns their height.
 * Failed ones come last, so that no other covers them. */
static unsigned
draw_tests(Timeline timeline, GString *out)
{
    const GPtrArray *tests = timeline.data->tests;
    unsigned lanes = 0;

    if (tests->len == 0) {
        return 0;
    }
    timeline.out = out;
    g_string_append_printf(
        out, "<text class=\"who\" x=\"%u\" y=\"%u\">tests</text>\n",
        timeline.left - 8, timeline.axis_top + 12);
    for (const char *const *outcome = report_tests_outcomes; *outcome != NULL;
         outcome++) {
        SimTime free_from[TEST_LANES] = {0};

        for (unsigned i = 0, drawn = 0; i < tests->len && drawn < CROWD; i++) {
            JsonNode *test = tests->pdata[i];
            SimTime begin = json_read_count(test, "begin_ns");
            unsigned lane = 0;

            while (lane < TEST_LANES && free_from[lane] > begin) {
                lane++;
            }
            lane = lane < TEST_LANES ? lane : i % TEST_LANES;
            free_from[lane] =
                MAX(free_from[lane], json_read_count(test, "end_ns"));
            if (report_tests_is(test, "failed")) { /* it may be very short */
                free_from[lane] += (SimTime)(timeline.span / 100);
            }
            lanes = MAX(lanes, lane + 1);
            if (report_tests_is(test, *outcome)) {
                draw_test(&timeline, test, *outcome, lane);
                drawn++;
            }
        }
    }
    return lanes * FAULT_HEIGHT + 4;
}

/* Draws an axis with steps of 1, 2 or 5 times a power of ten. */
static void
draw_axis(const Timeline *timeline)
{
    GString *out = timeline->out;
    ChartUnit unit = charts_axis_unit((SimTime)timeline->span);
    uint64_t step = unit.size > SIM_S ? unit.size : 1;
    unsigned turn = 0;

    while (timeline->span / (double)step > TICKS_MAX) {
        step = turn % 3 == 1 ? step / 2 * 5 : step * 2;
        turn++;
    }
    g_string_append_printf(out,
                           "<line class=\"axis\" x1=\"%u\" x2=\"%u\" y1=\"%u\" "
                           "y2=\"%u\"/>\n<g id=\"ticks\" data-ticks=\"%u\">",
                           timeline->left, timeline->left + timeline->width,
                           timeline->axis_top, timeline->axis_top,
                           timeline->axis_top);
    for (uint64_t at = 0; (double)at <= timeline->span; at += step) {
        double x = place(timeline, at);

        g_string_append_printf(
            out,
            "<line class=\"axis\" x1=\"%.1f\" x2=\"%.1f\" y1=\"%u\" y2=\"%u\"/>"
            "<text class=\"tick\" x=\"%.1f\" y=\"%u\">%g</text>",
            x, x, timeline->axis_top, timeline->axis_top + 5, x,
            timeline->axis_top + 18, (double)at / (double)unit.size);
    }
    g_string_append_printf(out,
                           "</g>\n<text class=\"tick\" x=\"%u\" y=\"%u\">"
                           "virtual time (%s)</text>\n",
                           timeline->left + timeline->width / 2,
                           timeline->axis_top + 31, unit.name);
}

/* Draws a dashed line at the beginning of a failure that was found later. */
static void
draw_onset(const Timeline *timeline)
{
    const ReportData *data = timeline->data;

    if (data->onset[0] == '\0') {
        return;
    }
    g_string_append_printf(timeline->out,
                           "<g class=\"z violation onset\" data-a=\"%.9f\" "
                           "transform=\"translate(%.1f 0)\"><title>the failure "
                           "began at ",
                           share(timeline, data->since),
                           place(timeline, data->since));
    html_time(timeline->out, data->since, true);
    g_string_append(timeline->out, ": ");
    html_text(timeline->out, data->onset);
    g_string_append_printf(timeline->out,
                           "</title><path d=\"M0 18V%u\"/></g>\n",
                           timeline->axis_top);
}

static void
draw_violations(const Timeline *timeline)
{
    JsonNode *array = json_read_member(timeline->data->run, "violations");
    GString *out = timeline->out;
    SimTime drawn = SIM_NEVER;

    for (unsigned i = 0; i < json_read_length(array); i++) {
        JsonNode *violation = json_read_item(array, i);
        SimTime at;
        NodeId node;

        if (!JSON_NODE_HOLDS_OBJECT(violation)) {
            continue;
        }
        at = json_read_count(violation, "at_ns");
        node = (NodeId)MIN(json_read_count(violation, "node"), UINT32_MAX);
        if (at != drawn) {
            g_string_append_printf(out,
                                   "<g class=\"z violation\" data-a=\"%.9f\" "
                                   "transform=\"translate(%.1f 0)\"><title>",
                                   share(timeline, at), place(timeline, at));
            html_text(out, json_read_text(violation, "check"));
            g_string_append(out, " at ");
            html_time(out, at, true);
            g_string_append_printf(
                out,
                "</title><path d=\"M0 18V%u\"/><path class=\"head\" d=\"M-6 "
                "6L6 18M6 6L-6 18\"/></g>\n",
                timeline->axis_top);
            drawn = at;
        }
        if (node > 0 && node <= timeline->data->node_count) {
            g_string_append_printf(
                out,
                "<g class=\"z violation\" data-a=\"%.9f\" "
                "transform=\"translate(%.1f 0)\"><circle cy=\"%u\" r=\"7\"/>"
                "</g>\n",
                share(timeline, at), place(timeline, at),
                timeline->nodes_top +
                    timeline->row_of[node] * timeline->node_height +
                    timeline->node_height / 2 - 2);
        }
    }
}

static void
put_bar(const Timeline *timeline, const char *class, SimTime start, SimTime end,
        double y, double height)
{
    double x = place(timeline, start);

    g_string_append_printf(
        timeline->out,
        "<rect class=\"z %s\" data-a=\"%.9f\" data-b=\"%.9f\" x=\"%.1f\" "
        "y=\"%.0f\" width=\"%.1f\" height=\"%.0f\"/>",
        class, share(timeline, start), share(timeline, end), x, y,
        MAX(place(timeline, end) - x, 1.5), height);
}

/* Writes a label that appears if there is room for it. At a width of @unless
 * there is room for a longer label, so this one disappears again. */
static void
put_label(const Timeline *timeline, const char *class, SimTime start,
          SimTime end, double y, const char *text, double unless)
{
    double x = place(timeline, start);
    double room = place(timeline, end) - x;

    if (text[0] == '\0') {
        return;
    }
    g_string_append_printf(
        timeline->out,
        "<text class=\"z %s\" data-a=\"%.9f\" data-b=\"%.9f\" x=\"%.1f\" "
        "y=\"%.0f\"",
        class, share(timeline, start), share(timeline, end), x + 4, y);
    if (unless > 0) {
        g_string_append_printf(timeline->out, " data-unless=\"%.1f\"", unless);
    }
    if (room < room_of(text) || (unless > 0 && room >= unless)) {
        g_string_append(timeline->out, " display=\"none\"");
    }
    g_string_append_c(timeline->out, '>');
    html_text(timeline->out, text);
    g_string_append(timeline->out, "</text>");
}

static double
room_of(const char *text)
{
    return (double)strlen(text) * LETTER + 6;
}

static double
share(const Timeline *timeline, SimTime at)
{
    return MIN((double)at / timeline->span, 1);
}

static double
place(const Timeline *timeline, SimTime at)
{
    return timeline->left + share(timeline, at) * timeline->width;
}
