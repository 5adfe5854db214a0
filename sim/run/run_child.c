/* SPDX-License-Identifier: Apache-2.0 */
/* The child process of a run, as its parent sees it: the fork, the shared
 * memory, and the repeated runs. */
#include "sim/run/run_child.h"

#include <stdio.h>
#include <string.h>
#include <sys/resource.h>

#include "sim/carriers/death_cause.h"
#include "sim/carriers/diversion.h"
#include "sim/run/run_cost.h"
#include "sim/run/run_death.h"
#include "sim/run/run_snapshots.h"
#include "sim/run/run_files.h"
#include "sim/util/real_clock.h"
#include "sim/util/terminal.h"
#include "sim/util/whole_file.h"

/* The results that the child returns in shared memory. */
typedef struct Area {
    RunResult result;
    char error[RUN_ENGINE_ERROR_SIZE];
} Area;

static int look_again(RunBody *work, RunOptions *options,
                      const RunResult *first, Area *area, GError **error);
static int look(RunBody *work, RunOptions *options, Area *area, GError **error);
static int compare(RunResult *first, const RunResult *second);
static int body_in_area(void *data);

int
run_child_judge(RunBody *work, GError **error)
{
    RunOptions options = *work->options;
    char text[RUN_ENGINE_ERROR_SIZE] = "";
    Area *area;
    RunResult *first;
    int status;

    options.files_since = options.files_since ?: real_clock_date();
    work->options = &options;
    if (options.snapshots != NULL && run_snapshots_ops->resume(work, &status)) {
        return status;
    }
    if (options.no_fork) {
        Printed printed;

        printed_open(&printed);
        diversion_begin(&printed, options.workers > 1);
        work->error = text;
        status = run_engine_body(work);
        diversion_end();
        printed_close(&printed);
        if (status >= RUN_BAD_ARGUMENTS) {
            g_set_error(error, RUN_ERROR, 0, "%s", text);
        }
        work->error = NULL;
        return status;
    }
    work->box = crash_box_new(MAX(options.workers, 1), sizeof(*area));
    area = crash_box_area(work->box);
    status = look(work, &options, area, error);
    if (status < RUN_BAD_ARGUMENTS) {
        memcpy(work->result, &area->result,
               RUN_RESULT_HEAD + strlen(area->result.properties));
        g_strlcpy(work->result->points, area->result.points,
                  sizeof area->result.points);
        g_strlcpy(work->result->profile, area->result.profile,
                  PROFILE_TEXT_SIZE);
    }
    if (status == RUN_VIOLATED && work->folder != NULL && !work->unsteady &&
        !run_files_have_tail(work->folder)) {
        /* Repeats the run to write the last events before the violation. So
         * cheap runs that pass need no time for this. */
        first = g_memdup2(&area->result, sizeof(*first));
        status = look_again(work, &options, first, area, error);
        if (status < RUN_BAD_ARGUMENTS) {
            status = compare(first, &area->result);
            *work->result = *first;
        } else if (work->interrupted) {
            g_clear_error(error);
            status = RUN_VIOLATED;
        }
        g_free(first);
    }
    crash_box_free(work->box);
    return status;
}

/* Repeats the run @first for its last events and steps. If that goes wrong
 * while the nodes show their state, it is repeated without. */
static int
look_again(RunBody *work, RunOptions *options, const RunResult *first,
           Area *area, GError **error)
{
    const RunBody before = *work;
    /* Another crash would free the text. */
    g_autofree char *printed = g_strdup(before.death.printed);
    g_autoptr(GError) wrong = NULL;
    int status;

    options->tail = run_files_tail(first);
    options->steps_around = options->tail.until;
    if (!work->scenario->expect.commands && !options->trace_steps) {
        options->trace_steps = true;
        options->steps_from = run_files_steps_from(
            first->events, first->virtual_ns, options->steps_around);
    }
    if (options->trace_steps) {
        status = look(work, options, area, &wrong);
        if (work->interrupted ||
            (status < RUN_BAD_ARGUMENTS &&
             digest_equal(first->digest, area->result.digest) &&
             first->violation_count == area->result.violation_count)) {
            if (wrong != NULL) {
                g_propagate_error(error, g_steal_pointer(&wrong));
            }
            return status;
        }
        *work = before;
        work->death.printed = printed;
        options->steps_lack_state = true;
    }
    status = look(work, options, area, error);
    work->death.printed = NULL;
    return status;
}

static bool
has_address_limit(void)
{
    struct rlimit limit;

    return getrlimit(RLIMIT_AS, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY;
}

/* Runs in a child process. If a node crashes that process, repeats the run, so
 * that the folder shows everything up to the fatal input. */
static int
look(RunBody *work, RunOptions *options, Area *area, GError **error)
{
    unsigned scale = options->debugger != NULL ? 0 : TIME_SCALE;
    CrashReport report, crash = {0};
    NodeId killed = 0;
    uint64_t killed_in = 0;

    for (;;) {
        uint64_t printed = area->result.printed;
        uint64_t began = real_clock_now();

        if (work->looked) { /* otherwise it is new; don't touch its pages */
            memset(area, 0, sizeof(*area));
            area->result.printed = printed;
        }
        work->looked = true;
        work->error = area->error;
        crash_box_run(work->box, body_in_area, work, CARRIER_CPU_LIMIT * scale,
                      CARRIER_WAIT_LIMIT * scale, &report);
        if (options->progress &&
            real_clock_now() - began >= RUN_COST_PROGRESS_AFTER) {
            terminal_redraw("%s", "");
        }
        options->verbose = false; /* already printed */
        options->streams = NULL;
        if (report.returned) {
            if (report.status >= RUN_BAD_ARGUMENTS) {
                g_set_error(error, RUN_ERROR, 0, "%s", area->error);
            } else if (crash.node != 0 &&
                       !run_death_shown(&crash, &area->result)) {
                work->unsteady = true;
                return RUN_VIOLATED;
            }
            return report.status;
        }
        if (options->files != NULL) {
            whole_file_bury(options->files, report.process);
        }
        if (report.interrupted) {
            work->interrupted = true;
            g_set_error(error, RUN_ERROR, 0, "interrupted by signal %d",
                        report.death.signal);
            return RUN_INTERNAL;
        }
        /* Each thread reserves a heap and a stack of its own. A thread that
         * finds no room may die before it can say why. */
        if (options->workers > 1 &&
            (death_cause_is_memory(&report.death) || has_address_limit())) {
            options->workers = 1;
            continue;
        }
        if (!run_death_is_crash(&report) || work->fatal_node != 0 ||
            (killed != 0 && run_death_is_kill(&report) &&
             (report.node != killed || report.event != killed_in))) {
            /* Among other runs, nobody knows whose lines these are. The error
             * has the last one. */
            if (report.death.printed != NULL && options->alone) {
                fputs(report.death.printed, stderr);
            }
            return run_death_tell(&report, work->fatal_node, work->scenario,
                                  options->isolation, error);
        }
        /* A kill is a node's crash only if it comes twice in the same step. */
        if (run_death_is_kill(&report) && killed == 0) {
            killed = options->workers > 1 ? 0 : report.node;
            killed_in = report.event;
            options->workers = 1;
            continue;
        }
        crash = report;
        if (options->workers > 1) {
            /* Another node may have been going to crash earlier in the same
             * window. With one worker, the repeated run finds the first. */
            options->workers = 1;
            continue;
        }
        work->death = report.death;
        if (report.call == CRASH_MAKE) {
            run_death_unborn(&work->death);
        }
        work->fatal_node = report.node;
        work->fatal_input = report.event;
        work->fatal_death = &work->death;
    }
}

/* Compares the repeated run with the first one. If their digests or verdicts
 * differ, adds a violation of `determinism`. The results of the first run
 * count. */
static int
compare(RunResult *first, const RunResult *second)
{
    char was[DIGEST_TEXT_SIZE];
    char is[DIGEST_TEXT_SIZE];
    RunViolation *violation;

    if (first->lost_process || second->lost_process ||
        (digest_equal(first->digest, second->digest) &&
         second->violation_count > 0)) {
        return RUN_VIOLATED;
    }
    digest_text(first->digest, was);
    digest_text(second->digest, is);
    violation =
        &first->violations[MIN(first->violation_count, RUN_VIOLATIONS_MAX - 1)];
    first->violation_count++;
    *violation =
        (RunViolation){.at = first->virtual_ns, .since = first->virtual_ns};
    g_strlcpy(violation->check, "determinism", sizeof(violation->check));
    if (first->changed_file[0] == '\0') {
        memcpy(first->changed_file, second->changed_file, RUN_FILE_SIZE);
    }
    if (first->changed_file[0] != '\0') {
        g_snprintf(violation->message, sizeof(violation->message),
                   RUN_FILE_CHANGED "; the files show the second run",
                   first->changed_file);
        return RUN_VIOLATED;
    }
    g_snprintf(violation->message, sizeof(violation->message),
               "run again, the same seed came to digest %s and not %s: a node "
               "is not deterministic, or something outside killed it; the "
               "files show the second run",
               is, was);
    return RUN_VIOLATED;
}

static int
body_in_area(void *data)
{
    RunBody *work = data;
    Area *area = crash_box_area(work->box);

    work->result = &area->result;
    if (work->here != NULL) {
        /* The calling process frees the state of the paused run. */
        crash_box_return(run_engine_rest(work));
    }
    return run_engine_body(work);
}

/* The engine is paused in this process. Each future runs in a fork of it, so no
 * future can change what the next one finds. */
bool
run_here_redraw(RunHere *here, const RunRedraw *redraw, RunResult *result)
{
    RunBody work = {.here = here, .redraw = redraw, .result = result};
    RunOptions options;
    GError *error = NULL;
    Area *area;
    int status;

    if (!redraw->may_die) {
        return run_engine_rest(&work) < RUN_BAD_ARGUMENTS;
    }
    run_options_init(&options);
    work.box = crash_box_new(1, sizeof(*area));
    area = crash_box_area(work.box);
    status = look(&work, &options, area, &error);
    *result = area->result;
    g_clear_error(&error);
    crash_box_free(work.box);
    return status < RUN_BAD_ARGUMENTS;
}

const RunSnapshotOps *run_snapshots_ops;

RunSnapshots *
run_snapshots_new(const Scenario *scenario, const RunOptions *options,
                  unsigned jobs, unsigned variants)
{
    return scenario->expect.commands
               ? run_snapshots_ops->make(scenario, options, jobs, variants)
               : NULL;
}

void
run_snapshots_free(RunSnapshots *snapshots)
{
    if (snapshots != NULL) {
        run_snapshots_ops->free(snapshots);
    }
}
