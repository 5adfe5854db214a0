/* SPDX-License-Identifier: Apache-2.0 */
/* Follows views and faults, but only if the run draws charts. */
#include "sim/protocols/membership/views/views_past.h"

#include "sim/protocols/membership/views/views_chart.h"
#include "sim/protocols/membership/views/views_words.h"

typedef struct PastFault {
    uint64_t line;
    ViewsStep truth;
    uint8_t *hosts;
} PastFault;

ViewsBelief
views_past_belief(const ViewsEntry *entry)
{
    switch (entry->state) {
    case PROBE_VIEW_ALIVE:
        return BELIEF_ALIVE;
    case PROBE_VIEW_SUSPECT:
        return entry->mistaken ? BELIEF_FALSE_SUSPECT : BELIEF_SUSPECT;
    case PROBE_VIEW_DEAD:
        return entry->mistaken ? BELIEF_FALSE_DEAD : BELIEF_DEAD;
    case PROBE_VIEW_LEFT:
        return entry->mistaken ? BELIEF_FALSE_DEAD : BELIEF_LEFT;
    default:
        return entry->mistaken ? BELIEF_FALSE_DEAD : BELIEF_UNKNOWN;
    }
}

static bool
accuses(ViewsBelief belief)
{
    return belief != BELIEF_NONE && belief <= BELIEF_SUSPECT;
}

static void
add_step(GArray **steps, ViewsStep step)
{
    if (*steps == NULL) {
        *steps = g_array_new(FALSE, FALSE, sizeof(ViewsStep));
    }
    if ((*steps)->len <= VIEWS_PAST_STEPS) {
        g_array_append_val(*steps, step);
    }
}

/* Keeps the open case if there is room, or if it is the first false one. */
static void
close_case(ViewsPastNode *node)
{
    if (node->case_count < VIEWS_PAST_CASES ||
        (node->open.mistaken && node->false_count == 0)) {
        node->cases[MIN(node->case_count, VIEWS_PAST_CASES - 1)] = node->open;
    }
    node->case_count++;
    node->false_count += node->open.mistaken;
}

static void
believe(ViewsPast *past, NodeId id, NodeId member, ViewsBelief belief)
{
    ViewsPastNode *observer = &past->nodes[id], *node = &past->nodes[member];
    ViewsBelief before = observer->beliefs[member];
    SimTime now = checks_now(past->views->checks);

    if (id == member || belief == before) {
        return;
    }
    observer->beliefs[member] = (uint8_t)belief;
    views_tally_move(&node->seen, now, before, belief);
    views_tally_move(&observer->sees, now, before, belief);
    if (past->views->node_count <= VIEWS_PAST_NODES) {
        add_step(&node->seen_by[id], (ViewsStep){now, belief, NULL});
    }
    node->accusers = node->accusers + accuses(belief) - accuses(before);
    if (node->accusers > node->open.most) {
        node->open.most = node->accusers;
        node->open.most_at = now;
    } else if (node->accusers == 0 && accuses(before)) {
        node->open.ended = now;
        close_case(node);
    }
}

/* Notes the accusation in views->change, before believe() counts it. */
static void
accuse(ViewsPast *past, NodeId id)
{
    const ViewsChange *change = &past->views->change;
    ViewsPastNode *node = &past->nodes[change->after.address];
    SimTime now = checks_now(past->views->checks);
    bool own = change->accuser == id || change->accuser == 0;

    if (node->accusers == 0) {
        node->open = (ViewsCase){.accuser = id,
                                 .accuser_truth = past->nodes[id].truth,
                                 .truth = node->truth,
                                 .mistaken = change->after.mistaken,
                                 .began = now};
    }
    if (!views_live(&change->after) && node->open.declared == 0) {
        node->open.declared = now;
        node->open.declarer = id;
    }
    if (own && !views_accuses(&change->before)) {
        add_step(&node->marks, (ViewsStep){now, id, NULL});
        past->nodes[id].errors += change->after.mistaken;
    }
}

static void
mark_stale(ViewsPast *past)
{
    past->stale = true;
    checks_settle(past->views->checks);
}

/* Node @id has changed its view of itself. */
static void
on_self(ViewsPast *past, NodeId id)
{
    const ViewsChange *change = &past->views->change;
    ViewsPastNode *node = &past->nodes[id];
    SimTime now = checks_now(past->views->checks);

    if (!views_live(&change->after)) {
        node->absent = TRUTH_LEFT;
        mark_stale(past);
    } else if (node->accusers > 0 && views_live(&change->before) &&
               change->after.incarnation != PROBE_VIEW_UNORDERED &&
               change->after.incarnation > change->before.incarnation) {
        add_step(&node->marks, (ViewsStep){now, id, NULL});
        if (node->open.refuted == 0) {
            node->open.refuted = now;
        }
    }
}

static void
on_change(ViewsPast *past, NodeId id)
{
    const Views *views = past->views;
    const ViewsChange *change = &views->change;
    NodeId member = change->after.address, name = views->nodes[member].name;
    const ViewsEntry *view = views->nodes[id].view;

    if (change->member == views->nodes[id].name) {
        on_self(past, id);
        return;
    }
    if (change->before.address != 0 && change->before.address != member) {
        NodeId old = change->before.address;
        const ViewsEntry *entry = &view[views->nodes[old].name];

        believe(past, id, old,
                entry->address == old ? views_past_belief(entry)
                                      : BELIEF_UNKNOWN);
    }
    /* If the view has a node under two names, the current one counts. */
    if (member == id ||
        (name != change->member && view[name].address == member)) {
        return;
    }
    if (views_accuses(&change->after)) {
        accuse(past, id);
    }
    believe(past, id, member, views_past_belief(&change->after));
}

/* Takes over a view that has just begun or ended. */
static void
copy_view(ViewsPast *past, NodeId id)
{
    const ViewsEntry *view = past->views->nodes[id].view;

    past->nodes[id].observes = view != NULL;
    for (NodeId member = 1; member <= past->views->node_count; member++) {
        believe(past, id, member,
                view != NULL ? views_past_belief(&view[member]) : BELIEF_NONE);
    }
}

static void
update_truth(ViewsPast *past, NodeId id)
{
    ViewsPastNode *node = &past->nodes[id];
    ViewsStep truth = {.state = node->observes ? TRUTH_RUNNING : node->absent};

    if (truth.state == TRUTH_DOWN && node->returning) {
        truth.state = TRUTH_OUTSIDE;
    }
    for (unsigned i = 0; node->observes && i < past->faults->len; i++) {
        const PastFault *fault = &g_array_index(past->faults, PastFault, i);

        if (fault->hosts[id] && fault->truth.state < truth.state) {
            truth = fault->truth;
        }
    }
    if (truth.state != node->truth.state || truth.text != node->truth.text) {
        truth.at = checks_now(past->views->checks);
        views_tally_move(&node->was, truth.at, node->truth.state, truth.state);
        add_step(&node->truths, truth);
        node->truth = truth;
        node->troubled |=
            truth.state < TRUTH_RUNNING && truth.state != TRUTH_LINKS;
    }
}

static void
on_view_start(ViewsPast *past, NodeId id)
{
    unsigned count = past->views->node_count;

    if (past->nodes == NULL) {
        past->nodes = g_new0(ViewsPastNode, count + 1);
        for (NodeId other = 1; other <= count; other++) {
            past->nodes[other].beliefs = g_new0(uint8_t, count + 1);
            past->nodes[other].absent = TRUTH_OUTSIDE;
        }
        mark_stale(past);
    }
    past->nodes[id].absent = TRUTH_DOWN;
    past->nodes[id].returning = false;
    copy_view(past, id);
    update_truth(past, id);
}

static void
on_probe(void *family, NodeId id, const uint64_t *values, uint32_t probe)
{
    ViewsPast *past = family;
    const Views *views = past->views;

    (void)values;
    if (!checks_drawing(views->checks)) {
        return;
    }
    if (probe == PROBE_VIEW && views->change.member != 0) {
        on_change(past, id);
    } else if (probe == PROBE_VIEW_START && views->nodes[id].view != NULL &&
               views->nodes[id].began == checks_now(views->checks)) {
        on_view_start(past, id);
    }
}

static void
on_fact(void *family, const Fact *fact)
{
    ViewsPast *past = family;
    PastFault fault = {.line = fact->value};
    FaultKind kind = (FaultKind)fact->fault_kind;

    if (!checks_drawing(past->views->checks)) {
        return;
    }
    if (past->nodes != NULL) {
        mark_stale(past);
    }
    if (fact->kind == FACT_CRASH || fact->kind == FACT_HALT) {
        if (past->nodes != NULL && fact->node <= past->views->node_count) {
            past->nodes[fact->node].returning = false;
        }
        return;
    }
    for (unsigned i = past->faults->len; i-- > 0;) {
        if (g_array_index(past->faults, PastFault, i).line == fault.line) {
            g_array_remove_index(past->faults, i);
        }
    }
    if (fact->kind == FACT_HEAL || kind == FAULT_NONE ||
        (fault_kind_needs(kind) & (FAULT_HINDERS | FAULT_LINKS)) == 0) {
        return;
    }
    fault.truth.state =
        fault_kind_is(kind, FAULT_HINDERS) ? TRUTH_HINDERED : TRUTH_LINKS;
    fault.truth.text =
        g_string_chunk_insert_const(past->texts, views_words_fault(fact));
    fault.hosts = g_memdup2(fact->hosts, past->views->node_count + 1);
    g_array_append_val(past->faults, fault);
}

static void
on_start(void *family, NodeId id)
{
    ViewsPast *past = family;

    if (past->nodes != NULL && past->views->nodes[id].view == NULL) {
        past->nodes[id].returning = true;
        mark_stale(past);
    }
}

static void
settle(void *family)
{
    ViewsPast *past = family;

    for (NodeId id = 1; past->stale && id <= past->views->node_count; id++) {
        if (past->nodes[id].observes && past->views->nodes[id].view == NULL) {
            copy_view(past, id);
        }
        update_truth(past, id);
    }
    past->stale = false;
}

static void
draw(void *family, Charts *charts, SimTime end)
{
    ViewsPast *past = family;

    if (past->nodes == NULL) {
        return;
    }
    for (NodeId id = 1; id <= past->views->node_count; id++) {
        if (past->nodes[id].accusers > 0) {
            close_case(&past->nodes[id]);
        }
    }
    views_chart(past, charts, end);
}

static void
describe(const void *family, GString *out)
{
    views_words_now(out, ((const ViewsPast *)family)->views);
}

static void
waiting(const void *family, CheckWaitEach each, void *data)
{
    views_words_waiting(((const ViewsPast *)family)->views, each, data);
}

static void
clear_fault(void *fault)
{
    g_free(((PastFault *)fault)->hosts);
}

static void *
make(Checks *checks, void *shared)
{
    ViewsPast *past = g_new0(ViewsPast, 1);

    (void)checks;
    past->views = shared;
    past->faults = g_array_new(FALSE, FALSE, sizeof(PastFault));
    g_array_set_clear_func(past->faults, clear_fault);
    past->texts = g_string_chunk_new(256);
    return past;
}

static void
destroy(void *family)
{
    ViewsPast *past = family;

    for (NodeId id = 1; past->nodes != NULL && id <= past->views->node_count;
         id++) {
        ViewsPastNode *node = &past->nodes[id];

        for (unsigned i = 1; i <= VIEWS_PAST_NODES; i++) {
            g_clear_pointer(&node->seen_by[i], g_array_unref);
        }
        g_clear_pointer(&node->truths, g_array_unref);
        g_clear_pointer(&node->marks, g_array_unref);
        g_free(node->beliefs);
    }
    g_free(past->nodes);
    g_array_unref(past->faults);
    g_string_chunk_free(past->texts);
    g_free(past);
}

const CheckFamily views_past_family = {
    .name = "the chart of views",
    .asked = checks_always,
    .make = make,
    .facts = (VIEWS_FACTS & ~CHECK_BIT(FACT_BLOCK)) | CHECK_BIT(FACT_RELEASE),
    .fact = on_fact,
    .probes = CHECK_PROBES(PROBE_VIEW_START, PROBE_VIEW),
    .probe = on_probe,
    .start = on_start,
    .settle = settle,
    .draw = draw,
    .describe = describe,
    .waiting = waiting,
    .free = destroy,
};
