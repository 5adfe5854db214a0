/* SPDX-License-Identifier: Apache-2.0 */
/* The host's side of nodes/permit.h: applies the rules to connections, and
 * writes the audit lines. */
#ifndef SEEDBED_LIVE_PERMITS_H
#define SEEDBED_LIVE_PERMITS_H

#include "nodes/live/network/live_network.h"

typedef struct LivePermits {
    Permits shown;    /* to the program; must be first */
    LiveNetwork *net; /* set it before the first step */
    GPtrArray *rules; /* a reference, or NULL */
    /* By a hash of the client: g_get_monotonic_time() at which its audit lines
     * so far are within the rate. */
    gint64 due[64];
} LivePermits;

void live_permits_init(LivePermits *permits, const LiveConfig *config);
void live_permits_clear(LivePermits *permits);
/* Takes new rules, and resets the clients that lose something by them. */
void live_permits_reload(LivePermits *permits, const LiveConfig *config);
/* Logs the @act of a Unix user who is not a client of the program. */
void live_permits_log(LivePermits *permits, const LiveCaller *caller,
                      const char *act, bool allowed);
/* Logs a warning for each kind of address at which the node takes
 * administration or tasks without authentication. */
void live_permits_warn(const LivePermits *permits, const LiveConfig *config);

#endif
