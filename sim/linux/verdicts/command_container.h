/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the kernel's settings for the keys of
 * sim/scenario/scenario_container.h. */
#ifndef SEEDBED_COMMAND_CONTAINER_H
#define SEEDBED_COMMAND_CONTAINER_H

#include "sim/scenario/scenario.h"

/* Call it after the user was added to @settings. Returns NULL, or the key that
 * names a user or a group which the image lacks. */
const char *command_container_add(GPtrArray *settings,
                                  const ScenarioCommand *command);

#endif
