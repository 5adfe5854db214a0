/* SPDX-License-Identifier: Apache-2.0 */
/* What expect.back_within demands after a run. */
#ifndef SEEDBED_WORLD_SERVICES_H
#define SEEDBED_WORLD_SERVICES_H

#include "sim/engine/world.h"

/* Returns true if requests must work again. A try has its own rules. */
bool world_recovery_is_owed(const World *world);
/* Returns true if the time for node @id to come back has run out. */
bool world_recovery_missed(const World *world, NodeId id);

#endif
