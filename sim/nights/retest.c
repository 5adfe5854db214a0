/* SPDX-License-Identifier: Apache-2.0 */
/* Finds old failures, and runs each in a worker. The copy of the program in a
 * run folder is never used here, because it has the old bug. */
#include "sim/nights/retest.h"

#include <string.h>

#include "sim/nights/subfolders.h"
#include "sim/util/pool.h"

typedef struct Job {
    const RetestPlan *plan;
    const RetestOptions *options;
    unsigned number;
} Job;

static void find(GArray *plans, const char *path);
static void clear_plan(void *plan);
static void take(Pool *pool, GArray *plans);
static void try_plan(void *job, GByteArray *reply);
static void judge(const RunFolder *folder, const RunOptions *run,
                  RetestResult *result);
static void keep(const Job *job, RunOptions *run, RetestResult *result);

GArray *
retest_find(const char *path)
{
    GArray *plans = g_array_new(FALSE, TRUE, sizeof(RetestPlan));

    g_array_set_clear_func(plans, clear_plan);
    find(plans, path);
    return plans;
}

/* Also looks into run folders, where `seedbed shrink` leaves its result. */
static void
find(GArray *plans, const char *path)
{
    g_autoptr(GPtrArray) below = subfolders_list(path);

    if (subfolders_has(path, "run.json")) {
        g_autoptr(GError) error = NULL;
        RetestPlan plan = {.folder = run_folder_read(path, &error)};

        if (plan.folder == NULL) {
            plan.result.outcome = RETEST_ERROR;
            g_strlcpy(plan.result.message, error->message,
                      sizeof(plan.result.message));
        }
        if (plan.folder == NULL || plan.folder->verdict == RUN_VIOLATED) {
            plan.path = g_strdup(path);
            g_array_append_val(plans, plan);
        } else {
            run_folder_free(plan.folder);
        }
    }
    for (unsigned i = 0; i < below->len; i++) {
        /* The failures of an earlier retest repeat plans that are here. */
        if (!subfolders_has(below->pdata[i], RETEST_FILE)) {
            find(plans, below->pdata[i]);
        }
    }
}

static void
clear_plan(void *data)
{
    RetestPlan *plan = data;

    g_free(plan->path);
    run_folder_free(plan->folder);
}

void
retest_run(GArray *plans, const RetestOptions *options)
{
    Pool *pool = pool_new(options->jobs);

    for (unsigned i = 0; i < plans->len; i++) {
        Job job = {&g_array_index(plans, RetestPlan, i), options, i + 1};

        while (pool_running(pool) == pool_jobs(pool)) {
            take(pool, plans);
        }
        if (job.plan->folder != NULL) {
            pool_start(pool, i, try_plan, &job);
        }
    }
    while (pool_running(pool) > 0) {
        take(pool, plans);
    }
    pool_free(pool);
}

static void
take(Pool *pool, GArray *plans)
{
    PoolAnswer answer;
    RetestPlan *plan;

    if (!pool_wait(pool, -1, &answer)) {
        return;
    }
    plan = &g_array_index(plans, RetestPlan, answer.id);
    if (answer.good && answer.reply->len == sizeof(plan->result)) {
        memcpy(&plan->result, answer.reply->data, sizeof(plan->result));
    } else {
        plan->result =
            (RetestResult){RETEST_ERROR, plan->folder->seed,
                           .message = "the process that ran it died"};
    }
    g_byte_array_unref(answer.reply);
}

/* Runs in a worker. Stops at the first seed that fails as before. */
static void
try_plan(void *data, GByteArray *reply)
{
    const Job *job = data;
    const RunFolder *folder = job->plan->folder;
    RetestResult result = {0};
    RunOptions run;

    run_folder_options(folder, &run);
    run.sets = job->options->sets;
    run.bugs = job->options->bugs;
    run.keep_going = false;
    for (; result.runs < job->options->seeds &&
           result.outcome != RETEST_FAILS && result.outcome != RETEST_ERROR;
         run.seed++) {
        judge(folder, &run, &result);
    }
    if (job->options->out != NULL &&
        (result.outcome == RETEST_FAILS || result.outcome == RETEST_DIFFERS)) {
        keep(job, &run, &result);
    }
    g_byte_array_append(reply, (const guint8 *)&result, sizeof(result));
}

/* Other failures count only for the plan's own seed, because a scenario that
 * was shrunk or drawn for one seed need not hold with others. */
static void
judge(const RunFolder *folder, const RunOptions *run, RetestResult *result)
{
    static const RetestOutcome outcomes[] = {[RUN_PASS] = RETEST_PASSES,
                                             [RUN_VIOLATED] = RETEST_DIFFERS,
                                             [RUN_UNKNOWN] = RETEST_UNKNOWN};
    static RunResult now;
    g_autoptr(GError) error = NULL;
    int status = run_scenario(run, &now, &error);
    char signature[SIGNATURE_SIZE] = "";
    bool own = result->runs++ == 0;

    if (status == RUN_VIOLATED) {
        signature_of(&now, signature);
    }
    if (signature_alike(signature, folder->signature, false)) {
        result->outcome = RETEST_FAILS;
    } else if (own) {
        result->outcome = error != NULL ? RETEST_ERROR : outcomes[status];
    } else {
        return;
    }
    result->seed = run->seed;
    g_strlcpy(result->message,
              error != NULL            ? error->message
              : status == RUN_VIOLATED ? now.violations[0].message
                                       : now.unknown,
              sizeof(result->message));
}

/* Repeats the run that failed, and writes its folder. If that is not possible,
 * the failure is reported without a folder. */
static void
keep(const Job *job, RunOptions *run, RetestResult *result)
{
    static RunResult again;
    char slug[SIGNATURE_SLUG_SIZE];
    g_autofree char *name = NULL;
    g_autofree char *path = NULL;
    g_autoptr(GError) error = NULL;

    signature_slug(job->plan->folder->signature, slug);
    name = g_strdup_printf("%u-%s", job->number, slug);
    path = g_build_filename(job->options->out, name, NULL);
    run->seed = result->seed;
    run->no_folder = false;
    run->out = path;
    if (run_scenario(run, &again, &error) == RUN_VIOLATED) {
        g_strlcpy(result->kept, name, sizeof(result->kept));
    }
}
