/* SPDX-License-Identifier: Apache-2.0 */
/* The interpreter's state: its memory, its limits, and its stacks in words. */
#include <config.h>
#include <glib.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "nodes/lua/sandbox_private.h"

#define HOOK_INSTRUCTIONS     1000
#define BYTES_PER_INSTRUCTION 32
#define TRACEBACK_CALLS       20

/* The collector frees small blocks by the thousand, and malloc() keeps only 7
 * of a size at hand. So a sandbox keeps them, up to SPARE_BYTES. A sanitizer
 * has to see each release. */
#define SPARE_STEP  16u
#define SPARE_SIZES 32u
#define SPARE_BYTES (SEEDBED_SANITIZE ? 0u : 8u << 20)

typedef struct Sandbox {
    void *owner;
    Dice dice;
    uint64_t draws, instructions; /* in this turn */
    uint64_t bytes, bytes_max;
    size_t refused;            /* size of an allocation that failed; 0: none */
    uint64_t serial;           /* of the newest object */
    char *newest;              /* the newest object */
    void *spares[SPARE_SIZES]; /* lists; a block begins with the next one */
    size_t spare_bytes;
    bool seeded;
    bool inspecting, inspect_exhausted;
    char exhausted[256];
} Sandbox;

/* How the global state of every Lua 5.4 begins (lstate.h). */
typedef struct GlobalStart {
    lua_Alloc allocate;
    void *data;
    size_t total_bytes, collector[3];
    void *strings;
    int string_counts[2];
    uint64_t registry_and_nil[4];
    unsigned seed;
} GlobalStart;

static void *allocate(void *data, void *block, size_t old_size, size_t size);

static Sandbox *
sandbox_of(lua_State *lua)
{
    return *(Sandbox **)lua_getextraspace(lua);
}

/* Lua seeds its hashes with addresses and the time, and has no function to set
 * the seed. Hashes decide when a table grows, and so what `#` says about a list
 * with holes. This runs between Lua's first two allocations, before there is
 * any string. */
static void
fix_seed(Sandbox *sandbox)
{
    char *end = sandbox->newest + sandbox->bytes - sizeof(GlobalStart);

    for (char *at = sandbox->newest; at <= end; at += sizeof(void *)) {
        GlobalStart *start = (GlobalStart *)(void *)at;

        if (start->allocate == allocate && start->data == sandbox) {
            g_assert(start->total_bytes == sandbox->bytes);
            start->seed = 0;
            sandbox->seeded = true;
            return;
        }
    }
    g_assert_not_reached();
}

/* Returns the list for blocks that have room for @size bytes behind their word.
 * Returns SPARE_SIZES or more if there is none. */
static size_t
spare_list(size_t size)
{
    return SPARE_BYTES > 0 ? (size + SPARE_STEP - 1) / SPARE_STEP : SPARE_SIZES;
}

static void *
take_block(Sandbox *sandbox, size_t size)
{
    size_t list = spare_list(size);
    void **block = list < SPARE_SIZES ? sandbox->spares[list] : NULL;

    if (block == NULL) {
        return g_malloc(sizeof(uint64_t) +
                        (list < SPARE_SIZES ? list * SPARE_STEP : size));
    }
    sandbox->spares[list] = *block;
    sandbox->spare_bytes -= list * SPARE_STEP;
    return block;
}

static void
release_block(Sandbox *sandbox, void *block, size_t size)
{
    size_t list = spare_list(size);

    if (block == NULL || list >= SPARE_SIZES ||
        sandbox->spare_bytes > SPARE_BYTES) {
        g_free(block);
        return;
    }
    *(void **)block = sandbox->spares[list];
    sandbox->spares[list] = block;
    sandbox->spare_bytes += list * SPARE_STEP;
}

/* @block is NULL, or has room for @held bytes behind its word. It may move. */
static void *
resize_block(Sandbox *sandbox, void *block, size_t held, size_t size)
{
    void *moved;

    if (spare_list(size) >= SPARE_SIZES) {
        return g_realloc(block, sizeof(uint64_t) + size);
    }
    moved = take_block(sandbox, size);
    if (block != NULL) {
        memcpy(moved, block, sizeof(uint64_t) + MIN(held, size));
        release_block(sandbox, block, held);
    }
    return moved;
}

/* Each block follows a word for sandbox_serial(). If @block is NULL, @old_size
 * is the type of the new object. */
static void *
allocate(void *data, void *block, size_t old_size, size_t size)
{
    Sandbox *sandbox = data;
    uint64_t *head = block != NULL ? (uint64_t *)block - 1 : NULL;
    size_t held = block != NULL ? old_size : 0;

    if (size == 0) {
        sandbox->bytes -= held;
        release_block(sandbox, head, held);
        return NULL;
    }
    if (size > held && size - held > sandbox->bytes_max - sandbox->bytes) {
        sandbox->refused = size;
        return NULL;
    }
    /* After a refusal, Lua collects all garbage and asks once more. */
    if (size == sandbox->refused) {
        sandbox->refused = 0;
    }
    if (G_UNLIKELY(!sandbox->seeded) && sandbox->bytes > 0) {
        fix_seed(sandbox);
    }
    head = sandbox->seeded ? resize_block(sandbox, head, held, size)
                           : g_malloc0(sizeof *head + size + SPARE_STEP);
    sandbox->bytes += size - held;
    /* One instruction can copy a long string. */
    sandbox->instructions += block == NULL ? size / BYTES_PER_INSTRUCTION : 0;
    if (block == NULL && old_size >= LUA_TTABLE && old_size <= LUA_TTHREAD) {
        *head = ++sandbox->serial;
        sandbox->newest = (char *)(head + 1);
    }
    return head + 1;
}

/* Returns how far the bytes of the userdata at @index are from the start of its
 * block. That depends on its number of user values. */
static size_t
userdata_offset(lua_State *lua, int index)
{
    int top = lua_gettop(lua);
    int count = 0;
    char *bytes;

    while (lua_getiuservalue(lua, index, count + 1) != LUA_TNONE) {
        lua_settop(lua, top);
        count++;
    }
    bytes = lua_newuserdatauv(lua, 0, count);
    lua_settop(lua, top);
    return (size_t)(bytes - sandbox_of(lua)->newest);
}

uint64_t
sandbox_serial(lua_State *lua, int index)
{
    const char *block = lua_topointer(lua, index);
    int type = lua_type(lua, index);

    g_assert(type == LUA_TLIGHTUSERDATA || type >= LUA_TTABLE);
    luaL_checkstack(lua, 2, NULL);
    if (type == LUA_TLIGHTUSERDATA) {
        return 0;
    }
    if (lua_iscfunction(lua, index)) {
        if (lua_getupvalue(lua, index, 1) == NULL) {
            return 0;
        }
        lua_pop(lua, 1);
    } else if (type == LUA_TUSERDATA) {
        block -= userdata_offset(lua, lua_absindex(lua, index));
    } else if (type == LUA_TTHREAD) {
        block = lua_getextraspace(lua_tothread(lua, index));
    }
    return ((const uint64_t *)(const void *)block)[-1];
}

/* Notes the limit that is reached, with the line at which @lua stands. */
static void
exhaust(lua_State *lua, Sandbox *sandbox)
{
    char place[LUA_IDSIZE + 16] = "";
    lua_Debug call;

    for (int level = 0; lua_getstack(lua, level, &call); level++) {
        lua_getinfo(lua, "Sl", &call);
        if (call.currentline > 0) {
            snprintf(place, sizeof place, "%s:%d: ", call.short_src,
                     call.currentline);
            break;
        }
    }
    if (sandbox->refused != 0) {
        snprintf(sandbox->exhausted, sizeof sandbox->exhausted,
                 "%sthe script needs more than %" PRIu64 " MiB of memory",
                 place, sandbox->bytes_max >> 20);
    } else {
        snprintf(sandbox->exhausted, sizeof sandbox->exhausted,
                 "%sendless loop: the script ran %u million instructions "
                 "without waiting",
                 place, SANDBOX_INSTRUCTIONS_MAX / 1000000);
    }
}

const char *
sandbox_exhausted(lua_State *lua)
{
    Sandbox *sandbox = sandbox_of(lua);

    if (sandbox->exhausted[0] == '\0' &&
        (sandbox->refused != 0 ||
         sandbox->instructions > SANDBOX_INSTRUCTIONS_MAX)) {
        exhaust(lua, sandbox);
    }
    return sandbox->exhausted[0] != '\0' ? sandbox->exhausted : NULL;
}

static void
hook(lua_State *lua, lua_Debug *call G_GNUC_UNUSED)
{
    sandbox_charge(lua, HOOK_INSTRUCTIONS);
}

void
sandbox_charge(lua_State *lua, uint64_t count)
{
    sandbox_of(lua)->instructions += count;
    if (sandbox_exhausted(lua) != NULL) {
        /* Code that catches the error gets it again at its next instruction. */
        lua_sethook(lua, hook, LUA_MASKCOUNT, 1);
        lua_pushstring(lua, sandbox_exhausted(lua));
        lua_error(lua);
    }
}

lua_State *
sandbox_new(uint64_t bytes_max)
{
    Sandbox *sandbox = g_new0(Sandbox, 1);
    lua_State *lua;
    int status;

    sandbox->bytes_max = MAX(bytes_max, 1u << 20); /* the libraries fit */
    lua = lua_newstate(allocate, sandbox);
    g_assert(lua != NULL && sandbox->seeded);
    /* Coroutines inherit the extra space and the hook. */
    *(Sandbox **)lua_getextraspace(lua) = sandbox;
    lua_sethook(lua, hook, LUA_MASKCOUNT, HOOK_INSTRUCTIONS);
    lua_pushcfunction(lua, sandbox_library_open);
    status = lua_pcall(lua, 0, 0, 0);
    g_assert(status == LUA_OK);
    return lua;
}

void
sandbox_free(lua_State *lua)
{
    if (lua != NULL) {
        Sandbox *sandbox = sandbox_of(lua);

        lua_close(lua);
        g_assert(sandbox->bytes == 0);
        for (size_t list = 1; list < SPARE_SIZES; list++) {
            while (sandbox->spares[list] != NULL) {
                g_free(take_block(sandbox, list * SPARE_STEP));
            }
        }
        g_free(sandbox);
    }
}

void
sandbox_set_owner(lua_State *lua, void *owner)
{
    sandbox_of(lua)->owner = owner;
}

void *
sandbox_owner(lua_State *lua)
{
    return sandbox_of(lua)->owner;
}

void
sandbox_begin_turn(lua_State *lua, Dice dice)
{
    Sandbox *sandbox = sandbox_of(lua);

    sandbox->dice = dice;
    sandbox->draws = 0;
    sandbox->instructions = 0;
}

bool
sandbox_is_inspecting(lua_State *lua)
{
    return sandbox_of(lua)->inspecting;
}

/* The count hook of a new coroutine leaves that of the script as it is. */
static int
inspect_in_coroutine(lua_State *lua)
{
    lua_State *thread = lua_newthread(lua);

    lua_sethook(thread, hook, LUA_MASKCOUNT, HOOK_INSTRUCTIONS);
    lua_insert(lua, 1);
    lua_xmove(lua, thread, 2);
    if (lua_pcall(thread, 1, 0, 0) == LUA_OK) {
        return 0;
    }
    lua_xmove(thread, lua, 1);
    return 1;
}

bool
sandbox_inspect_call(lua_State *lua, lua_CFunction function, void *data)
{
    Sandbox *sandbox = sandbox_of(lua);
    const Sandbox before = *sandbox;

    if (sandbox->inspect_exhausted) {
        return false;
    }
    sandbox->inspecting = true;
    sandbox->instructions = SANDBOX_INSTRUCTIONS_MAX - SANDBOX_INSPECT_MAX;
    sandbox->refused = 0;
    sandbox->exhausted[0] = '\0';
    lua_pushcfunction(lua, inspect_in_coroutine);
    lua_pushcfunction(lua, function);
    lua_pushlightuserdata(lua, data);
    (void)lua_pcall(lua, 2, LUA_MULTRET, 0);
    sandbox->inspect_exhausted = sandbox_exhausted(lua) != NULL;
    if (sandbox->inspect_exhausted) {
        lua_gc(lua, LUA_GCCOLLECT);
    }
    sandbox->inspecting = false;
    sandbox->instructions = before.instructions;
    sandbox->refused = before.refused;
    memcpy(sandbox->exhausted, before.exhausted, sizeof before.exhausted);
    return !sandbox->inspect_exhausted;
}

uint64_t
sandbox_random(lua_State *lua)
{
    Sandbox *sandbox = sandbox_of(lua);

    /* C code of the same step draws from 0 on. */
    return dice_u64(&sandbox->dice, (1ull << 48) + sandbox->draws++);
}

void
sandbox_push_traceback(lua_State *lua, lua_State *thread, const char *message,
                       int level)
{
    int shown = 0;
    luaL_Buffer text;
    lua_Debug call;

    luaL_buffinit(lua, &text);
    luaL_addstring(&text, message != NULL ? message : "");
    for (; lua_getstack(thread, level, &call); level++) {
        lua_getinfo(thread, "Sln", &call);
        if (call.currentline <= 0) {
            continue; /* a function in C */
        }
        if (shown++ == TRACEBACK_CALLS) {
            luaL_addstring(&text, "\n  ...");
            break;
        }
        lua_pushfstring(lua, "\n  at %s:%d%s%s", call.short_src,
                        call.currentline, call.name != NULL ? " in " : "",
                        call.name != NULL ? call.name : "");
        luaL_addvalue(&text);
    }
    luaL_pushresult(&text);
}
