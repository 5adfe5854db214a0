/* SPDX-License-Identifier: Apache-2.0 */
/* The clients of a run take turns in numbering their processes, in the same way
 * as nodes/client_loop.c. */
#include "nodes/scripts/modules/script_client.h"

#include <glib.h>

#include "nodes/client_loop.h"
#include "nodes/quantity.h"
#include "nodes/scripts/modules/script_operation.h"

#define KEY "seedbed.client" /* in the registry */
/* The simulator ignores higher numbers. */
#define PROCESS_MAX (1u << 24)

/* Returns the number at the start of the setting @key, or @otherwise. */
static uint64_t
setting(const char *lines, const char *key, uint64_t otherwise)
{
    for (const char *at = lines; (at = strstr(at, key)) != NULL; at++) {
        if (at == lines || at[-1] == '\n') {
            return g_ascii_strtoull(at + strlen(key), NULL, 10);
        }
    }
    return otherwise;
}

/* A `retry` that is no duration is one of the script's own settings. */
static SimTime
retry_of(const char *lines)
{
    const char *at = strstr(lines, "\nretry=");
    g_autofree char *text =
        at ? g_strndup(at + 7, strcspn(at + 7, "\n")) : NULL;
    uint64_t retry;

    return text != NULL && quantity_duration(text, &retry, NULL) && retry > 0
               ? MIN(retry, 86400 * SIM_S)
               : CLIENT_LOOP_RETRY;
}

/* Raises an error if `retry_policy` names no policy. */
static RetryPolicy
policy_of(lua_State *lua)
{
    ConfigChoice policy = {client_pace_policies, RETRY_ADAPTIVE};
    const ConfigKey key = {"retry_policy", CONFIG_CHOICE, &policy, 0, 0, ""};
    const char *at = strstr(runtime_config(lua), "\nretry_policy=") ?: "\n";
    char line[80], error[160];

    g_snprintf(line, sizeof(line), "%.*s", (int)strcspn(at + 1, "\n"), at + 1);
    if (!config_parse(line, &key, 1, error, sizeof(error))) {
        luaL_error(lua, "config.%s", error);
    }
    return (RetryPolicy)policy.chosen;
}

ScriptClient *
script_client_of(lua_State *lua)
{
    const NodeSetup *setup = runtime_setup(lua);
    uint32_t clients = (uint32_t)setting(setup->config, "clients=", 0);
    ScriptClient *client;

    if (clients == 0) {
        luaL_error(lua, "only the script of a client can use this module");
    }
    if (lua_getfield(lua, LUA_REGISTRYINDEX, KEY) != LUA_TNIL) {
        client = lua_touserdata(lua, -1);
        lua_pop(lua, 1);
        return client;
    }
    client = lua_newuserdatauv(
        lua, sizeof(*client) + SCRIPT_CLIENT_PROCESSES * sizeof(uint32_t), 0);
    *client =
        (ScriptClient){.timeout = setting(setup->config, "timeout=", SIM_S),
                       .retry = retry_of(runtime_config(lua)),
                       .policy = policy_of(lua),
                       .clients = clients,
                       .place = setup->self - setup->node_count - 1};
    lua_setfield(lua, LUA_REGISTRYINDEX, KEY);
    lua_pop(lua, 1);
    return client;
}

uint32_t
script_client_take(ScriptClient *client, lua_State *lua)
{
    uint32_t process = client->made * client->clients + client->place;

    if (client->idle_count > 0) {
        return client->idle[--client->idle_count];
    }
    if (client->made == SCRIPT_CLIENT_PROCESSES || process > PROCESS_MAX) {
        luaL_error(lua, "a client cannot have more than %d calls under way",
                   (int)client->made);
    }
    client->made++;
    return process;
}

void
script_client_return(ScriptClient *client, uint32_t process)
{
    g_assert(client->idle_count < client->made);
    client->idle[client->idle_count++] = process;
}

static int
take(lua_State *lua)
{
    lua_pushinteger(lua, script_client_take(script_client_of(lua), lua));
    return 1;
}

int
script_client_open(lua_State *lua)
{
    SimTime timeout = script_client_of(lua)->timeout;

    lua_newtable(lua);
    lua_pushcfunction(lua, take);
    lua_setfield(lua, -2, "take_process");
    lua_pushinteger(lua, (lua_Integer)timeout);
    lua_setfield(lua, -2, "timeout");
    lua_pushinteger(lua, SCRIPT_OPERATION);
    lua_setfield(lua, -2, "OPERATION");
    lua_pushinteger(lua, SCRIPT_OPERATION_VERDICT);
    lua_setfield(lua, -2, "VERDICT");
    lua_pushinteger(lua, CLIENT_JSON);
    lua_setfield(lua, -2, "JSON");
    return 1;
}
