/* SPDX-License-Identifier: Apache-2.0 */
/* The first traffic of the clients, which ends a shared start. */
#ifndef SEEDBED_WORLD_BURSTS_H
#define SEEDBED_WORLD_BURSTS_H

#include "sim/engine/world.h"

/* Returns true if a start with shared_start_awaits_clients() has to end. */
bool world_bursts_are_due(const World *world);
/* Ends that start, if there is one. The clients' first packet is still on
 * its way, and can meet the first burst. */
void world_bursts_release(World *world);

#endif
