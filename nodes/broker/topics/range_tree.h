/* SPDX-License-Identifier: Apache-2.0 */
/* A GTree of structures that begin with their key, a uint64_t.
 *
 * Ranges that do not overlap have their end as the key. Then ladder_above()
 * finds the range that has a number, or else the next one. */
#ifndef SEEDBED_RANGE_TREE_H
#define SEEDBED_RANGE_TREE_H

#include <glib.h>
#include <stdint.h>

static inline int
ladder_compare(const void *left, const void *right, void *unused)
{
    uint64_t a = *(const uint64_t *)left, b = *(const uint64_t *)right;

    (void)unused;
    return (a > b) - (a < b);
}

/* Returns an empty tree, which frees its items with g_free(). */
static inline GTree *
ladder_new(void)
{
    return g_tree_new_full(ladder_compare, NULL, NULL, g_free);
}

/* Adds a copy of @item, whose key is new. Returns the copy. */
static inline void *
ladder_add(GTree *ladder, const void *item, size_t size)
{
    void *copy = g_memdup2(item, size);
    int count = g_tree_nnodes(ladder);

    g_tree_insert(ladder, copy, copy);
    g_assert(g_tree_nnodes(ladder) == count + 1);
    return copy;
}

/* These return NULL if there is no such item. */

static inline void *
ladder_item(GTreeNode *node)
{
    return node != NULL ? g_tree_node_value(node) : NULL;
}

static inline void *
ladder_first(GTree *ladder)
{
    return ladder_item(g_tree_node_first(ladder));
}

static inline void *
ladder_find(GTree *ladder, uint64_t key)
{
    return g_tree_lookup(ladder, &key);
}

static inline void *
ladder_above(GTree *ladder, uint64_t key)
{
    return ladder_item(g_tree_upper_bound(ladder, &key));
}

/* Walks over any GTree, which must not change meanwhile. */
#define LADDER_EACH(node, tree)                                                \
    for (GTreeNode * (node) = g_tree_node_first(tree); (node) != NULL;         \
         (node) = g_tree_node_next(node))

#endif
