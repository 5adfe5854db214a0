/* SPDX-License-Identifier: Apache-2.0 */
/* The module "seedbed.bytes": what drivers need for logins and signatures. */
#ifndef SEEDBED_BYTE_STRINGS_H
#define SEEDBED_BYTE_STRINGS_H

#include "nodes/lua/sandbox.h"

/* Pushes a table with hex(text), base64(text), from_base64(text),
 * xor(text, mask), which repeats the mask, and hash(kind, text [, key]), which
 * returns an HMAC if it has a key. Scripts in run folders call them. */
int byte_strings_open(lua_State *lua);

#endif
