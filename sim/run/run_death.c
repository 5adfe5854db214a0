/* SPDX-License-Identifier: Apache-2.0 */
/* Says in one line why the process of a run ended. */
#include "sim/run/run_death.h"

#include <signal.h>
#include <string.h>

#include "sim/carriers/death_cause.h"
#include "sim/companion/trace_words.h"
#include "sim/util/backtrace.h"
#include "sim/util/pinned_file.h"

static const char *hint(const char *program);

bool
run_death_is_crash(const CrashReport *report)
{
    return report->node != 0 && !death_cause_is_memory(&report->death) &&
           (report->call == CRASH_STEP || report->call == CRASH_MAKE);
}

bool
run_death_is_kill(const CrashReport *report)
{
    return !report->death.hang &&
           (report->death.signal == SIGKILL || report->death.signal == SIGXCPU);
}

void
run_death_unborn(CarrierDeath *death)
{
    g_autofree char *text = g_strdup(death->text);

    death->unborn = true;
    g_snprintf(death->text, sizeof(death->text), "did not start: %s", text);
}

/* The code that asked last need not be the one that holds the memory. But if a
 * program allocates without end, it is likely to be named. */
static int
tell_no_memory(const CrashReport *report, unsigned nodes, GError **error)
{
    g_autofree char *function = backtrace_culprit(report->death.backtrace);
    g_autoptr(GString) where = g_string_new(NULL);

    if (function != NULL) {
        g_string_printf(where, " in %s()", function);
    }
    if (report->node != 0 && report->call != CRASH_COMPANION) {
        g_string_append_printf(where, ", while %s %u ran",
                               trace_words_host(report->node, nodes),
                               report->node);
    }
    g_set_error(error, RUN_ERROR, RUN_DIED,
                "out of memory at %.9f s%s; allow more, run fewer jobs, or "
                "make the scenario smaller",
                (double)report->at / 1e9, where->str);
    return RUN_INTERNAL;
}

int
run_death_tell(CrashReport *report, NodeId before, const Scenario *scenario,
               EngineIsolation isolation, GError **error)
{
    CarrierDeath *death = &report->death;
    const ClientGroup *clients = scenario_client_group(scenario, report->node);
    const ScenarioGroup *group = scenario_node_group(scenario, report->node);
    double at = (double)report->at / 1e9;
    unsigned nodes = scenario->node_count;
    const char *damage =
        isolation == ENGINE_INLINE
            ? "; a node program may have damaged its memory: with --isolation "
              "process, only that node dies"
            : "";

    if (death_cause_is_memory(death)) {
        return tell_no_memory(report, nodes, error);
    }
    if (report->node != 0 && report->call == CRASH_LOAD) {
        g_autofree char *place =
            scenario_group_place(scenario, group, "program", false);

        g_set_error(error, RUN_ERROR, 0,
                    "%s: %s died while it was loaded: %s%s",
                    place != NULL ? place : scenario->path, group->program,
                    death->text, hint(group->program));
        return RUN_BAD_ARGUMENTS; /* the seed does not matter */
    }
    if (run_death_is_kill(report)) {
        /* Whose code ran at that moment is an accident. */
        g_set_error(error, RUN_ERROR, RUN_DIED,
                    "the simulator %s: somebody killed it, or it reached a "
                    "limit of CPU time or memory",
                    death->text);
    } else if (report->node != 0 && report->call == CRASH_COMPANION) {
        g_set_error(
            error, RUN_ERROR, RUN_DIED, "the companion %s failed at %.9f s: %s",
            group->companion != NULL ? group->companion : group->program, at,
            death->text);
    } else if (report->node != 0 && report->call == CRASH_TRY) {
        g_set_error(
            error, RUN_ERROR, RUN_DIED, "the program %s died in its make(): %s",
            clients != NULL ? clients->program : group->program, death->text);
    } else if (report->node != 0 && report->call == CRASH_FREE) {
        g_set_error(error, RUN_ERROR, RUN_DIED,
                    "the program of %s %u died in its free() at %.9f s: %s%s",
                    trace_words_host(report->node, nodes), report->node, at,
                    death->text, damage);
    } else if (report->node != 0) {
        g_set_error(error, RUN_ERROR, RUN_DIED,
                    "%s %u died at %.9f s: %s; but %s %u died when the same "
                    "seed ran before, so the nodes are not deterministic",
                    trace_words_host(report->node, nodes), report->node, at,
                    death->text, trace_words_host(before, nodes), before);
    } else if (death->signal == 0) {
        g_set_error(error, RUN_ERROR, RUN_DIED,
                    "the simulator %s at %.9f s while no node was running; the "
                    "program may have called exit() in its own thread",
                    death->text, at);
    } else {
        backtrace_name(death->backtrace, sizeof(death->backtrace));
        g_set_error(error, RUN_ERROR, RUN_DIED,
                    "the simulator failed at %.9f s: %s%s\n%s", at, death->text,
                    damage, death->backtrace);
    }
    return RUN_INTERNAL;
}

/* Returns a hint if the program needs AddressSanitizer, which ends a process
 * that loads it too late. */
static const char *
hint(const char *program)
{
    static const char name[] = "libasan.so";
    g_autofree char *object = NULL;
    gsize size;

    return g_file_get_contents(pinned_file_copy(program), &object, &size,
                               NULL) &&
                   memmem(object, size, name, sizeof(name) - 1) != NULL
               ? "; it needs AddressSanitizer, which must be loaded first: "
                 "LD_PRELOAD=$(gcc -print-file-name=libasan.so) seedbed ..."
               : "";
}

bool
run_death_shown(const CrashReport *report, RunResult *result)
{
    RunViolation *violation = &result->violations[0];

    /* With several workers, a node may get inputs after the end of the run, and
     * crash there. */
    if (result->violation_count > 0 || result->virtual_ns <= report->at) {
        return true;
    }
    result->verdict = RUN_VIOLATED;
    result->violation_count = 1;
    *violation = (RunViolation){
        .at = report->at, .since = report->at, .node = report->node};
    g_strlcpy(violation->check, "determinism", sizeof(violation->check));
    g_snprintf(violation->message, sizeof(violation->message),
               "the node died, and did not when the same seed was run again: "
               "%.300s",
               report->death.text);
    return false;
}
