/* SPDX-License-Identifier: Apache-2.0 */
/* The service "cluster", which every node has. Its tables keep the newest
 * events, and the settings and counters of all services. */
#ifndef SEEDBED_CALL_CLUSTER_H
#define SEEDBED_CALL_CLUSTER_H

#include "nodes/declared/call.h"

extern const Declared call_cluster;

/* Drops the oldest events if there are too many. */
void call_cluster_trim(CallState *state);
/* Writes the packed Variables into the table. */
void call_cluster_set(CallState *state, Slice settings);
/* Updates CallState.disabled. Returns the hash of the last @settings of
 * call_cluster_set(), or 0. */
uint64_t call_cluster_load(CallState *state);

#endif
