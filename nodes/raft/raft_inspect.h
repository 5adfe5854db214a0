/* SPDX-License-Identifier: Apache-2.0 */
/* Shows the state of a Raft node, see nodes/node_inspect.h. */
#ifndef SEEDBED_RAFT_INSPECT_H
#define SEEDBED_RAFT_INSPECT_H

#include "nodes/node_inspect.h"

/* An InspectFunction; @data is a Raft. */
void raft_inspect(const void *data, NodeInspector *out);

#endif
