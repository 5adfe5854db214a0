/* SPDX-License-Identifier: Apache-2.0 */
/* A B+tree of keys in the order of memcmp(), as a set or as a map to buffers.
 * Copies share their nodes until one of them changes (Rodeh, "B-trees,
 * Shadowing, and Clones", 2008). All copies must stay in one thread. */
#ifndef SEEDBED_BTREE_H
#define SEEDBED_BTREE_H

#include <stdbool.h>

#include "nodes/bytes.h"

typedef struct BtreeNode BtreeNode;

/* Zero is an empty tree. */
typedef struct Btree {
    BtreeNode *root;
    uint64_t count;
    uint64_t key_bytes; /* the sum of the sizes of all keys */
} Btree;

/* A key with its value. All of it is valid until the tree changes. */
typedef struct BtreeItem {
    Slice key;
    Bytes *value;
    const BtreeNode *leaf;
    unsigned place;
} BtreeItem;

/* Takes constant time. The caller passes the copy to btree_clear(). */
Btree btree_copy(const Btree *tree);
void btree_clear(Btree *tree);

/* Adds @key unless it is there, and takes @value, which is always NULL in a set
 * and never in a map. Returns the old value, which the caller owns, or NULL. */
Bytes *btree_put(Btree *tree, Slice key, Bytes *value);
/* Removes @key if it is there. Returns as btree_put() does. */
Bytes *btree_remove(Btree *tree, Slice key);
/* Returns the value of @key, which is borrowed, or NULL. */
Bytes *btree_get(const Btree *tree, Slice key);

typedef enum BtreeSide { BTREE_BEFORE, BTREE_FROM, BTREE_AFTER } BtreeSide;

/* Finds the nearest item on that @side of @key; only BTREE_FROM includes @key.
 * Returns false if there is none. */
bool btree_find(const Btree *tree, Slice key, BtreeSide side, BtreeItem *item);
/* Moves @item to its neighbour. Returns false if there is none. */
bool btree_step(const Btree *tree, bool backwards, BtreeItem *item);

#endif
