/* SPDX-License-Identifier: Apache-2.0 */
/* Which of Lua's functions scripts get, and guards around those that could show
 * an address or escape a limit. */
#include <glib.h>
#include <lualib.h>
#include <string.h>

#include "nodes/lua/sandbox_private.h"

/* Limits of sandbox_show(). */
#define SHOWN_ITEMS 12
#define SHOWN_DEPTH 2

static bool
has_address(lua_State *lua, int index)
{
    return lua_type(lua, index) >= LUA_TTABLE ||
           lua_islightuserdata(lua, index);
}

/* Numbers the values in the order in which they are first shown, so that a text
 * does not depend on what else a script or a module has made. */
static lua_Integer
shown_number(lua_State *lua, int index)
{
    int top = lua_gettop(lua), numbers = top + 1;
    lua_Integer number;

    luaL_checkstack(lua, 4, NULL);
    if (!luaL_getsubtable(lua, LUA_REGISTRYINDEX, "sandbox.shown")) {
        lua_pushliteral(lua, "k");
        lua_setfield(lua, numbers, "__mode");
        lua_pushvalue(lua, numbers);
        lua_setmetatable(lua, numbers);
    }
    lua_pushvalue(lua, index);
    lua_rawget(lua, numbers);
    number = lua_tointeger(lua, -1);
    if (number == 0 && !sandbox_is_inspecting(lua)) {
        lua_getfield(lua, numbers, "count");
        number = lua_tointeger(lua, -1) + 1;
        lua_pushinteger(lua, number);
        lua_setfield(lua, numbers, "count");
        lua_pushvalue(lua, index);
        lua_pushinteger(lua, number);
        lua_rawset(lua, numbers);
    }
    lua_settop(lua, top);
    return number;
}

const char *
sandbox_to_text(lua_State *lua, int index, size_t *size)
{
    index = lua_absindex(lua, index);
    if (luaL_getmetafield(lua, index, "__tostring") != LUA_TNIL) {
        lua_pop(lua, 1);
    } else if (has_address(lua, index)) {
        lua_pushfstring(lua, "%s: %I", luaL_typename(lua, index),
                        shown_number(lua, index));
        return lua_tolstring(lua, -1, size);
    }
    return luaL_tolstring(lua, index, size);
}

static bool
is_plain_table(lua_State *lua, int index)
{
    if (luaL_getmetafield(lua, index, "__tostring") == LUA_TNIL) {
        return lua_istable(lua, index);
    }
    lua_pop(lua, 1);
    return false;
}

/* Pushes the text of the value at @index, which is in @depth tables. */
static void
show(lua_State *lua, int index, int depth)
{
    int keys = lua_gettop(lua) + 1;

    luaL_checkstack(lua, 10, NULL);
    if (depth > 0 && lua_type(lua, index) == LUA_TSTRING) {
        lua_pushfstring(lua, "\"%s\"", lua_tostring(lua, index));
        return;
    }
    if (depth == SHOWN_DEPTH || !is_plain_table(lua, index)) {
        sandbox_to_text(lua, index, NULL);
        return;
    }
    sandbox_push_keys(lua, index);
    lua_pushliteral(lua, "{");
    for (int i = 1; i <= (int)MIN(lua_rawlen(lua, keys), SHOWN_ITEMS); i++) {
        int key = keys + 2, value = keys + 3;

        lua_rawgeti(lua, keys, i);
        lua_pushvalue(lua, key);
        lua_rawget(lua, index);
        lua_pushstring(lua, i > 1 ? ", " : "");
        if (!lua_isinteger(lua, key) || lua_tointeger(lua, key) != i) {
            sandbox_to_text(lua, key, NULL);
            lua_pushliteral(lua, " = ");
        }
        show(lua, value, depth + 1);
        lua_rotate(lua, key, -2); /* key and value come to the top */
        lua_pop(lua, 2);
        lua_concat(lua, lua_gettop(lua) - keys);
    }
    lua_pushstring(lua, lua_rawlen(lua, keys) > SHOWN_ITEMS ? ", ...}" : "}");
    lua_concat(lua, 2);
    lua_remove(lua, keys);
}

const char *
sandbox_show(lua_State *lua, int index)
{
    show(lua, lua_absindex(lua, index), 0);
    return lua_tostring(lua, -1);
}

static int
to_string(lua_State *lua)
{
    luaL_checkany(lua, 1);
    sandbox_to_text(lua, 1, NULL);
    return 1;
}

int
sandbox_original(lua_State *lua)
{
    return lua_tocfunction(lua, lua_upvalueindex(1))(lua);
}

static int
guard_format(lua_State *lua)
{
    size_t size;
    const char *at = luaL_checklstring(lua, 1, &size);
    const char *end = at + size;
    int argument = 1;

    while ((at = memchr(at, '%', (size_t)(end - at))) != NULL) {
        at += 1 + strspn(at + 1, "-+ #.0123456789");
        if (at == end || (*at != '%' && ++argument > lua_gettop(lua))) {
            break;
        }
        luaL_argcheck(lua, *at != 'p', 1, "addresses do not repeat; use %s");
        sandbox_nan_settle(lua, argument);
        if (*at++ == 's' && has_address(lua, argument)) {
            sandbox_to_text(lua, argument, NULL);
            lua_replace(lua, argument);
        }
    }
    return sandbox_original(lua);
}

static int
guard_pack(lua_State *lua)
{
    for (int i = 2; i <= lua_gettop(lua); i++) {
        sandbox_nan_settle(lua, i);
    }
    return sandbox_original(lua);
}

/* table.insert() and table.remove() move all items behind a position. */
static int
guard_shift(lua_State *lua, int count_with_position)
{
    lua_Integer position = lua_tointeger(lua, 2);

    if (lua_gettop(lua) >= count_with_position && lua_istable(lua, 1) &&
        position > 0 && (uint64_t)position < lua_rawlen(lua, 1)) {
        sandbox_charge(lua, (lua_rawlen(lua, 1) - (uint64_t)position) / 2);
    }
    return sandbox_original(lua);
}

static int
guard_insert(lua_State *lua)
{
    return guard_shift(lua, 3);
}

static int
guard_remove(lua_State *lua)
{
    return guard_shift(lua, 2);
}

/* table.move() and string.rep() can loop without allocating anything. */
static int
guard_move(lua_State *lua)
{
    lua_Integer first = lua_tointeger(lua, 2), last = lua_tointeger(lua, 3);

    if (last > first) {
        sandbox_charge(lua, ((uint64_t)last - (uint64_t)first) / 2);
    }
    return sandbox_original(lua);
}

static int
guard_repeat(lua_State *lua)
{
    if (lua_type(lua, 1) == LUA_TSTRING && lua_rawlen(lua, 1) == 0 &&
        lua_tointeger(lua, 2) > 0) {
        sandbox_charge(lua, (uint64_t)lua_tointeger(lua, 2));
    }
    return sandbox_original(lua);
}

static int
guard_metatable(lua_State *lua)
{
    static const char *const names[] = {"__gc", "__mode", "__pow"};

    for (size_t i = 0; i < G_N_ELEMENTS(names) && lua_istable(lua, 2); i++) {
        lua_pushstring(lua, names[i]);
        if (lua_rawget(lua, 2) != LUA_TNIL) {
            luaL_error(lua, "%s",
                       sandbox_source_refusal(names[i], strlen(names[i])));
        }
        lua_pop(lua, 1);
    }
    return sandbox_original(lua);
}

/* Lua counts no instructions in a handler of the error that a limit raises. So
 * the script's handler is not called then. */
static int
handle_error(lua_State *lua)
{
    if (sandbox_exhausted(lua) == NULL) {
        lua_pushvalue(lua, lua_upvalueindex(1));
        lua_insert(lua, 1);
        lua_call(lua, lua_gettop(lua) - 1, 1);
    }
    return 1;
}

static int
guard_xpcall(lua_State *lua)
{
    luaL_checktype(lua, 2, LUA_TFUNCTION);
    lua_pushvalue(lua, 2);
    lua_pushcclosure(lua, handle_error, 1);
    lua_replace(lua, 2);
    return sandbox_original(lua);
}

static const luaL_Reg libraries[] = {
    {"_G", luaopen_base},     {"coroutine", luaopen_coroutine},
    {"math", luaopen_math},   {"string", luaopen_string},
    {"table", luaopen_table}, {"utf8", luaopen_utf8}};

/* A function without a guard is removed. */
static const struct {
    const char *library, *name;
    lua_CFunction guard;
} changes[] = {
    {"_G", "collectgarbage", NULL},
    {"_G", "dofile", NULL},
    {"_G", "loadfile", NULL},
    {"_G", "print", NULL},
    {"_G", "setmetatable", guard_metatable},
    {"_G", "tostring", to_string},
    {"_G", "warn", NULL},
    {"_G", "xpcall", guard_xpcall},
    /* Some builds of Lua still have these functions of version 5.2. */
    {"math", "cosh", NULL},
    {"math", "log10", NULL},
    {"math", "pow", NULL},
    {"math", "sinh", NULL},
    {"math", "tanh", NULL},
    {"math", "randomseed", NULL},
    {"string", "dump", NULL},
    {"string", "find", sandbox_patterns_find},
    {"string", "format", guard_format},
    {"string", "gmatch", sandbox_patterns_gmatch},
    {"string", "gsub", sandbox_patterns_gsub},
    {"string", "match", sandbox_patterns_match},
    {"string", "pack", guard_pack},
    {"string", "rep", guard_repeat},
    {"table", "insert", guard_insert},
    {"table", "move", guard_move},
    {"table", "remove", guard_remove},
};

int
sandbox_library_open(lua_State *lua)
{
    /* Without luaL_requiref(), because Lua would search its table of modules
     * for names in error messages, in the order of their hashes. */
    for (size_t i = 0; i < G_N_ELEMENTS(libraries); i++) {
        lua_pushcfunction(lua, libraries[i].func);
        lua_call(lua, 0, 1);
        lua_setglobal(lua, libraries[i].name);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(changes); i++) {
        lua_getglobal(lua, changes[i].library);
        if (changes[i].guard != NULL) {
            lua_getfield(lua, -1, changes[i].name);
            lua_pushcclosure(lua, changes[i].guard, 1);
        } else {
            lua_pushnil(lua);
        }
        lua_setfield(lua, -2, changes[i].name);
        lua_pop(lua, 1);
    }
    sandbox_math_open(lua);
    sandbox_order_open(lua);
    sandbox_source_open(lua);
    return 0;
}
