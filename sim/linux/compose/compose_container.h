/* SPDX-License-Identifier: Apache-2.0 */
/* Translates the limits, the rights and the hooks of a service. */
#ifndef SEEDBED_COMPOSE_CONTAINER_H
#define SEEDBED_COMPOSE_CONTAINER_H

#include "sim/linux/compose/compose_service.h"

/* Adds their keys to @service->group. */
void compose_container_translate(ComposeService *service);

#endif
