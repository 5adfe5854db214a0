/* SPDX-License-Identifier: Apache-2.0 */
/* A step is known to be the last one before a moment only afterwards. So the
 * run is first repeated without gdb. */
#include "sim/cmd/replay_gdb.h"

#include <string.h>
#include <unistd.h>

#include "sim/companion/trace_words.h"
#include "sim/scenario/scenario_command.h"
#include "sim/util/build_id.h"

static SimTime moment_of(const RunFolder *folder, SimTime until);
static int find_step(const ReplayGdb *gdb, const RunOptions *given,
                     RunResult *result, GError **error);
static Debugger *start(const ReplayGdb *gdb, const LastStep *step,
                       SimTime until, GError **error);
static void say_stop(const ReplayGdb *gdb, const LastStep *step, SimTime until,
                     TraceGroups groups);
static int show_core(const ReplayGdb *gdb, const LastStep *step,
                     RunOptions *options, RunResult *result, GError **error);
static void note_leaving(ReplayGdb *gdb, const LastStep *step,
                         const RunResult *result);

int
replay_gdb_run(ReplayGdb *gdb, const RunOptions *options, RunResult *result,
               GError **error)
{
    int status = find_step(gdb, options, result, error);
    const LastStep step = result->last_step;
    RunOptions debugged = *options;
    g_autoptr(Debugger) debugger = NULL;

    g_assert(options->isolation == ENGINE_PROCESS && options->workers == 1);
    if (status >= RUN_BAD_ARGUMENTS) {
        return status;
    }
    if (step.command) {
        return show_core(gdb, &step, &debugged, result, error);
    }
    if (gdb->attach != NULL) {
        g_set_error_literal(error, RUN_ERROR, 0,
                            "--attach: found a step program, expected a Linux "
                            "program; --gdb alone has breakpoints for it");
        return RUN_BAD_ARGUMENTS;
    }
    debugger = start(gdb, &step,
                     options->stop_event != 0 ? 0 : options->stop_at, error);
    if (debugger == NULL) {
        return RUN_BAD_ARGUMENTS;
    }
    debugged.debugger = debugger;
    do {
        status = run_scenario(&debugged, result, error);
    } while (status < RUN_BAD_ARGUMENTS && debugger_wait(debugger));
    if (!isatty(STDIN_FILENO)) {
        putchar('\n'); /* gdb's last prompt has no line break */
    }
    note_leaving(gdb, &step, result);
    return status;
}

/* Returns SIM_NEVER if there is no moment at which to stop. Nodes start at
 * 1 ns. */
static SimTime
moment_of(const RunFolder *folder, SimTime until)
{
    return until == SIM_NEVER && folder->check != NULL ? MAX(folder->since, 1)
                                                       : until;
}

/* Sets @result->last_step. Returns an exit code, like run_scenario(). */
static int
find_step(const ReplayGdb *gdb, const RunOptions *given, RunResult *result,
          GError **error)
{
    const RunFolder *folder = gdb->folder;
    RunOptions options;
    int status;

    run_folder_replay_options(folder, &options);
    options.checkpoints = folder->checkpoints;
    options.stop_event = given->stop_event;
    options.stop_at = given->stop_event != 0
                          ? SIM_NEVER - 1
                          : moment_of(folder, given->stop_at);
    options.step_node = gdb->node;
    options.step_suspect = folder->node;
    status = run_scenario(&options, result, error);
    if (status >= RUN_BAD_ARGUMENTS) {
        return status;
    }
    if (gdb->node == 0 && options.stop_at == SIM_NEVER &&
        !(folder->verdict == RUN_UNKNOWN && result->last_step.command)) {
        g_set_error(error, RUN_ERROR, 0,
                    "--gdb: the run in %s did not fail; expected --gdb NODE or "
                    "--until TIME",
                    folder->path);
    } else if (gdb->node > result->node_count && !result->last_step.command) {
        g_set_error(error, RUN_ERROR, 0,
                    "--gdb: found '%u', expected a node from 1 to %u",
                    gdb->node, result->node_count);
    } else if (result->last_step.node == 0) {
        g_set_error(error, RUN_ERROR, 0,
                    "--gdb: found no step to stop in; expected a later --until "
                    "or another node");
    } else if (gdb->node == 0 && result->difference.found &&
               !result->last_step.died) {
        g_set_error(error, RUN_ERROR, 0,
                    "--gdb: this run diverges from the original by %.9f s; "
                    "replay it without --gdb for the reason, or use --gdb NODE",
                    (double)result->difference.by / 1e9);
    } else {
        return status;
    }
    return RUN_BAD_ARGUMENTS;
}

/* If the node crashes with a signal, gdb stops there by itself, and the stack
 * shows the place of the crash. */
static Debugger *
start(const ReplayGdb *gdb, const LastStep *step, SimTime until, GError **error)
{
    Scenario *scenario = run_folder_scenario(gdb->folder, error);
    bool stops =
        until != SIM_NEVER || (gdb->folder->check != NULL && !step->signalled);
    DebuggerConfig config = {.node = step->node,
                             .input = stops ? step->input : DEBUGGER_NO_INPUT,
                             .run = gdb->node == 0};
    Debugger *debugger = NULL;

    if (scenario == NULL) {
        return NULL;
    }
    if (scenario_command_of(scenario, step->node) != NULL) {
        g_set_error_literal(error, RUN_ERROR, 0,
                            "--gdb: found a node with a Linux program, "
                            "expected a step program");
        scenario_free(scenario);
        return NULL;
    }
    if (gdb->out != NULL) {
        say_stop(gdb, step, until,
                 (TraceGroups){scenario->hosts, scenario->host_group_count});
    }
    config.binary = cluster_process_binary(
        scenario_node_group(scenario, step->node)->program,
        build_id_node_binary());
    if (config.binary == build_id_node_binary() &&
        access(config.binary, X_OK) != 0) {
        g_set_error(error, RUN_ERROR, 0,
                    "--gdb: cannot execute %s, in which the node runs; put "
                    "seedbed-node beside seedbed, or set SEEDBED_NODE to its "
                    "path",
                    config.binary);
    } else {
        debugger = debugger_new(&config, error);
    }
    scenario_free(scenario);
    return debugger;
}

static void
say_stop(const ReplayGdb *gdb, const LastStep *step, SimTime until,
         TraceGroups groups)
{
    const RunFolder *folder = gdb->folder;

    if (until == SIM_NEVER && folder->check != NULL) {
        fprintf(gdb->out, "the run fails with %s: %s\n", folder->check,
                folder->message);
    }
    if (until == SIM_NEVER && folder->onset[0] != '\0') {
        fprintf(gdb->out, "  since %.9f s: %s\n", (double)folder->since / 1e9,
                folder->onset);
    }
    fprintf(gdb->out, "node %u%s runs under gdb", step->node,
            trace_words_member(groups, step->node));
    if (gdb->node != 0) {
        fputs(": set breakpoints, then type `run`", gdb->out);
    }
    if (moment_of(folder, until) != SIM_NEVER) {
        fprintf(gdb->out, "; it stops in its step at %.9f s",
                (double)step->at / 1e9);
    }
    fputc('\n', gdb->out);
    fflush(gdb->out);
}

/* gdb cannot start a Linux program. It gets a core file, or attaches to it. */
static int
show_core(const ReplayGdb *gdb, const LastStep *step, RunOptions *options,
          RunResult *result, GError **error)
{
    g_autoptr(Debugger) debugger =
        debugger_new_for_core(step->node, step->input, error);
    int status;

    if (debugger == NULL || (gdb->attach != NULL &&
                             !debugger_attach(debugger, gdb->attach, error))) {
        return RUN_BAD_ARGUMENTS;
    }
    options->debugger = debugger;
    options->stop_at = gdb->attach != NULL ? SIM_NEVER : options->stop_at;
    status = run_scenario(options, result, error);
    if (status >= RUN_BAD_ARGUMENTS) {
        return status;
    }
    if (gdb->out != NULL && gdb->attach == NULL) {
        fprintf(gdb->out, "gdb shows a core file of %s %u at %.9f s\n",
                trace_words_host(step->node, result->node_count), step->node,
                (double)step->at / 1e9);
    }
    fflush(NULL);
    if (!debugger_show_core(debugger, error)) {
        return RUN_BAD_ARGUMENTS;
    }
    if (!isatty(STDIN_FILENO)) {
        putchar('\n');
    }
    return status;
}

/* To the run, a process that was ended in gdb looks like a crash. */
static void
note_leaving(ReplayGdb *gdb, const LastStep *step, const RunResult *result)
{
    for (unsigned i = 0; i < MIN(result->violation_count, RUN_VIOLATIONS_MAX);
         i++) {
        const RunViolation *violation = &result->violations[i];

        if (violation->node == step->node &&
            strcmp(violation->check, "crash") == 0 &&
            !(step->died && violation->at == step->at)) {
            gdb->left = true;
            gdb->left_at = violation->at;
        }
    }
}
