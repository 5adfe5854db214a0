/* SPDX-License-Identifier: Apache-2.0 */
/* The module `protobuf`: the messages of proto/ as Lua tables. seedbed-lua(7)
 * has the rules. */
#ifndef SEEDBED_PROTOBUF_TABLES_H
#define SEEDBED_PROTOBUF_TABLES_H

#include "nodes/lua/sandbox.h"

/* Opens the module, for sandbox_offer(). It needs the module `json`. */
int protobuf_tables_open(lua_State *lua);

#endif
