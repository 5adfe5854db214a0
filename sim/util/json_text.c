/* SPDX-License-Identifier: Apache-2.0 */
/* json-glib builds and parses the trees. Its generator is not used for text,
 * because version 1.6 leaves some control characters unescaped. */
#include "sim/util/json_text.h"

#include <stdio.h>
#include <string.h>

#include "nodes/tables/json_tokens.h"

static void put_node(GString *out, JsonNode *node, int indent);

/* Each item of an object or an array has its own line. */
static void
put_items(GString *out, JsonNode *node, int indent)
{
    JsonObject *object =
        JSON_NODE_HOLDS_OBJECT(node) ? json_node_get_object(node) : NULL;
    g_autoptr(GList) items =
        object != NULL ? json_object_get_members(object)
                       : json_array_get_elements(json_node_get_array(node));

    if (items == NULL) {
        g_string_append(out, object != NULL ? "{}" : "[]");
        return;
    }
    g_string_append(out, object != NULL ? "{\n" : "[\n");
    for (const GList *item = items; item != NULL; item = item->next) {
        JsonNode *value = item->data;

        g_string_append_printf(out, "%*s", indent + 2, "");
        if (object != NULL) {
            json_tokens_quote(out, slice_text(item->data));
            g_string_append(out, " : ");
            value = json_object_get_member(object, item->data);
        }
        put_node(out, value, indent + 2);
        g_string_append(out, item->next != NULL ? ",\n" : "\n");
    }
    g_string_append_printf(out, "%*s", indent + 1, object != NULL ? "}" : "]");
}

static void
put_node(GString *out, JsonNode *node, int indent)
{
    if (JSON_NODE_HOLDS_OBJECT(node) || JSON_NODE_HOLDS_ARRAY(node)) {
        put_items(out, node, indent);
    } else if (json_node_get_value_type(node) == G_TYPE_STRING) {
        json_tokens_quote(out, slice_text(json_node_get_string(node) ?: ""));
    } else {
        g_autofree char *text = json_to_string(node, FALSE);

        g_string_append(out, text);
    }
}

char *
json_text(JsonBuilder *json)
{
    g_autoptr(JsonNode) root = json_builder_get_root(json);
    GString *text = g_string_new(NULL);

    put_node(text, root, 0);
    g_object_unref(json);
    return g_string_free(text, FALSE);
}

JsonNode *
json_text_load(const char *path, GError **error)
{
    g_autoptr(JsonParser) parser = json_parser_new();
    g_autoptr(GError) wrong = NULL;
    g_autofree char *text = NULL;
    const char *reason = "found no JSON object, expected one";
    gsize size;
    JsonNode *root;

    if (g_file_get_contents(path, &text, &size, &wrong) &&
        json_parser_load_from_data(parser, text, (gssize)size, &wrong)) {
        root = json_parser_get_root(parser);
        if (root != NULL && JSON_NODE_HOLDS_OBJECT(root)) {
            return json_parser_steal_root(parser);
        }
    } else {
        /* The message begins with "<data>:LINE:COLUMN: " if the error has a
         * place. */
        reason = g_strdelimit(wrong->message, "\n", ' ');
        reason += g_str_has_prefix(reason, "<data>:") ? strlen("<data>:") : 0;
    }
    g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL, "%s:%s%s", path,
                g_ascii_isdigit(reason[0]) ? "" : " ", reason);
    return NULL;
}

void
json_text_member(JsonBuilder *json, const char *name, const char *text)
{
    g_autofree char *valid = g_utf8_make_valid(text != NULL ? text : "", -1);

    MEMBER(name, string, valid);
}

void
json_text_number(JsonBuilder *json, const char *name, gint64 number)
{
    MEMBER(name, int, number);
}

JsonNode *
json_text_load_in(const char *folder, const char *name)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);

    return json_text_load(path, NULL);
}

void
json_text_print(JsonBuilder *json)
{
    g_autofree char *text = json_text(json);

    puts(text);
}
