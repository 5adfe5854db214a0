/* SPDX-License-Identifier: Apache-2.0 */
/* Runs futures as far as the budget allows, and counts how they end. */
#include "sim/search/why_private.h"

/* One of this many futures is repeated from the start. */
#define CHECK_EVERY 100u
/* Fewer runs cannot show that even a single fault is needed. */
#define RUNS_MIN 12u

static void count_future(Odds *odds, const ForkedRun *run, OddsPoint *point);
static bool check(Odds *odds, const ForkedRun *list, unsigned count,
                  GError **error);
static gint compare_points(gconstpointer a, gconstpointer b);

bool
failure_odds_measure(Odds *odds, const OddsWish *wishes, unsigned count,
                     GError **error)
{
    g_autoptr(GArray) runs = g_array_new(FALSE, FALSE, sizeof(ForkedRun));
    g_autoptr(GPtrArray) points = g_ptr_array_new(); /* by run */
    unsigned most = odds->runs_max != 0 ? failure_odds_left(odds) : UINT_MAX;
    unsigned begun = 0;
    ForkedRun *list;

    for (const OddsWish *wish = wishes; wish < wishes + count; wish++) {
        ForkedRun run = {.base = wish->base};

        g_assert(wish->point != NULL);
        run.at = wish->point->at;
        while (wish->point->tried < wish->futures && runs->len < most) {
            run.salt = ++wish->point->tried;
            g_array_append_val(runs, run);
            g_ptr_array_add(points, wish->point);
        }
    }
    list = (void *)runs->data;
    odds->forks.bases = (Trial *const *)odds->bases->pdata;
    if (!forked_runs_run(&odds->forks, list, runs->len)) {
        g_set_error(error, ODDS_ERROR, 0, "interrupted; nothing was written");
    }
    for (unsigned i = 0; i < runs->len; i++) {
        OddsPoint *point = points->pdata[i];

        if (list[i].begun && *error == NULL) {
            count_future(odds, &list[i], point);
            list[begun++] = list[i];
        } else {
            point->tried--;
        }
    }
    for (const OddsWish *wish = wishes; wish < wishes + count; wish++) {
        odds->result->out_of_time |=
            *error == NULL && wish->point->tried < wish->futures;
    }
    if (*error != NULL) {
        return false;
    }
    /* On a budget there are many small lists, and not each gets a check. */
    return odds->result->from_zero ||
           (failure_odds_limited(odds) &&
            odds->result->checked * CHECK_EVERY > odds->result->futures) ||
           check(odds, list, begun, error);
}

/* A future with the verdict unknown counts, too. Only futures that do not fail
 * get this verdict, so the share of failures would be too high without them. */
static void
count_future(Odds *odds, const ForkedRun *run, OddsPoint *point)
{
    const TrialAnswer *answer =
        run->answer.lacks_file ? &(TrialAnswer){0} : &run->answer;
    OddsShare *share = &point->share;

    odds->result->lost += !answer->complete;
    odds->result->futures += answer->complete;
    odds->result->unjudged += answer->unjudged;
    share->futures += answer->complete;
    share->unjudged += answer->unjudged;
    share->alike += answer->alike;
    share->other += !answer->alike && answer->signature[0] != '\0';
    if (answer->alike && point->failing == 0) {
        point->failing = run->salt;
    } else if (answer->complete && answer->signature[0] == '\0' &&
               !answer->unjudged && point->passing == 0) {
        point->passing = run->salt;
    }
    share->interval =
        statistics_share(share->alike, share->futures, STATISTICS_Z95);
}

/* The samples have different salts. */
static const ForkedRun *
sample(const ForkedRun *list, unsigned count, unsigned number)
{
    return &list[MIN(number * CHECK_EVERY + number % CHECK_EVERY, count - 1)];
}

/* Repeats the first and one in a hundred futures from the start, with the plan
 * that a user would get. The digests must be the same. */
static bool
check(Odds *odds, const ForkedRun *list, unsigned count, GError **error)
{
    ForkedRuns *forks = &odds->forks;
    uint64_t limit_ns = forks->limit_ns;
    bool from_zero = forks->from_zero;
    RunSnapshots *snapshots = g_steal_pointer(&odds->config.run.snapshots);
    g_autofree ForkedRun *again = g_new0(ForkedRun, count / CHECK_EVERY + 1);
    unsigned checked = 0;
    bool good;

    for (unsigned i = 0; i < count; i += CHECK_EVERY) {
        again[checked] = *sample(list, count, checked);
        checked++;
    }
    forks->from_zero = true;
    forks->limit_ns = 0;
    good = forked_runs_run(forks, again, checked);
    odds->config.run.snapshots = snapshots;
    forks->from_zero = from_zero;
    forks->limit_ns = limit_ns;
    if (!good) {
        g_set_error(error, ODDS_ERROR, 0, "interrupted; nothing was written");
        return false;
    }
    for (unsigned i = 0; good && i < checked; i++) {
        const ForkedRun *forked = sample(list, count, i);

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
    odds->result->checked += checked;
    return good;
}

bool
failure_odds_fill(Odds *odds, const SimTime *at, unsigned count,
                  unsigned futures, GError **error)
{
    GArray *points = odds->result->points;
    g_autofree OddsWish *wishes = g_new0(OddsWish, count + 1);
    bool good;

    for (unsigned i = 0; i < count; i++) {
        if (failure_odds_point(odds, at[i]) == NULL) {
            g_array_append_vals(points, &(OddsPoint){.at = at[i]}, 1);
        }
    }
    g_array_sort(points, compare_points);
    for (unsigned i = 0; i < count; i++) {
        wishes[i] = (OddsWish){0, failure_odds_point(odds, at[i]), futures};
    }
    good = failure_odds_measure(odds, wishes, count, error);
    for (unsigned i = points->len; i-- > 0;) {
        if (g_array_index(points, OddsPoint, i).tried == 0) {
            g_array_remove_index(points, i);
        }
    }
    odds->progress.points = points->len;
    return good;
}

static gint
compare_points(gconstpointer a, gconstpointer b)
{
    const OddsPoint *left = a, *right = b;

    return left->at < right->at ? -1 : left->at > right->at;
}

OddsPoint *
failure_odds_point(const Odds *odds, SimTime at)
{
    GArray *points = odds->result->points;

    for (unsigned i = 0; i < points->len; i++) {
        if (g_array_index(points, OddsPoint, i).at == at) {
            return &g_array_index(points, OddsPoint, i);
        }
    }
    return NULL;
}

bool
failure_odds_limited(const Odds *odds)
{
    return odds->forks.limit_ns != 0 || odds->runs_max != 0;
}

/* Returns how many runs the budget pays for, at their real cost so far. */
static uint64_t
runs_max(const Odds *odds)
{
    uint64_t each = odds->forks.cpu_ns / MAX(odds->forks.runs, 1) + 1;

    return MIN(odds->runs_max, MAX(odds->cpu_max_ns / each, RUNS_MIN));
}

double
failure_odds_spent(const Odds *odds)
{
    const ForkedRuns *forks = &odds->forks;

    if (forks->limit_ns != 0) {
        return (double)pool_age_ns(forks->pool) / (double)forks->limit_ns;
    }
    return odds->runs_max != 0 ? (double)forks->runs / (double)runs_max(odds)
                               : 0;
}

unsigned
failure_odds_left(const Odds *odds)
{
    double runs = (double)odds->forks.runs, spent = failure_odds_spent(odds);

    if (odds->runs_max != 0) {
        /* A check may come on top. */
        return (unsigned)(runs_max(odds) -
                          MIN(odds->forks.runs, runs_max(odds)));
    }
    return spent == 0 ? UINT_MAX
                      : (unsigned)CLAMP(runs / spent - runs, 0, UINT_MAX);
}
