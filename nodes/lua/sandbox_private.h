/* SPDX-License-Identifier: Apache-2.0 */
/* What the files of the sandbox share. */
#ifndef SEEDBED_SANDBOX_PRIVATE_H
#define SEEDBED_SANDBOX_PRIVATE_H

#include "nodes/lua/sandbox.h"

/* Returns the number of the table, function, coroutine or userdata at @index.
 * They are numbered from 1 as they are made. Built-in functions have 0. */
uint64_t sandbox_serial(lua_State *lua, int index);
/* Counts @count instructions. Raises an error if a limit is reached. */
void sandbox_charge(lua_State *lua, uint64_t count);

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
