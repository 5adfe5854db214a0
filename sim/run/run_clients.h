/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the groups of clients that were never served, and the operations that
 * need no model. */
#ifndef SEEDBED_RUN_CLIENTS_H
#define SEEDBED_RUN_CLIENTS_H

#include "sim/checks/checks.h"
#include "sim/engine/record.h"
#include "sim/engine/ways.h"
#include "sim/linear_model.h"
#include "sim/run/run.h"
#include "sim/scenario/scenario.h"

typedef struct RunClients RunClients;

/* @scenario must stay valid until run_clients_finish(). */
RunClients *run_clients_new(const Scenario *scenario);
/* Call it for each record of a client. */
void run_clients_observe(RunClients *clients, const Record *record);
/* Returns when a client last used the network, or 0 if none has. */
SimTime run_clients_last_work(const RunClients *clients);
/* Returns how many operations of load{} have succeeded. */
uint64_t run_clients_loaded(const RunClients *clients);
/* Returns true if a client with a Linux program has begun an operation. */
bool run_clients_print_history(const RunClients *clients);
/* Tells checks_lack() of each group that was never served. */
void run_clients_find_unserved(const RunClients *clients, Checks *checks,
                               const Ways *ways);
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
/* Sets `served`, `model` and `unmodelled` of @result. Frees @clients. */
void run_clients_finish(RunClients *clients, RunResult *result);

#endif
