/* SPDX-License-Identifier: Apache-2.0 */
/* The parent's view of a node process: watches it while it works, and finds out
 * why it failed. Only cluster_process.c needs it. */
#ifndef SEEDBED_PROCESS_H
#define SEEDBED_PROCESS_H

#include <sys/types.h>

#include "nodes/host/printed.h"
#include "nodes/host/transport.h"
#include "sim/carriers/carrier.h"
#include "sim/carriers/placement.h"

typedef struct Process {
    Carrier carrier;
    CarrierConfig config;
    const char *binary;
    const char *file; /* that is started: `binary`, or its pinned copy */
    pid_t pid;        /* 0: not running */
    bool debugged;    /* it is a child of gdb, which also ends it */
    bool needs_bye;   /* as in ControlReady */
    Placed placed;    /* in config.placement, if there is one */
    Transport transport;
    Wire out;
    Wire *replies;    /* to the last request */
    Printed printed;  /* standard output and error; empty under gdb */
    char *last_words; /* its output, if the process died */
    uint64_t kills;   /* death_cause_kills() before it started */
    /* About the current step. Filled in only if it takes long. */
    bool timed;
    bool hang;
    SimTime cpu_before, last_cpu, last_look, asleep;
    bool ended; /* it has exited, but was not waited for */
} Process;

/* Call it when a step begins. */
void process_watch(Process *process);
/* For Transport.patience. Returns false if the child has ended or hangs. */
bool process_patience(void *data);
/* Communication failed with @result: ends the child and fills in @death. */
void process_bury(Process *process, TransportResult result,
                  CarrierDeath *death);
/* Tells the child to end, and gives it some time to do so by itself: leak
 * checkers and profilers write their results then. What it prints if it fails
 * goes to the simulator's standard error. */
void process_goodbye(Process *process);
/* Kills the child, waits for it and closes all descriptors. Returns the wait
 * status. */
int process_end(Process *process);

#endif
