/* SPDX-License-Identifier: Apache-2.0 */
/* Offers the built-in modules to a script. */
#include "nodes/scripts/modules/script_program.h"

#include "nodes/lua/json_tables.h"
#include "nodes/scripts/runtime.h"

static void
offer_modules(lua_State *lua)
{
    sandbox_offer(lua, "json", json_tables_open);
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    return runtime_make(setup, offer_modules, error, error_size);
}

const NodeProgram script_program = {
    .abi = NODE_ABI,
    .name = "script",
    .summary = "runs the Lua code of the key script or script_file",
    .make = make,
    .step = runtime_step,
    .free = runtime_free,
};
