/* SPDX-License-Identifier: Apache-2.0 */
/* A trend as JSON. The names of the keys never change. */
#include "sim/metrics/coverage.h"
#include "sim/nights/trend_private.h"
#include "sim/util/json_text.h"

static void add_night(JsonBuilder *json, const Trend *trend, unsigned at);
static void add_scenario(JsonBuilder *json, const TrendScenario *scenario,
                         unsigned at);
static void add_rows(JsonBuilder *json, const char *name, const GPtrArray *rows,
                     unsigned at);

char *
trend_json(const Trend *trend, const char *page)
{
    JsonBuilder *json = json_builder_new();
    g_autofree char *headline = trend_headline(trend);

    json_builder_begin_object(json);
    MEMBER("news", boolean, trend_has_news(trend));
    MEMBER("headline", string, headline);
    json_text_member(json, "page", page);
    json_text_array(json, "nights");
    for (unsigned i = 0; i < trend->nights->len; i++) {
        add_night(json, trend, i);
    }
    json_builder_end_array(json);
    json_builder_end_object(json);
    return json_text(json);
}

static void
add_alerts(JsonBuilder *json, const TrendNight *night)
{
    json_text_array(json, "alerts");
    for (unsigned i = 0; i < night->alerts->len; i++) {
        const TrendAlert *alert = &g_array_index(night->alerts, TrendAlert, i);

        json_builder_begin_object(json);
        MEMBER("kind", string, alert->kind);
        json_text_member(json, "scenario", alert->scenario);
        MEMBER("text", string, alert->text);
        MEMBER("new", boolean, alert->begins);
        json_builder_end_object(json);
    }
    json_builder_end_array(json);
}

static void
add_operations(JsonBuilder *json, const TrendNight *night)
{
    json_text_object(json, "operations");
    for (GTreeNode *node = night->operations != NULL
                               ? g_tree_node_first(night->operations)
                               : NULL;
         node != NULL; node = g_tree_node_next(node)) {
        MEMBER(g_tree_node_key(node), boolean, g_tree_node_value(node) != NULL);
    }
    json_builder_end_object(json);
}

static void
add_night(JsonBuilder *json, const Trend *trend, unsigned at)
{
    static const char *const canaries[] = {"not run", "violated", "missed"};
    const TrendNight *night = trend->nights->pdata[at];

    json_builder_begin_object(json);
    json_text_member(json, "name", night->name);
    json_text_member(json, "begun", night->begun);
    MEMBER("canary", string, canaries[night->canary]);
    json_text_array(json, "warnings");
    for (unsigned i = 0; i < night->troubles->len; i++) {
        const TrendTrouble *trouble =
            &g_array_index(night->troubles, TrendTrouble, i);

        json_builder_begin_object(json);
        json_text_member(json, "text", trouble->text);
        json_text_member(json, "command", trouble->command);
        json_builder_end_object(json);
    }
    json_builder_end_array(json);
    add_alerts(json, night);
    add_operations(json, night);
    json_text_array(json, "scenarios");
    for (unsigned i = 0; i < trend->scenarios->len; i++) {
        add_scenario(json, trend->scenarios->pdata[i], at);
    }
    json_builder_end_array(json);
    add_rows(json, "plans", trend->plans, at);
    json_builder_end_object(json);
}

static void
add_scenario(JsonBuilder *json, const TrendScenario *scenario, unsigned at)
{
    const TrendWork *work = &scenario->work[at];

    if (work->sweeps == 0) {
        return;
    }
    json_builder_begin_object(json);
    json_text_member(json, "scenario", scenario->name);
    MEMBER("runs", int, (gint64)work->runs);
    MEMBER("violated", int, (gint64)work->violated);
    MEMBER("no_verdict", int,
           (gint64)(work->runs - work->passed - work->violated));
    MEMBER("excused", int, (gint64)work->excused);
    MEMBER("cpu_ns", int, (gint64)work->cpu_ns);
    MEMBER("states", int, (gint64)work->states);
    MEMBER("new_states", int, (gint64)work->new_states);
    MEMBER("next_new_probability", double,
           coverage_chance(work->covering, work->lonely).likely);
    if (work->differences != NULL) {
        conditions_json(json, "differences", work->differences);
    }
    add_rows(json, "failures", scenario->kinds, at);
    json_builder_end_object(json);
}

static void
add_rows(JsonBuilder *json, const char *name, const GPtrArray *rows,
         unsigned at)
{
    json_text_array(json, name);
    for (unsigned i = 0; i < rows->len; i++) {
        const TrendRow *row = rows->pdata[i];
        const TrendCell *cell = &row->cells[at];

        if (cell->state == TREND_NONE) {
            continue;
        }
        json_builder_begin_object(json);
        json_text_member(json, "scenario", row->scenario);
        json_text_member(json, "signature", row->signature);
        if (row->folder != NULL) {
            json_text_member(json, "folder", row->folder);
        } else {
            MEMBER("verdict", string, results_verdict_text(row->verdict));
        }
        MEMBER("state", string, trend_state_name(cell->state));
        MEMBER("count", int, (gint64)cell->count);
        MEMBER("more_frequent", boolean, cell->jumped_from.runs > 0);
        json_text_member(json, "run_folder", cell->folder);
        json_text_member(json, "command", cell->command);
        json_builder_end_object(json);
    }
    json_builder_end_array(json);
}
