/* SPDX-License-Identifier: Apache-2.0 */
/* The connections of a script to one replicated service. Each has a ClientLoop
 * and a session. */
#ifndef SEEDBED_SCRIPT_CONNECTION_H
#define SEEDBED_SCRIPT_CONNECTION_H

#include <glib.h>

#include "nodes/client_loop.h"
#include "nodes/scripts/modules/script_client.h"

/* The requests of all services have their id in field 1, and their verb in
 * field 2. */
typedef struct ScriptService {
    Channel channel;
    uint32_t session_field; /* the serial and `acknowledged` follow it */
    uint8_t open_verb;      /* of the request for a session */
    GPtrArray
        *connections; /* NULL before the first call; the runtime frees it */
} ScriptService;

/* Calls of declared services that could hold each other up use different
 * connections. Other services have only ROUTE_ONLY. */
typedef enum ScriptRoute {
    ROUTE_ONLY,
    ROUTE_LEADER,  /* it needs a leader, and is answered soon */
    ROUTE_LOCAL,   /* any node can answer it at once */
    ROUTE_WAITING, /* a node may keep it until ScriptCall.waits_until */
} ScriptRoute;

typedef struct ScriptCall {
    uint64_t ticket;  /* of the task that waits, or 0 */
    uint64_t process; /* of script_client_take(), or CLIENT_LOOP_UNSTATED */
    bool once;        /* it needs a session */
    ScriptRoute route;
    NodeId node; /* the only one to ask, or 0 */
    SimTime deadline, waits_until;
    uint64_t hash; /* for CALL_FACT_SENT */
    /* The rest belongs to script_connection.c. */
    GList link;
    uint64_t id;
    uint64_t session; /* with which it was sent */
    bool exact;       /* as in ClientCall */
    bool held;
    size_t size;
    uint8_t body[]; /* FRAME_HEADER unused bytes, and its own fields */
} ScriptCall;

/* Returns a call whose other members are 0. The caller has to write @size bytes
 * of fields into its body. */
ScriptCall *script_connection_new_call(size_t size, uint64_t ticket,
                                       uint64_t process);
/* Takes @call, and begins it. @stated describes it for the history. Its task is
 * woken with the results that service_calls.h lists. Raises an error if too
 * many are under way. */
void script_connection_begin(lua_State *lua, ScriptClient *client,
                             ScriptService *service, ScriptCall *call,
                             ClientCall *stated);

#endif
