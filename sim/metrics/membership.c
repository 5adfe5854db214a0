/* SPDX-License-Identifier: Apache-2.0 */
/* A configuration counts as committed when the first node applies it. */
#include "sim/metrics/membership.h"

#define STATEMENTS_READ                                                        \
    (STATEMENT_BIT(STATEMENT_MEMBERS) |                                        \
     STATEMENT_BIT(STATEMENT_MORE_MEMBERS) |                                   \
     STATEMENT_BIT(STATEMENT_WITNESS) | STATEMENT_BIT(STATEMENT_APPLIED))

static bool on_statement(const Membership *membership, MembershipNode *node,
                         const Statement *statement);
static void set_word(MembershipConfiguration *configuration, uint64_t word,
                     const uint64_t *values);
static void commit(Membership *membership,
                   const MembershipConfiguration *configuration);

bool
membership_observe(Membership *membership, const Record *record)
{
    NodeId id = event_cell(record->event);
    const Statement *statement;
    unsigned at = 0;
    bool changed = false;

    if (record->input == NULL || id > membership->node_count) {
        return false;
    }
    if (record->input->kind == INPUT_START) {
        membership->nodes[id].latest = (MembershipConfiguration){0};
    }
    while ((statement = record_next_statement(record, STATEMENTS_READ, &at)) !=
           NULL) {
        if (on_statement(membership, &membership->nodes[id], statement)) {
            commit(membership, &membership->nodes[id].latest);
            changed = true;
        }
    }
    return changed;
}

/* Returns true if the latest configuration of @node is the committed one from
 * now on. */
static bool
on_statement(const Membership *membership, MembershipNode *node,
             const Statement *statement)
{
    const uint64_t *values = statement->values;

    switch (statement->kind) {
    case STATEMENT_APPLIED:
        return values[0] == node->latest.index &&
               values[0] > membership->committed.index;
    case STATEMENT_MEMBERS:
        node->latest.index = values[0];
        set_word(&node->latest, 0, values);
        return values[0] == 0 && membership->committed.index == 0;
    case STATEMENT_MORE_MEMBERS:
        set_word(&node->latest, values[0] / 64, values);
        return false;
    default:
        node->witness = true;
        return false;
    }
}

static void
set_word(MembershipConfiguration *configuration, uint64_t word,
         const uint64_t *values)
{
    if (word < NODE_SET_WORDS) {
        configuration->voters.words[word] = values[1];
        configuration->old_voters.words[word] = values[2];
        configuration->learners.words[word] = values[3];
    }
}

static void
commit(Membership *membership, const MembershipConfiguration *configuration)
{
    membership->committed = *configuration;
    for (NodeId id = 1; id <= membership->node_count; id++) {
        MembershipNode *node = &membership->nodes[id];

        if (node->outside) {
            node->joined = configuration->index;
        }
        node->outside = !membership_votes(configuration, id) &&
                        !node_set_has(&configuration->learners, id);
    }
}

void
membership_init(Membership *membership, unsigned node_count)
{
    *membership = (Membership){.node_count = node_count};
    membership->nodes = g_new0(MembershipNode, node_count + 1);
    for (NodeId id = 1; id <= MIN(node_count, NODE_SET_MAX); id++) {
        node_set_add(&membership->committed.voters, id);
    }
}

void
membership_clear(Membership *membership)
{
    g_free(membership->nodes);
}
