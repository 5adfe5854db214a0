/* SPDX-License-Identifier: Apache-2.0 */
/* The figures are from `seedbed calibrate --program`. Their machine and method
 * are in tests/predictions/README.md. */
#include "sim/scenario/scenario_cpu.h"

#include <glib.h>

static const ScenarioCpu store = {2600, 990, 4500};
static const ScenarioCpu broker = {3800, 680, 4550};
static const ScenarioCpu platform = {22000, 4300, 4500};

const ScenarioCpu *
scenario_cpu_measured(const char *program)
{
    /* These have the same host as raft-kv, and as little work for an input. */
    static const char *const like_store[] = {
        "raft-kv", "raft-counter", "cluster", "swim", "echo", NULL};

    return g_strv_contains(like_store, program) ? &store
           : g_str_equal(program, "broker")     ? &broker
           : g_str_equal(program, "platform")   ? &platform
                                                : NULL;
}

void
scenario_cpu_fill(ScenarioCpu *costs, const char *program)
{
    const ScenarioCpu *measured = scenario_cpu_measured(program);
    ScenarioCpu usual =
        measured != NULL ? *measured : (ScenarioCpu){.call = store.call};

    if (measured != NULL ||
        (costs->input & costs->byte_ps & costs->call) != SCENARIO_CPU_UNKNOWN) {
#define FILL(cost)                                                             \
    costs->cost = costs->cost != SCENARIO_CPU_UNKNOWN ? costs->cost : usual.cost
        FILL(input);
        FILL(byte_ps);
        FILL(call);
#undef FILL
    }
}
