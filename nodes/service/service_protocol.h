/* SPDX-License-Identifier: Apache-2.0 */
/* Replicated services as one protocol of a member that has others, too.
 *
 * Another protocol can be a client: it passes a request with SERVICE_ADDRESS to
 * effects_local() for CHANNEL_RAFT, and gets the answer as INPUT_LOCAL. Neither
 * has a length before it. Ask at most once for each input of the node, and
 * only for an input that Raft does not get: each step of Raft frees the bytes
 * of the effects of its last one. One step may answer all requests that wait,
 * so keep their number below MEMBER_LOCAL_MAX. */
#ifndef SEEDBED_SERVICE_PROTOCOL_H
#define SEEDBED_SERVICE_PROTOCOL_H

#include "nodes/member.h"
#include "nodes/service/service.h"

/* Like service_make_all(), but fills in @protocol. Returns false on an error.
 * @context becomes ServiceLead.context. */
bool service_protocol(MemberProtocol *protocol, const Service *const *services,
                      unsigned count, const void *context,
                      const NodeSetup *setup, char *error, size_t error_size);

#endif
