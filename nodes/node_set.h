/* SPDX-License-Identifier: Apache-2.0 */
/* A set of the nodes 1 to NODE_SET_MAX. It is empty if it is all zero. */
#ifndef SEEDBED_NODE_SET_H
#define SEEDBED_NODE_SET_H

#include "nodes/node.h"

#define NODE_SET_MAX   256u
#define NODE_SET_WORDS (NODE_SET_MAX / 64)

typedef struct NodeSet {
    uint64_t words[NODE_SET_WORDS]; /* bit id - 1, the lowest word first */
} NodeSet;

/* @id must be 1 to NODE_SET_MAX. */
static inline void
node_set_add(NodeSet *set, NodeId id)
{
    set->words[(id - 1) / 64] |= (uint64_t)1 << (id - 1) % 64;
}

static inline void
node_set_remove(NodeSet *set, NodeId id)
{
    set->words[(id - 1) / 64] &= ~((uint64_t)1 << (id - 1) % 64);
}

/* Returns the lowest node above @id, or 0. */
static inline NodeId
node_set_next(const NodeSet *set, NodeId id)
{
    for (; id < NODE_SET_MAX; id = (id | 63) + 1) {
        uint64_t left = set->words[id / 64] >> id % 64;

        if (left != 0) {
            return id + 1 + (NodeId)__builtin_ctzll(left);
        }
    }
    return 0;
}

static inline bool
node_set_is_empty(const NodeSet *set)
{
    uint64_t any = 0;

    for (unsigned i = 0; i < NODE_SET_WORDS; i++) {
        any |= set->words[i];
    }
    return any == 0;
}

/* @id may be any number. */
static inline bool
node_set_has(const NodeSet *set, NodeId id)
{
    return id - 1 < NODE_SET_MAX &&
           (set->words[(id - 1) / 64] >> (id - 1) % 64 & 1) != 0;
}

/* Returns how many nodes are in both sets. */
static inline unsigned
node_set_common(const NodeSet *one, const NodeSet *other)
{
    unsigned count = 0;

    for (unsigned i = 0; i < NODE_SET_WORDS; i++) {
        for (uint64_t left = one->words[i] & other->words[i]; left != 0;
             left &= left - 1) {
            count++;
        }
    }
    return count;
}

static inline unsigned
node_set_count(const NodeSet *set)
{
    return node_set_common(set, set);
}

#endif
