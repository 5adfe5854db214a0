/* SPDX-License-Identifier: Apache-2.0 */
/* Shows a table of a script as fields and rows, see nodes/node_inspect.h. */
#include <glib.h>
#include <math.h>

#include "nodes/lua/sandbox_private.h"

#define KEYS_MAX  1000 /* a larger table would take too long to sort */
#define ROWS_MAX  100
#define ITEMS_MAX 32 /* of a table within a row */
#define DEPTH_MAX 3
#define FAILURE   "inspect error"

typedef struct Inspection {
    int reference;
    NodeInspector *out;
    GString *name, *key, *value;
} Inspection;

static void
inspect_string(lua_State *lua, int index, GString *text)
{
    size_t size;
    const char *at = lua_tolstring(lua, index, &size);
    const char *end = at + MIN(size, INSPECT_VALUE_MAX), *valid;

    while (!g_utf8_validate(at, end - at, &valid)) {
        g_string_append_len(text, at, valid - at);
        g_string_append_printf(text, "\\x%02x", (unsigned char)*valid);
        at = valid + 1;
    }
    g_string_append_len(text, at, end - at);
}

static void inspect_items(lua_State *lua, int index, GString *text, int depth);

/* Appends the value at @index, which is in @depth tables, and returns @text. */
static const char *
inspect_value(lua_State *lua, int index, GString *text, int depth)
{
    char digits[32];

    if (lua_isinteger(lua, index)) {
        g_snprintf(digits, sizeof digits, "%lld", lua_tointeger(lua, index));
        g_string_append(text, digits);
    } else if (lua_type(lua, index) == LUA_TNUMBER) {
        double number = lua_tonumber(lua, index);

        g_string_append_printf(text, isnan(number) ? "nan" : "%.14g", number);
    } else if (lua_type(lua, index) == LUA_TSTRING) {
        g_string_append(text, depth > 0 ? "\"" : "");
        inspect_string(lua, index, text);
        g_string_append(text, depth > 0 ? "\"" : "");
    } else if (lua_isboolean(lua, index)) {
        g_string_append(text, lua_toboolean(lua, index) ? "true" : "false");
    } else if (lua_istable(lua, index)) {
        inspect_items(lua, index, text, depth);
    } else {
        g_string_append(text, luaL_typename(lua, index));
    }
    return text->str;
}

static void
inspect_items(lua_State *lua, int index, GString *text, int depth)
{
    int top = lua_gettop(lua), keys[ITEMS_MAX];
    int count = depth < DEPTH_MAX
                    ? sandbox_inspect_pairs(lua, index, keys, ITEMS_MAX)
                    : -1;

    g_string_append(text, count < 0 ? "{..." : "{");
    for (int i = 0; i < count && text->len < INSPECT_VALUE_MAX; i++) {
        g_string_append(text, i > 0 ? ", " : "");
        if (!lua_isinteger(lua, keys[i]) ||
            lua_tointeger(lua, keys[i]) != i + 1) {
            inspect_value(lua, keys[i], text,
                          lua_istable(lua, keys[i]) ? DEPTH_MAX : 0);
            g_string_append(text, " = ");
        }
        inspect_value(lua, keys[i] + 1, text, depth + 1);
    }
    g_string_append_c(text, '}');
    lua_settop(lua, top);
}

static const char *
inspect_text(lua_State *lua, int index, GString *text)
{
    return inspect_value(lua, index, g_string_truncate(text, 0), 0);
}

/* Shows the last rows, because the highest keys are often the newest. */
static void
inspect_table(lua_State *lua, int index, const char *name, Inspection *self)
{
    int top = lua_gettop(lua), keys[KEYS_MAX];
    lua_Integer length = (lua_Integer)lua_rawlen(lua, index);
    int count = length > ROWS_MAX
                    ? -1
                    : sandbox_inspect_pairs(lua, index, keys, KEYS_MAX);

    if (length > ROWS_MAX) {
        inspect_field(self->out, name, "%lld rows", length);
        luaL_checkstack(lua, 2 * ROWS_MAX + LUA_MINSTACK, NULL);
        for (count = 0; count < ROWS_MAX; count++) {
            lua_pushinteger(lua, length - ROWS_MAX + 1 + count);
            keys[count] = lua_gettop(lua);
            lua_rawgeti(lua, index, lua_tointeger(lua, -1));
        }
    } else if (count < 0) {
        inspect_field(self->out, name, "more than %d rows; return fewer",
                      KEYS_MAX);
    } else if (count > ROWS_MAX) {
        inspect_field(self->out, name, "%d rows", count);
    }
    for (int i = MAX(count - ROWS_MAX, 0); i < count; i++) {
        inspect_named_row(self->out, name,
                          inspect_text(lua, keys[i], self->key), "%s",
                          inspect_text(lua, keys[i] + 1, self->value));
    }
    lua_settop(lua, top);
}

/* Calls the script's function. A task may be in the middle of a loop with
 * next(), so the upvalues of next() are put back. */
static void
inspect_call(lua_State *lua, int reference)
{
    int next = lua_gettop(lua) + 1, count = 0, status;

    lua_getfield(lua, LUA_REGISTRYINDEX, SANDBOX_NEXT);
    while (lua_getupvalue(lua, next, count + 1) != NULL) {
        count++;
    }
    lua_rawgeti(lua, LUA_REGISTRYINDEX, reference);
    status = lua_pcall(lua, 0, 1, 0);
    lua_insert(lua, next + 1);
    for (; count > 0; count--) {
        lua_setupvalue(lua, next, count);
    }
    if (status != LUA_OK) {
        lua_error(lua);
    }
}

static int
inspect_fields(lua_State *lua)
{
    Inspection *self = lua_touserdata(lua, 1);
    int keys[KEYS_MAX], count = -1;

    inspect_call(lua, self->reference);
    if (lua_istable(lua, -1)) {
        count = sandbox_inspect_pairs(lua, lua_gettop(lua), keys, KEYS_MAX);
    }
    if (count < 0) {
        return luaL_error(lua,
                          "the function must return a table with at most "
                          "%d fields",
                          KEYS_MAX);
    }
    for (int i = 0; i < count; i++) {
        const char *name = inspect_text(lua, keys[i], self->name);

        if (lua_istable(lua, keys[i] + 1)) {
            inspect_table(lua, keys[i] + 1, name, self);
        } else {
            inspect_field(self->out, name, "%s",
                          inspect_text(lua, keys[i] + 1, self->value));
        }
    }
    return 0;
}

void
sandbox_inspect(lua_State *lua, int reference, NodeInspector *out)
{
    g_autoptr(GString) name = g_string_new(NULL), key = g_string_new(NULL),
                       value = g_string_new(NULL);
    Inspection self = {reference, out, name, key, value};
    int top = lua_gettop(lua);

    if (!sandbox_inspect_call(lua, inspect_fields, &self)) {
        inspect_field(out, FAILURE,
                      "the function ran out of memory or needed more than %u "
                      "instructions, so it is no longer called",
                      SANDBOX_INSPECT_MAX);
    } else if (lua_gettop(lua) > top) {
        inspect_field(out, FAILURE, "%s",
                      lua_type(lua, -1) == LUA_TSTRING
                          ? inspect_text(lua, -1, value)
                          : "an error that has no text");
    }
    lua_settop(lua, top);
}
