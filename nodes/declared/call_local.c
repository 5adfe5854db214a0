/* SPDX-License-Identifier: Apache-2.0 */
/* The queries that a node answers itself: Local in proto/call.proto. */
#include <inttypes.h>

#include "nodes/declared/call_cluster.h"
#include "nodes/tables/message_json.h"
#include "proto/call.pb-c.h"

/* A page of an export ends when it has so many bytes. */
#define PAGE_SIZE_MAX (128u * 1024)

typedef Seedbed__Call__Status Status;
typedef Seedbed__Call__Field Field;
typedef Seedbed__Call__Type Type;
typedef Seedbed__Call__Description Description;

char *
call_local_mode(const Call *call)
{
    const CallState *state = ((const CallFrame *)call)->state;
    Status status = {0};

    if (state->waited != NULL && state->fill_status != NULL) {
        state->fill_status(state->context, &status);
    }
    return status.mode;
}

OPERATION(status, Seedbed__Call__Nothing)
{
    const CallState *state = ((CallFrame *)call)->state;
    Status out = {
        .digest = call_text(call, "%016" PRIx64, tables_digest(state->tables))};

    if (state->fill_status != NULL) {
        state->fill_status(state->context, &out);
    }
    for (unsigned i = 0; i < state->catalog->table_count; i++) {
        APPEND(&out, tables,
               NEW(Seedbed__Call__TableStatus,
                   .name = (char *)state->catalog->shapes[i].name,
                   .rows = tables_count(state->tables, i),
                   .bytes = tables_bytes(state->tables, i)));
    }
    /* A tenant learns nothing about the load of others. */
    ANSWER(*call->tenant == '\0'
               ? &out
               : NEW(Status, .node = out.node, .leader = out.leader,
                     .term = out.term, .mode = out.mode));
}

/* Returns the number of the first member of the oneof of @field, or 0. */
static uint32_t
oneof_of(const ProtobufCMessageDescriptor *type,
         const ProtobufCFieldDescriptor *field)
{
    const ProtobufCFieldDescriptor *first = type->fields;

    while (first->quantifier_offset != field->quantifier_offset) {
        first++;
    }
    return (field->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0 ? first->id : 0;
}

/* With @full, the types have their names as in Type of proto/call.proto. */
static Field **
describe_fields(Call *call, const ProtobufCMessageDescriptor *type, bool full)
{
    static const char *const scalars[] = {
        "int32",  "sint32",  "sfixed32", "int64",   "sint64", "sfixed64",
        "uint32", "fixed32", "uint64",   "fixed64", "float",  "double",
        "bool",   "enum",    "string",   "bytes"};
    Field **out = call_alloc(call, type->n_fields * sizeof(void *));

    for (unsigned i = 0; i < type->n_fields; i++) {
        const ProtobufCFieldDescriptor *field = &type->fields[i];
        const ProtobufCMessageDescriptor *message = field->descriptor;
        const ProtobufCEnumDescriptor *choice = field->descriptor;
        const char *name = field->type == PROTOBUF_C_TYPE_MESSAGE
                               ? (full ? message->name : message->short_name)
                           : field->type == PROTOBUF_C_TYPE_ENUM
                               ? (full ? choice->name : choice->short_name)
                           : full && message_json_is_duration(field)
                               ? "duration"
                               : scalars[field->type];

        out[i] = NEW(Field, .name = (char *)field->name, .type = (char *)name,
                     .repeated = field->label == PROTOBUF_C_LABEL_REPEATED,
                     .oneof = oneof_of(type, field));
    }
    return out;
}

/* Returns a new type in @out, or NULL if that has the @name already. */
static Type *
new_type(Call *call, Description *out, const char *name)
{
    for (size_t i = 0; i < out->n_types; i++) {
        if (strcmp(out->types[i]->name, name) == 0) {
            return NULL;
        }
    }
    APPEND(out, types, NEW(Type, .name = (char *)name));
    return out->types[out->n_types - 1];
}

static void
add_enum(Call *call, Description *out, const ProtobufCEnumDescriptor *choice)
{
    Type *own = new_type(call, out, choice->name);

    for (unsigned i = 0; own != NULL && i < choice->n_values; i++) {
        g_autofree char *name = g_ascii_strdown(choice->values[i].name, -1);

        APPEND(own, values, call_text(call, "%s", name));
    }
}

/* Adds @type and the types of its fields. */
static void
add_message(Call *call, Description *out,
            const ProtobufCMessageDescriptor *type, bool map)
{
    Type *own = new_type(call, out, type->name);

    if (own == NULL) {
        return;
    }
    own->n_fields = type->n_fields;
    own->fields = describe_fields(call, type, true);
    own->map = map;
    for (unsigned i = 0; i < type->n_fields; i++) {
        const ProtobufCFieldDescriptor *field = &type->fields[i];

        if (field->type == PROTOBUF_C_TYPE_MESSAGE) {
            add_message(call, out, field->descriptor,
                        message_json_is_map(field));
        } else if (field->type == PROTOBUF_C_TYPE_ENUM) {
            add_enum(call, out, field->descriptor);
        }
    }
}

static void
add_settings(Call *call, Description *out, const Declared *service)
{
    static char *const kinds[] = {
        [CONFIG_COUNT] = "count",       [CONFIG_SWITCH] = "switch",
        [CONFIG_DURATION] = "duration", [CONFIG_SIZE] = "size",
        [CONFIG_FRACTION] = "fraction", [CONFIG_TEXT] = "text"};

    for (unsigned i = 0; i < G_N_ELEMENTS(service->settings) &&
                         service->settings[i].name != NULL;
         i++) {
        const DeclaredSetting *one = &service->settings[i];

        APPEND(out, settings,
               NEW(Seedbed__Call__Setting,
                   .name = call_text(call, "%s_%s", service->name, one->name),
                   .kind = kinds[one->kind], .min = one->min, .max = one->max));
    }
}

OPERATION(describe, Seedbed__Call__Describe)
{
    const CallState *state = ((CallFrame *)call)->state;
    Description out = {0};

    for (unsigned i = 0; i < state->catalog->operation_count; i++) {
        const CatalogOperation *one = &state->catalog->operations[i];

        if ((state->disabled >> one->number & 1) != 0) {
            continue;
        }
        APPEND(
            &out, operations,
            NEW(Seedbed__Call__Operation, .name = one->name,
                .query = one->query, .n_request = one->request->n_fields,
                .request = describe_fields(call, one->request, false),
                .n_answer = one->answer->n_fields,
                .answer = describe_fields(call, one->answer, false),
                .request_type = (char *)one->request->name,
                .answer_type = (char *)one->answer->name,
                .tenants = one->service->tenants && one->role != ROLE_ADMIN));
        if (in->details) {
            add_message(call, &out, one->request, false);
            add_message(call, &out, one->answer, false);
        }
    }
    for (unsigned i = 0; in->details && i < state->catalog->service_count;
         i++) {
        add_settings(call, &out, state->catalog->services[i]);
    }
    ANSWER(&out);
}

/* Appends field @number of @row as CSV (RFC 4180): a string as it is, all else
 * as in JSON, and nothing if it is absent. */
static void
write_cell(GString *out, ProtobufCMessage *row, unsigned number)
{
    const ProtobufCMessageDescriptor *type = row->descriptor;
    const ProtobufCFieldDescriptor *field = &type->fields[number];
    bool single = field->label != PROTOBUF_C_LABEL_REPEATED;
    ProtobufCMessageDescriptor alone = *type;
    g_autoptr(GString) cell = g_string_new(NULL);

    alone.fields = field;
    alone.n_fields = 1;
    row->descriptor = &alone;
    message_json_write(row, cell);
    row->descriptor = type;
    if (strchr(cell->str, ':') == NULL) {
        return;
    }
    g_string_erase(cell, 0, strchr(cell->str, ':') + 1 - cell->str);
    g_string_truncate(cell, cell->len - 1);
    if (single && field->type == PROTOBUF_C_TYPE_STRING) {
        g_autofree char *valid =
            g_utf8_make_valid(G_STRUCT_MEMBER(char *, row, field->offset), -1);

        g_string_assign(cell, valid);
    } else if (single && field->type != PROTOBUF_C_TYPE_MESSAGE) {
        g_string_append(out, cell->str); /* it has no quotes inside */
        return;
    }
    g_string_replace(cell, "\"", "\"\"", 0);
    g_string_append_printf(out, "\"%s\"", cell->str);
}

/* Returns the number of the table @name. */
static unsigned
need_table(Call *call, const char *name)
{
    const Catalog *catalog = ((CallFrame *)call)->state->catalog;
    const char *all = "";

    for (unsigned i = 0; i < catalog->table_count; i++) {
        if (strcmp(catalog->shapes[i].name, name) == 0) {
            return i;
        }
        all = call_text(call, "%s%s %s", all, i > 0 ? "," : "",
                        catalog->shapes[i].name);
    }
    call_fail(call, "not_found", "no such table, expected one of%s", all);
}

/* Returns @row packed with only the fields of its key. */
static Slice
pack_key(Arena *arena, const TableShape *shape, ProtobufCMessage *row)
{
    g_auto(GStrv) names = g_strsplit(shape->key, " ", -1);
    ProtobufCFieldDescriptor fields[4];
    ProtobufCMessageDescriptor key = *shape->row;

    key.fields = fields;
    for (key.n_fields = 0; names[key.n_fields] != NULL; key.n_fields++) {
        g_assert(key.n_fields < G_N_ELEMENTS(fields));
        fields[key.n_fields] = *protobuf_c_message_descriptor_get_field_by_name(
            shape->row, names[key.n_fields]);
    }
    row->descriptor = &key;
    return arena_pack(arena, &key, row);
}

OPERATION(export, Seedbed__Call__Export, .role = ROLE_ADMIN)
{
    CallState *state = ((CallFrame *)call)->state;
    unsigned table = need_table(call, in->table);
    const ProtobufCMessageDescriptor *type = state->catalog->shapes[table].row;
    Slice after = slice_of(in->after.data, in->after.len);
    void *row =
        after.size > 0 ? arena_unpack(&state->arena, type, after) : NULL;
    TableScan *scan =
        tables_scan_after(state->tables, table, row, &state->arena);
    Seedbed__Call__Exported out = {0};
    GString *csv;

    REQUIRE(row != NULL || after.size == 0, "invalid", "after is malformed");
    csv = g_string_new(NULL);
    for (unsigned i = 0; row == NULL && i < type->n_fields; i++) {
        g_string_append_printf(csv, "%s%c", type->fields[i].name,
                               i + 1 < type->n_fields ? ',' : '\n');
    }
    while (out.after.len == 0 && (row = tables_next(scan)) != NULL) {
        for (unsigned i = 0; i < type->n_fields; i++) {
            write_cell(csv, row, i);
            g_string_append_c(csv, i + 1 < type->n_fields ? ',' : '\n');
        }
        if (csv->len >= PAGE_SIZE_MAX) {
            after =
                pack_key(&state->arena, &state->catalog->shapes[table], row);
            out.after =
                (ProtobufCBinaryData){after.size, (uint8_t *)after.data};
        }
    }
    out.csv = csv->str;
    /* ANSWER() would refuse a page with a very large row. */
    ((CallFrame *)call)->outcome.bytes =
        arena_pack(&state->arena, &seedbed__call__exported__descriptor, &out);
    g_string_free(csv, TRUE);
}

const Declared call_local = {.name = "cluster",
                             .queries = &seedbed__call__local__descriptor,
                             .operations = &declared_operations,
                             .tenants = true,
                             .private_rows = true};
