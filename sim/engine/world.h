/* SPDX-License-Identifier: Apache-2.0 */
/* The world is cell 0, and the fault plan is its timer. A line of the plan
 * takes effect between windows, so it may touch every cell. The effects on a
 * node's disk, clock, CPU and links are computed from all lines that are in
 * force. So faults may overlap, and each heals by itself. */
#ifndef SEEDBED_WORLD_H
#define SEEDBED_WORLD_H

#include "sim/engine/cell.h"

/* Counts for a kind of fault. */
typedef struct WorldCount {
    unsigned configured; /* how often the scenario asks for it */
    unsigned drawn;      /* lines of the plan */
    unsigned applied;    /* lines that had a target */
    unsigned mattered;   /* lines that changed something */
    unsigned late;       /* lines that never began, because the run had ended */
    unsigned cut;        /* lines that heal-core ended early */
    /* If line N mattered, bit N % 64 is set. */
    uint64_t mattered_lines;
} WorldCount;

/* What has become of a line of the plan. */
typedef struct WorldLine {
    const Fault *fault; /* borrowed */
    SimTime at;         /* when it was due, in the time of the run */
    NodeId leader;      /* when its targets were chosen, or 0 */
    bool begun;         /* that time has come */
    bool reached;       /* a node has come to its point or function */
    bool applied;       /* as in WorldCount */
    bool tested; /* it mattered, or met a process or connection to disturb */
} WorldLine;

typedef struct World World;

/* @cells[1..host_count], nodes first. All are borrowed. */
World *world_new(CellWorld *shared, const Plan *plan, Queue *queue);
void world_free(World *world);

/* Returns false and sets @error if the node programs cannot take @fault. */
typedef bool (*WorldJudge)(void *user, const Fault *fault, GError **error);
/* Lets @judge check each fault that a program orders. */
void world_judge_orders(World *world, WorldJudge judge, void *user);
/* Returns one line if a program has given an invalid order, which must end the
 * run. Otherwise returns NULL. */
const char *world_error(const World *world);
/* Returns the first order from a place whose orders have all hit no node, or
 * NULL. Borrowed. After heal-core, orders are not meant to hit. */
const Fault *world_missed_order(const World *world);
/* Fills in @line for line @index of the plan. Returns false if there is none.
 * WorldLine.tested is up to date only after world_counts(). */
bool world_line(const World *world, unsigned index, WorldLine *line);
/* Returns the plan as text, with the orders of this run in place of those that
 * it had. The caller owns it. Returns NULL if neither has any, no fault
 * was aimed, and no stall has begun. */
char *world_plan_text(const World *world);

/* Returns the moment from which the times of the plan count. That is 0 unless
 * faults.start is `ready`; then it is SIM_NEVER until all nodes are ready. */
SimTime world_origin(const World *world);
/* Returns how long after that moment @at is, or 0 if it is earlier. */
SimTime world_plan_time(const World *world, SimTime at);
/* Returns true once all nodes have been ready, if the scenario waits for it. */
bool world_all_ready(const World *world);

/* Queues the plan, the end of the run and the first starts. */
void world_start(World *world);
/* Adds a line @number to the plan, a `redraw` at @at. */
void world_redraw(World *world, SimTime at, unsigned number, uint64_t salt);
/* Gives all cells the random numbers of the run's own seed. */
void world_end_shared_start(World *world);
/* Call it when the run could end at @now. Returns true if it must go on for
 * expect.back_within. The first such call ends the faults. */
bool world_recovery_awaits(World *world, SimTime now);
/* Returns true if @event of cell 0 is out of date, and must not be handled. */
bool world_recovery_skips(World *world, const Event *event);
/* Handles an event of cell 0 and fills in @record, which is borrowed until the
 * next call. Returns false at the end of the run. */
bool world_handle(World *world, const Event *event, Record *record);
/* Call it for every record, in order, before the observers. Notes which node
 * leads and which faults mattered, and fills in the statements of the
 * record. */
void world_observe(World *world, Record *record);
/* For a record after the end of the run, which no observer gets. See
 * WorldPart.sees_skipped. */
void world_skip(World *world, const Record *record);

/* Returns the least time that an event needs from one cell to another:
 * network.floor, or more if all links are certainly slower. It changes with the
 * faults in force. */
SimTime world_lookahead(const World *world);
/* Returns how far cells may run ahead of the records. In a guided run this is
 * only network.floor, so that a fault can closely follow a step. */
SimTime world_window(const World *world);

/* Returns the leader that the trace shows: of the running nodes, the one that
 * was the last to state this role in the highest term. Returns 0 if there is
 * none. A single node also leads once it has stated that it serves. */
NodeId world_leader(const World *world);
const WorldCount *world_counts(const World *world); /* by FaultKind */

#endif
