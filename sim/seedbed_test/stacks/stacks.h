/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the application's stack at one request of the run without faults. */
#ifndef SEEDBED_STACKS_H
#define SEEDBED_STACKS_H

#include "sim/engine/world.h"
#include "sim/linux/containers/exchange_log.h"

/* Plain data, because each stage has a run and a process of its own. */
typedef struct StacksQuery {
    SimTime cut;    /* for the next stage; 0: there is none. At first `began` */
    SimTime began;  /* the request */
    SimTime before; /* the work that leads to it begins no sooner */
    NodeId caller, service;
    char name[READER_NAME_SIZE];
    /* The rest is 0 at first. */
    unsigned stage, send, turn;
    uint64_t link, hash, past;
} StacksQuery;

/* Carries out a stage in a @world that was cut at @query->cut, and that must
 * then be discarded. Returns NULL, or the JSON of a finding's "stack", which
 * the caller owns. */
char *stacks_ask(World *world, const Scenario *scenario, StacksQuery *query);

#endif
