/* SPDX-License-Identifier: Apache-2.0 */
/* Reads what the services of a run have stored. */
#ifndef SEEDBED_STORES_H
#define SEEDBED_STORES_H

#include <json-glib/json-glib.h>

#include "sim/engine/world.h"

/* Visits each store of @world, which comes from engine_leave() and has read its
 * requests. The world goes on meanwhile, and may be read again later. Returns
 * an object that the caller owns:
 *
 *   {"tables": {"db orders": {"count": 2, "rows": ["id=1, paid=TIME", ...]}},
 *    "unread": {"search": "why it could not be read"}}
 *
 * A table's name begins with its service and a space. Its rows are sorted, and
 * are missing if there are too many. An empty table may be left out. */
JsonNode *stores_read(World *world, const Scenario *scenario);

#endif
