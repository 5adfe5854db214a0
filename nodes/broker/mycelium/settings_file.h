/* SPDX-License-Identifier: Apache-2.0 */
/* A TOML or YAML file as a flat list of keys and values. */
#ifndef SEEDBED_SETTINGS_FILE_H
#define SEEDBED_SETTINGS_FILE_H

#include <glib.h>
#include <stdbool.h>

typedef struct OutlineEntry {
    char *place;      /* "path:line" */
    char *key;        /* with its tables: "server.socket_path" */
    char *value;      /* as text; NULL at the start of an element of an array */
    unsigned element; /* a number for its element; 0 outside of arrays */
} OutlineEntry;

/* Returns an empty array that owns its entries. */
GPtrArray *outline_new(void);
/* Copies the texts. */
OutlineEntry *outline_add(GPtrArray *outline, const char *place,
                          const char *key, const char *value);
/* Sets @error to the line "place: key: text", and returns false. @key may be
 * empty. */
bool outline_fail(GError **error, const char *place, const char *key,
                  const char *format, ...) G_GNUC_PRINTF(4, 5);

/* Both add the entries of @text in their order. @path appears only in places.
 * They return false and set @error at the first mistake. */
bool outline_toml(GPtrArray *outline, const char *path, const char *text,
                  GError **error);
bool outline_yaml(GPtrArray *outline, const char *path, const char *text,
                  GError **error);

#endif
