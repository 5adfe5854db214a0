/* SPDX-License-Identifier: Apache-2.0 */
/* The reservation of EASY backfilling (Lifka, 1995; Mu'alem and Feitelson,
 * 2001): when the head of the queue is expected to start, and which resources
 * it leaves to other tasks then. */
#ifndef SEEDBED_BACKFILL_H
#define SEEDBED_BACKFILL_H

#include "nodes/scheduler/board.h"

typedef struct Backfill {
    /* The longest run time that ends before the head's start. It is 0 if the
     * head waits for a task that has outlasted its estimate. */
    SimTime left;
    NodeSet nodes;  /* have room for the head at its start */
    unsigned spare; /* the head does not need this many of `nodes` */
    /* For each of `nodes`: the resources that are free now, and that the head
     * leaves free at its start. */
    TaskResources extra[NODE_SET_MAX + 1];
} Backfill;

/* Plans the start of @head on some of the @usable nodes. These must be enough
 * for it when they are idle. With r attempts there, it takes O(r log r) steps.
 */
void backfill_plan(Backfill *plan, const Board *board, const TaskSpec *head,
                   const NodeSet *usable, SimTime now);

#endif
