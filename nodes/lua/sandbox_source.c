/* SPDX-License-Identifier: Apache-2.0 */
/* From the text of a script to a function: sandbox_load(), load() and
 * require(). */
#include <glib.h>
#include <string.h>

#include "nodes/lua/sandbox_private.h"
#include "nodes/text_start.h"

/* Tables in the registry, by the name of a module. */
#define OFFERED  "sandbox.offered"
#define REQUIRED "sandbox.required"
/* The first table of globals, in the registry. */
#define GLOBALS "sandbox.globals"

#define LEVELS_MAX 500

const char *
sandbox_source_refusal(const char *name, size_t size)
{
    static const char *const refused[][2] = {
        {"__gc", "found __gc: finalizers do not repeat; use __close"},
        {"__mode", "found __mode: weak tables do not repeat"},
        {"__pow", "found __pow: scripts cannot redefine ^"}};

    for (size_t i = 0; i < G_N_ELEMENTS(refused); i++) {
        if (strlen(refused[i][0]) == size &&
            memcmp(refused[i][0], name, size) == 0) {
            return refused[i][1];
        }
    }
    return NULL;
}

/* Returns the end of the long bracket at @at, or NULL if there is none. */
static const char *
skip_long(const char *at, const char *end)
{
    size_t level = 0, seen = SIZE_MAX; /* '=' since the last ']' */

    if (at == end || *at++ != '[') {
        return NULL;
    }
    for (; at < end && *at == '='; at++) {
        level++;
    }
    if (at == end || *at != '[') {
        return NULL;
    }
    for (; at < end; at++) {
        if (*at == ']' && seen == level) {
            return at + 1;
        }
        seen = *at == ']'                       ? 0
               : *at == '=' && seen != SIZE_MAX ? seen + 1
                                                : SIZE_MAX;
    }
    return end;
}

/* Returns the end of the comment, string, word or character at @at. */
static const char *
skip_token(const char *at, const char *end)
{
    bool comment = end - at >= 2 && at[0] == '-' && at[1] == '-';
    const char *next = skip_long(comment ? at + 2 : at, end);

    if (next != NULL) {
        return next;
    }
    next = at + 1;
    if (comment) {
        while (next < end && *next != '\n' && *next != '\r') {
            next++;
        }
    } else if (*at == '"' || *at == '\'') {
        while (next < end && *next != *at) {
            next += *next == '\\' && end - next > 1 ? 2 : 1;
        }
        next += next < end;
    } else if (g_ascii_isalpha(*at) || *at == '_') {
        while (next < end && (g_ascii_isalnum(*next) || *next == '_')) {
            next++;
        }
    }
    return next;
}

char *
sandbox_bare_code(const char *text)
{
    const char *end = strchr(text, '\0');
    GString *code = g_string_new(NULL);

    for (const char *at = text; at < end;) {
        const char *next = skip_token(at, end);
        bool comment = at[0] == '-' && at[1] == '-';

        for (; at < next; at++) {
            if (!comment && !g_ascii_isspace(*at)) {
                g_string_append_c(code, *at);
            }
        }
    }
    return g_string_free(code, FALSE);
}

GArray *
sandbox_words(const char *text, unsigned first_line)
{
    const char *end = strchr(text, '\0');
    GArray *words =
        g_array_set_size(g_array_new(FALSE, TRUE, sizeof(SandboxWord)), 1);

    for (const char *at = text; at < end;) {
        const char *next = skip_token(at, end);
        SandboxWord word = {at, (size_t)(next - at), first_line};

        if (!g_ascii_isspace(*at) && !g_str_has_prefix(at, "--")) {
            g_array_append_val(words, word);
        }
        for (; at < next; at++) {
            first_line += *at == '\n';
        }
    }
    return g_array_set_size(words, words->len + 2);
}

/* Appends @text to @out, with each ^ as sandbox_math.c needs it. Stops at a
 * name that is refused, and returns the reason. */
static const char *
translate(GString *out, const char *at, const char *end)
{
    for (const char *next; at < end; at = next) {
        const char *refusal;

        next = skip_token(at, end);
        refusal =
            *at == '_' ? sandbox_source_refusal(at, (size_t)(next - at)) : NULL;
        if (refusal != NULL) {
            return refusal;
        }
        g_string_append_len(out, at, next - at);
        if (*at == '^') {
            g_string_append(out, "false^");
        }
    }
    return NULL;
}

bool
sandbox_load(lua_State *lua, Slice text, const char *name, unsigned first_line)
{
    const char *at = text.size > 0 ? (const char *)text.data : "";
    const char *end = at + text.size;
    GString *source = g_string_new(NULL);
    char *chunk = g_strconcat("@", name, NULL);
    const char *refusal = TEXT_START_UTF16;
    int line = 1, status = LUA_ERRSYNTAX;

    for (unsigned i = 1; i < first_line; i++) {
        g_string_append_c(source, '\n');
    }
    if (!text_start_is_utf16(at, text.size)) {
        at += text_start_mark(at, text.size);
        if (end - at >= 2 && at[0] == '#' && at[1] == '!') {
            at = memchr(at, '\n', (size_t)(end - at));
        }
        refusal = translate(source, at != NULL ? at : end, end);
    }
    if (refusal == NULL) {
        status = luaL_loadbufferx(lua, source->str, source->len, chunk, "t");
    }
    for (size_t i = 0; refusal != NULL && i < source->len; i++) {
        line += source->str[i] == '\n';
    }
    /* What follows may raise an error. */
    g_string_free(source, TRUE);
    g_free(chunk);
    if (refusal != NULL) {
        lua_pushfstring(lua, "%s:%d: %s", name, line, refusal);
    }
    return status == LUA_OK;
}

void
sandbox_copy_globals(lua_State *lua)
{
    lua_newtable(lua);
    lua_pushglobaltable(lua);
    sandbox_push_keys(lua, lua_gettop(lua));
    for (lua_Integer i = 1; lua_rawgeti(lua, -1, i) != LUA_TNIL; i++) {
        lua_pushvalue(lua, -1);
        lua_rawget(lua, -4);
        lua_rawset(lua, -5);
    }
    if (lua_getmetatable(lua, -3)) {
        lua_setmetatable(lua, -5);
    }
    lua_pop(lua, 3);
    lua_pushvalue(lua, -1);
    lua_setfield(lua, -2, "_G");
    lua_rawseti(lua, LUA_REGISTRYINDEX, LUA_RIDX_GLOBALS);
}

void
sandbox_use_first_globals(lua_State *lua)
{
    lua_getfield(lua, LUA_REGISTRYINDEX, GLOBALS);
    lua_setupvalue(lua, -2, 1);
}

/* load(text, name, mode, environment). The text has to be a string. */
static int
load(lua_State *lua)
{
    size_t size;
    const char *text = luaL_checklstring(lua, 1, &size);
    const char *name = luaL_optstring(lua, 2, "load");
    bool has_environment = !lua_isnone(lua, 4);

    sandbox_charge(lua, size);
    name += *name == '=' || *name == '@';
    if (!sandbox_load(lua, slice_of(text, size), name, 1)) {
        lua_pushnil(lua);
        lua_insert(lua, -2);
        return 2;
    }
    if (has_environment) {
        lua_pushvalue(lua, 4);
        lua_setupvalue(lua, -2, 1);
    }
    return 1;
}

/* The stack of require(). */
enum { NAME = 1, MODULES, MODULE };

static int
keep_module(lua_State *lua, int status G_GNUC_UNUSED,
            lua_KContext context G_GNUC_UNUSED)
{
    if (lua_isnil(lua, MODULE)) {
        lua_pushboolean(lua, true);
    }
    lua_pushvalue(lua, NAME);
    lua_pushvalue(lua, -2);
    lua_rawset(lua, MODULES);
    return 1;
}

typedef struct OfferedText {
    Slice text;
    const char *file;
} OfferedText;

static int require(lua_State *lua);

/* Returns true if a caller is a require() of the same name. Lua needs time in
 * proportion to the level to find a call, so only the nearest are searched. */
static bool
is_loading(lua_State *lua)
{
    int top = lua_gettop(lua);
    bool found = false;
    lua_Debug call;

    for (int level = 1;
         !found && level < LEVELS_MAX && lua_getstack(lua, level, &call);
         level++) {
        lua_getinfo(lua, "f", &call);
        found = lua_tocfunction(lua, -1) == require &&
                lua_getlocal(lua, &call, NAME) != NULL &&
                lua_rawequal(lua, -1, NAME);
        lua_settop(lua, top);
    }
    return found;
}

static int
require(lua_State *lua)
{
    const char *name = luaL_checkstring(lua, NAME);
    const OfferedText *offered;

    lua_settop(lua, NAME);
    lua_getfield(lua, LUA_REGISTRYINDEX, REQUIRED);
    if (lua_getfield(lua, MODULES, name) != LUA_TNIL) {
        return 1;
    }
    if (is_loading(lua)) {
        return luaL_error(
            lua, "circular require: the module '%s' is still loading", name);
    }
    lua_getfield(lua, LUA_REGISTRYINDEX, OFFERED);
    if (lua_getfield(lua, -1, name) == LUA_TNIL) {
        return luaL_error(
            lua,
            "found no module '%s', expected a built-in one, or the "
            "name of a file beside the script, without .lua and "
            "in quotes directly after require",
            name);
    }
    offered = lua_touserdata(lua, -1);
    if (offered != NULL) {
        if (!sandbox_load(lua, offered->text, offered->file, 1)) {
            return lua_error(lua);
        }
        lua_getiuservalue(lua, -2, 1);
        lua_setupvalue(lua, -2, 1);
    }
    lua_replace(lua, MODULE);
    lua_settop(lua, MODULE);
    lua_pushvalue(lua, NAME);
    lua_callk(lua, 1, 1, 0, keep_module);
    return keep_module(lua, LUA_OK, 0);
}

/* Offers the value on top of the stack, and pops it. */
static void
offer(lua_State *lua, const char *name)
{
    lua_getfield(lua, LUA_REGISTRYINDEX, OFFERED);
    if (lua_getfield(lua, -1, name) == LUA_TNIL) {
        lua_pushvalue(lua, -3);
        lua_setfield(lua, -3, name);
    }
    lua_pop(lua, 3);
}

void
sandbox_offer(lua_State *lua, const char *name, lua_CFunction open)
{
    lua_pushcfunction(lua, open);
    offer(lua, name);
}

void
sandbox_offer_text(lua_State *lua, const char *name, Slice text,
                   const char *file)
{
    OfferedText *offered = lua_newuserdatauv(lua, sizeof *offered, 1);

    *offered = (OfferedText){text, file};
    lua_pushglobaltable(lua);
    lua_setiuservalue(lua, -2, 1);
    offer(lua, name);
}

void
sandbox_source_open(lua_State *lua)
{
    static const char *const libraries[] = {"coroutine", "math", "string",
                                            "table", "utf8"};

    lua_pushglobaltable(lua);
    lua_setfield(lua, LUA_REGISTRYINDEX, GLOBALS);
    lua_register(lua, "load", load);
    lua_register(lua, "require", require);
    luaL_getsubtable(lua, LUA_REGISTRYINDEX, OFFERED);
    luaL_getsubtable(lua, LUA_REGISTRYINDEX, REQUIRED);
    for (size_t i = 0; i < G_N_ELEMENTS(libraries); i++) {
        lua_getglobal(lua, libraries[i]);
        lua_setfield(lua, -2, libraries[i]);
    }
    lua_pop(lua, 2);
}
