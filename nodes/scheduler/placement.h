/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses which queued task runs next, and where. Only the leader does this,
 * and the log has its choices. So a new policy can still read old logs.
 *
 * With n queued tasks in c classes (BoardClass) and w workers, one choice takes
 * O(c (w + log n)) steps. */
#ifndef SEEDBED_PLACEMENT_H
#define SEEDBED_PLACEMENT_H

#include "nodes/scheduler/board.h"

/* A round of choices. It does not change the board. */
typedef struct Placement {
    const Board *board;
    SimTime now;     /* steady */
    BacklogKey last; /* of the last task that was placed */
    /* The first task that has to wait for room, if one was found. */
    const Card *blocked;
    NodeId reserved;                      /* for this task, or 0 */
    TaskResources used[NODE_SET_MAX + 1]; /* with the choices so far */
} Placement;

void placement_begin(Placement *placement, const Board *board, SimTime now);
/* Returns the next task and stores its node in @node. Returns NULL if no more
 * tasks fit. */
const Card *placement_next(Placement *placement, NodeId *node);

#endif
