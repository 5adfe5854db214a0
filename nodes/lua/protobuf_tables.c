/* SPDX-License-Identifier: Apache-2.0 */
/* Gives the descriptors of protobuf-c to protobuf.lua. */
#include "nodes/lua/protobuf_tables.h"

#include <glib.h>
#include <protobuf-c/protobuf-c.h>

#define MESSAGE(descriptor) extern const ProtobufCMessageDescriptor descriptor;
#include "proto/messages.def"
#undef MESSAGE
#define MESSAGE(descriptor) &(descriptor),
static const ProtobufCMessageDescriptor *const messages[] = {
#include "proto/messages.def"
};

static const unsigned char text[] = {
#include "nodes/lua/protobuf.lua.h"
};
static const unsigned char schema_text[] = {
#include "nodes/lua/protobuf_schema.lua.h"
};

static void
set_number(lua_State *lua, const char *key, lua_Integer value)
{
    lua_pushinteger(lua, value);
    lua_setfield(lua, -2, key);
}

static void
set_text(lua_State *lua, const char *key, const char *value)
{
    lua_pushstring(lua, value);
    lua_setfield(lua, -2, key);
}

static void
push_field(lua_State *lua, const ProtobufCFieldDescriptor *field)
{
    lua_newtable(lua);
    set_text(lua, "name", field->name);
    set_number(lua, "id", field->id);
    set_number(lua, "type", field->type);
    if (field->label == PROTOBUF_C_LABEL_REPEATED) {
        set_number(lua, "repeated", 1);
    }
    if (field->flags & PROTOBUF_C_FIELD_FLAG_PACKED) {
        set_number(lua, "packed", 1);
    }
    if (field->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) {
        set_number(lua, "oneof", field->quantifier_offset);
    }
    if (field->type == PROTOBUF_C_TYPE_MESSAGE) {
        const ProtobufCMessageDescriptor *inner = field->descriptor;

        set_text(lua, "message", inner->name);
    } else if (field->type == PROTOBUF_C_TYPE_ENUM) {
        const ProtobufCEnumDescriptor *names = field->descriptor;

        lua_newtable(lua); /* numbers by name, and names by number */
        for (unsigned i = 0; i < names->n_values; i++) {
            set_number(lua, names->values[i].name, names->values[i].value);
            lua_pushstring(lua, names->values[i].name);
            lua_rawseti(lua, -2, names->values[i].value);
        }
        lua_setfield(lua, -2, "enum");
    }
}

/* describe(name) returns the list of a message's fields, or nothing. */
static int
describe(lua_State *lua)
{
    const char *name = luaL_checkstring(lua, 1);

    for (unsigned i = 0; i < G_N_ELEMENTS(messages); i++) {
        if (strcmp(messages[i]->name, name) == 0) {
            lua_newtable(lua);
            for (unsigned k = 0; k < messages[i]->n_fields; k++) {
                push_field(lua, &messages[i]->fields[k]);
                lua_rawseti(lua, -2, k + 1);
            }
            return 1;
        }
    }
    return 0;
}

static void
compile(lua_State *lua, Slice source, const char *file)
{
    if (!sandbox_load(lua, source, file, 1)) {
        lua_error(lua);
    }
    sandbox_use_first_globals(lua);
}

/* Few scripts need protobuf_schema.lua, so it is compiled on demand. */
static int
compile_schema(lua_State *lua)
{
    compile(lua, slice_of(schema_text, sizeof(schema_text)),
            "seedbed/protobuf_schema.lua");
    return 1;
}

int
protobuf_tables_open(lua_State *lua)
{
    compile(lua, slice_of(text, sizeof(text)), "seedbed/protobuf.lua");
    lua_pushcfunction(lua, describe);
    lua_pushcfunction(lua, compile_schema);
    lua_call(lua, 2, 1);
    return 1;
}
