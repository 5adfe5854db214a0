/* SPDX-License-Identifier: Apache-2.0 */
/* Finds what holds up hosts and links at one moment, and the faults behind it.
 * It reads the cells, so call it only between two pieces of a run
 * (engine_run_until()). It changes nothing. */
#ifndef SEEDBED_WORLD_HOLDS_H
#define SEEDBED_WORLD_HOLDS_H

#include "sim/engine/world.h"

/* Kinds that only delay come first, because they are the hardest to notice. */
typedef enum WorldHoldKind {
    WORLD_HOLD_INPUTS,
    WORLD_HOLD_DISK,
    WORLD_HOLD_LINK_SLOW,
    WORLD_HOLD_LINK_LOSS,
    WORLD_HOLD_LINK_CUT,
    WORLD_HOLD_BLOCKED,
    WORLD_HOLD_PAUSED,
    WORLD_HOLD_DOWN,
    WORLD_HOLD_REMOVED, /* from the voters; only the records show this */
    WORLD_HOLD_OTHER,   /* a fault whose effect only the program knows */
} WorldHoldKind;

#define WORLD_HOLD_FAULTS 3u

typedef struct WorldHold {
    WorldHoldKind kind;
    NodeId host, peer;                  /* peer: the receiver of a link, or 0 */
    unsigned faults[WORLD_HOLD_FAULTS]; /* their numbers, then 0 */
} WorldHold;

/* @delay is 0 for the kinds from WORLD_HOLD_LINK_LOSS on. */
typedef void (*WorldHoldEach)(void *data, const WorldHold *hold, SimTime delay);

/* Calls @each for all holds at @now. Unused links are left out, and so are lost
 * datagrams, which only the records show. */
void world_holds_each(const World *world, SimTime now, WorldHoldEach each,
                      void *data);
/* Returns a hold of @kind with the faults in force that can cause it. */
WorldHold world_holds_blame(const World *world, WorldHoldKind kind, NodeId host,
                            NodeId peer);
/* Returns true if @id is outside a healed core, and a fault still hits it. */
bool world_holds_outside(const World *world, NodeId id);
/* Returns "fault 3 (slow n1: 43 ms)" for each fault of @hold, or "" if it has
 * none. The caller owns the text. */
char *world_holds_text(const World *world, const WorldHold *hold);

#endif
