/* SPDX-License-Identifier: Apache-2.0 */
/* The module `maelstrom` and its parts. */
#ifndef SEEDBED_MAELSTROM_MODULES_H
#define SEEDBED_MAELSTROM_MODULES_H

#include "nodes/scripts/runtime.h"

void maelstrom_modules_offer(lua_State *lua);

#endif
