/* SPDX-License-Identifier: Apache-2.0 */
/* Simulated clients of the key-value service. */
#ifndef SEEDBED_KV_WORKLOAD_H
#define SEEDBED_KV_WORKLOAD_H

#include "nodes/node.h"
#include "sim/scenario/scenario.h"

extern const NodeProgram kv_workload_program;

/* See CompanionClient.settings. */
char *kv_workload_settings(const ClientGroup *group);

#endif
