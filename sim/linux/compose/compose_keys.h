/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the values of a Compose file with the table compose_keys.def. @map is
 * the first column of that table: the kind of map that @node is. */
#ifndef SEEDBED_COMPOSE_KEYS_H
#define SEEDBED_COMPOSE_KEYS_H

#include "sim/linux/compose/compose_tree.h"

typedef struct ComposeKeys {
    const char *map, *keys; /* blanks separate the keys */
    const char *handling;   /* "used", "ignored", "noted" or "refused" */
    int form;
    const char *detail, *why;
} ComposeKeys;

/* Returns the rows of the table by @number from 0, and then NULL. */
const ComposeKeys *compose_keys_at(unsigned number);
/* Returns @node with the long form of each value and without ignored keys. Its
 * relative paths start at @folder, and those of the result at Compose.folder.
 * Reports unknown keys and values of a wrong kind. */
YamlNode *compose_keys_read(Compose *compose, const char *map,
                            const YamlNode *node, const char *folder);
/* Lets summaries name @key, such as "services.tty", as not honoured. */
void compose_keys_note(Compose *compose, const char *key);
/* Refuses or notes the keys that cannot be honoured. @node comes from
 * compose_keys_read(), and @path is its path in the file. */
void compose_keys_refuse(Compose *compose, const char *map,
                         const YamlNode *node, const char *path);

#endif
