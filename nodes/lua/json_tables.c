/* SPDX-License-Identifier: Apache-2.0 */
/* Both directions are recursive, and keep all their memory on Lua's stack. */
#include "nodes/lua/json_tables.h"

#include <glib.h>
#include <math.h>
#include <string.h>

#include "nodes/lua/sandbox_private.h"
#include "nodes/tables/json_tokens.h"

#define LIST "json.list" /* the metatable of lists, in the registry */
#define NONE "json.null"

/* A growing buffer whose memory belongs to Lua, so that an error leaks nothing.
 * Unlike luaL_Buffer, it need not be at the top of the stack. */
typedef struct TextBuilder {
    lua_State *lua;
    int slot; /* on the stack: the userdata with the bytes, or nil */
    char *data;
    size_t size, capacity;
    char small[256];
} TextBuilder;

/* A member of an object that is being written. */
typedef struct Member {
    const char *text;   /* its key; NULL if that is an integer */
    lua_Integer number; /* the integer */
    size_t size;        /* of the text, or of the integer's digits */
    char digits[JSON_TOKENS_INTEGER_MAX];
} Member;

static void write_value(TextBuilder *out, int index, unsigned depth);

static void
text_builder_add(void *out, const char *data, size_t size)
{
    TextBuilder *text = out;

    if (size > text->capacity - text->size) {
        text->capacity = 2 * text->size + size;
        text->data = memcpy(lua_newuserdatauv(text->lua, text->capacity, 0),
                            text->data, text->size);
        lua_replace(text->lua, text->slot);
    }
    memcpy(text->data + text->size, data, size);
    text->size += size;
}

static int
null_text(lua_State *lua)
{
    lua_pushliteral(lua, "null");
    return 1;
}

static void
push_null(lua_State *lua)
{
    if (lua_getfield(lua, LUA_REGISTRYINDEX, NONE) == LUA_TNIL) {
        lua_pop(lua, 1);
        (void)lua_newuserdatauv(lua, 0, 0);
        lua_newtable(lua);
        lua_pushcfunction(lua, null_text);
        lua_setfield(lua, -2, "__tostring");
        lua_setmetatable(lua, -2);
        lua_pushvalue(lua, -1);
        lua_setfield(lua, LUA_REGISTRYINDEX, NONE);
    }
}

static void
mark_as_list(lua_State *lua)
{
    (void)luaL_getsubtable(lua, LUA_REGISTRYINDEX, LIST);
    lua_setmetatable(lua, -2);
}

static void
fail(void *lua, const char *error)
{
    luaL_error(lua, "%s", error);
}

static void
push_string(lua_State *lua, Slice token)
{
    luaL_Buffer text;

    if (memchr(token.data, '\\', token.size) == NULL) {
        lua_pushlstring(lua, (const char *)token.data, token.size);
        return;
    }
    luaL_pushresultsize(
        &text,
        json_tokens_unescape(token, luaL_buffinitsize(lua, &text, token.size)));
}

/* The second argument of decode() is the prefix for large integers, or nil. */
static void
push_number(lua_State *lua, const JsonTokens *reader, Slice token)
{
    const char *text =
        lua_pushlstring(lua, (const char *)token.data, token.size);
    size_t size = lua_stringtonumber(lua, text);

    if (size > 0 && !lua_isinteger(lua, -1) &&
        lua_type(lua, 2) == LUA_TSTRING && strpbrk(text, ".eE") == NULL) {
        lua_pop(lua, 1);
        lua_pushfstring(lua, "%s%s", lua_tostring(lua, 2), text);
    }
    json_tokens_expect(reader, size > 0 && isfinite(lua_tonumber(lua, -1)),
                       "a smaller number");
    lua_remove(lua, -2);
}

static void
read_value(lua_State *lua, JsonTokens *reader)
{
    Slice token;
    TokenKind kind = json_tokens_value(reader, &token);

    luaL_checkstack(lua, 8, NULL);
    if (kind == TOKEN_LIST) {
        lua_newtable(lua);
        mark_as_list(lua);
        for (lua_Integer i = 1; json_tokens_more(reader, i == 1, NULL); i++) {
            read_value(lua, reader);
            lua_rawseti(lua, -2, i);
        }
    } else if (kind == TOKEN_OBJECT) {
        lua_createtable(lua, 0, 4);
        for (bool first = true; json_tokens_more(reader, first, &token);
             first = false) {
            push_string(lua, token);
            read_value(lua, reader);
            lua_rawset(lua, -3);
        }
    } else if (kind == TOKEN_STRING) {
        push_string(lua, token);
    } else if (kind == TOKEN_NUMBER) {
        push_number(lua, reader, token);
    } else if (kind == TOKEN_NULL) {
        push_null(lua);
    } else {
        lua_pushboolean(lua, kind == TOKEN_TRUE);
    }
}

static void
put(TextBuilder *out, const char *text)
{
    text_builder_add(out, text, strlen(text));
}

static void
write_string(TextBuilder *out, const char *at, size_t size)
{
    if (!json_tokens_put_string(text_builder_add, out, slice_of(at, size))) {
        luaL_error(out->lua, "JSON cannot hold a string that is not UTF-8");
    }
}

static void
write_float(TextBuilder *out, double number)
{
    if (!isfinite(number)) {
        luaL_error(out->lua, "JSON cannot hold a number that is not finite");
    }
    json_tokens_put_float(text_builder_add, out, number);
}

static const char *
name_of(const Member *member)
{
    return member->text != NULL ? member->text : member->digits;
}

static int
compare_members(const void *left, const void *right, void *unused)
{
    const Member *a = left, *b = right;
    int order = memcmp(name_of(a), name_of(b), MIN(a->size, b->size));

    (void)unused;
    return order != 0 ? order : (a->size > b->size) - (a->size < b->size);
}

/* Fills @members with the keys of @table. The order of lua_next() may depend on
 * addresses, so it does not decide which wrong key is reported. */
static void
list_members(lua_State *lua, int table, Member *members)
{
    int wrong = LUA_TNIL;

    for (lua_pushnil(lua); lua_next(lua, table); lua_pop(lua, 1), members++) {
        *members = (Member){0};
        if (lua_type(lua, -2) == LUA_TSTRING) {
            members->text = lua_tolstring(lua, -2, &members->size);
        } else if (lua_isinteger(lua, -2)) {
            members->number = lua_tointeger(lua, -2);
            members->size = json_tokens_format_integer(
                (uint64_t)members->number, true, members->digits);
        } else if (wrong == LUA_TNIL || lua_type(lua, -2) < wrong) {
            wrong = lua_type(lua, -2);
        }
    }
    if (wrong != LUA_TNIL) {
        luaL_error(lua, "JSON cannot hold a key that is a %s",
                   wrong == LUA_TNUMBER ? "fraction"
                                        : lua_typename(lua, wrong));
    }
}

static void
write_object(TextBuilder *out, int table, size_t count, unsigned depth)
{
    lua_State *lua = out->lua;
    Member few[8], *members = few;

    if (count > G_N_ELEMENTS(few)) {
        members = lua_newuserdatauv(lua, count * sizeof(Member), 0);
    }
    list_members(lua, table, members);
    g_qsort_with_data(members, (int)count, sizeof(Member), compare_members,
                      NULL);
    put(out, "{");
    for (const Member *member = members; member < members + count; member++) {
        if (member > members) {
            if (compare_members(member - 1, member, NULL) == 0) {
                luaL_error(lua, "JSON cannot hold the key %s twice",
                           name_of(member));
            }
            put(out, ",");
        }
        write_string(out, name_of(member), member->size);
        put(out, ":");
        if (member->text != NULL) {
            lua_pushlstring(lua, member->text, member->size);
        } else {
            lua_pushinteger(lua, member->number);
        }
        lua_rawget(lua, table);
        write_value(out, lua_gettop(lua), depth);
        lua_pop(lua, 1);
    }
    put(out, "}");
}

static void
write_table(TextBuilder *out, int table, unsigned depth)
{
    lua_State *lua = out->lua;
    lua_Integer count = 0;
    bool list;

    if (depth > JSON_TOKENS_DEPTH_MAX) {
        luaL_error(lua, "JSON cannot hold a table that contains itself, or "
                        "is nested so deeply");
    }
    for (lua_pushnil(lua); lua_next(lua, table); lua_pop(lua, 1)) {
        count++;
    }
    sandbox_charge(lua, 8 * (uint64_t)count);
    list = count > 0 || (lua_getmetatable(lua, table) &&
                         luaL_getmetatable(lua, LIST) != LUA_TNIL &&
                         lua_rawequal(lua, -1, -2));
    for (lua_Integer i = 1; list && i <= count; i++) {
        list = lua_rawgeti(lua, table, i) != LUA_TNIL;
        lua_pop(lua, 1);
    }
    if (!list) {
        write_object(out, table, (size_t)count, depth);
        return;
    }
    put(out, "[");
    for (lua_Integer i = 1; i <= count; i++) {
        put(out, i > 1 ? "," : "");
        lua_rawgeti(lua, table, i);
        write_value(out, lua_gettop(lua), depth);
        lua_pop(lua, 1);
    }
    put(out, "]");
}

static void
write_value(TextBuilder *out, int index, unsigned depth)
{
    lua_State *lua = out->lua;
    int top = lua_gettop(lua), type = lua_type(lua, index);

    luaL_checkstack(lua, 12, NULL);
    if (type == LUA_TTABLE) {
        write_table(out, index, depth + 1);
    } else if (type == LUA_TBOOLEAN) {
        put(out, lua_toboolean(lua, index) ? "true" : "false");
    } else if (type == LUA_TNUMBER && !lua_isinteger(lua, index)) {
        write_float(out, lua_tonumber(lua, index));
    } else if (type == LUA_TNUMBER) {
        char digits[JSON_TOKENS_INTEGER_MAX];

        text_builder_add(
            out, digits,
            json_tokens_format_integer((uint64_t)lua_tointeger(lua, index),
                                       true, digits));
    } else if (type == LUA_TSTRING) {
        write_string(out, lua_tostring(lua, index), lua_rawlen(lua, index));
    } else {
        push_null(lua);
        if (type > LUA_TNIL && !lua_rawequal(lua, index, -1)) {
            luaL_error(lua, "JSON cannot hold a %s", lua_typename(lua, type));
        }
        put(out, "null");
    }
    lua_settop(lua, top);
}

static int
decode(lua_State *lua)
{
    size_t size;
    const char *text = luaL_checklstring(lua, 1, &size);
    JsonTokens reader = {text, text, text + size, fail, lua, 0};

    lua_settop(lua, 2);
    read_value(lua, &reader);
    json_tokens_end(&reader);
    return 1;
}

static int
encode(lua_State *lua)
{
    TextBuilder out = {.lua = lua, .slot = 2, .capacity = sizeof(out.small)};

    luaL_checkany(lua, 1);
    lua_settop(lua, out.slot);
    out.data = out.small;
    write_value(&out, 1, 0);
    lua_pushlstring(lua, out.data, out.size);
    return 1;
}

static int
list(lua_State *lua)
{
    lua_settop(lua, 1);
    if (lua_isnil(lua, 1)) {
        lua_newtable(lua);
    } else {
        luaL_checktype(lua, 1, LUA_TTABLE);
    }
    mark_as_list(lua);
    return 1;
}

int
json_tables_open(lua_State *lua)
{
    static const luaL_Reg functions[] = {
        {"decode", decode}, {"encode", encode}, {"list", list}, {NULL, NULL}};

    luaL_newlib(lua, functions);
    push_null(lua);
    lua_setfield(lua, -2, "null");
    return 1;
}
