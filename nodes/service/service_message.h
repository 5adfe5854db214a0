/* SPDX-License-Identifier: Apache-2.0 */
/* For services whose requests and states are messages of protobuf-c. */
#ifndef SEEDBED_SERVICE_MESSAGE_H
#define SEEDBED_SERVICE_MESSAGE_H

#include "nodes/bytes.h"
#include "nodes/node_set.h"

/* These take a message of any type. The caller owns the results. */
Bytes *service_message_pack(const void *message);
void *service_message_copy(const void *message);
uint64_t service_message_hash(const void *message);
/* Returns the message in @bytes, or NULL if they are malformed. @type is its
 * ProtobufCMessageDescriptor. The caller owns the result. */
void *service_message_unpack(const void *type, Slice bytes);
/* Frees a copied or unpacked message. GLib allocates with malloc(), so its
 * parts may also come from there. */
void service_message_free(void *message);

/* For a message with one list of messages, each of which begins with the id of
 * a node as a uint32. Keeps the packed items, by node. It begins as zeros. */
typedef struct ServiceMessageCache {
    Bytes *items[NODE_SET_MAX + 1];
} ServiceMessageCache;

/* As service_message_hash(), but packs only the items that @cache lacks. */
uint64_t service_message_hash_cached(const void *message,
                                     ServiceMessageCache *cache);
/* Call it if the item of @node changes. If @node is 0, it forgets all items. */
void service_message_forget(ServiceMessageCache *cache, NodeId node);

#endif
