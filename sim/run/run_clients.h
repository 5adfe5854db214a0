/* SPDX-License-Identifier: Apache-2.0 */
/* Finds client programs that never succeed. The totals of a run hide them if
 * another program succeeds. Also finds the operations that need no model. */
#ifndef SEEDBED_RUN_CLIENTS_H
#define SEEDBED_RUN_CLIENTS_H

#include "sim/engine/record.h"
#include "sim/run/run.h"
#include "sim/scenario/scenario.h"

typedef struct RunClients RunClients;

/* @scenario must stay valid until run_clients_finish(). */
RunClients *run_clients_new(const Scenario *scenario);
void run_clients_observe(RunClients *clients, NodeId id,
                         const RecordOperation *operation);
/* Sets `model` and `unmodelled` of @result, and `unserved` if any operation
 * succeeded. Frees @clients. */
void run_clients_finish(RunClients *clients, RunResult *result);

#endif
