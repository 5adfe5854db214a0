/* SPDX-License-Identifier: Apache-2.0 */
/* Lua's calls go straight to the library. Streams and timers are served later
 * in the same step, when all tasks wait. */
#include "nodes/scripts/modules/broker_calls.h"

#include "nodes/broker/pubsub/pubsub_consumer.h"
#include "nodes/broker/pubsub/pubsub_producer.h"
#include "nodes/broker/traffic/traffic.h"
#include "nodes/hash.h"
#include "nodes/scripts/modules/script_client.h"

/* Fits into the send buffer of a simulated stream. */
#define UNCONFIRMED_BYTES (2u << 20)

typedef struct Connection {
    Traffic traffic;
    lua_State *lua; /* the main thread */
    int handler;    /* a reference */
    bool started, used;
    char patterns[TRAFFIC_TEXT_MAX + 1], group[TOPIC_GROUP_MAX + 1];
    PubsubConsumerSettings consumer;
} Connection;

/* The upvalue of the module's functions. */
typedef struct Module {
    uint64_t incarnation;
    unsigned last; /* the highest number of a connection */
    Connection *connections[TRAFFIC_CONNECTIONS_MAX + 1];
} Module;

static lua_State *
push_handler(const Connection *connection, const char *event)
{
    luaL_checkstack(connection->lua, 8, NULL);
    lua_rawgeti(connection->lua, LUA_REGISTRYINDEX, connection->handler);
    lua_pushstring(connection->lua, event);
    return connection->lua;
}

static void
on_outcome(void *context, const PubsubOutcome *outcome)
{
    Traffic *traffic = context;
    lua_State *lua = push_handler(context, "outcome");

    TRAFFIC_STATE(traffic, MESSAGE_OUTCOME, outcome->topic,
                  traffic->client->producer, outcome->sequence, outcome->count,
                  outcome->offset, outcome->level, outcome->status);
    lua_pushinteger(lua, (lua_Integer)outcome->sequence);
    lua_pushinteger(lua, (lua_Integer)outcome->count);
    /* The broker does not know the offset of a duplicate. */
    lua_pushinteger(
        lua, outcome->status == BROKER_OK ? (lua_Integer)outcome->offset : -1);
    lua_pushstring(lua, outcome->status <= BROKER_DUPLICATE
                            ? NULL
                            : outcome->text ?: "refused");
    lua_call(lua, 5, 0);
}

static void
on_settled(void *context, const PubsubSettled *settled)
{
    lua_State *lua = push_handler(context, "settled");

    TRAFFIC_STATE(context, MESSAGE_SETTLED, "", settled->id, settled->count,
                  settled->durable, settled->held, settled->action);
    lua_pushinteger(lua, (lua_Integer)settled->id);
    lua_pushinteger(lua, (lua_Integer)settled->count);
    lua_pushboolean(lua, settled->durable);
    lua_call(lua, 4, 0);
}

static Pubsub *
begin(Traffic *traffic, const PubsubSettings *settings)
{
    const Connection *connection = (Connection *)traffic;

    return traffic->connection != TRAFFIC_PRODUCER
               ? pubsub_consumer_new(settings, &connection->consumer)
               : pubsub_producer_new(
                     settings,
                     &(PubsubProducerSettings){.max_bytes = UNCONFIRMED_BYTES,
                                               .outcome = on_outcome,
                                               .context = traffic});
}

/* All tasks wait, so nothing more will join a packet. */
static SimTime
work(Traffic *traffic)
{
    if (traffic->connection == TRAFFIC_PRODUCER) {
        pubsub_producer_flush(traffic->client);
    } else {
        pubsub_consumer_flush(traffic->client);
    }
    return SIM_NEVER;
}

static void
serve(const Module *module, Connection *connection, lua_State *lua, Input input,
      Effects *fx)
{
    const Traffic *traffic = &connection->traffic;

    if (!connection->started) {
        input.kind = INPUT_START;
        input.start.incarnation = module->incarnation;
    }
    input.dice = (Dice){sandbox_random(lua), 0};
    connection->started = true;
    connection->used = false;
    traffic_step(connection, &input, fx);
    if (input.kind != INPUT_LOCAL || traffic->client == NULL) {
        (void)push_handler(connection, "state");
        lua_pushboolean(lua, traffic->ready);
        lua_pushstring(lua, traffic->client == NULL ? traffic->refusal : NULL);
        lua_call(lua, 3, 0);
    }
}

static void
step(void *self, lua_State *lua, const Input *input, Effects *fx)
{
    Module *module = self;
    uint64_t number = input->kind == INPUT_TIMER ? input->timer.id
                      : input->kind == INPUT_LINK
                          ? traffic_connection_of(input->link.link)
                      : input->kind == INPUT_MESSAGE
                          ? traffic_connection_of(input->message.link)
                          : 0;

    if (input->kind == INPUT_START) {
        module->incarnation = input->start.incarnation;
    }
    if (number <= module->last && module->connections[number] != NULL &&
        module->connections[number]->started) {
        serve(module, module->connections[number], lua, *input, fx);
    }
    for (unsigned i = 1; input->kind == INPUT_LOCAL && i <= module->last; i++) {
        if (module->connections[i] != NULL && module->connections[i]->used) {
            serve(module, module->connections[i], lua, *input, fx);
        }
    }
}

static void
free_connections(void *self)
{
    Module *module = self;

    for (unsigned i = 1; i <= module->last; i++) {
        if (module->connections[i] != NULL) {
            traffic_clear(&module->connections[i]->traffic);
            g_free(module->connections[i]);
        }
    }
}

/* Makes connection @number from @settings, with the first argument as its
 * handler. Pushes @number. */
static int
add_connection(lua_State *lua, unsigned number, const Connection *settings)
{
    static const TrafficRole role = {.begin = begin, .work = work};
    Module *module = lua_touserdata(lua, lua_upvalueindex(1));
    SimTime timeout = script_client_of(lua)->timeout;
    NodeSetup setup = *runtime_setup(lua);
    Connection *connection;
    char error[160];
    int handler;
    bool good;

    luaL_checktype(lua, 1, LUA_TFUNCTION);
    if (number > TRAFFIC_CONNECTIONS_MAX || module->connections[number]) {
        return luaL_error(lua, "a script can subscribe %d times",
                          (int)TRAFFIC_CONNECTIONS_MAX - 1);
    }
    lua_pushvalue(lua, 1);
    handler = luaL_ref(lua, LUA_REGISTRYINDEX);
    connection = g_memdup2(settings, sizeof(*settings));
    module->connections[number] = connection;
    module->last = MAX(module->last, number);
    setup.config = "";
    good = traffic_init(&connection->traffic, &setup, &(ConfigKey){0}, 0, error,
                        sizeof(error));
    g_assert(good);
    connection->traffic.role = &role;
    connection->traffic.connection = number;
    connection->traffic.timeout = MIN(timeout, TRAFFIC_TIME_MAX);
    connection->consumer.patterns = connection->patterns;
    connection->consumer.group = connection->group;
    connection->consumer.settled = on_settled;
    connection->consumer.context = connection;
    connection->handler = handler;
    connection->used = true;
    lua_rawgeti(lua, LUA_REGISTRYINDEX, LUA_RIDX_MAINTHREAD);
    connection->lua = lua_tothread(lua, -1);
    runtime_poke(lua, CHANNEL_BROKER);
    lua_pushinteger(lua, number);
    return 1;
}

/* Returns the string at @index if it is a valid name of @kind. */
static const char *
check_name(lua_State *lua, int index, TopicNameKind kind)
{
    size_t size;
    const char *name = lua_tolstring(lua, index, &size);
    const char *wrong = name != NULL
                            ? topic_name_check(slice_of(name, size), kind)
                            : "expected the name of a topic or a group";

    if (wrong != NULL) {
        luaL_error(lua, "found \"%s\", %s", sandbox_to_text(lua, index, NULL),
                   wrong);
    }
    return name;
}

static uint64_t
check_count(lua_State *lua, int index, const char *what, lua_Integer most)
{
    int whole;
    lua_Integer count = lua_tointegerx(lua, index, &whole);

    if (!whole || count < 0 || count > most) {
        luaL_error(lua, "%s: expected an integer from 0 to %I", what, most);
    }
    return (uint64_t)count;
}

static SimTime
check_delay(lua_State *lua, int index)
{
    SimTime delay =
        lua_isnoneornil(lua, index) ? 0 : runtime_check_duration(lua, index);

    return MIN(delay, TRAFFIC_TIME_MAX);
}

/* producer(handler) returns the number of the connection. */
static int
open_producer(lua_State *lua)
{
    return add_connection(lua, TRAFFIC_PRODUCER, &(Connection){0});
}

/* consumer(handler, group, from, offset, prefetch, pattern...) returns the
 * number of the connection. */
static int
open_consumer(lua_State *lua)
{
    static const char *const starts[] = {"usual", "new", "oldest", "offset",
                                         NULL};
    const Module *module = lua_touserdata(lua, lua_upvalueindex(1));
    int count = lua_gettop(lua) - 5;
    Connection settings = {
        .consumer = {.start =
                         (BrokerStart)luaL_checkoption(lua, 3, NULL, starts),
                     .offset = check_count(lua, 4, "offset", INT64_MAX),
                     .max_unacked = check_count(lua, 5, "prefetch", 1000000)}};
    bool fits = count >= 1 && count <= (int)BROKER_PATTERNS_MAX;

    if (!lua_isnil(lua, 2)) {
        g_strlcpy(settings.group, check_name(lua, 2, TOPIC_NAME_GROUP),
                  sizeof(settings.group));
    }
    for (int i = 0; fits && i < count; i++) {
        g_strlcat(settings.patterns, i > 0 ? " " : "",
                  sizeof(settings.patterns));
        fits = g_strlcat(settings.patterns,
                         check_name(lua, 6 + i, TOPIC_NAME_PATTERN),
                         sizeof(settings.patterns)) < TRAFFIC_TEXT_MAX;
    }
    if (!fits) {
        return luaL_error(lua, "expected 1 to %d patterns with under %d bytes",
                          (int)BROKER_PATTERNS_MAX, (int)TRAFFIC_TEXT_MAX);
    }
    return add_connection(lua, MAX(module->last, TRAFFIC_PRODUCER) + 1,
                          &settings);
}

/* Returns the connection that the first argument names, ready for calls to its
 * library. Returns NULL if it has not begun yet, or is ending. */
static Traffic *
use(lua_State *lua, bool producer)
{
    Module *module = lua_touserdata(lua, lua_upvalueindex(1));
    Connection *connection =
        module->connections[check_count(lua, 1, "connection", module->last)];
    Traffic *traffic = (Traffic *)connection;

    if (traffic == NULL ||
        (traffic->connection == TRAFFIC_PRODUCER) != producer) {
        luaL_argerror(lua, 1, "not such a connection");
        return NULL;
    }
    if (traffic->client == NULL || traffic->finished) {
        return NULL;
    }
    traffic->fx = runtime_effects(lua);
    traffic->now = runtime_input(lua)->now;
    connection->used = true;
    runtime_poke(lua, CHANNEL_BROKER);
    return traffic;
}

/* publish(connection, topic, data, level, priority, delay) returns the sequence
 * number, or nothing if the library takes no message now. */
static int
publish(lua_State *lua)
{
    size_t size;
    const char *data = luaL_checklstring(lua, 3, &size);
    PubsubEnvelope envelope = {
        .topic = check_name(lua, 2, TOPIC_NAME_TOPIC),
        .level = (uint64_t)luaL_checkoption(lua, 4, broker_packet_levels[0],
                                            broker_packet_levels),
        .priority = check_count(lua, 5, "priority", TOPIC_PRIORITY_MAX),
        .delay = check_delay(lua, 6)};
    Traffic *traffic = use(lua, true);
    PubsubVerdict verdict =
        traffic == NULL
            ? PUBSUB_OUTAGE
            : pubsub_producer_publish(traffic->client, traffic->now, &envelope,
                                      slice_of(data, size));
    uint64_t sequence;

    if (verdict == PUBSUB_NO_ROOM || verdict == PUBSUB_OUTAGE) {
        return 0;
    }
    if (verdict != PUBSUB_ACCEPTED) {
        return luaL_error(lua, "cannot publish %I bytes to %s",
                          (lua_Integer)size, envelope.topic);
    }
    sequence = pubsub_producer_sequence(traffic->client);
    TRAFFIC_STATE(traffic, MESSAGE_PUBLISHED, envelope.topic,
                  traffic->client->producer, sequence, size,
                  hash_bytes(data, size, 0), envelope.priority, envelope.delay);
    lua_pushinteger(lua, (lua_Integer)sequence);
    return 1;
}

/* take(connection) returns the id, topic, data, offset, priority, deliveries
 * and `missed` of the next message, or nothing. */
static int
take(lua_State *lua)
{
    Traffic *traffic = use(lua, false);
    PubsubMessage message;

    if (traffic == NULL ||
        !pubsub_consumer_take(traffic->client, traffic->now, &message)) {
        return 0;
    }
    if (message.missed > 0) {
        TRAFFIC_STATE(traffic, MESSAGE_MISSED, message.topic, message.missed);
    }
    TRAFFIC_STATE(traffic, MESSAGE_TAKEN, message.topic, message.id,
                  message.producer, message.sequence, message.offset,
                  message.deliveries,
                  hash_bytes(message.data.data, message.data.size, 0));
    lua_pushinteger(lua, (lua_Integer)message.id);
    lua_pushstring(lua, message.topic);
    lua_pushlstring(lua, (const char *)message.data.data, message.data.size);
    lua_pushinteger(lua, (lua_Integer)message.offset);
    lua_pushinteger(lua, (lua_Integer)message.priority);
    lua_pushinteger(lua, (lua_Integer)message.deliveries);
    lua_pushinteger(lua, (lua_Integer)message.missed);
    return 7;
}

/* settle(connection, id, action, delay) returns true if a result will come. */
static int
settle(lua_State *lua)
{
    static const char *const actions[] = {"ack", "nack", "reject", NULL};
    uint64_t id = check_count(lua, 2, "id", INT64_MAX);
    BrokerAction action = (BrokerAction)luaL_checkoption(lua, 3, NULL, actions);
    SimTime delay = check_delay(lua, 4);
    Traffic *traffic = use(lua, false);

    if (traffic == NULL) {
        return 0;
    }
    TRAFFIC_STATE(traffic, MESSAGE_SETTLE, "", id, false, delay, action);
    lua_pushboolean(lua, pubsub_consumer_settle(traffic->client, traffic->now,
                                                id, action, delay));
    return 1;
}

/* leave(connection) ends a consumer. */
static int
leave(lua_State *lua)
{
    Module *module = lua_touserdata(lua, lua_upvalueindex(1));

    (void)use(lua, false);
    module->connections[lua_tointeger(lua, 1)]->traffic.finished = true;
    return 0;
}

int
broker_calls_open(lua_State *lua)
{
    static const luaL_Reg functions[] = {{"producer", open_producer},
                                         {"consumer", open_consumer},
                                         {"publish", publish},
                                         {"take", take},
                                         {"settle", settle},
                                         {"leave", leave},
                                         {NULL, NULL}};
    Module *module;

    (void)script_client_of(lua);
    luaL_newlibtable(lua, functions);
    module =
        memset(lua_newuserdatauv(lua, sizeof(Module), 0), 0, sizeof(Module));
    lua_pushvalue(lua, -1);
    (void)luaL_ref(lua, LUA_REGISTRYINDEX); /* the runtime uses it to the end */
    luaL_setfuncs(lua, functions, 1);
    runtime_claim(lua, &(RuntimeProtocol){CHANNEL_BROKER, module, step,
                                          free_connections});
    return 1;
}
