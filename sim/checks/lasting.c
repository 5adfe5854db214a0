/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/checks/lasting.h"

#include <inttypes.h>

/* Since this time, something has to reach @index. 0: nothing waits. */
typedef struct Wait {
    SimTime since;
    uint64_t index;
} Wait;

typedef struct Calls {
    SimTime asked_at; /* the first operation after the last answer; 0: none */
    SimTime failed_at;
    uint64_t open_count;
} Calls;

struct Lasting {
    const ClusterView *view;
    const uint8_t *core;
    SimTime within, longest;
    SimTime worked_at; /* the last answer or commit; 0: none */
    Calls calls[2];    /* other operations, and reads */
    uint64_t committed;
    Wait commit;
    Wait applied[]; /* by node */
};

Lasting *
lasting_new(const ClusterView *view, const uint8_t *core, SimTime within)
{
    Lasting *lasting =
        g_malloc0(sizeof(Lasting) + (view->node_count + 1) * sizeof(Wait));

    lasting->view = view;
    lasting->core = core;
    lasting->within = within;
    lasting->committed = view->commit;
    return lasting;
}

void
lasting_invoke(Lasting *lasting, bool reads, SimTime now)
{
    Calls *calls = &lasting->calls[reads];

    calls->open_count++;
    calls->asked_at = calls->asked_at ?: now;
    /* Clients that rest after a failure do not wait. */
    if (calls->open_count == 1 &&
        now > calls->failed_at + lasting->within / 2) {
        calls->asked_at = now;
    }
}

void
lasting_outcome(Lasting *lasting, bool reads, SimTime now, bool answered)
{
    Calls *calls = &lasting->calls[reads];

    g_assert(calls->open_count > 0);
    calls->open_count--;
    if (answered) {
        lasting->worked_at = now;
        calls->asked_at = calls->open_count > 0 ? now : 0;
    } else {
        calls->failed_at = now;
    }
}

static bool
is_late(Lasting *lasting, SimTime since, SimTime now)
{
    SimTime waited = since != 0 && now > since ? now - since : 0;

    lasting->longest = MAX(lasting->longest, waited);
    return waited >= lasting->within;
}

/* Once @reached has met its goal, @wanted is the next. */
static bool
lags(Lasting *lasting, Wait *wait, uint64_t reached, uint64_t wanted,
     SimTime now)
{
    if (reached >= wanted) {
        *wait = (Wait){0};
    } else if (reached >= wait->index) {
        *wait = (Wait){now, wanted};
    }
    return is_late(lasting, wait->since, now);
}

char *
lasting_judge(Lasting *lasting, SimTime now, NodeId leader, bool cut_off)
{
    const ClusterView *view = lasting->view;
    bool applies = (view->stated & STATEMENT_BIT(STATEMENT_APPLIED)) != 0;
    bool commits = (view->stated & STATEMENT_BIT(STATEMENT_COMMIT)) != 0;
    uint64_t next = leader != 0
                        ? MIN(view->nodes[leader].last, view->commit + 1)
                        : lasting->commit.index;

    if (view->commit > lasting->committed) {
        lasting->committed = view->commit;
        lasting->worked_at = now;
    }
    if ((applies || commits) &&
        lags(lasting, &lasting->commit, view->commit, next, now)) {
        return g_strdup_printf("entry %" PRIu64 " had waited for its commit "
                               "since %.3f s",
                               next, (double)lasting->commit.since / 1e9);
    }
    for (unsigned reads = 0; reads < 2; reads++) {
        const Calls *calls = &lasting->calls[reads];

        if (is_late(lasting, calls->asked_at,
                    calls->open_count > 0 ? now : calls->failed_at)) {
            return g_strdup_printf("no %s had succeeded since %.3f s",
                                   reads ? "read"
                                         : "operation that is not a read",
                                   (double)calls->asked_at / 1e9);
        }
    }
    for (NodeId id = 1; applies && id <= view->node_count; id++) {
        Wait *wait = &lasting->applied[id];
        bool must = lasting->core[id] && !cut_off &&
                    membership_has(&view->members, id, MEMBERSHIP_NOW);

        if (lags(lasting, wait, view->nodes[id].applied,
                 must ? view->commit : 0, now)) {
            return g_strdup_printf("n%u had applied only %" PRIu64
                                   " of the %" PRIu64
                                   " entries that were committed at %.3f s",
                                   id, view->nodes[id].applied, wait->index,
                                   (double)wait->since / 1e9);
        }
    }
    return NULL;
}

SimTime
lasting_longest(const Lasting *lasting)
{
    return lasting->longest;
}

bool
lasting_worked(const Lasting *lasting, SimTime now)
{
    return lasting->worked_at != 0 &&
           now <= lasting->worked_at + lasting->within;
}
