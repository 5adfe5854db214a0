/* SPDX-License-Identifier: Apache-2.0 */
/* The engine has the loop that ARCHITECTURE.md describes. It takes the earliest
 * event, lets its cell handle it, and shows the record to the observer. Records
 * come in the total order. If several workers are faster, cells run
 * independently for a short window of time (world_lookahead()), and then their
 * records are merged into the same order. */
#ifndef SEEDBED_ENGINE_H
#define SEEDBED_ENGINE_H

#include "sim/engine/world.h"

typedef struct Engine Engine;

typedef enum EngineIsolation { ENGINE_INLINE, ENGINE_PROCESS } EngineIsolation;

/* Makes the carrier of the node or client @id, which has a command. */
typedef Carrier *EngineCommandCarrier(const CarrierConfig *config,
                                      const Scenario *scenario, NodeId id,
                                      bool traces_calls, GError **error);

typedef struct EngineConfig {
    const Scenario *scenario; /* borrowed, like the plan */
    const Plan *plan;
    uint64_t seed;
    EngineIsolation isolation;
    unsigned workers; /* at least 1; 0 means 1 */
    /* For tests: alternate between all workers and one, whatever their speed
     * and the number of cores. */
    bool all_workers;
    uint64_t explore;                      /* --explore-order; 0: off */
    const char *node_binary;               /* for processes */
    EngineCommandCarrier *command_carrier; /* NULL: no host has a command */
    bool traces_calls;   /* commands state their system calls */
    bool lists_points;   /* see world_points_text() */
    bool reads_requests; /* see world_requests_all() */
    /* Records have the state of step programs. Inline nodes are asked only from
     * @inspects_from on. */
    bool inspects;
    SimTime inspects_from;
    /* Nothing else is running: node processes may use the cores that no worker
     * has. */
    bool alone;
    unsigned time_limit_scale;
    /* Each worker thread but the first one calls this before it begins. May be
     * NULL. */
    void (*thread_begin)(void *user, unsigned number);
    void *thread_user;
    struct Debugger *debugger; /* runs one node under gdb; or NULL */
    NodeId fatal_node;         /* see CellWorld; 0: none */
    uint64_t fatal_input;
    const CarrierDeath *fatal_death;
} EngineConfig;

/* Gets every record once, in order. Returns false to end the run there. */
typedef bool (*EngineObserver)(void *user, const Record *record);

/* Returns NULL and one line in @error if a node program cannot be loaded. The
 * caller frees the engine. */
Engine *engine_new(const EngineConfig *config, GError **error);
void engine_free(Engine *engine);
/* Runs to the end of the scenario, or until @observer returns false. In the
 * second case, with several workers or processes, the counts of links, disks
 * and faults include up to one window of later events. */
void engine_run(Engine *engine, EngineObserver observer, void *user);
/* Goes on with @observer after an earlier one has ended the run. Does nothing
 * if the scenario is over. Only for runs with processes. */
void engine_resume(Engine *engine, EngineObserver observer, void *user);
/* These two do the same in pieces, with one worker only. engine_run_until()
 * handles all events before @until. It returns false if the run has ended. */
void engine_start(Engine *engine, EngineObserver observer, void *user);
bool engine_run_until(Engine *engine, SimTime until);
/* Adds a fault `redraw` with @number and @salt at time @at, as if it were in
 * the plan. Call this between two pieces. @at must not be before the end of the
 * first one. */
void engine_redraw(Engine *engine, SimTime at, unsigned number, uint64_t salt);
/* Ends a shared start: from now on, random numbers come from the run's own
 * seed. Call this between two pieces. */
void engine_end_shared_start(Engine *engine);
/* Goes on as if the run had begun with @plan and @seed. Both must give the same
 * run so far. @plan is borrowed. Returns the world, for
 * world_replace_plan(), or NULL if the programs refuse the plan. */
World *engine_replace_plan(Engine *engine, const Plan *plan, uint64_t seed);
uint64_t engine_record_count(const Engine *engine);
/* Returns the time of the next event. */
SimTime engine_next_at(const Engine *engine);
/* Makes @node die of its input number @input, see CellWorld.fatal_node. If
 * @node is 0, no node does. Call this between two pieces. @death is
 * borrowed. */
void engine_doom(Engine *engine, NodeId node, uint64_t input,
                 const CarrierDeath *death);
const World *engine_world(const Engine *engine);
const CellWorld *engine_cells(const Engine *engine);
/* See world_recovery_awaits(). */
bool engine_awaits_services(const Engine *engine, SimTime now);
/* Ends the run for its observer. Returns the world, borrowed, for
 * world_visit_new(). */
World *engine_leave(Engine *engine);
/* Fills in what the links should have done according to their configuration,
 * and what they did. */
void engine_rates(const Engine *engine, Rates *rates);
/* The most bytes, and the most files, that one node's disk had at a time. */
void engine_disk_most(const Engine *engine, uint64_t *bytes, unsigned *files);
unsigned engine_host_count(const Engine *engine);

#endif
