/* SPDX-License-Identifier: Apache-2.0 */
/* Orders that depend on no address and no hash: pairs(), next() and
 * table.sort().
 *
 * Keys are ordered by type, then by value: booleans, numbers, strings, and
 * other values by their age. */
#include <glib.h>
#include <string.h>

#include "nodes/lua/sandbox_private.h"

typedef struct Key {
    int type;
    bool is_float;
    lua_Number number;
    lua_Integer integer; /* also a boolean, or the serial of an object */
    const char *text;
    size_t size;
    lua_Integer place; /* in the unsorted list */
} Key;

#define COMPARE(a, b) (((a) > (b)) - ((a) < (b)))

static Key
key_at(lua_State *lua, int index)
{
    Key key = {.type = lua_type(lua, index)};

    if (key.type == LUA_TSTRING) {
        key.text = lua_tolstring(lua, index, &key.size);
    } else if (key.type == LUA_TNUMBER) {
        int exact;

        key.number = lua_tonumber(lua, index);
        key.integer = lua_tointegerx(lua, index, &exact);
        key.is_float = !exact;
    } else if (key.type == LUA_TBOOLEAN) {
        key.integer = lua_toboolean(lua, index);
    } else {
        key.integer = (lua_Integer)sandbox_serial(lua, index);
    }
    return key;
}

static int
compare_keys(const void *left, const void *right, void *unused G_GNUC_UNUSED)
{
    const Key *a = left, *b = right;

    if (a->type != b->type) {
        return COMPARE(a->type, b->type);
    }
    if (a->type == LUA_TSTRING) {
        int order = memcmp(a->text, b->text, MIN(a->size, b->size));

        return order != 0 ? order : COMPARE(a->size, b->size);
    }
    if (a->number != b->number) {
        return COMPARE(a->number, b->number);
    }
    /* Large integers can be rounded to the same float. */
    return a->is_float != b->is_float ? COMPARE(a->is_float, b->is_float)
                                      : COMPARE(a->integer, b->integer);
}

static void
refuse_tie(lua_State *lua, const Key *a, const Key *b)
{
    if (compare_keys(a, b, NULL) == 0) {
        luaL_error(lua, "cannot walk a table that has several built-in "
                        "functions as keys: they have no order");
    }
}

void
sandbox_push_keys(lua_State *lua, int index)
{
    int count = 0;
    Key *keys;

    index = lua_absindex(lua, index);
    g_assert(lua_istable(lua, index));
    luaL_checkstack(lua, 6, NULL);
    for (lua_pushnil(lua); lua_next(lua, index); lua_pop(lua, 1)) {
        count++;
    }
    sandbox_charge(lua, 8 * (uint64_t)count);
    lua_createtable(lua, count, 0); /* sorted */
    lua_createtable(lua, count, 0); /* unsorted */
    keys = lua_newuserdatauv(lua, (size_t)count * sizeof *keys, 0);
    lua_pushnil(lua);
    for (int i = 0; lua_next(lua, index); i++) {
        g_assert(i < count);
        lua_copy(lua, -2, -1);
        keys[i] = key_at(lua, -1);
        keys[i].place = i + 1;
        lua_rawseti(lua, -4, i + 1);
    }
    g_qsort_with_data(keys, count, sizeof *keys, compare_keys, NULL);
    for (int i = 0; i < count; i++) {
        if (i > 0 && keys[i].integer == 0 && keys[i].text == NULL) {
            refuse_tie(lua, &keys[i - 1], &keys[i]);
        }
        lua_rawgeti(lua, -2, keys[i].place);
        lua_rawseti(lua, -4, i + 1);
    }
    lua_pop(lua, 2);
}

int
sandbox_inspect_pairs(lua_State *lua, int index, int *places, int most)
{
    int first = lua_gettop(lua) + 1, count = 0;
    Key *keys;

    for (lua_pushnil(lua); lua_next(lua, index); lua_pushvalue(lua, -2)) {
        luaL_checkstack(lua, LUA_MINSTACK, NULL);
        if (count++ == most) {
            return -1;
        }
    }
    keys = g_newa(Key, (size_t)count + 1);
    for (int i = 0; i < count; i++) {
        keys[i] = key_at(lua, first + 2 * i);
        keys[i].place = first + 2 * i;
    }
    g_qsort_with_data(keys, count, sizeof *keys, compare_keys, NULL);
    for (int i = 0; i < count; i++) {
        places[i] = (int)keys[i].place;
    }
    return count;
}

/* A walk is a function with these upvalues. */
#define WALK_TABLE lua_upvalueindex(1)
#define WALK_KEYS  lua_upvalueindex(2)
#define WALK_PLACE lua_upvalueindex(3) /* of the last key that it gave */

/* Returns the next key that still has a value, and this value. */
static int
walk(lua_State *lua)
{
    lua_Integer place = lua_tointeger(lua, WALK_PLACE);

    while (lua_rawgeti(lua, WALK_KEYS, ++place) != LUA_TNIL) {
        lua_pushvalue(lua, -1);
        if (lua_rawget(lua, WALK_TABLE) != LUA_TNIL) {
            lua_pushinteger(lua, place);
            lua_replace(lua, WALK_PLACE);
            return 2;
        }
        lua_pop(lua, 2);
    }
    return 1;
}

static int
pairs(lua_State *lua)
{
    luaL_checkany(lua, 1);
    if (luaL_getmetafield(lua, 1, "__pairs") != LUA_TNIL) {
        lua_pushvalue(lua, 1);
        lua_call(lua, 1, 3);
        return 3;
    }
    luaL_checktype(lua, 1, LUA_TTABLE);
    lua_pushvalue(lua, 1);
    sandbox_push_keys(lua, 1);
    lua_pushinteger(lua, 0);
    lua_pushcclosure(lua, walk, 3);
    lua_pushvalue(lua, 1);
    lua_pushnil(lua);
    return 3;
}

/* Returns the least key of table 1, and its value. */
static int
first(lua_State *lua)
{
    Key least = {0};
    uint64_t count = 0;

    for (lua_pushnil(lua); lua_next(lua, 1); lua_pop(lua, 1)) {
        Key key = key_at(lua, -2);

        if (count > 0 && key.integer == 0 && key.text == NULL) {
            refuse_tie(lua, &key, &least);
        }
        if (count++ == 0 || compare_keys(&key, &least, NULL) < 0) {
            least = key;
            lua_copy(lua, -2, 2);
        }
    }
    sandbox_charge(lua, count);
    lua_pushvalue(lua, 2);
    return lua_rawget(lua, 1) == LUA_TNIL ? 1 : 2;
}

/* next() is a walk itself: it goes on if it gets the key that it gave last. */
static int
next(lua_State *lua)
{
    lua_Integer place = lua_tointeger(lua, WALK_PLACE);
    Key given;

    luaL_checktype(lua, 1, LUA_TTABLE);
    lua_settop(lua, 2);
    if (lua_isnil(lua, 2)) {
        lua_copy(lua, 2, WALK_TABLE);
        return first(lua);
    }
    if (lua_rawequal(lua, 1, WALK_TABLE) &&
        lua_rawgeti(lua, WALK_KEYS, place) != LUA_TNIL &&
        lua_rawequal(lua, 2, -1)) {
        return walk(lua);
    }
    given = key_at(lua, 2);
    sandbox_push_keys(lua, 1);
    lua_replace(lua, WALK_KEYS);
    lua_copy(lua, 1, WALK_TABLE);
    for (place = 0; lua_rawgeti(lua, WALK_KEYS, place + 1) != LUA_TNIL;
         place++) {
        Key key = key_at(lua, -1);

        lua_pop(lua, 1);
        if (compare_keys(&key, &given, NULL) > 0) {
            break;
        }
    }
    lua_pushinteger(lua, place);
    lua_replace(lua, WALK_PLACE);
    return walk(lua);
}

/* The stack of sort(). */
enum { LIST = 1, LESS, FROM, TO };

static bool
is_less(lua_State *lua, lua_Integer a, lua_Integer b)
{
    bool less;

    lua_pushvalue(lua, LESS);
    lua_rawgeti(lua, FROM, a);
    lua_rawgeti(lua, FROM, b);
    if (lua_isnil(lua, LESS)) {
        less = lua_compare(lua, -2, -1, LUA_OPLT);
    } else {
        lua_call(lua, 2, 1);
        less = lua_toboolean(lua, -1);
    }
    lua_settop(lua, TO);
    return less;
}

/* Merges the runs of FROM that begin at @start and @middle into TO. */
static void
merge(lua_State *lua, lua_Integer start, lua_Integer middle, lua_Integer end)
{
    lua_Integer left = start, right = middle;

    for (lua_Integer i = start; i < end; i++) {
        bool takes_right =
            left == middle || (right < end && is_less(lua, right, left));

        lua_rawgeti(lua, FROM, takes_right ? right++ : left++);
        lua_rawseti(lua, TO, i);
    }
}

/* A stable merge sort. Lua's own takes its pivots from the clock. */
static int
sort(lua_State *lua)
{
    lua_Integer end;

    luaL_checktype(lua, LIST, LUA_TTABLE);
    if (!lua_isnoneornil(lua, LESS)) {
        luaL_checktype(lua, LESS, LUA_TFUNCTION);
    }
    end = luaL_len(lua, LIST);
    luaL_argcheck(lua, end >= 0 && end < INT_MAX, LIST, "wrong length");
    lua_settop(lua, LESS);
    lua_createtable(lua, (int)end, 0);
    lua_createtable(lua, (int)end++, 0);
    for (lua_Integer i = 1; i < end; i++) {
        lua_geti(lua, LIST, i);
        lua_rawseti(lua, FROM, i);
    }
    for (lua_Integer width = 1; width < end - 1; width *= 2) {
        sandbox_charge(lua, (uint64_t)end);
        for (lua_Integer at = 1; at < end; at += 2 * width) {
            merge(lua, at, MIN(at + width, end), MIN(at + 2 * width, end));
        }
        lua_insert(lua, FROM);
    }
    for (lua_Integer i = 1; i < end; i++) {
        lua_rawgeti(lua, FROM, i);
        lua_seti(lua, LIST, i);
    }
    return 0;
}

void
sandbox_order_open(lua_State *lua)
{
    lua_register(lua, "pairs", pairs);
    lua_pushnil(lua);
    lua_pushnil(lua);
    lua_pushnil(lua);
    lua_pushcclosure(lua, next, 3);
    lua_pushvalue(lua, -1);
    lua_setfield(lua, LUA_REGISTRYINDEX, SANDBOX_NEXT);
    lua_setglobal(lua, "next");
    lua_getglobal(lua, "table");
    lua_pushcfunction(lua, sort);
    lua_setfield(lua, -2, "sort");
    lua_pop(lua, 1);
}
