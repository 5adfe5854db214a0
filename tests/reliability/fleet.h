/* SPDX-License-Identifier: Apache-2.0 */
/* One or three processes of seedbed-node, as a broker or a key-value store.
 * Nodes count from 1, and all log to broker.log. */
#ifndef SEEDBED_FLEET_H
#define SEEDBED_FLEET_H

#include "tests/mycelium/site.h"

/* A durable queue of the broker. */
#define FLEET_TOPIC "orders"

typedef struct Fleet {
    unsigned count;
    bool kv;
    bool wired;        /* on the hosts of sandbox.h, not on Unix sockets */
    char servers[128]; /* the addresses for clients */
    Actor nodes[4];
} Fleet;

/* The caller has set the first three members. Starts all nodes with these
 * further lines in their files, and waits for a leader. */
void fleet_start(Fleet *fleet, const char *more);
/* Starts the nodes that do not run, and does not wait. The variable SLOW_SYNC
 * of node n names the file n.slow. */
void fleet_revive(Fleet *fleet);
/* Waits until a node serves clients, and returns it. */
unsigned fleet_leader(Fleet *fleet);
/* Demands that all nodes have run until now, and end orderly. */
void fleet_stop(Fleet *fleet);

#endif
