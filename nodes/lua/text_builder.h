/* SPDX-License-Identifier: Apache-2.0 */
/* A growing buffer whose memory belongs to Lua. So it counts towards the limit,
 * and an error leaks nothing. Unlike luaL_Buffer, it need not be at the top of
 * the stack. */
#ifndef SEEDBED_TEXT_BUILDER_H
#define SEEDBED_TEXT_BUILDER_H

#include <string.h>

#include "nodes/lua/sandbox.h"

typedef struct TextBuilder {
    lua_State *lua;
    int slot; /* on the stack: the userdata with the bytes, or nil */
    uint8_t *data;
    size_t size, capacity;
    uint8_t small[256];
} TextBuilder;

/* Pushes one value, which must stay on the stack until text_builder_end(). */
static inline void
text_builder_begin(TextBuilder *text, lua_State *lua)
{
    lua_pushnil(lua);
    text->lua = lua;
    text->slot = lua_gettop(lua);
    text->data = text->small;
    text->size = 0;
    text->capacity = sizeof(text->small);
}

/* Appends @count bytes that the caller has to write, and returns the first. */
static inline uint8_t *
text_builder_grow(TextBuilder *text, size_t count)
{
    if (count > text->capacity - text->size) {
        size_t capacity = 2 * text->size + count;

        text->data = memcpy(lua_newuserdatauv(text->lua, capacity, 0),
                            text->data, text->size);
        text->capacity = capacity;
        lua_replace(text->lua, text->slot);
    }
    text->size += count;
    return text->data + text->size - count;
}

static inline void
text_builder_add(TextBuilder *text, const void *data, size_t size)
{
    memcpy(text_builder_grow(text, size), data, size);
}

/* Replaces the value that text_builder_begin() pushed by the string, and pops
 * everything above it. */
static inline void
text_builder_end(TextBuilder *text)
{
    lua_pushlstring(text->lua, (const char *)text->data, text->size);
    lua_replace(text->lua, text->slot);
    lua_settop(text->lua, text->slot);
}

#endif
