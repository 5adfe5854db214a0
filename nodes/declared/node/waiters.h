/* SPDX-License-Identifier: Apache-2.0 */
/* Items that wait for a topic, grouped by their patterns (topics.h). The cost
 * of a topic does not depend on the patterns that it does not match. */
#ifndef SEEDBED_WAITERS_H
#define SEEDBED_WAITERS_H

#include <glib.h>

/* One word of a pattern. The root has none, and begins as zeros. */
typedef struct Waiters {
    GQueue items; /* those whose pattern ends here */
    struct Waiters *parent;
    GHashTable *children; /* by word; NULL if there is none */
    char *word;
} Waiters;

/* Adds the list element @item, and returns its group. */
Waiters *waiters_add(Waiters *root, const char *pattern, GList *item);
void waiters_remove(Waiters *group, GList *item);
/* Appends the data of all items that match @topic to @found. */
void waiters_match(const Waiters *root, const char *topic, GPtrArray *found);

#endif
