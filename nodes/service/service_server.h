/* SPDX-License-Identifier: Apache-2.0 */
/* Takes requests from clients to Raft's log, and from there to the service. A
 * client gets its answer when the command has been applied, or when this node
 * stops being the leader. */
#ifndef SEEDBED_SERVICE_SERVER_H
#define SEEDBED_SERVICE_SERVER_H

#include "nodes/raft/raft.h"
#include "nodes/service/service_group.h"
#include "nodes/service/service_settings.h"

typedef struct ServiceServer ServiceServer;

/* Returns a new server of @services, which the caller frees. Both are borrowed,
 * and @settings may change. @permits may be NULL. */
ServiceServer *service_server_new(const Service *const *services,
                                  unsigned count,
                                  const ServiceSettings *settings,
                                  Permits *permits);
void service_server_free(ServiceServer *server);
ServiceGroup *service_server_group(ServiceServer *server);
struct ServiceClients *service_server_clients(ServiceServer *server);
/* Sets the Raft that replicates this server. It was made with
 * service_server_machine and must outlive the server's last input. */
void service_server_attach(ServiceServer *server, Raft *raft);
extern const RaftMachine service_server_machine;

/* Returns true while a backlog or pending_max_wait keeps clients out. */
bool service_server_is_behind(const ServiceServer *server);

void service_server_begin(ServiceServer *server);
/* Handles the messages and stream events of clients, and ignores most other
 * inputs. After INPUT_MEMORY, requests may take a quarter of the budget while
 * they wait, but one always may wait. Call service_server_begin() first in each
 * step. */
void service_server_handle(ServiceServer *server, const Input *input,
                           Effects *fx);

#endif
