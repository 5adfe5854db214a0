/* SPDX-License-Identifier: Apache-2.0 */
/* The format is in RFC 9112, section 5. */
#include "nodes/scripts/modules/header_lines.h"

#include <glib.h>
#include <string.h>

/* Returns false if the line has no name. The values of one name are joined. A
 * line that begins with a blank continues the last one (section 5.2), whose
 * name is kept at index 1 of the table. */
static bool
add_header(lua_State *lua, const char *line, const char *end)
{
    bool folded = *line == ' ' || *line == '\t';
    const char *value = folded ? line : memchr(line, ':', (size_t)(end - line));
    luaL_Buffer name;
    int pieces = 1;

    if (!folded && (value == NULL || value == line)) {
        return false;
    }
    if (!folded) {
        luaL_buffinit(lua, &name);
        for (; line < value; line++) {
            luaL_addchar(&name, g_ascii_tolower(*line));
        }
        luaL_pushresult(&name);
        lua_rawseti(lua, 1, 1);
    }
    if (lua_rawgeti(lua, 1, 1) == LUA_TNIL) {
        return false;
    }
    do {
        value++;
    } while (value < end && (g_ascii_isspace(*value) || *value == '\v'));
    while (end > value && g_ascii_isspace(end[-1])) {
        end--;
    }
    lua_pushvalue(lua, -1);
    if (lua_rawget(lua, 1) == LUA_TNIL) {
        lua_pop(lua, 1);
    } else {
        bool joins = lua_rawlen(lua, -1) > 0 && value < end;

        lua_pushstring(lua, !folded ? ", " : joins ? " " : "");
        pieces = 3;
    }
    lua_pushlstring(lua, value, (size_t)(end - value));
    lua_concat(lua, pieces);
    lua_rawset(lua, 1);
    return true;
}

static int
parse(lua_State *lua)
{
    size_t size, start = (size_t)luaL_checkinteger(lua, 3) - 1, at = start;
    const char *text = luaL_checklstring(lua, 2, &size);
    const char *state = NULL, *end;

    luaL_checktype(lua, 1, LUA_TTABLE);
    luaL_argcheck(lua, start <= size, 3, "outside the text");
    while (state == NULL && (end = memchr(text + at, '\n', size - at))) {
        const char *line = text + at;

        at = (size_t)(end + 1 - text);
        end -= end > line && end[-1] == '\r';
        state = end == line                  ? "ended"
                : add_header(lua, line, end) ? NULL
                                             : "damaged";
    }
    if (at == start) {
        return 0;
    }
    lua_pushinteger(lua, (lua_Integer)(at - start));
    lua_pushstring(lua, state);
    return 2;
}

int
header_lines_open(lua_State *lua)
{
    lua_pushcfunction(lua, parse);
    return 1;
}
