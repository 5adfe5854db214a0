/* SPDX-License-Identifier: Apache-2.0 */
/* Sends requests from the address of a host, during a visit (world_visit.h).
 * That host notices nothing. It may run, be paused, or have ended. */
#ifndef SEEDBED_WORLD_SENDER_H
#define SEEDBED_WORLD_SENDER_H

#include "sim/engine/world.h"
#include "sim/linux/containers/exchange_log.h"

/* Opens a new connection with the addresses and the port of @like, and sends a
 * copy of @bytes, an HTTP/1 request. The connection is closed after the answer.
 * Requests may overlap. Only world_visit_next() lets them go on.
 *
 * On return, the request is the last of world_requests_all(), with `resent`,
 * unless it is incomplete or the log is full. A borrowed record is invalid. */
void world_sender_send(World *world, const Exchange *like, Slice bytes);

/* Gives @order and @bytes to the kernel of @host, before its next step. */
void world_sender_order(World *world, NodeId host, TapOrder order, Slice bytes);

/* Sends a copy of a client's request at once, also during a run. Returns false
 * if that is not possible. For a request within its host, call it again when
 * the copy has its answer; with @after, also after the first answer. */
bool world_sender_twin(World *world, const Exchange *root, bool after);

#endif
