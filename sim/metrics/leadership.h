/* SPDX-License-Identifier: Apache-2.0 */
/* Counts how often nodes became leaders, and how long there was none. A
 * failover is the time without a leader after the first one. It ends when a
 * node leads again, or with the run. */
#ifndef SEEDBED_LEADERSHIP_H
#define SEEDBED_LEADERSHIP_H

#include <glib.h>
#include <stdbool.h>

#include "nodes/node.h"

typedef struct Failover {
    SimTime start, end;
    uint64_t term; /* of the next leader, or 0 */
    bool open;     /* no node led again until the run ended */
} Failover;

typedef struct Leadership {
    uint64_t elections;
    unsigned per_term_max;  /* the most nodes that led in one term */
    SimTime first_at, none; /* none: the time without a leader */
    uint64_t first_term;
    GArray *failovers; /* Failover, in order */
    /* private */
    GTree *by_term; /* term -> GArray of NodeId, the nodes that led in it */
    unsigned leaders;
    SimTime none_since;
} Leadership;

void leadership_init(Leadership *leadership);
void leadership_clear(Leadership *leadership);
/* @node becomes the leader of @term. @led is true if it was the leader of
 * another term until now. */
void leadership_begins(Leadership *leadership, SimTime at, NodeId node,
                       uint64_t term, bool led);
/* The leader of @term continues after a pause. That is not an election. */
void leadership_resumes(Leadership *leadership, SimTime at, uint64_t term);
/* A node no longer leads, or is paused. */
void leadership_ends(Leadership *leadership, SimTime at);
/* Call it once when the run is over. */
void leadership_close(Leadership *leadership, SimTime at);
/* Returns the time of the longest failover, or 0. */
SimTime leadership_longest(const Leadership *leadership);
/* Returns the time of the last failover if it has not ended, or 0. */
SimTime leadership_open(const Leadership *leadership);

#endif
