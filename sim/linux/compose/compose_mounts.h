/* SPDX-License-Identifier: Apache-2.0 */
/* Translates the volumes, tmpfs, configs and secrets of a service. */
#ifndef SEEDBED_COMPOSE_MOUNTS_H
#define SEEDBED_COMPOSE_MOUNTS_H

#include "sim/linux/compose/compose_service.h"

/* Adds their keys to @service->group. */
void compose_mounts_translate(ComposeService *service);
/* Returns true if the service writes to a named volume. */
bool compose_mounts_persist(const ComposeService *service);
/* Returns true if a bind mount overlaps the working folder of the translated
 * service, or if its command or a search path names one. A file of settings
 * does not count. */
bool compose_mounts_have_code(const ComposeService *service);

#endif
