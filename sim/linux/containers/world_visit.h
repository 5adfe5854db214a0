/* SPDX-License-Identifier: Apache-2.0 */
/* Lets the world go on after its run has ended, for a command that looks at a
 * host with Linux programs (sim/linux/kernel/supervisor/visitor.h). No fault
 * begins any more, except at its point while the clients are held. Those in
 * force end as planned. */
#ifndef SEEDBED_WORLD_VISIT_H
#define SEEDBED_WORLD_VISIT_H

#include "sim/engine/world.h"

typedef struct WorldVisit WorldVisit;

/* A fault can wait for a request that comes this long after the tests. */
#define WORLD_REQUESTS_LATE (3 * SIM_S)
/* Returns the requests as exchange_log_all() does. The world reads them with
 * EngineConfig.reads_requests, or if one is a point of the plan. That does not
 * change the run. */
const GPtrArray *world_requests_all(const World *world);

/* Begins a visit of @host at @at, and boots its kernel if it is down. With
 * @alone, time passes only for @host; later visits must then be alone, too, and
 * of other hosts. The caller owns the result. */
WorldVisit *world_visit_new(World *world, NodeId host, SimTime at, bool alone);
void world_visit_free(WorldVisit *visit);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(WorldVisit, world_visit_free)

/* Lets the world go on, without a visit of a host. The caller owns the
 * result. */
WorldVisit *world_visit_watch(World *world);
/* Returns the time of the latest event. */
SimTime world_visit_now(const World *world);
/* Pauses the processes and clocks of all clients, or lets them go on. */
void world_visit_hold_clients(World *world, bool held);
/* Holds all clients but @spared, which may be 0. */
void world_visit_hold_all_but(World *world, NodeId spared);
/* Pauses all nodes and the spared client, or lets them go on. Their clocks do
 * not stop. */
void world_visit_suspend(World *world, bool suspended);
/* Moves the time to @until, before which no event is left. */
void world_visit_pass(World *world, SimTime until);
/* Stops @host gracefully, and starts it again. */
void world_visit_restart(World *world, NodeId host);
/* Restarts the application: all nodes that have called another. */
void world_visit_restart_callers(World *world);
/* Returns false if the clients order faults, which a rerun would not get. */
bool world_visit_can_rerun(const World *world);
/* Starts the command of @client again. Stops it first if it runs. */
void world_visit_rerun(World *world, NodeId client);
/* Lets the `exec` of @client, which has just started, begin soon. */
void world_visit_exec(World *world, NodeId client);
/* Ends the faults in force. */
void world_visit_heal(World *world);
/* Gives all nodes other random numbers from now on. A generator that a program
 * has seeded earlier goes on as before. Clients and links keep theirs. */
void world_visit_shift(World *world);

/* Returns exchange_log_remarks(). */
const GPtrArray *world_visit_remarks(const World *world);
/* Returns exchange_log_is_open() for the request with this @number. */
bool world_visit_is_open(const World *world, unsigned number);
/* Returns true if the program of @host has started and not ended. */
bool world_visit_runs(const World *world, NodeId host);
/* Replaces Mailbox.points of @host. Unlike an input, that changes no run. */
void world_visit_set_points(World *world, NodeId host, const char *text);
/* Returns waits_is_failing() for @host. */
bool world_visit_is_failing(const World *world, NodeId host);
/* Gives the kernel a copy of @bytes, from MAILBOX_CHANNEL_VISIT. Returns the
 * time at which they arrive. */
SimTime world_visit_send(WorldVisit *visit, Slice bytes);
/* Returns the next record of any cell, borrowed until the next call. Returns
 * NULL if there is none before @until. */
const Record *world_visit_next(WorldVisit *visit, SimTime until);
/* Asks the kernel of @host what its threads wait for, and stops them. Returns
 * its answer, borrowed until the world goes on, or NULL if it is down, busy or
 * has not begun. Only visits that are alone may follow. */
const Record *world_visit_ask(World *world, NodeId host, SimTime at);
/* Returns the faults in force, such as "pause n1, kill n3", or "". The caller
 * owns the text. */
char *world_visit_faults(const World *world);

#endif
