/* SPDX-License-Identifier: Apache-2.0 */
/* Calls from scripts to replicated services. Each service has a ClientLoop,
 * which repeats a call until its deadline and states it for the history.
 *
 * A call belongs to the loop, not to its task. So it goes on if the task is
 * cancelled, and the history gets its true outcome. */
#ifndef SEEDBED_SERVICE_CALLS_H
#define SEEDBED_SERVICE_CALLS_H

#include "nodes/scripts/runtime.h"

/* Opens the module "seedbed.calls", for kv.lua, cluster.lua and services.lua.
 * Its functions wait, and return one of these:
 *
 *     true, value, index   it happened; the value is nil if there is none
 *     false, value         its condition did not hold
 *     nil, reason          it failed, or its time is over */
int service_calls_open(lua_State *lua);

#endif
