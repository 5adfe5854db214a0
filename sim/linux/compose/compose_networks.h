/* SPDX-License-Identifier: Apache-2.0 */
/* Translates the names, networks and published ports of a service. */
#ifndef SEEDBED_COMPOSE_NETWORKS_H
#define SEEDBED_COMPOSE_NETWORKS_H

#include "sim/linux/compose/compose_service.h"

/* Adds keys to @service->group, which has its name. */
void compose_networks_translate(ComposeService *service);
/* Returns NAME if the service @node has network_mode: service:NAME, or NULL. */
const char *compose_networks_owner(const YamlNode *node);

#endif
