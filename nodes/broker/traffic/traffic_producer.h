/* SPDX-License-Identifier: Apache-2.0 */
/* The simulated client `producer`. seedbed-scenario(5) has its settings. */
#ifndef SEEDBED_TRAFFIC_PRODUCER_H
#define SEEDBED_TRAFFIC_PRODUCER_H

#include "nodes/broker/traffic/traffic.h"

#define TRAFFIC_PRODUCER_KEYS 13u

extern const NodeProgram traffic_producer_program;

/* Fills in its keys for the manual. Their targets hold the defaults. */
void traffic_producer_keys(ConfigKey *keys);

#endif
