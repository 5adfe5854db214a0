/* SPDX-License-Identifier: Apache-2.0 */
/* Asks the key-value store in the world of raft_net.h. */
#ifndef SEEDBED_RAFT_NET_KV_H
#define SEEDBED_RAFT_NET_KV_H

#include "nodes/services/kv/kv_wire.h"
#include "nodes/services/kv/raft_kv.h"
#include "tests/nodes/raft/raft_net.h"

/* Sends a request to @node on its client stream. Returns the request's id. */
uint64_t raft_net_ask(RaftNet *net, NodeId node, KvVerb verb, const char *key,
                      Slice value);
/* Writes @key at the leader and waits for the answer. Returns true if it is
 * OK. */
bool raft_net_write(RaftNet *net, const char *key, Slice value);

#endif
