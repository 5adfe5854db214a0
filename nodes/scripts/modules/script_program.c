/* SPDX-License-Identifier: Apache-2.0 */
/* Offers the built-in modules to a script. */
#include "nodes/scripts/modules/script_program.h"

#include "nodes/lua/json_tables.h"
#include "nodes/lua/protobuf_tables.h"
#include "nodes/scripts/maelstrom/maelstrom_modules.h"
#include "nodes/scripts/modules/broker_calls.h"
#include "nodes/scripts/modules/byte_strings.h"
#include "nodes/scripts/modules/header_lines.h"
#include "nodes/scripts/modules/script_client.h"
#include "nodes/scripts/modules/service_calls.h"

static const unsigned char broker_text[] = {
#include "nodes/scripts/modules/broker.lua.h"
};
static const unsigned char cluster_text[] = {
#include "nodes/scripts/modules/cluster.lua.h"
};
static const unsigned char history_text[] = {
#include "nodes/scripts/modules/history.lua.h"
};
static const unsigned char http_text[] = {
#include "nodes/scripts/modules/http.lua.h"
};
static const unsigned char resp_text[] = {
#include "nodes/scripts/modules/resp.lua.h"
};
static const unsigned char websocket_text[] = {
#include "nodes/scripts/modules/websocket.lua.h"
};
static const unsigned char kv_text[] = {
#include "nodes/scripts/modules/kv.lua.h"
};
static const unsigned char load_text[] = {
#include "nodes/scripts/modules/load.lua.h"
};
static const unsigned char random_calls_text[] = {
#include "nodes/scripts/modules/random_calls.lua.h"
};
static const unsigned char random_requests_text[] = {
#include "nodes/scripts/modules/random_requests.lua.h"
};
static const unsigned char services_text[] = {
#include "nodes/scripts/modules/services.lua.h"
};

#define OFFER(name, text, file)                                                \
    sandbox_offer_text(lua, name, slice_of(text, sizeof(text)),                \
                       RUNTIME_FILES file)

static void
offer_modules(lua_State *lua)
{
    sandbox_offer(lua, "json", json_tables_open);
    sandbox_offer(lua, "protobuf", protobuf_tables_open);
    sandbox_offer(lua, "seedbed.bytes", byte_strings_open);
    sandbox_offer(lua, "seedbed.calls", service_calls_open);
    sandbox_offer(lua, "seedbed.client", script_client_open);
    sandbox_offer(lua, "seedbed.headers", header_lines_open);
    sandbox_offer(lua, "seedbed.pubsub", broker_calls_open);
    OFFER("broker", broker_text, "broker.lua");
    OFFER("cluster", cluster_text, "cluster.lua");
    OFFER("history", history_text, "history.lua");
    OFFER("http", http_text, "http.lua");
    OFFER("resp", resp_text, "resp.lua");
    OFFER("websocket", websocket_text, "websocket.lua");
    OFFER("kv", kv_text, "kv.lua");
    OFFER("seedbed.load", load_text, "load.lua");
    OFFER("seedbed.random_calls", random_calls_text, "random_calls.lua");
    OFFER("seedbed.random_requests", random_requests_text,
          "random_requests.lua");
    OFFER("services", services_text, "services.lua");
    maelstrom_modules_offer(lua);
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
