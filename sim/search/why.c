/* SPDX-License-Identifier: Apache-2.0 */
/* Computes the curve: first points at equal distances and at the beginning of
 * faults, then more where it is steepest. */
#include "sim/search/why.h"

#include <string.h>

#include "sim/search/why_private.h"
#include "sim/util/whole_dir.h"

#define POINTS  16u
#define FUTURES 100u
#define COARSE  8u   /* equal parts of the time before the failure */
#define FINE    256u /* no points closer than this part of the run */
/* A smaller change needs no more points. */
#define STEEP 0.1
/* With fewer futures, not even 0 % and 100 % differ significantly. */
#define FUTURES_MIN 4u
/* The default budget for Linux programs: futures of this estimated CPU time,
 * but enough of them to find one fault among a few. */
#define BUDGET_NS       (120 * SIM_S)
#define BUDGET_RUNS_MIN 24u

static bool find_all(Odds *odds, GError **error);
static bool load(Odds *odds, GError **error);
static int reproduce(Odds *odds, GError **error);
static bool find_curve(Odds *odds, GError **error);
static double rise_to(const OddsResult *result, unsigned index);
static SimTime steepest(const OddsResult *result);
static void find_jump(OddsResult *result);
static bool find_rise(OddsResult *result, unsigned count);
static bool find_slope(OddsResult *result, unsigned count);
static void tell(void *user, uint64_t runs);
static void clear_fault(gpointer fault);

int
failure_odds_run(const OddsOptions *options, OddsResult *result, GError **error)
{
    Odds *odds = g_new0(Odds, 1);
    g_autofree char *out = options->out != NULL
                               ? g_strdup(options->out)
                               : g_build_filename(options->folder, "why", NULL);
    int status = RUN_INTERNAL;

    memset(result, 0, sizeof(*result));
    result->faults_until = SIM_NEVER;
    odds->options = options;
    odds->result = result;
    odds->bases =
        g_ptr_array_new_with_free_func((GDestroyNotify)trials_one_free);
    odds->future_count = options->futures > 0 ? options->futures : FUTURES;
    result->points = g_array_new(FALSE, TRUE, sizeof(OddsPoint));
    result->faults = g_array_new(FALSE, TRUE, sizeof(OddsFault));
    g_array_set_clear_func(result->faults, clear_fault);
    if (!load(odds, error)) {
        status = RUN_BAD_ARGUMENTS;
    } else if (whole_dir_possible(out, "why.json", error)) {
        forked_runs_init(&odds->forks);
        status = run_unless_changed(reproduce(odds, error), error);
        if (status == 0) {
            status = run_unless_changed(
                find_all(odds, error) ? 0 : RUN_INTERNAL, error);
            find_jump(result);
            result->runs = odds->forks.runs;
            result->cpu_ns = odds->forks.cpu_ns;
            result->wall_ns = pool_age_ns(odds->forks.pool);
            if (status == 0 &&
                !failure_odds_write(options, out, &odds->forks, odds->folder,
                                    result, error)) {
                status = RUN_INTERNAL;
            }
        }
        forked_runs_clear(&odds->forks);
    }
    trials_end(&odds->config);
    if (status != 0) {
        failure_odds_clear(result);
    }
    g_ptr_array_unref(odds->bases);
    run_folder_free(odds->folder);
    g_free(odds);
    return status;
}

/* If somebody stops it when the faults are judged, only points are missing. */
static bool
find_all(Odds *odds, GError **error)
{
    if (!failure_odds_faults(odds, error)) {
        return false;
    }
    if (odds->options->judged != NULL) {
        odds->options->judged(odds->options->user, odds->result);
    }
    if (find_curve(odds, error)) {
        return true;
    }
    odds->result->interrupted =
        odds->options->stop != NULL && *odds->options->stop != 0;
    if (odds->result->interrupted) {
        g_clear_error(error);
    }
    return odds->result->interrupted;
}

static bool
load(Odds *odds, GError **error)
{
    TrialsConfig *config = &odds->config;
    Trial *base;

    odds->folder = trials_folder(odds->options->folder, odds->options->program,
                                 config, error);
    if (odds->folder == NULL) {
        return false;
    }
    base = trials_one_load(odds->folder, error);
    if (base == NULL) {
        return false;
    }
    config->jobs = odds->options->jobs;
    trials_inline(config, base, odds->folder);
    g_ptr_array_add(odds->bases, base);
    config->loosely = odds->options->loosely;
    config->stop = odds->options->stop;
    config->progress = odds->options->progress != NULL ? tell : NULL;
    config->user = odds;
    odds->forks = (ForkedRuns){.config = config,
                               .number = base->scenario->timed->number_max + 1,
                               .from_zero = trials_in_processes(config, base)};
    odds->result->from_zero =
        odds->forks.from_zero && config->run.snapshots == NULL;
    odds->result->seed = base->seed;
    g_strlcpy(odds->result->name, base->scenario->name,
              sizeof(odds->result->name));
    g_strlcpy(odds->result->signature, odds->folder->signature, SIGNATURE_SIZE);
    return true;
}

/* Runs the original again, which must fail as before. */
static int
reproduce(Odds *odds, GError **error)
{
    ForkedRun own = {.at = SIM_NEVER};

    odds->forks.bases = (Trial *const *)odds->bases->pdata;
    if (!forked_runs_run(&odds->forks, &own, 1)) {
        g_set_error(error, ODDS_ERROR, 0, "interrupted; nothing was written");
        return RUN_INTERNAL;
    }
    if (!own.answer.alike) {
        return trials_tell_different(odds->folder, "no cause can be found",
                                     error);
    }
    if (own.answer.plan_origin > own.answer.failed_at) {
        g_set_error(error, ODDS_ERROR, 0,
                    "%s: the run failed before faults.start, so the plan is "
                    "not the cause",
                    odds->options->folder);
        return 1;
    }
    odds->forks.origin = own.answer.plan_origin;
    odds->result->failed_at = own.answer.failed_at;
    odds->config.event_limit = 8 * own.answer.events + 100000;
    odds->config.cpu_limit_s = 10 + 20 * odds->forks.cpu_ns / SIM_S;
    odds->forks.limit_ns = odds->options->limit_ns;
    if (odds->options->limit_ns == 0 && odds->options->futures == 0 &&
        own.answer.cost_ns > 0) {
        odds->runs_max = MAX(BUDGET_NS / own.answer.cost_ns, BUDGET_RUNS_MIN);
        odds->cpu_max_ns = BUDGET_NS;
    }
    return 0;
}

/* On a small budget, there are fewer points with fewer futures. What is left
 * then goes to all points alike. */
static bool
find_curve(Odds *odds, GError **error)
{
    OddsResult *result = odds->result;
    const Trial *base = odds->bases->pdata[0];
    const Plan *plan = base->scenario->timed;
    unsigned most = odds->options->points > 0 ? odds->options->points : POINTS;
    unsigned left = failure_odds_left(odds);
    unsigned each = MIN(MAX(left / (most + plan->count + 1), FUTURES_MIN),
                        odds->future_count);
    unsigned coarse = CLAMP(left / each / 2, 1, MIN(COARSE, most));
    SimTime end = result->failed_at;
    SimTime origin = odds->forks.origin, first = origin + 1;
    g_autofree SimTime *at = g_new0(SimTime, plan->count + most + 2);
    unsigned count = 0;
    bool good;

    odds->progress.step = "measuring the curve";
    at[count++] = MAX(end, first);
    for (unsigned i = 0; i < coarse; i++) {
        SimTime point = origin + (end - origin) / coarse * i;

        /* Whole milliseconds are easier to read. */
        at[count++] = MAX(end > SIM_S ? point / SIM_MS * SIM_MS : point, first);
    }
    for (unsigned i = 0; i < plan->count; i++) {
        if (origin + plan->faults[i].at < end) {
            at[count++] = MAX(origin + plan->faults[i].at, first);
        }
    }
    /* The curve needs both of its ends more than anything else. */
    good = (!failure_odds_limited(odds) ||
            failure_odds_fill(odds, at, 2, 1, error)) &&
           failure_odds_fill(odds, at, count, each, error);
    for (unsigned more = most - coarse; good && more > 0; more--) {
        SimTime middle = steepest(result);

        if (middle == 0 || failure_odds_left(odds) == 0) {
            result->out_of_time |= middle != 0;
            break;
        }
        at[count++] = middle;
        good = failure_odds_fill(odds, &middle, 1, each, error);
    }
    while (good && each < odds->future_count && failure_odds_left(odds) > 0) {
        each += CLAMP(failure_odds_left(odds) / count, 1,
                      odds->future_count - each);
        good = failure_odds_fill(odds, at, count, each, error);
    }
    result->out_of_time |= each < odds->future_count;
    result->has_curve = failure_odds_point(odds, at[0]) != NULL &&
                        failure_odds_point(odds, first) != NULL;
    count = result->points->len;
    result->out_of_points =
        result->has_curve && count > 1 && rise_to(result, count - 1) > STEEP;
    return good;
}

/* Returns how much the share rises from the point before @index to that point.
 * Returns 0 if they are too close for a point between them. */
static double
rise_to(const OddsResult *result, unsigned index)
{
    const OddsPoint *right = &g_array_index(result->points, OddsPoint, index);
    const OddsPoint *left = right - 1;

    g_assert(index > 0 && index < result->points->len);
    return right->at - left->at < MAX(result->failed_at / FINE, 2)
               ? 0
               : failure_odds_share(&right->share) -
                     failure_odds_share(&left->share);
}

/* Returns the middle of the gap with the largest jump, or 0 if no gap needs
 * another point. */
static SimTime
steepest(const OddsResult *result)
{
    double most = STEEP;
    SimTime at = 0;

    for (unsigned i = 1; i < result->points->len; i++) {
        SimTime left = g_array_index(result->points, OddsPoint, i - 1).at;
        SimTime right = g_array_index(result->points, OddsPoint, i).at;
        SimTime middle = left + (right - left) / 2;
        SimTime whole = middle / SIM_MS * SIM_MS;
        double jump = ABS(rise_to(result, i));

        if (jump > most) {
            most = jump;
            at = whole > left ? whole : middle;
        }
    }
    return at;
}

/* Finds out when the failure became likely. The last point is the failure
 * itself. The message that shows it is on its way then, so all futures fail,
 * whatever the cause is. So this point counts only if the failure was unlikely
 * at all others. */
static void
find_jump(OddsResult *result)
{
    unsigned count = result->points->len;

    result->before = result->after = 0;
    if (result->has_curve && count > 1 && !find_rise(result, count - 1) &&
        !find_slope(result, count - 1) &&
        failure_odds_share(&g_array_index(result->points, OddsPoint, 0).share) <
            0.5 &&
        !find_rise(result, count)) {
        (void)find_slope(result, count);
    }
}

/* Finds the largest rise between neighbours that differ significantly, among
 * the first @count points. Returns false if there is none. */
static bool
find_rise(OddsResult *result, unsigned count)
{
    double most = 0;

    for (unsigned i = 1; i < count; i++) {
        const OddsPoint *left =
            &g_array_index(result->points, OddsPoint, i - 1);
        const OddsPoint *right = &g_array_index(result->points, OddsPoint, i);
        double step = failure_odds_share(&right->share) -
                      failure_odds_share(&left->share);

        if (left->share.interval.high < right->share.interval.low &&
            step > most) {
            most = step;
            result->before = i - 1;
            result->after = i;
        }
    }
    return most > 0;
}

/* If the slope is gentle, finds the last point at which the failure was
 * certainly unlikely, and the first one after it at which it was certainly
 * likely. Returns false if there are no such points. */
static bool
find_slope(OddsResult *result, unsigned count)
{
    unsigned before = count, after = count;

    for (unsigned i = 0; i < count; i++) {
        const StatisticsInterval *share =
            &g_array_index(result->points, OddsPoint, i).share.interval;

        if (share->high < 0.5) {
            before = i;
            after = count;
        } else if (share->low > 0.5 && before < i && after == count) {
            after = i;
        }
    }
    if (after == count) {
        return false;
    }
    result->before = before;
    result->after = after;
    return true;
}

double
failure_odds_share(const OddsShare *share)
{
    return share->futures > 0 ? (double)share->alike / share->futures : 0;
}

static void
tell(void *user, uint64_t runs)
{
    Odds *odds = user;

    (void)runs; /* may lack the forked ones */
    odds->progress.runs = odds->forks.runs;
    odds->progress.wall_ns = pool_age_ns(odds->forks.pool);
    odds->options->progress(odds->options->user, &odds->progress);
}

static void
clear_fault(gpointer fault)
{
    g_free(((OddsFault *)fault)->words);
}

void
failure_odds_clear(OddsResult *result)
{
    g_clear_pointer(&result->points, g_array_unref);
    g_clear_pointer(&result->faults, g_array_unref);
    g_clear_pointer(&result->picture_error, g_free);
    g_clear_pointer(&result->command, g_free);
}
