/* SPDX-License-Identifier: Apache-2.0 */
/* Finds out whether a build would copy Seedbed's results into an image, and
 * whether an image is older than its source. */
#ifndef SEEDBED_COMPOSE_BUILD_H
#define SEEDBED_COMPOSE_BUILD_H

#include "sim/linux/compose/compose_service.h"

/* Remembers the builds of the project, in place of those of an earlier call. */
void compose_build_note(const ComposeService *all);
/* If one of these builds would take in the results in @folder, returns a
 * warning, which the caller owns. Otherwise returns NULL. */
char *compose_build_warning(const char *folder);
/* Carries out scenario_source_stale(). */
const char *compose_build_stale(void);

#endif
