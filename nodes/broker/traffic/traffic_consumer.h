/* SPDX-License-Identifier: Apache-2.0 */
/* The simulated client `consumer`. seedbed-scenario(5) has its settings. */
#ifndef SEEDBED_TRAFFIC_CONSUMER_H
#define SEEDBED_TRAFFIC_CONSUMER_H

#include "nodes/broker/traffic/traffic.h"

#define TRAFFIC_CONSUMER_KEYS 19u

extern const NodeProgram traffic_consumer_program;

/* Fills in its keys for the manual. Their targets hold the defaults. */
void traffic_consumer_keys(ConfigKey *keys);

#endif
