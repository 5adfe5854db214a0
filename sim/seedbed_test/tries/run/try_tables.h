/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the state of a system. */
#ifndef SEEDBED_TRY_TABLES_H
#define SEEDBED_TRY_TABLES_H

#include "sim/seedbed_test/stores/stores.h"
#include "sim/seedbed_test/tries/judge/try_record.h"

/* Returns the tables of stores_read(), and one for each kind of message that a
 * service has published, mailed, or sent to an HTTP store. */
TryState *try_tables_read(Arena *arena, World *world, const Scenario *scenario,
                          const char *known, NodeId inside,
                          const KnownFailures *accepted);
/* Returns the stamps of @origin, which are @known to later reads (stores.h). */
char *try_tables_stamps(Arena *arena, const TryState *origin);
/* Lets @state share the tables that are the same as in @origin. */
void try_tables_complete(Arena *arena, TryState *state, const TryState *origin);

#endif
