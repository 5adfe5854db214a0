/* SPDX-License-Identifier: Apache-2.0 */
/* A script's connections to the broker. Each is a Traffic, so it states the
 * same facts as the client programs producer and consumer. */
#ifndef SEEDBED_BROKER_CALLS_H
#define SEEDBED_BROKER_CALLS_H

#include "nodes/scripts/runtime.h"

/* Opens the module "seedbed.pubsub", for broker.lua. Its functions never wait.
 * Each connection has a handler in Lua, which gets these:
 *
 *     "state", ready, why it has ended or nil     after each input
 *     "outcome", sequence, count, offset, why it failed or nil
 *     "settled", id, count, durable */
int broker_calls_open(lua_State *lua);

#endif
