/* SPDX-License-Identifier: Apache-2.0 */
/* The state of a system, and how that of a try differs from the states before
 * and after the same request without the fault. */
#ifndef SEEDBED_TRY_STATE_H
#define SEEDBED_TRY_STATE_H

#include <json-glib/json-glib.h>

#include "sim/engine/world.h"

typedef struct TryStates {
    JsonNode *before, *without, *with;
    char **restless;     /* tables that change by themselves */
    const char *routine; /* from try_requests_routine() */
} TryStates;

typedef struct TryDifference {
    const char
        *verdict; /* "doubled", "lost", "other" or "half-done"; or NULL */
    int rank;
    char tables[400]; /* their names */
    char words[600];
    JsonNode *details; /* "tables" of a finding; owned */
} TryDifference;

/* Like stores_read(), with a table for each kind of message that a service has
 * published or posted. */
JsonNode *try_state_read(World *world, const Scenario *scenario);
/* Returns true if @table differs between the two states. */
bool try_state_differs(JsonNode *one, JsonNode *other, const char *table);
/* If the request has @failed, the state before it is right, too. */
TryDifference try_state_compare(const TryStates *states, bool failed);

#endif
