/* SPDX-License-Identifier: Apache-2.0 */
/* The key shared_start: seeds that begin alike, and differ only later. */
#ifndef SEEDBED_SHARED_START_H
#define SEEDBED_SHARED_START_H

#include "sim/scenario/scenario.h"

/* The value of Scenario.shared_until for the moment when nodes are ready. */
#define SHARED_START_READY SIM_NEVER
/* Returns true if the start lasts beyond SHARED_START_READY, until a client has
 * sent a packet, a fault has begun, or a host has shown test templates. */
bool shared_start_awaits_clients(const Scenario *scenario);

/* Returns the seed from which the run with @seed draws its start. Without the
 * key, that is @seed. */
uint64_t shared_start_seed(const Scenario *scenario, uint64_t seed);
/* Returns true if @seed is one of many with the same start. */
bool shared_start_is_shared(const Scenario *scenario, uint64_t seed);

struct ScenarioReader;
/* Judges the key, and sets Scenario.shared_until. Call it when all other keys
 * are read from @root. */
bool shared_start_read(struct ScenarioReader *reader,
                       const struct YamlNode *root, Scenario *scenario);

#endif
