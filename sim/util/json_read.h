/* SPDX-License-Identifier: Apache-2.0 */
/* Reads JSON of other programs. A value that is missing or has the wrong type
 * counts as empty, and every @node may be NULL. */
#ifndef SEEDBED_JSON_READ_H
#define SEEDBED_JSON_READ_H

#include <json-glib/json-glib.h>
#include <stdint.h>

/* Returns the root, which the caller owns, or NULL if @text is NULL or no
 * JSON. */
JsonNode *json_read_parse(const char *text);
/* These return borrowed values. The first two return NULL if there is none. */
JsonNode *json_read_member(JsonNode *node, const char *name);
JsonNode *json_read_item(JsonNode *node, unsigned index);
const char *json_read_text(JsonNode *node, const char *name);
const char *json_read_text_or(JsonNode *node, const char *name,
                              const char *fallback);
/* Returns 0 unless the member is a positive integer. */
uint64_t json_read_count(JsonNode *node, const char *name);
/* A truth value counts as 0 or 1. */
int64_t json_read_number(JsonNode *node, const char *name);
/* Returns the texts in the array @name, or the sorted keys of the object @name.
 * The caller owns the list, which ends with NULL. */
char **json_read_texts(JsonNode *node, const char *name);
unsigned json_read_length(JsonNode *node);
/* Returns the borrowed names of an object, in a list that the caller owns. */
GList *json_read_names(JsonNode *node);

#endif
