/* SPDX-License-Identifier: Apache-2.0 */
/* Converts between JSON (RFC 8259) and Lua values. docs/scripts.md has the
 * rules. All functions raise a Lua error if their input is bad, and leak
 * nothing then. No metamethod is called. */
#ifndef SEEDBED_JSON_TABLES_H
#define SEEDBED_JSON_TABLES_H

#include "nodes/lua/sandbox.h"

#define JSON_TABLES_DEPTH_MAX 100u /* of lists and objects */

/* Pushes the value that @text describes. */
void json_tables_decode(lua_State *lua, Slice text);
/* Pushes the value at @index as a string of JSON, with sorted keys and without
 * spaces. Returns that string, which is valid while it is on the stack. */
Slice json_tables_encode(lua_State *lua, int index);
/* Pushes a new table that is encoded as a list even if it is empty. */
void json_tables_push_list(lua_State *lua);
/* Opens the module `json`, for sandbox_offer(). */
int json_tables_open(lua_State *lua);

#endif
