/* SPDX-License-Identifier: Apache-2.0 */
/* What a live host and its program tell each other for /metrics and /health.
 * A service that was built elsewhere has its own copy of Raft, and runs with
 * later hosts. So new fields go only at the end of Monitor. */
#ifndef SEEDBED_MONITOR_H
#define SEEDBED_MONITOR_H

#include "nodes/node.h"

struct Prometheus;

/* The host's prometheus_value(). Unless @peer is 0, it becomes a label. */
typedef void (*MonitorPut)(struct Prometheus *page, const char *name,
                           NodeId peer, uint64_t value, const char *help);

/* The host owns it. It stays valid until the node is freed. A "trouble" is a
 * constant line that says why the node cannot serve, or NULL if it can. */
typedef struct Monitor {
    /* make() sets these if the program has a Raft. The host calls
     * raft_trouble() at least once a second. */
    void *raft;
    const char *(*raft_trouble)(void *raft, SimTime now);
    void (*raft_write)(const void *raft, SimTime now, MonitorPut put,
                       struct Prometheus *page);
    /* The host sets these, for programs that serve HTTP themselves. write()
     * adds the metrics that all nodes have; @healthy: /health gives 200. */
    const char *(*trouble)(struct Monitor *monitor);
    void (*write)(struct Monitor *monitor, struct Prometheus *page,
                  bool healthy);
} Monitor;

#endif
