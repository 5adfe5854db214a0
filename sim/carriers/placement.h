/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the cores of a run's node processes. Either all are on the
 * simulator's core, where each hand-off switches between two processes, or the
 * busiest ones have cores of their own, where both sides spin while they wait.
 * Which is faster depends on the machine and its other load, so it is measured
 * again and again. While several workers run, each process is on the core of
 * its worker instead. */
#ifndef SEEDBED_PLACEMENT_H
#define SEEDBED_PLACEMENT_H

#include <stdint.h>
#include <sys/types.h>

#include "nodes/host/ring.h"

typedef struct Placement Placement;

/* A node process. Only placement.c changes it after placement_add(). */
typedef struct Placed {
    pid_t process;
    unsigned node;  /* from 1 */
    Ring *ring;     /* NULL: it uses a socket, and gets no core of its own */
    unsigned asked; /* hand-offs since the processes were last moved */
} Placed;

/* The caller runs on the first of @cores; no other process should use the
 * others. */
Placement *placement_new(const int *cores, unsigned core_count);
void placement_free(Placement *placement);
/* Adds a process that has just started on the first core. @placed must not move
 * until it is removed. Any worker may add and remove processes. */
void placement_add(Placement *placement, Placed *placed);
void placement_remove(Placement *placement, Placed *placed);
/* Call this before each hand-off to @placed, with the real time. It may move
 * processes. */
void placement_ask(Placement *placement, Placed *placed, uint64_t now);
/* From now on, node i gets its inputs from core i - 1 modulo @workers, which is
 * at most the number of cores. Call this while no other worker runs. */
void placement_spread(Placement *placement, unsigned workers);

#endif
