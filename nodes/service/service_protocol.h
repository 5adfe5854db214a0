/* SPDX-License-Identifier: Apache-2.0 */
/* Replicated services as one protocol of a member that has others, too.
 *
 * Another protocol can be a client: it passes a request to
 * service_protocol_ask(), and gets the answer as INPUT_LOCAL. Neither
 * has a length before it. Ask at most once for each input of the node, and
 * only for an input that Raft does not get: each step of Raft frees the bytes
 * of the effects of its last one. One step may answer all requests that wait,
 * so keep their number below MEMBER_LOCAL_MAX. */
#ifndef SEEDBED_SERVICE_PROTOCOL_H
#define SEEDBED_SERVICE_PROTOCOL_H

#include "nodes/member.h"
#include "nodes/node_set.h"
#include "nodes/service/service.h"
#include "nodes/service/service_clients.h"

/* Like service_make_all(), but fills in @protocol. Returns false on an error.
 * @contexts is borrowed, and has the ServiceLead.context of each service; or it
 * is NULL. */
bool service_protocol(MemberProtocol *protocol, const Service *const *services,
                      unsigned count, const void *const *contexts,
                      const NodeSetup *setup, char *error, size_t error_size);

/* Copies @request, and hands it to the service @number of this node. */
void service_protocol_ask(ServiceNumber number, Slice request, Effects *fx);
/* Returns this node's state of the service @number. It may be old, and is valid
 * until the next step of @protocol. */
void *service_protocol_state(const MemberProtocol *protocol,
                             ServiceNumber number);
/* Returns the leader as far as this node knows, or 0. */
NodeId service_protocol_leader(const MemberProtocol *protocol);
/* From now on, learners get entries in batches, up to 300 ms late, unless they
 * read or service_protocol_hurry() has named them lately. */
void service_protocol_pace(const MemberProtocol *protocol);
/* Followers normally learn of a commit with the next entry or heartbeat. If
 * this node leads, tells @nodes at once. Leaves in @nodes only those that still
 * lack committed entries. Call it at the end of a step of @protocol. */
void service_protocol_hurry(const MemberProtocol *protocol, NodeSet *nodes,
                            Effects *fx);

/* A protocol may also wrap @protocol, and then ask any number of requests in a
 * step. Their answers go to @answered, which must call nothing of @protocol.
 * Returns the node's Raft. */
struct Raft *service_protocol_wrap(const MemberProtocol *protocol,
                                   ServiceAnswered answered, void *context);
/* The wrapper's step is begin(), its calls of request(), and end(). If @input
 * is the wrapper's @own, it only tells the time. */
void service_protocol_begin(const MemberProtocol *protocol, const Input *input,
                            bool own, Effects *fx);
void service_protocol_request(const MemberProtocol *protocol, Slice request,
                              Effects *fx);
void service_protocol_end(const MemberProtocol *protocol, Effects *fx);
/* Returns true while the wrapper should pass on no requests of clients. */
bool service_protocol_is_behind(const MemberProtocol *protocol);

#endif
