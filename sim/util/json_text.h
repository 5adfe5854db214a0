/* SPDX-License-Identifier: Apache-2.0 */
/* Prints and reads JSON objects, for --json and .json files. */
#ifndef SEEDBED_JSON_TEXT_H
#define SEEDBED_JSON_TEXT_H

#include <json-glib/json-glib.h>

/* Returns the finished object as indented text, which the caller owns. Takes
 * @json. */
char *json_text(JsonBuilder *json);
/* Prints json_text() on standard output. Takes @json. */
void json_text_print(JsonBuilder *json);
/* Adds the member @name to an open object. Bytes of @text that are not UTF-8
 * are replaced, and NULL becomes "". */
void json_text_member(JsonBuilder *json, const char *name, const char *text);
void json_text_number(JsonBuilder *json, const char *name, gint64 number);
/* Adds a member to the caller's variable `json`. @kind is a type of JSON-GLib,
 * such as int or boolean. */
#define MEMBER(name, kind, value)                                              \
    json_builder_add_##kind##_value(json_builder_set_member_name(json, name),  \
                                    value)
/* These open an array or an object as the member @name. */
#define json_text_array(json, name)                                            \
    json_builder_begin_array(json_builder_set_member_name(json, name))
#define json_text_object(json, name)                                           \
    json_builder_begin_object(json_builder_set_member_name(json, name))
/* Reads a file with one JSON object, which the caller owns. On an error,
 * returns NULL and sets @error to one line. */
JsonNode *json_text_load(const char *path, GError **error);
/* Like json_text_load(), for the file @name in @folder. */
JsonNode *json_text_load_in(const char *folder, const char *name);

#endif
