/* SPDX-License-Identifier: Apache-2.0 */
/* The functions of json-glib complain about wrong types, so these check them
 * first. */
#include "sim/util/json_read.h"

#include <stdbool.h>
#include <string.h>

#define DEPTH_MAX 1000 /* the parser is recursive */

JsonNode *
json_read_parse(const char *text)
{
    int depth = 0;
    bool quoted = false;

    for (const char *at = text; at != NULL && *at != '\0'; at++) {
        quoted ^= *at == '"';
        if (quoted) {
            at += at[0] == '\\' && at[1] != '\0';
            continue;
        }
        depth += (*at == '[' || *at == '{') - (*at == ']' || *at == '}');
        if (depth > DEPTH_MAX) {
            return NULL;
        }
    }
    return text != NULL ? json_from_string(text, NULL) : NULL;
}

JsonNode *
json_read_member(JsonNode *node, const char *name)
{
    return node != NULL && JSON_NODE_HOLDS_OBJECT(node)
               ? json_object_get_member(json_node_get_object(node), name)
               : NULL;
}

JsonNode *
json_read_item(JsonNode *node, unsigned index)
{
    return index < json_read_length(node)
               ? json_array_get_element(json_node_get_array(node), index)
               : NULL;
}

static const char *
text_of(JsonNode *node)
{
    return node != NULL && json_node_get_value_type(node) == G_TYPE_STRING
               ? json_node_get_string(node)
               : "";
}

const char *
json_read_text(JsonNode *node, const char *name)
{
    return text_of(json_read_member(node, name));
}

char **
json_read_texts(JsonNode *node, const char *name)
{
    g_autoptr(GStrvBuilder) texts = g_strv_builder_new();
    JsonNode *list = json_read_member(node, name), *item;
    g_autoptr(GList) keys = json_read_names(list);

    keys = g_list_sort(keys, (GCompareFunc)strcmp);
    for (const GList *key = keys; key != NULL; key = key->next) {
        g_strv_builder_add(texts, key->data);
    }
    for (unsigned i = 0; (item = json_read_item(list, i)) != NULL; i++) {
        g_strv_builder_add(texts, text_of(item));
    }
    return g_strv_builder_end(texts);
}

int64_t
json_read_number(JsonNode *node, const char *name)
{
    JsonNode *member = json_read_member(node, name);

    return member != NULL && JSON_NODE_HOLDS_VALUE(member)
               ? json_node_get_int(member)
               : 0;
}

unsigned
json_read_length(JsonNode *node)
{
    return node != NULL && JSON_NODE_HOLDS_ARRAY(node)
               ? json_array_get_length(json_node_get_array(node))
               : 0;
}

GList *
json_read_names(JsonNode *node)
{
    return node != NULL && JSON_NODE_HOLDS_OBJECT(node)
               ? json_object_get_members(json_node_get_object(node))
               : NULL;
}

const char *
json_read_text_or(JsonNode *node, const char *name, const char *fallback)
{
    JsonNode *member = json_read_member(node, name);

    return member != NULL && json_node_get_value_type(member) == G_TYPE_STRING
               ? json_node_get_string(member)
               : fallback;
}

uint64_t
json_read_count(JsonNode *node, const char *name)
{
    JsonNode *member = json_read_member(node, name);

    return member != NULL && json_node_get_value_type(member) == G_TYPE_INT64 &&
                   json_node_get_int(member) > 0
               ? (uint64_t)json_node_get_int(member)
               : 0;
}
