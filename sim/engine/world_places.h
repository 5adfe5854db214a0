/* SPDX-License-Identifier: Apache-2.0 */
/* Each occasion of a run at which a fault could have had its point: before and
 * after requests and system calls, and after printed lines. */
#ifndef SEEDBED_WORLD_PLACES_H
#define SEEDBED_WORLD_PLACES_H

#include "sim/engine/world.h"

#define WORLD_PLACES_MAX     500000u
#define WORLD_PLACES_LINES   24u
#define WORLD_PLACES_STRIKES 1024u

typedef struct WorldPlace {
    SimTime at;        /* a time of the plan; of a system call, its end */
    NodeId host, peer; /* `peer` gets the request; otherwise it is 0 */
    bool before;
    /* Tells the requests that do work from equal ones that only poll. */
    uint8_t variant;
    char point[168];
} WorldPlace;

/* How often the fault starve has made a thread wait, and the last time. */
typedef struct WorldWaits {
    uint64_t count, thread;
    SimTime time;
    char call[96]; /* the system call before it, and perhaps its caller */
} WorldWaits;

/* A line of the plan that had a target, and was no order. */
typedef struct WorldStrike {
    unsigned number;
    SimTime at;
    NodeId reached_by; /* 0 without a point */
    NodeId only;       /* its single target, or 0 */
    NodeId leader;     /* just before it, or 0 */
    uint64_t targets;  /* has bit id % 64 for each */
    uint64_t peers;    /* the same bits for the other side */
    bool lasts;        /* it is in force at the end of the run */
    WorldWaits waits;
} WorldStrike;

/* Plain data. */
typedef struct WorldPlaces {
    unsigned strike_count; /* also of those that do not fit */
    WorldStrike strikes[WORLD_PLACES_STRIKES];
    unsigned count;
    WorldPlace items[WORLD_PLACES_MAX]; /* the first ones, by time */
} WorldPlaces;

/* Call it once, after the run. Unless that lists points and reads requests,
 * @places gets only the strikes. */
void world_places_take(World *world, WorldPlaces *places);

#endif
