/* SPDX-License-Identifier: Apache-2.0 */
/* The module "seedbed.headers", which parses the header lines of HTTP. In Lua
 * they took half of the time of a request. */
#ifndef SEEDBED_HEADER_LINES_H
#define SEEDBED_HEADER_LINES_H

#include "nodes/lua/sandbox.h"

/* Pushes the function parse(headers, text, at). It adds the whole lines of
 * `text`, from the position `at` on, to the table `headers`. It returns their
 * size, or nil if there is none. The second result is "ended" after an empty
 * line, and "damaged" after a line without a name. `headers[1]` keeps the name
 * of the last line between calls. */
int header_lines_open(lua_State *lua);

#endif
