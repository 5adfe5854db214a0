/* SPDX-License-Identifier: Apache-2.0 */
/* Compares, for each fault, futures from its beginning with and without it.
 * Both have the same past, so only the fault makes the difference. If it was
 * removed earlier, the rest of the run would change, and a rare failure would
 * always seem to need the fault. The futures with the fault are those of the
 * curve. */
#include <string.h>

#include "nodes/quantity.h"
#include "sim/scenario/plans/plan_words.h"
#include "sim/search/clock_lines.h"
#include "sim/search/why_private.h"
#include "sim/search/shrink_removal.h"
#include "sim/trace/story.h"

/* With fewer failing futures, nothing can be said about a fault. */
#define FAILING_MIN 5u
/* The chance that any fault at all is called needed by mistake. */
#define CHANCE 0.05

static bool find_clocks(Odds *odds, GError **error);
static bool find_clock(Odds *odds, NodeId node, GError **error);
static char *clock_words(const Odds *odds, NodeId node);
static char *fault_words(const Odds *odds, const Fault *line);
static bool find_fault(Odds *odds, unsigned index, GError **error);
static bool compare(Odds *odds, Trial *without, OddsFault *fault,
                    GError **error);
static void judge_fault(OddsFault *fault, unsigned fault_count);

bool
failure_odds_faults(Odds *odds, GError **error)
{
    const Trial *base = odds->bases->pdata[0];
    const Plan *plan = base->scenario->timed;
    bool good = true;

    odds->progress.step = "measuring the faults";
    odds->progress.fault_count = plan_fault_count(plan);
    good = find_clocks(odds, error);
    for (unsigned i = 0; good && i < plan->count; i++) {
        if (plan->faults[i].kind != FAULT_HEAL_CORE) {
            good = find_fault(odds, i, error);
            odds->progress.faults++;
        }
    }
    return good;
}

static bool
find_fault(Odds *odds, unsigned index, GError **error)
{
    const Trial *base = odds->bases->pdata[0];
    const Plan *plan = base->scenario->timed;
    const Fault *line = &plan->faults[index];
    SimTime at = MAX(line->at, 1);
    const OddsPoint *with = failure_odds_point(odds, at);
    OddsFault fault = {.number = line->number,
                       .words = fault_words(odds, line),
                       .at = line->at,
                       .need = ODDS_LATER};
    bool good = true;

    if (with != NULL && line->at < odds->result->failed_at) {
        fault.with = with->share;
        fault.need = ODDS_RARE;
    }
    if (fault.with.alike >= FAILING_MIN) {
        Trial *without = trials_one_copy(base);
        g_autofree uint8_t *keep = g_malloc(plan->count);

        memset(keep, 1, plan->count);
        keep[index] = 0;
        shrink_keep_lines(without->scenario, keep);
        good = compare(odds, without, &fault, error);
    }
    if (good) {
        g_array_append_val(odds->result->faults, fault);
    } else {
        g_free(fault.words);
    }
    return good;
}

/* The words "one node" do not say which group is hit, but the story of the run
 * does. The caller owns the result. */
static char *
fault_words(const Odds *odds, const Fault *line)
{
    g_autofree char *path =
        g_build_filename(odds->options->folder, "story.txt", NULL);
    g_autofree char *words = plan_words(line), *story = NULL, *hit = NULL;

    if (g_file_get_contents(path, &story, NULL, NULL)) {
        hit = story_fault(story, line->number);
    }
    return g_strconcat(words, hit != NULL ? "; here: " : NULL, hit, NULL);
}

/* Takes @without, and runs its futures from the beginning of @fault on. */
static bool
compare(Odds *odds, Trial *without, OddsFault *fault, GError **error)
{
    SimTime at = MAX(fault->at, 1);
    OddsPoint point = {0};
    bool good;

    g_ptr_array_add(odds->bases, without);
    good =
        failure_odds_measure(odds, odds->bases->len - 1, &at, 1, &point, error);
    fault->without = point.share;
    judge_fault(fault, odds->progress.fault_count);
    return good;
}

/* Clocks that are wrong from the start are treated as a fault that begins at 0:
 * first all of them together, then, if they are needed, one node after the
 * other. */
static bool
find_clocks(Odds *odds, GError **error)
{
    const Trial *base = odds->bases->pdata[0];
    const GArray *faults = odds->result->faults;
    bool good = true;

    if (clock_lines_needed(base->scenario)) {
        good = find_clock(odds, 0, error);
        if (good && g_array_index(faults, OddsFault, 0).need == ODDS_NEEDED) {
            for (NodeId node = 1; good && node <= base->scenario->node_count;
                 node++) {
                good = find_clock(odds, node, error);
            }
        }
    }
    return good;
}

/* If @node is 0, all clocks together. */
static bool
find_clock(Odds *odds, NodeId node, GError **error)
{
    const Trial *base = odds->bases->pdata[0];
    OddsFault fault = {.words = clock_words(odds, node),
                       .with = failure_odds_point(odds, 1)->share,
                       .need = ODDS_RARE};
    bool good = true;

    if (fault.with.alike >= FAILING_MIN) {
        Trial *without = trials_one_copy(base);

        if (node == 0) {
            clock_lines_make_exact(without->scenario);
        } else {
            clock_lines_add(without->scenario, without->seed, node,
                            odds->forks.number + 1);
        }
        good = compare(odds, without, &fault, error);
    }
    if (good) {
        g_array_append_val(odds->result->faults, fault);
    } else {
        g_free(fault.words);
    }
    return good;
}

/* The caller owns the result. */
static char *
clock_words(const Odds *odds, NodeId node)
{
    const Trial *base = odds->bases->pdata[0];
    ScenarioClock clock =
        scenario_clock(base->scenario, base->seed, MAX(node, 1));
    TraceGroups groups = {base->scenario->hosts,
                          base->scenario->host_group_count};
    g_autofree char *offset =
        quantity_text_duration(clock.offset / SIM_US * SIM_US);

    if (node == 0) {
        return g_strdup("all clocks are wrong from the start");
    }
    return g_strdup_printf("n%u%s: from the start the wall clock is %s ahead "
                           "and clocks drift by %.0f ppm",
                           node, trace_words_member(groups, node), offset,
                           (double)clock.drift_ppb / 1e3);
}

/* Computes the attributable fraction: the share of the failures that need the
 * fault. If there are many faults, some differ much by chance, which
 * Bonferroni's correction takes into account. */
static void
judge_fault(OddsFault *fault, unsigned fault_count)
{
    double with = failure_odds_share(&fault->with);
    double without = failure_odds_share(&fault->without);
    double chance =
        statistics_fewer(fault->without.alike, fault->without.futures,
                         fault->with.alike, fault->with.futures);

    fault->vanished = without < with ? 1 - without / with : 0;
    fault->need =
        chance * MAX(fault_count, 1) < CHANCE ? ODDS_NEEDED : ODDS_UNCLEAR;
}
