/* SPDX-License-Identifier: Apache-2.0 */
/* The values of one translation. All nodes and texts belong to a Compose, and
 * last until compose_tree_clear(). A node that is only read may be NULL, which
 * counts as empty. After an error, work goes on with harmless values; only the
 * first error is kept. */
#ifndef SEEDBED_COMPOSE_TREE_H
#define SEEDBED_COMPOSE_TREE_H

#include "sim/scenario/yaml/yaml_tree.h"

typedef struct Compose {
    const char *path;   /* of the file that the user has named */
    const char *folder; /* of `path`; relative paths in values start here */
    const char *here;   /* the current folder, as such a path */
    const YamlNode *settings; /* the key `compose` and the options; or NULL */
    GPtrArray *nodes, *texts;
    const char *without_effect; /* see compose_keys_note(); or NULL */
    GError *error;
} Compose;

/* Visits the items of a list or map, except those that !reset has removed. */
#define COMPOSE_EACH(item, node)                                               \
    for (const YamlNode *item##_all = (node),                                  \
                        *(item) = NULL, *const *item##_at = NULL;              \
         ((item) = compose_tree_next(item##_all, &item##_at)) != NULL;)

void compose_tree_init(Compose *compose, const char *path);
void compose_tree_clear(Compose *compose);
/* Reports a mistake at @node, or at its key if it has one. */
void compose_tree_fail(Compose *compose, const YamlNode *node,
                       const char *format, ...) G_GNUC_PRINTF(3, 4);
/* Reports "KEY: found ..., expected @expected". */
void compose_tree_expect(Compose *compose, const YamlNode *node,
                         const char *expected);

/* Takes @text, and returns it. */
char *compose_tree_keep(Compose *compose, char *text);
char *compose_tree_printf(Compose *compose, const char *format, ...)
    G_GNUC_PRINTF(2, 3);
/* Returns @path, which starts at @folder, as a path from where @folder starts.
 * A ~ at its beginning is the user's home. */
const char *compose_tree_path(Compose *compose, const char *folder,
                              const char *path);

/* New nodes have the file and line of @place, for errors. */
YamlNode *compose_tree_new(Compose *compose, const YamlNode *place,
                           YamlKind kind);
/* Returns a quoted scalar, or NULL if @text is NULL. */
YamlNode *compose_tree_scalar(Compose *compose, const YamlNode *place,
                              const char *text);
/* Returns the value of correct YAML, which may not contain a user's text. */
YamlNode *compose_tree_yaml(Compose *compose, const YamlNode *place,
                            const char *format, ...) G_GNUC_PRINTF(3, 4);
/* Returns a deep copy, with the file and line of @place unless that is NULL. */
YamlNode *compose_tree_copy(Compose *compose, const YamlNode *node,
                            const YamlNode *place);
/* Appends a copy of @value to the list @node, or sets @key of the map @node to
 * it. Returns the copy. If @value is NULL, @key is removed. */
YamlNode *compose_tree_put(Compose *compose, YamlNode *node, const char *key,
                           const YamlNode *value);
/* The same for a scalar @text, which may be NULL. */
void compose_tree_set(Compose *compose, const YamlNode *node, const char *key,
                      const char *text);
/* Returns @over on top of @base. Maps are merged by key, and lists are joined
 * if @joins. Any other value of @over, or one with a tag, replaces @base. */
const YamlNode *compose_tree_merge(Compose *compose, const YamlNode *base,
                                   const YamlNode *over, bool joins);

/* Returns the value at @path ("deploy.replicas"); NULL if missing or null. */
const YamlNode *compose_tree_get(const YamlNode *node, const char *path);
/* Like compose_tree_get(), for one key that may contain dots. */
const YamlNode *compose_tree_named(const YamlNode *node, const char *key);
/* Returns the text of the scalar at @path, or NULL. */
const char *compose_tree_text(const YamlNode *node, const char *path);
/* Returns the truth value at @path, or @fallback if there is none. */
bool compose_tree_flag(const YamlNode *node, const char *path, bool fallback);
/* Returns true if the list @node has the scalar @text. */
bool compose_tree_has(const YamlNode *node, const char *text);
/* Returns all texts in @node, with spaces between them. */
const char *compose_tree_join(Compose *compose, const YamlNode *node);
/* Returns the item @given of the map @choices, or if @given is NULL, its only
 * item. Otherwise returns NULL, and reports any choices for @option. */
const YamlNode *compose_tree_choose(Compose *compose, const YamlNode *place,
                                    const YamlNode *choices, const char *option,
                                    const char *given);
/* For COMPOSE_EACH. */
const YamlNode *compose_tree_next(const YamlNode *node,
                                  const YamlNode *const **at);

#endif
