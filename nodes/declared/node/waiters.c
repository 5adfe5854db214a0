/* SPDX-License-Identifier: Apache-2.0 */
/* A tree of words, in which "*" and ">" are words like others. */
#include "nodes/declared/node/waiters.h"

#include <string.h>

#include "nodes/declared/topics.h"

/* Copies the first word of @text to @word. Returns the others, or NULL. */
static const char *
split(const char *text, char word[TOPICS_MAX + 1])
{
    size_t size = strcspn(text, ".");

    g_strlcpy(word, text, MIN(size, TOPICS_MAX) + 1);
    return text[size] == '.' ? text + size + 1 : NULL;
}

static Waiters *
child(const Waiters *group, const char *word)
{
    return group->children != NULL ? g_hash_table_lookup(group->children, word)
                                   : NULL;
}

Waiters *
waiters_add(Waiters *root, const char *pattern, GList *item)
{
    char word[TOPICS_MAX + 1];
    Waiters *group = root, *next;

    for (; pattern != NULL; group = next) {
        pattern = split(pattern, word);
        if ((next = child(group, word)) == NULL) {
            next = g_new(Waiters, 1);
            *next = (Waiters){.parent = group, .word = g_strdup(word)};
            if (group->children == NULL) {
                group->children = g_hash_table_new(g_str_hash, g_str_equal);
            }
            g_hash_table_insert(group->children, next->word, next);
        }
    }
    g_queue_push_tail_link(&group->items, item);
    return group;
}

void
waiters_remove(Waiters *group, GList *item)
{
    Waiters *parent;

    g_queue_unlink(&group->items, item);
    while ((parent = group->parent) != NULL && group->items.length == 0 &&
           group->children == NULL) {
        g_hash_table_remove(parent->children, group->word);
        if (g_hash_table_size(parent->children) == 0) {
            g_clear_pointer(&parent->children, g_hash_table_unref);
        }
        g_free(group->word);
        g_free(group);
        group = parent;
    }
}

void
waiters_match(const Waiters *root, const char *topic, GPtrArray *found)
{
    char word[TOPICS_MAX + 1];

    if (root != NULL && topic == NULL) {
        for (const GList *at = root->items.head; at != NULL; at = at->next) {
            g_ptr_array_add(found, at->data);
        }
    } else if (root != NULL && root->children != NULL) {
        const char *rest = split(topic, word);

        waiters_match(child(root, word), rest, found);
        waiters_match(child(root, "*"), rest, found);
        waiters_match(child(root, ">"), NULL, found);
    }
}
