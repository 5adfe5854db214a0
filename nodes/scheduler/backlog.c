/* SPDX-License-Identifier: Apache-2.0 */
/* A treap (Seidel and Aragon, 1996) whose weights are hashes. GLib's trees
 * cannot keep a minimum for each subtree. */
#include "nodes/scheduler/backlog.h"

#include "nodes/hash.h"

static void
update(BacklogItem *item)
{
    item->least = item->memory;
    item->shortest = item->time;
    for (unsigned side = 0; side < 2; side++) {
        if (item->below[side] != NULL) {
            item->least = MIN(item->least, item->below[side]->least);
            item->shortest = MIN(item->shortest, item->below[side]->shortest);
        }
    }
}

/* Puts the child on @side in the place of its parent. */
static void
lift(BacklogItem **place, bool side)
{
    BacklogItem *parent = *place, *child = parent->below[side];

    parent->below[side] = child->below[!side];
    child->below[!side] = parent;
    update(parent);
    *place = child;
}

void
backlog_add(BacklogItem **backlog, BacklogItem *item)
{
    BacklogItem *top = *backlog;

    if (top == NULL) {
        item->below[0] = item->below[1] = NULL;
        item->weight = hash_words(&item->key.id, 1, 0);
        *backlog = item;
    } else {
        bool side = backlog_before(top->key, item->key);

        backlog_add(&top->below[side], item);
        if (top->below[side]->weight > top->weight) {
            lift(backlog, side);
        }
    }
    update(*backlog);
}

void
backlog_remove(BacklogItem **backlog, const BacklogItem *item)
{
    BacklogItem *top;

    g_assert(*backlog != NULL);
    if (*backlog == item) {
        if (item->below[0] == NULL || item->below[1] == NULL) {
            *backlog = item->below[item->below[0] == NULL];
            return;
        }
        lift(backlog, item->below[1]->weight > item->below[0]->weight);
    }
    top = *backlog;
    backlog_remove(&top->below[backlog_before(top->key, item->key)], item);
    update(top);
}

const BacklogItem *
backlog_search(const BacklogItem *backlog, BacklogKey after, uint64_t memory,
               uint64_t time)
{
    for (const BacklogItem *top = backlog;
         top != NULL && top->least <= memory && top->shortest <= time;
         top = top->below[1]) {
        if (backlog_before(after, top->key)) {
            const BacklogItem *earlier =
                backlog_search(top->below[0], after, memory, time);

            if (earlier != NULL ||
                (top->memory <= memory && top->time <= time)) {
                return earlier != NULL ? earlier : top;
            }
        }
    }
    return NULL;
}
