/* SPDX-License-Identifier: Apache-2.0 */
/* The health and the metrics that every live node has. The host serves them on
 * listen.http, unless the program serves HTTP itself (nodes/web/monitor.h). */
#ifndef SEEDBED_LIVE_MONITOR_H
#define SEEDBED_LIVE_MONITOR_H

#include <uv.h>

#include "nodes/web/monitor.h"
#include "nodes/web/prometheus.h"
#include "nodes/web/web_server.h"

/* The server has this timer and the next one. No program may use them. */
#define LIVE_MONITOR_TIMER (UINT64_MAX - 1)

struct Live;

typedef struct LiveMonitor {
    Monitor shown; /* to the program; the first member */
    struct Live *live;
    WebServer *server; /* NULL if the host serves no HTTP */
    SimTime started;   /* on the wall clock */
    GArray *waiting;   /* SimTime: when each unanswered SYNC was issued */
    PrometheusHistogram syncs;
    uint64_t failed_syncs;
    uv_timer_t watch;
    const char *seen, *logged; /* troubles, or NULL */
} LiveMonitor;

/* Call it after the program was made, and before its first step. */
void live_monitor_open(LiveMonitor *monitor, struct Live *live);
void live_monitor_close(LiveMonitor *monitor);
/* Returns false if @input is for the program. Needs LiveMonitor.server. */
bool live_monitor_step(LiveMonitor *monitor, const Input *input, Effects *fx);
/* A SYNC goes to the disk. */
void live_monitor_begin_sync(LiveMonitor *monitor);
/* The disk has answered the oldest SYNC with @error, 0 or an errno value. */
void live_monitor_end_sync(LiveMonitor *monitor, int error);

#endif
