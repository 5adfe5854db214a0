/* SPDX-License-Identifier: Apache-2.0 */
/* The reader parses the text into a tree in the arena, and converts the tree.
 * It leaves with longjmp() at the first mistake. */
#include "nodes/tables/message_json.h"

#include <float.h>
#include <inttypes.h>
#include <math.h>
#include <setjmp.h>
#include <string.h>

#include "nodes/quantity.h"
#include "nodes/tables/json_tokens.h"

/* Of a Json. Readers need the other levels for the messages around it. */
#define VALUE_DEPTH_MAX 80u

#define EXACT_MAX 9007199254740992.0 /* doubles lose integers from here on */

typedef ProtobufCFieldDescriptor Field;

typedef struct Value {
    TokenKind kind;
    unsigned count; /* of its items or members */
    char *text;     /* of a value without items */
    char *name;     /* of a member; otherwise NULL */
    struct Value *parent, *first, *next;
} Value;

typedef struct Reader {
    JsonTokens text;
    Arena *arena;
    GString *json; /* NULL, or the text of the last Json */
    char *error;
    size_t error_size;
    jmp_buf failed;
} Reader;

/* The size of a value of each type. Integers also have their range. */
static const struct {
    size_t size;
    uint64_t below, above; /* the largest distances from 0 */
} types[] = {
    [PROTOBUF_C_TYPE_INT32... PROTOBUF_C_TYPE_SFIXED32] = {4, 1u << 31,
                                                           INT32_MAX},
    [PROTOBUF_C_TYPE_INT64...
        PROTOBUF_C_TYPE_SFIXED64] = {8, 1ull << 63, INT64_MAX},
    [PROTOBUF_C_TYPE_UINT32... PROTOBUF_C_TYPE_FIXED32] = {4, 0, UINT32_MAX},
    [PROTOBUF_C_TYPE_UINT64... PROTOBUF_C_TYPE_FIXED64] = {8, 0, UINT64_MAX},
    [PROTOBUF_C_TYPE_FLOAT] = {.size = sizeof(float)},
    [PROTOBUF_C_TYPE_DOUBLE] = {.size = sizeof(double)},
    [PROTOBUF_C_TYPE_BOOL] = {.size = sizeof(protobuf_c_boolean)},
    [PROTOBUF_C_TYPE_ENUM] = {4, 1u << 31, INT32_MAX},
    [PROTOBUF_C_TYPE_STRING] = {.size = sizeof(char *)},
    [PROTOBUF_C_TYPE_BYTES] = {.size = sizeof(ProtobufCBinaryData)},
    [PROTOBUF_C_TYPE_MESSAGE] = {.size = sizeof(void *)},
};

static void *read_message(Reader *reader,
                          const ProtobufCMessageDescriptor *type, Value *value);

/* A shared object may have its own copy of the descriptor. */
static bool
is_json(const ProtobufCMessageDescriptor *type)
{
    return type->n_fields == 1 && strcmp(type->name, "seedbed.call.Json") == 0;
}

/* Descriptors do not mark maps. protoc gives them such a nested type. */
bool
message_json_is_map(const Field *field)
{
    const ProtobufCMessageDescriptor *entry = field->descriptor;

    return field->type == PROTOBUF_C_TYPE_MESSAGE && entry->n_fields == 2 &&
           strcmp(entry->fields[0].name, "key") == 0 &&
           strcmp(entry->fields[1].name, "value") == 0 &&
           g_str_has_suffix(entry->name, "Entry") &&
           strlen(strrchr(entry->name, '.') ?: "") +
                   strlen(entry->package_name) <
               strlen(entry->name) &&
           entry->fields[0].type != PROTOBUF_C_TYPE_MESSAGE;
}

/* Descriptors have no options, so a duration is known by its name. */
bool
message_json_is_duration(const Field *field)
{
    static const char *const names[] = {"duration", "interval", "lease",
                                        "timeout",  "ttl",      "wait",
                                        "within",   NULL};

    return field->type == PROTOBUF_C_TYPE_UINT64 &&
           (g_strv_contains(names, field->name) ||
            g_str_has_suffix(field->name, "_ns"));
}

/* Reading */

static void
fail(void *context, const char *error)
{
    Reader *reader = context;

    g_strlcpy(reader->error, error, reader->error_size);
    longjmp(reader->failed, 1);
}

/* Appends a text such as "bids[2].amount". */
static void
append_path(GString *out, const Value *value)
{
    unsigned place = 0;

    if (value->parent == NULL) {
        return;
    }
    append_path(out, value->parent);
    if (value->name != NULL) {
        g_string_append_printf(out, "%s%.40s", out->len > 0 ? "." : "",
                               value->name);
        return;
    }
    for (Value *item = value->parent->first; item != value; item = item->next) {
        place++;
    }
    g_string_append_printf(out, "[%u]", place);
}

G_GNUC_NORETURN G_GNUC_PRINTF(3, 4) static void refuse(Reader *reader,
                                                       const Value *value,
                                                       const char *format, ...)
{
    GString *line = g_string_new(NULL);
    va_list arguments;

    append_path(line, value);
    g_string_append(line, line->len > 0 ? ": " : "");
    va_start(arguments, format);
    g_string_append_vprintf(line, format, arguments);
    va_end(arguments);
    for (char *at = line->str; *at != '\0'; at++) {
        *at = g_ascii_isprint(*at) ? *at : '?';
    }
    g_strlcpy(reader->error, line->str, reader->error_size);
    g_string_free(line, true);
    longjmp(reader->failed, 1);
}

static void
expect(Reader *reader, const Value *value, bool found, const char *what)
{
    if (!found) {
        refuse(reader, value, "expected %s", what);
    }
}

static char *
copy_token(Reader *reader, const Value *value, Slice token)
{
    char *text = arena_alloc(reader->arena, token.size + 1);
    size_t size = json_tokens_unescape(token, text);

    expect(reader, value, strlen(text) == size, "text without NUL");
    return text;
}

static void
parse(Reader *reader, Value *value)
{
    Slice token;
    Value **end = &value->first;
    bool object;

    value->kind = json_tokens_value(&reader->text, &token);
    object = value->kind == TOKEN_OBJECT;
    if (!object && value->kind != TOKEN_LIST) {
        value->text = copy_token(reader, value, token);
        return;
    }
    while (json_tokens_more(&reader->text, value->count == 0,
                            object ? &token : NULL)) {
        Value *item = *end = arena_alloc(reader->arena, sizeof(Value));

        end = &item->next;
        value->count++;
        item->parent = value;
        item->name = object ? copy_token(reader, value, token) : NULL;
        parse(reader, item);
    }
}

static int
compare_names(const void *left, const void *right, G_GNUC_UNUSED void *unused)
{
    return strcmp((*(Value *const *)left)->name,
                  (*(Value *const *)right)->name);
}

/* Orders the members of @object by their names, which must differ. */
static void
sort_members(Reader *reader, Value *object)
{
    Value **all, *member = object->first;

    expect(reader, object, object->kind == TOKEN_OBJECT, "an object");
    all = arena_alloc(reader->arena, (object->count + 1) * sizeof(Value *));
    for (unsigned i = 0; member != NULL; member = member->next) {
        all[i++] = member;
    }
    g_qsort_with_data(all, (int)object->count, sizeof(Value *), compare_names,
                      NULL);
    object->first = all[0];
    for (; *all != NULL; all++) {
        all[0]->next = all[1];
        expect(reader, all[0],
               all[1] == NULL || compare_names(all, all + 1, NULL) != 0,
               "this name only once");
    }
}

static double
read_double(Reader *reader, const Value *value, double largest)
{
    double number;

    expect(reader, value, value->kind == TOKEN_NUMBER, "a number");
    number = g_ascii_strtod(value->text, NULL);
    expect(reader, value, fabs(number) <= largest, "a smaller number");
    return number;
}

static bool
is_exact_integer(double number)
{
    return fabs(number) < EXACT_MAX && number == (double)(int64_t)number;
}

/* Appends the one text that stands for @value to reader->json. */
static void
normalize(Reader *reader, Value *value)
{
    GString *out = reader->json;
    bool object = value->kind == TOKEN_OBJECT;

    if (value->kind == TOKEN_STRING) {
        json_tokens_put_string(json_tokens_append, out,
                               slice_text(value->text));
    } else if (value->kind == TOKEN_NUMBER &&
               (strpbrk(value->text, ".eE") ||
                strcmp(value->text, "-0") == 0)) {
        double number = read_double(reader, value, DBL_MAX);

        if (is_exact_integer(number)) {
            g_string_append_printf(out, "%" PRId64, (int64_t)number);
        } else {
            json_tokens_put_float(json_tokens_append, out, number);
        }
    } else if (value->text != NULL) {
        g_string_append(out, value->text);
    } else {
        if (object) {
            sort_members(reader, value);
        }
        g_string_append_c(out, object ? '{' : '[');
        for (Value *item = value->first; item != NULL; item = item->next) {
            if (object) {
                json_tokens_put_string(json_tokens_append, out,
                                       slice_text(item->name));
                g_string_append_c(out, ':');
            }
            normalize(reader, item);
            json_tokens_append(out, ",", item->next != NULL);
        }
        g_string_append_c(out, object ? '}' : ']');
    }
}

static void
read_integer(Reader *reader, ProtobufCType type, const Value *value, void *to)
{
    const char *text = value->text ?: "", *digits = text + (*text == '-');
    uint64_t distance = 0;
    bool good = *digits != '\0';

    for (const char *at = digits; good && *at != '\0'; at++) {
        good = *at >= '0' && *at <= '9' &&
               !__builtin_mul_overflow(distance, 10, &distance) &&
               !__builtin_add_overflow(distance, *at - '0', &distance);
    }
    if (!good && value->kind == TOKEN_NUMBER) {
        double number = g_ascii_strtod(digits, NULL); /* such as 1e9 or 5.0 */

        good = is_exact_integer(number);
        distance = good ? (uint64_t)number : 0;
    }
    if (!good ||
        distance > (digits > text ? types[type].below : types[type].above)) {
        refuse(reader, value,
               "expected an integer from %" PRId64 " to %" PRIu64,
               (int64_t)-types[type].below, types[type].above);
    }
    distance = digits > text ? -distance : distance;
    if (types[type].size == 4) {
        *(uint32_t *)to = (uint32_t)distance;
    } else {
        *(uint64_t *)to = distance;
    }
}

static int
read_enum(Reader *reader, const ProtobufCEnumDescriptor *type,
          const Value *value)
{
    char names[200] = "";

    for (unsigned i = 0; i < type->n_value_names; i++) {
        const ProtobufCEnumValueIndex *item = &type->values_by_name[i];

        if (value->kind == TOKEN_STRING &&
            g_ascii_strcasecmp(item->name, value->text) == 0) {
            return type->values[item->index].value;
        }
    }
    for (unsigned i = 0; i < type->n_values; i++) {
        g_strlcat(names, i > 0 ? ", " : "", sizeof(names));
        g_strlcat(names, type->values[i].name, sizeof(names));
    }
    for (char *at = names; *at != '\0'; at++) {
        *at = g_ascii_tolower(*at);
    }
    refuse(reader, value, "expected one of %s", names);
}

static ProtobufCBinaryData
read_bytes(Reader *reader, const Value *value)
{
    char *text = value->kind == TOKEN_STRING ? value->text : "?";
    size_t size = strlen(text), padding;

    padding = size - strspn(text, G_CSET_A_2_Z G_CSET_a_2_z G_CSET_DIGITS "+/");
    expect(reader, value,
           size % 4 == 0 && padding <= 2 &&
               strspn(text + size - padding, "=") == padding,
           "a string in base64");
    if (size > 0) {
        g_base64_decode_inplace(text, &size);
    }
    return (ProtobufCBinaryData){size, (uint8_t *)text};
}

/* Reads one value of @field into @to. */
static void
read_item(Reader *reader, const Field *field, Value *value, void *to)
{
    switch (field->type) {
    case PROTOBUF_C_TYPE_FLOAT:
        *(float *)to = (float)read_double(reader, value, FLT_MAX);
        break;
    case PROTOBUF_C_TYPE_DOUBLE:
        *(double *)to = read_double(reader, value, DBL_MAX);
        break;
    case PROTOBUF_C_TYPE_BOOL:
        *(protobuf_c_boolean *)to = g_strcmp0(value->text, "true") == 0;
        expect(reader, value,
               *(protobuf_c_boolean *)to ||
                   g_strcmp0(value->text, "false") == 0,
               "true or false");
        break;
    case PROTOBUF_C_TYPE_STRING:
        expect(reader, value, value->kind == TOKEN_STRING, "a string");
        *(char **)to = value->text;
        break;
    case PROTOBUF_C_TYPE_BYTES:
        *(ProtobufCBinaryData *)to = read_bytes(reader, value);
        break;
    case PROTOBUF_C_TYPE_MESSAGE:
        *(void **)to = read_message(reader, field->descriptor, value);
        break;
    case PROTOBUF_C_TYPE_ENUM:
        *(int *)to = read_enum(reader, field->descriptor, value);
        break;
    default:
        if (message_json_is_duration(field) && value->kind == TOKEN_STRING &&
            value->text[strspn(value->text, G_CSET_DIGITS)] != '\0') {
            expect(reader, value, quantity_duration(value->text, to, NULL),
                   "nanoseconds, or a duration such as \"5 s\"");
        } else {
            read_integer(reader, field->type, value, to);
        }
    }
}

static void *
new_message(Reader *reader, const ProtobufCMessageDescriptor *type)
{
    void *message = arena_alloc(reader->arena, type->sizeof_message);

    protobuf_c_message_init(type, message);
    return message;
}

static void *
read_entry(Reader *reader, const ProtobufCMessageDescriptor *type, Value *value)
{
    char *entry = new_message(reader, type);
    Value key = {TOKEN_STRING, .text = value->name, .name = value->name,
                 .parent = value->parent};

    read_item(reader, &type->fields[0], &key, entry + type->fields[0].offset);
    read_item(reader, &type->fields[1], value, entry + type->fields[1].offset);
    return entry;
}

static void
read_field(Reader *reader, const Field *field, Value *value, char *message)
{
    void *to = message + field->offset;
    void *quantifier = message + field->quantifier_offset;
    size_t size = types[field->type].size;
    char *items;
    bool map;

    if (field->label != PROTOBUF_C_LABEL_REPEATED) {
        if ((field->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0) {
            expect(reader, value, *(uint32_t *)quantifier == 0,
                   "only one field of its oneof");
            *(uint32_t *)quantifier = field->id;
        }
        read_item(reader, field, value, to);
        return;
    }
    if (value->text == NULL && value->count == 0) {
        return; /* Lua doesn't tell {} from [] */
    }
    if ((map = message_json_is_map(field))) {
        sort_members(reader, value);
    }
    expect(reader, value, map || value->kind == TOKEN_LIST, "a list");
    *(size_t *)quantifier = value->count;
    *(void **)to = items = arena_alloc(reader->arena, value->count * size);
    for (Value *item = value->first; item; item = item->next, items += size) {
        if (map) {
            *(void **)items = read_entry(reader, field->descriptor, item);
        } else {
            read_item(reader, field, item, items);
        }
    }
}

static bool
is_within(const Value *value, unsigned levels)
{
    bool good = value->kind < TOKEN_LIST || levels > 0;

    for (const Value *item = value->first; good && item != NULL;
         item = item->next) {
        good = is_within(item, levels - 1);
    }
    return good;
}

static void *
read_message(Reader *reader, const ProtobufCMessageDescriptor *type,
             Value *value)
{
    char *message = new_message(reader, type);
    bool *seen;

    if (is_json(type)) {
        GString *json = reader->json = reader->json ?: g_string_sized_new(200);

        expect(reader, value, is_within(value, VALUE_DEPTH_MAX),
               "at most 80 levels");
        g_string_truncate(json, 0);
        normalize(reader, value);
        G_STRUCT_MEMBER(char *, message, type->fields[0].offset) = memcpy(
            arena_alloc(reader->arena, json->len + 1), json->str, json->len);
        return message;
    }
    expect(reader, value, value->kind == TOKEN_OBJECT, "an object");
    seen = arena_alloc(reader->arena, type->n_fields + 1);
    for (Value *item = value->first; item != NULL; item = item->next) {
        const Field *field =
            protobuf_c_message_descriptor_get_field_by_name(type, item->name);

        if (field == NULL) {
            refuse(reader, item, "%s has no such field", type->name);
        }
        expect(reader, item, !seen[field - type->fields],
               "this name only once");
        seen[field - type->fields] = true;
        if (item->kind != TOKEN_NULL ||
            (field->type == PROTOBUF_C_TYPE_MESSAGE &&
             field->label != PROTOBUF_C_LABEL_REPEATED &&
             is_json(field->descriptor))) {
            read_field(reader, field, item, message);
        }
    }
    return message;
}

static void *
read_text(Reader *reader, const ProtobufCMessageDescriptor *type)
{
    Value root = {0};

    if (setjmp(reader->failed) != 0) {
        return NULL;
    }
    parse(reader, &root);
    json_tokens_end(&reader->text);
    return read_message(reader, type, &root);
}

static void
begin_reading(Reader *reader, Slice text, char *error, size_t error_size)
{
    const char *start = (const char *)text.data;

    reader->text =
        (JsonTokens){start, start, start + text.size, fail, reader, 0};
    reader->json = NULL;
    reader->error = error;
    reader->error_size = error_size;
}

void *
message_json_read(const ProtobufCMessageDescriptor *type, Slice text,
                  Arena *arena, char *error, size_t error_size)
{
    Reader reader;
    void *message;

    begin_reading(&reader, text.size > 0 ? text : slice_text("{}"), error,
                  error_size);
    reader.arena = arena;
    message = read_text(&reader, type);
    if (reader.json != NULL) {
        g_string_free(reader.json, true);
    }
    return message;
}

/* Writing */

static void
skip_value(JsonTokens *text)
{
    Slice token;
    TokenKind kind = json_tokens_value(text, &token);
    Slice *name = kind == TOKEN_OBJECT ? &token : NULL;

    for (bool first = true;
         kind >= TOKEN_LIST && json_tokens_more(text, first, name);
         first = false) {
        skip_value(text);
    }
}

/* A service or a client with packed requests can put any text into a Json. If
 * that is not JSON, or too deep, it is written as a string. */
static void
write_json(const char *text, GString *out)
{
    Reader reader;
    char error[1];

    begin_reading(&reader, slice_text(text), error, sizeof(error));
    if (setjmp(reader.failed) != 0) {
        json_tokens_put_string(json_tokens_append, out, slice_text(text));
        return;
    }
    reader.text.depth = JSON_TOKENS_DEPTH_MAX - VALUE_DEPTH_MAX;
    skip_value(&reader.text);
    json_tokens_end(&reader.text);
    g_string_append(out, text);
}

static void
write_integer(ProtobufCType type, const void *from, GString *out)
{
    bool has_sign = types[type].below > 0;
    uint64_t bits = types[type].size == 8 ? *(const uint64_t *)from
                    : has_sign            ? (uint64_t) * (const int32_t *)from
                                          : *(const uint32_t *)from;
    char text[JSON_TOKENS_INTEGER_MAX];

    json_tokens_append(out, text,
                       json_tokens_format_integer(bits, has_sign, text));
}

static void
write_item(const Field *field, const void *from, GString *out)
{
    const ProtobufCBinaryData *bytes = from;
    const ProtobufCEnumValue *named;
    ProtobufCType type = field->type;
    char *text = NULL;

    if (type == PROTOBUF_C_TYPE_STRING) {
        json_tokens_put_string(json_tokens_append, out,
                               slice_text(*(char *const *)from ?: ""));
    } else if (type == PROTOBUF_C_TYPE_BOOL) {
        g_string_append(out, *(const int *)from ? "true" : "false");
    } else if (type == PROTOBUF_C_TYPE_MESSAGE) {
        message_json_write(*(void *const *)from, out);
    } else if (type == PROTOBUF_C_TYPE_BYTES) {
        text = g_base64_encode(bytes->data, bytes->len);
    } else if (type == PROTOBUF_C_TYPE_ENUM &&
               (named = protobuf_c_enum_descriptor_get_value(
                    field->descriptor, *(const int *)from)) != NULL) {
        text = g_ascii_strdown(named->name, -1);
    } else if (types[type].above > 0) {
        write_integer(type, from, out);
    } else {
        double number = type == PROTOBUF_C_TYPE_FLOAT ? *(const float *)from
                                                      : *(const double *)from;

        if (isfinite(number)) {
            json_tokens_put_float(json_tokens_append, out, number);
        } else {
            g_string_append(out, "null");
        }
    }
    if (text != NULL) {
        json_tokens_put_string(json_tokens_append, out, slice_text(text));
        g_free(text);
    }
}

static void
write_items(const Field *field, const char *items, size_t count, GString *out)
{
    bool map = message_json_is_map(field);

    g_string_append_c(out, map ? '{' : '[');
    for (size_t i = 0; i < count; i++, items += types[field->type].size) {
        json_tokens_append(out, ",", i > 0);
        if (map) {
            const ProtobufCMessageDescriptor *type = field->descriptor;
            const Field *key = &type->fields[0], *value = &type->fields[1];
            const char *entry = *(char *const *)items;

            json_tokens_append(out, "\"", key->type != PROTOBUF_C_TYPE_STRING);
            write_item(key, entry + key->offset, out);
            g_string_append(out,
                            key->type != PROTOBUF_C_TYPE_STRING ? "\":" : ":");
            write_item(value, entry + value->offset, out);
        } else {
            write_item(field, items, out);
        }
    }
    g_string_append_c(out, map ? '}' : ']');
}

void
message_json_write(const void *message, GString *out)
{
    const ProtobufCMessage *base = message;
    const char *members = message, *before = "\"";
    const ProtobufCMessageDescriptor *type;

    if (message == NULL) { /* the value of an entry in a map may be absent */
        g_string_append(out, "null");
        return;
    }
    type = base->descriptor;
    if (is_json(type)) {
        const char *text = *(char *const *)(members + type->fields[0].offset);

        write_json(text != NULL && *text != '\0' ? text : "null", out);
        return;
    }
    g_string_append_c(out, '{');
    for (const Field *field = type->fields;
         field != NULL && field < type->fields + type->n_fields; field++) {
        const void *from = members + field->offset;
        const void *quantifier = members + field->quantifier_offset;
        bool repeated = field->label == PROTOBUF_C_LABEL_REPEATED;

        if ((field->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0
                ? *(const uint32_t *)quantifier != field->id
                : field->type == PROTOBUF_C_TYPE_MESSAGE && !repeated &&
                      *(void *const *)from == NULL) {
            continue;
        }
        g_string_append(out, before);
        g_string_append(out, field->name);
        json_tokens_append(out, "\":", 2);
        before = ",\"";
        if (repeated) {
            write_items(field, *(char *const *)from,
                        *(const size_t *)quantifier, out);
        } else {
            write_item(field, from, out);
        }
    }
    g_string_append_c(out, '}');
}
