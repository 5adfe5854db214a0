/* SPDX-License-Identifier: Apache-2.0 */
/* Splits the bytes of one TCP connection into requests and answers. Any bytes
 * are legal. From the first that no reader understands, each piece of the
 * server is an answer with READER_UNKNOWN, and the client's first piece after
 * it is a request. */
#ifndef SEEDBED_CONVERSATION_H
#define SEEDBED_CONVERSATION_H

#include "sim/linux/requests/reader.h"

typedef struct Conversation Conversation;

/* Gets each complete message, which is borrowed. A server may also send
 * answers that belong to no request, such as a greeting. */
typedef void (*ConversationEach)(void *data, bool from_server,
                                 const ReaderMessage *message);

Conversation *conversation_new(ConversationEach function, void *data);
void conversation_free(Conversation *conversation);
void conversation_feed(Conversation *conversation, bool from_server,
                       Slice bytes);
/* Returns Reader.name, or "" if the protocol is unknown. */
const char *conversation_protocol(const Conversation *conversation);
/* Call it when the server has closed its half gracefully. */
void conversation_end(Conversation *conversation);
/* Returns the message that has begun and is not complete, or NULL. It is
 * borrowed until the next call. */
const ReaderMessage *conversation_partial(const Conversation *conversation,
                                          bool from_server);
/* Returns true if a replica asks for its stream with the request @name. */
bool conversation_replicates(const char *name);

#endif
