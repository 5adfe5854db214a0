/* SPDX-License-Identifier: Apache-2.0 */
/* The names of the tests of this folder. */
#include "tests/mycelium/trial.h"

const Trial trial_table[] = {
    {"flow", trial_flow},
    {"routing", trial_routing},
    {"throughput", trial_throughput},
    {"scaling", trial_scaling},
    {"restart", trial_restart},
    {"isolation", trial_isolation},
    {"format", trial_format},
    {"interfaces", trial_interfaces},
    {"sustained", trial_sustained},
    {"memory", trial_memory},
    {"limits", trial_limits},
    {"reload", trial_reload},
    {"shutdown", trial_shutdown},
    {"crash", trial_crash},
    {"slow", trial_slow},
    {"circuit", trial_circuit},
    {"monitoring", trial_monitoring},
    {NULL, NULL},
};
