/* SPDX-License-Identifier: Apache-2.0 */
/* Writes JSON with json-glib's generator, and reads it with its parser. */
#include "sim/util/json_text.h"

#include <string.h>

char *
json_text(JsonBuilder *json)
{
    JsonGenerator *generator = json_generator_new();
    JsonNode *root = json_builder_get_root(json);
    char *text;

    json_generator_set_root(generator, root);
    json_generator_set_pretty(generator, TRUE);
    text = json_generator_to_data(generator, NULL);
    json_node_unref(root);
    g_object_unref(generator);
    g_object_unref(json);
    return text;
}

JsonParser *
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
            return g_steal_pointer(&parser);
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

    json_builder_set_member_name(json, name);
    json_builder_add_string_value(json, valid);
}
