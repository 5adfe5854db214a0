/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the services that run, and makes a service of the tests. */
#ifndef SEEDBED_COMPOSE_TESTS_H
#define SEEDBED_COMPOSE_TESTS_H

#include "sim/linux/compose/compose_service.h"

#define COMPOSE_EXTENSION "x-seedbed"

/* Sets `services` and `tests_name` of @service. @settings are the merged values
 * of the key `compose`. */
void compose_tests_choose(ComposeService *service, const YamlNode *settings);

#endif
