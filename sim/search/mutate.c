/* SPDX-License-Identifier: Apache-2.0 */
/* Each seed first runs unchanged, as a survey. If it passes, it is repeated
 * with each mutation that would take effect in it and is not noticed yet. */
#include "sim/search/mutate.h"

#include "sim/run/run_snapshots.h"
#include "sim/search/trials.h"
#include "sim/util/pool.h"

#define TICK_MS 100
/* Surveys go on for so many seeds, even if no mutation is left to try. */
#define SEEDS_MIN 10u
/* Runs without a verdict are often slow. They get only so many tries. */
#define UNKNOWN_MAX 3u
/* Messages that are sent twice can multiply without end. */
#define EVENT_LIMIT(unchanged) (5 * (unchanged) + 100000)

typedef struct Job {
    const MutateOptions *options;
    MutateRow *row; /* NULL: a survey */
    uint64_t seed, event_limit;
    RunSnapshots *snapshots;
    SimTime first_at; /* when the mutation first takes effect */
} Job;

typedef struct Answer {
    MutateRun run;
    uint64_t events, times;
    bool power_loss;
    MutantCounts counts;
} Answer;

typedef struct Search {
    const MutateOptions *options;
    MutateResult *result;
    RunSnapshots *snapshots;
    GArray *jobs;       /* all of them, in the order of their start */
    unsigned started;   /* jobs that were started or skipped */
    uint64_t surveys;   /* that were started */
    MutateRun unjudged; /* the first survey without a verdict */
} Search;

static void
work(void *data, GByteArray *reply)
{
    const Job *job = data;
    const MutantCounts *counts = job->row == NULL ? mutant_survey() : NULL;
    RunOptions options = job->options->run;
    g_autofree RunResult *result = g_new0(RunResult, 1);
    g_autofree Answer *answer = g_new0(Answer, 1);
    g_autoptr(GPtrArray) sets = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GError) error = NULL;
    MutateRun *run = &answer->run;

    for (char **set = options.sets; set != NULL && *set != NULL; set++) {
        g_ptr_array_add(sets, g_strdup(*set));
    }
    if (job->row != NULL) {
        g_ptr_array_add(sets, g_strconcat("mutation=", job->row->name, NULL));
    }
    g_ptr_array_add(sets, NULL);
    options.sets = (char **)sets->pdata;
    options.seed = run->seed = job->seed;
    options.event_limit = job->event_limit;
    options.no_folder = true;
    options.snapshots = job->snapshots;
    options.mutation_at = job->first_at;
    trials_quiet(&(TrialsConfig){0});
    run->status = run_scenario(&options, result, &error);
    g_strlcpy(run->check, result->violations[0].check, sizeof run->check);
    g_strlcpy(run->message,
              error != NULL                 ? error->message
              : run->status == RUN_VIOLATED ? result->violations[0].message
                                            : result->unknown,
              sizeof run->message);
    answer->events = result->events;
    answer->power_loss = result->faults[FAULT_CRASH].applied > 0;
    answer->times = result->mutation_times;
    if (counts != NULL) {
        answer->counts = *counts;
    }
    g_byte_array_append(reply, (const guint8 *)answer, sizeof *answer);
}

static bool
matches(char **patterns, const char *name)
{
    while (*patterns != NULL && !g_pattern_match_simple(*patterns, name)) {
        patterns++;
    }
    return *patterns != NULL;
}

/* Adds the row if it is new. Returns NULL if the options leave it out. */
static MutateRow *
row_named(Search *search, const char *name)
{
    const MutateOptions *options = search->options;
    GPtrArray *rows = search->result->rows;
    MutateRow *row;

    if ((options->only != NULL && !matches(options->only, name)) ||
        (options->skip != NULL && matches(options->skip, name))) {
        return NULL;
    }
    for (unsigned i = 0; i < rows->len; i++) {
        row = rows->pdata[i];
        if (strcmp(row->name, name) == 0) {
            return row;
        }
    }
    row = g_new0(MutateRow, 1);
    g_strlcpy(row->name, name, sizeof row->name);
    row->outcome = MUTATE_NO_EFFECT;
    g_ptr_array_add(rows, row);
    return row;
}

static void
improve(MutateRow *row, MutateOutcome outcome, const MutateRun *run)
{
    if (outcome < row->outcome ||
        (outcome == row->outcome && run->seed < row->run.seed)) {
        row->outcome = outcome;
        row->run = *run;
    }
}

static void
take_survey(Search *search, const Answer *answer)
{
    MutateResult *result = search->result;

    if (answer->run.status != RUN_PASS) {
        if (answer->run.status != RUN_UNKNOWN) {
            result->obstacle = answer->run;
        } else if (search->unjudged.status == RUN_PASS) {
            search->unjudged = answer->run;
        }
        return;
    }
    result->seeds++;
    result->power_loss |= answer->power_loss;
    result->incomplete |= answer->counts.full;
    for (unsigned i = 0; i < answer->counts.count; i++) {
        Job job = {
            search->options,   row_named(search, answer->counts.rows[i].name),
            answer->run.seed,  EVENT_LIMIT(answer->events),
            search->snapshots, answer->counts.rows[i].first_at};

        if (job.row != NULL && answer->counts.rows[i].times > 0) {
            improve(job.row, MUTATE_NOT_TRIED, &answer->run);
            g_array_append_val(search->jobs, job);
        }
    }
}

static void
take_mutant(MutateRow *row, Answer *answer)
{
    MutateRun *run = &answer->run;
    uint64_t times = answer->times;

    if (times == 0 && run->status <= RUN_VIOLATED) {
        *run = (MutateRun){RUN_UNKNOWN, run->seed, "",
                           "the run differed before the mutation took effect; "
                           "try `seedbed verify`"};
    }
    if (run->status == RUN_VIOLATED) {
        improve(row, MUTATE_NOTICED, run);
    } else if (run->status == RUN_PASS) {
        improve(row, MUTATE_GOT_AWAY, run);
        row->passed++;
        row->times += times;
    } else {
        improve(row, MUTATE_UNKNOWN, run);
        row->unknown++;
    }
}

static void
take(Search *search, const PoolAnswer *reply)
{
    Job job = g_array_index(search->jobs, Job, reply->id);
    Answer answer = {
        .run = {RUN_INTERNAL, job.seed, "", "the process of a run has died"}};

    if (reply->good) {
        g_assert(reply->reply->len == sizeof answer);
        memcpy(&answer, reply->reply->data, sizeof answer);
    }
    g_byte_array_unref(reply->reply);
    if (job.row == NULL) {
        take_survey(search, &answer);
    } else {
        take_mutant(job.row, &answer);
    }
}

static bool
is_settled(const MutateRow *row)
{
    return row->outcome == MUTATE_NOTICED ||
           (row->outcome == MUTATE_UNKNOWN && row->unknown >= UNKNOWN_MAX);
}

/* Returns false if no further seed is needed now. */
static bool
add_survey(Search *search)
{
    const MutateOptions *options = search->options;
    const GPtrArray *rows = search->result->rows;
    Job job = {.options = options, .seed = options->run.seed + search->surveys};
    bool needed = search->surveys < SEEDS_MIN;

    for (unsigned i = 0; i < rows->len; i++) {
        needed |= !is_settled(rows->pdata[i]);
    }
    if (!needed || search->surveys == options->seed_count) {
        return false;
    }
    search->surveys++;
    g_array_append_val(search->jobs, job);
    return true;
}

static void
start_jobs(Search *search, Pool *pool)
{
    while (pool_running(pool) < pool_jobs(pool) &&
           (search->started < search->jobs->len || add_survey(search))) {
        Job *job = &g_array_index(search->jobs, Job, search->started);

        if (job->row == NULL || !is_settled(job->row) ||
            job->seed < job->row->run.seed) {
            pool_start(pool, search->started, work, job);
        }
        search->started++;
    }
}

static int
compare_rows(const void *a, const void *b)
{
    const MutateRow *one = *(MutateRow *const *)a;
    const MutateRow *other = *(MutateRow *const *)b;

    return one->outcome != other->outcome
               ? (int)one->outcome - (int)other->outcome
               : strcmp(one->name, other->name);
}

void
mutate_search(const MutateOptions *options, MutateResult *result)
{
    g_autoptr(GArray) jobs = g_array_new(FALSE, FALSE, sizeof(Job));
    Search search = {.options = options, .result = result, .jobs = jobs};
    Pool *pool = pool_new(options->jobs);

    g_assert(options->seed_count > 0);
    search.snapshots =
        run_snapshots_new(options->scenario, &options->run, options->jobs, 1);
    *result = (MutateResult){.rows = g_ptr_array_new_with_free_func(g_free)};
    while (*options->stop == 0 && pool_age_ns(pool) < options->limit_ns &&
           result->obstacle.status == RUN_PASS) {
        PoolAnswer reply;

        start_jobs(&search, pool);
        if (pool_running(pool) == 0) {
            break;
        }
        if (pool_wait(pool, TICK_MS, &reply)) {
            if (*options->stop == 0) {
                take(&search, &reply);
            } else { /* the signal may have hit the run, too */
                g_byte_array_unref(reply.reply);
            }
        }
    }
    pool_free(pool);
    run_snapshots_free(search.snapshots);
    if (result->obstacle.status != RUN_PASS) {
        g_ptr_array_set_size(result->rows, 0);
    } else if (result->seeds == 0) {
        result->obstacle = search.unjudged;
    }
    g_ptr_array_sort(result->rows, compare_rows);
}
