/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the arguments of calls, and packs their fields. */
#include "nodes/scripts/modules/service_calls.h"

#include "nodes/client_loop_demand.h"
#include "nodes/declared/declared.h"
#include "nodes/declared/envelope.h"
#include "nodes/frame.h"
#include "nodes/membership/cluster/roster_wire.h"
#include "nodes/packed.h"
#include "nodes/scheduler/task_wire.h"
#include "nodes/scripts/modules/script_connection.h"
#include "nodes/scripts/modules/script_operation.h"
#include "nodes/service/call_facts.h"
#include "nodes/services/kv/kv_wire.h"

enum { KV, ROSTER, SCHEDULER, DECLARED, KINDS };

/* The upvalue of the module's functions. */
typedef struct Module {
    ScriptClient *client;
    ScriptService services[KINDS];
} Module;

/* @verb is a string of Lua, so a NUL follows it. */
static bool
is_verb(Slice verb, const char *name)
{
    return strcmp((const char *)verb.data, name) == 0;
}

/* Returns the time limit at @index. Raises an error if this step has no room
 * for the effects of a call. */
static SimTime
check_limit(lua_State *lua, const Module *module, int index)
{
    SimTime limit = lua_isnoneornil(lua, index)
                        ? module->client->timeout
                        : runtime_check_duration(lua, index);

    (void)runtime_effects(lua);
    return MAX(limit, 1);
}

/* Begins a call whose fields are @request, or else @fields, and waits for it.
 * The time limit is the argument at @limit. */
static int
make_call(lua_State *lua, unsigned kind, ClientCall *stated,
          const KvRequest *request, Slice fields, int limit)
{
    Module *module = lua_touserdata(lua, lua_upvalueindex(1));
    SimTime deadline =
        runtime_input(lua)->now + check_limit(lua, module, limit);
    uint64_t ticket = runtime_ticket(lua);
    uint32_t process = script_client_take(module->client, lua);
    ScriptCall *call = script_connection_new_call(
        request != NULL ? kv_wire_request_size(request) - FRAME_HEADER
                        : fields.size,
        ticket, process);

    if (request != NULL) {
        kv_wire_put_request(request, call->body);
    } else {
        memcpy(call->body + FRAME_HEADER, fields.data, fields.size);
    }
    call->once = request != NULL ? request->verb != KV_VERB_READ
                                 : is_verb(stated->key, "submit");
    call->deadline = deadline;
    script_connection_begin(lua, module->client, &module->services[kind], call,
                            stated);
    return runtime_wait(lua, SIM_NEVER);
}

static Slice
check_text(lua_State *lua, int index, const char *what, size_t least,
           size_t most)
{
    size_t size = 0;
    const char *text = lua_tolstring(lua, index, &size);

    if (text == NULL || size < least || size > most) {
        luaL_error(lua, "found %s, expected %s: a string of %d to %d bytes",
                   text == NULL ? luaL_typename(lua, index)
                                : lua_pushfstring(lua, "%d bytes", (int)size),
                   what, (int)least, (int)most);
    }
    return slice_of(text ?: "", size);
}

/* kv(verb, key, value, expected, limit); the verb is a KvVerb. */
static int
call_kv(lua_State *lua)
{
    lua_Integer verb = luaL_checkinteger(lua, 1);
    KvRequest request = {.verb = (KvVerb)verb,
                         .key = check_text(lua, 2, "a key", 1, KV_KEY_MAX)};

    luaL_argcheck(lua, verb >= 0 && verb <= KV_VERB_DELETE, 1, "no verb");
    if (verb != KV_VERB_READ && verb != KV_VERB_DELETE) {
        request.value = check_text(lua, 3, "a value", 0, (size_t)KV_VALUE_MAX);
    }
    request.expect_absent = verb == KV_VERB_CAS && lua_isnoneornil(lua, 4);
    if (verb == KV_VERB_CAS && !request.expect_absent) {
        request.expected =
            check_text(lua, 4, "the old value", 0, (size_t)KV_VALUE_MAX);
    }
    return make_call(
        lua, KV,
        &(ClientCall){.operation = (unsigned)verb | SCRIPT_OPERATION_KV,
                      .key = request.key,
                      .value = request.value,
                      .expected = request.expected,
                      .expects_absent = request.expect_absent,
                      .exact = true},
        &request, (Slice){0}, 5);
}

/* The arguments are the name of a verb, a packed request and a time limit. An
 * order has no session, so the refusal of its repetition proves nothing. */
static int
call_packed(lua_State *lua, unsigned kind, unsigned operation)
{
    Slice verb = check_text(lua, 1, "a verb", 1, 20);
    unsigned flags = is_verb(verb, "submit") ? CLIENT_UNCONDITIONAL
                     : is_verb(verb, "next") ? CLIENT_FILLER
                                             : 0;
    ClientCall stated = {.operation = operation | flags,
                         .key = verb,
                         .exact =
                             is_verb(verb, "list") || is_verb(verb, "get") ||
                             is_verb(verb, "next") || is_verb(verb, "submit")};

    luaL_argcheck(lua, kind == SCHEDULER || !is_verb(verb, "submit"), 1,
                  "no verb");
    return make_call(
        lua, kind, &stated, NULL,
        check_text(lua, 2, "a request", 0, (size_t)TASK_REQUEST_MAX), 3);
}

static int
call_roster(lua_State *lua)
{
    return call_packed(lua, ROSTER, CLIENT_MEMBERS);
}

static int
call_scheduler(lua_State *lua)
{
    return call_packed(lua, SCHEDULER, CLIENT_TASK);
}

/* declared(operation, json, tenant, node, stale, wait, limit, cast, refusable).
 * The node 0 is any. A cast returns at once. It is not in the history, and
 * neither is a call that may wait: its time would count as an outage. If the
 * call is refusable, a refusal is a valid answer. */
static int
call_declared(lua_State *lua)
{
    Module *module = lua_touserdata(lua, lua_upvalueindex(1));
    Slice name = check_text(lua, 1, "an operation", 1, ENVELOPE_NAME_MAX);
    Slice json =
        check_text(lua, 2, "a request", 0, (size_t)4 * DECLARED_REQUEST_MAX);
    Slice tenant = check_text(lua, 3, "a tenant", 0, ENVELOPE_NAME_MAX);
    lua_Integer node = luaL_checkinteger(lua, 4);
    bool stale = lua_toboolean(lua, 5), cast = lua_toboolean(lua, 8);
    unsigned flags = lua_toboolean(lua, 9) ? 0 : CLIENT_UNCONDITIONAL;
    SimTime now = runtime_input(lua)->now,
            wait = runtime_check_duration(lua, 6);
    SimTime deadline = now + wait + check_limit(lua, module, 7);
    /* The node answers these itself, even if no session can be opened. */
    bool local = stale || is_verb(name, "cluster.status") ||
                 is_verb(name, "cluster.describe");
    uint64_t ticket = cast ? 0 : runtime_ticket(lua);
    ScriptCall *call;
    uint8_t *out;

    luaL_argcheck(lua, node >= 0 && node <= runtime_setup(lua)->node_count, 4,
                  "no node");
    call = script_connection_new_call(
        name.size + json.size + tenant.size + 16, ticket,
        cast || wait > 0 ? CLIENT_LOOP_UNSTATED
                         : script_client_take(module->client, lua));
    out = packed_put_bytes(call->body + FRAME_HEADER, 3, name);
    out = packed_put_bytes(packed_put_bytes(out, 4, json), 8, tenant);
    out = packed_put_u64(packed_put_u64(out, 9, true), 10, stale);
    call->size = (size_t)(out - call->body) - FRAME_HEADER;
    call->once = !local;
    call->route = wait > 0 ? ROUTE_WAITING : local ? ROUTE_LOCAL : ROUTE_LEADER;
    call->node = (NodeId)node;
    call->deadline = deadline;
    call->waits_until = wait > 0 ? now + wait : 0;
    call->hash = call_facts_hash(name, tenant, json);
    script_connection_begin(
        lua, module->client, &module->services[DECLARED], call,
        &(ClientCall){.operation = SCRIPT_OPERATION_CALL | flags,
                      .key = name,
                      .value = json,
                      .json = true,
                      .exact = true});
    return cast ? 0 : runtime_wait(lua, SIM_NEVER);
}

/* mistake(request) returns what is wrong with a packed submission, or nil. */
static int
find_mistake(lua_State *lua)
{
    TaskRequest *request =
        task_wire_request(check_text(lua, 1, "a request", 0, INT32_MAX));
    const char *mistake = request != NULL && request->spec != NULL
                              ? task_wire_mistake(request->spec)
                              : "a number is out of range";

    g_clear_pointer(&request, service_message_free);
    lua_pushstring(lua, mistake);
    return 1;
}

/* Adds the table @field, with the numbers from 0 on and their names as keys. */
static void
set_names(lua_State *lua, const char *field, const char *const *names,
          unsigned count)
{
    lua_newtable(lua);
    for (unsigned i = 0; i < count; i++, names++) {
        lua_pushstring(lua, *names);
        lua_rawseti(lua, -2, i);
        lua_pushinteger(lua, i);
        lua_setfield(lua, -2, *names);
    }
    lua_setfield(lua, -2, field);
}

int
service_calls_open(lua_State *lua)
{
    static const luaL_Reg functions[] = {{"kv", call_kv},
                                         {"roster", call_roster},
                                         {"scheduler", call_scheduler},
                                         {"declared", call_declared},
                                         {"mistake", find_mistake},
                                         {NULL, NULL}};
    static const char *const views[] = {PROBE_VIEW_NAMES};
    const char *events[ROSTER_KINDS];
    Module fresh = {script_client_of(lua),
                    {
                        [KV] = {CHANNEL_CLIENT, 7, KV_VERB_OPEN, NULL},
                        [ROSTER] = {.channel = CHANNEL_CLUSTER},
                        [SCHEDULER] = {CHANNEL_SCHEDULER, 5, TASK_OPEN, NULL},
                        [DECLARED] = {CHANNEL_CALLS, 5, ENVELOPE_OPEN, NULL},
                    }};

    for (unsigned i = 0; i < ROSTER_KINDS; i++) {
        events[i] = roster_wire_kinds[i].name;
    }
    lua_newtable(lua);
    *(Module *)lua_newuserdatauv(lua, sizeof(Module), 0) = fresh;
    luaL_setfuncs(lua, functions, 1);
    set_names(lua, "roster_verbs", roster_wire_verbs, ROSTER_VERBS);
    set_names(lua, "statuses", roster_wire_statuses, ROSTER_STATUSES);
    set_names(lua, "roster_events", events, ROSTER_KINDS);
    set_names(lua, "views", views, G_N_ELEMENTS(views));
    set_names(lua, "scheduler_verbs", task_wire_verbs, TASK_VERBS);
    set_names(lua, "states", task_wire_states, TASK_STATES);
    set_names(lua, "causes", task_wire_causes, TASK_CAUSES);
    set_names(lua, "scheduler_events", task_wire_kinds, TASK_KINDS);
    set_names(lua, "missed", task_wire_missed, TASK_MISSED_RULES);
    return 1;
}
