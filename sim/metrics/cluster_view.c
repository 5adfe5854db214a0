/* SPDX-License-Identifier: Apache-2.0 */
/* Updates the view with the statements of a record. */
#include "sim/metrics/cluster_view.h"

#include "nodes/cold.h"

COLD static void on_facts(ClusterView *view, const Record *record,
                          FactKind down);
static void on_statement(ClusterView *view, ClusterNode *node,
                         const Statement *statement);

void
cluster_view_observe(ClusterView *view, const Record *record)
{
    NodeId id = event_cell(record->event);

    if (!record->plain_facts) {
        on_facts(view, record, FACT_CRASH);
    }
    if (record->input != NULL && record->input->kind == INPUT_START &&
        id <= view->node_count) {
        view->nodes[id] = (ClusterNode){.up = true};
        view->changes++;
    }
    if ((record->statement_kinds & ~STATEMENT_BIT(0)) != 0) {
        for (unsigned i = 0; i < record->statement_count; i++) {
            on_statement(view, &view->nodes[id], &record->statements[i]);
        }
    }
    membership_observe(&view->members, record);
    view->changes += record->statement_count;
    view->stated |= record->statement_kinds;
    if (!record->plain_facts) {
        on_facts(view, record, FACT_HALT); /* the last fact of a step */
    }
}

/* Marks nodes as down that have a fact of kind @down, and notes pauses. */
static void
on_facts(ClusterView *view, const Record *record, FactKind down)
{
    for (unsigned i = 0; i < record->fact_count; i++) {
        const Fact *fact = &record->facts[i];

        if (fact->node < 1 || fact->node > view->node_count) {
            continue;
        }
        if (fact->kind == FACT_PAUSE || fact->kind == FACT_RESUME) {
            view->nodes[fact->node].paused = fact->kind == FACT_PAUSE;
        } else if (fact->kind == down) {
            view->nodes[fact->node] = (ClusterNode){.up = false};
            view->changes++;
        }
    }
}

static void
on_statement(ClusterView *view, ClusterNode *node, const Statement *statement)
{
    const uint64_t *values = statement->values;

    switch (statement->kind) {
    case STATEMENT_ROLE:
        node->role = (ProbeRole)values[0];
        node->term = values[1];
        node->leader = (NodeId)values[2];
        break;
    case STATEMENT_LAST:
        node->last = values[0];
        node->last_term = values[1];
        break;
    case STATEMENT_CUT:
        node->last = values[0] - MIN(values[0], 1);
        break;
    case STATEMENT_COMMIT:
        node->commit = values[0];
        view->commit = MAX(view->commit, values[0]);
        break;
    case STATEMENT_APPLIED:
        node->applied = values[0];
        view->commit = MAX(view->commit, values[0]);
        break;
    case STATEMENT_RESTORED:
        node->applied = values[0];
        node->commit = MAX(node->commit, values[0]);
        node->last = MAX(node->last, values[0]);
        node->last_term = MAX(node->last_term, values[1]);
        break;
    case STATEMENT_RECOVERED:
        node->term = values[0];
        node->last = values[3];
        break;
    default:
        break;
    }
}

void
cluster_view_init(ClusterView *view, unsigned node_count)
{
    *view = (ClusterView){.node_count = node_count};
    view->nodes = g_new0(ClusterNode, node_count + 1);
    membership_init(&view->members, node_count);
}

void
cluster_view_clear(ClusterView *view)
{
    membership_clear(&view->members);
    g_free(view->nodes);
}
