/* SPDX-License-Identifier: Apache-2.0 */
/* Three charts: messages per second, backlogs and latencies. */
#include "sim/protocols/broker/message_metrics.h"

#define GROUPS_SHOWN 6u /* named ones, and as many private ones */

static void
begin(Meter *meter, Charts *charts, const char *name, const char *title,
      const char *note)
{
    charts_add(charts,
               (ChartRow){.look = CHART_TITLE, .meaning = name, .text = title});
    charts_printf(charts, CHART_NOTE, "%s.", note);
    backdrop_draw(&meter->chart->backdrop, charts, meter->end);
    backdrop_list(&meter->chart->backdrop, charts);
}

static void
shade(Meter *meter, Charts *charts)
{
    curve_shade(&meter->chart->backdrop.shade, charts, "a fault is in force",
                meter->end);
}

static void
draw_rates(Meter *meter, Charts *charts)
{
    g_autoptr(GString) note = g_string_new("In all: ");

    meter_text_counts(meter, note, "; ");
    begin(meter, charts, "messages", "Messages", note->str);
    charts_printf(charts, CHART_GROUP, "Messages per second");
    for (MeterCount kind = 0; kind < METER_COUNTS; kind++) {
        if (kind <= METER_CONFIRMED || meter->counts[kind] > 0) {
            curve_draw(&meter->chart->counts[kind], charts,
                       meter_text_names[kind], CURVE_RATE, 1, meter->end);
            shade(meter, charts);
        }
    }
}

static void
draw_backlogs(Meter *meter, Charts *charts)
{
    g_autoptr(GPtrArray) groups = meter_groups_ranked(meter, true);
    g_autofree Curve *rest = g_new0(Curve, 1);
    unsigned shown[2] = {0}, others = 0, busy = 0;

    for (unsigned i = 0; i < groups->len; i++) {
        MeterGroup *group = groups->pdata[i];

        if (group->peak == 0) {
            break;
        }
        if (busy++ == 0) {
            begin(meter, charts, "backlog", "Backlog",
                  "Messages that a group has not acknowledged. While no node "
                  "serves, the last value stays");
        }
        curve_add(group->curve, group->since, meter->end, group->backlog, 1);
        if (shown[group->private] == GROUPS_SHOWN) {
            curve_merge(rest, group->curve, meter->end);
            others++;
            continue;
        }
        charts_printf(charts, CHART_GROUP, "%s, %s: at most %" PRIu64,
                      group->topic, group->name, group->peak);
        curve_draw(group->curve, charts, "messages", CURVE_MAX, 1, meter->end);
        shade(meter, charts);
        shown[group->private]++;
    }
    if (others > 0) {
        charts_printf(charts, CHART_GROUP,
                      "The largest backlog of the other groups (%u)", others);
        curve_draw(rest, charts, "messages", CURVE_MAX, 1, meter->end);
        shade(meter, charts);
    }
    if (busy > 0 && busy < groups->len) {
        charts_printf(charts, CHART_NOTE,
                      "Groups that never had a backlog: %u.",
                      groups->len - busy);
    }
}

static void
draw_latencies(Meter *meter, Charts *charts)
{
    if (meter->waits[METER_CONFIRM].count +
            meter->waits[METER_DELIVERY].count ==
        0) {
        return;
    }
    begin(meter, charts, "latency", "Latency",
          "A message counts at the time when it was published or due. One that "
          "never arrived counts for as long as a client waited. The wait for "
          "the start of the cluster is left out. The scales are logarithmic, "
          "with a line at each "
          "power of ten");
    for (MeterWay way = 0; way < METER_WAYS; way++) {
        g_autoptr(GString) text = g_string_new(
            way == METER_CONFIRM ? "Until the confirmation: " : "End to end: ");
        Curve *curve = &meter->chart->latencies[way];

        if (meter->waits[way].count > 0) {
            meter_text_latency(meter, text, way);
            charts_printf(charts, CHART_GROUP, "%s", text->str);
            curve_draw_times(curve, charts, "mean", CURVE_MEAN, meter->end);
            shade(meter, charts);
            curve_draw_times(curve, charts, "longest", CURVE_MAX, meter->end);
            shade(meter, charts);
        }
    }
}

void
meter_chart_draw(void *family, Charts *charts, SimTime end)
{
    Meter *meter = family;

    if (meter->latencies != NULL) {
        meter->end = end;
        draw_rates(meter, charts);
        draw_backlogs(meter, charts);
        draw_latencies(meter, charts);
    }
}
