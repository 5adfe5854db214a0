/* SPDX-License-Identifier: Apache-2.0 */
/* The work of the child process of a run: it connects the engine with the
 * observers, and runs to the end or to each pause. */
#include "sim/run/run_engine.h"

#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "sim/protocols/commands/command_carrier.h"
#include "sim/run/commands/node_files.h"
#include "sim/run/run_observer.h"
#include "sim/run/run_watch.h"
#include "sim/util/build_id.h"

/* The observers of the current run. */
typedef struct RunEyes {
    RunObserver *observer;
    RunWatch *watch; /* or NULL */
} RunEyes;

struct RunHere {
    Engine *engine;
    RunObserver *observer;
};

static void note_thread(void *user, unsigned number);
static void clean_when_orphaned(const char *folder);
static void on_orphaned(int signal);
static void run_with_pauses(const RunPauses *pauses, Engine *engine,
                            RunEyes *eyes);
static int tell_orders(const RunBody *work, const World *world, GError **error);
static int visit(const RunBody *work, Engine *engine, int status,
                 GError **error);
static bool see(void *eyes, const Record *record);

int
run_engine_body(void *data)
{
    RunBody *work = data;
    const RunOptions *options = work->options;
    EngineConfig config = {
        .scenario = work->scenario,
        .plan = work->plan,
        .seed = options->seed,
        .isolation = options->isolation,
        .workers = MAX(options->workers, 1),
        .all_workers = g_strcmp0(g_getenv(RUN_ALL_WORKERS), "1") == 0,
        .explore = options->explore,
        .node_binary = build_id_node_binary(),
        .command_carrier = command_carrier_new,
        .traces_calls = options->trace_text || options->trace_binary ||
                        options->print_trace,
        .thread_begin = work->box != NULL ? note_thread : NULL,
        .thread_user = work->box,
        .alone = options->alone,
        .time_limit_scale = options->debugger != NULL ? 0 : TIME_SCALE,
        .debugger = options->debugger,
        .fatal_node = work->fatal_node,
        .fatal_input = work->fatal_input,
        .fatal_death = work->fatal_death};
    GError *error = NULL;
    RunObserver *observer;
    Engine *engine;
    int status = RUN_BAD_ARGUMENTS;

    if (work->box != NULL && work->folder != NULL) {
        clean_when_orphaned(work->folder);
    }
    engine = engine_new(&config, &error);
    if (engine != NULL) {
        observer = run_observer_new(options, work->scenario, engine,
                                    work->folder, &error);
        status = RUN_INTERNAL;
        if (observer != NULL) {
            TraceAbout about = run_observer_about(observer);
            RunEyes eyes = {observer, run_watch_new(options, &about,
                                                    &work->result->printed)};

            if (options->pauses != NULL) {
                run_with_pauses(options->pauses, engine, &eyes);
                run_observer_cut(observer);
            } else if (options->visit != NULL) {
                engine_start(engine, see, &eyes);
                engine_run_until(engine,
                                 MIN(options->stop_at, SIM_NEVER - 1) + 1);
            } else {
                engine_run(engine, see, &eyes);
            }
            if (eyes.watch != NULL) {
                run_watch_describe(eyes.watch, run_observer_checks(observer),
                                   NULL);
            }
            /* First, because the engine may go on for last_words.h. */
            status = tell_orders(work, engine_world(engine), &error);
            if (!run_observer_finish(observer, work->result,
                                     status == 0 ? &error : NULL)) {
                status = status ?: RUN_INTERNAL;
            }
            status = status ?: (int)work->result->verdict;
            run_watch_finish(eyes.watch, work->result);
            status = visit(work, engine, status, &error);
        }
        engine_free(engine);
    }
    if (error != NULL) {
        g_strlcpy(work->error, error->message, 512);
        g_clear_error(&error);
    }
    return status;
}

/* Hands the plan with the orders of the run to the parent. Returns 0, or an
 * exit code with @error set. */
static int
tell_orders(const RunBody *work, const World *world, GError **error)
{
    g_autofree char *text = NULL;

    if (work->options->tail.until != 0) {
        return 0; /* the results of the first run count */
    }
    if (world_error(world) != NULL) {
        g_set_error_literal(error, RUN_ERROR, 0, world_error(world));
        return RUN_BAD_ARGUMENTS;
    }
    text = work->plan_after >= 0 ? world_plan_text(world) : NULL;
    if (text != NULL && pwrite(work->plan_after, text, strlen(text) + 1, 0) !=
                            (ssize_t)strlen(text) + 1) {
        g_set_error_literal(error, RUN_ERROR, 0,
                            "no memory for the ordered faults of the plan");
        return RUN_INTERNAL;
    }
    return 0;
}

/* Looks into the nodes of a run that has ended. Returns @status, or another
 * one with @error set. */
static int
visit(const RunBody *work, Engine *engine, int status, GError **error)
{
    const RunOptions *options = work->options;

    if (*error != NULL || options->tail.until != 0 ||
        work->result->interrupted) {
        return status;
    }
    if (options->visit != NULL) {
        options->visit(options->visit_user, engine_leave(engine), work->result);
    } else if (work->folder != NULL &&
               !node_files_keep(engine_leave(engine), work->scenario,
                                work->result->virtual_ns, work->folder,
                                error)) {
        return RUN_INTERNAL;
    }
    return status;
}

static void
run_with_pauses(const RunPauses *pauses, Engine *engine, RunEyes *eyes)
{
    RunHere here = {engine, eyes->observer};
    bool more = true;

    engine_start(engine, see, eyes);
    for (unsigned i = 0; more && i < pauses->count; i++) {
        more = engine_run_until(engine, pauses->at[i]);
        if (more) {
            pauses->reached(pauses->user, i, &here);
        }
    }
}

int
run_engine_rest(RunBody *work)
{
    const RunRedraw *redraw = work->redraw;
    Engine *engine = work->here->engine;
    GError *error = NULL;

    engine_doom(engine, work->fatal_node, work->fatal_input, work->fatal_death);
    engine_redraw(engine, redraw->at, redraw->number, redraw->salt);
    (void)engine_run_until(engine, SIM_NEVER);
    /* No files are written, so there can be no error. */
    (void)run_observer_finish(work->here->observer, work->result, &error);
    g_clear_error(&error);
    return world_error(engine_world(engine)) == NULL
               ? (int)work->result->verdict
               : RUN_BAD_ARGUMENTS;
}

static bool
see(void *data, const Record *record)
{
    RunEyes *eyes = data;
    bool more;

    if (eyes->watch == NULL) {
        return run_observer_see(eyes->observer, record);
    }
    run_watch_describe(eyes->watch, run_observer_checks(eyes->observer),
                       record);
    more = run_observer_see(eyes->observer, record);
    return run_watch_see(eyes->watch, record,
                         run_observer_digest(eyes->observer)) &&
           more;
}

/* If the parent is killed, this process gets a signal and removes the
 * incomplete folder. A signal handler may not do that itself, so it starts
 * another program. Node processes end with this one. */
static char *orphaned[] = {"rm", "-rf", NULL, NULL};

static void
clean_when_orphaned(const char *folder)
{
    struct sigaction action = {.sa_handler = on_orphaned};

    orphaned[2] = g_strdup(folder);
    sigaction(SIGUSR2, &action, NULL);
    prctl(PR_SET_PDEATHSIG, SIGUSR2);
    if (getppid() == 1) {
        on_orphaned(SIGUSR2);
    }
}

static void
on_orphaned(int signal)
{
    (void)signal;
    execv("/bin/rm", orphaned);
    _exit(RUN_INTERNAL);
}

static void
note_thread(void *user, unsigned number)
{
    crash_box_thread(user, number);
}
