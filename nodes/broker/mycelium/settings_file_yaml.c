/* SPDX-License-Identifier: Apache-2.0 */
/* Reads one YAML document of mappings, lists and scalars, without aliases. */
#include "nodes/broker/mycelium/settings_file.h"

#include <yaml.h>

#define DEPTH_MAX 16u

typedef struct Reader {
    GPtrArray *outline;
    const char *path;
    const char *text;
    yaml_parser_t parser;
    yaml_event_t event;
    char *place; /* of the event */
    GError **error;
} Reader;

static bool read_node(Reader *reader, const char *key, unsigned element,
                      unsigned depth);

static bool
fail(const Reader *reader, const char *key, const char *text)
{
    return outline_fail(reader->error, reader->place, key, "%s", text);
}

/* Returns NULL if the event is not a scalar. */
static const char *
scalar(const Reader *reader)
{
    return reader->event.type == YAML_SCALAR_EVENT
               ? (const char *)reader->event.data.scalar.value
               : NULL;
}

static bool
advance(Reader *reader)
{
    yaml_parser_t *parser = &reader->parser;

    yaml_event_delete(&reader->event);
    bool good = yaml_parser_parse(parser, &reader->event);
    size_t line =
        good ? reader->event.start_mark.line : parser->problem_mark.line;

    /* For a wrong encoding, libyaml has only an offset. */
    for (size_t i = 0; i < parser->problem_offset; i++) {
        line += reader->text[i] == '\n';
    }
    g_free(reader->place);
    reader->place = g_strdup_printf("%s:%zu", reader->path, line + 1);
    if (!good) {
        return fail(reader, "invalid YAML", parser->problem);
    }
    return scalar(reader) == NULL ||
           strlen(scalar(reader)) == reader->event.data.scalar.length ||
           fail(reader, "", "found a zero byte, expected text");
}

static bool
read_mapping(Reader *reader, const char *table, unsigned element,
             unsigned depth)
{
    g_autoptr(GHashTable) seen =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);

    while (advance(reader)) {
        if (reader->event.type == YAML_MAPPING_END_EVENT) {
            return true;
        }
        if (scalar(reader) == NULL) {
            return fail(reader, table, "found a complex key, expected a name");
        }
        char *key =
            g_strconcat(table, depth > 0 ? "." : "", scalar(reader), NULL);

        if (!g_hash_table_add(seen, key)) {
            return fail(reader, key, "found it twice, expected it once");
        }
        if (!advance(reader) || !read_node(reader, key, element, depth + 1)) {
            break;
        }
    }
    return false;
}

/* @outer is the element that has the list. */
static bool
read_list(Reader *reader, const char *key, unsigned outer, unsigned depth)
{
    unsigned before = reader->outline->len;

    while (advance(reader)) {
        unsigned element = outer ?: reader->outline->len + 1;

        if (reader->event.type == YAML_SEQUENCE_END_EVENT) {
            if (reader->outline->len == before) {
                outline_add(reader->outline, reader->place, key, NULL)
                    ->element = outer;
            }
            return true;
        }
        outline_add(reader->outline, reader->place, key, NULL)->element =
            element;
        if (!read_node(reader, key, element, depth + 1)) {
            break;
        }
    }
    return false;
}

static void
read_scalar(Reader *reader, const char *key, unsigned element, unsigned depth)
{
    static const char *const nulls[] = {"", "~", "null", "Null", "NULL", NULL};
    bool null = reader->event.data.scalar.plain_implicit &&
                g_strv_contains(nulls, scalar(reader));

    /* At the top, null is a table without keys. */
    if (!null || depth > 1) {
        OutlineEntry *entry = outline_add(reader->outline, reader->place, key,
                                          null ? "" : scalar(reader));

        entry->element = element;
        entry->bare = reader->event.data.scalar.plain_implicit;
    }
}

static bool
read_node(Reader *reader, const char *key, unsigned element, unsigned depth)
{
    yaml_event_type_t type = reader->event.type;

    if (depth > DEPTH_MAX) {
        return fail(reader, key, "found more than 16 levels, expected fewer");
    }
    if (type == YAML_MAPPING_START_EVENT) {
        return read_mapping(reader, key, element, depth);
    }
    if (depth == 0) {
        return fail(reader, key, "found no mapping, expected 'key: value'");
    }
    if (type == YAML_SCALAR_EVENT) {
        read_scalar(reader, key, element, depth);
        return true;
    }
    if (type == YAML_ALIAS_EVENT) {
        return fail(reader, key, "found an alias, expected the value itself");
    }
    return read_list(reader, key, element, depth);
}

static bool
read_stream(Reader *reader)
{
    unsigned documents = 0;

    while (advance(reader)) {
        if (reader->event.type == YAML_STREAM_END_EVENT) {
            return true;
        }
        if (reader->event.type != YAML_DOCUMENT_START_EVENT) {
            continue;
        }
        if (++documents > 1) {
            return fail(reader, "", "found a second document, expected one");
        }
        if (!advance(reader) || !read_node(reader, "", 0, 0)) {
            break;
        }
    }
    return false;
}

bool
outline_yaml(GPtrArray *outline, const char *path, const char *text,
             GError **error)
{
    Reader reader = {
        .outline = outline, .path = path, .text = text, .error = error};

    yaml_parser_initialize(&reader.parser);
    yaml_parser_set_input_string(&reader.parser, (const unsigned char *)text,
                                 strlen(text));
    bool good = read_stream(&reader);

    yaml_event_delete(&reader.event);
    yaml_parser_delete(&reader.parser);
    g_free(reader.place);
    return good;
}
