/* SPDX-License-Identifier: Apache-2.0 */
/* Counts leaders and the times without one. */
#include "sim/metrics/leadership.h"

#include "sim/util/compare.h"

static void note_leader(Leadership *leadership, NodeId node, uint64_t term);
static void end_failover(Leadership *leadership, SimTime at, uint64_t term);

void
leadership_begins(Leadership *leadership, SimTime at, NodeId node,
                  uint64_t term, bool led)
{
    if (term != 0) { /* 0: the protocol has no terms */
        note_leader(leadership, node, term);
    }
    if (!led) {
        leadership_resumes(leadership, at, term);
    }
    if (leadership->elections++ == 0) {
        leadership->first_at = at;
        leadership->first_term = term;
    }
}

/* A node may lead the same term again, for instance after a restart. */
static void
note_leader(Leadership *leadership, NodeId node, uint64_t term)
{
    GArray *nodes = g_tree_lookup(leadership->by_term, &term);
    bool known = false;

    if (nodes == NULL) {
        nodes = g_array_new(FALSE, FALSE, sizeof(NodeId));
        g_tree_insert(leadership->by_term, g_memdup2(&term, sizeof(term)),
                      nodes);
    }
    for (guint i = 0; i < nodes->len; i++) {
        known = known || g_array_index(nodes, NodeId, i) == node;
    }
    if (!known) {
        g_array_append_val(nodes, node);
    }
    leadership->per_term_max = MAX(leadership->per_term_max, nodes->len);
}

static void
end_failover(Leadership *leadership, SimTime at, uint64_t term)
{
    leadership->none += at - leadership->none_since;
    if (leadership->elections > 0) {
        Failover failover = {leadership->none_since, at, term,
                             leadership->leaders == 0};

        g_array_append_val(leadership->failovers, failover);
    }
}

void
leadership_resumes(Leadership *leadership, SimTime at, uint64_t term)
{
    if (leadership->leaders++ == 0) {
        end_failover(leadership, at, term);
    }
}

void
leadership_ends(Leadership *leadership, SimTime at)
{
    g_assert(leadership->leaders > 0);
    if (--leadership->leaders == 0) {
        leadership->none_since = at;
    }
}

void
leadership_close(Leadership *leadership, SimTime at)
{
    if (leadership->leaders == 0) {
        end_failover(leadership, at, 0);
        leadership->none_since = at;
    }
}

SimTime
leadership_longest(const Leadership *leadership)
{
    SimTime longest = 0;

    for (guint i = 0; i < leadership->failovers->len; i++) {
        const Failover *one =
            &g_array_index(leadership->failovers, Failover, i);

        longest = MAX(longest, one->end - one->start);
    }
    return longest;
}

SimTime
leadership_open(const Leadership *leadership)
{
    const GArray *all = leadership->failovers;
    const Failover *last =
        all->len > 0 ? &g_array_index(all, Failover, all->len - 1) : NULL;

    return last != NULL && last->open ? last->end - last->start : 0;
}

void
leadership_init(Leadership *leadership)
{
    *leadership =
        (Leadership){.failovers = g_array_new(FALSE, FALSE, sizeof(Failover)),
                     .by_term = g_tree_new_full(compare_u64_keys, NULL, g_free,
                                                (GDestroyNotify)g_array_unref)};
}

void
leadership_clear(Leadership *leadership)
{
    g_array_unref(leadership->failovers);
    g_tree_destroy(leadership->by_term);
}
