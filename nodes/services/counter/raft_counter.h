/* SPDX-License-Identifier: Apache-2.0 */
/* The node program "raft-counter": a replicated counter with a lease. Only the
 * client that holds the lease may add to the counter, and only until the lease
 * ends. */
#ifndef SEEDBED_RAFT_COUNTER_H
#define SEEDBED_RAFT_COUNTER_H

#include "nodes/service/service.h"

extern const Service raft_counter_service;
extern const NodeProgram raft_counter_program;

#endif
