/* SPDX-License-Identifier: Apache-2.0 */
/* What the requests between services say about their recovery. */
#ifndef SEEDBED_WORLD_WORK_H
#define SEEDBED_WORLD_WORK_H

#include "sim/engine/world.h"
#include "sim/linux/containers/exchange_log.h"

typedef struct WorldSpan {
    SimTime from, to;
} WorldSpan;

/* Returns true if a service has not done all kinds of its earlier work after
 * @fault, after its last failed call, and after the last start of its peers. */
bool world_work_is_unproven(const World *world, SimTime fault);
/* Returns true if services call others, and work in the background or for
 * requests that Seedbed cannot send again. */
bool world_work_is_hidden(const World *world);
/* Returns an Exchange for each statement that works during @has, and never
 * during @lacks. With @jobs, these are only writes in the background, after the
 * first write of a client. The caller owns the array. */
GPtrArray *world_work_missing(const World *world, WorldSpan has,
                              WorldSpan lacks, bool jobs);
/* Returns exchange_log_unclosed(). */
unsigned world_work_connections(const World *world, SimTime before);

#endif
