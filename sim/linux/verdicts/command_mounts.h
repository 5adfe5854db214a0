/* SPDX-License-Identifier: Apache-2.0 */
/* The kernel's settings for `mounts`, `volumes`, `share` and `copy`. */
#ifndef SEEDBED_COMMAND_MOUNTS_H
#define SEEDBED_COMMAND_MOUNTS_H

#include "sim/scenario/scenario.h"

void command_mounts_add(GPtrArray *settings, const Scenario *scenario,
                        const ScenarioCommand *command);
/* Returns the flags of the mounts for @item of the command's share, copy or
 * texts. They have MOUNT_SHARED if the item is for a shared volume. */
unsigned command_mounts_flags(const ScenarioCommand *command, const char *item);

#endif
