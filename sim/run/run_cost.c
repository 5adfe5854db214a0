/* SPDX-License-Identifier: Apache-2.0 */
/* The limit is a leaky bucket for each host: steps fill it, and virtual time
 * and successful operations drain it. So a run may be as long as it likes. */
#include "sim/run/run_cost.h"

#include <inttypes.h>

#include "sim/carriers/diversion.h"
#include "sim/carriers/mailbox_words.h"
#include "sim/companion/trace_words.h"
#include "sim/scenario/scenario_command.h"
#include "sim/util/real_clock.h"
#include "sim/util/terminal.h"

/* The usual cost. A Linux program that never waits takes a step each 200 us. */
#define TIME_PER_STEP     (100 * SIM_US)
#define STEPS_PER_SUCCESS 100u
/* The defaults of extra_steps. Each takes about a minute of CPU time. */
#define EXTRA_STEPS_LINUX 1000000u
#define EXTRA_STEPS_OTHER 100000000u

#define HOSTS_NAMED  3u
#define REDRAW_EVERY (200 * SIM_MS)

typedef struct HostCost {
    uint64_t steps;
    uint64_t extra, extra_max; /* the bucket's level and size */
    uint64_t usual;            /* the usual steps up to the last sample */
    uint64_t calls;            /* since its kernel has started */
    uint64_t exited_at;        /* `steps` when its last process ended */
    /* Boyer and Moore's majority vote on the senders of the host's inputs. */
    NodeId peer;
    uint64_t votes;
} HostCost;

struct RunCost {
    const Scenario *scenario;
    const char *activity;
    uint64_t draw_at; /* real time; 0: no progress is shown */
    uint64_t steps, calls;
    uint64_t compiling; /* steps */
    unsigned host_count;
    HostCost hosts[]; /* by id */
};

RunCost *
run_cost_new(const RunOptions *options, const Scenario *scenario,
             unsigned host_count)
{
    RunCost *cost =
        g_malloc0(sizeof(*cost) + (host_count + 1) * sizeof(HostCost));

    cost->scenario = scenario;
    cost->host_count = host_count;
    cost->activity = options->tail.until != 0 ? "repeating" : "running";
    if (options->progress) {
        cost->draw_at = real_clock_now() + RUN_COST_PROGRESS_AFTER;
    }
    for (NodeId id = 1; id <= host_count; id++) {
        uint64_t preset = scenario_command_of(scenario, id) != NULL
                              ? EXTRA_STEPS_LINUX
                              : EXTRA_STEPS_OTHER;

        /* A run that passed with an older build had no limit. */
        cost->hosts[id].extra_max =
            options->passed ? UINT64_MAX : scenario->extra_steps ?: preset;
    }
    return cost;
}

/* Returns true if a build on this machine saves the work of the process that
 * ends with @probe. Linkers run again after each build. */
static bool
is_compiler(const ScenarioCommand *command, const Effect *probe)
{
    static const char *const names[] = {"compile", "vet",     "cgo",   "asm",
                                        "cc1",     "cc1plus", "rustc", NULL};
    Slice bytes = record_payload(probe);
    g_autofree char *path =
        g_strdup_printf("/%.*s", (int)bytes.size, bytes.data);

    return command != NULL && command->lend != NULL &&
           g_strv_contains(names, strrchr(path, '/') + 1);
}

/* The steps between two exits on a host count for the second process. */
static void
add_calls(RunCost *cost, HostCost *host, const Record *record)
{
    for (unsigned i = 0; i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];

        if (effect->kind == EFFECT_PROBE &&
            effect->probe.id == MAILBOX_PROBE_CALLS) {
            uint64_t calls = mailbox_fields(effect)->calls.count;

            cost->calls += calls - (calls < host->calls ? 0 : host->calls);
            host->calls = calls;
        } else if (effect->kind == EFFECT_PROBE &&
                   effect->probe.id == MAILBOX_PROBE_EXIT) {
            NodeId id = event_cell(record->event);

            if (is_compiler(scenario_command_of(cost->scenario, id), effect)) {
                cost->compiling += host->steps - host->exited_at;
            }
            host->exited_at = host->steps;
        }
    }
}

bool
run_cost_mostly_compiles(const RunCost *cost)
{
    return cost->compiling > cost->steps / 2;
}

uint64_t
run_cost_calls(const RunCost *cost)
{
    return cost->calls;
}

bool
run_cost_add(RunCost *cost, const Record *record, unsigned weight,
             uint64_t successes)
{
    SimTime now = event_at(record->event);
    HostCost *host = &cost->hosts[event_cell(record->event)];
    uint64_t usual = now / TIME_PER_STEP + successes * STEPS_PER_SUCCESS;

    g_assert(event_cell(record->event) <= cost->host_count &&
             usual >= host->usual);
    if (cost->draw_at != 0 && real_clock_now() >= cost->draw_at) {
        g_autofree char *text = run_cost_text(cost, now);
        g_autofree char *line = g_strconcat(cost->activity, " ", text, NULL);

        terminal_redraw_on(diversion_error(), line);
        cost->draw_at = real_clock_now() + REDRAW_EVERY;
    }
    if (record->input == NULL) {
        return true;
    }
    if (cost->scenario->expect.commands) {
        add_calls(cost, host, record);
    }
    cost->steps += weight;
    host->steps += weight;
    host->peer = host->votes < weight ? record->peer : host->peer;
    host->votes = host->peer == record->peer ? host->votes + weight
                                             : host->votes - weight;
    host->extra -= MIN(host->extra, usual - host->usual);
    host->extra += weight;
    host->usual = usual;
    return host->extra <= host->extra_max;
}

static void
append_host(GString *text, const char *before, const Scenario *scenario,
            NodeId id)
{
    TraceGroups groups = {scenario->hosts, scenario->host_group_count};

    g_string_append_printf(text, "%s%s %u%s", before,
                           trace_words_host(id, scenario->node_count), id,
                           trace_words_member(groups, id));
}

char *
run_cost_text(const RunCost *cost, SimTime now)
{
    GString *text = g_string_new(NULL);
    g_autofree bool *named = g_new0(bool, cost->host_count + 1);

    g_string_printf(text, "at %.3f s of %.3f s virtual", (double)now / 1e9,
                    (double)cost->scenario->duration / 1e9);
    for (unsigned i = 0; i < HOSTS_NAMED; i++) {
        const HostCost *host = cost->hosts; /* the world, which has no steps */
        NodeId busiest = 0;

        for (NodeId id = 1; id <= cost->host_count; id++) {
            if (!named[id] && cost->hosts[id].steps > host->steps) {
                busiest = id;
                host = &cost->hosts[id];
            }
        }
        if (busiest == 0 || (i > 0 && host->steps < cost->steps / 20)) {
            break;
        }
        named[busiest] = true;
        append_host(text, i == 0 ? "; steps: " : ", ", cost->scenario, busiest);
        g_string_append_printf(text, " took %.0f %%",
                               100 * (double)host->steps / (double)cost->steps);
        if (host->peer != 0 && host->votes > host->steps / 2) {
            append_host(text, " mostly for messages of ", cost->scenario,
                        host->peer);
        }
    }
    return g_string_free(text, FALSE);
}
