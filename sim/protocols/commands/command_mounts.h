/* SPDX-License-Identifier: Apache-2.0 */
/* The kernel's settings for the key `mounts`. */
#ifndef SEEDBED_COMMAND_MOUNTS_H
#define SEEDBED_COMMAND_MOUNTS_H

#include "sim/scenario/scenario.h"

void command_mounts_add(GPtrArray *settings, const Scenario *scenario,
                        const ScenarioCommand *command);
/* Returns true if @item of ScenarioCommand.share is for a shared volume, and so
 * does not appear in the node's folder. */
bool command_mounts_takes(const ScenarioCommand *command, const char *item);

#endif
