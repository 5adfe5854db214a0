/* SPDX-License-Identifier: Apache-2.0 */
/* Converts between packed Protocol Buffers messages and Lua tables, guided by
 * the descriptors of protobuf-c. docs/scripts.md has the rules. All functions
 * raise a Lua error if their input is bad, and leak nothing then. No metamethod
 * is called.
 *
 * Source: "Encoding" in the documentation of Protocol Buffers. */
#ifndef SEEDBED_PROTOBUF_TABLES_H
#define SEEDBED_PROTOBUF_TABLES_H

#include <protobuf-c/protobuf-c.h>

#include "nodes/lua/sandbox.h"

#define PROTOBUF_TABLES_DEPTH_MAX 100u /* of messages in messages */

/* Pushes the message in @bytes as a table. */
void protobuf_tables_decode(lua_State *lua,
                            const ProtobufCMessageDescriptor *type,
                            Slice bytes);
/* Pushes the table at @index as a packed message. Returns that string, which is
 * valid while it is on the stack. */
Slice protobuf_tables_encode(lua_State *lua,
                             const ProtobufCMessageDescriptor *type, int index);
/* Opens the module `protobuf`, for sandbox_offer(). */
int protobuf_tables_open(lua_State *lua);

#endif
