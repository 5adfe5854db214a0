/* SPDX-License-Identifier: Apache-2.0 */
/* What the modules of one script share as a client: its time-out, and the
 * numbers of its processes in the history (nodes/client.h). */
#ifndef SEEDBED_SCRIPT_CLIENT_H
#define SEEDBED_SCRIPT_CLIENT_H

#include "nodes/client_pace.h"
#include "nodes/scripts/runtime.h"

/* Operations under way. All of them may end in one step of the node. */
#define SCRIPT_CLIENT_PROCESSES 20000u

typedef struct ScriptClient {
    SimTime timeout, retry;
    RetryPolicy policy;
    uint32_t clients, place; /* in the run; which of them this is, from 0 */
    uint32_t made, idle_count;
    uint32_t idle[]; /* the processes without an operation */
} ScriptClient;

/* Returns the script's client, which lives as long as @lua. Raises an error if
 * the script runs as a node. */
ScriptClient *script_client_of(lua_State *lua);
/* Returns an idle process, which no other client has. May raise an error. */
uint32_t script_client_take(ScriptClient *client, lua_State *lua);
/* @process is idle again. */
void script_client_return(ScriptClient *client, uint32_t process);
/* Opens the module "seedbed.client", which has these for Lua. */
int script_client_open(lua_State *lua);

#endif
