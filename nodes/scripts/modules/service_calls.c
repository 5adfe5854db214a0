/* SPDX-License-Identifier: Apache-2.0 */
/* Every request can be repeated. One that must not happen twice is held until
 * the client has a session, and again if that has expired. */
#include "nodes/scripts/modules/service_calls.h"

#include "nodes/client_loop_demand.h"
#include "nodes/membership/cluster/roster_wire.h"
#include "nodes/packed.h"
#include "nodes/scheduler/task_wire.h"
#include "nodes/scripts/modules/script_client.h"
#include "nodes/scripts/modules/script_operation.h"
#include "nodes/service/service_client.h"
#include "nodes/services/kv/kv_wire.h"

#define REPLY_MAX ((size_t)2 << 20)

/* The requests of all services have their id in field 1, and their verb in
 * field 2. */
typedef struct Kind {
    Channel channel;
    uint32_t session_field; /* the serial and `acknowledged` follow it */
    uint8_t open_verb;      /* of the request for a session */
} Kind;

enum { KV, ROSTER, SCHEDULER, KINDS };

static const Kind kinds[KINDS] = {
    [KV] = {CHANNEL_CLIENT, 7, KV_VERB_OPEN},
    [ROSTER] = {CHANNEL_CLUSTER, 0, 0},
    [SCHEDULER] = {CHANNEL_SCHEDULER, 5, TASK_OPEN},
};

typedef struct Call {
    GList link;
    uint64_t id, ticket, process;
    uint64_t session; /* with which it was sent */
    bool once;        /* it needs a session */
    bool exact;       /* as in ClientCall */
    bool held;
    size_t size;
    uint8_t body[]; /* FRAME_HEADER unused bytes, and its own fields */
} Call;

typedef struct Connection {
    ServiceClient service;
    const Kind *kind;
    ScriptClient *client;
    lua_State *lua;     /* during a step of the loop */
    ServiceReply reply; /* that the loop is handling; else its id is 0 */
    GQueue calls;       /* under way, by id */
    uint64_t session;   /* 0: none */
    Call *opener;       /* asks for a session, or NULL */
    bool holds;         /* a call may be held */
} Connection;

/* The upvalue of the module's functions. The runtime frees the connections. */
typedef struct Module {
    ScriptClient *client;
    Connection *connections[KINDS];
} Module;

/* Packs the fields of @call with its id and its session. */
static void
send_call(Connection *connection, Call *call)
{
    const Call *oldest = connection->calls.head->data;
    uint64_t session = call->once ? connection->session : 0;
    uint64_t serial = call->once ? call->id : 0;
    uint64_t acknowledged = call->once ? oldest->id - 1 : 0;
    uint32_t field = connection->kind->session_field;
    size_t size = packed_u64_size(call->id) + call->size +
                  packed_u64_size(session) + packed_u64_size(serial) +
                  packed_u64_size(acknowledged);
    Bytes *bytes = bytes_new(FRAME_HEADER + size);
    uint8_t *out = packed_put_u64(bytes->data + FRAME_HEADER, 1, call->id);

    frame_header(bytes->data, size);
    memcpy(out, call->body + FRAME_HEADER, call->size);
    out = packed_put_u64(out + call->size, field, session);
    out = packed_put_u64(out, field + 1, serial);
    out = packed_put_u64(out, field + 2, acknowledged);
    g_assert(out == bytes->data + bytes->size);
    call->session = session;
    call->held = false;
    client_loop_send(connection->service.loop,
                     &(ClientCall){.id = call->id,
                                   .request = slice_bytes(bytes),
                                   .repeat = true,
                                   .exact = call->exact});
    bytes_unref(bytes);
}

/* The caller has to write @size bytes of fields into the call's body. */
static Call *
new_call(size_t size, uint64_t ticket, uint64_t process)
{
    Call *call = g_malloc(sizeof(Call) + FRAME_HEADER + size);

    *call = (Call){
        .link.data = call, .ticket = ticket, .process = process, .size = size};
    return call;
}

/* Takes @call. @stated describes it for the history. */
static void
begin_call(Connection *connection, Call *call, ClientCall *stated,
           SimTime deadline, Effects *fx)
{
    g_queue_push_tail_link(&connection->calls, &call->link);
    client_loop_begin(connection->service.loop, stated, call->process, deadline,
                      call, fx);
    call->id = stated->id;
    call->exact = stated->exact;
    if (call->once && connection->session == 0) {
        call->held = connection->holds = true;
    } else {
        send_call(connection, call);
    }
}

static void
on_answer(void *self, ServiceReply *reply, G_GNUC_UNUSED Effects *fx)
{
    Connection *connection = self;
    ClientLoop *loop = connection->service.loop;
    Call *call = client_loop_answered(loop, reply->id);

    connection->reply = *reply;
    if (call != NULL && call->once && reply->status == SERVICE_EXPIRED) {
        call->held = client_loop_hold(loop, call->id);
        connection->holds |= call->held;
        if (call->session == connection->session) {
            connection->session = 0;
        }
    }
    /* The history shows no packed messages. */
    reply->absent |= connection->kind != &kinds[KV];
}

/* Pushes the results of a call that got @reply, which may be NULL. */
static void
push_results(lua_State *lua, ClientOutcome outcome, const ServiceReply *reply)
{
    bool refused = reply != NULL && reply->status != SERVICE_NOT_LEADER &&
                   reply->status != SERVICE_BUSY;

    if (reply != NULL && client_answered(outcome)) {
        lua_pushboolean(lua, outcome == CLIENT_OK);
        if (reply->absent) {
            lua_pushnil(lua);
        } else {
            lua_pushlstring(lua, (const char *)reply->value.data,
                            reply->value.size);
        }
        lua_pushinteger(lua, (lua_Integer)reply->index);
        return;
    }
    lua_pushnil(lua);
    lua_pushfstring(lua, "%s%s; it %s",
                    refused ? "failed: " : "timeout: no leader has answered",
                    refused ? service_wire_statuses[reply->status] : "",
                    outcome == CLIENT_INFO ? "may have happened"
                                           : "has not happened");
    lua_pushnil(lua);
}

static void
on_ended(void *self, void *owner, ClientOutcome outcome)
{
    Connection *connection = self;
    Call *call = owner;
    const ServiceReply *reply =
        connection->reply.id == call->id ? &connection->reply : NULL;
    uint64_t ticket = call->ticket;

    if (call == connection->opener) {
        connection->opener = NULL;
        connection->session =
            reply != NULL && outcome == CLIENT_OK ? reply->index : 0;
    } else {
        script_client_return(connection->client, (uint32_t)call->process);
    }
    g_queue_unlink(&connection->calls, &call->link);
    g_free(call);
    if (ticket != 0) {
        push_results(connection->lua, outcome, reply);
        (void)runtime_wake(connection->lua, ticket, 3);
    }
}

/* Sends the held calls, or else asks for a session if there are any. */
static void
release_calls(Connection *connection, SimTime now, Effects *fx)
{
    connection->holds = false;
    for (GList *at = connection->calls.head; at != NULL; at = at->next) {
        Call *call = at->data;

        if (call->held && connection->session != 0) {
            send_call(connection, call);
        }
        connection->holds |= call->held;
    }
    if (connection->holds) {
        connection->opener = new_call(2, 0, CLIENT_LOOP_UNSTATED);
        packed_put_u64(connection->opener->body + FRAME_HEADER, 2,
                       connection->kind->open_verb);
        begin_call(connection, connection->opener, &(ClientCall){.exact = true},
                   now + MAX(connection->client->timeout, SIM_S), fx);
    }
}

static void
step(void *self, lua_State *lua, const Input *input, Effects *fx)
{
    Connection *connection = self;

    connection->lua = lua;
    client_loop_step(connection->service.loop, input, fx);
    connection->reply.id = 0;
    if (connection->holds && connection->opener == NULL) {
        release_calls(connection, input->now, fx);
        runtime_poke(lua, connection->kind->channel);
    }
}

static void
free_connection(void *self)
{
    Connection *connection = self;

    while (connection->calls.head != NULL) {
        g_free(g_queue_pop_head_link(&connection->calls)->data);
    }
    service_client_clear(&connection->service);
    g_free(connection);
}

static Connection *
new_connection(lua_State *lua, ScriptClient *client, const Kind *kind)
{
    Connection *connection = g_new0(Connection, 1);
    NodeSetup setup = *runtime_setup(lua);
    char config[80], error[160];
    bool good;

    /* The loop's time-out only limits how long it waits for one node. */
    g_snprintf(config, sizeof(config),
               "interval=1 ns\ntimeout=%" G_GUINT64_FORMAT " ns\n",
               CLAMP(client->timeout, 2 * SIM_MS, 86400 * SIM_S));
    setup.config = config;
    connection->kind = kind;
    connection->client = client;
    connection->service = (ServiceClient){.protocol.channel = kind->channel,
                                          .reply_max = REPLY_MAX,
                                          .answer = on_answer};
    good = service_client_init(&connection->service, &setup, NULL, 0, error,
                               sizeof(error));
    g_assert(good);
    client_loop_on_demand(connection->service.loop, on_ended);
    runtime_claim(lua, &(RuntimeProtocol){kind->channel, connection, step,
                                          free_connection});
    return connection;
}

/* @verb is a string of Lua, so a NUL follows it. */
static bool
is_verb(Slice verb, const char *name)
{
    return strcmp((const char *)verb.data, name) == 0;
}

/* Begins a call whose fields are @request, or else @fields, and waits for it.
 * The time limit is the argument at @limit. */
static int
make_call(lua_State *lua, unsigned kind, ClientCall *stated,
          const KvRequest *request, Slice fields, int limit)
{
    Module *module = lua_touserdata(lua, lua_upvalueindex(1));
    SimTime timeout = lua_isnoneornil(lua, limit)
                          ? module->client->timeout
                          : runtime_check_duration(lua, limit);
    Effects *fx = runtime_effects(lua);
    uint64_t ticket = runtime_ticket(lua);
    uint32_t process = script_client_take(module->client, lua);
    Call *call =
        new_call(request != NULL ? kv_wire_request_size(request) - FRAME_HEADER
                                 : fields.size,
                 ticket, process);

    if (request != NULL) {
        kv_wire_put_request(request, call->body);
    } else {
        memcpy(call->body + FRAME_HEADER, fields.data, fields.size);
    }
    call->once = request != NULL ? request->verb != KV_VERB_READ
                                 : is_verb(stated->key, "submit");
    if (module->connections[kind] == NULL) {
        module->connections[kind] =
            new_connection(lua, module->client, &kinds[kind]);
    }
    begin_call(module->connections[kind], call, stated,
               runtime_input(lua)->now + MAX(timeout, 1), fx);
    runtime_poke(lua, kinds[kind].channel);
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
    ClientCall stated = {.operation = operation,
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
                                         {"mistake", find_mistake},
                                         {NULL, NULL}};
    static const char *const views[] = {PROBE_VIEW_NAMES};
    const char *events[ROSTER_KINDS];
    Module fresh = {.client = script_client_of(lua)};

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
