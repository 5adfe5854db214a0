/* SPDX-License-Identifier: Apache-2.0 */
/* What the files of the sandbox share. */
#ifndef SEEDBED_SANDBOX_PRIVATE_H
#define SEEDBED_SANDBOX_PRIVATE_H

#include "nodes/lua/sandbox.h"

/* The name of next() in the registry. Its upvalues hold its last walk. */
#define SANDBOX_NEXT "sandbox.next"

/* Returns the number of the table, function, coroutine or userdata at @index.
 * They are numbered from 1 as they are made. Built-in functions have 0. */
uint64_t sandbox_serial(lua_State *lua, int index);
/* Counts @count instructions. Raises an error if a limit is reached. */
void sandbox_charge(lua_State *lua, uint64_t count);

/* Calls @function with the light userdata @data in a new coroutine, with its
 * own count of instructions. If it raises an error, pushes that. Returns false
 * if it has reached a limit, now or in an earlier call. */
bool sandbox_inspect_call(lua_State *lua, lua_CFunction function, void *data);
/* Returns true during sandbox_inspect_call(). */
bool sandbox_is_inspecting(lua_State *lua);
/* Pushes each key of the table at @index, and its value above it. Stores the
 * stack indexes of the keys in @places, in the order of pairs(). Returns their
 * count, or -1 if there are more than @most. It calls no metamethod. */
int sandbox_inspect_pairs(lua_State *lua, int index, int *places, int most);

/* Each of these puts its functions into the global tables. The first one calls
 * the others. */
int sandbox_library_open(lua_State *lua);
void sandbox_math_open(lua_State *lua);
void sandbox_order_open(lua_State *lua);
void sandbox_source_open(lua_State *lua);

/* A guard replaces a function of Lua's library, which is its upvalue. This goes
 * on in that function. */
int sandbox_original(lua_State *lua);
/* The guards of the functions of `string` with these names. */
int sandbox_patterns_find(lua_State *lua);
int sandbox_patterns_match(lua_State *lua);
int sandbox_patterns_gmatch(lua_State *lua);
int sandbox_patterns_gsub(lua_State *lua);

/* If the value at @index is a NaN, replaces it by the one without sign and
 * payload. string.format() and string.pack() would show both. */
void sandbox_nan_settle(lua_State *lua, int index);

/* Returns NULL if scripts may use the metamethod @name, or else the reason. */
const char *sandbox_source_refusal(const char *name, size_t size);

#endif
