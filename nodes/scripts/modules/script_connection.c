/* SPDX-License-Identifier: Apache-2.0 */
/* Every request can be repeated. One that must not happen twice is held until
 * the client has a session, and again if that has expired. */
#include "nodes/scripts/modules/script_connection.h"

#include "nodes/client_loop_demand.h"
#include "nodes/packed.h"
#include "nodes/permit.h"
#include "nodes/service/call_facts.h"
#include "nodes/service/service_client.h"

#define REPLY_MAX  ((size_t)16 << 20)
#define WAIT_FIELD 11u /* of Request in proto/call.proto */
/* While calls wait at a node, it has to show so often that it is alive. */
#define PING_INTERVAL (250 * SIM_MS)
/* The leader may be out of reach, so it is tried only so often. */
#define MOVE_INTERVAL (10 * SIM_S)

typedef struct Connection {
    ServiceClient service;
    const ScriptService *kind;
    ScriptRoute route;
    NodeId node;
    ScriptClient *client;
    lua_State *lua;     /* during a step of the loop */
    Effects *fx;        /* during a step of the loop */
    ServiceReply reply; /* that the loop is handling; else its id is 0 */
    GQueue calls;       /* under way, by id */
    uint64_t session;   /* 0: none */
    ScriptCall *opener; /* asks for a session, or NULL */
    ScriptCall *ping;   /* a ping or the pause before it, or NULL */
    uint64_t pause; /* the id of the last `ping` if that was a pause, or 0 */
    bool holds;     /* a call may be held */
    bool started, poked;
    SimTime move_at; /* it does not go to the leader before */
} Connection;

/* Tells the checks about a call of a declared service in a session. */
static void
state_call(Connection *connection, const ScriptCall *call, CallFact kind,
           uint64_t index, uint64_t hash)
{
    if (connection->route != ROUTE_ONLY && call->session != 0) {
        call_facts_state(connection->fx, kind, call->session, call->id, index,
                         hash, 0);
    }
}

/* Packs the fields of @call with its id and its session. */
static void
send_call(Connection *connection, ScriptCall *call)
{
    const GList *head = connection->calls.head;
    const ScriptCall *oldest = head->data == connection->ping && head->next
                                   ? head->next->data
                                   : head->data;
    uint64_t session = !call->once                        ? 0
                       : call->held || call->session == 0 ? connection->session
                                                          : call->session;
    uint64_t serial = call->once ? call->id : 0;
    uint64_t acknowledged = call->once ? oldest->id - 1 : 0;
    uint32_t field = connection->kind->session_field;
    SimTime now = runtime_input(connection->lua)->now;
    SimTime wait = call->waits_until - MIN(now, call->waits_until);
    /* If there is no other node to ask, a slow answer is no reason to repeat a
     * request. Pings show whether the stream still works. */
    SimTime until =
        connection->node != 0 && call != connection->ping && wait == 0
            ? call->deadline
            : call->waits_until;
    size_t size = packed_u64_size(call->id) + call->size +
                  packed_u64_size(wait) + packed_u64_size(session) +
                  packed_u64_size(serial) + packed_u64_size(acknowledged);
    Bytes *bytes = bytes_new(FRAME_HEADER + size);
    uint8_t *out = packed_put_u64(bytes->data + FRAME_HEADER, 1, call->id);

    frame_header(bytes->data, size);
    memcpy(out, call->body + FRAME_HEADER, call->size);
    out = packed_put_u64(out + call->size, field, session);
    out = packed_put_u64(out, field + 1, serial);
    out = packed_put_u64(out, field + 2, acknowledged);
    out = packed_put_u64(out, WAIT_FIELD, wait);
    g_assert(out == bytes->data + bytes->size);
    if (call->session != session) {
        state_call(connection, call, CALL_FACT_FAILED, 0, 0);
        call->session = session;
        state_call(connection, call, CALL_FACT_SENT, 0, call->hash);
    }
    call->held = false;
    client_loop_send_waiting(connection->service.loop,
                             &(ClientCall){.id = call->id,
                                           .request = slice_bytes(bytes),
                                           .repeat = true,
                                           .exact = call->exact},
                             until);
    bytes_unref(bytes);
}

ScriptCall *
script_connection_new_call(size_t size, uint64_t ticket, uint64_t process)
{
    ScriptCall *call = g_malloc(sizeof(ScriptCall) + FRAME_HEADER + size);

    *call = (ScriptCall){
        .link.data = call, .ticket = ticket, .process = process, .size = size};
    return call;
}

/* Takes @call. @stated describes it for the history. */
static void
begin_call(Connection *connection, ScriptCall *call, ClientCall *stated)
{
    g_queue_push_tail_link(&connection->calls, &call->link);
    client_loop_begin(connection->service.loop, stated, call->process,
                      call->deadline, call, connection->fx);
    connection->poked = true;
    runtime_poke(connection->lua, connection->kind->channel);
    call->id = stated->id;
    call->exact = stated->exact;
    if (call->once && connection->session == 0) {
        call->held = connection->holds = true;
    } else if (call->size > 0 || call != connection->ping) {
        send_call(connection, call);
    }
}

/* Begins a request of the connection itself, and puts it into @slot. */
static void
begin_own(Connection *connection, ScriptCall **slot, Slice fields,
          SimTime limit)
{
    *slot = script_connection_new_call(fields.size, 0, CLIENT_LOOP_UNSTATED);
    memcpy((*slot)->body + FRAME_HEADER, fields.data, fields.size);
    (*slot)->deadline = runtime_input(connection->lua)->now + limit;
    begin_call(connection, *slot, &(ClientCall){.exact = true});
}

static void
on_answer(void *self, ServiceReply *reply, G_GNUC_UNUSED Effects *fx)
{
    Connection *connection = self;
    ClientLoop *loop = connection->service.loop;
    ScriptCall *call = client_loop_answered(loop, reply->id);
    SimTime now = runtime_input(connection->lua)->now;
    NodeId node = client_loop_node(loop);

    connection->reply = *reply;
    if (call != NULL && call->once && reply->status == SERVICE_EXPIRED) {
        call->held = client_loop_hold(loop, call->id);
        connection->holds |= call->held;
        if (call->session == connection->session) {
            connection->session = 0;
        }
    }
    /* The history shows no packed messages. */
    reply->absent |= connection->route == ROUTE_ONLY &&
                     connection->kind->channel != CHANNEL_CLIENT;
    if (call == NULL || connection->node != 0) {
        return;
    }
    if (connection->route == ROUTE_WAITING &&
        (reply->status == SERVICE_NOT_LEADER ||
         reply->status == SERVICE_UNKNOWN)) {
        client_loop_leave(loop); /* without waiting for the other answers */
    } else if (connection->route == ROUTE_LEADER && reply->leader != 0 &&
               reply->leader != node && (reply->node ?: node) == node &&
               now >= connection->move_at) {
        connection->move_at = now + MOVE_INTERVAL;
        client_loop_prefer(loop, reply->leader);
    }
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
                    !refused ? ""
                    : permit_is_refusal(reply->value)
                        ? PERMIT_DENIED
                        : service_wire_statuses[reply->status],
                    outcome == CLIENT_INFO ? "may have happened"
                                           : "has not happened");
    lua_pushnil(lua);
}

static void
on_ended(void *self, void *owner, ClientOutcome outcome)
{
    Connection *connection = self;
    ScriptCall *call = owner;
    const ServiceReply *reply =
        connection->reply.id == call->id ? &connection->reply : NULL;
    uint64_t ticket = call->ticket;

    if (call == connection->opener) {
        connection->opener = NULL;
        connection->session =
            reply != NULL && outcome == CLIENT_OK ? reply->index : 0;
    } else if (call == connection->ping) {
        connection->ping = NULL;
    } else if (call->process != CLIENT_LOOP_UNSTATED) {
        script_client_return(connection->client, (uint32_t)call->process);
    }
    /* Without an index, the node has refused the request itself. */
    if (reply != NULL && client_answered(outcome) &&
        (outcome == CLIENT_OK || reply->index != 0)) {
        state_call(connection, call, CALL_FACT_ANSWERED, reply->index,
                   call->route != ROUTE_ONLY ? hash_slice(&reply->value) : 0);
    } else {
        state_call(connection, call,
                   outcome == CLIENT_INFO ? CALL_FACT_UNKNOWN
                                          : CALL_FACT_FAILED,
                   0, 0);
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
release_calls(Connection *connection)
{
    connection->holds = false;
    for (GList *at = connection->calls.head; at != NULL; at = at->next) {
        ScriptCall *call = at->data;

        if (call->held && connection->session != 0) {
            send_call(connection, call);
        }
        connection->holds |= call->held;
    }
    if (connection->holds) {
        uint8_t open[] = {PACKED_TAG(2, PACKED_VARINT),
                          connection->kind->open_verb};

        begin_own(connection, &connection->opener, slice_of(open, sizeof(open)),
                  MAX(connection->client->timeout, SIM_S));
    }
}

/* The loop leaves a node that does not answer a ping. A pause is a call that is
 * never sent. A ping follows only if a call has outlasted the pause. */
static void
ping(Connection *connection)
{
    static const char request[] = "\x1a\x10"
                                  "cluster.position"
                                  "\x50\x01"; /* stale */
    const ScriptCall *oldest = connection->calls.head->data;
    bool pauses = oldest->id > connection->pause;

    begin_own(connection, &connection->ping, slice_text(pauses ? "" : request),
              pauses ? PING_INTERVAL : connection->client->timeout);
    connection->pause = pauses ? connection->ping->id : 0;
}

static void
step(Connection *connection, const Input *input)
{
    bool waits = connection->route == ROUTE_WAITING;

    /* On a new stream, a request has less time left to wait. */
    for (GList *at =
             waits && input->kind == INPUT_LINK && input->link.state == LINK_UP
                 ? connection->calls.head
                 : NULL;
         at != NULL; at = at->next) {
        ScriptCall *call = at->data;

        if (call->waits_until != 0 && !call->held) {
            send_call(connection, call);
        }
    }
    client_loop_step(connection->service.loop, input, connection->fx);
    connection->reply.id = 0;
    if (connection->holds && connection->opener == NULL) {
        release_calls(connection);
        connection->poked = true;
        runtime_poke(connection->lua, connection->kind->channel);
    }
    if ((waits || connection->node != 0) && connection->ping == NULL &&
        connection->calls.length > 0) {
        ping(connection);
    }
}

static ClientLane
lane_of(const Connection *connection)
{
    unsigned number = 2 * connection->route + (connection->node != 0);

    return (ClientLane){number, connection->node,
                        connection->node * CLIENT_LOOP_LANES + number,
                        connection->route == ROUTE_WAITING};
}

static bool
concerns(const Connection *connection, const Input *input)
{
    LinkId link = input->kind == INPUT_LINK      ? input->link.link
                  : input->kind == INPUT_MESSAGE ? input->message.link
                                                 : 0;

    return connection->route == ROUTE_ONLY ||
           (input->kind == INPUT_TIMER
                ? input->timer.id == lane_of(connection).timer
            : link == 0
                ? connection->poked
                : link % CLIENT_LOOP_LANES == lane_of(connection).number &&
                      (connection->node ?: link_peer(link)) == link_peer(link));
}

static void
step_all(void *self, lua_State *lua, const Input *input, Effects *fx)
{
    const GPtrArray *all = self;

    for (guint i = 0; i < all->len; i++) {
        Connection *connection = all->pdata[i];
        Input start = {.kind = INPUT_START,
                       .now = input->now,
                       .dice = input->dice,
                       .start.incarnation = 1};

        connection->lua = lua;
        connection->fx = fx;
        /* A later connection has missed the start of the protocol. */
        if (!connection->started) {
            connection->started = true;
            step(connection, input->kind == INPUT_START ? input : &start);
        } else if (concerns(connection, input)) {
            connection->poked &= input->kind != INPUT_LOCAL;
            step(connection, input);
        }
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
new_connection(lua_State *lua, ScriptClient *client, const ScriptService *kind,
               const ScriptCall *call)
{
    Connection *connection = g_new0(Connection, 1);
    NodeSetup setup = *runtime_setup(lua);
    char config[128], error[160];
    bool good;

    /* The loop's time-out only limits how long it waits for one node. */
    g_snprintf(config, sizeof(config),
               "interval=1 ns\ntimeout=%" G_GUINT64_FORMAT
               " ns\nretry=%" G_GUINT64_FORMAT " ns\nretry_policy=%s\n",
               CLAMP(client->timeout, 2 * SIM_MS, 86400 * SIM_S), client->retry,
               client_pace_policies[client->policy]);
    setup.config = config;
    connection->kind = kind;
    connection->route = call->route;
    connection->node = call->node;
    connection->client = client;
    connection->service = (ServiceClient){.protocol.channel = kind->channel,
                                          .reply_max = REPLY_MAX,
                                          .answer = on_answer};
    good = service_client_init(&connection->service, &setup, NULL, 0, error,
                               sizeof(error));
    g_assert(good);
    client_loop_on_demand(connection->service.loop, on_ended,
                          lane_of(connection));
    return connection;
}

/* Connections are few, except in a script that asks each node. */
static Connection *
find_connection(const GPtrArray *all, const ScriptCall *call)
{
    for (guint i = 0; i < all->len; i++) {
        Connection *connection = all->pdata[i];

        if (connection->node == call->node &&
            connection->route == call->route) {
            return connection;
        }
    }
    return NULL;
}

void
script_connection_begin(lua_State *lua, ScriptClient *client,
                        ScriptService *service, ScriptCall *call,
                        ClientCall *stated)
{
    Connection *connection;

    if (service->connections == NULL) {
        service->connections = g_ptr_array_new_with_free_func(free_connection);
        runtime_claim(lua, &(RuntimeProtocol){
                               service->channel, service->connections, step_all,
                               (GDestroyNotify)g_ptr_array_unref});
    }
    if ((connection = find_connection(service->connections, call)) == NULL) {
        connection = new_connection(lua, client, service, call);
        g_ptr_array_add(service->connections, connection);
    }
    if (call->process == CLIENT_LOOP_UNSTATED &&
        connection->calls.length >= SCRIPT_CLIENT_PROCESSES) {
        g_free(call);
        luaL_error(lua, "a client cannot have more than %d calls under way",
                   (int)SCRIPT_CLIENT_PROCESSES);
        return;
    }
    connection->lua = lua;
    connection->fx = runtime_effects(lua);
    begin_call(connection, call, stated);
}
