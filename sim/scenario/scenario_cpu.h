/* SPDX-License-Identifier: Apache-2.0 */
/* The costs of a node's CPU, and those that were measured for the built-in
 * programs. */
#ifndef SEEDBED_SCENARIO_CPU_H
#define SEEDBED_SCENARIO_CPU_H

#include "nodes/node.h"

/* A cost that the scenario does not state. */
#define SCENARIO_CPU_UNKNOWN SIM_NEVER
/* Above this many operations a second, an ordinary server may lack CPU time. */
#define SCENARIO_CPU_SAFE_RATE 1000u
#define SCENARIO_CPU_ADVICE                                                    \
    "a CPU of unknown cost could be the limit; measure it with `seedbed "      \
    "calibrate`, and set nodes.cpu"

/* After scenario_cpu_fill(), all of the costs are unknown, or none. */
typedef struct ScenarioCpu {
    SimTime input;
    uint64_t byte_ps;
    SimTime call;
} ScenarioCpu;

/* What these costs are paid for. */
typedef struct CpuWork {
    uint64_t inputs, bytes, calls;
} CpuWork;

static inline SimTime
scenario_cpu_time(const ScenarioCpu *costs, CpuWork work)
{
    return work.inputs * costs->input + work.bytes * costs->byte_ps / 1000 +
           work.calls * costs->call;
}

/* Returns the measured costs of a built-in @program, or NULL. */
const ScenarioCpu *scenario_cpu_measured(const char *program);
/* Replaces the unknown ones of @costs by those of @program. A program without
 * measured costs gets them only if one is stated. */
void scenario_cpu_fill(ScenarioCpu *costs, const char *program);

#endif
