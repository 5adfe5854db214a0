/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the address that a client tries next. The list may have any order,
 * and may lack nodes. Each address is tried once in a round, so that wrong
 * hints cannot keep the client from the leader. */
#ifndef SEEDBED_KV_ROUTE_H
#define SEEDBED_KV_ROUTE_H

#include "nodes/live/config/live_address.h"
#include "nodes/node.h"

typedef struct KvRoute KvRoute;

/* @addresses is `ADDR[,ADDR...]`. The caller frees the result. On an error,
 * returns NULL and sets @error. */
KvRoute *kv_route_new(const char *addresses, GError **error);
void kv_route_free(KvRoute *route);
unsigned kv_route_count(const KvRoute *route);

/* Begins a new round. The current address stays. */
void kv_route_begin(KvRoute *route);
/* Returns the current address, for a new connection. */
const LiveAddress *kv_route_dial(KvRoute *route);
/* Notes an answer from there. @node is 0 if the answer names no sender. */
void kv_route_answered(KvRoute *route, NodeId node);
/* Returns the node at the current address. Until an answer has named it, this
 * is a guess: the position in the list, from 1. */
NodeId kv_route_node(const KvRoute *route);
/* Notes that @node is at the address @text. Ignores invalid ones. */
void kv_route_learn(KvRoute *route, NodeId node, Slice text);
/* Moves to another address, if possible that of node @hint (0: none). */
void kv_route_next(KvRoute *route, NodeId hint);

#endif
