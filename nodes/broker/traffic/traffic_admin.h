/* SPDX-License-Identifier: Apache-2.0 */
/* The client program admin, which purges and deletes topics, and deletes
 * groups. */
#ifndef SEEDBED_TRAFFIC_ADMIN_H
#define SEEDBED_TRAFFIC_ADMIN_H

#include "nodes/broker/traffic/traffic.h"

#define TRAFFIC_ADMIN_KEYS 4u

extern const NodeProgram traffic_admin_program;

/* Fills in TRAFFIC_ADMIN_KEYS keys with their defaults, for the manual. */
void traffic_admin_keys(ConfigKey *keys);

#endif
