/* SPDX-License-Identifier: Apache-2.0 */
/* A TOML or YAML file as a flat list of keys and values. */
#ifndef SEEDBED_SETTINGS_FILE_H
#define SEEDBED_SETTINGS_FILE_H

#include <glib.h>
#include <stdbool.h>

/* Stands for the character U+0000 in keys and values. It is not valid UTF-8. */
#define OUTLINE_ZERO "\xc0\x80"

typedef struct OutlineEntry {
    char *place; /* "path:line" */
    char *key;   /* with its tables: "server.socket_path" */
    /* As text. NULL at the start of an element of an array, and for an empty
     * array. */
    char *value;
    /* A number for its element of the outermost array; 0 outside of arrays. */
    unsigned element;
    bool bare; /* the value had no quotes */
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

/* Returns true if all of @text matches the regular expression @pattern. */
bool outline_matches(const char *text, const char *pattern);
/* If @text is a finite number as TOML writes it, returns it without underscores
 * and plus signs. The caller frees it. Otherwise returns NULL. */
char *outline_number(const char *text);

/* Both add the entries of @text in their order. @path appears only in places.
 * They return false and set @error at the first mistake. */
bool outline_toml(GPtrArray *outline, const char *path, const char *text,
                  GError **error);
bool outline_yaml(GPtrArray *outline, const char *path, const char *text,
                  GError **error);

#endif
