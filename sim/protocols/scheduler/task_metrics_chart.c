/* SPDX-License-Identifier: Apache-2.0 */
/* Two charts: attempts as bars on their nodes, and the load over time. */
#include "sim/protocols/scheduler/task_metrics.h"

#include <inttypes.h>

#include "sim/protocols/scheduler/task_words.h"

#define BARS_MAX  3000u
#define MARKS_MAX 100u
#define LANES_MAX 16u /* of more nodes, only LANES_FEW get a lane */
#define LANES_FEW 6u
#define LINES_MAX 48u /* of all lanes; one lane has at most half of them */

typedef struct Mark {
    NodeId node;
    SimTime at;
    uint64_t task; /* with a late result; 0: the node fails */
} Mark;

static void
add_mark(Census *census, NodeId node, uint64_t task)
{
    Mark mark = {node, checks_now(census->checks), task};

    if (census->chart->marks->len < MARKS_MAX) {
        g_array_append_val(census->chart->marks, mark);
    }
}

void
census_chart_late(Census *census, const TaskEvent *event)
{
    if (census_is_surprise(event)) {
        add_mark(census, event->node, event->task);
    }
}

void
census_chart_observe(Census *census, const Record *record)
{
    const ClusterView *view = checks_cluster(census->checks);

    backdrop_observe(&census->chart->backdrop, view, record);
    for (unsigned i = 0; !record->plain_facts && i < record->fact_count; i++) {
        const Fact *fact = &record->facts[i];

        if ((fact->kind == FACT_CRASH || fact->kind == FACT_PAUSE) &&
            census->busy[CENSUS_CPUS] > 0 && fact->node <= view->node_count &&
            census->nodes[fact->node].busy[CENSUS_CPUS] > 0) {
            add_mark(census, fact->node, 0);
        }
    }
}

static Bar
outcome(const TaskEvent *event)
{
    if (event == NULL) {
        return (Bar){.look = CHART_CALM, .meaning = "still running"};
    }
    if (event->state == TASK_COMPLETED) {
        return event->attempt == 1
                   ? (Bar){.look = CHART_GOOD, .meaning = "completed"}
                   : (Bar){.look = CHART_DISTURBED,
                           .meaning = "completed in a later attempt"};
    }
    if (event->state == TASK_FAILED || event->state == TASK_DEAD_LETTER) {
        return (Bar){.look = CHART_OFF, .meaning = "failed with no retry left"};
    }
    if (event->kind != TASK_EVENT_RETRY) {
        return (Bar){.look = CHART_IDLE, .meaning = "cancelled or requeued"};
    }
    return census_is_loss(event->cause)
               ? (Bar){.look = CHART_SEVERE, .meaning = "lost with its node"}
               : (Bar){.look = CHART_WARNING, .meaning = "failed"};
}

void
census_chart_attempt(Census *census, const CensusTask *task, NodeId node,
                     const TaskEvent *event)
{
    g_autoptr(GString) text = g_string_new(NULL);
    Bar bar = outcome(event);

    g_string_printf(text, "#%" PRIu64 ": attempt %u, ", task->id,
                    task->attempt);
    task_words_count(text, task->spec->cpus, "CPU");
    if (event != NULL) {
        task_words_cause(g_string_append(text, ", "), event->cause,
                         event->exit);
    }
    if (task->spec->name[0] != '\0') {
        g_string_append_printf(text, ", %s", task->spec->name);
    }
    g_strlcpy(bar.text, text->str, sizeof(bar.text));
    bar.lane = node;
    bar.start = task->since;
    bar.end = census->now;
    bar.size = MAX(task->spec->cpus, 1);
    bar.notable = bar.look == CHART_SEVERE;
    census->chart->thick |= bar.size > 1;
    bars_add(&census->chart->attempts, bar);
    if (checks_node_count(census->checks) > LANES_MAX) {
        GPtrArray *busy = census->chart->busy;

        g_ptr_array_set_size(busy, (int)MAX(busy->len, node + 1));
        busy->pdata[node] = busy->pdata[node] ?: g_new0(Curve, 1);
        curve_add(busy->pdata[node], bar.start, bar.end, task->spec->cpus, 0);
    }
}

static void
draw_node(const Census *census, Charts *charts, NodeId id, unsigned lines)
{
    g_autoptr(GString) text = g_string_new(NULL);
    uint64_t cpus = census->nodes[id].offered_max;

    g_string_printf(text, "n%u: ", id);
    task_words_count(text, cpus, "CPU");
    bars_draw(&census->chart->attempts, charts, id, text->str, cpus, lines);
    charts_add(charts, (ChartRow){.look = CHART_SCALE});
    for (unsigned i = 0; i < census->chart->marks->len; i++) {
        Mark mark = g_array_index(census->chart->marks, Mark, i);
        bool late = mark.task != 0;

        if (mark.node == id) {
            g_string_printf(text, "#%" PRIu64, mark.task);
            charts_add(charts,
                       (ChartRow){.look = late ? CHART_CIRCLE : CHART_TRIANGLE,
                                  .start = mark.at,
                                  .meaning = late ? "late result refused"
                                                  : "node fails",
                                  .text = late ? text->str : NULL});
        }
    }
}

static bool
works(const CensusNode *node)
{
    return node->offered_max > 0 || node->attempts > 0;
}

/* Nodes with a mark come first, and then those with the most attempts. */
static void
choose_nodes(const Census *census, bool *shown)
{
    unsigned count = checks_node_count(census->checks);
    g_autofree uint64_t *scores = g_new0(uint64_t, count + 1);

    for (unsigned i = 0; i < census->chart->marks->len; i++) {
        NodeId id = g_array_index(census->chart->marks, Mark, i).node;

        scores[id <= count ? id : 0] = INT64_MAX;
    }
    for (NodeId id = 1; id <= count; id++) {
        scores[id] = works(&census->nodes[id])
                         ? scores[id] + census->nodes[id].attempts + 1
                         : 0;
    }
    for (unsigned i = 0; i < LANES_FEW; i++) {
        NodeId best = 1;

        for (NodeId id = 2; id <= count; id++) {
            best = scores[id] > scores[best] ? id : best;
        }
        shown[best] = true;
        scores[best] = 0;
    }
}

static void
draw_others(const Census *census, Charts *charts, const bool *shown,
            unsigned count)
{
    const GPtrArray *busy = census->chart->busy;
    g_autofree Curve *sum = g_new0(Curve, 1);
    uint64_t attempts = 0, completed = 0;
    unsigned used = 0;

    for (NodeId id = 1; id < busy->len; id++) {
        if (!shown[id] && busy->pdata[id] != NULL) {
            curve_merge(sum, busy->pdata[id], census->now);
            attempts += census->nodes[id].attempts;
            completed += census->nodes[id].completed;
            used++;
        }
    }
    charts_printf(charts, CHART_GROUP,
                  "The other %u nodes: %" PRIu64
                  " attempts on %u of them, %" PRIu64 " completed",
                  count, attempts, used, completed);
    curve_add(sum, 0, census->now, 0, 1);
    curve_draw(sum, charts, "busy CPUs", CURVE_MEAN, 1, census->now);
}

static void
draw_nodes(const Census *census, Charts *charts)
{
    unsigned count = checks_node_count(census->checks), workers = 0, lanes;
    g_autofree bool *shown = g_new0(bool, count + 1);

    for (NodeId id = 1; id <= count; id++) {
        workers += works(&census->nodes[id]);
    }
    lanes = workers > LANES_MAX ? LANES_FEW : workers;
    if (lanes < workers) {
        choose_nodes(census, shown);
    }
    charts_printf(
        charts, CHART_GROUP,
        "Tasks on their nodes: a bar for each attempt, as thick as its CPUs");
    charts_add(charts, (ChartRow){.look = CHART_LEGEND});
    for (NodeId id = 1; id <= count; id++) {
        if (lanes < workers ? shown[id] : works(&census->nodes[id])) {
            draw_node(census, charts, id,
                      LINES_MAX / CLAMP(workers, 2, LANES_MAX));
        }
    }
    bars_note(&census->chart->attempts, charts, "bars");
    if (census->chart->thick) {
        charts_printf(charts, CHART_NOTE,
                      "A stack of bars has gaps, so it may be higher than the "
                      "CPUs of its node.");
    }
    if (census->chart->marks->len == MARKS_MAX) {
        charts_printf(charts, CHART_NOTE, "Only the first %u marks are shown.",
                      MARKS_MAX);
    }
    if (lanes < workers) {
        draw_others(census, charts, shown, workers - lanes);
    }
}

static void
draw_load(const Census *census, Charts *charts, SimTime end)
{
    ChartUnit unit = charts_unit(census->steady_waits->max / 20);
    g_autofree char *mean = g_strdup_printf("mean (%s)", unit.name);
    g_autofree char *longest = g_strdup_printf("longest (%s)", unit.name);
    g_autoptr(GString) text = g_string_new("Tasks: ");
    CensusChart *chart = census->chart;

    charts_add(charts, (ChartRow){.look = CHART_TITLE,
                                  .meaning = "load",
                                  .text = "Utilisation and waiting time"});
    census_text_load(census, text, "; ");
    charts_printf(charts, CHART_NOTE, "%s.", text->str);
    for (CensusResource kind = 0; kind < CENSUS_RESOURCES; kind++) {
        if (census->use.busy[kind] > 0) {
            charts_printf(charts, CHART_GROUP, "Utilisation of the offered %s",
                          census_text_resources[kind]);
            curve_draw(&chart->use[kind], charts, "busy (%)", CURVE_PERCENT, 1,
                       end);
        }
    }
    charts_printf(charts, CHART_GROUP, "Length of the queue");
    curve_draw(&chart->queue, charts, "tasks (peak)", CURVE_MAX, 1, end);
    charts_printf(charts, CHART_GROUP,
                  "Wait of the tasks that entered the queue at this time");
    curve_draw(&chart->waits, charts, mean, CURVE_MEAN, unit.size, end);
    curve_draw(&chart->waits, charts, longest, CURVE_MAX, unit.size, end);
    if (census_unstarted(census) > 0) {
        charts_printf(charts, CHART_NOTE,
                      "Some waits are too low: a task that never started "
                      "counts only until it or the run ended.");
    }
}

void
census_chart_draw(void *family, Charts *charts, SimTime end)
{
    g_autoptr(GString) text = g_string_new("Tasks: ");
    unsigned first = charts->rows->len;
    Census *census = family;

    if (census->submitted == 0) {
        return;
    }
    census->now = end;
    CENSUS_EACH (at, census) {
        const CensusTask *task = g_tree_node_value(at);

        for (NodeId id = 0; (id = node_set_next(&task->nodes, id)) != 0;) {
            census_chart_attempt(census, task, id, NULL);
        }
    }
    charts_add(charts, (ChartRow){.look = CHART_TITLE,
                                  .meaning = "tasks",
                                  .text = "Members, faults and tasks"});
    census_text_outcomes(census, text, ". ");
    charts_printf(charts, CHART_NOTE, "%s.", text->str);
    backdrop_draw(&census->chart->backdrop, charts, end);
    charts_include(charts, "members");
    draw_nodes(census, charts);
    draw_load(census, charts, end);
    charts_promote(charts, first);
}

CensusChart *
census_chart_new(void)
{
    CensusChart *chart = g_new0(CensusChart, 1);

    backdrop_init(&chart->backdrop);
    bars_init(&chart->attempts, BARS_MAX);
    chart->marks = g_array_new(FALSE, FALSE, sizeof(Mark));
    chart->busy = g_ptr_array_new_with_free_func(g_free);
    return chart;
}

void
census_chart_free(CensusChart *chart)
{
    backdrop_clear(&chart->backdrop);
    bars_clear(&chart->attempts);
    g_array_unref(chart->marks);
    g_ptr_array_unref(chart->busy);
    g_free(chart);
}
