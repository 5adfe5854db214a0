/* SPDX-License-Identifier: Apache-2.0 */
/* The program "platform" and its services. */
#ifndef SEEDBED_PLATFORM_H
#define SEEDBED_PLATFORM_H

#include "nodes/declared/declared.h"

extern const Declared registry_service;
extern const Declared events_service;
extern const Declared config_service;
extern const Declared telemetry_service;

/* Adds @count, 1 or more, to a counter of the cluster, if telemetry runs. Only
 * for commands. */
void telemetry_count(Call *call, const char *name, uint64_t count);

#endif
