/* SPDX-License-Identifier: Apache-2.0 */
/* The limits that grow with the group. @live counts the members that are alive
 * or suspect, with the caller. */
#ifndef SEEDBED_SWIM_LIMITS_H
#define SEEDBED_SWIM_LIMITS_H

#include "nodes/node.h"
#include "nodes/membership/swim/swim_settings.h"

/* Returns how often a member sends one update (SWIM section 4.1). */
unsigned swim_limits_transmissions(const SwimSettings *settings, unsigned live);
/* Returns how many confirmations can shorten a suspicion. */
unsigned swim_limits_confirmations(const SwimSettings *settings, unsigned live);
/* Returns how long a suspicion lasts in all (Lifeguard section IV-B). */
SimTime swim_limits_suspicion(const SwimSettings *settings, unsigned live,
                              unsigned confirmations);
/* Returns the time between two exchanges of the whole table. */
SimTime swim_limits_exchange(const SwimSettings *settings, unsigned live);

#endif
