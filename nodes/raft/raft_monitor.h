/* SPDX-License-Identifier: Apache-2.0 */
/* Shows the state of Raft to the monitor of a live host. */
#ifndef SEEDBED_RAFT_MONITOR_H
#define SEEDBED_RAFT_MONITOR_H

#include "nodes/raft/raft.h"

/* Lets @monitor read @raft whenever it is asked. Does nothing if it is NULL. */
void raft_monitor_attach(Raft *raft, struct Monitor *monitor);

#endif
