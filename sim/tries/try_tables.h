/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the state of a system. */
#ifndef SEEDBED_TRY_TABLES_H
#define SEEDBED_TRY_TABLES_H

#include "sim/engine/world.h"
#include "sim/tries/try_record.h"

/* Returns the tables of stores_read(), and one for each kind of message that a
 * service has published, mailed, or sent to an HTTP store. */
TryState *try_tables_read(Arena *arena, World *world, const Scenario *scenario);

#endif
