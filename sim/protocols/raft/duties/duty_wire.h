/* SPDX-License-Identifier: Apache-2.0 */
/* Reads messages with protobuf-c, not with the code of the nodes. If that packs
 * and unpacks in the same wrong way, nodes still understand each other, but no
 * other version does. */
#ifndef SEEDBED_DUTY_WIRE_H
#define SEEDBED_DUTY_WIRE_H

#include "sim/protocols/raft/duties/duty_step.h"

/* Returns true if a node's message on @channel has the bytes that
 * proto/raft.proto or proto/kv.proto ask for. */
bool duty_wire_is_right(Channel channel, Slice bytes);
/* Returns true if @request->bytes are about members, and fills in the rest. */
bool duty_wire_administers(DutyRequest *request);

#endif
