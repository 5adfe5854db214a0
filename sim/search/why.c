/* SPDX-License-Identifier: Apache-2.0 */
/* Computes the curve: first points at equal distances and at the beginning of
 * faults, then more where it is steepest. */
#include "sim/search/why.h"

#include <string.h>

#include "sim/search/why_private.h"

#define ODDS_ERROR (g_quark_from_static_string("seedbed-failure-odds"))

#define POINTS  16u
#define FUTURES 100u
#define COARSE  8u   /* equal parts of the time before the failure */
#define FINE    256u /* no points closer than this part of the run */
/* A smaller change needs no more points. */
#define STEEP 0.1
/* One of this many futures is repeated from the start. */
#define CHECK_EVERY 100u

static bool find_all(Odds *odds, GError **error);
static bool load(Odds *odds, GError **error);
static int reproduce(Odds *odds, GError **error);
static bool find_curve(Odds *odds, GError **error);
static bool check(Odds *odds, const ForkedRun *list, unsigned count,
                  GError **error);
static void count_point(const ForkedRun *list, unsigned count,
                        OddsPoint *point);
static bool add_points(Odds *odds, const SimTime *at, unsigned count,
                       GError **error);
static double rise_to(const OddsResult *result, unsigned index);
static SimTime steepest(const OddsResult *result);
static void find_jump(OddsResult *result);
static bool find_rise(OddsResult *result, unsigned count);
static bool find_slope(OddsResult *result, unsigned count);
static gint compare_points(gconstpointer a, gconstpointer b);
static void tell(void *user, uint64_t runs);
static void clear_fault(gpointer fault);

int
failure_odds_run(const OddsOptions *options, OddsResult *result, GError **error)
{
    Odds *odds = g_new0(Odds, 1);
    int status = RUN_BAD_ARGUMENTS;

    memset(result, 0, sizeof(*result));
    odds->options = options;
    odds->result = result;
    odds->bases =
        g_ptr_array_new_with_free_func((GDestroyNotify)trials_one_free);
    odds->future_count = options->futures > 0 ? options->futures : FUTURES;
    result->points = g_array_new(FALSE, TRUE, sizeof(OddsPoint));
    result->faults = g_array_new(FALSE, TRUE, sizeof(OddsFault));
    g_array_set_clear_func(result->faults, clear_fault);
    if (load(odds, error)) {
        odds->forks.pool = pool_new(options->jobs);
        status = run_unless_changed(reproduce(odds, error), error);
        if (status == 0) {
            g_autofree char *out =
                options->out != NULL
                    ? g_strdup(options->out)
                    : g_build_filename(options->folder, "why", NULL);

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
        pool_free(odds->forks.pool);
    }
    if (status != 0) {
        failure_odds_clear(result);
    }
    g_ptr_array_unref(odds->bases);
    run_folder_free(odds->folder);
    g_free(odds);
    return status;
}

/* If somebody stops it when the curve is known, only some faults are not
 * judged. */
static bool
find_all(Odds *odds, GError **error)
{
    if (!find_curve(odds, error)) {
        return false;
    }
    if (failure_odds_faults(odds, error)) {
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
    trials_inline(config, base, odds->folder);
    g_ptr_array_add(odds->bases, base);
    config->loosely = odds->options->loosely;
    config->stop = odds->options->stop;
    config->progress = odds->options->progress != NULL ? tell : NULL;
    config->user = odds;
    odds->forks = (ForkedRuns){.config = config,
                               .number = base->scenario->timed->number_max + 1,
                               .from_zero = trials_in_processes(config, base)};
    odds->result->from_zero = odds->forks.from_zero;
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
        trials_tell_different(odds->folder, "no cause can be found", error);
        return 1;
    }
    odds->result->failed_at = own.answer.failed_at;
    odds->config.event_limit = 8 * own.answer.events + 100000;
    odds->config.cpu_limit_s = 10 + 20 * odds->forks.cpu_ns / SIM_S;
    return 0;
}

static bool
find_curve(Odds *odds, GError **error)
{
    const Trial *base = odds->bases->pdata[0];
    const Plan *plan = base->scenario->timed;
    unsigned most = odds->options->points > 0 ? odds->options->points : POINTS;
    unsigned coarse = MIN(COARSE, most);
    SimTime end = odds->result->failed_at;
    g_autofree SimTime *at = g_new0(SimTime, plan->count + most + 2);
    unsigned count = 0;

    odds->progress.step = "measuring the curve";
    for (unsigned i = 0; i <= coarse; i++) {
        SimTime point = end / coarse * i;

        /* Whole milliseconds are easier to read. */
        point = i == coarse   ? end
                : end > SIM_S ? point / SIM_MS * SIM_MS
                              : point;
        at[count++] = MAX(point, 1);
    }
    for (unsigned i = 0; i < plan->count; i++) {
        if (plan->faults[i].at < end) {
            at[count++] = MAX(plan->faults[i].at, 1);
        }
    }
    if (!add_points(odds, at, count, error)) {
        return false;
    }
    for (unsigned more = most - coarse; more > 0; more--) {
        SimTime middle = steepest(odds->result);

        if (middle == 0) {
            break;
        }
        if (!add_points(odds, &middle, 1, error)) {
            return false;
        }
    }
    count = odds->result->points->len;
    odds->result->out_of_points =
        count > 1 && rise_to(odds->result, count - 1) > STEEP;
    return true;
}

/* Measures the points @at that are not measured yet. */
static bool
add_points(Odds *odds, const SimTime *at, unsigned count, GError **error)
{
    g_autofree SimTime *fresh = g_new0(SimTime, count + 1);
    g_autofree OddsPoint *points = g_new0(OddsPoint, count + 1);
    unsigned fresh_count = 0;

    for (unsigned i = 0; i < count; i++) {
        bool known = failure_odds_point(odds, at[i]) != NULL;

        for (unsigned j = 0; j < fresh_count; j++) {
            known = known || fresh[j] == at[i];
        }
        if (!known) {
            fresh[fresh_count++] = at[i];
        }
    }
    if (!failure_odds_measure(odds, 0, fresh, fresh_count, points, error)) {
        return false;
    }
    g_array_append_vals(odds->result->points, points, fresh_count);
    g_array_sort(odds->result->points, compare_points);
    odds->progress.points = odds->result->points->len;
    return true;
}

/* Runs futures of past @base from each of the points @at, and counts how they
 * end. */
bool
failure_odds_measure(Odds *odds, unsigned base, const SimTime *at,
                     unsigned count, OddsPoint *points, GError **error)
{
    unsigned each = odds->future_count;
    g_autofree ForkedRun *list = g_new0(ForkedRun, (size_t)count * each + 1);

    for (unsigned i = 0; i < count * each; i++) {
        list[i] =
            (ForkedRun){.base = base, .at = at[i / each], .salt = i % each + 1};
    }
    odds->forks.bases = (Trial *const *)odds->bases->pdata;
    if (!forked_runs_run(&odds->forks, list, count * each)) {
        g_set_error(error, ODDS_ERROR, 0, "interrupted; nothing was written");
        return false;
    }
    for (unsigned i = 0; i < count; i++) {
        points[i].at = at[i];
        count_point(list + (size_t)i * each, each, &points[i]);
        odds->result->futures += points[i].share.futures;
        odds->result->unjudged += points[i].share.unjudged;
        odds->result->lost += each - points[i].share.futures;
    }
    return odds->forks.from_zero || check(odds, list, count * each, error);
}

/* A future with the verdict unknown counts, too. Only futures that do not fail
 * get this verdict, so the share of failures would be too high without them. */
static void
count_point(const ForkedRun *list, unsigned count, OddsPoint *point)
{
    OddsShare *share = &point->share;

    for (unsigned i = 0; i < count; i++) {
        const TrialAnswer *answer = &list[i].answer;

        if (!answer->complete) {
            continue;
        }
        share->unjudged += answer->unjudged;
        share->futures++;
        share->alike += answer->alike;
        share->other += !answer->alike && answer->signature[0] != '\0';
        if (answer->alike && point->failing == 0) {
            point->failing = list[i].salt;
        } else if (answer->signature[0] == '\0' && !answer->unjudged &&
                   point->passing == 0) {
            point->passing = list[i].salt;
        }
    }
    share->interval =
        statistics_share(share->alike, share->futures, STATISTICS_Z95);
}

/* Repeats the first and one in a hundred futures from the start, with the plan
 * that a user would get. The digests must be the same. */
static bool
check(Odds *odds, const ForkedRun *list, unsigned count, GError **error)
{
    ForkedRuns zero = odds->forks;
    g_autofree ForkedRun *again = g_new0(ForkedRun, count / CHECK_EVERY + 1);
    unsigned checked = 0;
    bool good = true;

    for (unsigned i = 0; i < count; i += CHECK_EVERY) {
        /* So that the salts differ. */
        again[checked++] =
            list[MIN(i + i / CHECK_EVERY % CHECK_EVERY, count - 1)];
    }
    zero.from_zero = true;
    if (!forked_runs_run(&zero, again, checked)) {
        g_set_error(error, ODDS_ERROR, 0, "interrupted; nothing was written");
        return false;
    }
    for (unsigned i = 0; good && i < checked; i++) {
        const ForkedRun *forked =
            &list[MIN(i * CHECK_EVERY + i % CHECK_EVERY, count - 1)];

        good = forked->answer.complete == again[i].answer.complete &&
               digest_equal(forked->answer.digest, again[i].answer.digest);
        if (!good) {
            g_set_error(error, ODDS_ERROR, 0,
                        "the future from %.9f s with salt %" G_GUINT64_FORMAT
                        " differs when it is run from the start: a node keeps "
                        "something outside its state, or reads memory that it "
                        "has not initialised",
                        (double)forked->at / 1e9, forked->salt);
        }
    }
    odds->forks.runs = zero.runs;
    odds->forks.cpu_ns = zero.cpu_ns;
    odds->result->checked += checked;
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

const OddsPoint *
failure_odds_point(const Odds *odds, SimTime at)
{
    const GArray *points = odds->result->points;

    for (unsigned i = 0; i < points->len; i++) {
        if (g_array_index(points, OddsPoint, i).at == at) {
            return &g_array_index(points, OddsPoint, i);
        }
    }
    return NULL;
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
    if (count > 1 && !find_rise(result, count - 1) &&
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

static gint
compare_points(gconstpointer a, gconstpointer b)
{
    const OddsPoint *left = a, *right = b;

    return left->at < right->at ? -1 : left->at > right->at;
}

static void
tell(void *user, uint64_t runs)
{
    Odds *odds = user;

    odds->progress.runs = runs;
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
