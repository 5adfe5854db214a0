/* SPDX-License-Identifier: Apache-2.0 */
/* Finds out whether a build would copy Seedbed's results into an image. */
#ifndef SEEDBED_COMPOSE_BUILD_H
#define SEEDBED_COMPOSE_BUILD_H

#include "sim/scenario/compose/compose_tree.h"

/* Remembers the builds of @services, in place of those of an earlier call. */
void compose_build_note(Compose *compose, const YamlNode *services);
/* If one of these builds would take in the results in @folder, returns a
 * warning, which the caller owns. Otherwise returns NULL. */
char *compose_build_warning(const char *folder);

#endif
