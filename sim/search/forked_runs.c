/* SPDX-License-Identifier: Apache-2.0 */
/* A job takes some runs with the same past. It runs this past once, pauses at
 * each moment at which one of them begins, and forks there. */
#include "sim/search/forked_runs.h"

#include <stdlib.h>
#include <string.h>

/* The most runs of one job. Each job must run the past again, so fewer jobs are
 * cheaper, but each core should have one. */
#define JOB_RUNS 24u

#define TICK_MS 100

/* The runs of one job. All have the same past. */
typedef struct Batch {
    ForkedRuns *forks;
    ForkedRun *list;       /* all runs */
    const unsigned *order; /* the indexes in @list that belong to this batch */
    unsigned count;
    /* during the run of the past */
    SimTime points[JOB_RUNS];
    unsigned point_count;
    TrialAnswer *answers;
    Pool *pool; /* with one job */
} Batch;

/* One run of a batch, in a process of its own. */
typedef struct Branch {
    Batch *batch;
    RunHere *here;
    const ForkedRun *run;
    bool may_die;
} Branch;

/* Runs that are not forked. */
typedef struct Whole {
    ForkedRuns *forks;
    ForkedRun *list;
} Whole;

static bool run_whole(ForkedRuns *forks, ForkedRun *list, unsigned count);
static Trial *make_whole(void *user, unsigned index);
static bool has_time(const ForkedRuns *forks);
static bool run_batches(ForkedRuns *forks, ForkedRun *list, unsigned count);
static unsigned *sort(const ForkedRun *list, unsigned count);
static int compare(gconstpointer a, gconstpointer b, gpointer list);
static unsigned batch_size(const ForkedRuns *forks, const ForkedRun *list,
                           const unsigned *order, unsigned left);
static void take(ForkedRuns *forks, ForkedRun *list, Batch *batch,
                 const PoolAnswer *come);
static void work(void *data, GByteArray *reply);
static void run_forked(Batch *batch);
static void reached(void *data, unsigned index, RunHere *here);
static bool fork_one(Batch *batch, unsigned index, Branch *one);
static void branch(void *data, GByteArray *reply);

bool
forked_runs_run(ForkedRuns *forks, ForkedRun *list, unsigned count)
{
    return forks->from_zero ? run_whole(forks, list, count)
                            : run_batches(forks, list, count);
}

static bool
run_whole(ForkedRuns *forks, ForkedRun *list, unsigned count)
{
    g_autofree TrialAnswer *answers = g_new0(TrialAnswer, count + 1);
    uint64_t cpu_ns = trials_cpu_ns(forks->trials);
    bool good;

    forks->trials_config = *forks->config;
    forks->trials_config.run.no_fork = false; /* a crash needs its report */
    good = trials_all(forks->trials, count, make_whole, &(Whole){forks, list},
                      answers);
    for (unsigned i = 0; i < count; i++) {
        list[i].answer = answers[i];
    }
    forks->cpu_ns += trials_cpu_ns(forks->trials) - cpu_ns;
    return good;
}

static Trial *
make_whole(void *user, unsigned index)
{
    const Whole *whole = user;
    ForkedRun *run = &whole->list[index];

    run->begun = has_time(whole->forks);
    whole->forks->runs += run->begun;
    return run->begun ? forked_runs_trial(whole->forks, run) : NULL;
}

static bool
has_time(const ForkedRuns *forks)
{
    return forks->limit_ns == 0 || pool_age_ns(forks->pool) < forks->limit_ns;
}

static bool
run_batches(ForkedRuns *forks, ForkedRun *list, unsigned count)
{
    g_autofree unsigned *order = sort(list, count);
    GPtrArray *batches = g_ptr_array_new_with_free_func(g_free);
    const volatile int *stop = forks->config->stop;
    unsigned done = 0;

    while (stop == NULL || *stop == 0) {
        PoolAnswer come;

        while (done < count && has_time(forks) &&
               pool_running(forks->pool) < pool_jobs(forks->pool)) {
            Batch *batch = g_new0(Batch, 1);

            batch->forks = forks;
            batch->list = list;
            batch->order = order + done;
            batch->count = batch_size(forks, list, batch->order, count - done);
            done += batch->count;
            pool_start(forks->pool, batches->len, work, batch);
            g_ptr_array_add(batches, batch);
        }
        if (pool_running(forks->pool) == 0) {
            break;
        }
        if (pool_wait(forks->pool, TICK_MS, &come)) {
            take(forks, list, batches->pdata[come.id], &come);
        }
        if (forks->config->progress != NULL) {
            forks->config->progress(forks->config->user, forks->runs);
        }
    }
    for (unsigned i = 0; i < batches->len; i++) {
        pool_cancel(forks->pool, i);
    }
    g_ptr_array_unref(batches);
    return stop == NULL || *stop == 0;
}

static unsigned *
sort(const ForkedRun *list, unsigned count)
{
    GArray *order = g_array_new(FALSE, FALSE, sizeof(unsigned));

    for (unsigned i = 0; i < count; i++) {
        g_array_append_val(order, i);
    }
    g_array_sort_with_data(order, compare, (gpointer)list);
    return (unsigned *)(void *)g_array_free(order, FALSE);
}

/* Sorts by past and by time, so that one run of the past passes all moments. */
static int
compare(gconstpointer a, gconstpointer b, gpointer list)
{
    const ForkedRun *left = (const ForkedRun *)list + *(const unsigned *)a;
    const ForkedRun *right = (const ForkedRun *)list + *(const unsigned *)b;

    if (left->base != right->base) {
        return left->base < right->base ? -1 : 1;
    }
    if (left->at != right->at) {
        return left->at < right->at ? -1 : 1;
    }
    return left->salt < right->salt ? -1 : left->salt > right->salt;
}

/* Returns how many of the next @left runs make a job. They have the same past,
 * and all cores should get some. */
static unsigned
batch_size(const ForkedRuns *forks, const ForkedRun *list,
           const unsigned *order, unsigned left)
{
    unsigned share = left / pool_jobs(forks->pool) + 1;
    unsigned most = MIN(MIN(left, share), JOB_RUNS);
    unsigned count = 1;

    while (count < most && list[order[count]].base == list[order[0]].base) {
        count++;
    }
    return count;
}

static void
take(ForkedRuns *forks, ForkedRun *list, Batch *batch, const PoolAnswer *come)
{
    forks->cpu_ns += come->cpu_ns;
    forks->runs += batch->count;
    for (unsigned i = 0; i < batch->count; i++) {
        list[batch->order[i]].begun = true;
    }
    if (come->good && come->reply->len == batch->count * sizeof(TrialAnswer)) {
        for (unsigned i = 0; i < batch->count; i++) {
            memcpy(&list[batch->order[i]].answer,
                   come->reply->data + i * sizeof(TrialAnswer),
                   sizeof(TrialAnswer));
        }
    }
    g_byte_array_unref(come->reply);
}

/* Runs in the process of a job. */
static void
work(void *data, GByteArray *reply)
{
    Batch *batch = data;

    batch->answers = g_new0(TrialAnswer, batch->count);
    trials_quiet(batch->forks->config);
    run_forked(batch);
    g_byte_array_append(reply, (const guint8 *)batch->answers,
                        (guint)(batch->count * sizeof(TrialAnswer)));
}

static void
run_forked(Batch *batch)
{
    const ForkedRuns *forks = batch->forks;
    const Trial *past = forks->bases[batch->list[batch->order[0]].base];
    TrialsConfig config = *forks->config;
    RunPauses pauses = {.at = batch->points, .reached = reached, .user = batch};
    TrialAnswer cut;

    for (unsigned i = 0; i < batch->count; i++) {
        SimTime at = batch->list[batch->order[i]].at;

        if (at == SIM_NEVER) {
            trials_run(forks->config, past, &batch->answers[i]);
        } else if (batch->point_count == 0 ||
                   batch->points[batch->point_count - 1] != at) {
            batch->points[batch->point_count++] = at;
        }
    }
    if (batch->point_count == 0) {
        return;
    }
    pauses.count = batch->point_count;
    batch->pool = pool_new(1);
    config.run.no_fork = true;
    config.run.pauses = &pauses;
    trials_run(&config, past, &cut);
    pool_free(batch->pool);
}

/* The past has reached point @index: forks all runs that begin there. */
static void
reached(void *data, unsigned index, RunHere *here)
{
    Batch *batch = data;

    for (unsigned i = 0; i < batch->count; i++) {
        const ForkedRun *run = &batch->list[batch->order[i]];
        /* If the original failure is a crash, futures may crash, too. */
        Branch one = {batch, here, run,
                      .may_die = !batch->forks->config->run.no_fork};

        if (run->at == batch->points[index] && !fork_one(batch, i, &one) &&
            !one.may_die) {
            one.may_die = true;
            (void)fork_one(batch, i, &one);
        }
    }
}

/* Returns false if the process crashed without a result. */
static bool
fork_one(Batch *batch, unsigned index, Branch *one)
{
    PoolAnswer come;
    bool good;

    pool_start(batch->pool, index, branch, one);
    while (!pool_wait(batch->pool, -1, &come)) {
    }
    good = come.good && come.reply->len == sizeof(TrialAnswer);
    if (good) {
        memcpy(&batch->answers[index], come.reply->data, sizeof(TrialAnswer));
    }
    g_byte_array_unref(come.reply);
    return good;
}

/* Runs in the process of a forked run. */
static void
branch(void *data, GByteArray *reply)
{
    const Branch *one = data;
    const ForkedRuns *forks = one->batch->forks;
    RunRedraw redraw = {.at = one->run->at,
                        .number = forks->number,
                        .salt = one->run->salt,
                        .may_die = one->may_die};
    RunResult *result = g_new0(RunResult, 1);
    TrialAnswer answer;

    if (run_here_redraw(one->here, &redraw, result)) {
        trials_judge(forks->config, result, &answer);
        g_byte_array_append(reply, (const guint8 *)&answer, sizeof(answer));
    }
    g_free(result);
}

Trial *
forked_runs_trial(const ForkedRuns *forks, const ForkedRun *run)
{
    Trial *trial = trials_one_copy(forks->bases[run->base]);
    Fault fault = {.number = forks->number,
                   .kind = FAULT_REDRAW,
                   .at = run->at - forks->origin,
                   .salt = run->salt};

    if (run->at != SIM_NEVER) {
        plan_add(trial->scenario->timed, &fault);
        plan_sort(trial->scenario->timed);
    }
    return trial;
}

void
forked_runs_init(ForkedRuns *forks)
{
    forks->pool = pool_new(forks->config->jobs);
    forks->trials_config = *forks->config;
    forks->trials = trials_new(&forks->trials_config);
}

void
forked_runs_clear(ForkedRuns *forks)
{
    g_clear_pointer(&forks->trials, trials_free);
    g_clear_pointer(&forks->pool, pool_free);
}
