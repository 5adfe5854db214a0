/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and writes the wire format directly. The structures of protobuf-c are
 * not used, because a Lua error would leak them. */
#include "nodes/lua/protobuf_tables.h"

#include "nodes/lua/json_tables.h"
#include "nodes/lua/text_builder.h"
#include "nodes/packed.h"

typedef ProtobufCMessageDescriptor Type;
typedef ProtobufCFieldDescriptor Field;

#define MESSAGE(descriptor) extern const Type descriptor;
#include "proto/messages.def"
#undef MESSAGE
#define MESSAGE(descriptor) &(descriptor),
static const Type *const built_in[] = {
#include "proto/messages.def"
};

/* How a type of field is packed, and the range of its integers. Lua's negative
 * integers stand for the upper half of an unsigned type with 64 bits. */
static const struct {
    unsigned wire;
    int64_t min, max;
} formats[] = {
    [PROTOBUF_C_TYPE_INT32] = {PACKED_VARINT, INT32_MIN, INT32_MAX},
    [PROTOBUF_C_TYPE_SINT32] = {PACKED_VARINT, INT32_MIN, INT32_MAX},
    [PROTOBUF_C_TYPE_SFIXED32] = {PACKED_FIXED32, INT32_MIN, INT32_MAX},
    [PROTOBUF_C_TYPE_INT64] = {PACKED_VARINT, INT64_MIN, INT64_MAX},
    [PROTOBUF_C_TYPE_SINT64] = {PACKED_VARINT, INT64_MIN, INT64_MAX},
    [PROTOBUF_C_TYPE_SFIXED64] = {PACKED_FIXED64, INT64_MIN, INT64_MAX},
    [PROTOBUF_C_TYPE_UINT32] = {PACKED_VARINT, 0, UINT32_MAX},
    [PROTOBUF_C_TYPE_FIXED32] = {PACKED_FIXED32, 0, UINT32_MAX},
    [PROTOBUF_C_TYPE_UINT64] = {PACKED_VARINT, INT64_MIN, INT64_MAX},
    [PROTOBUF_C_TYPE_FIXED64] = {PACKED_FIXED64, INT64_MIN, INT64_MAX},
    [PROTOBUF_C_TYPE_FLOAT] = {PACKED_FIXED32, 0, 0},
    [PROTOBUF_C_TYPE_DOUBLE] = {PACKED_FIXED64, 0, 0},
    [PROTOBUF_C_TYPE_BOOL] = {PACKED_VARINT, 0, 0},
    [PROTOBUF_C_TYPE_ENUM] = {PACKED_VARINT, INT32_MIN, INT32_MAX},
    [PROTOBUF_C_TYPE_STRING] = {PACKED_BYTES, 0, 0},
    [PROTOBUF_C_TYPE_BYTES] = {PACKED_BYTES, 0, 0},
    [PROTOBUF_C_TYPE_MESSAGE] = {PACKED_BYTES, 0, 0},
};

/* The bits of a number as they are packed. */
typedef union Bits {
    uint64_t wide;
    double real;
} Bits;
typedef union ShortBits {
    uint32_t wide;
    float real;
} ShortBits;

static void read_message(lua_State *lua, const Type *type, Slice bytes,
                         unsigned depth);
static void write_message(TextBuilder *out, const Type *type, unsigned depth);

static bool
in_oneof(const Field *field)
{
    return (field->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0;
}

static bool
exclude_each_other(const Field *a, const Field *b)
{
    return a != b && in_oneof(a) && in_oneof(b) &&
           a->quantifier_offset == b->quantifier_offset;
}

/* Returns true if an absent @field means zero or the empty string. */
static bool
has_default(const Field *field)
{
    return field->label == PROTOBUF_C_LABEL_NONE && !in_oneof(field) &&
           field->type != PROTOBUF_C_TYPE_MESSAGE;
}

/* Pushes @field of the table at the top, and returns its Lua type. */
static int
get_field(lua_State *lua, const Field *field)
{
    lua_pushstring(lua, field->name);
    return lua_rawget(lua, -2);
}

static void
push_number(lua_State *lua, const Field *field, uint64_t bits)
{
    const ProtobufCEnumValue *named = NULL;

    if (formats[field->type].max == INT32_MAX ||
        formats[field->type].max == UINT32_MAX) {
        bits = (uint32_t)bits;
    }
    if (field->type == PROTOBUF_C_TYPE_SINT32 ||
        field->type == PROTOBUF_C_TYPE_SINT64) {
        bits = bits >> 1 ^ (0 - (bits & 1));
    } else if (formats[field->type].min == INT32_MIN) {
        bits = (uint64_t)(int64_t)(int32_t)bits;
    }
    if (field->type == PROTOBUF_C_TYPE_ENUM) {
        named = protobuf_c_enum_descriptor_get_value(field->descriptor,
                                                     (int32_t)bits);
    }
    if (named != NULL) {
        lua_pushstring(lua, named->name);
    } else if (field->type == PROTOBUF_C_TYPE_BOOL) {
        lua_pushboolean(lua, bits != 0);
    } else if (field->type == PROTOBUF_C_TYPE_FLOAT) {
        lua_pushnumber(lua, (double)(ShortBits){.wide = (uint32_t)bits}.real);
    } else if (field->type == PROTOBUF_C_TYPE_DOUBLE) {
        lua_pushnumber(lua, (Bits){.wide = bits}.real);
    } else {
        lua_pushinteger(lua, (lua_Integer)bits);
    }
}

/* Pushes a message whose fields have their defaults. */
static void
push_empty(lua_State *lua, const Type *type)
{
    lua_createtable(lua, 0, (int)type->n_fields);
    for (unsigned i = 0; i < type->n_fields; i++) {
        const Field *field = &type->fields[i];

        if (field->label == PROTOBUF_C_LABEL_REPEATED) {
            json_tables_push_list(lua);
        } else if (!has_default(field)) {
            continue;
        } else if (formats[field->type].wire == PACKED_BYTES) {
            lua_pushliteral(lua, "");
        } else {
            push_number(lua, field, 0);
        }
        lua_setfield(lua, -2, field->name);
    }
}

/* Pushes the next value of @field. If a single message comes twice, it is
 * merged with the one in the table at the top. */
static void
read_value(lua_State *lua, const Field *field, PackedReader *reader,
           unsigned depth)
{
    unsigned wire = formats[field->type].wire;
    Slice bytes;

    if (wire == PACKED_VARINT) {
        push_number(lua, field, packed_get_varint(reader));
    } else if (wire == PACKED_FIXED64) {
        push_number(lua, field, packed_get_fixed64(reader));
    } else if (wire == PACKED_FIXED32) {
        const uint8_t *at = reader->at;
        uint32_t bits = 0;

        packed_skip(reader, wire);
        memcpy(&bits, at, (size_t)(reader->at - at));
        push_number(lua, field, GUINT32_FROM_LE(bits));
    } else if (field->type != PROTOBUF_C_TYPE_MESSAGE) {
        bytes = packed_get_bytes(reader);
        lua_pushlstring(lua, (const char *)bytes.data, bytes.size);
    } else {
        if (get_field(lua, field) == LUA_TNIL) {
            lua_pop(lua, 1);
            push_empty(lua, field->descriptor);
        }
        read_message(lua, field->descriptor, packed_get_bytes(reader),
                     depth + 1);
    }
}

/* Appends one value, or a run of packed ones, to the list at the top. */
static void
read_elements(lua_State *lua, const Field *field, PackedReader *reader,
              bool packed, unsigned depth)
{
    PackedReader run;

    if (!packed) {
        read_value(lua, field, reader, depth);
        lua_rawseti(lua, -2, (lua_Integer)lua_rawlen(lua, -2) + 1);
        return;
    }
    run = packed_reader(packed_get_bytes(reader));
    while (!run.bad && run.at < run.end) {
        read_elements(lua, field, &run, false, depth);
    }
    reader->bad |= run.bad;
}

/* Reads @bytes into the table at the top. */
static void
read_message(lua_State *lua, const Type *type, Slice bytes, unsigned depth)
{
    PackedReader reader = packed_reader(bytes);
    uint32_t tag;

    luaL_checkstack(lua, 8, NULL);
    reader.bad = depth > PROTOBUF_TABLES_DEPTH_MAX;
    while ((tag = packed_get_tag(&reader)) != 0) {
        const Field *field =
            protobuf_c_message_descriptor_get_field(type, tag >> 3);
        bool fits = field != NULL && (tag & 7) == formats[field->type].wire;

        if (field == NULL) {
            packed_skip(&reader, tag);
        } else if (field->label == PROTOBUF_C_LABEL_REPEATED &&
                   (fits || (tag & 7) == PACKED_BYTES)) {
            (void)get_field(lua, field);
            read_elements(lua, field, &reader, !fits, depth);
            lua_pop(lua, 1);
        } else if (fits) {
            read_value(lua, field, &reader, depth);
            lua_setfield(lua, -2, field->name);
            for (unsigned i = 0; in_oneof(field) && i < type->n_fields; i++) {
                if (exclude_each_other(field, &type->fields[i])) {
                    lua_pushnil(lua);
                    lua_setfield(lua, -2, type->fields[i].name);
                }
            }
        } else {
            reader.bad = true;
        }
    }
    if (reader.bad) {
        luaL_error(lua, "the bytes are not a message %s", type->name);
    }
}

void
protobuf_tables_decode(lua_State *lua, const Type *type, Slice bytes)
{
    luaL_checkstack(lua, 8, NULL);
    push_empty(lua, type);
    read_message(lua, type, bytes, 0);
}

/* Raises an error about the value at the top unless @right is true. */
static void
expect(lua_State *lua, bool right, const Type *type, const Field *field,
       const char *what)
{
    if (!right) {
        bool shown = lua_isstring(lua, -1) && lua_rawlen(lua, -1) < 40;

        luaL_error(lua, "%s.%s: expected %s, found %s", type->name, field->name,
                   what,
                   shown ? lua_tostring(lua, -1) : luaL_typename(lua, -1));
    }
}

/* Returns the number, boolean or name at the top as it is packed. */
static uint64_t
to_bits(lua_State *lua, const Type *type, const Field *field)
{
    int given = lua_type(lua, -1), whole = false;
    int64_t value = given == LUA_TNUMBER ? lua_tointegerx(lua, -1, &whole) : 0;
    const ProtobufCEnumValue *named;

    if (field->type == PROTOBUF_C_TYPE_BOOL) {
        expect(lua, given == LUA_TBOOLEAN, type, field, "true or false");
        return (uint64_t)lua_toboolean(lua, -1);
    }
    if (field->type == PROTOBUF_C_TYPE_FLOAT ||
        field->type == PROTOBUF_C_TYPE_DOUBLE) {
        expect(lua, given == LUA_TNUMBER, type, field, "a number");
        return field->type == PROTOBUF_C_TYPE_DOUBLE
                   ? (Bits){.real = lua_tonumber(lua, -1)}.wide
                   : (ShortBits){.real = (float)lua_tonumber(lua, -1)}.wide;
    }
    if (field->type == PROTOBUF_C_TYPE_ENUM && given == LUA_TSTRING) {
        named = protobuf_c_enum_descriptor_get_value_by_name(
            field->descriptor, lua_tostring(lua, -1));
        expect(lua, named != NULL, type, field, "a name of its enum");
        return named != NULL ? (uint64_t)(int64_t)named->value : 0;
    }
    expect(lua,
           whole && value >= formats[field->type].min &&
               value <= formats[field->type].max,
           type, field, "an integer in the range of its type");
    return field->type == PROTOBUF_C_TYPE_SINT32 ||
                   field->type == PROTOBUF_C_TYPE_SINT64
               ? (uint64_t)value << 1 ^ (value < 0 ? UINT64_MAX : 0)
               : (uint64_t)value;
}

static void
put_varint(TextBuilder *out, uint64_t value)
{
    packed_put_varint(text_builder_grow(out, packed_varint_size(value)), value);
}

/* Inserts the number of bytes since @start before them. */
static void
put_length(TextBuilder *out, size_t start)
{
    size_t size = out->size - start, prefix = packed_varint_size(size);

    (void)text_builder_grow(out, prefix);
    memmove(out->data + start + prefix, out->data + start, size);
    packed_put_varint(out->data + start, size);
}

/* Writes the value at the top without a tag. Returns false if it is zero or
 * empty. */
static bool
write_value(TextBuilder *out, const Type *type, const Field *field,
            unsigned depth)
{
    lua_State *lua = out->lua;
    unsigned wire = formats[field->type].wire;
    size_t start = out->size;
    uint64_t bits;

    if (field->type == PROTOBUF_C_TYPE_MESSAGE) {
        expect(lua, lua_istable(lua, -1), type, field, "a table");
        expect(lua, depth < PROTOBUF_TABLES_DEPTH_MAX, type, field,
               "less nesting");
        write_message(out, field->descriptor, depth + 1);
        put_length(out, start);
        return true;
    }
    if (wire == PACKED_BYTES) {
        expect(lua, lua_type(lua, -1) == LUA_TSTRING, type, field, "a string");
        put_varint(out, lua_rawlen(lua, -1));
        text_builder_add(out, lua_tostring(lua, -1), lua_rawlen(lua, -1));
        return lua_rawlen(lua, -1) > 0;
    }
    bits = to_bits(lua, type, field);
    if (wire == PACKED_VARINT) {
        put_varint(out, bits);
    } else {
        bits = GUINT64_TO_LE(bits);
        text_builder_add(out, &bits, wire == PACKED_FIXED32 ? 4 : 8);
    }
    return bits != 0;
}

static void
write_list(TextBuilder *out, const Type *type, const Field *field,
           unsigned depth)
{
    lua_State *lua = out->lua;
    bool packed = (field->flags & PROTOBUF_C_FIELD_FLAG_PACKED) != 0;
    lua_Integer count;
    size_t start;

    expect(lua, lua_istable(lua, -1), type, field, "a list");
    sandbox_push_keys(lua, lua_gettop(lua));
    count = (lua_Integer)lua_rawlen(lua, -1);
    lua_pop(lua, 1);
    if (packed && count > 0) {
        put_varint(out, PACKED_TAG(field->id, PACKED_BYTES));
    }
    start = out->size;
    for (lua_Integer i = 1; i <= count; i++) {
        if (!packed) {
            put_varint(out, PACKED_TAG(field->id, formats[field->type].wire));
        }
        expect(lua, lua_rawgeti(lua, -1, i) != LUA_TNIL, type, field,
               "a list without gaps or other keys");
        (void)write_value(out, type, field, depth);
        lua_pop(lua, 1);
    }
    if (packed && count > 0) {
        put_length(out, start);
    }
}

/* Raises an error if a key of the table at the top is no field of @type. */
static void
check_names(lua_State *lua, const Type *type)
{
    sandbox_push_keys(lua, lua_gettop(lua));
    for (lua_Integer i = 1; lua_rawgeti(lua, -1, i) != LUA_TNIL; i++) {
        if (lua_type(lua, -1) != LUA_TSTRING ||
            strlen(lua_tostring(lua, -1)) != lua_rawlen(lua, -1) ||
            protobuf_c_message_descriptor_get_field_by_name(
                type, lua_tostring(lua, -1)) == NULL) {
            luaL_error(lua, "%s has no field %s", type->name,
                       sandbox_to_text(lua, -1, NULL));
        }
        lua_pop(lua, 1);
    }
    lua_pop(lua, 2);
}

/* Writes the table at the top. */
static void
write_message(TextBuilder *out, const Type *type, unsigned depth)
{
    lua_State *lua = out->lua;
    const Field *end = type->fields + type->n_fields;

    luaL_checkstack(lua, 12, NULL);
    check_names(lua, type);
    for (const Field *field = type->fields; field < end; field++) {
        size_t start = out->size;

        if (get_field(lua, field) == LUA_TNIL) {
            expect(lua, field->label != PROTOBUF_C_LABEL_REQUIRED, type, field,
                   "a value");
            lua_pop(lua, 1);
            continue;
        }
        if (field->label == PROTOBUF_C_LABEL_REPEATED) {
            write_list(out, type, field, depth);
        } else {
            put_varint(out, PACKED_TAG(field->id, formats[field->type].wire));
            if (!write_value(out, type, field, depth) && has_default(field)) {
                out->size = start;
            }
        }
        lua_pop(lua, 1);
        for (const Field *other = field; in_oneof(field) && other < end;
             other++) {
            if (get_field(lua, other) != LUA_TNIL &&
                exclude_each_other(field, other)) {
                luaL_error(lua, "%s cannot have both %s and %s", type->name,
                           field->name, other->name);
            }
            lua_pop(lua, 1);
        }
    }
}

Slice
protobuf_tables_encode(lua_State *lua, const Type *type, int index)
{
    TextBuilder out;

    g_assert(lua_istable(lua, index));
    index = lua_absindex(lua, index);
    luaL_checkstack(lua, 2, NULL);
    text_builder_begin(&out, lua);
    lua_pushvalue(lua, index);
    write_message(&out, type, 0);
    text_builder_end(&out);
    return slice_of(lua_tostring(lua, -1), out.size);
}

/* Returns the type that the first argument names. The upvalue has all types by
 * their names. */
static const Type *
check_type(lua_State *lua)
{
    const char *name = luaL_checkstring(lua, 1);

    if (lua_getfield(lua, lua_upvalueindex(1), name) == LUA_TNIL) {
        luaL_error(lua,
                   "there is no message %s (a name is like "
                   "seedbed.kv.Request)",
                   name);
    }
    return lua_touserdata(lua, -1);
}

static int
decode(lua_State *lua)
{
    size_t size;
    const char *bytes = luaL_checklstring(lua, 2, &size);

    protobuf_tables_decode(lua, check_type(lua), slice_of(bytes, size));
    return 1;
}

static int
encode(lua_State *lua)
{
    luaL_checktype(lua, 2, LUA_TTABLE);
    (void)protobuf_tables_encode(lua, check_type(lua), 2);
    return 1;
}

int
protobuf_tables_open(lua_State *lua)
{
    static const luaL_Reg functions[] = {
        {"decode", decode}, {"encode", encode}, {NULL, NULL}};

    luaL_newlibtable(lua, functions);
    lua_createtable(lua, 0, G_N_ELEMENTS(built_in));
    for (unsigned i = 0; i < G_N_ELEMENTS(built_in); i++) {
        lua_pushlightuserdata(lua, (void *)built_in[i]);
        lua_setfield(lua, -2, built_in[i]->name);
    }
    luaL_setfuncs(lua, functions, 1);
    return 1;
}
