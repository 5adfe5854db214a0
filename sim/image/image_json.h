/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the JSON files of images. A value that is missing or has the wrong type
 * counts as empty, and every @node may be NULL. */
#ifndef SEEDBED_IMAGE_JSON_H
#define SEEDBED_IMAGE_JSON_H

#include <json-glib/json-glib.h>

/* Returns the root, which the caller owns, or NULL if @text is NULL or no
 * JSON. */
JsonNode *image_json_parse(const char *text);
/* These return borrowed values. The first two return NULL if there is none. */
JsonNode *image_json_member(JsonNode *node, const char *name);
JsonNode *image_json_item(JsonNode *node, unsigned index);
const char *image_json_text(JsonNode *node, const char *name);
/* Returns the texts in the array @name, or the sorted keys of the object @name.
 * The caller owns the list, which ends with NULL. */
char **image_json_texts(JsonNode *node, const char *name);

#endif
