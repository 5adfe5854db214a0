/* SPDX-License-Identifier: Apache-2.0 */
/* Decides what is new, ongoing or gone. A rare failure is missing from most
 * nights, so it is gone only after enough runs without it. Otherwise it would
 * be news every other morning. */
#include <string.h>

#include "sim/nights/trend_private.h"
#include "sim/sweep/sweep_summary.h"

static void judge_plan(TrendRow *plan);
static void judge_kind(const Trend *trend, const TrendScenario *scenario,
                       TrendRow *kind);
static bool plan_fails(const Trend *trend, const TrendRow *kind,
                       unsigned night);
static gint by_urgency(gconstpointer left, gconstpointer right);
static TrendState last_state(const TrendRow *row);

const char *
trend_state_name(TrendState state)
{
    static const char *const names[] = {"none",     "new",  "back",  "ongoing",
                                        "not seen", "gone", "absent"};

    return names[state];
}

void
trend_judge(Trend *trend)
{
    for (unsigned i = 0; i < trend->plans->len; i++) {
        judge_plan(trend->plans->pdata[i]);
    }
    g_ptr_array_sort(trend->plans, by_urgency);
    for (unsigned i = 0; i < trend->scenarios->len; i++) {
        TrendScenario *scenario = trend->scenarios->pdata[i];

        for (unsigned j = 0; j < scenario->kinds->len; j++) {
            judge_kind(trend, scenario, scenario->kinds->pdata[j]);
        }
        g_ptr_array_sort(scenario->kinds, by_urgency);
    }
}

/* A plan failed when it was kept, so it is never new. */
static void
judge_plan(TrendRow *plan)
{
    bool failed = true;

    for (unsigned i = 0; i < plan->cell_count; i++) {
        TrendCell *cell = &plan->cells[i];

        if (cell->tried) {
            cell->state = cell->count > 0
                              ? (failed ? TREND_ONGOING : TREND_BACK)
                          : failed ? TREND_GONE
                                   : TREND_ABSENT;
            /* Its failure may be older than the first night. */
            if (i == 0 && cell->count == 0) {
                cell->state = TREND_ABSENT;
            }
            failed = cell->count > 0;
        }
    }
}

static void
judge_kind(const Trend *trend, const TrendScenario *scenario, TrendRow *kind)
{
    /* Since it was new or back: the runs up to its last failure, the failures,
     * and the runs after the last one. */
    uint64_t before = 0, failures = 0, since = 0;
    bool known = false;

    for (unsigned i = 0; i < kind->cell_count; i++) {
        TrendCell *cell = &kind->cells[i];
        uint64_t runs = scenario->work[i].runs;

        if (cell->count > 0) {
            cell->state = failures > 0 ? TREND_ONGOING
                          : known      ? TREND_BACK
                                       : TREND_NEW;
            known = true;
            before += since + runs;
            failures += cell->count;
            since = 0;
        } else if (runs == 0 || !known) {
            cell->state = TREND_NONE;
        } else if (failures == 0) {
            cell->state = TREND_ABSENT;
        } else {
            since += runs;
            cell->state = TREND_UNSEEN;
            if (sweep_summary_missed(failures, before, since) <=
                    SWEEP_SUMMARY_RESOLVED &&
                !plan_fails(trend, kind, i)) {
                cell->state = TREND_GONE;
                before = failures = since = 0;
            }
        }
    }
}

/* Returns true if an old plan shows in @night that @kind is not gone. */
static bool
plan_fails(const Trend *trend, const TrendRow *kind, unsigned night)
{
    for (unsigned i = 0; i < trend->plans->len; i++) {
        const TrendRow *plan = trend->plans->pdata[i];

        if (plan->cells[night].count > 0 &&
            g_str_has_prefix(kind->scenario, plan->scenario) &&
            strcmp(plan->signature, kind->signature) == 0) {
            return true;
        }
    }
    return false;
}

/* The sort is stable, so equal rows stay in the order of their first night. */
static gint
by_urgency(gconstpointer left, gconstpointer right)
{
    return (gint)last_state(*(TrendRow *const *)left) -
           (gint)last_state(*(TrendRow *const *)right);
}

static TrendState
last_state(const TrendRow *row)
{
    TrendState state = row->cells[row->cell_count - 1].state;

    return state != TREND_NONE ? state : TREND_STATES;
}
