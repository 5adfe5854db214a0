/* SPDX-License-Identifier: Apache-2.0 */
/* What this layer adds to entries of the log. Those of SERVICE_KV have nothing
 * of it unless they use a session: nodes built earlier wrote them, and read
 * them. */
#ifndef SEEDBED_SERVICE_LOG_H
#define SEEDBED_SERVICE_LOG_H

#include "nodes/raft/raft_wire.h"
#include "nodes/service/service.h"

/* Returns the data of an entry of the kind RAFT_SERVICE. The caller releases
 * it. */
Bytes *service_log_pack(ServiceNumber number, const ServiceCommand *command);
/* Reads the command of an entry. Its slices refer to the entry. Returns the
 * number of its service, or UINT64_MAX if it is malformed. */
uint64_t service_log_read(const RaftEntry *entry, ServiceCommand *command);

#endif
