/* SPDX-License-Identifier: Apache-2.0 */
/* The executor is the protocol of a node that runs its tasks and receives its
 * results. It reads the node's own copy of the board. */
#ifndef SEEDBED_EXECUTOR_H
#define SEEDBED_EXECUTOR_H

#include "nodes/node_inspect.h"
#include "nodes/member.h"

typedef struct Executor Executor;

/* Returns a protocol whose `self` is an Executor. @services is the result of
 * service_protocol(), with the scheduler. Processes run only while @enabled is
 * true. Both are borrowed. */
MemberProtocol executor_new(NodeId self, const MemberProtocol *services,
                            const bool *enabled);
/* Call it at the end of each step of the services. */
void executor_notice(Executor *executor, Effects *fx);
/* An InspectFunction; @data is an Executor. */
void executor_inspect(const void *data, NodeInspector *out);

#endif
