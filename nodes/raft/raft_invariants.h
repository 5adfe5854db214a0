/* SPDX-License-Identifier: Apache-2.0 */
/* The invariants of a node's data structures. */
#ifndef SEEDBED_RAFT_INVARIANTS_H
#define SEEDBED_RAFT_INVARIANTS_H

#include "nodes/raft/raft.h"

/* Asserts what holds between the steps of an active node. The time grows with
 * the number of peers, log files and messages in flight. */
void raft_invariants_assert(const Raft *raft);

#endif
