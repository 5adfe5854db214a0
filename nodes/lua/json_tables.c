/* SPDX-License-Identifier: Apache-2.0 */
/* Both directions are recursive, and keep all their memory on Lua's stack. */
#include "nodes/lua/json_tables.h"

#include <glib.h>
#include <math.h>
#include <string.h>

#define LIST      "json.list" /* the metatable of lists, in the registry */
#define NONE      "json.null"
#define DEPTH_MAX 100u /* of lists and objects */

/* The characters with a short escape, and their letters. */
static const char escaped[] = "\"\\\b\f\n\r\t/", letters[] = "\"\\bfnrt/";

typedef struct Reader {
    lua_State *lua;
    const char *start, *at, *end;
} Reader;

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
    const char *name;
    size_t size;
    lua_Integer place; /* of its key, in the list of keys */
} Member;

static void read_value(Reader *reader, unsigned depth);
static void write_value(TextBuilder *out, int index, unsigned depth);

static void
text_builder_add(TextBuilder *text, const char *data, size_t size)
{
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

/* Returns the size of the character at @at, or 0 if that is not UTF-8. */
static size_t
character_size(const char *at, const char *end)
{
    gunichar code;

    if ((uint8_t)*at < 0x80) {
        return 1;
    }
    code = g_utf8_get_char_validated(at, end - at);
    return g_unichar_validate(code) ? (size_t)g_unichar_to_utf8(code, NULL) : 0;
}

static void
expect(const Reader *reader, bool found, const char *what)
{
    if (!found) {
        luaL_error(reader->lua, "bad JSON at byte %I: expected %s",
                   (lua_Integer)(reader->at - reader->start) + 1, what);
    }
}

/* Skips the next character and returns true if it is one of @set. */
static bool
skip(Reader *reader, const char *set)
{
    for (; reader->at < reader->end && *set != '\0'; set++) {
        if (*reader->at == *set) {
            reader->at++;
            return true;
        }
    }
    return false;
}

/* Skips white space, and then does the same as skip(). */
static bool
skip_token(Reader *reader, const char *set)
{
    while (skip(reader, " \t\r\n")) {
    }
    return skip(reader, set);
}

static bool
skip_word(Reader *reader, const char *word)
{
    size_t size = strlen(word);
    bool found = (size_t)(reader->end - reader->at) >= size &&
                 memcmp(reader->at, word, size) == 0;

    reader->at += found ? size : 0;
    return found;
}

static void
skip_digits(Reader *reader, const char *what)
{
    expect(reader, skip(reader, "0123456789"), what);
    while (skip(reader, "0123456789")) {
    }
}

static void
read_number(Reader *reader)
{
    lua_State *lua = reader->lua;
    const char *first = reader->at;
    bool negative = skip(reader, "-");
    size_t size;

    if (!skip(reader, "0")) {
        skip_digits(reader, negative ? "a digit" : "a value");
    }
    if (skip(reader, ".")) {
        skip_digits(reader, "a digit");
    }
    if (skip(reader, "eE")) {
        (void)skip(reader, "+-");
        skip_digits(reader, "a digit");
    }
    size = lua_stringtonumber(
        lua, lua_pushlstring(lua, first, (size_t)(reader->at - first)));
    expect(reader, size > 0 && isfinite(lua_tonumber(lua, -1)),
           "a smaller number");
    lua_remove(lua, -2);
}

static gunichar
read_hex(Reader *reader)
{
    gunichar code = 0;

    for (unsigned i = 0; i < 4; i++) {
        expect(reader, skip(reader, "0123456789abcdefABCDEF"),
               "a hexadecimal digit");
        code = code << 4 | (gunichar)g_ascii_xdigit_value(reader->at[-1]);
    }
    return code;
}

/* Reads what follows a backslash, and returns the character. */
static gunichar
read_escape(Reader *reader)
{
    gunichar code, low;

    if (skip(reader, letters)) {
        return (gunichar)escaped[strchr(letters, reader->at[-1]) - letters];
    }
    expect(reader, skip(reader, "u"), "an escape such as \\n");
    code = read_hex(reader);
    if (code < 0xd800 || code > 0xdfff) {
        return code;
    }
    low = skip_word(reader, "\\u") ? read_hex(reader) : 0;
    expect(reader, code < 0xdc00 && low >= 0xdc00 && low <= 0xdfff,
           "a pair of surrogates");
    return 0x10000 + ((code - 0xd800) << 10) + (low - 0xdc00);
}

/* Reads what follows the opening quote. */
static void
read_string(Reader *reader)
{
    luaL_Buffer text;

    luaL_buffinit(reader->lua, &text);
    while (!skip(reader, "\"")) {
        char bytes[6];
        size_t size;

        expect(reader, reader->at < reader->end && (uint8_t)*reader->at >= ' ',
               "the end of the string");
        if (skip(reader, "\\")) {
            size = (size_t)g_unichar_to_utf8(read_escape(reader), bytes);
            luaL_addlstring(&text, bytes, size);
        } else {
            size = character_size(reader->at, reader->end);
            expect(reader, size > 0, "UTF-8");
            luaL_addlstring(&text, reader->at, size);
            reader->at += size;
        }
    }
    luaL_pushresult(&text);
}

static void
read_list(Reader *reader, unsigned depth)
{
    lua_newtable(reader->lua);
    mark_as_list(reader->lua);
    for (lua_Integer i = 1; !skip_token(reader, "]"); i++) {
        expect(reader, i == 1 || skip(reader, ","), "',' or ']'");
        read_value(reader, depth);
        lua_rawseti(reader->lua, -2, i);
    }
}

static void
read_object(Reader *reader, unsigned depth)
{
    lua_newtable(reader->lua);
    for (bool first = true; !skip_token(reader, "}"); first = false) {
        expect(reader, first || skip(reader, ","), "',' or '}'");
        expect(reader, skip_token(reader, "\""), "a name in quotes");
        read_string(reader);
        expect(reader, skip_token(reader, ":"), "':'");
        read_value(reader, depth);
        lua_rawset(reader->lua, -3);
    }
}

static void
read_value(Reader *reader, unsigned depth)
{
    luaL_checkstack(reader->lua, 8, NULL);
    if (skip_token(reader, "[{")) {
        expect(reader, depth < DEPTH_MAX, "less nesting");
        (reader->at[-1] == '[' ? read_list : read_object)(reader, depth + 1);
    } else if (skip(reader, "\"")) {
        read_string(reader);
    } else if (skip_word(reader, "true")) {
        lua_pushboolean(reader->lua, true);
    } else if (skip_word(reader, "false")) {
        lua_pushboolean(reader->lua, false);
    } else if (skip_word(reader, "null")) {
        push_null(reader->lua);
    } else {
        read_number(reader);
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
    put(out, "\"");
    for (const char *end = at + size; at < end; at += size) {
        char escape[8];

        size = character_size(at, end);
        if (size == 0) {
            luaL_error(out->lua, "JSON cannot hold a string that is not UTF-8");
        } else if ((uint8_t)*at >= ' ' && *at != '"' && *at != '\\') {
            text_builder_add(out, at, size);
        } else if (*at != '\0' && strchr(escaped, *at) != NULL) {
            put(out, "\\");
            text_builder_add(out, letters + (strchr(escaped, *at) - escaped),
                             1);
        } else {
            g_snprintf(escape, sizeof(escape), "\\u%04x", (uint8_t)*at);
            put(out, escape);
        }
    }
    put(out, "\"");
}

/* Writes as few digits as are needed to read the same number again. */
static void
write_float(TextBuilder *out, double number)
{
    static const char *const formats[] = {"%.15g", "%.16g", "%.17g"};
    char text[G_ASCII_DTOSTR_BUF_SIZE];

    if (!isfinite(number)) {
        luaL_error(out->lua, "JSON cannot hold a number that is not finite");
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(formats); i++) {
        g_ascii_formatd(text, sizeof(text), formats[i], number);
        if (g_ascii_strtod(text, NULL) == number) {
            break;
        }
    }
    put(out, text);
    put(out, strpbrk(text, ".e") == NULL ? ".0" : "");
}

static int
compare_members(const void *left, const void *right, void *unused)
{
    const Member *a = left, *b = right;
    int order = memcmp(a->name, b->name, MIN(a->size, b->size));

    (void)unused;
    return order != 0 ? order : (a->size > b->size) - (a->size < b->size);
}

/* The list of the @count keys of @table is at the top of the stack. */
static void
write_object(TextBuilder *out, int table, lua_Integer count, unsigned depth)
{
    lua_State *lua = out->lua;
    int keys = lua_gettop(lua);
    Member *members = lua_newuserdatauv(lua, (size_t)count * sizeof(Member), 0);

    for (lua_Integer i = 0; i < count; i++) {
        if (lua_rawgeti(lua, keys, i + 1) != LUA_TSTRING &&
            !lua_isinteger(lua, -1)) {
            luaL_error(lua, "JSON cannot hold a key that is a %s",
                       lua_isnumber(lua, -1) ? "fraction"
                                             : luaL_typename(lua, -1));
        }
        members[i].name = lua_tolstring(lua, -1, &members[i].size);
        members[i].place = i + 1;
        lua_rawseti(lua, keys, count + i + 1); /* keeps the name alive */
    }
    g_qsort_with_data(members, (int)count, sizeof(Member), compare_members,
                      NULL);
    put(out, "{");
    for (const Member *member = members; member < members + count; member++) {
        if (member > members) {
            if (compare_members(member - 1, member, NULL) == 0) {
                luaL_error(lua, "JSON cannot hold the key %s twice",
                           member->name);
            }
            put(out, ",");
        }
        write_string(out, member->name, member->size);
        put(out, ":");
        lua_rawgeti(lua, keys, member->place);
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
    lua_Integer count;
    bool list;

    if (depth > DEPTH_MAX) {
        luaL_error(lua, "JSON cannot hold a table that contains itself, or "
                        "is nested so deeply");
    }
    list = lua_getmetatable(lua, table) &&
           luaL_getmetatable(lua, LIST) != LUA_TNIL &&
           lua_rawequal(lua, -1, -2);
    sandbox_push_keys(lua, table);
    count = (lua_Integer)lua_rawlen(lua, -1);
    list |= count > 0;
    for (lua_Integer i = 1; list && i <= count; i++) {
        list = lua_rawgeti(lua, table, i) != LUA_TNIL;
        lua_pop(lua, 1);
    }
    if (!list) {
        write_object(out, table, count, depth);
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
        lua_pushvalue(lua, index);
        put(out, lua_tostring(lua, -1));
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
    Reader reader = {lua, text, text, text + size};

    read_value(&reader, 0);
    (void)skip_token(&reader, "");
    expect(&reader, reader.at == reader.end, "the end");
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
