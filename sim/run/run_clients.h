/* SPDX-License-Identifier: Apache-2.0 */
/* Finds client programs that never succeed. The totals of a run hide them if
 * another program succeeds. Also finds the operations that need no model. */
#ifndef SEEDBED_RUN_CLIENTS_H
#define SEEDBED_RUN_CLIENTS_H

#include "sim/engine/record.h"
#include "sim/linear_model.h"
#include "sim/run/run.h"
#include "sim/scenario/scenario.h"

typedef struct RunClients RunClients;

/* @scenario must stay valid until run_clients_finish(). */
RunClients *run_clients_new(const Scenario *scenario);
void run_clients_observe(RunClients *clients, NodeId id,
                         const RecordOperation *operation);
/* Returns the model for the history, or NULL if there is none yet. Unless a
 * client program has one, it is the first that a script has asked for. */
const LinearModel *run_clients_model(const RunClients *clients);
/* Notes that client @id begins an operation with @probe. If that asks for a
 * model that the run cannot have, sets @error. */
void run_clients_choose_model(RunClients *clients, NodeId id,
                              const Effect *probe, GError **error);
/* Returns true if the model has to know @operation of client @id. */
bool run_clients_modelled(const RunClients *clients, NodeId id,
                          const RecordOperation *operation);
/* Sets `model` and `unmodelled` of @result, and `unserved` if any operation
 * succeeded. Frees @clients. */
void run_clients_finish(RunClients *clients, RunResult *result);

#endif
