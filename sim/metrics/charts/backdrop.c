/* SPDX-License-Identifier: Apache-2.0 */
/* Looks only at records with a role or an unusual fact. */
#include "sim/metrics/charts/backdrop.h"

#include <inttypes.h>

#include "sim/scenario/plan.h"

#define BARS_MAX    600u /* in each lane */
#define FAULT_LINES 4u
#define FAULTS_TOLD 6u

typedef struct OpenFault {
    uint64_t line;
    Bar bar;
} OpenFault;

static void
end_fault(Backdrop *backdrop, unsigned index, SimTime now)
{
    Bar bar = g_array_index(backdrop->open, OpenFault, index).bar;

    bar.end = now;
    curve_add(&backdrop->shade, bar.start, now, 1, 1);
    bars_add(&backdrop->faults, bar);
    g_array_remove_index(backdrop->open, index);
}

static void
on_fault(Backdrop *backdrop, const Fact *fact, SimTime now)
{
    OpenFault fault = {fact->value,
                       {.look = CHART_OFF, .start = now, .size = 1}};

    for (unsigned i = 0; fact->kind != FACT_FAULT && i < backdrop->open->len;
         i++) {
        if (g_array_index(backdrop->open, OpenFault, i).line == fact->value) {
            end_fault(backdrop, i, now);
            break;
        }
    }
    if (fact->kind == FACT_HEAL || fact->fault_kind == 0) {
        return;
    }
    g_strlcpy(fault.bar.text, fact->text, sizeof(fault.bar.text));
    if (fault_kind_is((FaultKind)fact->fault_kind, FAULT_FOR)) {
        g_array_append_val(backdrop->open, fault);
    } else {
        curve_add(&backdrop->shade, now, now + 1, 1, 1);
        bars_add(&backdrop->faults, fault.bar);
    }
}

static void
set_leader(Backdrop *backdrop, NodeId leader, uint64_t term, SimTime now)
{
    if (leader == backdrop->leader && term == backdrop->term) {
        return;
    }
    if (backdrop->leader != 0) {
        Bar bar = {.look = CHART_DISTURBED,
                   .start = backdrop->since,
                   .end = now,
                   .size = 1};

        g_snprintf(bar.text, sizeof(bar.text), "n%u: term %" PRIu64,
                   backdrop->leader, backdrop->term);
        bars_add(&backdrop->leaders, bar);
    }
    backdrop->leader = leader;
    backdrop->term = term;
    backdrop->since = now;
}

void
backdrop_observe(Backdrop *backdrop, const ClusterView *view,
                 const Record *record)
{
    SimTime now = event_at(record->event);
    NodeId leader = 0;
    uint64_t term = 0;

    if (record->plain_facts &&
        (record->statement_kinds & STATEMENT_BIT(STATEMENT_ROLE)) == 0) {
        return;
    }
    for (unsigned i = 0; i < record->fact_count; i++) {
        FactKind kind = record->facts[i].kind;

        if (kind == FACT_FAULT || kind == FACT_HEAL || kind == FACT_RELEASE) {
            on_fault(backdrop, &record->facts[i], now);
        }
    }
    for (NodeId id = 1; id <= view->node_count; id++) {
        if (view->nodes[id].up && cluster_view_leads(view, id) &&
            view->nodes[id].term >= term) {
            leader = id;
            term = view->nodes[id].term;
        }
    }
    set_leader(backdrop, leader, term, now);
}

void
backdrop_draw(Backdrop *backdrop, Charts *charts, SimTime end)
{
    bool led = backdrop->leader != 0 || backdrop->leaders.count > 0;

    set_leader(backdrop, 0, 0, end);
    while (backdrop->open->len > 0) {
        end_fault(backdrop, 0, end);
    }
    if (!led && backdrop->faults.count == 0) {
        return;
    }
    charts_printf(charts, CHART_GROUP, led ? "Faults and leaders" : "Faults");
    bars_draw(&backdrop->faults, charts, 0, "faults", 1, FAULT_LINES);
    if (led) {
        bars_draw(&backdrop->leaders, charts, 0, "leader", 1, 1);
    }
    bars_note(&backdrop->faults, charts, "faults");
    bars_note(&backdrop->leaders, charts, "terms");
}

void
backdrop_list(const Backdrop *backdrop, Charts *charts)
{
    g_autoptr(GString) text = g_string_new(NULL);
    const GArray *bars = backdrop->faults.kept;

    if (bars->len == 0 || bars->len > FAULTS_TOLD) {
        return;
    }
    for (unsigned i = 0; i < bars->len; i++) {
        const Bar *bar = &g_array_index(bars, Bar, i);

        g_string_append_printf(text, "%s%.3f s: %s", i > 0 ? "; " : "",
                               (double)bar->start / 1e9, bar->text);
    }
    charts_printf(charts, CHART_NOTE, "%s", text->str);
}

void
backdrop_init(Backdrop *backdrop)
{
    *backdrop =
        (Backdrop){.open = g_array_new(FALSE, FALSE, sizeof(OpenFault))};
    bars_init(&backdrop->faults, BARS_MAX);
    bars_init(&backdrop->leaders, BARS_MAX);
}

void
backdrop_clear(Backdrop *backdrop)
{
    bars_clear(&backdrop->faults);
    bars_clear(&backdrop->leaders);
    g_array_unref(backdrop->open);
}
