/* SPDX-License-Identifier: Apache-2.0 */
/* The client program "counter". Each client tries to get the lease, adds to the
 * counter until the lease has ended, and reads now and then. A scenario runs it
 * with
 *
 *     nodes: {program: raft-counter}
 *     clients: [{program: counter, count: 3, config: {lease: 200 ms}}]
 *
 * With the setting `subscribe: on` it processes the events of the counter
 * instead, and fails if one is missing or comes twice. With `sessions: on` it
 * repeats requests until they have an answer; each still takes effect once. */
#ifndef SEEDBED_COUNTER_CLIENT_H
#define SEEDBED_COUNTER_CLIENT_H

#include "nodes/node.h"

extern const NodeProgram counter_client_program;

#endif
