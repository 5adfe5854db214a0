/* SPDX-License-Identifier: Apache-2.0 */
/* The module `json`: converts between JSON (RFC 8259) and Lua values.
 * seedbed-lua(7) has the rules. No metamethod is called. */
#ifndef SEEDBED_JSON_TABLES_H
#define SEEDBED_JSON_TABLES_H

#include "nodes/lua/sandbox.h"

/* Opens the module, for sandbox_offer(). */
int json_tables_open(lua_State *lua);

#endif
