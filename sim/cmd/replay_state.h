/* SPDX-License-Identifier: Apache-2.0 */
/* Prints the state of the hosts at `seedbed replay --until`. Both functions
 * read the file of RunOptions.state_out, and do nothing if it is NULL. */
#ifndef SEEDBED_REPLAY_STATE_H
#define SEEDBED_REPLAY_STATE_H

#include <json-glib/json-glib.h>
#include <stdio.h>

/* Prints the fields that the programs show. */
void replay_state_print(FILE *state, FILE *out, unsigned node_count);
/* Adds the member "state". It also has timers, unsynced writes and faults. */
void replay_state_json(FILE *state, JsonBuilder *json);

#endif
