/* SPDX-License-Identifier: Apache-2.0 */
/* The module "seedbed.core": the node's setup and effects as functions of Lua.
 * They check their arguments, so a script cannot make an invalid effect. The
 * functions for tasks are in runtime_tasks.c. */
#include <string.h>

#include "nodes/hash.h"
#include "nodes/scripts/maelstrom_wire.h"
#include "nodes/ports.h"
#include "nodes/quantity.h"
#include "nodes/scripts/runtime_private.h"

#define DURATION_MAX ((SimTime)1 << 61)

static void
raise_failure(lua_State *lua, G_GNUC_UNUSED lua_Debug *call)
{
    luaL_error(lua, "the script has failed");
}

/* Counts @size more bytes for the effects of this step. */
static Effects *
effects_for(lua_State *lua, size_t size)
{
    Runtime *runtime = runtime_of(lua);

    runtime_refuse_inspect(lua);
    runtime->bytes += size;
    if (runtime->fx->count >= RUNTIME_EFFECTS_MAX ||
        runtime->bytes > RUNTIME_BYTES_MAX) {
        runtime_fail(runtime, lua,
                     "endless loop: the script sends, writes or prints too "
                     "much without waiting",
                     runtime_tasks_place(lua));
    }
    if (runtime->failed) {
        /* Code that catches the error gets it again at its next instruction. */
        lua_sethook(lua, raise_failure, LUA_MASKCOUNT, 1);
        raise_failure(lua, NULL);
    }
    return runtime->fx;
}

Effects *
runtime_effects(lua_State *lua)
{
    return effects_for(lua, 0);
}

Slice
runtime_check_bytes(lua_State *lua, int index)
{
    size_t size;
    const char *text = luaL_checklstring(lua, index, &size);
    void *copy = effects_alloc(effects_for(lua, size), size + 1);

    return slice_of(memcpy(copy, text, size + 1), size);
}

/* A negative number is 0, so that `deadline - now()` is always a duration. A
 * small fraction is refused, because it probably means seconds. */
SimTime
runtime_check_duration(lua_State *lua, int index)
{
    lua_Number number = lua_tonumber(lua, index);
    QuantityRange range;
    int whole;
    lua_Integer ns = lua_tointegerx(lua, index, &whole);

    if (lua_type(lua, index) == LUA_TNUMBER && whole) {
        return ns < 0 ? 0 : MIN((SimTime)ns, DURATION_MAX);
    }
    if (lua_type(lua, index) == LUA_TNUMBER && number >= (lua_Number)SIM_US) {
        return (SimTime)MIN(number, (lua_Number)DURATION_MAX);
    }
    if (lua_type(lua, index) != LUA_TSTRING ||
        !quantity_range(lua_tostring(lua, index), &range, NULL) ||
        range.high > DURATION_MAX) {
        luaL_error(lua,
                   "found %s, expected a time such as \"500 ms\", \"1..3 s\" "
                   "or whole nanoseconds",
                   sandbox_to_text(lua, index, NULL));
        return 0;
    }
    return range.low == range.high
               ? range.low
               : range.low + dice_below(sandbox_random(lua),
                                        range.high - range.low + 1);
}

static uint64_t
check_number(lua_State *lua, int index, const char *what, lua_Integer least,
             lua_Integer most)
{
    int whole;
    lua_Integer number = lua_tointegerx(lua, index, &whole);

    if (!whole || number < least || number > most) {
        luaL_error(lua, "found %s, expected %s from %I to %I",
                   sandbox_show(lua, index), what, least, most);
    }
    return (uint64_t)number;
}

static NodeId
check_peer(lua_State *lua, int index)
{
    const NodeSetup *setup = runtime_setup(lua);
    const NodeGroup *last =
        setup->group_count > 0 ? &setup->groups[setup->group_count - 1] : NULL;

    return (NodeId)check_number(lua, index, "the id of a node or client", 1,
                                last != NULL ? last->first + last->count - 1
                                             : NODE_ID_MAX);
}

static Channel
check_channel(lua_State *lua, int index)
{
    return (Channel)check_number(lua, index, "a channel", 1, CHANNEL_MAX);
}

static LinkId
check_stream(lua_State *lua, int index)
{
    LinkId link = (LinkId)luaL_checkinteger(lua, index);

    luaL_argcheck(lua, link_is_stream(link), index, "not a stream");
    return link;
}

/* The name is valid for an effect. */
static const char *
check_file(lua_State *lua, int index)
{
    const NodeSetup *setup = runtime_setup(lua);
    const NodeGroup *group =
        node_group_of(setup->groups, setup->group_count, setup->self);
    Slice name = runtime_check_bytes(lua, index);
    const char *text = (const char *)name.data;

    if (group != NULL && group->clients) {
        luaL_error(lua, "a client has no disk; run the script as a node");
    }
    if (name.size == 0 || name.size > FILE_NAME_MAX ||
        strspn(text, G_CSET_a_2_z G_CSET_DIGITS "._-") != name.size ||
        strcmp(text, ".") == 0 || strcmp(text, "..") == 0) {
        luaL_error(lua,
                   "found \"%s\", expected a file name of 1 to %d characters "
                   "of a-z, 0-9, '.', '_' and '-'",
                   text, (int)FILE_NAME_MAX);
    }
    return text;
}

static int
now(lua_State *lua)
{
    lua_pushinteger(lua, (lua_Integer)runtime_of(lua)->now);
    return 1;
}

static int
duration(lua_State *lua)
{
    lua_pushinteger(lua, (lua_Integer)runtime_check_duration(lua, 1));
    return 1;
}

/* place() returns the user's file and line that led to this call. */
static int
place(lua_State *lua)
{
    ScriptPlace found = runtime_tasks_place(lua);

    lua_pushstring(lua, found.file);
    lua_pushinteger(lua, found.line);
    return 2;
}

/* describe(error) is a handler for xpcall(). It returns the error as a text
 * with the user's file and line. */
static int
describe(lua_State *lua)
{
    const char *message = sandbox_show(lua, 1);
    char *whole = script_error_text(message, runtime_of(lua)->parts,
                                    runtime_tasks_place(lua));
    char text[1024];

    g_strlcpy(text, whole, sizeof(text));
    g_free(whole);
    lua_pushstring(lua, text);
    return 1;
}

/* probe(name, payload, value...) states a fact of nodes/probes.def. */
static int
probe(lua_State *lua)
{
    static const char *const names[] = {
#define PROBE(name, text, values) text,
#include "nodes/probes.def"
#undef PROBE
        NULL};
    uint32_t id = (uint32_t)luaL_checkoption(lua, 1, NULL, names) + 1;
    Slice payload = runtime_check_bytes(lua, 2);
    unsigned count = (unsigned)lua_gettop(lua) - 2;
    uint64_t values[PROBE_VALUES_MAX];

    luaL_argcheck(lua, count <= PROBE_VALUES_MAX, 3, "too many values");
    for (unsigned i = 0; i < count; i++) {
        values[i] = (uint64_t)luaL_checkinteger(lua, (int)i + 3);
    }
    effects_probe(runtime_effects(lua), id, values, count, payload);
    return 0;
}

/* datagram(peer, channel, bytes) */
static int
datagram(lua_State *lua)
{
    NodeId peer = check_peer(lua, 1);
    Channel channel = check_channel(lua, 2);
    Slice bytes = runtime_check_bytes(lua, 3);

    if (bytes.size > maelstrom_wire_datagram_max(channel)) {
        return luaL_error(lua,
                          "found a datagram of %I bytes, expected at most %d; "
                          "use a stream",
                          (lua_Integer)bytes.size,
                          (int)maelstrom_wire_datagram_max(channel));
    }
    effects_send(runtime_effects(lua), link_datagram(peer), channel, &bytes, 1);
    return 0;
}

/* open(peer, channel, number) returns the link of the new stream. */
static int
open_stream(lua_State *lua)
{
    NodeId peer = check_peer(lua, 1);
    Channel channel = check_channel(lua, 2);
    uint32_t number = (uint32_t)luaL_checkinteger(lua, 3);
    LinkId link = link_stream(peer, channel, number | RUNTIME_STREAMS);

    effects_open(runtime_effects(lua), link);
    lua_pushinteger(lua, (lua_Integer)link);
    return 1;
}

/* open_port(peer, port, source [, addresses]) returns the link of the new TCP
 * stream. The addresses are those of a PortsOpening. */
static int
open_port(lua_State *lua)
{
    NodeId peer = check_peer(lua, 1);
    uint16_t port = (uint16_t)check_number(lua, 2, "a port", 1, UINT16_MAX);
    LinkId link = ports_stream(peer, port, (uint16_t)luaL_checkinteger(lua, 3));

    if (lua_toboolean(lua, 4)) {
        Slice given = runtime_check_bytes(lua, 4);
        PortsOpening *opening =
            effects_alloc(runtime_effects(lua), sizeof *opening);

        luaL_argcheck(lua, given.size == 32, 4, "not two addresses");
        opening->link = link;
        memcpy(opening->source, given.data, 16);
        memcpy(opening->target, given.data + 16, 16);
        effects_local(runtime_effects(lua), CHANNEL_TCP,
                      slice_of(opening, sizeof *opening));
    } else {
        effects_open(runtime_effects(lua), link);
    }
    lua_pushinteger(lua, (lua_Integer)link);
    return 1;
}

static LinkId
check_tcp(lua_State *lua, int index)
{
    LinkId link = check_stream(lua, index);

    luaL_argcheck(lua, ports_is_tcp(link), index, "not a stream to a port");
    return link;
}

/* accept(link) answers the request for a TCP stream. */
static int
accept_stream(lua_State *lua)
{
    LinkId link = check_tcp(lua, 1);

    effects_open(runtime_effects(lua), link);
    return 0;
}

/* shutdown(link) closes the sending half of a TCP stream. */
static int
shut_down(lua_State *lua)
{
    LinkId link = check_tcp(lua, 1);

    effects_send(runtime_effects(lua), link, CHANNEL_TCP, NULL, 0);
    return 0;
}

/* put(link, bytes) */
static int
put(lua_State *lua)
{
    LinkId link = check_stream(lua, 1);
    Slice bytes = runtime_check_bytes(lua, 2);

    if (bytes.size > 0) {
        effects_send(runtime_effects(lua), link, link_channel(link), &bytes, 1);
    }
    return 0;
}

static int
close_stream(lua_State *lua)
{
    LinkId link = check_stream(lua, 1);

    effects_close(runtime_effects(lua), link);
    return 0;
}

/* write(file, offset, bytes) */
static int
write_file(lua_State *lua)
{
    const char *file = check_file(lua, 1);
    uint64_t offset = check_number(lua, 2, "an offset", 0, INT64_MAX / 4);
    Slice bytes = runtime_check_bytes(lua, 3);

    effects_write(runtime_effects(lua), file, offset, &bytes, 1);
    return 0;
}

/* truncate(file, size) */
static int
truncate_file(lua_State *lua)
{
    const char *file = check_file(lua, 1);
    uint64_t size = check_number(lua, 2, "a size", 0, INT64_MAX / 4);

    effects_truncate(runtime_effects(lua), file, size);
    return 0;
}

/* rename(file, new name) */
static int
rename_file(lua_State *lua)
{
    const char *file = check_file(lua, 1);
    const char *to = check_file(lua, 2);

    effects_rename(runtime_effects(lua), file, to);
    return 0;
}

static int
remove_file(lua_State *lua)
{
    const char *file = check_file(lua, 1);

    effects_remove(runtime_effects(lua), file);
    return 0;
}

/* sync(file) returns the token that the handler `disk` will get. */
static int
sync_file(lua_State *lua)
{
    const char *file = check_file(lua, 1);
    Token token = ++runtime_of(lua)->last_token;

    effects_sync(runtime_effects(lua), token, &file, 1);
    lua_pushinteger(lua, (lua_Integer)token);
    return 1;
}

/* read(file, size) returns the token that the handler `disk` will get. */
static int
read_file(lua_State *lua)
{
    const char *file = check_file(lua, 1);
    uint64_t size = check_number(lua, 2, "a size", 0, RUNTIME_BYTES_MAX);
    Token token = ++runtime_of(lua)->last_token;

    effects_read(runtime_effects(lua), token, file, 0, size);
    lua_pushinteger(lua, (lua_Integer)token);
    return 1;
}

static int
halt(lua_State *lua)
{
    char *reason = (char *)runtime_check_bytes(lua, 1).data;

    reason[strnlen(reason, PROBE_LOG_SIZE)] = '\0';
    effects_halt(runtime_effects(lua), g_strdelimit(reason, "\r\n", ' '));
    return 0;
}

/* inspect(function) */
static int
inspect(lua_State *lua)
{
    Runtime *runtime = runtime_of(lua);

    runtime_refuse_inspect(lua);
    luaL_checktype(lua, 1, LUA_TFUNCTION);
    lua_settop(lua, 1);
    if (runtime->inspected == 0) {
        runtime->inspected = luaL_ref(lua, LUA_REGISTRYINDEX);
    } else {
        lua_rawseti(lua, LUA_REGISTRYINDEX, runtime->inspected);
    }
    return 0;
}

static void
set_number(lua_State *lua, const char *name, uint64_t value)
{
    lua_pushinteger(lua, (lua_Integer)value);
    lua_setfield(lua, -2, name);
}

static void
set_text(lua_State *lua, const char *name, const char *text)
{
    lua_pushstring(lua, text);
    lua_setfield(lua, -2, name);
}

static void
set_groups(lua_State *lua, const NodeSetup *setup)
{
    lua_newtable(lua);
    for (unsigned i = 0; i < setup->group_count; i++) {
        lua_newtable(lua);
        set_text(lua, "name", setup->groups[i].name);
        set_number(lua, "first", setup->groups[i].first);
        set_number(lua, "count", setup->groups[i].count);
        lua_pushboolean(lua, setup->groups[i].clients);
        lua_setfield(lua, -2, "clients");
        lua_rawseti(lua, -2, i + 1);
    }
    lua_setfield(lua, -2, "groups");
}

/* Raises an error about a wrong setting. If the script does not catch it, the
 * run is refused. */
static int
raise_refusal(lua_State *lua)
{
    const char *why = luaL_checkstring(lua, 1);

    runtime_of(lua)->refusal = hash_bytes(why, strlen(why), 0);
    lua_settop(lua, 1);
    return lua_error(lua);
}

int
runtime_core_open(lua_State *lua)
{
    static const luaL_Reg functions[] = {
        {"now", now},
        {"duration", duration},
        {"place", place},
        {"describe", describe},
        {"probe", probe},
        {"datagram", datagram},
        {"open", open_stream},
        {"open_port", open_port},
        {"accept", accept_stream},
        {"shutdown", shut_down},
        {"put", put},
        {"close", close_stream},
        {"write", write_file},
        {"truncate", truncate_file},
        {"rename", rename_file},
        {"remove", remove_file},
        {"sync", sync_file},
        {"read", read_file},
        {"halt", halt},
        {"raise_refusal", raise_refusal},
        {"inspect", inspect},
        {NULL, NULL},
    };
    Runtime *runtime = runtime_of(lua);
    const Input *input = runtime->input;

    g_assert(input->kind == INPUT_START);
    luaL_newlib(lua, functions);
    runtime_tasks_open(lua);
    set_number(lua, "self", runtime->setup.self);
    set_number(lua, "node_count", runtime->setup.node_count);
    set_number(lua, "incarnation", input->start.incarnation);
    set_text(lua, "host_config", runtime->setup.config);
    set_text(lua, "config", runtime->config);
    set_groups(lua, &runtime->setup);
    set_number(lua, "CHANNEL", CHANNEL_SCRIPT);
    set_number(lua, "TCP", CHANNEL_TCP);
    set_number(lua, "UDP", CHANNEL_UDP);
    set_number(lua, "ETHERNET", CHANNEL_ETHERNET);
    set_number(lua, "MAELSTROM_SERVERS", CHANNEL_MAELSTROM_SERVERS);
    set_number(lua, "MAELSTROM_CLIENTS", CHANNEL_MAELSTROM_CLIENTS);
    set_number(lua, "FAULT_TIMER", RUNTIME_FAULT_TIMER);
    set_number(lua, "POSSIBLE", PROBE_SOMETIMES_POSSIBLE);
    set_number(lua, "HAPPENED", PROBE_SOMETIMES_HAPPENED);
    set_number(lua, "METRIC_SET", PROBE_SCRIPT_SET);
    set_number(lua, "METRIC_ADD", PROBE_SCRIPT_ADD);
    set_number(lua, "ANSWER", PROBE_SCRIPT_ANSWER);
    set_number(lua, "UNANSWERED", PROBE_SCRIPT_UNANSWERED);
    lua_newtable(lua);
    for (unsigned i = 0; i < input->start.file_count; i++) {
        set_number(lua, input->start.files[i].name, input->start.files[i].size);
    }
    lua_setfield(lua, -2, "sizes");
    lua_newtable(lua);
    lua_pushvalue(lua, -1);
    runtime->handlers = luaL_ref(lua, LUA_REGISTRYINDEX);
    lua_setfield(lua, -2, "handlers");
    return 1;
}
